// The head moves by executed and certified blocks only, comes back after a restart, and a replay from genesis gives the same.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { open } from 'lmdb';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { MINUTE_MS } from '../../api/durations.js';
import { cachedMiB } from '../../bench/processFigures.js';
import { headerHash } from '../../receipts/headerHash.js';
import type { FinalisedBlock } from '../types.js';
import { ChainState } from './chainState.js';
import { replayChain } from './replayChain.js';
import type { StoredHeader } from './storage/blockStore.js';
import { temporaryDirectory } from './testing/temporaryDirectory.js';
import { testCertificate, testChain, testReport, testTransaction } from './testing/testChain.js';

const network = testChain(4);

async function grown(directory: string, sizes: number[]): Promise<ChainState> {
  return grow(await ChainState.open(directory, network.genesis), sizes);
}
async function grow(chain: ChainState, sizes: number[]): Promise<ChainState> {
  for (const size of sizes) {
    const transactions = Array.from({ length: size }, (_, i) => testReport(network, `w${i}`));
    const executed = chain.build(transactions, chain.header.timestamp + 5, 1);
    await chain.commit(executed, testCertificate(network, chain.height + 1, executed.digest));
  }
  return chain;
}
const blocksOf = ({ store }: ChainState): FinalisedBlock[] => Array.from({ length: store.height }, (_, i) => store.block(i + 1)!);

