// Three validator processes, and in place of the fourth one that reads heights from `status` alone, as version 0.1.0 does.
import { expect, it, onTestFinished } from 'vitest';
import { decodePeerMessage } from './peerMessages.js';
import { ProcessSet, until } from './testing/processSet.js';

it('tells its height every 32 blocks while the chain never stands still: the rollout holds one for missing that seems 100 behind', async () => {
  const set = await ProcessSet.create(4, '--block-time', '100ms');
  onTestFinished(() => set.destroy());
  set.decideBy({ baseTimeoutMs: 300 });
  const told: number[][] = [[], [], []];
  const mesh = set.meshOfLast({
    message: (from, _, bytes) => {
      const message = decodePeerMessage(bytes);
      if (message.type === 'status') told[from]!.push(message.height);
    },
  });
  onTestFinished(() => mesh.stop());
  await mesh.start();
  set.start(0, 1, 2);
  await until('all three to be linked', async () => told.every((heights) => heights.length > 0));

  const next = 32 * (Math.floor(Math.max(...told.flat()) / 32) + 1);
  await until('two times 32 blocks, and some more', async () => (await set.status(0)).height >= next + 40, 100_000);
  for (const heights of told) expect(heights).toEqual(expect.arrayContaining([next, next + 32]));
});
