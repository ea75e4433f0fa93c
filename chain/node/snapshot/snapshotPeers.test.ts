import { expect, it, onTestFinished, vi } from 'vitest';
import { SnapshotPeers } from './snapshotPeers.js';
import { ANSWER_WITHIN_MS, NARROW_LINE_MS } from './snapshotSource.js';

it('waits longer for parts once more peers were late than can be faulty, and never for a manifest', async () => {
  onTestFinished(() => void vi.useRealTimers());
  vi.useFakeTimers();
  const peers = new SnapshotPeers({ manifest: () => true, part: () => true }, () => 1);
  const waited = async (peer: number, what: 'manifest' | 'part') => {
    const since = Date.now();
    const source = peers.source(peer, 'silent');
    const failed = (what === 'part' ? source.part(1, 0, 0) : source.manifest()).catch(() => Date.now() - since);
    await vi.runAllTimersAsync();
    return failed;
  };
  for (const [peer, what] of [[1, 'part'], [1, 'part'], [2, 'manifest'], [2, 'part']] as const) expect(await waited(peer, what)).toBe(ANSWER_WITHIN_MS);
  expect([await waited(3, 'part'), await waited(3, 'manifest')]).toEqual([NARROW_LINE_MS, ANSWER_WITHIN_MS]);
  peers.drop();
  expect(await waited(3, 'part')).toBe(ANSWER_WITHIN_MS);
});

it('gives a question that is asked again its whole time', async () => {
  onTestFinished(() => void vi.useRealTimers());
  vi.useFakeTimers();
  const peers = new SnapshotPeers({ manifest: () => true, part: () => true }, () => 1);
  const ask = () => peers.source(1, 'slow').part(1, 0, 0);
  const first = expect(ask()).rejects.toThrow('it did not answer');
  vi.advanceTimersByTime(ANSWER_WITHIN_MS - 1);
  const again = ask();
  vi.advanceTimersByTime(ANSWER_WITHIN_MS - 1);
  peers.part(1, 1, 0, []);
  await first;
  expect(await again).toEqual([]);
});
