// kubectl enc history: says what is proved, of which scope and blocks, and what is wrong with a question.
import { describe, expect, it, vi } from 'vitest';
import path from 'node:path';
import { testHistory } from '../../receipts/testing/testHistory.js';
import { testFacts } from '../../receipts/testing/testReceipts.js';
import { testValidators } from '../../receipts/testing/testValidators.js';
import type { HistoryRange } from '../../receipts/verify/verifyHistory.js';
import { addHistoryCommand } from './historyCommand.js';
import { runEnc } from './testing/runEnc.js';
import { temporaryFolder } from './testing/temporaryFolder.js';

const validators = testValidators(4);
const dayOf = (blockHeight: number) => Date.parse(`2026-03-0${blockHeight}T12:00:00Z`);
const all = [3, 5].map((blockHeight) => testFacts(0, { blockHeight, timestamp: dayOf(blockHeight) }));
const history = vi.fn((range: HistoryRange) => Promise.resolve(testHistory(validators, all, range)));
const client = { head: () => ({ height: 9 }), history };
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (chain: unknown) => unknown) => use({ client, genesis }) }));
const genesis = { chainId: 'enc-test', validatorSet: validators.set, protocol: 2 };
const run = (...arguments_: string[]) => runEnc(addHistoryCommand, ['history', '-n', 'shop', ...arguments_]);

