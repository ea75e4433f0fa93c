// Whatever is written, large objects take no more than the allowance, and those of one namespace do not keep another from having some.
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { Allowance, excessOf, heapBytesOf } from './allowance.js';
import type { KubeObject } from './kubeObject.js';
import { LargeObjects, type Rationing } from './largeObjects.js';

const [KB, MB] = [2 ** 10, 2 ** 20];
const sized = (namespace: string, name: string, bytes: number): KubeObject => ({ metadata: { namespace, name, annotations: { text: 'x'.repeat(bytes / 2) } } });

function copyWith(bytes: number, more: Partial<Rationing<KubeObject>> = {}) {
  const [held, changed] = [new Map<string, KubeObject>(), vi.fn()];
  const large = new LargeObjects({ allowance: new Allowance(bytes), ...more }, changed);
  const put = (namespace: string, name: string, size: number, isListed = false): boolean => {
    const [key, object] = [`${namespace}/${name}`, sized(namespace, name, size)];
    const kept = large.admit(object, held.has(key), isListed);
    if (kept) held.set(key, kept);
    else held.delete(key);
    return kept === object;
  };
  const remove = (key: string) => {
    held.delete(key);
    large.forget(key);
  };
  return { large, held, changed, put, remove };
}

it('weighs what takes more as objects than as text, at any depth', () => {
  expect(heapBytesOf(JSON.parse(`[${'{},'.repeat(200_000)}{}]`))).toBeGreaterThan(12_000_000);
  expect(heapBytesOf(JSON.parse('['.repeat(9_000) + ']'.repeat(9_000)))).toBe(9_000 * 64);
  expect(heapBytesOf({ ['k'.repeat(1_000)]: 'v'.repeat(1_000) })).toBeGreaterThan(2_000);
});

it('gives one namespace half, the next half of the rest, and each one a little', () => {
  const { put } = copyWith(64 * MB);
  const taken = (namespace: string) => Array.from({ length: 100 }, (_, number) => put(namespace, `n${number}`, MB)).filter(Boolean).length;
  expect(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'].map(taken)).toEqual([34, 17, 8, 4, 2, 1, 1, 1]);
  expect(put('a', 'ordinary', 62 * KB)).toBe(true);
});

it('lets what it holds grow a little without room, but not little by little', () => {
  const { put } = copyWith(0);
  expect([put('a', 'filler', MB + 62 * KB), put('a', 'small', 62 * KB), put('a', 'small', 72 * KB), put('a', 'new', 72 * KB)]).toEqual([true, true, true, false]);
  expect([put('a', 'small', 78 * KB), put('a', 'small', 84 * KB), put('a', 'small', 72 * KB)]).toEqual([true, false, false]);
});

it('holds an outline in place of what is left out, and what is needed whole', () => {
  const { put, held } = copyWith(0, { outlineOf: ({ metadata: { name } }) => ({ metadata: { name } }), isNeeded: ({ metadata }) => metadata.name === 'needed' });
  expect([put('a', 'needed', 2 * MB), put('a', 'other', 100 * KB), put('a', 'other', 100 * KB)]).toEqual([true, false, false]);
  expect(held.get('a/other')).toEqual({ metadata: { name: 'other' } });
});

it('gives those that can wait no room before a list has told of those that are needed', () => {
  const { put, large } = copyWith(0, { isNeeded: ({ metadata }) => metadata.name === 'placed', canWait: ({ metadata }) => metadata.name === 'pending' });
  expect([put('a', 'pending', 700 * KB, true), large.isDue(large.leftOut()[0]!)]).toEqual([false, true]);
  expect([put('a', 'placed', 700 * KB, true), large.isDue(large.leftOut()[0]!)]).toEqual([true, false]);
});

it('tells when a namespace begins and ceases to lack some, and which are due once there is room', () => {
  const { large, put, remove, changed } = copyWith(0);
  for (const name of ['first', 'second', 'third']) put('a', name, 700 * KB);
  const [second, third] = large.leftOut();
  expect([changed.mock.calls, large.lackingIn('a')?.name, large.isDue(second!)]).toEqual([[['a']], 'second', false]);
  expect(['first', 'third'].map((name) => large.lackingIn('a', name))).toEqual([undefined, third]);
  remove('a/first');
  remove('a/third');
  expect([large.isDue(second!), large.isDue(third!)]).toEqual([true, false]);
  put('a', 'second', 700 * KB);
  expect([changed.mock.calls.length, large.lackingIn('a'), large.isDue(second!)]).toEqual([2, undefined, false]);
});

it('never holds more than the allowance and each namespace’s least, and has all of it again when they are gone', async () => {
  const step = fc.tuple(fc.constantFrom('a', 'b', 'c'), fc.nat(9), fc.option(fc.nat(3 * MB)));
  const property = fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
    const { put, remove, held, large } = copyWith(8 * MB);
    for (const [namespace, number, size] of steps) {
      if (size === null) remove(`${namespace}/${number}`);
      else put(namespace, String(number), size);
      expect([...held.values()].reduce((sum, object) => sum + excessOf(object), 0)).toBeLessThanOrEqual((8 + 3) * MB + held.size * 16 * KB);
    }
    for (const key of large.keys()) remove(key);
    expect([put('a', 'last', 4 * MB), put('a', 'beyond', 200 * KB)]).toEqual([true, false]);
  });
  await fc.assert(property, { numRuns: 40 });
});
