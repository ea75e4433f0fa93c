// A home that two containers have mounted: each has a network and process ids of its own.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { BPCI, ProcessSet, until } from '../testing/processSet.js';

/** Whoever is not root needs a user namespace for it. */
const CONTAINER = [...(process.getuid!() === 0 ? [] : ['--map-root-user']), '--net', '--pid', '--fork', '--kill-child'];

it('is refused to a second validator, and is free again when the first was killed', async () => {
  const set = await ProcessSet.create(1);
  onTestFinished(() => set.destroy());
  const listening = () => until('it to listen', async () => / listening .*\n/.exec(readFileSync(set.logFile(0), 'utf8'))?.[0]);
  set.start(0);
  await listening();
  const second = spawnSync('unshare', [...CONTAINER, process.execPath, BPCI, 'start', '--home', set.home(0)], { encoding: 'utf8', timeout: 60_000, killSignal: 'SIGKILL' });
  expect([second.status, second.stderr]).toEqual([2, expect.stringMatching(/^bpci: the data directory .* is in use by another process.*\n$/)]);
  await set.kill('SIGKILL', 0);
  set.start(0);
  expect(await listening()).toContain(' fileLock=held ');
});
