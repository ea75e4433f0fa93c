// Whoever asks for many parts of a snapshot at once gets them a few at a time, and keeps nobody else waiting.
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { SnapshotFiles } from '../snapshot/snapshotFiles.js';
import { snapshotRoutes } from './snapshotRoutes.js';

it('reads two parts at a time, for addresses in turn, and none for who has gone', async () => {
  const begun: number[] = [];
  let [reading, most] = [0, 0];
  async function part(_height: number, _depth: number, index: number): Promise<string> {
    begun.push(index);
    most = Math.max(most, (reading += 1));
    await turn();
    reading -= 1;
    return '[]';
  }
  const route = snapshotRoutes({ snapshots: { part } as SnapshotFiles }).find(({ path }) => path.endsWith('{part}'))!;
  const sent: string[] = [];
  const response = { type: () => ({ send: (text: string) => sent.push(text) }) };
  const ask = (index: number, socket: object) => route.handle({ height: 1, depth: 8, part: index }, { socket } as never, response as never);
  const leaving = { remoteAddress: 'leaves', destroyed: false };
  const asked = [...Array.from({ length: 20 }, (_, index) => ask(index, { remoteAddress: 'floods' })), ask(100, leaving), ask(200, { remoteAddress: 'joins' })];
  leaving.destroyed = true;
  await Promise.allSettled(asked);
  expect(most).toBe(2);
  expect(sent).toHaveLength(21);
  expect(begun).not.toContain(100);
  expect(begun.indexOf(200)).toBeLessThan(5);
});
