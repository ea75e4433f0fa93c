// Passes go on without their receipts while the chain stands still, but not without end.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ReceiptWait } from './receiptWait.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const after = (ms: number) => new Promise<string>((resolve) => setTimeout(resolve, ms, 'r'));
const never = () => new Promise<string>(() => undefined);
const refused = () => Promise.reject(new Error('the mempool is full'));

/** How long the pass waits, of a minute. */
async function msOf(waiting: Promise<unknown>): Promise<number> {
  const began = Date.now();
  let ms = Infinity;
  void Promise.allSettled([waiting]).then(() => (ms = Date.now() - began));
  await vi.advanceTimersByTimeAsync(60_000);
  return ms;
}

it('waits half a second, then not at all, and again once a receipt has come', async () => {
  const wait = new ReceiptWait(9);
  expect(await wait.for('a', Promise.resolve('r'))).toBe('r');
  expect([await msOf(wait.for('a', never())), await msOf(wait.for('b', after(5_000))), await msOf(wait.for('c', after(100)))]).toEqual([500, 0, 100]);
});

it('tells of a failure once: by rejecting, or afterwards', async () => {
  const [wait, failed] = [new ReceiptWait(9), vi.fn(refused)];
  await expect(wait.for('a', refused(), failed)).rejects.toThrow('full');
  expect(failed).not.toHaveBeenCalled();
  expect(await msOf(wait.for('a', after(30_000).then(refused), failed))).toBe(500);
  expect(failed).toHaveBeenCalledOnce();
});

it('lets one key run 64 ahead, and leaves the rest to others, whatever that one goes on doing', async () => {
  const wait = new ReceiptWait(65);
  for (let write = 0; write < 64; write++) expect(await msOf(wait.for('a', never()))).toBeLessThanOrEqual(500);
  expect([await msOf(wait.for('a', never())), await msOf(wait.for('b', never())), await msOf(wait.for('c', never()))]).toEqual([Infinity, 0, Infinity]);
  expect([await msOf(wait.for('a', after(2_000))), await msOf(wait.for('a', never()))]).toEqual([2_000, 500]);
});

it('past its limit takes 30 s for a pass whose report is refused, however soon', async () => {
  const wait = new ReceiptWait(1);
  expect([await msOf(wait.for('a', refused())), await msOf(wait.for('a', refused())), await msOf(wait.for('a', after(30_000).then(refused)))]).toEqual([0, 30_000, 30_000]);
});
