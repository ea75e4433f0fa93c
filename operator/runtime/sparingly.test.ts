import { expect, it, onTestFinished, vi } from 'vitest';
import { sparingly } from './sparingly.js';

it('works once for all who asked, and rests four times as long as it worked', () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => (clock.mockRestore(), void vi.useRealTimers()));
  const work = vi.fn(() => void (now += 100));
  const ask = sparingly(work);
  const timesAfter = (ms: number) => (ask(), ask(), vi.advanceTimersByTime(ms), work.mock.calls.length);
  expect([timesAfter(1), timesAfter(399), timesAfter(1)]).toEqual([1, 1, 2]);
});
