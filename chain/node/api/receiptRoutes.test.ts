// A list of receipts is never longer than a client takes, and says where older ones were dropped.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { MerkleFrontier } from '../../../receipts/merkle/merkleFrontier.js';
import type { ReceiptBundle } from '../../../receipts/types.js';
import { BlockStore } from '../storage/blockStore.js';
import { testBlock, testHeader } from '../testing/testBlocks.js';
import { testSet } from '../testing/testSet.js';
import type { ApiContext } from './context.js';
import { LongReads } from './longReads.js';
import { receiptRoutes } from './receiptRoutes.js';

const CLIENT_TAKES = 16 * 1024 * 1024;

/** Four blocks of so many receipts each. */
async function listing(each: number, text: string) {
  const directory = mkdtempSync(path.join(tmpdir(), 'enc-receipts-'));
  const log = MerkleFrontier.empty();
  const store = await BlockStore.open(directory, { chainId: 'test-chain', genesisHash: 'g', header: testHeader(0, log), state: [] });
  onTestFinished(async () => {
    await store.close();
    rmSync(directory, { recursive: true, force: true });
  });
  for (const height of [1, 2, 3, 4]) await store.commit({ block: testBlock(height, each, log, { text }), state: [] });
  const { keys, set } = testSet(1);
  const context = { store, keys: keys[0]!, sets: () => [{ since: 1, hash: '', set, endpoints: {}, changedBy: null }] } as unknown as ApiContext;
  const route = receiptRoutes(context, new LongReads()).find(({ path: served }) => served === '/v1/receipts')!;
  const list = async (kind: string, limit: number) => (await route.handle({ kind, limit }, { headers: {} } as never, undefined as never)) as { receipts: ReceiptBundle[]; prunedBefore?: number };
  return { store, list };
}

it('ends with the newest receipts that fit', async () => {
  const answer = await (await listing(60, 'x'.repeat(60_000))).list('Pod', 1_000);
  expect(JSON.stringify(answer).length).toBeLessThan(CLIENT_TAKES);
  expect(answer.receipts.length).toBeGreaterThan(100);
  expect(answer.receipts[0]!.inclusion.leafIndex).toBe(239);
});

it('says when it has come to blocks that were dropped, or that were before a snapshot', async () => {
  const { store, list } = await listing(1, 'x');
  const found = (kind: string, limit: number) => list(kind, limit).then(({ receipts, prunedBefore }) => [receipts.length, prunedBefore]);
  expect(await found('Pod', 10)).toEqual([4, undefined]);
  await store.prune(2, 10);
  expect(await found('Pod', 10)).toEqual([2, 3]);
  expect(await found('Pod', 2)).toEqual([2, undefined]);
  expect(await found('Account', 10)).toEqual([0, undefined]);
  vi.spyOn(store, 'headersFrom', 'get').mockReturnValue(2);
  expect(await found('Account', 10)).toEqual([0, 3]);
});
