import { expect, it, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import type { BlockHeader } from '../../receipts/types.js';
import { chainLost } from './chainLost.js';

const unreachable = () => Promise.reject(new ChainError('Unreachable', 'no validator answered'));
const standing = {} as BlockHeader;
const head = () => standing;

it('rejects when no validator answered three times in a row, not when one did meanwhile', async () => {
  const getState = vi.fn().mockImplementationOnce(unreachable).mockImplementationOnce(unreachable).mockResolvedValueOnce({}).mockImplementation(unreachable);
  await expect(chainLost({ getState, head }, new AbortController().signal, 1)).rejects.toThrow('no validator answered');
  expect(getState).toHaveBeenCalledTimes(6);
});

it('asks nothing while blocks come', async () => {
  let looks = 0;
  const askedAt: number[] = [];
  const client = { head: () => (++looks < 10 ? { ...standing } : standing), getState: () => (askedAt.push(looks), unreachable()) };
  await expect(chainLost(client, new AbortController().signal, 1)).rejects.toThrow('no validator answered');
  expect(askedAt).toEqual([12, 14, 16]);
});

it('ends when nobody wants to know any more', async () => {
  const turn = new AbortController();
  const lost = chainLost({ getState: () => Promise.resolve({} as never), head }, turn.signal, 1);
  turn.abort();
  await expect(lost).rejects.toThrow(/abort/i);
});
