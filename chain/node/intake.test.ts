// What is taken, refused and acknowledged; what survives a restart; and that nothing is acknowledged before it is durable.
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { setImmediate as othersDone } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { generateEd25519, verifyEd25519 } from '../../crypto/ed25519.js';
import { fromHex } from '../../crypto/encoding.js';
import { sha256Hex } from '../../crypto/hash.js';
import { ChainState } from './chainState.js';
import { testValidators } from '../../receipts/testing/testValidators.js';
import { verifyAcknowledgement } from '../client/acknowledgement.js';
import { evaluate } from '../../policy/evaluate.js';
import { evaluateFlow } from '../../policy/trafficLight/evaluateFlow.js';
import { policyPointer, policySetAt } from '../ledger/policySet/policySet.js';
import { flowRequest, podFacts } from '../ledger/testing/samplePayloads.js';
import { acknowledgementMessage } from '../signedMessages.js';
import type { Genesis } from '../types.js';
import { Intake } from './intake.js';
import { Mempool } from './mempool.js';
import { MEMPOOL_LIMITS, PERISHABLE_LIMITS, type MempoolLimits } from './mempoolRoom.js';
import { MempoolLog } from './storage/mempoolLog.js';
import { faultyDisk } from './testing/faultyDisk.js';
import { temporaryDirectory } from './testing/temporaryDirectory.js';
import { genesisWith, meteredChain, testCertificate, testChain, testReport, testTransaction } from './testing/testChain.js';
import { TURN_MS } from './turnMs.js';

const network = testChain(1);

async function start({ limits = MEMPOOL_LIMITS, ofPerishables = PERISHABLE_LIMITS, failAt = Infinity, directory = temporaryDirectory(), genesis = network.genesis }: { limits?: MempoolLimits; ofPerishables?: MempoolLimits; failAt?: number; directory?: string; genesis?: Genesis } = {}) {
  mkdirSync(path.join(directory, 'blocks'), { recursive: true });
  const chain = await ChainState.open(path.join(directory, 'blocks'), genesis);
  const { log, found } = await MempoolLog.open(path.join(directory, 'mempool.log'), { disk: faultyDisk(failAt) });
  const pool = new Mempool(limits, ofPerishables);
  const accepted: string[] = [];
  const intake = new Intake(chain, pool, log, { index: () => 0, privateKey: network.keys[0]!.ed25519.privateKey }, { added: () => undefined, accepted: ({ id }) => accepted.push(id) });
  const stop = async () => {
    await log.close();
    await chain.store.close();
  };
  return { chain, pool, intake, accepted, found, stop, directory };
}
const ids = (answer: { acknowledgements: { transactionId: string }[] }) => answer.acknowledgements.map(({ transactionId }) => transactionId);

