// One process at a time has a data directory, and one a key: two would sign conflicting votes.
import { randomUUID } from 'node:crypto';
import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { acquireExclusiveLock } from './exclusiveLock.js';

async function held(directory = temporaryDirectory()) {
  const key = randomUUID();
  const lock = await acquireExclusiveLock(directory, key);
  onTestFinished(() => lock.release());
  return { directory, key, lock };
}

it('refuses a key that is in use with another directory, and leaves that directory free', async () => {
  const [{ key }, copy] = [await held(), temporaryDirectory()];
  await expect(acquireExclusiveLock(copy, key)).rejects.toMatchObject({ code: 'AlreadyRunning', message: expect.stringContaining(`the validator key ${key}`) });
  await held(copy);
});

it('refuses a directory that is in use by another path', async () => {
  const link = path.join(temporaryDirectory(), 'link');
  symlinkSync((await held()).directory, link);
  await expect(held(link)).rejects.toMatchObject({ code: 'AlreadyRunning', message: expect.stringContaining(`the data directory ${link}`) });
});

it('is had again after its release, as when a validator begins anew within its process', async () => {
  const directory = temporaryDirectory();
  const first = await acquireExclusiveLock(directory, randomUUID());
  await first.release();
  expect((await held(directory)).lock.fileLock).toBe('held');
});

it('does without the file where that cannot be had, and says why', async () => {
  const directory = temporaryDirectory();
  mkdirSync(path.join(directory, 'lock'));
  expect((await held(directory)).lock.fileLock).toMatch(/^none: EISDIR/);
  await expect(held(directory)).rejects.toMatchObject({ code: 'AlreadyRunning' });
});
