// A history too long for one answer: the client gets all of it in parts, each proved to be whole.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { canonicalJson } from '../../../crypto/canonicalJson.js';
import { fromUtf8 } from '../../../crypto/encoding.js';
import { SparseMerkleTree } from '../../../crypto/sparseMerkleTree.js';
import { historyKey, MARK_EVERY, namespaceScope } from '../../../receipts/history.js';
import { MerkleFrontier } from '../../../receipts/merkle/merkleFrontier.js';
import { predicateIn } from '../../../receipts/predicateIn.js';
import type { BlockHeader } from '../../../receipts/types.js';
import type { Question, Validators } from '../../client/askValidators.js';
import type { HeaderChain } from '../../client/headerChain.js';
import { HistoryReader } from '../../client/historyReader.js';
import { BlockStore } from '../storage/blockStore.js';
import { testBlock, testHeader } from '../testing/testBlocks.js';
import type { ApiContext } from './context.js';
import { historyRoutes } from './historyRoutes.js';
import { LongReads } from './longReads.js';

const scope = namespaceScope('shop');
const BLOCKS = 5;
/** After these, with one receipt each. */
const SMALL_BLOCKS = 6;
/** Two such blocks fit an answer, which clients measure in bytes: a Cyrillic letter has two. */
const [A_BLOCK, details] = [50, { text: 'ж'.repeat(30_000) }];
const log = MerkleFrontier.empty();
let [store, directory, answers] = [undefined as unknown as BlockStore, '', 0];

beforeAll(async () => {
  directory = mkdtempSync(path.join(tmpdir(), 'enc-history-'));
  store = await BlockStore.open(directory, { chainId: 'test-chain', genesisHash: 'g', header: testHeader(0, log), state: [] });
  for (let height = 1; height <= BLOCKS; height++) await store.commit({ block: testBlock(height, height === BLOCKS ? 1 : A_BLOCK, log, details), state: [] });
  for (let height = BLOCKS + 1; height <= BLOCKS + SMALL_BLOCKS; height++) await store.commit({ block: testBlock(height, 1, log), state: [] });
});
afterAll(async () => {
  await store.close();
  rmSync(directory, { recursive: true, force: true });
});

const certify = vi.fn();

type Heights = { from: number; to: number; after?: number };
/** `height` of the head, the counts of the `marks` in its state, one that the liar `skips`, what the client takes, and the block that it `knows`. */
type World = { height?: number; marks?: number[]; skips?: number; maxBytes?: number; knows?: number };

/** `tamper` is what a validator that lies makes of its answer, `instead` the heights that it answers for. The second that is asked is honest. */
function reader(tamper: (answer: Record<string, unknown>) => object = (answer) => answer, instead = (asked: Heights) => asked, { height = BLOCKS + SMALL_BLOCKS, marks = [], skips = 0, maxBytes, knows = height }: World = {}): HistoryReader {
  const records = Array.from(store.history(scope, 1, height), ({ after }) => canonicalJson(after));
  const state = new Map([[historyKey(scope), records.at(-1)!], ...marks.map((count) => [historyKey(scope, count), records[count - 1]!] as const)]);
  const tree = SparseMerkleTree.fromEntries(state);
  const { header, certificate } = store.header(height)!;
  const head = { header: { ...header, stateRoot: tree.rootHex } as BlockHeader, certificate: certificate!, tree };
  const kept = { history: store.history.bind(store), historyBefore: store.historyBefore.bind(store), log: store.log, receiptsFrom: 0, headersFrom: 0 };
  const routeOf = (skipped: number) => historyRoutes({ store: { ...kept, get: (key: string) => (key === historyKey(scope, skipped) ? undefined : state.get(key)) }, head: () => head } as unknown as ApiContext, new LongReads())[0]!;
  const ask = async <T>({ path: asked, read }: Question<T>, heightsOf = instead, route = routeOf(skips)): Promise<T> => {
    const query = new URL(asked, 'http://validator').searchParams;
    answers += 1;
    return read(tamper((await route.handle({ scope: query.get('scope')!, after: 0, ...heightsOf({ from: Number(query.get('from')), to: Number(query.get('to')), after: Number(query.get('after')) }) }, {} as never, undefined as never)) as Record<string, unknown>));
  };
  const askAll = async <T>(question: Question<T>) => ({ answers: [await ask(question), await ask(question, (asked) => asked, routeOf(0))] });
  return new HistoryReader({ ask, askAll } as unknown as Validators, { chainId: 'test-chain', sets: { steps: [] }, started: true, head: { height: knows }, certify } as unknown as HeaderChain, maxBytes);
}

