// Four validator processes, all linked. The disks of two hang: no vote of theirs becomes durable, so none leaves.
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { bpci, ProcessSet, replacing, until } from './testing/processSet.js';

const HUNG = [1, 2];

it('names those that are linked and do not vote, in status, statement, metrics and log; they name nobody', async () => {
  const set = await ProcessSet.create(4, '--block-time', '500ms');
  onTestFinished(() => set.destroy());
  set.startWith(replacing('storage/voteLog.js', 'VoteLog', 'append', '() => new Promise(() => {})'), ...HUNG);
  set.start(0, 3);
  const both = /missing validator-1 \(connected, but no vote since [^)]*\), validator-2 \(connected, but no vote since [^)]*\)\n/;
  await until('the line in the log', async () => both.test(readFileSync(set.logFile(0), 'utf8')));
  expect((await set.status(0)).halted?.missing).toMatchObject(HUNG.map((index) => ({ index, silent: true })));
  expect((await set.metrics(0)).match(/(?<=^bpci_halt_missing_since_timestamp_seconds\{validator=")[^"]*/gm)).toEqual(['validator-1', 'validator-2']);
  expect(bpci('status', '--endpoint', set.endpoint(0)).stdout).toMatch(both);
  expect(bpci('why-halted', '--endpoint', set.endpoint(0)).stdout).toMatch(/missing +validator-1, connected, but no vote since .*\nmissing +validator-2, .*\nstated by +validator-0 /);
  expect((await until('the halt at one that hangs', async () => (await set.status(1)).halted ?? undefined)).missing).toEqual([]);
});
