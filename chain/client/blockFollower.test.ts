// Blocks come in order, verified, once each, whatever the validator that is followed does.
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { toHex } from '../../crypto/encoding.js';
import { leafHashOfText } from '../../receipts/merkle/treeHash.js';
import { UNHURRIED } from '../patience.js';
import type { FinalisedBlock } from '../types.js';
import type { Validators } from './askValidators.js';
import { BlockFollower, causeToLook } from './blockFollower.js';
import { silentLogger } from './clientLogger.js';
import { EndpointPool } from './endpointPool.js';
import { HeaderChain } from './headerChain.js';
import { UnknownSetError } from './knownSets.js';
import { PendingResults } from './pendingResults.js';
import type { FakeValidator } from './testing/fakeValidator.js';
import { FakeNetwork } from './testing/network.js';
import { reconcileReport } from './testing/reconcileReport.js';
import { strangersChain } from './testing/strangers.js';
import { DEFAULT_TIMING, LONG_RUNNING, type Timing } from './timing.js';

let network: FakeNetwork;
beforeEach(async () => {
  network = await new FakeNetwork().start();
});
afterEach(() => network.stop());
const isFollowed = ({ requests }: FakeValidator) => requests.some((request) => request.includes('/v1/events'));

describe('blocks', () => {
  const collect = (client: { onBlock(listener: (block: FinalisedBlock) => void, from?: number): () => void }, from?: number) => {
    const heights: number[] = [];
    const stop = client.onBlock((block) => heights.push(block.header.height), from);
    return { heights, stop };
  };
  const heightsUpTo = (last: number, from = 1) => Array.from({ length: last - from + 1 }, (_, i) => from + i);

  it('end at a first one that was dropped, also while a validator is down', async () => {
    for (let i = 0; i < 6; i++) network.chain.commit();
    const client = await network.startedClient();
    for (const validator of network.validators) validator.keptFrom = 4;
    await network.validators[0]!.stop();
    expect(await new Promise((resolve) => client.onBlock(resolve, 2, resolve))).toMatchObject({ code: 'Pruned' });
  });

  it('come in order, from the next one or from a past height, once each', async () => {
    for (let i = 0; i < 6; i++) network.chain.commit({}, [network.chain.transaction('workload.put', { i })]);
    const client = await network.startedClient();
    const [live, past, later] = [collect(client), collect(client, 2), collect(client, 9)];
    for (let i = 0; i < 3; i++) network.chain.commit({}, [network.chain.transaction('node.report', { i })]);
    await expect.poll(() => [live.heights, past.heights, later.heights]).toEqual([[8, 9, 10], heightsUpTo(10, 2), [9, 10]]);
    live.stop();
    past.stop();
    network.chain.commit();
    await expect.poll(() => later.heights.at(-1)).toBe(11);
    expect([live.heights.at(-1), past.heights.at(-1)]).toEqual([10, 10]);
  });

  it.each([
    ['look routine', `{"operationType":"${UNHURRIED[0]}","x":"${'x'.repeat(100_000)}"}`, false],
    ['lead to the log root of its header', '{"x":1}', true],
  ])('have no receipts parsed that %s while no certificate covers them', async (_, text, isRooted) => {
    const client = await network.startedClient();
    const frontier = network.chain.snapshots.at(-1)!.frontier.clone();
    frontier.append(leafHashOfText(text));
    const root = isRooted ? { logSize: frontier.size, logRoot: toHex(frontier.root()) } : {};
    await expect.poll(() => network.validators.some(isFollowed)).toBe(true);
    network.validators.find(isFollowed)!.tamper = (answer, asked) => (asked === '/v1/events' ? { ...(answer as FinalisedBlock), header: { ...(answer as FinalisedBlock).header, ...root }, statements: [text] } : answer);
    const parse = vi.spyOn(JSON, 'parse');
    onTestFinished(() => parse.mockRestore());
    network.chain.commit();
    await expect.poll(() => client.head().height).toBe(2);
    expect(parse.mock.calls.some(([parsed]) => parsed === text)).toBe(false);
  });

  describe('that nobody waits for may be held back from a client that runs for long', () => {
    const commit = (...operations: string[]) => network.chain.commit({}, operations);
    /** The validator that is followed holds what is committed, until `release` commits a block. */
    async function holding(timing: Partial<Timing>) {
      const client = await network.startedClient({ timing: { ...LONG_RUNNING, ...timing } });
      await expect.poll(() => network.validators.filter(isFollowed)).toHaveLength(1);
      const followed = network.validators.find(isFollowed)!;
      followed.frozenAt = network.chain.height;
      const release = (...operations: string[]) => {
        followed.frozenAt = undefined;
        commit(...operations);
      };
      return { client, followed, release, ...collect(client) };
    }
    const asked = (path: string) => network.validators.flatMap(({ requests }) => requests).filter((request) => request.includes(path)).length;

    it('and are checked by the last one’s certificate; a block with anything else in it by its own', async () => {
      const { followed, release, heights } = await holding({ watchMs: 600_000 });
      expect(followed.prefer).toBe('hold=5');
      const certified = vi.spyOn(HeaderChain.prototype, 'certify');
      onTestFinished(() => certified.mockRestore());
      commit();
      commit(network.chain.transaction('participation.report'), network.chain.transaction('node.heartbeat'));
      commit(network.chain.transaction('node.heartbeat'), network.chain.transaction('node.report'));
      commit();
      release();
      await expect.poll(() => heights).toEqual([2, 3, 4, 5, 6]);
      expect(certified.mock.calls.map(([{ header }]) => header.height)).toEqual([4, 6]);
    });

    it('which is not held against who was asked to', async () => {
      const { followed, release, heights } = await holding({ holdMs: 600_000, watchMs: 1, behindMs: 1 });
      const before = asked('/v1/headers');
      commit();
      await expect.poll(() => asked('/v1/headers') - before, { timeout: 20_000 }).toBeGreaterThan(6);
      release();
      await expect.poll(() => heights).toEqual([2, 3]);
      expect(network.validators.filter(isFollowed)).toEqual([followed]);
    });

    it('but for no longer than was asked', async () => {
      const { heights } = await holding({ holdMs: 100, quietMs: 100 });
      commit();
      await expect.poll(() => heights, { timeout: 4_000 }).toEqual([2]);
    });

    it('and not while a result is waited for', async () => {
      const { client, heights } = await holding({ holdMs: 600_000 });
      await client.submit('reconcile.report', reconcileReport);
      commit();
      await expect.poll(() => heights[0], { timeout: 4_000 }).toBe(2);
    });

    it('one that is made up among them is found out, and the true ones are taken from another', async () => {
      const { client, followed, release } = await holding({ watchMs: 600_000 });
      const madeUp = (block: FinalisedBlock) => (block.header.height === 2 ? { ...block, header: { ...block.header, proposer: block.header.proposer + 1 } } : block);
      followed.tamper = (answer, where) => (where === '/v1/events' ? madeUp(answer as FinalisedBlock) : answer);
      const seen: FinalisedBlock[] = [];
      client.onBlock((block) => seen.push(block));
      commit();
      release();
      await expect.poll(() => seen, { timeout: 4_000 }).toEqual(network.chain.blocks.slice(1));
    });
  });

  it('go on when a listener throws', async () => {
    const client = await network.startedClient();
    client.onBlock(() => {
      throw new Error('a bug of the listener');
    });
    const { heights } = collect(client);
    network.chain.commit();
    network.chain.commit();
    await expect.poll(() => heights).toEqual([2, 3]);
  });

  type Lie = (block: FinalisedBlock) => unknown;
  it.each<[string, Lie]>([
    ['a transaction put in', (block) => ({ ...block, transactions: [...block.transactions, 'x'] })],
    ['a transaction changed', (block) => ({ ...block, transactions: block.transactions.map((raw) => raw.replace('00', '01')) })],
    ['a receipt changed', (block) => ({ ...block, statements: block.statements.map((text) => text.replace('applied', 'refused')) })],
    ['the receipts left out', (block) => ({ ...block, statements: [] })],
    ['a header of its own', (block) => ({ ...block, header: { ...block.header, timestamp: block.header.timestamp + 1 } })],
    ['the certificate of another block', (block) => ({ ...block, certificate: network.chain.blocks[0]!.certificate })],
    ['a block of a chain of its own', () => strangersChain.blocks[1]],
    ['a later block', () => ({ ...network.chain.blocks.at(-1), header: { ...network.chain.blocks.at(-1)!.header, height: 77 } })],
    ['an old block, again and again', () => network.chain.blocks[0]],
    ['no block', () => 'nothing'],
  ])('are not taken from a stream with %s; another validator is followed', async (_name, lie) => {
    const client = await network.startedClient();
    // The quickest is followed, whichever that is: it has to be among the liars.
    await expect.poll(() => network.validators.filter(isFollowed)).toHaveLength(1);
    const honest = network.validators.findLast((one) => !isFollowed(one));
    for (const liar of network.validators.filter((one) => one !== honest))
      liar.tamper = (answer, where) => (where === '/v1/events' ? lie(answer as FinalisedBlock) : answer);
    const seen: FinalisedBlock[] = [];
    client.onBlock((block) => seen.push(block));
    for (let i = 0; i < 3; i++) network.chain.commit({ i }, [network.chain.transaction('node.report', { i })]);
    await expect.poll(() => seen, { timeout: 4_000 }).toEqual(network.chain.blocks.slice(1));
  });

  it('are not waited for from one that makes up validators, until somebody looks what others have', async () => {
    const client = await network.startedClient({ timing: { watchMs: 600_000 } });
    await expect.poll(() => network.validators.filter(isFollowed)).toHaveLength(1);
    network.validators.find(isFollowed)!.tamper = (answer, where) => (where === '/v1/events' ? strangersChain.blocks[1] : answer);
    network.chain.commit();
    await expect.poll(() => client.head().height, { timeout: 5_000 }).toBe(2);
  });

  it('are fetched elsewhere when the followed validator keeps them back, though it is alive', async () => {
    const client = await network.startedClient();
    const { heights } = collect(client);
    await expect.poll(() => network.validators.filter(isFollowed)).toHaveLength(1);
    const followed = network.validators.find(isFollowed)!;
    followed.frozenAt = network.chain.height;
    network.chain.commit();
    network.chain.commit();
    await expect.poll(() => heights).toEqual([2, 3]);
  });

  it('are not waited for from a validator that only claims to be ahead', async () => {
    const client = await network.startedClient();
    for (const liar of network.validators.slice(1))
      liar.tamper = (answer, where) => (where === '/v1/status' ? { ...(answer as object), height: 1_000 } : answer);
    const streams = () => network.validators.flatMap(({ requests }) => requests).filter((request) => request.includes('/v1/events')).length;
    await expect.poll(streams).toBe(1);
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(streams()).toBe(1);
    network.chain.commit();
    await expect.poll(() => client.head().height).toBe(2);
  });

  it('are not waited for from validators that show a later header which nobody certified', async () => {
    const client = await network.startedClient();
    await expect.poll(() => network.validators.filter(isFollowed)).toHaveLength(1);
    const { header, certificate } = network.chain.blocks[0]!;
    const shown = vi.fn(() => [{ header: { ...header, height: 1_000, timestamp: header.timestamp + 60_000 }, certificate }]);
    for (const liar of network.validators)
      liar.tamper = (answer, where) => (where === '/v1/status' ? { ...(answer as object), height: 1_000 } : where === '/v1/headers' ? shown() : answer);
    await expect.poll(() => shown.mock.calls.length, { timeout: 10_000 }).toBeGreaterThan(15);
    expect([network.validators.filter(isFollowed).length, client.head().height]).toEqual([1, 1]);
  });

  it('go on when validators are killed and restarted, one after another', async () => {
    const client = await network.startedClient();
    const { heights } = collect(client);
    for (const validator of network.validators) {
      await validator.stop();
      network.chain.commit();
      await expect.poll(() => heights.at(-1), { timeout: 4_000 }).toBe(network.chain.height);
      await validator.start();
    }
    expect(heights).toEqual(heightsUpTo(5, 2));
  });

  it('come from another validator, also after the clock was set back from when all had failed', async () => {
    const client = await network.startedClient();
    const { heights } = collect(client);
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000, shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    for (const validator of network.validators) await validator.stop();
    await expect(client.getState('a', { timeoutMs: 200 })).rejects.toThrow();
    vi.useRealTimers();
    for (const validator of network.validators) validator.requests.length = 0;
    await Promise.all(network.validators.map((validator) => validator.start()));
    await expect.poll(() => network.validators.some(isFollowed), { timeout: 10_000 }).toBe(true);
    await network.validators.find(isFollowed)!.stop();
    network.chain.commit();
    await expect.poll(() => [heights.at(-1), network.validators.filter(isFollowed).length > 1], { timeout: 10_000 }).toEqual([network.chain.height, true]);
  }, 30_000);
});

