// The shell's side of the contract with the core: what is done for each effect, in which order, and what ends the node.
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { headerHash } from '../../receipts/headerHash.js';
import type { Effect, Event, ProposalPayload, Signed, VoteRecord } from '../consensus/types.js';
import type { Block } from '../types.js';
import { ChainState } from './chainState.js';
import { ConsensusDriver, type ConsensusCore, type DriverHooks, type VoteStore } from './consensusDriver.js';
import { Mempool } from './mempool.js';
import { ProposalMaker } from './proposalMaker.js';
import { temporaryDirectory } from './testing/temporaryDirectory.js';
import { testCertificate, testChain, testReport } from './testing/testChain.js';

const network = testChain(1);
type Reaction = (event: Event<Block>) => Effect<Block>[];

async function start(react: Reaction, votes: Partial<VoteStore> = {}, { genesis } = network, mayVote = true) {
  const chain = await ChainState.open(temporaryDirectory(), genesis);
  const events: Event<Block>[] = [];
  const calls: string[] = [];
  const accused: Signed<ProposalPayload>[] = [];
  const pool = new Mempool();
  const hooks: DriverHooks = {
    selfIn: () => 0,
    mayVote: async () => mayVote,
    isGone: () => false,
    encode: () => new Uint8Array(1),
    broadcast: (channel) => calls.push(`broadcast ${channel}`),
    send: (peer, channel) => calls.push(`send ${peer} ${channel}`),
    behind: (peer, height) => calls.push(`behind ${peer} ${height}`),
    evidence: (kind) => calls.push(`evidence ${kind}`),
    committed: ({ block, execution }, _seconds, isPast) => {
      for (const { transactionId } of execution.results) pool.remove(transactionId);
      calls.push(`committed ${isPast ? 'past ' : ''}${block.header.height} with ${block.transactions.length}`);
    },
    proposed: () => undefined,
    timed: (proposer, aheadMs) => aheadMs > 1_000 && calls.push(`${proposer} is ahead`),
    invalidProposal: (height, _round, reason) => calls.push(`invalid ${height}: ${reason}`),
    faultyProposer: (proposal) => accused.push(proposal),
    failed: (error) => calls.push(`failed ${String(error)}`),
    fatal: (error) => calls.push(`fatal ${(error as { code?: string }).code ?? String(error)}`),
    hasWork: () => pool.size > 0,
  };
  const core: ConsensusCore = { round: 0, roundTimer: 'round', awaitedProposal: () => undefined, awaitedVotes: () => undefined, votesOf: () => [], step: (event: Event<Block>) => (events.push(event), react(event)) };
  const store: VoteStore = { cast: 0, since: 0, append: async () => undefined, finalised: async () => undefined, ...votes };
  const maker = new ProposalMaker(chain, pool, () => 0, { dropped: (_, reason) => calls.push(`dropped ${reason}`), failed: (reason) => calls.push(`failed ${reason}`) });
  const driver = new ConsensusDriver(chain, core, store, maker, hooks);
  onTestFinished(async () => {
    driver.stop();
    await chain.exclusive(async () => undefined);
    await chain.store.close();
  });
  return { chain, core, driver, events, calls, accused, pool, types: () => events.map(({ type }) => type) };
}
const vote = { from: 0, payload: { type: 'prepare', height: 1, round: 0, digest: 'ab'.repeat(32) }, signature: '' } as const;
const record: VoteRecord<Block> = { height: 1, vote, prepared: null };
const on = <T extends Event<Block>['type']>(type: T, effects: (event: Extract<Event<Block>, { type: T }>) => Effect<Block>[]): Reaction => (event) =>
  event.type === type ? effects(event as Extract<Event<Block>, { type: T }>) : [];

