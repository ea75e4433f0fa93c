// A policy that is renamed is in force under one name or the other.
import { expect, it, onTestFinished, vi } from 'vitest';
import { FINALIZER } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import { aPolicySet } from '../../policy/testing/builders.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import type { PolicyObject } from './gather.js';
import { policyObjectKind } from './policyObjectKind.js';

type What = 'BisoPolicy' | 'PolicyException' | 'Red' | 'Yellow' | 'Green';

/** With the status that the API server gives a new one. */
function objectOf(what: What, name: string, more: object = {}): PolicyObject {
  const rule = sample('TrafficRule');
  const object = what === 'BisoPolicy' || what === 'PolicyException' ? sample(what) : { ...rule, spec: { ...rule.spec, light: what } };
  return { ...object, metadata: { name, uid: name, generation: 1, finalizers: [FINALIZER], ...more }, status: { observedGeneration: 0 } };
}

function start(deleted: What = 'BisoPolicy', applied = deleted) {
  const [old, next] = [objectOf(deleted, 'old', { deletionTimestamp: 'now' }), objectOf(applied, 'new')];
  const policies = { member: async () => ({ member: { uid: 'old', generation: 1 }, policyHeight: 7 }) } as unknown as PolicySetReader;
  const reconciled = policyObjectKind(old.kind, { chainId: 'enc-test', policies, now: () => 0, policySet: aPolicySet }, () => [old, next]);
  const planned = async () => reconciled.plan(await reconciled.gather(old, () => undefined));
  return { next, planned, isRemoved: async () => (await planned()).steps.length > 0 };
}

it.each<[What, What]>([['BisoPolicy', 'BisoPolicy'], ['BisoPolicy', 'Red'], ['Red', 'Red'], ['Red', 'BisoPolicy'], ['Yellow', 'Yellow'], ['Yellow', 'Red'], ['Green', 'Green'], ['Green', 'Yellow']])('%s, deleted, stays until the ledger has answered %s, which came with it', async (deleted, applied) => {
  const { next, planned, isRemoved } = start(deleted, applied);
  expect(await planned()).toEqual({ steps: [], why: `it stays in force until the ledger has answered ${next.kind} new`, againMs: 250 });
  next.status = { observedGeneration: 1 };
  expect(await isRemoved()).toBe(true);
});

it('but not for more than a minute', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { isRemoved } = start();
  await isRemoved();
  vi.advanceTimersByTime(59_000);
  expect(await isRemoved()).toBe(false);
  vi.advanceTimersByTime(1_000);
  expect(await isRemoved()).toBe(true);
});

it('nor for one that is deleted too', async () => {
  const { next, isRemoved } = start();
  next.metadata.deletionTimestamp = 'now';
  expect(await isRemoved()).toBe(true);
});

it.each(['Green', 'Yellow'] as const)('a %s rule waits for no edit', async (light) => {
  const { next, isRemoved } = start(light);
  [next.metadata.generation, next.status] = [2, { observedGeneration: 1 }];
  expect(await isRemoved()).toBe(true);
});

it('none waits for edits that came after it', async () => {
  const { next, isRemoved } = start();
  expect(await isRemoved()).toBe(false);
  [next.metadata.generation, next.status] = [2, { observedGeneration: 1 }];
  expect(await isRemoved()).toBe(true);
});

it.each<[What, What]>([['PolicyException', 'BisoPolicy'], ['Green', 'Red'], ['Green', 'BisoPolicy']])('%s is taken back at once, though %s is pending', async (deleted, applied) => {
  expect(await start(deleted, applied).isRemoved()).toBe(true);
});
