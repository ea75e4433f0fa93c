// Only who has a transaction, had its turn with room, and left it out is named; everybody else is not.
import { describe, expect, it } from 'vitest';
import type { Block, Genesis } from '../types.js';
import { hasRoom, Withholding } from './withholding.js';

function start(waiting = ['a', 'b']) {
  const here = new Set(waiting);
  const watch = new Withholding((id) => here.has(id));
  const block = (height: number, proposer: string, { ids = [] as string[], hadRoom = true } = {}) => {
    ids.forEach((id) => here.delete(id));
    return watch.blockFinal({ height, proposer, transactionIds: ids, hadRoom });
  };
  return { watch, block, here };
}

it('takes a block for full by its bytes, not by its characters', () => {
  const genesis = { consensus: { maxBlockBytes: 3_000, maxBlockTransactions: 100, baseTimeoutMs: 1_000 } } as Genesis;
  expect(['x', '語'].map((character) => hasRoom({ transactions: [character.repeat(1_000)] } as Block, 0, genesis))).toEqual([true, false]);
});

describe('Withholding', () => {
  it('names who said that it has it and proposed without it, once', () => {
    const { watch, block } = start();
    watch.acknowledged('a', 'v1', 10);
    watch.acknowledged('a', 'v2', 10);
    watch.acknowledged('a', 'v2', 12);
    expect([block(12, 'v1'), block(13, 'v2'), block(14, 'v2'), block(15, 'v3')]).toEqual([[], ['a'], [], []]);
    expect(watch.report()).toEqual({ count: 1, oldest: [{ transactionId: 'a', since: 10, acknowledgedBy: ['v1', 'v2'], withheldBy: ['v2'] }] });
    block(16, 'v1', { ids: ['a'] });
    expect(watch.report()).toEqual({ count: 0, oldest: [] });
  });

  it.each([
    ['who never said so', { by: 'v2', at: 10 }, { height: 20, proposer: 'v1', hadRoom: true }],
    ['who had no room', { by: 'v1', at: 10 }, { height: 20, proposer: 'v1', hadRoom: false }],
    ['who heard of it just now', { by: 'v1', at: 18 }, { height: 20, proposer: 'v1', hadRoom: true }],
  ])('does not name %s', (_, said, final) => {
    const { watch, block } = start();
    watch.acknowledged('a', said.by, said.at);
    expect(block(final.height, final.proposer, { hadRoom: final.hadRoom })).toEqual([]);
    expect(watch.report().count).toBe(0);
  });

  it('does not name who is ahead for blocks that it made before it said so, and watches the others whatever height it claims', () => {
    const { watch, block } = start();
    watch.acknowledged('a', 'v1', 10, 20);
    watch.acknowledged('b', 'v2', 10);
    expect([block(14, 'v2'), block(21, 'v1'), block(23, 'v1')]).toEqual([['b'], [], ['a']]);
  });

  it('does not name who is behind for a block that follows at once', () => {
    const { watch, block } = start();
    watch.acknowledged('a', 'v2', 10);
    watch.acknowledged('a', 'v1', 18, 5);
    expect([block(19, 'v1'), block(21, 'v1')]).toEqual([[], ['a']]);
  });

  it('forgets what is executed, expired, or was never here', () => {
    const { watch, block, here } = start(['a']);
    for (const id of ['a', 'never']) watch.acknowledged(id, 'v1', 1);
    here.delete('a');
    expect(block(9, 'v1')).toEqual([]);
    here.add('a');
    expect(block(10, 'v1')).toEqual([]);
  });

  it('keeps what others announced before and during a flood, and takes more of who flooded when that is forgotten', () => {
    const { watch, block } = start(['a', 'b', 'c']);
    watch.acknowledged('a', 'v1', 1);
    for (let i = 0; i < 60_000; i++) watch.acknowledged(`made up ${i}`, 'v2', 1);
    watch.acknowledged('b', 'v1', 1);
    expect(block(9, 'v1')).toEqual(['a', 'b']);
    watch.acknowledged('c', 'v2', 9);
    expect(block(12, 'v2')).toEqual(['c']);
  });

  it('is bounded', () => {
    const watch = new Withholding(() => true);
    for (let i = 0; i < 50_100; i++) watch.acknowledged(`t${i}`, 'v1', 1);
    expect(watch.blockFinal({ height: 9, proposer: 'v1', transactionIds: [], hadRoom: true })).toHaveLength(50_000);
  });
});
