// Four validator processes whose rounds last longer than the test: the chain passes the turns of one that was killed only if nobody waits for it.
import { expect, it, onTestFinished } from 'vitest';
import type { FinalisedBlock } from '../types.js';
import { ProcessSet, until } from './testing/processSet.js';

const ROUND_MS = 600_000;

it('waits for no proposer whose link is lost, and lets it propose again when it is back', async () => {
  const set = await ProcessSet.create(4, '--block-time', '500ms');
  onTestFinished(() => set.destroy());
  set.decideBy({ baseTimeoutMs: ROUND_MS, maxTimeoutMs: ROUND_MS });
  set.start(...set.all);
  await until('all to be linked', async () => (await Promise.all(set.all.map((index) => set.status(index)))).every(({ peersConnected, height }) => peersConnected === 3 && height > 1));

  const { height } = await set.status(0);
  const [gone, next] = [height % 4, (height + 1) % 4];
  const block = (at: number) => until(`block ${at}`, () => set.get<FinalisedBlock>(next, `/v1/blocks/${at}`));
  await set.kill('SIGKILL', gone);
  expect(await block(height + 8)).toMatchObject({ header: { proposer: next }, certificate: { round: 1 } });
  expect(await block(height + 9)).toMatchObject({ header: { proposer: next }, certificate: { round: 0 } });

  set.start(gone);
  await until('a block of the one that is back', async () => (await block((await set.status(next)).height)).header.proposer === gone);
});