describe('the proposer of round 0', () => {
  const { baseTimeoutMs } = network.genesis.consensus;
  async function withFakeTime(react: Reaction) {
    const started = await start(react);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    return started;
  }

  it.each([['is reminded where its proposal is late', 0, false, ['send 2 votes']], ['is not reminded once it has proposed', 0, true, []], ['is the only one that is reminded', 1, false, []]])('%s', async (_, round, proposes, sent) => {
    const { driver, core, calls } = await withFakeTime(({ type }) => (type === 'Start' ? [{ type: 'SetTimer', id: 'round', afterMs: baseTimeoutMs }] : [{ type: 'ClearTimer', id: 'round' }]));
    Object.assign(core, { round, awaitedProposal: () => ({ proposer: 2, timer: 'round' }) });
    driver.start();
    if (proposes) driver.message(2, {});
    vi.advanceTimersByTime(baseTimeoutMs / 4);
    expect(calls).toEqual(sent);
  });

  it('proposes after a pause when a vote has started the time of the round for it alone', async () => {
    const { driver, types } = await withFakeTime(on('Message', () => [{ type: 'SetTimer', id: 'round', afterMs: baseTimeoutMs }]));
    driver.message(2, {});
    vi.advanceTimersByTime(baseTimeoutMs / 4);
    expect(types()).toEqual(['Message', 'WorkAvailable']);
  });

  it('keeps a reminder until it has the block that it lacked', async () => {
    const { driver, chain, types } = await withFakeTime(() => []);
    driver.reminded(1, () => true);
    vi.advanceTimersByTime(baseTimeoutMs / 2);
    expect(types()).toEqual([]);
    vi.spyOn(chain, 'height', 'get').mockReturnValue(1);
    vi.advanceTimersByTime(baseTimeoutMs / 2);
    expect(types()).toEqual(['WorkAvailable']);
  });

  it('is not reminded by one that is no member', async () => {
    const { driver, types } = await withFakeTime(() => []);
    driver.reminded(0, () => false);
    vi.advanceTimersByTime(baseTimeoutMs);
    expect(types()).toEqual([]);
  });

  it('proposes after a pause when it is reminded, however often, and only for its height', async () => {
    const { driver, types } = await withFakeTime(() => []);
    driver.start();
    for (const height of [0, 0, 1, 7]) driver.reminded(height, () => true);
    expect(types()).toEqual(['Start']);
    vi.advanceTimersByTime(baseTimeoutMs / 4);
    expect(types()).toEqual(['Start', 'WorkAvailable']);
  });
});

