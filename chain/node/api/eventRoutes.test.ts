// The event stream of a listener that asks for blocks to be held: what is sent together, and that nothing stays behind.
import { EventEmitter } from 'node:events';
import type { Request, Response } from 'express';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { HeldBytes } from '../../../api/heldBytes.js';
import { MerkleFrontier } from '../../../receipts/merkle/merkleFrontier.js';
import { HOLD_SLACK_MS } from '../../holding.js';
import type { FinalisedBlock } from '../../types.js';
import { testBlock } from '../testing/testBlocks.js';
import type { ApiContext } from './context.js';
import { eventRoutes } from './eventRoutes.js';
import { LongReads } from './longReads.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

/** Of a chain with a block every 2 s, of which `there` exist. `writes`: the heights in each. */
function listen(prefer: string | undefined, there = 1) {
  const blocks: FinalisedBlock[] = [];
  const add = (operations = 0, padding = '') => {
    const block = testBlock(blocks.length, operations, MerkleFrontier.empty());
    blocks.push({ ...block, header: { ...block.header, timestamp: 2_000 * blocks.length }, transactions: [padding] });
  };
  while (blocks.length <= there) add();
  let committed = (): void => undefined;
  const store = { bodiesFrom: 1, block: (at: number) => blocks[at], header: (at: number) => blocks[at], get height() { return blocks.length - 1; } }; // prettier-ignore
  const context = { store, onCommit: (listener: () => void) => ((committed = listener), () => undefined) } as unknown as ApiContext;
  const writes: number[][] = [];
  const write = (text: string) => writes.push([...text.matchAll(/^id: (\d+)$/gm)].map(([, height]) => Number(height))) > 0;
  const response = Object.assign(new EventEmitter(), { writeHead: () => undefined, end: () => undefined, write });
  const request = { socket: {}, get: (name: string) => (name === 'prefer' ? prefer : undefined) };
  void eventRoutes(context, new LongReads(), new HeldBytes())[0]!.handle({ from: 2 }, request as Request, response as unknown as Response);
  onTestFinished(() => void response.emit('close'));
  const commit = async (...content: Parameters<typeof add>) => {
    add(...content);
    committed();
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { commit, response, store, sent: () => writes.filter((heights) => heights.length > 0) };
}

it('sends each block at once to who asks for nothing', async () => {
  const { commit, sent } = listen(undefined);
  for (let i = 0; i < 2; i++) await commit();
  expect(sent()).toEqual([[2], [3]]);
});

it('sends empty blocks together when the time asked for is over, and with the first that holds anything', async () => {
  const { commit, sent } = listen('hold=5');
  for (let i = 0; i < 4; i++) await commit();
  expect(sent()).toEqual([[2, 3, 4]]);
  await commit(1);
  expect(sent()).toEqual([[2, 3, 4], [5, 6]]);
});

it('sends what it holds where no further block comes', async () => {
  const { commit, sent } = listen('hold=5');
  await commit();
  vi.advanceTimersByTime(5_000 + HOLD_SLACK_MS - 1);
  expect(sent()).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(sent()).toEqual([[2]]);
});

it('holds nothing that was there when it was asked', async () => {
  const { sent } = listen('hold=5', 3);
  await expect.poll(sent).toEqual([[2], [3]]);
});

it('reads no past block for a listener that has gone while it waited for its turn', async () => {
  const { response, store, commit } = listen(undefined, 3);
  const read = vi.spyOn(store, 'block');
  response.emit('close');
  await commit();
  expect(read).not.toHaveBeenCalled();
});

it('holds little', async () => {
  const { commit, sent } = listen('hold=5');
  await commit(0, 'x'.repeat(100_000));
  expect(sent()).toEqual([[2]]);
});

it('ends a stream of the address that has them all when another asks, and refuses that address more', async () => {
  const context = { store: { bodiesFrom: 1, height: 0, block: () => undefined, header: () => undefined }, onCommit: () => () => undefined } as unknown as ApiContext;
  const [route] = eventRoutes(context, new LongReads(), new HeldBytes());
  const ended: string[] = [];
  const open = async (remoteAddress: string) => {
    const response = Object.assign(new EventEmitter(), { writeHead: () => undefined, write: () => true, end: () => ended.push(remoteAddress), destroy: (): boolean => response.emit('close') });
    onTestFinished(() => void response.destroy());
    await route!.handle({}, { socket: { remoteAddress }, get: () => undefined } as unknown as Request, response as unknown as Response);
  };
  for (let streams = 0; streams < 256; streams++) void open('10.0.0.1');
  void open('10.0.0.2');
  await expect(open('10.0.0.1')).rejects.toMatchObject({ code: 'TooManyStreams' });
  await vi.waitFor(() => expect(ended).toEqual(['10.0.0.1']));
});
