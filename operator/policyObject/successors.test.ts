// A policy that is renamed is in force under one name or the other.
import { expect, it, onTestFinished, vi } from 'vitest';
import { FINALIZER } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import { aPolicySet } from '../../policy/testing/builders.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import type { PolicyObject } from './gather.js';
import { policyObjectKind } from './policyObjectKind.js';

function start(kind: PolicyObject['kind'] = 'BisoPolicy') {
  const objectOf = (name: string, more: object = {}) => ({ ...sample(kind), metadata: { name, uid: name, generation: 1, finalizers: [FINALIZER], ...more } }) as PolicyObject;
  const [old, next] = [objectOf('old', { deletionTimestamp: 'now' }), objectOf('new')];
  const policies = { member: async () => ({ member: { uid: 'old', generation: 1 }, policyHeight: 7 }) } as unknown as PolicySetReader;
  const reconciled = policyObjectKind(kind, { policies, now: () => 0, policySet: aPolicySet }, () => [old, next]);
  const planned = async () => reconciled.plan(await reconciled.gather(old, () => undefined));
  return { next, planned, isRemoved: async () => (await planned()).steps.length > 0 };
}

it.each(['BisoPolicy', 'TrafficRule'] as const)('a %s that is deleted stays until the ledger has answered one that came with it', async (kind) => {
  const { next, planned, isRemoved } = start(kind);
  expect(await planned()).toEqual({ steps: [], why: `it stays in force until the ledger has answered ${kind} new`, againMs: 1_000 });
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

it('an exception is taken back at once', async () => {
  expect(await start('PolicyException').isRemoved()).toBe(true);
});
