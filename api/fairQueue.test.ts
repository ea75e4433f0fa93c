// Everything comes out once, each flow in its order, and no flow waits for more than a turn of each other.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FairQueue, type Flow } from './fairQueue.js';

const drained = <T>(queue: FairQueue<T>): T[] => Array.from({ length: queue.length }, () => queue.shift()!);

describe('FairQueue', () => {
  it('gives a flow no more turns for having narrower ones', () => {
    const queue = new FairQueue<string>();
    for (const item of ['a1', 'a1', 'a2', 'a3', 'b1', 'b1']) queue.push(item, [...item]);
    expect(drained(queue)).toEqual(['a1', 'b1', 'a2', 'b1', 'a3', 'a1']);
    expect(queue.shift()).toBeUndefined();
  });

  it('loses nothing, and keeps the order within a flow', async () => {
    const flows = fc.array(fc.constantFrom('a', 'b'), { maxLength: 2 });
    await fc.assert(
      fc.property(fc.array(fc.option(flows), { maxLength: 60 }), (steps) => {
        const queue = new FairQueue<{ at: number; flow: Flow }>();
        const pushed = steps.flatMap((flow, at) => (flow ? [{ at, flow }] : []));
        const taken = steps.flatMap((flow, at) => (flow ? void queue.push({ at, flow }, flow) : queue.shift()) ?? []);
        taken.push(...drained(queue));
        const byFlow = (items: typeof taken) => [...items].sort((one, other) => one.flow.join().localeCompare(other.flow.join()));
        expect(byFlow(taken)).toEqual(byFlow(pushed));
      }),
    );
  });

  it('lets one that comes late wait for one turn of each other flow', async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom('a', 'b', 'c'), { maxLength: 60 }), fc.nat(10), (names, taken) => {
        const queue = new FairQueue<string>();
        for (const name of names) queue.push(name, [name]);
        for (let count = 0; count < taken; count++) queue.shift();
        queue.push('late', ['late']);
        const order = drained(queue);
        expect(order.indexOf('late')).toBe(new Set(order).size - 1);
      }),
    );
  });
});
