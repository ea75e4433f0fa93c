// A refusal stands only while the ledger would answer the same.
import { expect, it } from 'vitest';
import { GENERATION_OFFSET } from '../../api/labels.js';
import { RefusalMemory } from './refusalMemory.js';

it.each<[string, { metadata?: object; policyHeight?: number; afterMs?: number }, boolean]>([
  ['stands while nothing has changed', { afterMs: 999 }, true],
  ['is not of a corrected spec', { metadata: { generation: 2 } }, false],
  ['is not of a generation with an offset', { metadata: { annotations: { [GENERATION_OFFSET]: '5' } } }, false],
  ['ends with the policy set', { policyHeight: 8 }, false],
  ['ends with its time', { afterMs: 1_000 }, false],
])('a refusal %s', (_what, { metadata, policyHeight = 7, afterMs = 0 }, stands) => {
  let now = 0;
  const memory = new RefusalMemory(1_000, () => now);
  memory.remember('p', { uid: 'u', generation: 1, policyHeight: 7, code: 'PolicySetFull', reason: 'no room' });
  now += afterMs;
  expect(memory.standing('p', { name: 'p', uid: 'u', generation: 1, ...metadata }, policyHeight) !== undefined).toBe(stands);
});
