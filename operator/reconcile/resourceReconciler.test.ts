// What becomes of an object that the ledger refuses, for which nothing else may call for another pass; and what passes and failures leave behind.
import { describe, expect, it, vi } from 'vitest';
import type { BisoPolicy, Workload } from '../../api/index.js';
import { FINALIZER, GENERATION_OFFSET, RUNTIME_LABELS } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import { payloadShapes } from '../../chain/ledger/payloadShapes.js';
import { aPolicySet } from '../../policy/testing/builders.js';
import type { Report } from '../journal/deed.js';
import type { Journal } from '../journal/journal.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import { RefusalMemory } from '../ledger/refusalMemory.js';
import type { SeenPolicyObject } from '../policyObject/gather.js';
import { policyObjectKind } from '../policyObject/policyObjectKind.js';
import type { EventInput, EventRecorder } from '../runtime/eventRecorder.js';
import { describeError } from '../../kube/describeError.js';
import type { Informer } from '../../kube/informer.js';
import { KubeError } from '../../kube/kubeError.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import { journalTelling } from '../testing/journalTelling.js';
import type { SeenWorkload, WorkloadSources } from '../workload/gather.js';
import { workloadKind } from '../workload/workloadKind.js';
import type { Hands } from './carryOut.js';
import { quiet, transaction, type Plan } from './plan.js';
import { REFUSAL_STANDS_MS } from './registration.js';
import { ResourceReconciler, type ResourceKind } from './resourceReconciler.js';

/** Held already, as of a later generation: no finalizer is added, whose change would call for another pass. */
function stand(otherwise: Partial<ResourceKind<BisoPolicy, SeenPolicyObject<BisoPolicy>>> = {}) {
  const object = sample('BisoPolicy');
  Object.assign(object.metadata, { uid: 'u', generation: 1, finalizers: [FINALIZER] });
  const send = vi.fn(async (type: string) => ({ outcome: type === 'policy.put' ? 'refused' : 'applied', code: 'PolicySetFull', reason: 'no room', transactionId: 't', height: 1 }));
  const policies = { member: async () => ({ member: undefined, policyHeight: 7 }) } as unknown as PolicySetReader;
  const patch = async (_path: string, _type: string, { status }: Partial<BisoPolicy>) => Object.assign(object, { status: { ...object.status, ...status } });
  const hands = { api: { patch }, chain: { send } } as unknown as Hands;
  const informer = { get: () => object } as unknown as Informer<BisoPolicy>;
  const kind = { ...policyObjectKind<BisoPolicy>('BisoPolicy', { chainId: 'enc-test', policies, now: () => 0, policySet: aPolicySet }, () => []), ...otherwise };
  const [reports, events]: [Report[], EventInput[]] = [[], []];
  const journal = journalTelling((report) => (reports.push(report), send('reconcile.report')));
  const reconciler = new ResourceReconciler(kind, informer, { ...hands, journal }, new RefusalMemory(REFUSAL_STANDS_MS), { record: async (_: object, event: EventInput) => events.push(event) } as unknown as EventRecorder);
  return { object, reconciler, send, policies, journal, reports, events, api: hands.api, puts: () => send.mock.calls.filter(([type]) => type === 'policy.put').length };
}

it('is sent again after a while, though no policy changes', async () => {
  const { reconciler } = stand();
  expect(await reconciler.reconcile('p')).toEqual({ receiptId: 't', againMs: REFUSAL_STANDS_MS });
});

