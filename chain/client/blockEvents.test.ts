// What a followed validator may send besides the next block: next to nothing.
import { describe, expect, it } from 'vitest';
import type { FinalisedBlock } from '../types.js';
import { BlockEvents } from './blockEvents.js';
import { FakeChain } from './testing/fakeChain.js';

const chain = new FakeChain(1);
chain.commit();
const [first, second] = chain.blocks as [FinalisedBlock, FinalisedBlock];
const event = (block: object): string => `event: block\nid: 1\ndata: ${JSON.stringify(block)}\n\n`;

describe('an event stream', () => {
  it('gives its blocks, however it is cut, between signs of life', () => {
    const large = { ...second, transactions: ['\u0001'.repeat(100_000)] };
    const text = `: blocks\n\n${event({ ...first, newer: 'member' })}: alive\n\n${event(large)}`;
    const events = new BlockEvents(1);
    expect(text.match(/[^]{1,5000}/g)!.flatMap((piece) => events.push(piece))).toEqual([first, large]);
  });

  it('may hold many blocks at once', () => {
    const blocks = Array.from({ length: 5_000 }, (_, index) => event({ ...first, header: { ...first.header, height: index + 1 } }));
    expect(new BlockEvents(1).push(blocks.join(''))).toHaveLength(5_000);
  });

  it.each([
    ['a block twice', event(first) + event(first), 'block 1 was sent where block 2 is next'],
    ['a gap', event(second), 'block 2 was sent where block 1 is next'],
    ['a padded block', event({ ...first, more: 'x'.repeat(1_000_000) }), 'much that is no part of it'],
    ['a block with many values', event({ ...first, more: Array(300_000).fill(0) }), 'values'],
    ['a block with a long name', event({ ...first, ['x'.repeat(17_000)]: 0 }), 'member name'],
    ['many comments', ': alive\n\n'.repeat(20_000), 'what is no block'],
    ['a long event of another kind', `event: other\ndata: ${'x'.repeat(200_000)}\n\n`, 'what is no block'],
  ])('ends with %s', (_, text, why) => expect(() => new BlockEvents(1).push(text)).toThrow(why));
});
