// Catching up: from whom, when at once and when after a moment, and what happens when a peer lies, is silent or goes away.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { NodeError } from '../nodeError.js';
import type { SyncBlock } from '../peerMessages.js';
import { BlockSync } from './blockSync.js';

const blockAt = (height: number, good = true) => ({ header: { height, good } }) as unknown as SyncBlock;

function start(connected = [1, 2, 3], fault = new Error('the state root differs'), faulty = 1) {
  let height = 0;
  const asked: string[] = [];
  const limits: number[] = [];
  const refused: string[] = [];
  const states: boolean[] = [];
  const arrived = vi.fn((_peer: number) => 0);
  const isPaused = vi.fn(() => false);
  const sync = new BlockSync({
    arrived,
    isPaused,
    height: () => height,
    faulty: () => faulty,
    request: (peer, from, limit) => connected.includes(peer) && (asked.push(`${peer}:${from}`), limits.push(limit), true),
    apply: async ({ header }) => {
      if (!(header as unknown as { good: boolean }).good) throw fault;
      height = header.height;
      return true;
    },
    changed: (syncing) => states.push(syncing),
    refused: (peer, reason) => refused.push(`${peer} ${reason}`),
  });
  return { sync, arrived, isPaused, asked, limits, refused, states, connected, setHeight: (to: number) => (height = to), height: () => height };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('BlockSync', () => {
  it('asks the one that has most, goes on until nothing is left, and says so', async () => {
    const { sync, asked, states, height } = start();
    sync.learned(1, 3);
    sync.learned(2, 5);
    expect(asked).toEqual(['1:1']);
    await sync.received(1, [blockAt(1), blockAt(2), blockAt(3)]);
    expect(asked).toEqual(['1:1', '2:4']);
    await sync.received(2, [blockAt(4), blockAt(5)]);
    expect([height(), sync.syncing, states]).toEqual([5, false, [true, false]]);
  });

  it('does not let a peer that was not asked take the turn of the one that was', async () => {
    const { sync, asked, height } = start();
    sync.learned(1, 5);
    sync.learned(2, 5);
    await sync.received(2, [blockAt(1)]);
    expect([asked, height()]).toEqual([['1:1'], 0]);
  });

  it('asks for no more while a snapshot is fetched', async () => {
    const { sync, isPaused, asked } = start([1]);
    sync.learned(1, 300);
    isPaused.mockReturnValue(true);
    await sync.received(1, [blockAt(1)]);
    expect(asked).toEqual(['1:1']);
    isPaused.mockReturnValue(false);
    sync.learned(1, 300);
    expect(asked).toEqual(['1:1', '1:2']);
  });

  it('asks for fewer blocks while links are lost before their answer, and for more again', async () => {
    const { sync, limits } = start([1]);
    for (let lost = 0; lost < 4; lost++) {
      sync.learned(1, 300);
      sync.disconnected(1);
    }
    sync.learned(1, 300);
    for (const height of [1, 2, 3]) await sync.received(1, [blockAt(height)]);
    expect(limits).toEqual([64, 16, 4, 1, 1, 2, 4, 8]);
  });

  it('asks nobody else while a large answer arrives, and who sent that last from then on', async () => {
    const { sync, arrived, asked } = start();
    const began = performance.now();
    arrived.mockImplementation(() => 1_000 * (performance.now() - began));
    for (const peer of [1, 2, 3]) sync.learned(peer, 300);
    vi.advanceTimersByTime(3_000);
    expect(asked).toEqual(['1:1']);
    for (let height = 1; height <= 4; height++) await sync.received(Number(asked.at(-1)!.split(':')[0]), [blockAt(height)]);
    expect(asked).toEqual(['1:1', '2:2', '3:3', '2:4', '3:5']);
  });

  it('gives no time for bytes to one that alone says that it is far ahead', () => {
    const { sync, arrived, asked } = start();
    arrived.mockReturnValue(4_000_000);
    sync.learned(1, 1_000_000);
    for (const peer of [2, 3]) sync.learned(peer, 1);
    vi.advanceTimersByTime(500);
    expect(asked).toEqual(['1:1', '2:1']);
  });

  it('is far behind while it catches up and f+1 say so', async () => {
    const { sync, setHeight } = start();
    sync.learned(1, 300);
    sync.learned(2, 5);
    await sync.received(1, [blockAt(1)]);
    expect([sync.syncing, sync.isFarBehind]).toEqual([true, false]);
    sync.learned(2, 300);
    expect(sync.isFarBehind).toBe(true);
    setHeight(295);
    expect(sync.isFarBehind).toBe(false);
  });

  it('asks the others too while one that claims most gives little', async () => {
    const { sync, asked } = start();
    sync.learned(1, 1_000_000);
    for (const peer of [2, 3]) sync.learned(peer, 300);
    for (let height = 1; height <= 5; height++) await sync.received(Number(asked.at(-1)!.split(':')[0]), [blockAt(height)]);
    expect(asked).toEqual(['1:1', '2:2', '3:3', '1:4', '2:5', '3:6']);
  });

  it('is not catching up, nor far behind, because one peer says so', async () => {
    const { sync, asked, states } = start();
    sync.learned(1, 1_000_000);
    expect(sync.heightSaidBy(2)).toBe(1_000_000);
    sync.learned(2, 0);
    sync.learned(3, 0);
    expect([asked, sync.syncing, sync.heightSaidBy(1), sync.heightSaidBy(2)]).toEqual([['1:1'], false, 1_000_000, 0]);
    vi.advanceTimersByTime(5_000);
    expect(states).toEqual([]);
  });

  it('is not catching up, nor asks on and on, because one peer sends blocks that are here already', async () => {
    const { sync, asked, states, refused, setHeight } = start();
    setHeight(5);
    sync.learned(1, 1_000_000);
    setHeight(6);
    await sync.received(1, [blockAt(6)]);
    expect([asked, sync.syncing, refused]).toEqual([['1:6', '1:7'], false, []]);
    for (let ms = 0; ms < 13_000; ms += 100) {
      await sync.received(1, [blockAt(1)]);
      vi.advanceTimersByTime(100);
    }
    expect([new Set(asked), asked.length, states, refused]).toEqual([new Set(['1:6', '1:7']), 6, [], ['1 it did not answer in time']]);
  });

  it('has caught up as soon as votes make blocks final before they come', async () => {
    const { sync, states, setHeight } = start();
    sync.learned(1, 1_000_000);
    await sync.received(1, [blockAt(1)]);
    expect(states).toEqual([true]);
    setHeight(2);
    await sync.received(1, [blockAt(2)]);
    expect(states).toEqual([true, false]);
  });

  it('waits a moment when it is one block behind, unless it is told that it is urgent', () => {
    const { sync, asked, setHeight } = start();
    sync.learned(1, 1);
    expect(asked).toEqual([]);
    vi.advanceTimersByTime(500);
    expect(asked).toEqual(['1:1']);
    const second = start();
    second.sync.learned(1, 1);
    second.setHeight(1);
    vi.advanceTimersByTime(500);
    expect(second.asked).toEqual([]);
    const decided = start();
    decided.sync.awaited(1, 1);
    expect(decided.asked).toEqual([]);
    vi.advanceTimersByTime(500);
    expect(decided.asked).toEqual(['1:1']);
    const urgent = start();
    urgent.sync.hinted(1, 1);
    expect(urgent.asked).toEqual(['1:1']);
    setHeight(1);
  });

  it.each([
    ['sends a wrong block', async ({ sync }: ReturnType<typeof start>) => sync.received(1, [blockAt(1), blockAt(2, false)]), '1 the state root differs', '2:2'],
    ['sends later blocks', async ({ sync }: ReturnType<typeof start>) => sync.received(1, [blockAt(2)]), '1 it sent block 2 when it was asked for block 1', '2:1'],
    ['sends nothing', async ({ sync }: ReturnType<typeof start>) => sync.received(1, []), '1 it sent no block although it claimed to have more', '2:1'],
  ])('asks another one when a peer %s, and not that one for a while', async (_, happen, reason, next) => {
    const run = start();
    run.sync.learned(1, 9);
    run.sync.learned(2, 9);
    await happen(run);
    expect(run.refused).toEqual([reason]);
    expect(run.asked.at(-1)).toBe(next);
    run.sync.learned(1, 20);
    await run.sync.received(2, [blockAt(run.height() + 1), blockAt(3)]);
    expect(run.asked.at(-1)).toBe('2:4');
    vi.advanceTimersByTime(59_999);
    expect(run.asked).not.toContain('1:4');
    vi.advanceTimersByTime(5_001);
    expect(run.asked).toContain('1:4');
  });

  it.each(['UnsupportedProtocol', 'StorageFailed', 'Diverged'] as const)('blames nobody when it is this validator that cannot go on: %s', async (code) => {
    const { sync, asked, refused } = start([1, 2, 3], new NodeError(code, 'of its own'));
    sync.learned(1, 9);
    sync.learned(2, 9);
    await expect(sync.received(1, [blockAt(1, false)])).rejects.toMatchObject({ code });
    expect([asked, refused]).toEqual([['1:1'], []]);
  });

  it('asks another one when the link is lost', () => {
    const { sync, asked, connected } = start();
    sync.learned(1, 9);
    sync.learned(3, 9);
    connected.splice(0, 1);
    sync.disconnected(1);
    expect(asked).toEqual(['1:1', '3:1']);
  });

  it('asks another one soon when a peer is silent, as a process that hangs, and that one only where nobody else can be asked', async () => {
    const { sync, asked, refused, connected } = start();
    sync.learned(1, 9);
    sync.learned(2, 9);
    vi.advanceTimersByTime(500);
    await sync.received(2, [blockAt(1)]);
    await sync.received(2, [blockAt(2)]);
    connected.splice(1, 1);
    sync.disconnected(2);
    expect([asked, refused]).toEqual([['1:1', '2:1', '2:2', '2:3', '1:3'], []]);
  });

  it('waits longer each time where nobody answers, up to 5 s, and then not again for a while', () => {
    const { sync, asked, refused } = start();
    sync.learned(1, 9);
    for (const ms of [500, 1_000, 2_000, 4_000]) {
      const before = asked.length;
      vi.advanceTimersByTime(ms - 1);
      expect(asked).toHaveLength(before);
      vi.advanceTimersByTime(1);
      expect(asked).toHaveLength(before + 1);
    }
    expect(refused).toEqual([]);
    vi.advanceTimersByTime(5_000);
    expect([asked.length, refused]).toEqual([5, ['1 it did not answer in time']]);
  });

  it('does not hold it against a peer that it answers every question, also those that it was asked again meanwhile', async () => {
    const { sync, asked, refused, height } = start([1]);
    sync.learned(1, 200);
    vi.advanceTimersByTime(500);
    const firstAnswers = [blockAt(1), blockAt(2)];
    await sync.received(1, firstAnswers);
    await sync.received(1, firstAnswers);
    await sync.received(1, [blockAt(3)]);
    expect([height(), asked, refused]).toEqual([3, ['1:1', '1:1', '1:3', '1:4'], []]);
  });

  it('catches up over a link so slow that every answer takes longer than is waited for', async () => {
    const { sync, asked, height } = start([1, 2]);
    const due: [ms: number, peer: number, from: number][] = [];
    for (const peer of [1, 2]) sync.learned(peer, 9);
    for (let ms = 0; ms < 60_000; ms += 100) {
      for (const question of asked.splice(0)) due.push([ms + 6_000, ...(question.split(':').map(Number) as [number, number])]);
      for (const [, peer, from] of due.filter(([at]) => at === ms)) await sync.received(peer, [blockAt(from)]);
      vi.advanceTimersByTime(100);
    }
    expect(height()).toBe(9);
  });

  it('does not wait again for one whose link is lost each time before it answers', async () => {
    const { sync, asked } = start([1, 2], undefined, 2);
    sync.learned(1, 1_000_000);
    sync.learned(2, 300);
    vi.advanceTimersByTime(400);
    await sync.received(1, [blockAt(1)]);
    for (const peer of [2, 1]) {
      vi.advanceTimersByTime(1_100);
      sync.disconnected(peer);
      sync.learned(peer, 1_000_000);
    }
    expect(asked).toEqual(['1:1', '2:2', '1:2']);
  });

  it('goes on as soon as the network is back, although nobody answered while it was away', async () => {
    const { sync, asked, refused, height } = start();
    for (const peer of [1, 2, 3]) sync.learned(peer, 9);
    await sync.received(1, [blockAt(1, false)]);
    vi.advanceTimersByTime(30_000);
    expect(refused).toEqual(expect.arrayContaining(['2 it did not answer in time', '3 it did not answer in time']));
    const waitedFor = Number(asked.splice(0).at(-1)![0]);
    const other = waitedFor === 2 ? 3 : 2;
    sync.disconnected(waitedFor);
    await sync.received(other, [blockAt(1)]);
    // Who lied is not asked.
    expect([height(), asked]).toEqual([1, [`${other}:1`, `${other}:2`]]);
  });

  it('does not hold it against a peer that a hint about it was early', async () => {
    const { sync, asked, refused } = start();
    sync.hinted(1, 1);
    await sync.received(1, []);
    expect(refused).toEqual([]);
    sync.learned(1, 5);
    expect(asked).toEqual(['1:1', '1:1']);
  });

  it('ignores blocks that it did not ask for', async () => {
    const { sync, height } = start();
    await sync.received(2, [blockAt(1)]);
    expect(height()).toBe(0);
  });
});
