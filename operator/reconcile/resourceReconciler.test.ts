// What becomes of an object that the ledger refuses: nothing else may call for another pass.
import { expect, it, vi } from 'vitest';
import type { BisoPolicy, Workload } from '../../api/index.js';
import { FINALIZER, RUNTIME_LABELS } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import { aPolicySet } from '../../policy/testing/builders.js';
import type { Journal } from '../journal/journal.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import { RefusalMemory } from '../ledger/refusalMemory.js';
import { policyObjectKind } from '../policyObject/policyObjectKind.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import { describeError } from '../../kube/describeError.js';
import type { Informer } from '../../kube/informer.js';
import { KubeError } from '../../kube/kubeError.js';
import { journalTelling } from '../testing/journalTelling.js';
import type { SeenWorkload, WorkloadSources } from '../workload/gather.js';
import { workloadKind } from '../workload/workloadKind.js';
import type { Hands } from './carryOut.js';
import type { Plan } from './plan.js';
import { REFUSAL_STANDS_MS } from './registration.js';
import { ResourceReconciler } from './resourceReconciler.js';

/** Held already, as of a later generation: no finalizer is added, whose change would call for another pass. */
function stand() {
  const object = sample('BisoPolicy');
  Object.assign(object.metadata, { uid: 'u', generation: 1, finalizers: [FINALIZER] });
  const send = vi.fn(async (type: string) => ({ outcome: type === 'policy.put' ? 'refused' : 'applied', code: 'PolicySetFull', reason: 'no room', transactionId: 't', height: 1 }));
  const policies = { member: async () => ({ member: undefined, policyHeight: 7 }) } as unknown as PolicySetReader;
  const patch = async (_path: string, _type: string, { status }: Partial<BisoPolicy>) => Object.assign(object, { status: { ...object.status, ...status } });
  const hands = { api: { patch }, chain: { send } } as unknown as Hands;
  const informer = { get: () => object } as unknown as Informer<BisoPolicy>;
  const reconciler = new ResourceReconciler(policyObjectKind<BisoPolicy>('BisoPolicy', { policies, now: () => 0, policySet: aPolicySet }), informer, { ...hands, journal: journalTelling(() => send('reconcile.report')) }, new RefusalMemory(REFUSAL_STANDS_MS), { record: async () => undefined } as unknown as EventRecorder);
  return { object, reconciler, send, api: hands.api, puts: () => send.mock.calls.filter(([type]) => type === 'policy.put').length };
}

it('is sent again after a while, though no policy changes', async () => {
  const { reconciler } = stand();
  expect(await reconciler.reconcile('p')).toEqual({ receiptId: 't', againMs: REFUSAL_STANDS_MS });
});

it('does not speak of another one of its name that was made since', async () => {
  const { object, reconciler, puts } = stand();
  await reconciler.reconcile('p');
  await reconciler.reconcile('p');
  expect(puts()).toBe(1);
  object.metadata.uid = 'another';
  await reconciler.reconcile('p');
  expect(puts()).toBe(2);
});

it('is removed once, though the watch has it still; and is sent again when a backup brings it back', async () => {
  const { object, reconciler, send } = stand();
  object.metadata.deletionTimestamp = 'now';
  await reconciler.reconcile('p');
  await reconciler.reconcile('p');
  delete object.metadata.deletionTimestamp;
  await reconciler.reconcile('p');
  expect(send.mock.calls.map(([type]) => type)).toEqual(['policy.remove', 'reconcile.report', 'policy.put', 'reconcile.report']);
});

it('is stalled while the API server refuses its generation, and no longer once a pass has ended', async () => {
  const { object, reconciler } = stand();
  const types = () => object.status?.conditions?.filter(({ status }) => status === 'True').map(({ type }) => type);
  await reconciler.showFailure('p', { code: 'Unreachable', message: 'later' }, 1);
  expect([object.status?.observedGeneration, types()]).toEqual([undefined, []]);
  await reconciler.showFailure('p', { code: 'Invalid', message: 'no such field' }, 2);
  expect([object.status?.observedGeneration, types()]).toEqual([1, ['Stalled']]);
  await reconciler.reconcile('p');
  expect(object.status?.conditions?.map(({ type }) => type)).not.toContain('Stalled');
  await reconciler.showFailure('p', { code: 'Invalid', message: 'at a later step' }, 1);
  expect(types()).toEqual(['Stalled']);
});

it('does not say of a generation what failed with the one before', async () => {
  const { object, reconciler, send } = stand();
  await reconciler.reconcile('p');
  const [status, sent] = [object.status, send.mock.calls.length];
  object.metadata.generation = 2;
  await reconciler.showFailure('p', { code: 'Invalid', message: 'no such field' }, 1);
  expect([object.status, send.mock.calls.length]).toEqual([status, sent]);
});

