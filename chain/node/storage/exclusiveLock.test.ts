// One process at a time has a data directory, and one a key: two would sign conflicting votes.
import { randomUUID } from 'node:crypto';
import { symlinkSync } from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { acquireExclusiveLock } from './exclusiveLock.js';

async function held(directory = temporaryDirectory()) {
  const key = randomUUID();
  const lock = await acquireExclusiveLock(directory, key);
  onTestFinished(() => lock.release());
  return { directory, key };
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