it('a validator is distrusted for validators to whom it shows no step, but not when another has shown the step meanwhile', async () => {
  network.chain.commit();
  const { blocks, snapshots } = network.chain;
  const timing = { ...DEFAULT_TIMING, retryMs: 10 };
  const pool = new EndpointPool([network.validators[0]!.url], timing);
  const steps: string[] = [];
  let faults = 0;
  const faultsBefore: number[] = [];
  const learnSets = async () => {
    if (faultsBefore.push(faults) === 1) steps.push('shown by another');
  };
  const extendBy = () => {
    throw new UnknownSetError('Unverified', 'signed by a set that is not known');
  };
  const follower = new BlockFollower(
    { pool, learnSets, note: () => (faults += 1) } as unknown as Validators,
    { head: blocks[0]!.header, sets: { steps }, extendBy } as unknown as HeaderChain,
    snapshots[0]!.frontier,
    { timing, logger: silentLogger, onBlock: () => undefined, waitedMs: () => undefined, lost: () => undefined },
  );
  follower.start();
  await expect.poll(() => faultsBefore.slice(0, 3), { timeout: 5_000 }).toEqual([0, 0, 1]);
  await follower.stop();
  pool.close();
});

describe('the other validators are asked for their heights', () => {
  const atRest = { waiting: false, silentMs: 2_000, ageMs: 2_000, unaskedMs: 4_000 };
  it.each([
    ['when a result is waited for', { ...atRest, waiting: true, silentMs: 0 }, true],
    ['when no block has come for longer than an empty one takes', { ...atRest, silentMs: 3_000 }, true],
    ['soon when blocks come and are old', { ...atRest, ageMs: 3_000, unaskedMs: 10_000 }, true],
    ['soon when blocks are of a time to come, for then this clock is behind', { ...atRest, ageMs: -3_000, unaskedMs: 10_000 }, true],
    ['now and then whatever comes, for this clock may be as wrong as the blocks are old', { ...atRest, unaskedMs: 300_000 }, true],
    ['not soon when blocks come and are new', { ...atRest, unaskedMs: 299_000 }, false],
    ['not while blocks come and nobody waits', atRest, false],
  ])('%s', (_, state, asked) => expect(causeToLook(state, { quietMs: 3_000, watchMs: 1_000 })).toBe(asked));

  it.each([
    ['as soon as it has been quiet for too long', undefined, 3_000],
    ['a second after a result began to be waited for, though the next look was further away', 1_100, 2_100],
  ])('%s', async (_, awaitedAt, askedAt) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const pool = new EndpointPool(network.endpoints, DEFAULT_TIMING);
    const asked: number[] = [];
    const askOne = async () => (asked.push(performance.now()), { height: 0 });
    const results = new PendingResults(() => follower.resultAwaited());
    const follower: BlockFollower = new BlockFollower(
      { pool, askOne } as unknown as Validators,
      { head: { height: 1, timestamp: Date.now() }, sets: { steps: [] }, extendBy: () => undefined } as unknown as HeaderChain,
      network.chain.snapshots[0]!.frontier,
      { timing: DEFAULT_TIMING, logger: silentLogger, onBlock: () => undefined, waitedMs: () => results.waitedMs, lost: () => undefined },
    );
    follower.start();
    if (awaitedAt !== undefined) setTimeout(() => void results.expect('id', 100), awaitedAt);
    vi.advanceTimersByTime(3_000);
    expect(asked).toEqual([askedAt, askedAt, askedAt]);
    await follower.stop();
    pool.close();
  });

  it('so that one that keeps blocks back is left, though nobody waits for a result', async () => {
    const client = await network.startedClient({ timing: { watchMs: 5, quietMs: 600_000 } });
    await expect.poll(() => network.validators.filter(isFollowed)).toHaveLength(1);
    network.validators.find(isFollowed)!.frozenAt = network.chain.height;
    network.chain.commit();
    await expect.poll(() => client.head().height, { timeout: 10_000 }).toBe(network.chain.height);
  });
});
