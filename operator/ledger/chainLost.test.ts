import { expect, it, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import type { BlockHeader } from '../../receipts/types.js';
import { chainLost } from './chainLost.js';

const unreachable = () => Promise.reject(new ChainError('Unreachable', 'no validator answered'));
const standing = {} as BlockHeader;
const head = () => standing;
const sure = () => false;

it('rejects when no validator answered three times in a row, not when one did meanwhile', async () => {
  const catchUp = vi.fn().mockImplementationOnce(unreachable).mockImplementationOnce(unreachable).mockResolvedValueOnce({}).mockImplementation(unreachable);
  await expect(chainLost({ catchUp, head }, sure, new AbortController().signal, 1)).rejects.toThrow('no validator answered');
  expect(catchUp).toHaveBeenCalledTimes(6);
});

it('asks nothing while blocks come', async () => {
  let looks = 0;
  const askedAt: number[] = [];
  const client = { head: () => (++looks < 10 ? { ...standing } : standing), catchUp: () => (askedAt.push(looks), unreachable()) };
  await expect(chainLost(client, sure, new AbortController().signal, 1)).rejects.toThrow('no validator answered');
  expect(askedAt).toEqual([12, 14, 16]);
});

it('asks although blocks come when a transaction went unanswered, and counts validators that are behind as none', async () => {
  const client = { head: () => ({ ...standing }), catchUp: vi.fn(() => Promise.reject(new ChainError('Timeout', 'too far behind'))) };
  await expect(chainLost(client, () => true, new AbortController().signal, 1)).rejects.toThrow('too far behind');
  expect(client.catchUp).toHaveBeenCalledTimes(3);
});

it('ends when nobody wants to know any more', async () => {
  const turn = new AbortController();
  const lost = chainLost({ catchUp: () => Promise.resolve(), head }, sure, turn.signal, 1);
  turn.abort();
  await expect(lost).rejects.toThrow(/abort/i);
});
