// Whom a heartbeat names, and when.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { silentLogger } from '../testing/silentLogger.js';
import { Heartbeats, type HeartbeatSources } from './heartbeats.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const heartbeatsOf = (names: readonly string[], send: (type: string, payload: { nodes: string[] }) => Promise<unknown>) =>
  new Heartbeats({
    api: { get: () => Promise.resolve({ items: names.map((name) => ({ metadata: { name }, spec: { renewTime: 'then' } })) }) },
    chain: { send },
    logger: silentLogger(),
    places: [],
    committed: () => names,
    learn: () => Promise.resolve(),
  } as unknown as HeartbeatSources);

it('names more nodes than a transaction takes in several at once, however long the first of them takes', async () => {
  const named: string[][] = [];
  const heartbeats = heartbeatsOf(Array.from({ length: 1_001 }, (_, index) => `n${index}`), (_type, { nodes }) => {
    named.push(nodes);
    return new Promise(() => undefined);
  });
  heartbeats.start();
  await vi.advanceTimersByTimeAsync(6_000);
  heartbeats.stop();
  expect(named.map(({ length }) => length)).toEqual([1_000, 1]);
});

it.each<[string, () => Promise<unknown>, number[]]>([
  ['is heard', () => Promise.resolve({ outcome: 'applied' }), [6, 12, 18]],
  ['is refused', () => Promise.resolve({ outcome: 'refused', code: 'UnknownNode', reason: 'no' }), [6, 8, 12, 14, 18]],
  ['reaches no validator', () => Promise.reject(new Error('nobody')), [6, 8, 12, 14, 18]],
])('is sent every 6 s when it %s, and else once more before the ledger has waited for 12 s', async (_, answer, expected) => {
  const began = Date.now();
  const sent: number[] = [];
  const heartbeats = heartbeatsOf(['n'], () => {
    sent.push((Date.now() - began) / 1_000);
    return answer();
  });
  heartbeats.start();
  await vi.advanceTimersByTimeAsync(18_000);
  heartbeats.stop();
  expect(sent).toEqual(expected);
});

it('gives up no node whose lease is late after the API server was away', async () => {
  const began = Date.now();
  const lease = (name: string, at: number) => ({ metadata: { name }, spec: { renewTime: String(at) } });
  const get = () => {
    const at = Date.now() - began;
    if (at > 10_000 && at < 18_000) return Promise.reject(new Error('away'));
    return Promise.resolve({ items: [...['a', 'b', 'c'].map((name) => lease(name, at)), lease('late', at < 26_000 ? 0 : at)] });
  };
  const send = vi.fn((_type: string) => Promise.resolve({ outcome: 'applied' }));
  const heartbeats = new Heartbeats({ api: { get }, chain: { send }, logger: silentLogger(), places: [], committed: () => ['a', 'b', 'c', 'late'] } as unknown as HeartbeatSources);
  heartbeats.start();
  await vi.advanceTimersByTimeAsync(40_000);
  heartbeats.stop();
  expect(new Set(send.mock.calls.map(([type]) => type))).toEqual(new Set(['node.beat']));
});

it.each([0, 1_000, 2_000, 3_000])('gives up no node for one list that is answered late, with kubelets that renew %i ms later, and beats meanwhile', async (shift) => {
  const began = Date.now();
  const names = Array.from({ length: 20 }, (_, index) => `n${index}`);
  const get = async () => {
    if (Date.now() - began === 60_000) await new Promise((resolve) => setTimeout(resolve, 9_000));
    return { items: names.map((name, index) => ({ metadata: { name }, spec: { renewTime: String(Math.floor((Date.now() - began - shift - 500 * index) / 10_000)) } })) };
  };
  const sent: [string, number][] = [];
  const send = async (type: string) => (sent.push([type, Date.now() - began]), { outcome: 'applied' });
  const heartbeats = new Heartbeats({ api: { get }, chain: { send }, logger: silentLogger(), places: [], committed: () => names } as unknown as HeartbeatSources);
  heartbeats.start();
  await vi.advanceTimersByTimeAsync(120_000);
  heartbeats.stop();
  expect(new Set(sent.map(([type]) => type))).toEqual(new Set(['node.beat']));
  expect(sent).toContainEqual(['node.beat', 61_500]);
});

it('does not hold the lease of a node that has left against the next of its name', async () => {
  let [committed, leases] = [['stays', 'n'], ['stays', 'n']];
  const lost: string[] = [];
  const heartbeats = new Heartbeats({
    api: { get: async () => ({ items: leases.map((name) => ({ metadata: { name }, spec: { renewTime: String(Date.now()) } })) }) },
    chain: { send: async (type: string, { name }: { name: string }) => (type === 'node.lost' && lost.push(name), { outcome: 'applied' }) },
    logger: silentLogger(),
    places: [],
    committed: () => committed,
  } as unknown as HeartbeatSources);
  heartbeats.start();
  await vi.advanceTimersByTimeAsync(8_000);
  [committed, leases] = [['stays'], ['stays']];
  await vi.advanceTimersByTimeAsync(60_000);
  committed = ['stays', 'n'];
  await vi.advanceTimersByTimeAsync(4_000);
  heartbeats.stop();
  expect(lost).toEqual([]);
});

it.each([[['Lost']], [['Stale', 'Lost']]])('gives a node up until that is not stale: %j', async (codes) => {
  let said = 0;
  const heartbeats = new Heartbeats({
    api: { get: async () => ({ items: ['stays', 'n'].map((name) => ({ metadata: { name }, spec: { renewTime: name === 'n' ? 'then' : String(Date.now()) } })) }) },
    chain: { send: async (type: string) => (type === 'node.lost' ? { code: codes[said++] } : { outcome: 'applied' }) },
    logger: silentLogger(),
    places: [],
    committed: () => ['stays', 'n'],
  } as unknown as HeartbeatSources);
  heartbeats.start();
  await vi.advanceTimersByTimeAsync(60_000);
  heartbeats.stop();
  expect(said).toBe(codes.length);
});
