// A state handed over in parts is exactly the one that a quorum certified, whoever lies about it and whenever the taker is killed; the chain goes on from it.
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { settlesWithin } from '../../../api/settlesWithin.js';
import { SparseMerkleTree } from '../../../crypto/sparseMerkleTree.js';
import { transactionId } from '../../ledger/transaction.js';
import { headerHash } from '../../../receipts/headerHash.js';
import type { SetStep } from '../../../receipts/types.js';
import { validatorsHash } from '../../../receipts/validatorSet.js';
import { changed, FUZZ_TIMEOUT_MS, fuzzing, turns, wild, type Json } from '../../testing/fuzz.js';
import type { SignedTransaction } from '../../types.js';
import { ChainState } from '../chainState.js';
import { catchingUp, HEIGHT, isIn, network, peer, sent, silent, source } from '../testing/snapshots.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { testCertificate, testReport } from '../testing/testChain.js';
import { testSet } from '../testing/testSet.js';
import { fetchSnapshot, type FetchOptions } from './fetchSnapshot.js';
import { SnapshotPeers } from './snapshotPeers.js';
import { ANSWER_WITHIN_MS, type SnapshotSource } from './snapshotSource.js';
import { IncomingSnapshot } from './incomingSnapshot.js';
import { adoptInstalled, installSnapshot } from './installSnapshot.js';
import { slices } from './makeSnapshot.js';
import { verifyManifest, verifyPart, type SnapshotManifest, type StateRecord } from './manifest.js';

it('large records are read a few at a time', async () => {
  const lengths: number[] = [];
  for await (const slice of slices(Array<StateRecord>(10).fill(['key', 'x'.repeat(400_000)]))) lengths.push(slice.length);
  expect(lengths).toEqual([3, 3, 3, 1]);
});

function fetching(sources: SnapshotSource[], directory = path.join(temporaryDirectory(), 'incoming')) {
  const refused: string[] = [];
  const stop = new AbortController();
  const options: FetchOptions = { genesis: network.genesis, directory, above: 0, sources, refused: ({ name }, reason) => refused.push(`${name}: ${reason}`), stopped: stop.signal };
  return { options, refused, stop };
}