describe('ConsensusDriver', () => {
  it('says Persisted only when the record is durable', async () => {
    let durable = (): void => undefined;
    const { driver, types } = await start(
      on('Start', () => [{ type: 'Persist', token: 7, record }]),
      { append: () => new Promise((resolve) => (durable = resolve)) },
    );
    driver.start();
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(types()).toEqual(['Start']);
    durable();
    await vi.waitFor(() => expect(types()).toEqual(['Start', 'Persisted']));
  });

  it('neither votes nor proposes where others have made the height final: an older copy of its data may have been put back', async () => {
    const append = vi.fn(async () => undefined);
    const { driver, types } = await start(on('Start', () => [{ type: 'Persist', token: 7, record }, { type: 'RequestProposal', height: 1, round: 0 }]), { append }, network, false);
    driver.start();
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect([types(), append.mock.calls]).toEqual([['Start'], []]);
  });

  it('does not vote again where its votes are forgotten, as with a block store that was removed', async () => {
    const { driver, chain, events } = await start(() => [], { since: 2 });
    driver.start();
    const executed = chain.build([], chain.header.timestamp + 1, 0);
    const certificate = testCertificate(network, 1, executed.digest);
    await driver.applySynced(() => chain.checkFinal({ ...executed.block, certificate }), 1, certificate);
    expect(events).toMatchObject([{ height: 1, self: null }, { height: 2, self: 0 }]);
  });

  it('ends the node when a vote cannot be made durable', async () => {
    const { driver, calls } = await start(on('Start', () => [{ type: 'Persist', token: 1, record }]), {
      append: () => Promise.reject(Object.assign(new Error('full'), { code: 'StorageFailed' })),
    });
    driver.start();
    await vi.waitFor(() => expect(calls).toEqual(['fatal StorageFailed']));
  });

  it('passes over a message at which the core throws', async () => {
    const { driver, calls, types } = await start(
      on('Message', () => {
        throw new Error('a bug');
      }),
    );
    driver.start();
    driver.message(1, {});
    driver.peerConnected(1);
    expect([calls, types()]).toEqual([['failed Error: a bug'], ['Start', 'Message', 'PeerConnected']]);
  });

  it('sends votes and blocks in their channels, and keeps timers by their ids', async () => {
    const { driver, calls, types } = await start(
      on('Start', () => [
        { type: 'Broadcast', message: vote },
        { type: 'Send', to: 2, message: { ...vote, block: {} as Block, justification: { roundChanges: [], prepares: [] } } as never },
        { type: 'RequestSync', height: 9, fromPeer: 3 },
        { type: 'Evidence', kind: 'prepare', first: vote, second: vote },
        { type: 'SetTimer', id: 'a', afterMs: 5 },
        { type: 'SetTimer', id: 'b', afterMs: 5 },
        { type: 'ClearTimer', id: 'a' },
      ]),
    );
    driver.start();
    await vi.waitFor(() => expect(types()).toEqual(['Start', 'Timer']));
    expect(calls).toEqual(['broadcast votes', 'send 2 blocks', 'behind 3 9', 'evidence prepare']);
  });

  it('proposes what waits, commits it and starts the next height, with no work left', async () => {
    const raw = testReport(network, 'a');
    const react: Reaction = (event) => {
      if (event.type === 'WorkAvailable') return [{ type: 'RequestProposal', height: 1, round: 0 }];
      if (event.type !== 'ProposalReady') return [];
      const { digest, block } = event;
      return [{ type: 'Commit', height: 1, round: 0, digest, block, certificate: testCertificate(network, 1, digest) }];
    };
    const { driver, chain, calls, pool, types } = await start(react);
    const read = chain.reader.read(raw) as { id: string };
    pool.add({ id: read.id, raw, leaf: '', sender: 's', validUntil: 100, patient: false, since: 0, bytes: raw.length, own: true, durable: Promise.resolve() });
    driver.start();
    await vi.waitFor(() => expect(types()).toEqual(['Start', 'WorkAvailable', 'ProposalReady', 'Start']));
    expect(calls).toEqual(['committed 1 with 1']);
    expect(chain.isKnown(read.id)).toBe(true);
  });

  it.each<[string, { change?: (block: Block) => Block; prepared?: boolean; ahead?: number; reason?: RegExp; fault?: true }]>([
    ['a good proposal', {}],
    ['one with another root', { change: (block) => ({ ...block, header: { ...block.header, stateRoot: 'ab'.repeat(32) } }), reason: /says stateRoot/, fault: true }],
    ['one with another root that a quorum prepared', { change: (block) => ({ ...block, header: { ...block.header, stateRoot: 'ab'.repeat(32) } }), prepared: true, reason: /says stateRoot/ }],
    ['one from the past', { change: (block) => ({ ...block, header: { ...block.header, timestamp: 1 } }), reason: /is not after/ }],
    ['one from the future', { ahead: 60_000, reason: /^0 is ahead$/ }],
    ['one from the future that a quorum prepared', { ahead: 60_000, prepared: true }],
    ['one that repeats a transaction', { change: (block) => ({ ...block, transactions: [...block.transactions, ...block.transactions] }), reason: /was executed already/, fault: true }],
  ])('finds out about %s, and whether its proposer is at fault', async (_, { change = (block) => block, prepared = false, ahead = 0, reason, fault }) => {
    const proposed: { digest: string; block: Block }[] = [];
    const { driver, chain, events, calls, accused } = await start(
      on('Start', () => proposed.map(({ digest, block }) => ({ type: 'ValidateProposal', token: 3, height: 1, round: 0, digest, signature: 'its signature', block, prepared }))),
    );
    const made = chain.build([testReport(network, 'a')], Date.now() + ahead, 0);
    proposed.push({ digest: made.digest, block: change(made.block) });
    driver.start();
    await vi.waitFor(() => expect(events.at(-1)).toEqual({ type: 'ProposalValidated', token: 3, ok: reason === undefined }));
    expect(calls).toEqual(reason ? [expect.stringMatching(reason)] : []);
    expect(accused).toEqual(fault ? [{ from: 0, payload: { type: 'proposal', height: 1, round: 0, digest: made.digest }, signature: 'its signature' }] : []);
  });

  it('refuses a proposal that names another validator as its proposer, unless a quorum prepared it; after round 0 it may be a prepared one that somebody passed on without its proof', async () => {
    const effects: Effect<Block>[] = [];
    const { driver, chain, events, calls, accused } = await start(on('Start', () => effects), {}, testChain(4));
    for (const [token, [proposer, round, prepared]] of ([[1, 0, false], [2, 0, false], [2, 1, false], [3, 2, true], [1, 2, false]] as const).entries()) {
      const { digest, block } = chain.build([], Date.now() + token, proposer);
      effects.push({ type: 'ValidateProposal', token, height: 1, round, digest, signature: '', block, prepared });
    }
    driver.start();
    await vi.waitFor(() => expect(events).toHaveLength(6));
    // What is refused is refused before anything is read.
    expect(events.slice(1)).toEqual(([[1, false], [4, false], [0, true], [2, true], [3, true]] as const).map(([token, ok]) => ({ type: 'ProposalValidated', token, ok })));
    expect(calls).toEqual(['invalid 1: block 1 names proposer 2, that of round 0 is 1', 'invalid 1: block 1 names proposer 1, that of round 2 is 3']);
    await chain.exclusive(async () => undefined);
    expect(accused).toMatchObject([{ from: 1, payload: { round: 0 } }]);
  });

  it('says nothing of a proposal whose height is just becoming final', async () => {
    const effects: Effect<Block>[] = [];
    const { driver, chain, calls, types } = await start(on('Start', () => effects));
    const made = chain.build([testReport(network, 'a')], Date.now(), 0);
    await chain.store.commit({ block: { ...made.block, certificate: testCertificate(network, 1, made.digest), statements: made.execution.statements }, state: made.execution.changes });
    effects.push({ type: 'ValidateProposal', token: 3, height: 1, round: 0, digest: made.digest, signature: '', block: made.block, prepared: false });
    const read = vi.spyOn(chain.reader, 'readAsync');
    driver.start();
    await vi.waitFor(() => expect(read).toHaveResolved());
    expect([calls, types()]).toEqual([[], ['Start']]);
  });

  it('commits a synced block once, and a decision for it afterwards does nothing', async () => {
    const { driver, chain, calls, types } = await start(() => []);
    driver.start();
    const executed = chain.build([], chain.header.timestamp + 1, 0);
    const certificate = testCertificate(network, 1, executed.digest);
    const apply = () => driver.applySynced(() => chain.checkFinal({ ...executed.block, certificate }), 1, certificate);
    expect(await Promise.all([apply(), apply()])).toEqual([true, false]);
    expect([calls, types()]).toEqual([['committed past 1 with 0'], ['Start', 'Start']]);
  });

  it('ends the node when a certified block executes to something else here', async () => {
    const source = await start(() => []);
    const executed = source.chain.build([], source.chain.header.timestamp + 1, 0);
    const header = { ...executed.block.header, stateRoot: 'ab'.repeat(32) };
    const digest = headerHash(header);
    const commit: Effect<Block> = { type: 'Commit', height: 1, round: 0, digest, block: { header, transactions: [] }, certificate: testCertificate(network, 1, digest) };
    const { driver, calls, chain } = await start(on('Start', () => [commit]));
    driver.start();
    await vi.waitFor(() => expect(calls).toEqual(['fatal Diverged']));
    expect(chain.height).toBe(0);
  });
});
