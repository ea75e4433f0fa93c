// Receipts are verified before they are returned, and one validator cannot keep any back.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { testBundles, testFacts } from '../../receipts/testing/testReceipts.js';
import { testCertificate, testHeader, testValidators } from '../../receipts/testing/testValidators.js';
import type { ReceiptBundle } from '../../receipts/types.js';
import { validatorsHash } from '../../receipts/validatorSet.js';
import type { Question, Validators } from './askValidators.js';
import { KnownSets } from './knownSets.js';
import { ReceiptReader } from './receiptReader.js';
import { code } from './testing/errorCode.js';
import { FakeNetwork } from './testing/network.js';
import { reconcileReport as report } from './testing/reconcileReport.js';
import { DEFAULT_TIMING } from './timing.js';

let network: FakeNetwork;
beforeEach(async () => {
  network = await new FakeNetwork().start();
});
afterEach(() => network.stop());

describe('receipts', () => {
  const object = { kind: 'Pod', namespace: 'shop', name: 'cart', uid: '' };
  beforeEach(() => {
    network.chain.decide = ({ body }) => ({ outcome: 'allowed', code: 'Allowed', reason: body.operationId, object });
  });
  const submitted = async (client: Awaited<ReturnType<FakeNetwork['startedClient']>>) => {
    const submission = await client.submit('reconcile.report', report);
    network.chain.commit();
    await submission.finalised();
    return submission.receiptId;
  };

  it('are verified before they are returned, one by one and by object, newest first', async () => {
    const client = await network.startedClient();
    const ids = [await submitted(client), await submitted(client), await submitted(client)];
    expect((await client.receipt(ids[1]!)).header.height).toBe(3);
    const found = await client.receiptsFor(object, 2);
    expect(found.map(({ header }) => header.height)).toEqual([4, 3]);
    await expect(client.receipt('ab'.repeat(32))).rejects.toThrow(code('NotFound'));
    expect(await client.receiptsFor({ kind: 'Pod', namespace: 'shop', name: 'other' })).toEqual([]);
  });

  it('lose steps that change nothing, which any header would do for', async () => {
    const client = await network.startedClient();
    const id = await submitted(client);
    const { header, certificate } = network.chain.blocks[0]!;
    for (const liar of network.validators) liar.tamper = (answer, asked) => (asked.startsWith('/v1/receipts/') ? { ...(answer as object), steps: [{ header, certificate, set: network.chain.validators.set }] } : answer);
    expect((await client.receipt(id)).steps).toEqual([]);
  });

  it('are searched for few objects at a time, as for all pods of a workload: a validator refuses more than 16', async () => {
    let [underWay, most] = [0, 0];
    const askAll = async () => {
      most = Math.max(most, (underWay += 1));
      await new Promise(setImmediate);
      underWay -= 1;
      return { answers: [{ found: [], prunedBefore: 0 }], faults: [] };
    };
    const reader = new ReceiptReader({ enough: 1, askAll } as unknown as Validators, {} as KnownSets, network.chain.genesis, DEFAULT_TIMING);
    expect(await Promise.all(Array.from({ length: 100 }, () => reader.receiptsFor(object, 1)))).toHaveLength(100);
    expect(most).toBeLessThan(16);
  });

  it.each([
    ['another receipt', (others: unknown[]) => others[0]],
    ['a changed receipt', (others: unknown[]) => ({ ...(others[1] as object), inclusion: { leafIndex: 0, treeSize: 2, path: [] } })],
    ['no receipt', () => ({})],
  ])('are not believed from validators that answer %s', async (_name, lie) => {
    const client = await network.startedClient();
    const ids = [await submitted(client), await submitted(client)];
    const true_ = [await client.receipt(ids[0]!), await client.receipt(ids[1]!)];
    for (const liar of network.validators.slice(0, 3)) liar.tamper = (answer, where) => (where.startsWith('/v1/receipts/') ? lie(true_) : answer);
    expect((await client.receipt(ids[1]!)).envelope.payload).toBe(true_[1]!.envelope.payload);
    // The honest one may have been asked first, and a changed receipt has the same payload: here the lie is read.
    const { genesis } = network.chain;
    const reading = (body: unknown) => {
      const ask = async ({ read }: Question<unknown>) => read(body);
      return new ReceiptReader({ ask } as unknown as Validators, new KnownSets(genesis.chainId, genesis.validatorSet), genesis, DEFAULT_TIMING).receipt(ids[1]!);
    };
    expect(await reading(true_[1])).toEqual(true_[1]);
    await expect(reading(lie(true_))).rejects.toThrow(code('Unverified'));
  });

  it('are not taken for another, though all answer with that one', async () => {
    const client = await network.startedClient();
    const [other, asked] = [await submitted(client), await submitted(client)];
    const bundle = await client.receipt(other);
    for (const liar of network.validators) liar.tamper = (answer, where) => (where.startsWith('/v1/receipts/') ? bundle : answer);
    await expect(client.receipt(asked)).rejects.toThrow(code('Unverified', /the receipt that was answered is/));
  });

  it('of an object are not kept back by f validators', async () => {
    const client = await network.startedClient();
    await submitted(client);
    network.validators[0]!.tamper = (answer, where) => (where === '/v1/receipts' ? { receipts: [] } : answer);
    expect(await client.receiptsFor(object)).toHaveLength(1);
  });

  it('of an object are said to be incomplete where none of the validators has the older blocks', async () => {
    const client = await network.startedClient();
    await submitted(client);
    const told = async (heights: (number | undefined)[], limit = 10) => {
      for (const [index, validator] of network.validators.entries()) {
        validator.fault = (where) => (where === '/v1/receipts' && index >= heights.length ? 'error' : undefined);
        validator.tamper = (answer, where) => (where === '/v1/receipts' ? { ...(answer as object), prunedBefore: heights[index] } : answer);
      }
      const found: number[] = [];
      await client.receiptsFor(object, limit, (height) => found.push(height));
      return found;
    };
    expect([await told([9, 7]), await told([9, undefined]), await told([9, 7], 1)]).toEqual([[7], [], []]);
  });

  it('are waited for from an archive that is the slowest, by who asks what was dropped', async () => {
    const pruned = { found: [], prunedBefore: 7 };
    const enough: boolean[] = [];
    const endpoints = [0, 0, 0].map((failures) => ({ failures }));
    const askAll = (_: unknown, areEnough: (answers: object[]) => boolean) => {
      enough.push(areEnough([pruned, pruned]), areEnough([pruned, { found: [], prunedBefore: 0 }]));
      return Promise.resolve({ answers: [pruned, pruned], faults: [] });
    };
    const reader = new ReceiptReader({ enough: 2, askAll, pool: { endpoints } } as unknown as Validators, {} as KnownSets, network.chain.genesis, DEFAULT_TIMING);
    await reader.receiptsFor(object, 1, () => undefined);
    await reader.receiptsFor(object, 1);
    endpoints[2]!.failures = 1;
    await reader.receiptsFor(object, 1, () => undefined);
    expect(enough).toEqual([false, true, true, true, true, true]);
  });

  it.each([{ kind: 'Workload' }, { namespace: 'bank' }, { name: 'till' }])('of an object are not those of one with %j', async (other) => {
    const client = await network.startedClient();
    await submitted(client);
    const receipts = await client.receiptsFor(object);
    network.validators[0]!.tamper = (answer, where) => (where === '/v1/receipts' ? { receipts } : answer);
    for (const honest of network.validators.slice(2)) honest.fault = (where) => (where === '/v1/receipts' ? 'error' : undefined);
    await expect(client.receiptsFor({ ...object, ...other })).rejects.toThrow(code('Unreachable', /1 validators answered, 2 are needed.*a receipt about Pod cart was answered/s));
  });

  it('that validators sign who have left the set are not believed, with or without steps', async () => {
    const [first, second] = [testValidators(4, 67, 1), testValidators(4, 67, 5)];
    const change = testHeader(first.set, { height: 3, timestamp: 1, nextValidatorsHash: validatorsHash(second.set) });
    const steps = [{ header: change, certificate: testCertificate(first, change, [0, 1, 2]), set: second.set }];
    const sets = new KnownSets('enc-test', first.set);
    sets.learn(steps);
    const read = (bundle: ReceiptBundle) => {
      const validators = { ask: ({ read: check }: { read: (body: unknown) => unknown }) => Promise.resolve().then(() => check(bundle)) } as unknown as Validators;
      return new ReceiptReader(validators, sets, { chainId: 'enc-test', validatorSet: first.set }, DEFAULT_TIMING).receipt(testFacts(0).receiptId);
    };
    const [[forged], [honest]] = [testBundles(first, [testFacts(0)]), testBundles(second, [testFacts(0)])];
    expect(await read({ ...honest!, steps })).toMatchObject({ header: { height: 7 } });
    await expect(read({ ...honest!, steps: [...steps, ...steps] })).rejects.toThrow(code('Unverified', /steps that do not lead on/));
    await expect(read(forged!)).rejects.toThrow(code('Unverified', /block 7 is signed by the validator set/));
    await expect(read({ ...forged!, steps })).rejects.toThrow(code('Unverified'));
  });
});
