import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { Backlog } from './backlog.js';

it('keeps room for a single decision, and for what is not recorded, however many addresses send batches that no block takes', async () => {
  const backlog = new Backlog(2_048);
  const ask = (address: string, count: number) => backlog.during(address, count, (waits) => Promise.resolve(waits(new Promise(() => undefined))).then(() => count));
  const taken = (address: string) => Promise.all(Array.from({ length: 8 }, () => ask(address, 256) ?? Promise.resolve(0))).then((counts) => counts.reduce((a, b) => a + b));
  expect([await taken('a'), await taken('b'), await taken('c'), await taken('d')]).toEqual([1_024, 512, 256, 0]);
  expect([await ask('d', 1), await ask('a', 0), await ask('a', 1)]).toEqual([1, 0, undefined]);
});

it('keeps neither the request nor its answer while a transaction waits', async () => {
  setFlagsFromString('--expose-gc');
  const backlog = new Backlog(2);
  const inBlock = new Promise(() => undefined);
  const ask = async (request: object) => [new WeakRef(request), new WeakRef((await backlog.during('a', 1, (waits) => Promise.resolve(waits(inBlock)).then(() => ({ request }))))!)];
  const kept = await ask({});
  await setImmediate();
  (runInNewContext('gc') as () => void)();
  expect([kept.map((one) => one.deref()), backlog.during('a', 1, () => inBlock)]).toEqual([[undefined, undefined], undefined]);
});
