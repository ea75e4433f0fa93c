import { expect, it } from 'vitest';
import { testRequest } from '../testing/samples.js';
import { sizeGuards } from './podSize.js';

const refuses = (spec: object, before?: object) => sizeGuards(testRequest({ object: { spec: { ...spec } }, oldObject: before ? { spec: { ...before } } : null }), { operatorUser: 'operator' }).length > 0;

it('weighs a pod as it is stored, where that is more than its JSON', () => {
  expect([1, -1].map((code) => refuses({ values: Array(100_000).fill(code) }))).toEqual([false, true]);
  expect(['subPath', 'mountPath'].map((name) => refuses({ [name]: 'x'.repeat(600_000) }))).toEqual([false, true]);
});

it('lets one that is too large already trade nothing short in JSON for more that is stored', () => {
  const before = { text: '\u0001'.repeat(200_000) };
  expect([refuses({ text: '\u0001'.repeat(190_000) }, before), refuses({ text: 'x'.repeat(1_100_000) }, before)]).toEqual([false, true]);
});