describe('ChainState', () => {
  it('is the same after a restart, and block by block on another validator', async () => {
    const directory = temporaryDirectory();
    const chain = await grown(directory, [3, 0, 20]);
    const { header } = chain;
    const blocks = blocksOf(chain);
    await chain.store.close();
    const again = await ChainState.open(directory, network.genesis);
    expect(again.header).toEqual(header);
    expect(again.shownHead.tree.rootHex).toBe(header.stateRoot);
    const other = await ChainState.open(temporaryDirectory(), network.genesis);
    for (const { header: of, certificate, transactions } of blocks) await other.commit(other.checkFinal({ header: of, certificate, transactions }), certificate);
    expect(other.header).toEqual(header);
    expect(await replayChain(network.genesis, blocks)).toEqual({ height: 3, transactions: 23, stateRoot: header.stateRoot, logSize: 23, logRoot: header.logRoot });
    await again.store.close();
    await other.store.close();
  });

  it('lets go of the pages of its store with an empty block, once a minute at most', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const directory = temporaryDirectory();
    // The newest block is served from memory, the one before from the store.
    const chain = await grown(directory, [1_000, 1]);
    const isResidentAfter = async (size: number): Promise<boolean> => {
      blocksOf(chain);
      await grow(chain, [size]);
      return cachedMiB(process.pid, `${path.basename(directory)}/data.mdb`) > 1;
    };
    const early = await isResidentAfter(0);
    vi.advanceTimersByTime(MINUTE_MS);
    expect({ early, atWork: await isResidentAfter(1), atRest: await isResidentAfter(0), again: await isResidentAfter(0) }).toEqual({ early: true, atWork: true, atRest: false, again: true });
    await chain.store.close();
  });

  const later = ({ header, certificate }: StoredHeader): StoredHeader => ({ header: { ...header, timestamp: header.timestamp + 1 }, certificate });
  it.each([
    ['another time', [1, 0], later, /block 2: the certificate is for block/],
    ['another time, before the first block', [], later, /block 0: it is not that of the genesis/],
    ['no certificate', [1], (head: StoredHeader) => ({ ...head, certificate: null }), /block 1: certificate /],
    ['a damaged signature', [1], (head: StoredHeader) => ({ ...head, certificate: { ...head.certificate!, signature: 'ab'.repeat(96) } }), /block 1: the certificate's signature/],
  ])('refuses a stored head with %s, and leaves the store as it is', async (_, sizes, damage, message) => {
    const directory = temporaryDirectory();
    await (await grown(directory, sizes)).store.close();
    const root = open({ path: directory, maxDbs: 12, overlappingSync: false });
    const headers = root.openDB<StoredHeader, number>({ name: 'headers', encoding: 'json' });
    await headers.put(sizes.length, damage(headers.get(sizes.length)!));
    await root.close();
    const content = () => readFileSync(path.join(directory, 'data.mdb'));
    const before = content();
    await expect(ChainState.open(directory, network.genesis)).rejects.toMatchObject({ code: 'CorruptStore', exitCode: 2, message: expect.stringMatching(message) });
    expect(content().equals(before)).toBe(true);
  });

  it('keeps what it has read of transactions until a block is empty', async () => {
    const chain = await grown(temporaryDirectory(), []);
    const raw = testReport(network, 'a');
    const read = chain.reader.read(raw);
    const kept: boolean[] = [];
    for (const transactions of [[raw], []]) {
      const executed = chain.build(transactions, chain.header.timestamp + 5, 1);
      await chain.commit(executed, testCertificate(network, chain.height + 1, executed.digest));
      kept.push(chain.reader.read(raw) === read);
    }
    expect(kept).toEqual([true, false]);
    await chain.store.close();
  });

  it('opens again whatever texts became names in its records', async () => {
    const directory = temporaryDirectory();
    const chain = await ChainState.open(directory, network.genesis);
    // Every character that a store could take for its own.
    const controls = Array.from({ length: 32 }, (_, i) => String.fromCharCode(i));
    const titles = controls.flatMap((one) => [one, `${one}${'x'.repeat(60)}${one}${one}y`]);
    const propose = (title: string) => testTransaction(network, 'proposal.submit', { title, reason: '', content: { kind: 'Termination', cause: 'voluntary' } });
    for (let round = 0; round < 2; round++) {
      const executed = chain.build(titles.map(propose), chain.header.timestamp + 5, 0);
      await chain.commit(executed, testCertificate(network, chain.height + 1, executed.digest));
    }
    const { header } = chain;
    for (const title of titles) expect(JSON.parse(chain.store.get(`history/object/Proposal//${title}`)!)).toMatchObject({ count: 2 });
    await chain.store.close();
    const again = await ChainState.open(directory, network.genesis);
    expect(again.header).toEqual(header);
    expect([...again.store.list('history/object/Proposal//')].map(([key]) => key.slice('history/object/Proposal//'.length)).sort()).toEqual(titles.toSorted());
    for (const name of titles) {
      expect([...again.store.transactionsAbout({ kind: 'Proposal', namespace: '', name })]).toHaveLength(2);
      expect([...again.store.history(`object/Proposal//${name}`, 1, 2)]).toHaveLength(2);
    }
    await again.store.close();
  });

  it.each([
    ['a signature too few', (b: FinalisedBlock) => ({ ...b, certificate: testCertificate(network, 1, b.certificate.blockHash, [0, 1]) }), 'BadBlock', /2 of 4 validators signed/],
    ['another header', (b: FinalisedBlock) => ({ ...b, header: { ...b.header, stateRoot: 'ab'.repeat(32) } }), 'BadBlock', /certificate is for block/],
    ['other transactions', (b: FinalisedBlock) => ({ ...b, transactions: b.transactions.slice(1) }), 'BadBlock', /other transactions/],
    ['a height that does not follow', (b: FinalisedBlock) => certified({ ...b, header: { ...b.header, height: 2 } }), 'BadBlock', /does not follow block 0/],
    ['a quorum over another predecessor', (b: FinalisedBlock) => certified({ ...b, header: { ...b.header, previousHash: 'ab'.repeat(32) } }), 'BadBlock', /says previousHash abab/],
    ['a quorum over a wrong root', (b: FinalisedBlock) => certified({ ...b, header: { ...b.header, logSize: 9 } }), 'Diverged', /logSize 9, executing it gives 3/],
  ])('refuses a final block with %s', async (_, change, code, message) => {
    const source = await grown(temporaryDirectory(), [3]);
    const chain = await ChainState.open(temporaryDirectory(), network.genesis);
    const changed = change(blocksOf(source)[0]!);
    expect(() => chain.checkFinal(changed)).toThrow(expect.objectContaining({ code, message: expect.stringMatching(message) }));
    await source.store.close();
    await chain.store.close();
  });

  it('refuses a block of a proposer that the set does not have', async () => {
    const chain = await grown(temporaryDirectory(), []);
    const by = (proposer: number) => chain.build([], chain.header.timestamp + 5, proposer).block;
    expect(chain.check(by(3)).block.header.proposer).toBe(3);
    expect(() => chain.check(by(4))).toThrow('names proposer 4, which does not exist');
    await chain.store.close();
  });

  it('never shows a state with the header of another', async () => {
    const chain = await grown(temporaryDirectory(), [1]);
    const executed = chain.build([testReport(network, 'x')], chain.header.timestamp + 5, 0);
    const done = chain.commit(executed, testCertificate(network, 2, executed.digest));
    let finished = false;
    void done.then(() => (finished = true));
    const account = `account/${network.operator.publicKey}`;
    while (!finished) {
      const { header, tree } = chain.shownHead;
      const value = chain.store.get(account)!;
      expect(tree.update([[account, value]]).rootHex).toBe(header.stateRoot);
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(chain.height).toBe(2);
    await chain.store.close();
  });
});

describe('replayChain', () => {
  it.each([
    ['a receipt', (b: FinalisedBlock) => ({ ...b, statements: [b.statements[1]!, b.statements[0]!] }), /receipt 0 is not/],
    ['a missing block', (_: FinalisedBlock, all: FinalisedBlock[]) => all[1]!, /it follows block 0/],
    ['a forged header with a quorum behind it', (b: FinalisedBlock) => certified({ ...b, header: { ...b.header, stateRoot: 'ab'.repeat(32) } }), /stateRoot is /],
  ])('finds %s', async (_, change, message) => {
    const chain = await grown(temporaryDirectory(), [2, 1]);
    const blocks = blocksOf(chain);
    await expect(replayChain(network.genesis, [change(blocks[0]!, blocks)])).rejects.toThrow(message);
    await chain.store.close();
  });
});

function certified(block: FinalisedBlock): FinalisedBlock {
  return { ...block, certificate: testCertificate(network, block.header.height, headerHash(block.header)) };
}
