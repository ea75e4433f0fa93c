// Blocks of the past are executed on a snapshot that validators give over their HTTP API, and come out as they were.
import { mkdtempSync, rmSync } from 'node:fs';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { FinalisedBlock } from '../../types.js';
import type { ApiContext } from '../api/context.js';
import { apiListener, closeServer, listen } from '../api/server.js';
import { setSteps } from '../api/validatorRoutes.js';
import { ChainState } from '../chainState.js';
import { replayChain } from '../replayChain.js';
import { testCertificate, testChain, testReport } from '../testing/testChain.js';
import { SnapshotMaker } from './makeSnapshot.js';
import { SnapshotFiles } from './snapshotFiles.js';
import { isGone, stateBefore } from './stateBefore.js';

const network = testChain(4);
const EVERY = 3;
const HEIGHT = 11;
const directory = mkdtempSync(path.join(tmpdir(), 'enc-state-test-'));
let chain: ChainState;
let server: Server;
let asked: Parameters<typeof stateBefore>[1];

beforeAll(async () => {
  chain = await ChainState.open(directory, network.genesis);
  const files = new SnapshotFiles(path.join(directory, 'snapshots'));
  const maker = new SnapshotMaker(files, EVERY, { made: () => undefined, failed: (error) => expect.unreachable(String(error)) });
  for (let height = 1; height <= HEIGHT; height++) {
    const executed = chain.build(Array.from({ length: 60 }, (_, i) => testReport(network, `w${height}-${i}`)), chain.header.timestamp + 5, 1);
    await chain.commit(executed, testCertificate(network, height, executed.digest));
    maker.committed(chain.height, () => ({ store: chain.store, head: chain.shownHead, steps: setSteps({ store: chain.store, sets: () => chain.sets }) }));
    await maker.settled();
  }
  const context = { genesis: network.genesis, store: chain.store, snapshots: files, sets: () => chain.sets, report: (error: unknown) => expect.unreachable(String(error)) };
  server = await listen(apiListener(context as unknown as ApiContext), { host: '127.0.0.1', port: 0, flag: '--api-port' });
  // The first one does not answer.
  asked = { genesis: network.genesis, client: { headerAt: async (height) => chain.store.header(height)!.header }, endpoints: ['http://127.0.0.1:1', `http://127.0.0.1:${(server.address() as AddressInfo).port}`] };
});
afterAll(async () => {
  await closeServer(server);
  await chain.store.close();
  rmSync(directory, { recursive: true, force: true });
});

const blocks = (from: number, to = HEIGHT): FinalisedBlock[] => Array.from({ length: to - from + 1 }, (_, i) => chain.store.block(from + i)!);

it.each([
  [11, 9],
  [9, 6],
  [4, 3],
])('block %i is executed on the state of block %i', async (height, from) => {
  const start = (await stateBefore(height, asked))!;
  expect(start.header).toEqual(chain.store.header(from)!.header);
  expect(await replayChain(network.genesis, blocks(from + 1, height), undefined, start)).toMatchObject({ height, transactions: 60 * (height - from) });
});

it('another block than the chain has is found out', async () => {
  const [block, ...rest] = blocks(10);
  const start = await stateBefore(11, asked);
  const changed = { ...block!, statements: block!.statements.toReversed() };
  await expect(replayChain(network.genesis, [changed, ...rest], undefined, start)).rejects.toMatchObject({ code: 'Diverged', message: expect.stringMatching(/^block 10: receipt 0/) as string });
});

it('one that former validators signed, and that the chain does not go on from, is not taken', async () => {
  const headerAt = async (height: number) => ({ ...chain.store.header(height)!.header, previousHash: '0'.repeat(64) });
  expect(await stateBefore(11, { ...asked, client: { headerAt } })).toBeUndefined();
});

it('there is none before the first snapshot, and blocks that were dropped are told from those that nobody answers for', async () => {
  expect(await stateBefore(3, asked)).toBeUndefined();
  expect(await isGone(1, asked.endpoints)).toBe(false);
  await chain.store.prune(4, 100);
  expect([await isGone(4, asked.endpoints), await isGone(5, asked.endpoints), await isGone(4, [asked.endpoints[0]!])]).toEqual([true, false, false]);
});