it('comes in parts that end between two blocks', async () => {
  const heights = (await reader().read({ scope, from: 1, to: BLOCKS }, 1_000)).statements.map(({ predicate }) => predicate.blockHeight);
  expect(heights).toHaveLength(4 * A_BLOCK + 1);
  expect([heights, answers]).toEqual([heights.toSorted((a, b) => a - b), 2]);
  expect((await reader().read({ scope, from: 2, to: 2 }, 1_000)).statements).toHaveLength(A_BLOCK);
});

it.each<[string, (statements: string[]) => string[]]>([
  ['one receipt', (statements) => statements.toSpliced(7, 1)],
  ['the end of a part', (statements) => statements.slice(0, -1)],
  ['everything', () => []],
])('is refused without %s', async (_, change) => {
  const short = reader((answer) => ({ ...answer, statements: change(answer['statements'] as string[]) }));
  await expect(short.read({ scope, from: 1, to: BLOCKS }, 1_000)).rejects.toThrow(/lead to|is not shown|ends before/);
});

it.each<[string, Heights]>([
  ['before', { from: 2, to: 3 }],
  ['after', { from: 3, to: 4 }],
])('is refused with more receipts %s it than show that it is whole: an auditor would see them', async (_, told) => {
  await expect(reader(undefined, () => told).read({ scope, from: 3, to: 3 }, 1_000)).rejects.toThrow(/more receipts of .* than those of blocks 3 to 3/);
});

it('is not doled out block by block', async () => {
  const { saved, statements } = await reader(undefined, ({ from }) => ({ from, to: from })).read({ scope, from: BLOCKS, to: BLOCKS + SMALL_BLOCKS }, 1_000);
  expect([statements.length, saved.parts.length]).toEqual([SMALL_BLOCKS + 1, 2]);
});

it('is refused for its certificate, also at a header that is known: that is saved with it', async () => {
  certify.mockImplementationOnce(() => {
    throw new Error('not signed');
  });
  await expect(reader().read({ scope, from: 1, to: BLOCKS }, 1_000)).rejects.toThrow('not signed');
});

it('is not taken as of before the block that the client knows: the proof tells until when nothing followed', async () => {
  await expect(reader(undefined, undefined, { knows: 12 }).read({ scope, from: BLOCKS, to: BLOCKS }, 1_000)).rejects.toThrow('at height 11, 12 is needed');
});

it('does not go on for ever with a validator that shows the same part again', async () => {
  let first: object | undefined;
  await expect(reader((answer) => (first ??= answer)).read({ scope, from: 1, to: BLOCKS }, 1_000)).rejects.toThrow(/ends before block 3/);
});

it('says what to ask for where it is more than the client keeps', async () => {
  const read = (to: number) => reader(undefined, undefined, { maxBytes: 8 * 2 ** 20 }).read({ scope, from: 1, to }, 1_000);
  await expect(read(BLOCKS)).rejects.toMatchObject({ code: 'TooLong', message: expect.stringMatching(/more than 8 MiB; .* ends before block 3, of 1970-01-01T00:00:01.003Z$/) as string });
  expect((await read(2)).statements).toHaveLength(2 * A_BLOCK);
});

