import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { QuietWatch } from './quietWatch.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('tells nothing while blocks come, and each second from 3 s after the last', () => {
  const quiet = vi.fn();
  const watch = new QuietWatch(quiet);
  watch.start();
  for (let blocks = 0; blocks < 5; blocks++) {
    vi.advanceTimersByTime(2_000);
    watch.blockFinal();
  }
  vi.advanceTimersByTime(2_999);
  expect(quiet).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2_001);
  expect(quiet).toHaveBeenCalledTimes(3);
  watch.stop();
});

it('is begun by no block, neither before its start nor after its stop', () => {
  const quiet = vi.fn();
  const watch = new QuietWatch(quiet);
  watch.blockFinal();
  vi.advanceTimersByTime(10_000);
  watch.blockFinal();
  watch.start();
  watch.stop();
  watch.blockFinal();
  vi.advanceTimersByTime(10_000);
  expect(quiet).not.toHaveBeenCalled();
});