describe('a snapshot', () => {
  it('of several peers, some of which lie or are silent, becomes a chain that goes on as theirs and knows what it has executed', async () => {
    const { chain, manifest, parts } = await source();
    const honest = ['a', 'b'].map((name) => peer(name, manifest, (index) => parts[index]));
    const liar = peer('liar', manifest, (index) => parts[index]!.slice(1));
    const forger = peer('forger', { ...manifest, parts: [...manifest.parts].reverse() }, () => []);
    const { options, refused } = fetching([liar, silent, ...honest, forger]);
    const incoming = (await fetchSnapshot(options))!;
    expect(incoming.missing.size).toBe(0);
    expect(refused.map((line) => line.split(':')[0]).sort()).toEqual(['forger', 'liar']);
    expect([liar.asked.length, forger.asked.length]).toEqual([1, 0]);
    expect(honest.every(({ asked }) => asked.length > 0)).toBe(true);

    const blocks = path.join(temporaryDirectory(), 'blocks');
    await installSnapshot(blocks, network.genesis, incoming, 5);
    expect(await adoptInstalled(blocks, options.directory)).toBe(true);
    const taken = await ChainState.open(blocks, network.genesis);
    expect([taken.height, taken.header, taken.store.votes]).toEqual([HEIGHT, chain.store.header(HEIGHT)!.header, 5]);
    expect(taken.shownHead.tree.rootHex).toBe(manifest.header.stateRoot);
    expect(sent.flat().every((raw) => taken.isKnown(idOf(raw)))).toBe(true);
    expect(taken.isKnown(idOf(testReport(network, 'new')))).toBe(false);
    expect(() => taken.build([sent[0]![0]!], taken.header.timestamp + 5, 1)).toThrow(/AlreadyExecuted|already|was executed/i);

    const { header, certificate, transactions } = chain.store.block(HEIGHT + 1)!;
    await taken.commit(taken.checkFinal({ header, certificate, transactions }), certificate);
    expect(taken.header).toEqual(chain.header);
    const last = header.logSize - 1;
    expect(taken.store.log.inclusionProof(last)).toEqual(chain.store.log.inclusionProof(last));
    await taken.store.close();
    await chain.store.close();
  });

  it.each([[1, false], [2, true]])('that %d of three give is fetched beyond the time for one alone: %s', async (givers, isFetched) => {
    const { chain, manifest, parts } = await source();
    const { options } = fetching([0, 1, 2].map((at) => peer(String(at), manifest, (index) => (at < givers ? parts[index] : undefined))));
    expect((await fetchSnapshot({ ...options, alone: { fewerThan: 2, until: 0 } })) !== undefined).toBe(isFetched);
    await chain.store.close();
  });

  it('is not held up by one that draws out a part, which is not written when it comes at last', async () => {
    const { chain, manifest, parts } = await source();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    let give = (): void => undefined;
    const slow: SnapshotSource = { ...peer('slow', manifest, () => undefined), part: (_height, _depth, index) => new Promise((resolve) => (give = () => resolve(parts[index]))) };
    const drawnOut = parts.findIndex((part) => part.length > 0);
    const honest = (name: string, hasIt: boolean) => peer(name, manifest, (index) => (hasIt || index !== drawnOut ? parts[index] : undefined));
    let incoming: IncomingSnapshot | undefined;
    void fetchSnapshot(fetching([slow, honest('a', false), honest('b', true)]).options).then((whole) => (incoming = whole));
    await vi.waitFor(() => (vi.advanceTimersByTime(ANSWER_WITHIN_MS), expect(incoming?.missing.size).toBe(0)), 10_000);
    const take = vi.spyOn(incoming!, 'take');
    give();
    await new Promise((resolve) => setImmediate(resolve));
    expect(take).not.toHaveBeenCalled();
    await chain.store.close();
  });

  it.each([[HEIGHT - 1, undefined], [HEIGHT, HEIGHT]])('is of no later block than %i where that is asked for, whatever is offered', async (to, height) => {
    const { chain, manifest, parts } = await source();
    expect((await fetchSnapshot({ ...fetching([peer('a', manifest, (index) => parts[index])]).options, to }))?.height).toBe(height);
    await chain.store.close();
  });

  it('fails with the disk', async () => {
    const { chain, manifest, parts } = await source();
    const take = vi.spyOn(IncomingSnapshot.prototype, 'take').mockRejectedValue(new Error('no space left'));
    onTestFinished(() => take.mockRestore());
    await expect(fetchSnapshot(fetching(['a', 'b'].map((name) => peer(name, manifest, (index) => parts[index]))).options)).rejects.toThrow('no space left');
    await chain.store.close();
  });

  it('keeps no blocks back while others say that they are near', async () => {
    const { catchUp, told } = catchingUp([silent], () => 0);
    expect([catchUp.learned(1e9), catchUp.learned(1), catchUp.running, catchUp.learned(1e9)]).toEqual([true, false, false, true]);
    await vi.waitFor(() => expect(told).toHaveLength(1));
  });

  it.each(['old', 'next'])('leaves a store alone that somebody has put beside it as blocks-%s', async (suffix) => {
    const blocks = path.join(temporaryDirectory(), 'blocks');
    mkdirSync(`${blocks}-${suffix}`);
    expect(await adoptInstalled(blocks, `${blocks}-incoming`)).toBe(false);
    expect(existsSync(`${blocks}-${suffix}`)).toBe(true);
  });

  it('is taken up where it was left, without asking again for what is there', async () => {
    const { chain, manifest, parts } = await source();
    const first = fetching([]);
    let given = 0;
    const mortal = peer('mortal', manifest, (index) => {
      if (++given === 3) first.stop.abort();
      return parts[index];
    });
    expect(await fetchSnapshot({ ...first.options, sources: [mortal] })).toBeUndefined();
    const done = mortal.asked;
    const second = peer('second', manifest, (index) => parts[index]);
    const again = await fetchSnapshot({ ...fetching([second], first.options.directory).options });
    expect(again?.missing.size).toBe(0);
    expect(second.asked.filter((index) => done.includes(index))).toEqual([]);
    await chain.store.close();
  });

  it('that nobody has any more is left for a newer one', async () => {
    const { chain, manifest, parts } = await source();
    const gone = peer('gone', { ...manifest }, () => undefined);
    const { options } = fetching([gone]);
    await (await IncomingSnapshot.begin(options.directory, manifest)).take(0, parts[0]);
    expect(await fetchSnapshot(options)).toBeUndefined();
    expect(await IncomingSnapshot.resume(options.directory, network.genesis)).toBeUndefined();
    await chain.store.close();
  });

  it('that one peer alone offers and does not give is left for that which the others have', async () => {
    const { chain, manifest, parts } = await source();
    const whole = SparseMerkleTree.fromEntries(parts.flat());
    const own = { ...manifest, depth: 2, parts: Array.from({ length: 4 }, (_, index) => whole.part(2, index)) };
    const liar: SnapshotSource = { ...silent, name: 'liar', manifest: () => Promise.resolve(structuredClone(own)) };
    const honest = ['a', 'b'].map((name) => peer(name, manifest, (index) => parts[index]));
    expect((await fetchSnapshot(fetching([liar, ...honest]).options))?.manifest.depth).toBe(3);
    const misled = fetching([liar]).options;
    expect(await fetchSnapshot(misled)).toBeUndefined();
    expect((await IncomingSnapshot.resume(misled.directory, network.genesis))?.manifest.depth).toBe(2);
    const again = honest.map((one) => ({ ...one, part: (height: number, depth: number, index: number) => (depth === 3 ? one.part(height, depth, index) : Promise.resolve(undefined)) }));
    expect((await fetchSnapshot({ ...misled, sources: [liar, ...again] }))?.manifest.depth).toBe(3);
    await chain.store.close();
  });

  it('that the first peer to link gives bit by bit, and nobody else has, is left when others link', async () => {
    const { chain, manifest, parts } = await source();
    const whole = SparseMerkleTree.fromEntries(parts.flat());
    const own = { ...manifest, depth: 8, parts: Array.from({ length: 256 }, (_, index) => whole.part(8, index)) };
    const honest = ['a', 'b'].map((name): SnapshotSource => ({ ...peer(name, manifest, () => undefined), part: (_height, depth, index) => Promise.resolve(depth === 3 ? parts[index] : undefined) }));
    const first = peer('first', own, (index) => {
      if (linked.length === 1) linked.push(...honest);
      catchUp.linked();
      return parts.flat().filter(([key]) => isIn(key, 8, index));
    });
    const linked: SnapshotSource[] = [{ ...first, part: (height, depth, index) => (depth === 8 ? first.part(height, depth, index) : Promise.resolve(undefined)) }];
    const { catchUp, told } = catchingUp(linked, () => 0);
    catchUp.learned(HEIGHT);
    await vi.waitFor(() => expect(told).toEqual(['installed']), 10_000);
    expect(first.asked.length).toBeLessThan(4);
    await catchUp.stop();
    await chain.store.close();
  });

  it('that only validators of an earlier set certify is no longer taken by who has heard of a later one', async () => {
    const { chain, manifest, parts } = await source();
    const former = peer('former', manifest, (index) => parts[index]);
    const { options, refused } = fetching([former]);
    await IncomingSnapshot.begin(options.directory, manifest);
    const known = { since: 2, hash: validatorsHash(testSet(5).set) };
    expect(await fetchSnapshot({ ...options, known })).toBeUndefined();
    expect(refused).toEqual(['former: from block 2 on it has other validators than the chain that is known here']);
    expect(await fetchSnapshot({ ...options, known: { ...chain.knownSet, since: HEIGHT + 1 } })).toBeUndefined();
    expect(refused.at(-1)).toBe('former: it is older than the validators that sign from block 4 on');
    expect(await fetchSnapshot({ ...options, known: chain.sets.at(-1)! })).toBeDefined();
    await chain.store.close();
  });

  it('comes whole from a peer that leaves every other request unanswered; one that is silent is told of, and not taken for a liar', async () => {
    const { chain, manifest, parts } = await source();
    let asked = 0;
    const away = () => Promise.reject(new Error('it is away'));
    const flaky: SnapshotSource = { name: 'flaky', manifest: () => Promise.resolve(structuredClone(manifest)), part: (_height, _depth, index) => (asked++ % 2 === 0 ? away() : Promise.resolve(structuredClone(parts[index]))) };
    const { options, refused } = fetching([flaky, { name: 'silent', manifest: away, part: away }]);
    let unanswered = 0;
    expect(await fetchSnapshot({ ...options, unanswered: () => ++unanswered })).toMatchObject({ missing: new Set() });
    expect([asked > 6, unanswered, refused]).toEqual([true, 1, []]);
    await chain.store.close();
  });

  it('that comes slowly keeps nobody from fetching blocks, and is not installed when these came sooner', async () => {
    const { chain, manifest, parts } = await source();
    let give = (): void => undefined;
    const asked = new Promise<void>((resolve) => (give = resolve));
    const slow: SnapshotSource = { name: 'slow', manifest: () => Promise.resolve(structuredClone(manifest)), part: (_height, _depth, index) => asked.then(() => structuredClone(parts[index])) };
    let height = 0;
    const { catchUp, told, home } = catchingUp([slow], () => height);
    expect([catchUp.learned(HEIGHT), catchUp.running]).toEqual([true, true]);
    vi.advanceTimersByTime(60_001);
    expect([catchUp.learned(HEIGHT), catchUp.running]).toEqual([false, false]);
    height = HEIGHT;
    give();
    await vi.waitFor(() => expect(told).toEqual(['the blocks came sooner than the snapshot of block 3']));
    expect(existsSync(path.join(home, 'incoming'))).toBe(false);
    await catchUp.stop();
    await chain.store.close();
  });

  it('takes the place of a history only when no block has come for a minute', async () => {
    let height = 0;
    const { catchUp, told } = catchingUp([silent], () => height, true);
    const stands = (seconds: number) => {
      for (let second = 0; second < seconds; second++) {
        expect(catchUp.learned(100)).toBe(false);
        vi.advanceTimersByTime(1_000);
      }
    };
    stands(59);
    height = 1;
    stands(59);
    // Without a link.
    vi.advanceTimersByTime(30_000);
    stands(60);
    expect(catchUp.learned(100)).toBe(true);
    await vi.waitFor(() => expect(told).toHaveLength(1));
  });

  it.each([
    ['is near', HEIGHT],
    ['is offered only one that is near', 100],
  ])('is taken by one that %s, once no block has come for a minute', async (_, ahead) => {
    const { chain, manifest, parts } = await source();
    const { catchUp, told } = catchingUp(['a', 'b'].map((name) => peer(name, manifest, (index) => parts[index])), () => 1, false, undefined, 50);
    const stands = (seconds: number) => {
      for (let second = 0; second < seconds; second++) {
        catchUp.learned(ahead);
        vi.advanceTimersByTime(1_000);
      }
    };
    catchUp.learned(ahead);
    const before = ahead > 50 ? ['no peer has a whole snapshot that is of use'] : [];
    await vi.waitFor(() => expect(told).toEqual(before));
    stands(62);
    await vi.waitFor(() => expect(told).toEqual([...before, 'installed, and its own kept']), 10_000);
    await chain.store.close();
  });

  it.each([
    ['nobody is ahead', 2, HEIGHT],
    ['one peer alone is a little ahead', 1, HEIGHT + 1],
  ])('is not asked for in a halt in which %s', async (_, peers, ahead) => {
    const sources = Array<SnapshotSource>(peers).fill(silent);
    const { catchUp, told } = catchingUp(sources, () => HEIGHT);
    for (let second = 0; second < 120; second++) {
      catchUp.learned(ahead);
      vi.advanceTimersByTime(1_000);
    }
    sources.push(silent);
    catchUp.learned(HEIGHT + 1);
    await sleep(100);
    expect(told, 'nor as soon as two are').toEqual([]);
  });

  it('is not asked for on the first word of one peer, an hour after two were ahead for a minute', async () => {
    const sources = [silent, silent];
    const { catchUp, told } = catchingUp(sources, () => 1, false, undefined, 50);
    for (let second = 0; second <= 60; second++, vi.advanceTimersByTime(1_000)) catchUp.learned(HEIGHT);
    await vi.waitFor(() => expect(told).toHaveLength(1));
    vi.advanceTimersByTime(3_600_000);
    sources.pop();
    catchUp.learned(HEIGHT);
    await sleep(100);
    expect(told).toHaveLength(1);
  });

  it.each([
    [300, 'one peer alone is a little ahead: the set may have shrunk', () => 1],
    [60, 'two are, though one is not believed now and then', (second: number) => 2 - (second % 2)],
  ])('is taken after %i s where %s', async (seconds, _, ahead) => {
    const { chain, manifest, parts } = await source();
    const [sources, peers] = [[] as SnapshotSource[], ['a', 'b'].map((name) => peer(name, manifest, (index) => parts[index]))];
    const { catchUp, told } = catchingUp(sources, () => 1, false, undefined, 50);
    for (let second = 0; second <= seconds; second++, vi.advanceTimersByTime(1_000)) {
      sources.splice(0, 2, ...peers.slice(0, ahead(second)));
      catchUp.learned(HEIGHT);
    }
    await vi.waitFor(() => expect(told).toEqual(['installed, and its own kept']), 10_000);
    await chain.store.close();
  });

  it('does not take the place of a history that gets a block while the new store is made', async () => {
    const { chain, manifest, parts } = await source();
    const height = (): number => (existsSync(path.join(home, 'blocks-being-made-from-snapshot')) ? 2 : 1);
    const { catchUp, told, home } = catchingUp([peer('a', manifest, (index) => parts[index])], height, true);
    while (!catchUp.learned(100)) vi.advanceTimersByTime(1_000);
    await vi.waitFor(() => expect(told).toEqual(['the blocks came sooner than the snapshot of block 3']), 10_000);
    expect(readdirSync(home)).toEqual([]);
    await chain.store.close();
  });

  it('does not wait for a silent peer once another has linked, nor at a stop', async () => {
    const { chain, manifest, parts } = await source();
    const peers = new SnapshotPeers({ manifest: () => true, part: () => true }, () => 1);
    const asked = vi.fn(peers.source(1, 'silent').part);
    const first = { ...peer('silent', manifest, () => undefined), part: asked };
    const linked: SnapshotSource[] = [first];
    const { catchUp } = catchingUp(linked, () => 0, false, () => peers.drop());
    catchUp.learned(HEIGHT);
    await vi.waitFor(() => expect(asked).toHaveBeenCalled());
    const second = peer('second', manifest, (index) => parts[index]);
    linked.push(second);
    catchUp.linked();
    await vi.waitFor(() => expect(second.asked).not.toEqual([]), ANSWER_WITHIN_MS / 2);
    expect(await settlesWithin(catchUp.stop(), ANSWER_WITHIN_MS / 2)).toBe(true);
    await chain.store.close();
  });

  it('of which parts do not come is not said to be nowhere', async () => {
    const { chain, manifest, parts } = await source();
    const narrow = peer('narrow', manifest, (index) => parts[index]);
    const { catchUp, told } = catchingUp([{ ...narrow, part: (height, depth, index) => (index === 0 ? silent : narrow).part(height, depth, index) }], () => 0);
    catchUp.learned(HEIGHT);
    await vi.waitFor(() => expect(told).toEqual([`1 of ${parts.length} parts of the snapshot of block ${HEIGHT} did not come, or not in time; the others are kept`]));
    await chain.store.close();
  });

  it('is asked of a peer that links, or links again, after the first had none, without holding blocks back for longer; of the same ones only a minute later', async () => {
    const { chain, manifest, parts } = await source();
    const linked = [silent];
    const { catchUp, told } = catchingUp(linked, () => 0);
    const none = 'no peer has a whole snapshot that is of use';
    expect(catchUp.learned(HEIGHT)).toBe(true);
    await vi.waitFor(() => expect(told).toEqual([none]));
    expect(catchUp.learned(HEIGHT)).toBe(false);
    vi.advanceTimersByTime(60_000);
    expect(catchUp.learned(HEIGHT)).toBe(true);
    await vi.waitFor(() => expect(told).toEqual([none, none]));
    catchUp.linked();
    expect(catchUp.learned(HEIGHT)).toBe(true);
    await vi.waitFor(() => expect(told).toEqual([none, none, none]));
    vi.advanceTimersByTime(40_000);
    linked.push(peer('second', manifest, (index) => parts[index]));
    catchUp.linked();
    expect(catchUp.learned(HEIGHT)).toBe(true);
    vi.advanceTimersByTime(20_000);
    expect(catchUp.running).toBe(false);
    await vi.waitFor(() => expect(told).toEqual([none, none, none, 'installed']), 10_000);
    await catchUp.stop();
    await chain.store.close();
  });

  it('that was damaged on the disk is not installed, and only the damaged part is fetched again', async () => {
    const { chain, manifest, parts } = await source();
    const whole = peer('whole', manifest, (index) => parts[index]);
    const { options } = fetching([whole]);
    const incoming = (await fetchSnapshot(options))!;
    const file = readdirSync(options.directory).find((name) => /^\d+$/.test(name))!;
    writeFileSync(path.join(options.directory, file), '[["x","y"]]');
    const blocks = path.join(temporaryDirectory(), 'blocks');
    await expect(installSnapshot(blocks, network.genesis, incoming, 0)).rejects.toMatchObject({ code: 'BadSnapshot' });
    expect(await adoptInstalled(blocks, options.directory)).toBe(false);
    whole.asked.length = 0;
    expect(await fetchSnapshot(options)).toBeDefined();
    expect(whole.asked).toEqual([Number(file)]);
    await chain.store.close();
  });

  it.each<[string, (manifest: SnapshotManifest) => unknown, RegExp]>([
    ['without a quorum', (m) => ({ ...m, certificate: testCertificate(network, HEIGHT, m.certificate.blockHash, [0, 1]) }), /2 of 4 validators signed/],
    ['of another header', (m) => ({ ...m, header: { ...m.header, stateRoot: 'ab'.repeat(32) } }), /certificate is for block/],
    ['with the step of a later block', (m) => ({ ...m, steps: [laterStep(m)] }), /steps that do not lead to its validators/],
    ['with another cut', (m) => ({ ...m, depth: 2 }), /fold to no root/],
    ['with a part changed', (m) => ({ ...m, parts: m.parts.with(0, { digest: 'ab'.repeat(32) }) }), /its parts fold to/],
    ['without the edge of the log', (m) => ({ ...m, edge: [] }), /0 tiles of the log's edge/],
    ['with another edge of the log', (m) => ({ ...m, edge: m.edge.map((tile) => ({ ...tile, hashes: 'ab'.repeat(tile.hashes.length / 2) })) }), /not that of block 3/],
    ['with a short edge of the log', (m) => ({ ...m, edge: m.edge.map((tile) => ({ ...tile, hashes: tile.hashes + tile.hashes })) }), /has not \d+ hashes/],
    ['with more than belongs to it', (m) => ({ ...m, more: 1 }), /no such member/],
    ['that is nothing', () => null, /expected an object/],
  ])('%s is refused', async (_, change, message) => {
    const { chain, manifest } = await source();
    expect(() => verifyManifest(network.genesis, change(manifest))).toThrow(expect.objectContaining({ code: 'BadSnapshot', message: expect.stringMatching(message) }));
    await chain.store.close();
  });

  it.each<[string, (records: StateRecord[], all: StateRecord[][]) => unknown, RegExp]>([
    ['a record less', (records) => records.slice(1), /is not the state/],
    ['a value changed', (records) => records.map(([key, value]) => [key, `${value} `]), /is not the state/],
    ['a record of another part', (records, all) => [...records, all[1]![0]], /belongs elsewhere/],
    ['a record twice', (records) => [...records, records[0]], /twice/],
    ['no records', () => 'x', /expected an array/],
  ])('part with %s is refused, and nothing of it is kept', async (_, change, message) => {
    const { chain, manifest, parts } = await source();
    const directory = path.join(temporaryDirectory(), 'incoming');
    const incoming = await IncomingSnapshot.begin(directory, manifest);
    await expect(incoming.take(0, change(parts[0]!, parts))).rejects.toMatchObject({ code: 'BadSnapshot', message: expect.stringMatching(message) });
    expect(readdirSync(directory)).toEqual(['manifest.json']);
    await chain.store.close();
  });
});

it('no manifest and no part that a peer makes up ends the node: each is refused as a bad snapshot', async () => {
  const { chain, manifest, parts } = await source();
  const isRefused = (read: () => unknown): void => {
    try {
      read();
    } catch (error) {
      expect(error).toMatchObject({ code: 'BadSnapshot' });
    }
  };
  const [manifestJson, partJson] = [manifest, parts[0]!] as unknown as Json[];
  await fc.assert(
    fc.property(turns, wild, (where, by) => {
      isRefused(() => verifyManifest(network.genesis, changed(manifestJson!, where, by)));
      isRefused(() => verifyPart(manifest, 0, changed(partJson!, where, by)));
    }),
    fuzzing(500),
  );
  await chain.store.close();
}, FUZZ_TIMEOUT_MS);

function laterStep(manifest: SnapshotManifest): SetStep {
  const header = { ...manifest.header, height: HEIGHT + 1 };
  return { header, certificate: testCertificate(network, header.height, headerHash(header)), set: network.set };
}

const idOf = (raw: string): string => transactionId((JSON.parse(raw) as SignedTransaction).body);
