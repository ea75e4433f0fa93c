// How long a commitment without an answer is looked for in blocks, and of which Node it is.
import { expect, it, vi } from 'vitest';
import type { ChainClient } from '../../chain/client/types.js';
import { MAX_VALIDITY, type FinalisedBlock, type NodeCommitment } from '../../chain/types.js';
import { LateCommitments } from './lateCommitments.js';

const commitmentOf = (name: string) => ({ name, commitmentSignature: `signature of ${name}` }) as NodeCommitment;

/** What is given up was sent at height 0, for the Node with uid "first". */
function stand() {
  const [listeners, landed] = [new Set<(block: FinalisedBlock) => void>(), vi.fn()];
  const onBlock = (listener: (block: FinalisedBlock) => void) => (listeners.add(listener), () => listeners.delete(listener));
  const late = new LateCommitments({ head: () => ({ height: 0 }), onBlock } as unknown as ChainClient, landed);
  const giveUp = (name: string) => expect(late.sending(commitmentOf(name), 'first', () => Promise.reject(new Error('no block came')))).rejects.toThrow('no block came');
  const block = (height: number, ...names: string[]) => {
    const transactions = names.map((name) => JSON.stringify({ type: 'node.commit', payload: commitmentOf(name) }));
    for (const listener of listeners) listener({ header: { height }, transactions } as unknown as FinalisedBlock);
  };
  return { late, listeners, landed, giveUp, block };
}

it('tells only of the node whose commitment a block has', async () => {
  const { landed, giveUp, block } = stand();
  await Promise.all(['a', 'b'].map(giveUp));
  block(1, 'b');
  expect(landed.mock.calls).toEqual([['b']]);
});

it('is of the Node for which the same was sent again and answered', async () => {
  const { late, giveUp } = stand();
  await giveUp('a');
  await late.sending(commitmentOf('a'), 'second', async () => undefined);
  expect(late.nodeOf(commitmentOf('a'))).toBe('second');
});

it('is forgotten when no block can take it any more, and the next one is looked for again', async () => {
  const { late, listeners, landed, giveUp, block } = stand();
  await giveUp('a');
  block(MAX_VALIDITY);
  expect(late.nodeOf(commitmentOf('a'))).toBe('first');
  block(MAX_VALIDITY + 1);
  expect([late.nodeOf(commitmentOf('a')), listeners.size]).toEqual([undefined, 0]);
  await giveUp('b');
  block(MAX_VALIDITY + 2, 'b');
  expect(landed.mock.calls).toEqual([['b']]);
});
