import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LARGE_BYTES, whenLate } from './inflow.js';

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

it.each([
  ['nothing comes', 0, 1_000, 1_000],
  ['bytes trickle', 50, 1_000, 1_200],
  ['bytes come without end', 1_250, 17_000, 18_000],
])('is late where %s', (_name, bytesPerMs, from, to) => {
  const late = vi.fn(() => Date.now());
  whenLate(1_000, () => Math.min(LARGE_BYTES, bytesPerMs * Date.now()), late);
  vi.runAllTimers();
  expect(late).toHaveBeenCalledOnce();
  expect(late.mock.results[0]!.value).toBeGreaterThanOrEqual(from);
  expect(late.mock.results[0]!.value).toBeLessThanOrEqual(to);
});

it('can be called off after bytes have bought time', () => {
  const late = vi.fn();
  const callOff = whenLate(1_000, () => 1_000_000, late);
  vi.advanceTimersByTime(1_500);
  callOff();
  vi.runAllTimers();
  expect(late).not.toHaveBeenCalled();
});