describe('with many receipts after it', () => {
  const BEFORE = 4 * A_BLOCK + 1 + SMALL_BLOCKS;
  /** Of three more blocks; the second's one receipt is marked. */
  const sizes = [MARK_EVERY - 1 - BEFORE, 1, MARK_EVERY + 10];
  const [last, height] = [BLOCKS + SMALL_BLOCKS, BLOCKS + SMALL_BLOCKS + sizes.length];
  beforeAll(async () => {
    for (const [at, size] of sizes.entries()) await store.commit({ block: testBlock(last + 1 + at, size, log), state: [] });
  });
  const both = [MARK_EVERY, 2 * MARK_EVERY];

  it.each<[string, number, number[], { mark?: number; hashes: number }]>([
    ['at the next mark', last, both, { mark: MARK_EVERY, hashes: MARK_EVERY - BEFORE - 1 }],
    ['at the receipt after it, if that is marked', last + 1, both, { mark: MARK_EVERY, hashes: 0 }],
    ['at the mark after its own', last + 2, both, { mark: 2 * MARK_EVERY, hashes: MARK_EVERY - 1 }],
    ['at the first mark of version 2', last, [2 * MARK_EVERY], { mark: 2 * MARK_EVERY, hashes: 2 * MARK_EVERY - BEFORE - 1 }],
    ['at the head under version 1', last, [], { hashes: 2 * MARK_EVERY + 10 - BEFORE - 1 }],
  ])('its proof ends %s', async (_, to, marks, proof) => {
    const { saved, statements } = await reader(undefined, undefined, { height, marks }).read({ scope, from: last, to }, 1_000);
    expect(statements).toHaveLength([...store.history(scope, last, to)].length);
    expect(saved.parts.map(({ mark, later }) => ({ mark, hashes: later.length }))).toEqual([proof]);
  });

  it('is asked of several after an answer with more hashes than marks allow', async () => {
    const asked = async (marks: number[]) => {
      answers = 0;
      await reader(undefined, undefined, { height, marks }).read({ scope, from: 1, to: BLOCKS }, 1_000);
      return answers;
    };
    expect([await asked(both), await asked([])]).toEqual([2, 3]);
  });

  it('is padded in its first part at most', async () => {
    const { saved } = await reader(undefined, undefined, { height, marks: both, skips: MARK_EVERY }).read({ scope, from: 1, to: BLOCKS }, 1_000);
    expect(saved.parts.map(({ mark }) => mark)).toEqual([2 * MARK_EVERY, MARK_EVERY]);
  });
});

describe('with a block that has more of it than an answer holds', () => {
  /** Two answers and a half. */
  const FULL = 5 * A_BLOCK;
  let full = 0;
  beforeAll(async () => {
    full = store.height + 2;
    for (const [at, size] of [1, FULL, 2].entries()) await store.commit({ block: testBlock(full - 1 + at, size, log, details), state: [] });
  });
  const idsIn = (from: number, to: number) => Array.from(store.history(scope, from, to), ({ leaf }) => predicateIn(fromUtf8(store.log.entry(leaf))).receiptId);

  it.each([
    ['alone', 0, 0, 1],
    ['amid others', -1, 1, 1],
    ['at the head', -1, 0, 0],
  ])('comes whole: %s', async (_, ...offsets) => {
    const [from, to, height] = offsets.map((offset) => full + offset) as [number, number, number];
    const { statements, saved } = await reader(undefined, undefined, { height }).read({ scope, from, to }, 1_000);
    expect(statements.map(({ predicate }) => predicate.receiptId)).toEqual(idsIn(from, to));
    expect(saved.parts).toHaveLength(from === full ? 3 : 4);
  });

  it.each([-1, 1])('is refused where a part goes on %i beside the last', async (off) => {
    const liar = reader(undefined, (asked) => ({ ...asked, after: asked.after && asked.after + off }), { height: full + 1 });
    await expect(liar.read({ scope, from: full, to: full }, 1_000)).rejects.toThrow(/does not begin with receipt \d+, the last of the part before it/);
  });

  it('names the parameter that is of another block', async () => {
    await expect(reader(undefined, (asked) => ({ ...asked, after: 3 }), { height: full }).read({ scope, from: full, to: full }, 1_000)).rejects.toMatchObject({ code: 'BadRequest', field: 'after' });
  });
});