describe('Intake', () => {
  it.each([
    [1, 2_000, false],
    [2, 2_000, true],
    [2, 40_000, false],
  ])('lets a heartbeat wait for the next block only where no validator of 0.1.0 can take part, and that is of the same slot: protocol version %i, blocks every %i ms, %s', async (protocol, blockTimeMs, waits) => {
    const usual = meteredChain(1, protocol);
    const metered = { ...usual, genesis: genesisWith(usual, { consensus: { ...usual.genesis.consensus, blockTimeMs } }) };
    const { intake, pool, stop } = await start({ genesis: metered.genesis });
    await intake.submit([testTransaction(metered, 'node.heartbeat', { participant: 'node/eu-1' })]);
    expect([...pool.all()]).toMatchObject([{ unhurried: waits, patient: waits }]);
    await stop();
  });

  it('lets others work while it reads a request that is slow to read, and answers all of it in order', async () => {
    const { intake, stop } = await start();
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 30));
    const junk = Array.from({ length: 10 }, (_, i) => `junk ${i}`);
    let turns = 0;
    let isOver = false;
    const answer = intake.submit(junk).finally(() => (isOver = true));
    for (; !isOver; turns++) await othersDone();
    clock.mockRestore();
    expect(turns).toBeGreaterThan(3);
    expect((await answer).refusals.map(({ transactionId }) => transactionId)).toEqual(junk.map((raw) => sha256Hex(raw)));
    await stop();
  });

  it('parses nothing with a long member name, from a client or from a validator', async () => {
    const { intake, chain, stop } = await start();
    const reads = [vi.spyOn(chain.reader, 'read'), vi.spyOn(chain.reader, 'readAsync')];
    const raw = `{"${'x'.repeat(16_384)}":0}`;
    expect((await intake.submit([raw])).refusals).toEqual([{ transactionId: sha256Hex(raw), code: 'TooLarge', message: 'a member name has more than 16383 characters' }]);
    await intake.gossiped(1, [raw]);
    for (const read of reads) expect(read).not.toHaveBeenCalled();
    await stop();
  });

  it('lets only so many requests wait that are slow to read, and refuses the largest', async () => {
    const { intake, stop } = await start();
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 30));
    const ask = (characters: number) => intake.submit(Array.from({ length: 4 }, () => 'x'.repeat(characters / 4))).then(({ refusals }) => refusals.length, ({ code }: { code: string }) => code);
    expect(await Promise.all([4e6, 4e6, 4e6, 4e6, 4e6, 4e6].map(ask))).toEqual([4, 4, 4, 4, 'Busy', 'Busy']);
    expect(await Promise.all([4e6, 4.1e6, 4e6, 4e6, 1e6].map(ask))).toEqual([4, 'Busy', 4, 4, 4]);
    clock.mockRestore();
    await stop();
  });

  it('knows an account that somebody opened for a stranger, but not that of a validator in the set', async () => {
    const { chain, pool, intake, stop } = await start();
    const [opened, member] = [generateEd25519(), network.keys[0]!.ed25519];
    const executed = chain.build([opened, member].map(({ publicKey: account }) => testTransaction(network, 'stake.bond', { account, name: account.slice(0, 8), amount: 1 })), chain.header.timestamp + 1, 0);
    await chain.commit(executed, testCertificate(network, 1, executed.digest));
    await intake.restore([opened, member, network.operator].map((operator) => testReport({ ...network, operator }, 'a')));
    expect([...pool.all()].map(({ isStranger }) => isStranger)).toEqual([true, false, false]);
    await stop();
  });

  it('acknowledges no more of a sender than its balance pays for, but keeps what other validators have', async () => {
    const poor = generateEd25519();
    const [account, fee] = [poor.publicKey, network.genesis.economics.receiptFee];
    const { pool, intake, stop } = await start({ genesis: genesisWith(network, { accounts: [{ publicKey: account, name: 'poor', roles: ['validator'], balance: 3 * fee, stake: 1 }] }) });
    const sent = Array.from({ length: 5 }, () => testTransaction({ ...network, operator: poor }, 'stake.bond', { account, name: 'poor', amount: 1 }));
    const { acknowledgements, refusals } = await intake.submit(sent);
    expect([acknowledgements.length, refusals.map(({ code }) => code)]).toEqual([3, ['InsufficientFunds', 'InsufficientFunds']]);
    await intake.gossiped(1, sent);
    expect(pool.size).toBe(5);
    await stop();
  });

  it('hands over what was acknowledged here and can still be paid for, and drops what cannot', async () => {
    const spender = generateEd25519();
    const [account, fee] = [spender.publicKey, network.genesis.economics.receiptFee];
    const { chain, pool, intake, stop } = await start({ genesis: genesisWith(network, { accounts: [...network.genesis.accounts, { publicKey: account, name: 'spender', roles: ['validator'], balance: fee + 2, stake: 1 }] }) });
    const bond = (amount: number) => testTransaction({ ...network, operator: spender }, 'stake.bond', { account, name: 'spender', amount });
    const [unpaid, paid] = ids(await intake.submit([bond(1), testReport(network, 'a')]));
    await intake.gossiped(1, [testReport(network, 'b')]);
    const executed = chain.build([bond(2)], chain.header.timestamp + 1, 0);
    await chain.commit(executed, testCertificate(network, 1, executed.digest));
    const dropped = vi.fn();
    expect([...intake.stillTaken(dropped)].map(({ id }) => id)).toEqual([paid]);
    expect([dropped.mock.calls, pool.size]).toEqual([[[unpaid, expect.stringContaining('fund the account')]], 2]);
    await stop();
  });

  it('limits the rate of an account that somebody opened, not that of a program or a member, nor what other validators pass on', async () => {
    const { chain, pool, intake, stop } = await start({ genesis: genesisWith(network, { protocol: 2 }) });
    const [opened, member] = [generateEd25519(), network.keys[0]!.ed25519];
    const bond = (operator: typeof opened, account = generateEd25519().publicKey) => testTransaction({ ...network, operator }, 'stake.bond', { account, name: 'new', amount: 1 });
    const funds = ({ publicKey: account }: typeof opened) => [bond(network.operator, account), testTransaction(network, 'account.transfer', { account, amount: 1_000 })];
    const executed = chain.build([opened, member].flatMap(funds), chain.header.timestamp + 1, 0);
    await chain.commit(executed, testCertificate(network, 1, executed.digest));
    const refused = async (key: typeof opened, account?: string) => (await intake.submit(Array.from({ length: 16 }, () => bond(key, account)))).refusals;
    expect(await refused(opened)).toMatchObject([{ code: 'RateLimited', message: `account ${opened.publicKey} has sent as much as a validator takes of it; try again in 1 min` }]);
    expect([await refused(opened, member.publicKey), await refused(member), await refused(network.operator)]).toEqual([[], [], []]);
    const { size } = pool;
    await intake.gossiped(1, [bond(opened)]);
    expect(pool.size).toBe(size + 1);
    await stop();
  });

  it('acknowledges with a signature over chain and id, again for the same transaction, and still when it is in a block', async () => {
    const { chain, pool, intake, accepted, stop } = await start();
    const raw = testReport(network, 'a');
    const first = await intake.submit([raw, raw]);
    const [{ transactionId, signature, validator }] = first.acknowledgements as [(typeof first.acknowledgements)[0]];
    expect(verifyEd25519(network.set.validators[validator]!.ed25519PublicKey, acknowledgementMessage(network.chainId, transactionId), fromHex(signature))).toBe(true);
    expect([ids(first), pool.size, accepted]).toEqual([[transactionId, transactionId], 1, [transactionId]]);
    const executed = chain.build([raw], chain.header.timestamp + 1, 0);
    await chain.commit(executed, testCertificate(network, 1, executed.digest));
    pool.remove(transactionId);
    expect(ids(await intake.submit([raw]))).toEqual([transactionId]);
    expect(pool.size).toBe(0);
    await stop();
  });

  it('acknowledges what came in one request with one signature, each provably', async () => {
    const { intake, stop } = await start();
    const raws = Array.from({ length: 5 }, (_, i) => testReport(network, `r${i}`));
    const { acknowledgements } = await intake.submit([...raws, raws[0]!]);
    expect(new Set(acknowledgements.map(({ signature }) => signature)).size).toBe(1);
    expect(acknowledgements).toHaveLength(6);
    for (const one of acknowledgements) expect(verifyAcknowledgement(network.chainId, network.set, one)).toBe(true);
    const [first, second] = acknowledgements as [(typeof acknowledgements)[0], (typeof acknowledgements)[0]];
    expect(verifyAcknowledgement(network.chainId, network.set, { ...first, transactionId: sha256Hex('another') })).toBe(false);
    expect(verifyAcknowledgement(network.chainId, network.set, { ...first, batch: second.batch })).toBe(false);
    expect(verifyAcknowledgement('other-chain', network.set, first)).toBe(false);
    expect(verifyAcknowledgement(network.chainId, testValidators(1, 67, 9).set, first)).toBe(false);
    // The second meets what was remembered of the first.
    for (const one of [first, second]) expect(verifyAcknowledgement(network.chainId, network.set, { ...one, signature: 'ab'.repeat(64) })).toBe(false);
    await stop();
  });

  it.each([
    ['no JSON', 'x', 'NotJson'],
    ['another chain', testReport({ ...network, genesis: { ...network.genesis, chainId: 'other' } }, 'a'), 'WrongChain'],
    ['a changed body', testReport(network, 'a').replace('"actions":[]', '"actions":["x"]'), 'BadSignature'],
    ['one that is over', testReport(network, 'a', 0), 'Expired'],
  ])('refuses %s with its code, and the others are taken all the same', async (_, raw, code) => {
    const { intake, stop } = await start();
    const answer = await intake.submit([raw, testReport(network, 'good')]);
    expect(answer.refusals).toMatchObject([{ code, transactionId: expect.stringMatching(/^[0-9a-f]{64}$/) }]);
    expect(answer.acknowledgements).toHaveLength(1);
    if (code === 'NotJson') expect(answer.refusals[0]!.transactionId).toBe(sha256Hex(raw));
    await stop();
  });

  it('says when it is full', async () => {
    const { intake, stop } = await start({ limits: { transactions: 2, bytes: 1e6, perSender: 1 } });
    const { refusals } = await intake.submit([testReport(network, 'a'), testReport(network, 'b')]);
    expect(refusals).toMatchObject([{ code: 'MempoolSenderFull', message: expect.stringContaining(network.operator.publicKey) }]);
    await stop();
  });

  describe('of verdicts', () => {
    const genesis = genesisWith(network, { accounts: [{ ...network.genesis.accounts[0]!, roles: ['operator', 'webhook'] }] });
    function decision({ state }: ChainState, time: number): string {
      const request = flowRequest({ time });
      return testTransaction(network, 'flow.decision', { request, verdict: evaluateFlow(policySetAt(state, policyPointer(state).policyHeight)!, request) });
    }

    it('promises no more than it has room for before they are stale, and takes others beside them', async () => {
      const { intake, chain, stop } = await start({ genesis, ofPerishables: { transactions: 4, bytes: 1e6, perSender: 2 } });
      const { acknowledgements, refusals } = await intake.submit([...Array.from({ length: 3 }, () => decision(chain, Date.now())), testReport(network, 'a')]);
      expect([acknowledgements.length, refusals.map(({ code }) => code)]).toEqual([3, ['MempoolSenderFull']]);
      await stop();
    });

    it('knows the namespace that each is about, by which they take turns', async () => {
      const { intake, chain, pool, stop } = await start({ genesis });
      const facts = podFacts('cart', { time: Date.now(), cluster: null });
      const verdict = evaluate(policySetAt(chain.state, policyPointer(chain.state).policyHeight)!, facts);
      await intake.submit([testTransaction(network, 'admission.verdict', { facts, verdict })]);
      await intake.submit([decision(chain, Date.now())]);
      expect([...pool.all()].map(({ namespace }) => namespace)).toEqual(['payments', undefined]);
      await stop();
    });

    it('takes from a validator, and from no client, those that were given while the chain stood still', async () => {
      const { intake, chain, pool, stop } = await start({ genesis });
      const { timestamp } = chain.header;
      const clock = vi.spyOn(Date, 'now').mockReturnValue(timestamp + 600_000);
      onTestFinished(() => clock.mockRestore());
      const [before, during, ahead] = [-61_000, 1_000, 661_000].map((ms) => decision(chain, timestamp + ms));
      expect((await intake.submit([during!])).refusals).toMatchObject([{ code: 'StaleVerdict' }]);
      await intake.gossiped(1, [before!, during!, ahead!]);
      expect([...pool.all()].map(({ raw }) => raw)).toEqual([during]);
      expect(await intake.submit([during!])).toMatchObject({ acknowledgements: [], refusals: [{ code: 'StaleVerdict' }] });
      clock.mockReturnValue(timestamp + 2_000);
      expect((await intake.submit([during!])).acknowledgements).toHaveLength(1);
      await stop();
    });
  });

  it('never acknowledges what its log did not take', async () => {
    const { intake, stop } = await start({ failAt: 6 });
    await expect(intake.submit([testReport(network, 'a')])).rejects.toMatchObject({ code: 'StorageFailed' });
    await stop();
  });

  it('takes up after a restart what it had acknowledged and no block has, in order', async () => {
    const first = await start();
    const raws = ['a', 'b', 'c'].map((name) => testReport(network, name));
    const acknowledged = [...ids(await first.intake.submit(raws.slice(0, 2))), ...ids(await first.intake.submit(raws.slice(2)))];
    const executed = first.chain.build([raws[1]!], first.chain.header.timestamp + 1, 0);
    await first.chain.commit(executed, testCertificate(network, 1, executed.digest));
    await first.stop();
    const second = await start({ directory: first.directory });
    const checked = vi.spyOn(second.chain.reader, 'readAsync');
    expect(await second.intake.restore(second.found)).toBe(2);
    expect(checked.mock.calls.flat()).toEqual([raws[0], raws[2]]);
    expect([...second.pool.all()].map(({ id }) => id)).toEqual([acknowledged[0], acknowledged[2]]);
    await second.stop();
  });

  it('takes up all that it had acknowledged, though there would be no room for it now', async () => {
    const first = await start();
    await first.intake.submit(['a', 'b', 'c'].map((name) => testReport(network, name)));
    await first.stop();
    const second = await start({ directory: first.directory, limits: { transactions: 2, bytes: 1e6, perSender: 1 } });
    expect(await second.intake.restore([...second.found, second.found[0]!])).toBe(3);
    await second.stop();
  });

  it('goes on hearing a validator that has told more in all than may wait at once', async () => {
    const { pool, intake, stop } = await start();
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += TURN_MS / 2));
    const large = 'x'.repeat(9 * 1024 * 1024);
    const reading = intake.gossiped(1, [large, ...Array<string>(100).fill('nonsense')]);
    for (let turns = 0; turns < 10; turns++) await othersDone();
    await Promise.all([reading, intake.gossiped(1, [large, testReport(network, 'a')])]);
    clock.mockRestore();
    expect(pool.size).toBe(1);
    await stop();
  });

  it('answers for what it has acknowledged, in this run or an earlier one, and not for what it was only told', async () => {
    const { pool, intake, stop } = await start();
    const [restored, given, told] = ['a', 'b', 'c'].map((name) => testReport(network, name)) as [string, string, string];
    await intake.restore([restored]);
    await intake.gossiped(1, [given, told]);
    await intake.submit([given]);
    // These alone stay in the log when it is pruned.
    expect(pool.own().map(({ raw }) => raw)).toEqual([restored, given]);
    await stop();
  });

  it('takes up what the next block is the last to take, and nothing that is over', async () => {
    const { chain, pool, intake, stop } = await start();
    const [over, last] = [testReport(network, 'a', chain.height), testReport(network, 'b', chain.height + 1)];
    await intake.restore([over, last]);
    expect([...pool.all()].map(({ raw }) => raw)).toEqual([last]);
    await stop();
  });

  it('reads what others told in turns with all else, and some of each', async () => {
    const { pool, intake, stop } = await start();
    let [turns, done] = [0, false];
    const read = Promise.all([intake.gossiped(0, Array.from({ length: 5_000 }, () => 'nonsense')), intake.gossiped(1, [testReport(network, 'a')])]).finally(() => (done = true));
    let taken: number | undefined;
    while (!done) {
      await othersDone();
      turns += 1;
      if (pool.size === 1) taken ??= turns;
    }
    await read;
    expect(turns).toBeGreaterThan(5);
    expect(taken).toBeLessThan(turns - 1);
    await stop();
  });

  it('keeps what another validator told without its log, until a client gives it too', async () => {
    const first = await start();
    const raw = testReport(network, 'a');
    await first.intake.gossiped(0, [raw, 'nonsense', testReport(network, 'late', 0)]);
    expect([first.pool.size, first.accepted]).toEqual([1, []]);
    const told = await MempoolLog.open(path.join(first.directory, 'mempool.log'));
    expect(told.found).toEqual([]);
    await told.log.close();
    await first.intake.submit([raw]);
    await first.stop();
    const second = await start({ directory: first.directory });
    expect(second.found).toEqual([raw]);
    await second.stop();
  });
});
