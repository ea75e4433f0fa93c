// Who may link and who is dialled, by what the ledger says of the sets.
import { expect, it } from 'vitest';
import { testValidators } from '../../receipts/testing/testValidators.js';
import type { Validator } from '../../receipts/types.js';
import { Roster } from './roster.js';

const [self, other, newcomer] = testValidators(3).set.validators as [Validator, Validator, Validator];
const recordOf = (validators: Validator[], since: number, endpoints: Record<string, string> = {}) => ({ since, hash: '', set: { validators, quorumPercent: 67 }, endpoints, changedBy: null });
function membersAfter(...change: Parameters<typeof recordOf>) {
  const roster = new Roster(self.ed25519PublicKey, []);
  roster.update([recordOf([self, other], 0), recordOf(...change)], 10);
  return roster.members;
}

it.each([['[::1]:65535', { host: '::1', port: 65_535 }], ['far.example:65536', undefined]])('dials a newcomer at %s only if there is such a port', (endpoint, address) => {
  expect(membersAfter([self, other, newcomer], 5, { [newcomer.ed25519PublicKey]: endpoint })[2]).toEqual({ validator: newcomer, address, dial: true });
});

it('knows one that comes again with another BLS key by that key, under its number', () => {
  const again = { ...newcomer, ed25519PublicKey: other.ed25519PublicKey };
  expect(membersAfter([self, again], 5).map((member) => member?.validator)).toEqual([undefined, again]);
});
