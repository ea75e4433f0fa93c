// Four validator processes. While the chain stands still, the whole home of one that has proposed is put back to a copy from before.
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { ProcessSet, until } from './testing/processSet.js';
import { report, submit } from './testing/testClient.js';

const [WITNESS, PROPOSER, AWAY] = [0, 1, [2, 3]];

it('does not contradict the votes that it has forgotten, and the chain goes on with it', async () => {
  const set = await ProcessSet.create(4, '--block-time', '60s');
  onTestFinished(() => set.destroy());
  const logOf = (index: number) => readFileSync(set.logFile(index), 'utf8');
  set.start(...set.all);
  await until('all to be heard', async () => (await Promise.all(set.all.map((index) => set.status(index)))).every(({ peersConnected }) => peersConnected === 3));
  await set.kill('SIGTERM', ...AWAY);
  const copy = `${set.home(PROPOSER)}.copy`;
  cpSync(set.home(PROPOSER), copy, { recursive: true });
  await submit(set, PROPOSER, [report(set, 500)]);
  await until('the round to fail', async () => (await set.status(PROPOSER)).round === 1);

  await set.kill('SIGKILL', PROPOSER);
  rmSync(set.home(PROPOSER), { recursive: true });
  cpSync(copy, set.home(PROPOSER), { recursive: true });
  set.start(PROPOSER, AWAY[0]!);
  await until('it to answer', () => submit(set, PROPOSER, [report(set, 500)]));
  // Three of four: none is made without it.
  await until('a block', async () => (await set.status(WITNESS)).height > 0);
  expect(logOf(WITNESS)).not.toContain('conflicting messages');
  expect(logOf(PROPOSER)).toContain('it takes them up again');
});