it("shows the API server's words in the status, and leaves what they quote out of the receipt", async () => {
  const { object, reconciler, send } = stand();
  const error = new KubeError('Invalid', 422, 'spec.template.spec.containers[0].env[0].name: Invalid value: "DB_PASSWORD=hunter2"');
  await reconciler.showFailure('p', describeError(error), 1);
  expect(JSON.stringify(object.status)).toContain('hunter2');
  expect(send.mock.calls).toMatchObject([['reconcile.report', { reason: 'Invalid: the API server did not do what was asked about spec.template.spec.containers[0].env[0].name' }]]);
});

it('a Workload without ready pods says in its status why a pass failed, and one with others where they are', async () => {
  const object = sample('Workload');
  Object.assign(object.metadata, { uid: 'u', generation: 1 });
  const written: { status: object }[] = [];
  const patch = async (_path: string, _type: string, body: { status: object }) => (written.push(body), { ...object, ...body });
  const hands = { api: { patch }, chain: { send: async () => ({ transactionId: 't', height: 1 }) } } as unknown as Hands;
  const reconciler = new ResourceReconciler(workloadKind({} as WorkloadSources), { get: () => object } as unknown as Informer<Workload>, { ...hands, journal: journalTelling() }, new RefusalMemory(REFUSAL_STANDS_MS), { record: async () => undefined } as unknown as EventRecorder);
  const error = { code: 'UnknownField', message: 'spec.template.spec.nodeSelecter: there is no such field' };
  await reconciler.showFailure('w', error, 1);
  expect(written.at(-1)!.status).toMatchObject({ state: 'Pending', message: error.message });
  object.metadata.uid = 'another';
  object.status = { state: 'Running', observedGeneration: 1, readyReplicas: 1, message: 'placed by consensus', conditions: [{ type: 'Ready', status: 'True', reason: 'Running', message: '', lastTransitionTime: '' }] };
  await reconciler.showFailure('w', error, 1);
  expect(Object.keys(written.at(-1)!.status)).toEqual(['conditions']);
  await reconciler.showFailure('w', { code: 'Invalid', message: `${'x'.repeat(40_000)}; the cure` }, 1);
  expect(JSON.stringify(written.at(-1)!.status)).toMatch(/"message":"x{600,700}…x{200,250}; the cure"/);
});

it.each(['True', 'False'] as const)('a Workload whose Deployment cannot be written says that it is Red and its pod cut off, after Ready was %s', async (ready) => {
  const object = sample('Workload');
  Object.assign(object.metadata, { uid: 'u', generation: 1 });
  object.status = { state: 'Running', light: 'Green', observedGeneration: 1, readyReplicas: 1, conditions: [{ type: 'Ready', status: ready, reason: 'Running', message: '', lastTransitionTime: '' }] };
  const seen = { object, preview: { light: 'Red' }, pods: [{ metadata: { name: 'w-1', labels: { [RUNTIME_LABELS.cut]: 'true' } } }] } as unknown as SeenWorkload;
  const kind = { ...workloadKind({} as WorkloadSources), gather: async () => seen, plan: () => ({ steps: [{ do: 'apply' }], why: '' }) as Plan };
  const patch = vi.fn(async () => object);
  const error = new KubeError('Invalid', 422, 'spec.selector: field is immutable');
  const hands = { api: { patch }, chain: { send: async () => ({}) }, journal: { during: () => Promise.reject(error) } } as unknown as Hands & { journal: Journal };
  const reconciler = new ResourceReconciler(kind, { get: () => object } as unknown as Informer<Workload>, hands, new RefusalMemory(REFUSAL_STANDS_MS), { record: async () => undefined } as unknown as EventRecorder);
  await expect(reconciler.reconcile('w')).rejects.toBe(error);
  await reconciler.showFailure('w', describeError(error), 1);
  expect((patch.mock.lastCall as unknown[])[2]).toMatchObject({ status: { light: 'Red', conditions: expect.arrayContaining([expect.objectContaining({ type: 'Ready', status: 'False', reason: 'CutOff' })]) as object } });
});

it('has one receipt of its release, however often its finalizer cannot be taken off', async () => {
  const { object, reconciler, send, api } = stand();
  object.metadata.deletionTimestamp = '2026-06-01T12:00:00Z';
  send.mockResolvedValue({ outcome: 'applied', code: 'Unchanged', reason: '', transactionId: 't', height: 1 });
  vi.spyOn(api, 'patch').mockRejectedValue(new KubeError('ServiceUnavailable', 503, 'later'));
  for (let times = 0; times < 3; times++) await expect(reconciler.reconcile('p')).rejects.toThrow('later');
  expect(send.mock.calls.map(([type]) => type)).toEqual(['policy.remove', 'reconcile.report']);
});