it('is sent again at once where a policy changed while it waited for the ledger', async () => {
  const { reconciler, policies } = stand();
  vi.spyOn(policies, 'member').mockResolvedValueOnce({ member: undefined, policyHeight: 6 });
  expect(await reconciler.reconcile('p')).toMatchObject({ againMs: 0 });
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

it('has one receipt of its release, also where the finalizer of another holds it', async () => {
  const { object, reconciler, reports } = stand();
  Object.assign(object.metadata, { deletionTimestamp: 'now', finalizers: [FINALIZER, 'example.org/other'] });
  await reconciler.reconcile('p');
  object.metadata.finalizers = ['example.org/other'];
  await reconciler.reconcile('p');
  expect(reports).toMatchObject([{ reason: 'released' }]);
  expect(object.status).toMatchObject({ observedGeneration: 1, latestReceipt: { id: 't' } });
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

const answer = (code: string, height = 1) => ({ outcome: 'applied', code, reason: 'so it is', transactionId: `t${height}`, height });

it('is removed again where its release got no receipt, and is held until it has one', async () => {
  const { object, reconciler, send, api } = stand();
  object.metadata.deletionTimestamp = 'now';
  const patch = vi.spyOn(api, 'patch');
  send.mockResolvedValueOnce(answer('Removed')).mockRejectedValueOnce(new Error('no block came'));
  await expect(reconciler.reconcile('p')).rejects.toThrow('no block came');
  expect(patch).not.toHaveBeenCalled();
  await reconciler.reconcile('p');
  expect(send.mock.calls.map(([type]) => type)).toEqual(['policy.remove', 'reconcile.report', 'policy.remove', 'reconcile.report']);
});

it('loses its finalizer at a later try, and gets no status then', async () => {
  const { object, reconciler, api } = stand();
  object.metadata.deletionTimestamp = 'now';
  const patch = vi.spyOn(api, 'patch').mockRejectedValueOnce(new KubeError('Conflict', 409, 'it has changed'));
  await expect(reconciler.reconcile('p')).rejects.toThrow('it has changed');
  await reconciler.reconcile('p');
  expect(patch.mock.calls.slice(1).map(([, , body]) => body)).toMatchObject([{ metadata: { finalizers: [] } }]);
});

it('is told of in a failed receipt and a warning, also when its generation has had a receipt', async () => {
  const { object, reconciler, reports, events } = stand();
  object.status = { observedGeneration: 1 };
  await reconciler.reconcile('p');
  expect(reports).toMatchObject([{ outcome: 'failed', reason: 'PolicySetFull: no room' }]);
  expect(events).toMatchObject([{ type: 'Warning', reason: 'PolicySetFull', note: 'no room (receipt t, height 1)' }]);
});

it('is not sent again at once with an offset to its generation, either', async () => {
  const { object, reconciler, puts } = stand();
  object.metadata.annotations = { [GENERATION_OFFSET]: '5' };
  await reconciler.reconcile('p');
  await reconciler.reconcile('p');
  expect(puts()).toBe(1);
});

it.each<[string, Partial<BisoPolicy['metadata']>, boolean]>([
  ['its own status', {}, false],
  ['an edit', { generation: 2 }, true],
  ['an offset to its generation', { annotations: { [GENERATION_OFFSET]: '5' } }, true],
  ['its deletion', { deletionTimestamp: 'now' }, true],
  ['the loss of its finalizer', { finalizers: [] }, true],
])('whether %s calls for a pass', (_, changed, calls) => {
  const { object, reconciler } = stand();
  expect(reconciler.callsForPass(object, { ...object, metadata: { ...object.metadata, ...changed }, status: { state: 'Active' } })).toBe(calls);
});

it('a status that somebody else has written calls for a pass, which puts it right', async () => {
  const { object, reconciler } = stand();
  await reconciler.reconcile('p');
  const old = { ...object };
  object.status = { ...object.status, state: 'Active' };
  expect(reconciler.callsForPass(old, object)).toBe(true);
  await reconciler.reconcile('p');
  expect(object.status.state).toBe('Refused');
});

describe('a pass', () => {
  const AGAIN_MS = 1_234;
  const sending = (): Plan => ({ steps: [transaction('policy.remove', { name: 'p', uid: 'u' })], why: '', againMs: AGAIN_MS });
  const child = { metadata: { name: 'web', namespace: 'payments', uid: 'c', generation: 1 } };
  const applying = (): Plan => ({ steps: [{ do: 'apply', resource: RESOURCES.Job, object: child, live: undefined }], why: '' });

  it('with nothing to do has one receipt for a generation, though the watch is behind', async () => {
    const { reconciler, api } = stand({ plan: () => quiet('as it is', AGAIN_MS) });
    vi.spyOn(api, 'patch').mockResolvedValue({});
    expect([await reconciler.reconcile('p'), await reconciler.reconcile('p')]).toEqual([{ receiptId: 't', againMs: AGAIN_MS }, { quiet: 'as it is', againMs: AGAIN_MS }]);
  });

  it('that changes nothing leaves the receipt of a former leader', async () => {
    const { object, reconciler, send } = stand({ plan: sending });
    object.status = { observedGeneration: 1, latestReceipt: { id: 'former', height: 1 } };
    send.mockResolvedValue(answer('Unchanged'));
    expect(await reconciler.reconcile('p')).toEqual({ quiet: 'everything was as wanted', againMs: AGAIN_MS });
    expect(object.status.latestReceipt?.id).toBe('former');
  });

  it('keeps since when an object is stalled', async () => {
    const condition = { type: 'Stalled', status: 'True', reason: 'Slashed', message: '' } as const;
    const { object, reconciler } = stand({ status: () => ({ conditions: [condition] }) });
    object.status = { conditions: [{ ...condition, lastTransitionTime: 'then' }] };
    await reconciler.reconcile('p');
    expect(object.status.conditions).toContainEqual(expect.objectContaining({ type: 'Stalled', lastTransitionTime: 'then' }));
  });

  it('has no event of what the ledger had already', async () => {
    const { reconciler, send, events } = stand();
    send.mockResolvedValue(answer('Unchanged'));
    expect([await reconciler.reconcile('p'), events]).toEqual([{ receiptId: 't1' }, []]);
  });

  it('that changes something has a receipt and an event, and its status is of a state that has the change', async () => {
    const { object, reconciler, send, policies, events } = stand({ plan: sending });
    object.status = { observedGeneration: 1, latestReceipt: { id: 'former', height: 1 } };
    const member = vi.spyOn(policies, 'member');
    send.mockResolvedValueOnce(answer('Removed', 8)).mockResolvedValueOnce(answer('Reported', 9));
    await reconciler.reconcile('p');
    expect(member).toHaveBeenLastCalledWith('BisoPolicy', object.metadata.name, 8);
    expect([object.status.latestReceipt?.id, events]).toMatchObject(['t9', [{ type: 'Normal', reason: 'Removed' }]]);
  });

  it.each([[4, 't5'], [6, 'vote']])('at height 5, of an object with a vote at height %i, shows receipt %s', async (height, id) => {
    const { object, reconciler, send } = stand({ latestReceipt: () => ({ id: 'vote', height }) });
    send.mockResolvedValue(answer('Unchanged', 5));
    await reconciler.reconcile('p');
    expect(object.status?.latestReceipt?.id).toBe(id);
  });

  it('does not tell of a child again that the watch has yet to bring', async () => {
    const { reconciler, api, reports } = stand({ plan: applying });
    vi.spyOn(api, 'patch').mockResolvedValue(child);
    await reconciler.reconcile('p');
    await reconciler.reconcile('p');
    expect(reports.map(({ actions }) => actions)).toEqual([['created Job web']]);
  });

  it('touches no child before the journal has that, for the next leader to tell of', async () => {
    const { reconciler, api, journal } = stand({ plan: applying });
    const [patch, write] = [vi.spyOn(api, 'patch'), vi.fn(() => Promise.reject(new Error('it dies here')))];
    vi.spyOn(journal, 'during').mockImplementation((pass) => pass({ write, tell: vi.fn() }));
    await expect(reconciler.reconcile('p')).rejects.toThrow('it dies here');
    expect([write.mock.calls, patch.mock.calls]).toMatchObject([[[{ action: 'created Job web' }]], []]);
  });

  it('has a receipt that the ledger takes, however long the reason of a refusal is', async () => {
    const { reconciler, send, reports } = stand();
    send.mockResolvedValueOnce({ ...answer('Invalid'), outcome: 'refused', reason: 'ü'.repeat(5_000) });
    await reconciler.reconcile('p');
    expect(() => payloadShapes['reconcile.report'](reports[0], 'payload')).not.toThrow();
  });
});

describe('a failure', () => {
  it('that is a conflict is shown from the third on', async () => {
    const { reconciler, events } = stand();
    for (const failures of [1, 2, 3]) await reconciler.showFailure('p', { code: 'Conflict', message: `try ${failures}` }, failures);
    expect(events).toMatchObject([{ type: 'Warning', reason: 'Conflict', note: 'try 3' }]);
  });

  it('has one receipt for each generation and code, and none while the chain is away', async () => {
    const { object, reconciler, send } = stand();
    for (const [generation, code] of [[1, 'Timeout'], [1, 'Invalid'], [1, 'Invalid'], [1, 'Forbidden'], [2, 'Forbidden']] as const) {
      object.metadata.generation = generation;
      await reconciler.showFailure('p', { code, message: 'no' }, 1);
    }
    expect(send.mock.calls).toMatchObject([[1, 'Invalid: no'], [1, 'Forbidden: no'], [2, 'Forbidden: no']].map(([generation, reason]) => ['reconcile.report', { generation, reason }]));
  });

  it('stalls an edit of what was ready before it', async () => {
    const { object, reconciler } = stand();
    object.status = { observedGeneration: 1, conditions: [{ type: 'Ready', status: 'True', reason: 'Active', message: '', lastTransitionTime: '' }] };
    object.metadata.generation = 2;
    await reconciler.showFailure('p', { code: 'Invalid', message: 'no such field' }, 1);
    expect(object.status.conditions).toContainEqual(expect.objectContaining({ type: 'Stalled', status: 'True' }));
  });

  it('does not stall what is ready in that generation', async () => {
    const { object, reconciler } = stand({ status: () => ({ conditions: [{ type: 'Ready', status: 'True', reason: 'Active', message: '' }] }) });
    await reconciler.reconcile('p');
    await reconciler.showFailure('p', { code: 'Invalid', message: 'no such field' }, 1);
    expect(object.status?.conditions?.map(({ type }) => type)).not.toContain('Stalled');
  });

  it('to read does not repeat what was urgent in the pass before', async () => {
    const { object, reconciler, send, policies } = stand({ urgent: () => ({ conditions: [{ type: 'Ready', status: 'False', reason: 'CutOff', message: '' }] }) });
    send.mockRejectedValueOnce(new Error('no block came'));
    await expect(reconciler.reconcile('p')).rejects.toThrow('no block came');
    vi.spyOn(policies, 'member').mockRejectedValue(new Error('later'));
    await expect(reconciler.reconcile('p')).rejects.toThrow('later');
    await reconciler.showFailure('p', { code: 'Unreachable', message: 'later' }, 2);
    expect(object.status?.conditions?.map(({ type }) => type)).toEqual(['Synced']);
  });

  it('does not put back a status that the watch still has', async () => {
    const { object, reconciler } = stand();
    await reconciler.reconcile('p');
    object.status = { state: 'Pending' };
    await reconciler.showFailure('p', { code: 'Unreachable', message: 'later' }, 1);
    expect(object.status.state).toBe('Refused');
  });
});
