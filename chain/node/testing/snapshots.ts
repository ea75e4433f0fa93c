// A small chain with a snapshot, peers that give it, and a validator's part that takes it.
import path from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { SparseMerkleTree } from '../../../crypto/sparseMerkleTree.js';
import { validatorsHash } from '../../../receipts/validatorSet.js';
import { setSteps } from '../api/validatorRoutes.js';
import { ChainState } from '../chainState.js';
import { SnapshotMaker } from '../snapshot/makeSnapshot.js';
import type { SnapshotManifest, StateRecord } from '../snapshot/manifest.js';
import { SnapshotCatchUp } from '../snapshot/snapshotCatchUp.js';
import { SnapshotFiles } from '../snapshot/snapshotFiles.js';
import type { SnapshotSource } from '../snapshot/snapshotSource.js';
import { temporaryDirectory } from './temporaryDirectory.js';
import { testCertificate, testChain, testReport } from './testChain.js';

export const network = testChain(4);
export const HEIGHT = 3;
export const sent = Array.from({ length: HEIGHT }, (_, i) => Array.from({ length: 100 }, (_, j) => testReport(network, `w${i}-${j}`)));

export async function extend(chain: ChainState, transactions: string[]): Promise<void> {
  const executed = chain.build(transactions, chain.header.timestamp + 5, 1);
  await chain.commit(executed, testCertificate(network, chain.height + 1, executed.digest));
}

/** Snapshot at HEIGHT, of `depth`, made by the program's own means with depth 0 and cut anew. */
export async function source(): Promise<{ chain: ChainState; manifest: SnapshotManifest; parts: StateRecord[][] }> {
  const chain = await ChainState.open(temporaryDirectory(), network.genesis);
  for (const transactions of sent) await extend(chain, transactions);
  const files = new SnapshotFiles(path.join(temporaryDirectory(), 'snapshots'));
  const maker = new SnapshotMaker(files, HEIGHT, {
    made: () => undefined,
    failed: (error) => {
      throw error;
    },
  });
  maker.committed(chain.height, () => ({ store: chain.store, head: chain.shownHead, steps: setSteps({ store: chain.store, sets: () => chain.sets }) }));
  // The chain goes on meanwhile; the snapshot does not.
  await extend(chain, [testReport(network, 'later')]);
  await maker.settled();
  const made = (await files.latest())!;
  const all = JSON.parse((await files.part(HEIGHT, made.depth, 0))!) as StateRecord[];
  const tree = SparseMerkleTree.fromEntries(all);
  const depth = 3;
  const parts = Array.from({ length: 2 ** depth }, (_, index) => all.filter(([key]) => isIn(key, depth, index)));
  return { chain, parts, manifest: { ...made, depth, parts: parts.map((_, index) => tree.part(depth, index)) } };
}
export const isIn = (key: string, depth: number, index: number): boolean => SparseMerkleTree.fromEntries([[key, '']]).part(depth, index) !== null;

interface Peer extends SnapshotSource {
  asked: number[];
}
export function peer(name: string, manifest: unknown, part: (index: number) => unknown): Peer {
  const asked: number[] = [];
  return {
    name,
    asked,
    manifest: () => Promise.resolve(structuredClone(manifest)),
    part: (_height, _depth, index) => {
      asked.push(index);
      return new Promise((resolve) => setImmediate(() => resolve(structuredClone(part(index)))));
    },
  };
}
export const silent: SnapshotSource = { name: 'silent', manifest: () => Promise.reject(new Error('late')), part: () => Promise.reject(new Error('late')) };

/** Under a date that the test sets. */
export function catchingUp(sources: SnapshotSource[], height: () => number, keepsHistory = false, dropQuestions = (): void => undefined, above = 2): { catchUp: SnapshotCatchUp; told: string[]; home: string } {
  const home = temporaryDirectory();
  const told: string[] = [];
  const catchUp = new SnapshotCatchUp(
    { genesis: network.genesis, files: { blocks: path.join(home, 'blocks'), incoming: path.join(home, 'incoming') }, above },
    { height, keepsHistory: () => keepsHistory, hasBlocksToKeep: () => height() > 0, areManyAhead: () => sources.length > 1, known: () => ({ since: 0, hash: validatorsHash(network.set) }), votes: () => 0, sources: () => [...sources], dropQuestions, changed: () => undefined, refused: () => undefined, installed: (_, keptIn) => told.push(keptIn ? 'installed, and its own kept' : 'installed'), failed: (reason) => told.push(reason), fatal: (error) => told.push(String(error)) },
  );
  onTestFinished(() => void vi.useRealTimers());
  vi.useFakeTimers({ toFake: ['performance'] });
  return { catchUp, told, home };
}