describe('kubectl enc history', () => {
  it('lists all, oldest first, and says of what it is the whole', async () => {
    const { text, exitCode } = await run('--for', 'pod/cart-0');
    expect(exitCode).toBe(0);
    expect(text).toMatch(/^BLOCK.*\n3 .*\n5 .*\n\nthese are all 2 operations on Pod shop\/cart-0 in blocks 1 to 9 of chain enc-test, proved/);
    expect(history).toHaveBeenLastCalledWith({ scope: 'object/Pod/shop/cart-0', from: 1, to: 9 });
  });

  it.each<[string[], string]>([
    [['--in', 'shop'], 'namespace/shop'],
    [['--by', 'ab'.repeat(32)], `account/${'ab'.repeat(32)}`],
    [['--for', 'agreement/a'], 'object/Agreement//a'],
  ])('asks for %j', async (arguments_, scope) => {
    await run(...arguments_, '--from', '4', '--to', '6');
    expect(history).toHaveBeenLastCalledWith({ scope, from: 4, to: 6 });
  });

  it('says that there was none, and gives JSON', async () => {
    expect((await run('--in', 'shop', '--from', '6')).text).toMatch(/^no operation in namespace shop in blocks 6 to 9 of chain enc-test, proved by the ledger's state/);
    const { complete, operations } = JSON.parse((await run('--in', 'shop', '--to', '4', '-o', 'json')).text) as { complete: boolean; operations: { blockHeight: number }[] };
    expect([complete, operations.map(({ blockHeight }) => blockHeight)]).toEqual([true, [3]]);
  });

  it.each<[string, string[], RegExp, { after: number | null; before: number }]>([
    ['up to the next operation', ['--to', '4'], /; none is missing before 2026-03-05T12:00:00.000Z$/, { after: null, before: dayOf(5) }],
    ['from the last one before', ['--from', '4'], /; none is missing after 2026-03-03T12:00:00.000Z and before 2026-09-21T14:13:20.001Z$/, { after: dayOf(3), before: 1_790_000_000_001 }],
  ])('says what time the blocks cover, %s', async (_, range, text, period) => {
    expect((await run('--in', 'shop', ...range)).text).toMatch(text);
    expect(JSON.parse((await run('--in', 'shop', ...range, '-o', 'json')).text)).toMatchObject(period);
  });

  it('saves what proves the same to whoever has the file and the genesis', async () => {
    const folder = temporaryFolder({ 'genesis.json': genesis, 'others.json': { ...genesis, validatorSet: testValidators(4, 67, 2).set }, 'list.json': [] });
    const [file, trust] = [path.join(folder, 'history.json'), ['--genesis', path.join(folder, 'genesis.json')]];
    const { text } = await run('--in', 'shop', '--save', file);
    const [proved] = text.split('\nsaved; try: ');
    expect(await run('--offline', file, ...trust)).toEqual({ exitCode: 0, text: proved });
    expect(await run('--offline', file, '--genesis', path.join(folder, 'others.json'))).toEqual({ exitCode: 1, text: expect.stringMatching(/^not proved: .*the trusted set is .*; is --genesis .* of the same chain\?$/) as string });
    expect(await run('--offline', path.join(folder, 'list.json'), ...trust)).toEqual({ exitCode: 2, text: expect.stringMatching(/this is no saved history/) as string });
    expect(await run('--offline', file, '--in', 'bank', ...trust)).toEqual({ exitCode: 2, text: expect.stringMatching(/says itself what it is of/) as string });
  });

  it.each<[string, RegExp | undefined]>([
    [`account/${'ab'.repeat(32)}`, /; but from before this chain had protocol version 2, votes, .* can be missing$/],
    ['namespace/shop', /; but from before this chain had protocol version 2, .* heartbeat .* can be missing$/],
    ['object/Node//eu-1', /can be missing$/],
    ['object/BisoPolicy//eu-only', /changes by a vote can be missing$/],
    ['object/Agreement//deal', /its end by the court can be missing$/],
    ['object/Pod/shop/cart-0', undefined],
  ])('does not call the history of %s whole where the chain began with version 1 and it may not be', async (scope, lack) => {
    const { chainId, validatorSet } = genesis;
    const folder = temporaryFolder({ 'genesis.json': { chainId, validatorSet }, 'history.json': testHistory(validators, [], { scope, from: 1, to: 9 }).saved });
    const asked = ['--offline', path.join(folder, 'history.json'), '--genesis', path.join(folder, 'genesis.json')];
    expect((await run(...asked)).text).toMatch(lack ?? /none is missing before \S+$/);
    expect(JSON.parse((await run(...asked, '-o', 'json')).text)).toMatchObject({ complete: lack === undefined });
  });

  it.each(['namespace/shop/', 'namespace/shop ', 'object/pod/shop/cart-0', 'object/Pod//cart-0', 'object/Agreement/shop/a', `account/${'ab'.repeat(32)}/`, 'all'])(
    'does not let "%s", of which there are no receipts, pass for what it reads like',
    async (scope) => {
      const { saved } = testHistory(validators, [], { scope, from: 1, to: 9 });
      const folder = temporaryFolder({ 'genesis.json': genesis, 'history.json': saved });
      expect(await run('--offline', path.join(folder, 'history.json'), '--genesis', path.join(folder, 'genesis.json'))).toEqual({ exitCode: 1, text: expect.stringMatching(/^not proved: .*which no receipt can be of/) as string });
    },
  );

  it.each<[string, string[], RegExp]>([
    ['a namespace that is none', ['--in', 'Shop'], /--in Shop: is no name of a namespace/],
    ['a range of a saved history', ['--offline', 'history.json', '--to', '4'], /says itself what it is of/],
    ['a namespace of an object that is none', ['--for', 'pod/a', '-n', 'Shop'], /--namespace Shop: is no name of a namespace/],
    ['no scope', [], /exactly one of --for/],
    ['two scopes', ['--in', 'a', '--for', 'pod/a'], /exactly one of --for/],
    ['a key that is none', ['--by', 'bank'], /--by bank: expected an Ed25519 public key/],
    ['a range that is none', ['--in', 'a', '--from', '5', '--to', '4'], /--from 5 is after --to 4/],
    ['a block that is not there', ['--in', 'a', '--to', '10'], /--to 10: the newest block is 9/],
    ['a height that is none', ['--in', 'a', '--from', 'x'], /Expected a height from 1/],
  ])('refuses %s', async (_, arguments_, message) => {
    expect(await run(...arguments_)).toEqual({ exitCode: 2, text: expect.stringMatching(message) as string });
  });
});
