// The checker counts money wherever it can be, and finds one µBPI too many or too few.
import { describe, expect, it } from 'vitest';
import { conserved } from './money.js';

const accounts = [{ balance: 70, stake: 20 }, { balance: 10, stake: 0 }];
const genesis = { accounts, economy: { rewardPool: 20, insuranceFund: 5 } };
const state = (account: object = {}, supply: object = {}): [string, string][] => [
  ['account/a', JSON.stringify({ balance: 50, stake: 30, ...account })],
  ['account/b', JSON.stringify({ balance: 10, stake: 0 })],
  ['other/a', JSON.stringify({ balance: 1, stake: 1 })],
  ['supply', JSON.stringify({ total: 125, escrow: 7, pools: { rewards: 20, insurance: 5 }, burned: 3, ...supply })],
];

describe('conserved totals', () => {
  it('hold where money has only moved', () => expect(conserved(genesis, state())).toBe('122 µBPI held and 3 burned, of 125 in the genesis'));

  it('hold without an economy', () => expect(conserved({ accounts }, state({}, { total: 100, pools: {} }))).toBe('97 µBPI held and 3 burned, of 100 in the genesis'));

  it.each<[string, [string, string][], RegExp]>([
    ['a balance that grew', state({ balance: 51 }), /^123 µBPI held/],
    ['a stake that shrank', state({ stake: 29 }), /^121 µBPI held/],
    ['escrow that vanished', state({}, { escrow: 6 }), /^121 µBPI held/],
    ['a new pool', state({}, { pools: { rewards: 20, insurance: 5, mesh: 1 } }), /^123 µBPI held/],
    ['money that is burned and still held', state({}, { burned: 4 }), /^122 µBPI held and 4 burned/],
    ['money that was made, with the total raised to fit', state({ balance: 51 }, { total: 126 }), /^123 µBPI held/],
    ["a total that is not the genesis'", state({}, { total: 126 }), /names a total of 126/],
    ['a debt that evens out', state({ balance: -1, stake: 81 }), /^account\/a holds -1/],
    ['fractions that even out', state({ balance: 49.5, stake: 30.5 }), /^account\/a holds 49.5/],
    ['a state without its supply', state().slice(0, -1), /no record "supply"/],
  ])('do not hold with %s', (_, records, message) => expect(() => conserved(genesis, records)).toThrow(message));
});
