// The table against a model of the ledger: whatever answer comes late or fails, it ends with what the chain decided.
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type FinalisedBlock, type LoadBalancingDecision } from '../../chain/types.js';
import { silentLogger } from '../testing/silentLogger.js';
import { resolvedOf, ServiceTable } from './serviceTable.js';

type Change = 'named' | 'leftOut' | 'removed';

/** A read is answered as of when it was asked, once the test says so. */
class ModelChain {
  readonly decisions = new Map<string, LoadBalancingDecision>();
  readonly open: { what: 'one' | 'list'; end: (fails: boolean) => void }[] = [];
  #height = 0;
  #listener: ((block: FinalisedBlock) => void) | undefined;

  readonly client = {
    onBlock: (listener: (block: FinalisedBlock) => void) => ((this.#listener = listener), () => (this.#listener = undefined)),
    getState: (key: string) => this.#later('one', { value: this.decisions.get(key), height: this.#height }),
    listState: () => this.#later('list', [...this.decisions].map(([key, value]) => ({ key, value }))),
  } as unknown as ChainClient;

  /** Resolves when the reads that it causes have begun. */
  async block(serviceId: string, change: Change): Promise<void> {
    const height = ++this.#height;
    if (change === 'removed') this.decisions.delete(stateKeys.balancing(serviceId));
    else this.decisions.set(stateKeys.balancing(serviceId), { serviceId, routingWeights: { [`http://10.0.0.1:${height}`]: 1_000 }, performanceMetrics: {}, height, time: 0 });
    const details = change === 'leftOut' ? { leftOut: 'too long' } : { balanced: [serviceId] };
    const predicate = { operationType: change === 'removed' ? 'endpoint.remove' : 'endpoint.beat', outcome: 'applied', details };
    this.#listener?.({ header: { height }, statements: [JSON.stringify({ predicate })] } as unknown as FinalisedBlock);
    await vi.advanceTimersByTimeAsync(0);
  }

  #later<T>(what: 'one' | 'list', answer: T): Promise<T> {
    return new Promise((resolve, reject) => this.open.push({ what, end: (fails) => (fails ? reject(new Error('no answer')) : resolve(answer)) }));
  }
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function started(): Promise<{ chain: ModelChain; table: ServiceTable }> {
  const chain = new ModelChain();
  await chain.block('a/one', 'named');
  const table = new ServiceTable(chain.client, silentLogger());
  const synced = table.start();
  chain.open.pop()!.end(false);
  await synced;
  return { chain, table };
}

const aSecond = () => vi.advanceTimersByTimeAsync(1_000);
const block = fc.record({ serviceId: fc.constantFrom('a/one', 'a/two', 'b/one'), change: fc.constantFrom<Change>('named', 'leftOut', 'removed') });
const answer = fc.record({ nth: fc.nat(3), fails: fc.boolean() });

it('ends with what the chain decided, and never goes back to an older decision', () =>
  fc.assert(fc.property(fc.array(block), fc.array(fc.oneof(block, answer, fc.constant('wait' as const)), { maxLength: 40, size: 'max' }), async (before, events) => {
    const chain = new ModelChain();
    for (const { serviceId, change } of before) await chain.block(serviceId, change);
    const told = new Map<string, number[]>();
    const table = new ServiceTable(chain.client, silentLogger(), ({ serviceId, height }) => told.set(serviceId, [...(told.get(serviceId) ?? []), height]));
    const start = (): Promise<void> => table.start().catch(start);
    const synced = start();
    for (const event of events) {
      if (event === 'wait') await aSecond();
      else if ('change' in event) await chain.block(event.serviceId, event.change);
      else chain.open.splice(event.nth % chain.open.length, 1)[0]?.end(event.fails);
      await vi.advanceTimersByTimeAsync(0);
    }
    for (await aSecond(); chain.open.length > 0; await aSecond()) chain.open.pop()!.end(false);
    await synced;
    expect(new Set(table.list())).toEqual(new Set([...chain.decisions.values()].map(resolvedOf)));
    for (const heights of told.values()) expect(heights).toEqual([...new Set(heights)].toSorted((a, b) => a - b));
  }), { numRuns: 300 }));

it('forgets a service that has no decision any more, whatever older answer comes late, until it has one again', async () => {
  const chain = new ModelChain();
  await chain.block('a/one', 'named');
  const told: number[] = [];
  const table = new ServiceTable(chain.client, silentLogger(), ({ targets }) => told.push(targets.length));
  const newestAnswered = async () => {
    chain.open.pop()!.end(false);
    await aSecond();
    return table.list().map(({ height }) => height);
  };
  void table.start();
  expect(await newestAnswered()).toEqual([1]);
  // Each further start is a list that a read overtakes, or that overtakes one.
  await chain.block('a/one', 'named');
  void table.start();
  chain.open.reverse();
  await chain.block('a/one', 'removed');
  expect([await newestAnswered(), await newestAnswered(), await newestAnswered()]).toEqual([[2], [], []]);
  await chain.block('a/one', 'removed');
  await chain.block('a/one', 'named');
  void table.start();
  expect([await newestAnswered(), await newestAnswered(), await newestAnswered()]).toEqual([[5], [5], [5]]);
  expect(told).toEqual([1, 1, 0, 1]);
});

it('reads the services that it knows without waiting for the list, which whoever has a node can make long, and new ones side by side', async () => {
  const { chain, table } = await started();
  await chain.block('b/one', 'leftOut');
  await chain.block('b/two', 'leftOut');
  await chain.block('a/one', 'leftOut');
  const answerAll = async (asked: string) => {
    for (const read of chain.open.filter(({ what }) => what === asked)) chain.open.splice(chain.open.indexOf(read), 1)[0]!.end(false);
    await aSecond();
  };
  await answerAll('one');
  await answerAll('one');
  expect(table.list()).toMatchObject([{ serviceId: 'a/one', height: 4 }]);
  await answerAll('list');
  await answerAll('list');
  expect(chain.open.map(({ what }) => what)).toEqual(['one', 'one']);
});

it.each<[Change, string[]]>([['named', ['one']], ['leftOut', ['list', 'one']]])('reads once at a time while reads fail and blocks change a service (%s), and no more when it is stopped', async (change, open) => {
  const { chain, table } = await started();
  const failAll = async () => {
    for (const { end } of chain.open.splice(0)) end(true);
    await vi.advanceTimersByTimeAsync(0);
  };
  for (let second = 0; second < 100; second++) {
    await failAll();
    await chain.block('a/one', change);
    await aSecond();
  }
  expect(chain.open.map(({ what }) => what).toSorted()).toEqual(open);
  await failAll();
  table.stop();
  expect(vi.getTimerCount()).toBe(0);
});
