// Snapshots that are of no use leave the disk to the blocks, and one that does not fit says what to do.
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { catchingUp, HEIGHT, peer, source } from '../testing/snapshots.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { IncomingSnapshot } from './incomingSnapshot.js';
import { adoptInstalled } from './installSnapshot.js';
import { SnapshotMaker } from './makeSnapshot.js';
import { SnapshotFiles } from './snapshotFiles.js';

const FULL = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC', syscall: 'write' });
afterEach(() => void vi.restoreAllMocks());

async function offered(): ReturnType<typeof source> {
  const made = await source();
  onTestFinished(() => made.chain.store.close());
  return made;
}

it('leaves nothing of a snapshot that could not be made', async () => {
  const { chain } = await offered();
  const files = new SnapshotFiles(temporaryDirectory());
  vi.spyOn(files, 'finish').mockRejectedValue(FULL);
  const failed = vi.fn();
  const maker = new SnapshotMaker(files, 1, { made: vi.fn(), failed });
  maker.committed(chain.height, () => ({ store: chain.store, head: chain.shownHead, steps: [] }));
  await maker.settled();
  expect(failed.mock.calls).toEqual([[FULL]]);
  expect(readdirSync(files.directory)).toEqual([]);
});

it('offers no snapshot that it has begun to remove', async () => {
  const { manifest } = await offered();
  const files = new SnapshotFiles(temporaryDirectory());
  vi.spyOn(files, 'dropUnfinished').mockResolvedValue();
  for (const height of [1, 2, 3, 4]) {
    await files.begin(height);
    await files.finish({ ...manifest, header: { ...manifest.header, height } }, 4);
  }
  expect(readdirSync(files.directory).sort()).toEqual(['1.making', '2.making', '3', '4']);
  expect(await files.heights()).toEqual([3, 4]);
});

it('names the cure when the parts do not fit', async () => {
  const { manifest, parts } = await offered();
  vi.spyOn(IncomingSnapshot.prototype, 'take').mockRejectedValue(FULL);
  const { catchUp, told } = catchingUp([peer('a', manifest, (index) => parts[index])], () => 0);
  catchUp.learned(HEIGHT);
  await vi.waitFor(() => expect(told).toEqual([expect.stringMatching(/^NodeError: a snapshot could not be stored: ENOSPC.* enlarge it, or .* --snapshot-sync-above 0/)]));
});

it('keeps the parts that came until the blocks have overtaken them', async () => {
  const { manifest, parts } = await offered();
  let height = 0;
  const { catchUp, told, home } = catchingUp([peer('a', manifest, (index) => (index === 0 ? null : parts[index]))], () => height);
  catchUp.learned(HEIGHT);
  await vi.waitFor(() => expect(told).toHaveLength(1));
  const isKeptAt = (reached: number) => ((height = reached), catchUp.committed(), existsSync(path.join(home, 'incoming')));
  expect([isKeptAt(HEIGHT - 1), isKeptAt(HEIGHT)]).toEqual([true, false]);
});

it.each([
  ['it is still ahead', HEIGHT - 1, 2, true],
  ['the blocks have overtaken it', HEIGHT, 2, false],
  ['snapshots are turned off', 0, 0, false],
])('at a start, of what the last run left where %s', async (_name, height, above, isKept) => {
  const { catchUp, home } = catchingUp([], () => height, false, undefined, above);
  await IncomingSnapshot.begin(path.join(home, 'incoming'), (await offered()).manifest);
  await catchUp.open();
  expect(existsSync(path.join(home, 'incoming'))).toBe(isKept);
});

it('drops the parts before it puts their store in place, after which no start would look for them', async () => {
  const [blocks, incoming] = [path.join(temporaryDirectory(), 'blocks'), temporaryDirectory()];
  mkdirSync(`${blocks}-made-from-snapshot`);
  const adopted = adoptInstalled(blocks, incoming);
  while (!existsSync(blocks)) await new Promise(setImmediate);
  expect(existsSync(incoming)).toBe(false);
  expect(await adopted).toBe(true);
});
