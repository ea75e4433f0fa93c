// What is remembered from block to block is what the state below says.
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { CachedState } from './cachedState.js';
import { Overlay, type StateReader } from './state.js';
import { MemoryState } from './memoryState.js';

const KEYS = ['a/1', 'a/2', 'a/3', 'b/1', 'b/2'];
const change = fc.tuple(fc.constantFrom(...KEYS), fc.option(fc.integer({ min: 0, max: 9 }), { nil: undefined }));
const blocks = fc.array(fc.array(change, { maxLength: 5 }), { maxLength: 6 });
const read = (state: StateReader, prefix: string, namespace?: string) =>
  [...state.list(prefix)].map(([, text]) => JSON.parse(text) as { namespace: string }).filter((record) => namespace === undefined || record.namespace === namespace);

describe('CachedState', () => {
  it('shows what a fresh look at the state shows, after any blocks', async () => {
    await fc.assert(
      fc.property(blocks, fc.array(fc.constantFrom(...KEYS)), (history, asked) => {
        const state = new MemoryState();
        const cached = new CachedState(state);
        for (const block of history) {
          for (const key of asked) cached.value(key);
          const written = new Overlay(cached);
          for (const [key, value] of block) {
            const fork = written.fork();
            if (asked.includes(key)) fork.records('a/', 'odd');
            if (value === undefined) fork.remove(key);
            else fork.write(key, { value, namespace: value % 2 === 1 ? 'odd' : 'even' });
            written.adopt(fork);
            if (asked.includes(key)) for (const layer of [fork, written]) expect(layer.records('a/', 'odd')).toEqual(read(layer, 'a/', 'odd'));
          }
          const changes = [...written.changes()];
          state.apply(changes);
          cached.changed(changes);
          for (const key of KEYS) expect(cached.value(key)).toEqual(new Overlay(state).read(key));
          for (const prefix of ['a/', 'b/', '']) {
            for (const base of [cached, state]) for (const namespace of [undefined, 'odd']) expect(new Overlay(base).records(prefix, namespace)).toEqual(read(state, prefix, namespace));
          }
        }
      }),
    );
  });

  it('keeps the very objects of records that a block leaves alone', () => {
    const state = new MemoryState();
    state.apply([['node/a', '{"name":"a"}'], ['node/b', '{"name":"b"}']]);
    const cached = new CachedState(state);
    const [a] = cached.listing({ prefix: 'node/' }).values;
    const changes: [string, string][] = [['node/b', '{"name":"b","ready":true}'], ['node/c', '{"name":"c"}']];
    state.apply(changes);
    cached.changed(changes);
    const { keys, values } = cached.listing({ prefix: 'node/' });
    expect(keys).toEqual(['node/a', 'node/b', 'node/c']);
    expect(values[0]).toBe(a);
    expect(values[1]).toEqual({ name: 'b', ready: true });
  });

  it('reads the placed pods once, however many they are and whatever else is asked for, but no other long listing', () => {
    const state = new MemoryState(['placed/', 'workload/'].flatMap((prefix) => Array.from({ length: 5_000 }, (_, i) => [`${prefix}${i}`, `{"namespace":"n${i % 500}"}`] as const)));
    const listed = vi.spyOn(state, 'list');
    const cached = new CachedState(state);
    for (let i = 0; i < 1_000; i++) expect(cached.listing({ prefix: 'placed/', namespace: `n${i % 500}` }).keys).toHaveLength(10);
    for (const prefix of ['workload/', 'workload/', 'placed/']) cached.listing({ prefix });
    expect(listed.mock.calls.flat()).toEqual(['placed/', 'workload/', 'workload/']);
  });

  it('keeps small records, but not thousands of large ones', () => {
    const readsOf = (characters: number) => {
      const text = JSON.stringify({ text: 'x'.repeat(characters) });
      const get = vi.fn(() => text);
      const cached = new CachedState({ get, list: () => [] });
      for (let i = 0; i < 2_000; i++) cached.get(`a/${i % 1_000}`);
      return get.mock.calls.length;
    };
    expect([readsOf(2_000), readsOf(200_000)]).toEqual([1_000, 2_000]);
  });

  it('has no more to do for a block after any number of listings was asked for', () => {
    const cached = new CachedState(new MemoryState());
    const looksAt = () => {
      const changes: [string, string][] = [['node/a', '{"name":"a"}']];
      const looked = vi.spyOn(changes, 'filter');
      cached.changed(changes);
      return looked.mock.calls.length;
    };
    cached.listing({ prefix: 'node/' });
    expect(looksAt()).toBe(1);
    for (let i = 0; i < 10_000; i++) cached.listing({ prefix: `endpoint/shop/${i}/` });
    expect(looksAt()).toBeLessThan(1_000);
  });
});
