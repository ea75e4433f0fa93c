// Whoever looks after a pod is told what was done to it, whatever becomes of the receipt.
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { LABELS, RUNTIME_LABELS } from '../../api/labels.js';
import { ChainError } from '../../chain/client/chainError.js';
import { payloadShapes } from '../../chain/ledger/payloadShapes.js';
import { KubeError } from '../../kube/kubeError.js';
import { aCluster, aNode, aPolicySet, euOnly, NOON, someFacts } from '../../policy/testing/builders.js';
import { outlineOf } from '../podCopy.js';
import { createMetrics } from '../runtime/metrics.js';
import type { Pod } from '../../kube/kubeObject.js';
import { journalTelling, type Tell } from '../testing/journalTelling.js';
import { MOVED_WITHIN_MS, SINCE_ANNOTATION } from './decide.js';
import { EnforcementReconciler, type EnforcementSources } from './enforcementReconciler.js';
import { RunningPods } from './runningPods.js';

const taken: Tell = async () => ({ transactionId: 'r' });

/** A pod that was admitted with image app:1. */
function stand(image: string, tell: Tell, more: object = {}) {
  const labels = { [LABELS.enforced]: 'true' };
  const pod = { metadata: { name: 'p', namespace: 'payments', uid: 'u' }, spec: { nodeName: 'eu-1', containers: [{ name: 'main', image }] }, status: { phase: 'Running' } } as unknown as Pod;
  const running = new RunningPods();
  running.put(pod);
  const record = vi.fn(async () => undefined);
  const sources = {
    client: { policySet: () => aPolicySet({ clusters: [aCluster('eu-cluster')] }) },
    journal: journalTelling(tell),
    api: { delete: async () => undefined },
    events: { record },
    metrics: createMetrics(),
    running,
    admissions: { of: async () => someFacts() },
    decisions: { nodeOf: async () => 'eu-1' },
    regions: { of: async () => 'EU' },
    node: () => undefined,
    namespaceLabels: () => labels,
    networkPoliciesOf: () => [],
    isKeptOpen: () => false,
    cutOff: (_namespace: string, label: () => Promise<boolean>) => label(),
    found: () => undefined,
    now: () => Date.now(),
    ...more,
  };
  const reconciler = new EnforcementReconciler(sources as unknown as EnforcementSources);
  return { pod, running, record, reconciler, pass: () => reconciler.reconcile('u') };
}

it('while the chain stands still, too', async () => {
  const { pod, running, record, pass } = stand('another', () => Promise.reject(new ChainError('Timeout', 'no block came')));
  await expect(pass()).rejects.toThrow('no block came');
  expect(record).toHaveBeenCalledWith(pod, expect.objectContaining({ reason: 'Stopped', note: expect.stringMatching(/^removed pod p from eu-1: .*it runs another, but was admitted with/) as string }));
  expect(running.judged('u')?.action).toEqual({ did: 'Stopped' });
});

it.each<[string, () => Promise<object>, number]>([
  ['that it is in has left enforcement', async () => ({ metadata: { uid: 'u' } }), 1],
  ['of that name is left alone where the pod is gone', () => Promise.reject(new KubeError('NotFound', 404, 'gone')), 0],
  ['of that name is left alone where the pod is another', async () => ({ metadata: { uid: 'other' } }), 0],
])('by a pod’s admission, the namespace %s', async (_, get, told) => {
  const admittedIn = vi.fn();
  const facts = someFacts({ namespace: { name: 'payments', labels: { [LABELS.enforced]: 'true' } } });
  await stand('app:1', taken, { namespaceLabels: () => ({}), admissions: { known: () => facts }, api: { get }, admittedIn }).pass();
  expect(admittedIn).toHaveBeenCalledTimes(told);
});

it.each([['is removed', { [LABELS.enforced]: 'true' }, 1], ['stays where only the watch has its namespace as enforced', {}, 0]])('a pod without a certificate %s', async (_, labels, removals) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const api = { get: async () => ({ items: [{ metadata: { labels } }] }), delete: vi.fn(async () => undefined) };
  const { pass } = stand('app:1', taken, { admissions: { of: async () => undefined }, api });
  await pass();
  vi.advanceTimersByTime(5_000);
  await pass();
  expect(api.delete).toHaveBeenCalledTimes(removals);
});

it('a Job is told that its pod was disrupted before that is removed, for its podFailurePolicy', async () => {
  const done: unknown[] = [];
  const api = { patch: async (_path: string, _type: string, { status }: Pod) => done.push(status?.conditions), delete: async (_path: string, options: object) => done.push(options) };
  const { pod, pass } = stand('another', taken, { api });
  pod.metadata.ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'batch', uid: 'j', controller: true }];
  await pass();
  // Once, though the watch tells of that before it tells of the removal.
  pod.metadata.resourceVersion = '2';
  await pass();
  expect(done).toMatchObject([[{ type: 'DisruptionTarget', status: 'True' }], { gracePeriodSeconds: 30 }]);
});

it('a pod of which only an outline is known is removed, for it cannot be judged', async () => {
  const { pod, running, record, pass } = stand('app:1', taken);
  running.put(outlineOf(pod));
  await pass();
  expect(record).toHaveBeenCalledWith(expect.anything(), expect.objectContaining({ reason: 'Stopped', note: expect.stringContaining('Pod payments/p is left aside') as string }));
});

it('and there is a receipt whatever an image is called', async () => {
  const tell = vi.fn(async (payload: object) => (payloadShapes['reconcile.report'](payload, 'payload'), { transactionId: 'r' }));
  const { pass } = stand('ü'.repeat(2_000), tell);
  expect(await pass()).toEqual({ receiptId: 'r' });
});

it('its node is read where only the EncCluster asks for it', async () => {
  const { spec, ...cluster } = aCluster('eu-cluster');
  const attestation = { classifications: ['Restricted' as const], pcrs: [], keys: [], maxAgeSeconds: 60 };
  const { pass, record } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ clusters: [{ ...cluster, spec: { ...spec, attestation } }] }) },
    regions: { of: async () => 'EU', record: async () => aNode('eu-1') },
    api: { patch: async () => undefined },
  });
  await pass();
  expect(record).toHaveBeenCalledWith(expect.anything(), expect.objectContaining({ reason: 'ConnectionTerminated', note: expect.stringContaining('Restricted data runs on eu-1, a node without a TPM quote') as string }));
});

it('what is to be cut off is removed where no NetworkPolicy can be made, as for a quota', async () => {
  const removed = vi.fn(async () => undefined);
  const { pass, record } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [{ ...euOnly, spec: { ...euOnly.spec, violationAction: 'terminate_connection' } }] }) },
    regions: { of: async () => 'US' },
    api: { delete: removed },
    cutOff: () => Promise.reject(new KubeError('Forbidden', 403, 'exceeded quota: none, limited: count/networkpolicies.networking.k8s.io=0')),
    now: () => NOON,
  });
  expect(await pass()).toEqual({ receiptId: 'r' });
  expect(removed).toHaveBeenCalledTimes(1);
  expect(record).toHaveBeenCalledWith(expect.anything(), expect.objectContaining({ reason: 'Stopped', note: expect.stringMatching(/^removed pod p from eu-1, for it cannot be cut off: exceeded quota/) as string }));
});

it.each([
  ['is not removed where an API server that has just started refuses the operator', { cutOff: () => Promise.reject(new KubeError('Forbidden', 403, 'PATCH /apis: networkpolicies.networking.k8s.io "enc-cut" is forbidden: User "operator" cannot patch resource')) }, undefined],
  ['is removed where its cut is kept open', { isKeptOpen: () => true }, expect.stringContaining('for NetworkPolicy enc-cut was changed again and again') as string],
])('what is to be cut off %s', async (_, more, note) => {
  const removed = vi.fn(async () => undefined);
  const { pass, running, record } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [{ ...euOnly, spec: { ...euOnly.spec, violationAction: 'terminate_connection' } }] }) },
    regions: { of: async () => 'US' },
    api: { delete: removed },
    now: () => NOON,
    ...more,
  });
  await (note ? pass() : expect(pass()).rejects.toThrow('cannot patch'));
  expect([removed.mock.calls.length, record.mock.calls]).toEqual(note ? [1, [[running.get('u'), expect.objectContaining({ note })]]] : [0, []]);
});

it('what is too large to be cut off, or deleted, loses the label of its region and goes', async () => {
  const done: unknown[] = [];
  const full = () => Promise.reject(new KubeError('Http500', 500, 'PATCH /api: etcdserver: request is too large'));
  const { pass } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [{ ...euOnly, spec: { ...euOnly.spec, violationAction: 'terminate_connection' } }] }) },
    regions: { of: async () => 'US' },
    api: {
      patch: (_path: string, _type: string, { metadata: { labels } }: { metadata: { labels: object } }) => (Object.values(labels).includes(null) ? Promise.resolve(done.push(labels)) : full()),
      delete: () => (done.length === 0 ? full() : Promise.resolve(done.push('deleted'))),
    },
    now: () => NOON,
  });
  expect([await pass(), done]).toEqual([{ receiptId: 'r' }, [{ 'runtime.enc.metanode.io/region': null }, 'deleted']]);
});

it('what is to be moved is cut off where the API server does not let go of it, as for somebody’s webhook', async () => {
  const patched: object[] = [];
  const patch = (_path: string, _type: string, { metadata }: { metadata: { labels: object; ownerReferences?: object } }) =>
    metadata.ownerReferences ? Promise.reject(new KubeError('Forbidden', 403, 'admission webhook "theirs" denied the request')) : Promise.resolve(void patched.push(metadata.labels));
  const { pod, pass, record } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [euOnly] }) },
    regions: { of: async () => 'US' },
    api: { patch },
    now: () => NOON,
  });
  Object.assign(pod.metadata, { labels: { 'pod-template-hash': 'h' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs', controller: true }] });
  await pass();
  expect(patched).toEqual([{ 'runtime.enc.metanode.io/cut': 'true' }]);
  expect(record).toHaveBeenCalledWith(pod, expect.objectContaining({ reason: 'ConnectionTerminated' }));
  // Once: it is tried again, and each time would leave another receipt.
  Object.assign(pod.metadata, { resourceVersion: '2', labels: { ...pod.metadata.labels, ...patched[0] } });
  await expect(pass()).rejects.toThrow('denied the request');
});

it.each([
  ['is not cut off yet', {}],
  ['is cut off already', { [RUNTIME_LABELS.cut]: 'true' }],
])('a pod whose move is refused, and that %s, is removed where somebody’s NetworkPolicy opens the cut', async (_, labels) => {
  const patch = (_path: string, _type: string, { metadata }: { metadata: { ownerReferences?: object } }) => (metadata.ownerReferences ? Promise.reject(new KubeError('Invalid', 422, 'metadata.labels: "a b"')) : Promise.resolve());
  const { pod, pass, record } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [euOnly] }) },
    regions: { of: async () => 'US' },
    api: { patch, delete: async () => undefined },
    networkPoliciesOf: () => [{ metadata: { name: 'open' }, spec: { podSelector: {}, egress: [{}] } }],
    now: () => NOON,
  });
  Object.assign(pod.metadata, { labels: { 'pod-template-hash': 'h', ...labels }, ownerReferences: [{ apiVersion: 'x.example/v1', kind: 'ReplicaSet', name: 'x', uid: 'a b', controller: true }] });
  await pass();
  expect(record.mock.calls).toEqual([[pod, expect.objectContaining({ reason: 'Stopped', note: expect.stringContaining('NetworkPolicy open would open again') as string })]]);
});

it.each([
  ['that is cut off', { labels: { 'pod-template-hash': 'h', [RUNTIME_LABELS.cut]: 'true' } }, new KubeError('Invalid', 422, 'metadata.managedFields')],
  ['of another namespace', { namespace: 'others' }, new KubeError('Unreachable', 0, 'no answer')],
])('a pod %s, which names a ReplicaSet and cannot be moved, takes no turn from its pods', async (_, more, fault) => {
  const { pod, running, reconciler, pass } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [euOnly] }) },
    regions: { of: async () => 'US' },
    api: { patch: (path: string) => (path.endsWith('/decoy') ? Promise.reject(fault) : Promise.resolve()) },
    now: () => NOON,
  });
  Object.assign(pod.metadata, { labels: { 'pod-template-hash': 'h' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs', controller: true }] });
  running.put({ ...pod, metadata: { ...pod.metadata, name: 'decoy', uid: 'decoy', ...more } });
  await expect(reconciler.reconcile('decoy')).rejects.toBe(fault);
  expect(await pass()).toEqual({ receiptId: 'r' });
});

it.each([
  ['is removed, if it was to be cut off', {}],
  ['is removed, if it was to be moved', { labels: { 'pod-template-hash': 'h' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs', controller: true }] }],
])('a pod that others write without pause, so that no patch gets through, %s', async (_, metadata) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { pod, running, pass, record } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [euOnly] }) },
    regions: { of: async () => 'US' },
    api: { patch: () => new Promise(() => undefined), delete: async () => undefined },
    now: () => NOON,
  });
  Object.assign(pod.metadata, metadata);
  const passing = pass();
  for (let version = 1; version < 30; version++) {
    await vi.advanceTimersByTimeAsync(300);
    running.put({ ...pod, metadata: { ...pod.metadata, resourceVersion: String(version) } });
  }
  expect(await passing).toEqual({ receiptId: 'r' });
  expect(record.mock.calls).toEqual([[pod, expect.objectContaining({ reason: 'Stopped', note: expect.stringContaining('it cannot be cut off: the operator\'s patch waited while others wrote') as string })]]);
});

it.each([
  ['the ReplicaSet was made unreadable', new KubeError('Http500', 500, 'json: error calling MarshalJSON for type *v1.FieldsV1')],
  ['its owner was given a name that cannot be asked for', new KubeError('BadRequest', 400, `invalid resource name "a%b": may not contain '%'`)],
  ['its ReplicaSet does not come', new KubeError('Unreachable', 0, 'no answer within 30 s')],
])('a move that takes too long ends in a cut, although %s', async (_, error) => {
  const get = () => Promise.reject(error);
  const { pod, pass, record } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [euOnly] }) },
    regions: { of: async () => 'US' },
    api: { get, patch: async () => undefined },
    now: () => NOON,
  });
  Object.assign(pod.metadata, { labels: { [RUNTIME_LABELS.moving]: 'rs' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs' }] });
  await pass();
  expect(record).toHaveBeenCalledWith(pod, expect.objectContaining({ reason: error.code, note: error.message }));
  expect(record).toHaveBeenCalledWith(pod, expect.objectContaining({ reason: 'ConnectionTerminated' }));
});

it('one pod of a ReplicaSet is moved at a time, though all are judged at once and the copy of the cluster is behind', async () => {
  const moved: string[] = [];
  const patch = (path: string) => Promise.resolve(void moved.push(path.split('/').at(-1)!));
  const { pod, running, reconciler } = stand('app:1', taken, {
    client: { policySet: () => aPolicySet({ policies: [euOnly] }) },
    regions: { of: async () => 'US' },
    api: { patch },
    now: () => NOON,
  });
  const ofReplicaSet = { labels: { 'pod-template-hash': 'h' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs', controller: true }] };
  const uids = ['a', 'b', 'c'];
  for (const uid of uids) running.put({ ...pod, metadata: { ...pod.metadata, ...ofReplicaSet, name: uid, uid } });
  const passes = await Promise.all(uids.map((uid) => reconciler.reconcile(uid)));
  expect(moved).toEqual(['a']);
  expect(passes.slice(1)).toMatchObject([{ againMs: 1_000 }, { againMs: 1_000 }]);
  running.remove('a');
  await reconciler.reconcile('c');
  expect(moved).toEqual(['a', 'c']);
});

describe('when the first pod of a ReplicaSet goes at the end of a move that came to nothing', () => {
  const opened = { networkPoliciesOf: () => [{ metadata: { name: 'allow' }, spec: { podSelector: {}, ingress: [{}] } }] };
  function stalled(more: object) {
    const api = { get: async () => ({ metadata: { uid: 'rs' }, spec: { replicas: 2 } }), patch: vi.fn(async () => undefined), delete: async () => undefined };
    let region = 'US';
    const { pod, running, reconciler } = stand('app:1', taken, { client: { policySet: () => aPolicySet({ policies: [euOnly] }) }, regions: { of: async () => region }, api, now: () => NOON, ...more });
    const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs' };
    const put = (uid: string, metadata: object) => running.put({ ...pod, metadata: { ...pod.metadata, name: uid, uid, ...metadata } });
    put('first', { labels: { [RUNTIME_LABELS.moving]: 'rs' }, annotations: { [SINCE_ANNOTATION]: new Date(NOON - MOVED_WITHIN_MS).toISOString() }, ownerReferences: [owner] });
    put('second', { labels: { 'pod-template-hash': 'h' }, ownerReferences: [{ ...owner, controller: true }] });
    /** What is done with each of these pods, judged in that region. */
    return async (...passes: (readonly [uid: string, region: string])[]) => {
      const done: (string | undefined)[] = [];
      for (const [uid, now] of passes) {
        region = now;
        await reconciler.reconcile(uid);
        done.push(running.judged(uid)?.action?.did);
        if (done.at(-1) === 'Stopped') running.remove(uid);
      }
      return done;
    };
  }

  it.each([
    ['another NetworkPolicy would open the cut', opened],
    ['a quota lets no NetworkPolicy be made', { cutOff: () => Promise.reject(new KubeError('Forbidden', 403, 'exceeded quota: none, limited: count/networkpolicies.networking.k8s.io=0')) }],
  ])('the others are not given five minutes anew, where %s', async (_, more) => {
    expect(await stalled(more)(['first', 'US'], ['second', 'US'])).toEqual(['Stopped', 'Stopped']);
  });

  it('one that was allowed then, or since, has its own when it has to go', async () => {
    expect(await stalled(opened)(['second', 'EU'], ['first', 'US'], ['second', 'US'])).toEqual([undefined, 'Stopped', 'MigrationStarted']);
    expect(await stalled(opened)(['first', 'US'], ['second', 'EU'], ['second', 'US'])).toEqual(['Stopped', undefined, 'MigrationStarted']);
  });
});

describe('while the watch of pods lags', () => {
  function forbidden(patch: (name: string) => Promise<unknown>, violationAction = euOnly.spec.violationAction) {
    const api = { patch: vi.fn((path: string) => patch(path.split('/').at(-1)!)) };
    const made = stand('app:1', taken, { client: { policySet: () => aPolicySet({ policies: [{ ...euOnly, spec: { ...euOnly.spec, violationAction } }] }) }, regions: { of: async () => 'US' }, api, now: () => NOON });
    const ofReplicaSet = { labels: { 'pod-template-hash': 'h' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs', controller: true }] };
    const put = (uid: string, resourceVersion = '1') => made.running.put({ ...made.pod, metadata: { ...made.pod.metadata, ...ofReplicaSet, name: uid, uid, resourceVersion } });
    for (const uid of ['a', 'b']) put(uid);
    return { ...made, put, patched: () => api.patch.mock.calls.map(([path]) => path.split('/').at(-1)) };
  }
  async function aMinuteLater() {
    const later = performance.now() + 60_000;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => later);
    onTestFinished(() => clock.mockRestore());
    // What remembers for a time looks at the clock once a millisecond.
    await new Promise((resolve) => setTimeout(resolve, 5));
  }

  it.each([
    ['waits for a move that has begun: both would go when one new pod is ready', () => Promise.resolve(), ['a']],
    ['does not wait long for one that failed', () => Promise.reject(new KubeError('Unreachable', 0, 'no answer')), ['a', 'b']],
    ['nor for one that is stalled', () => new Promise(() => undefined), ['a', 'b']],
  ])('the next pod of a ReplicaSet %s', async (_, first, moved) => {
    const { reconciler, patched } = forbidden((name) => (name === 'a' ? first() : Promise.resolve()));
    void reconciler.reconcile('a').catch(() => undefined);
    await new Promise(setImmediate);
    await aMinuteLater();
    await reconciler.reconcile('b');
    expect(patched()).toEqual(moved);
  });

  it.each(['migrate_workload', 'terminate_connection'] as const)('%s is carried out once, and again only on another copy that calls for it', async (action) => {
    const { reconciler, put, patched } = forbidden(() => Promise.resolve(), action);
    expect([await reconciler.reconcile('a'), await reconciler.reconcile('a')]).toEqual([{ receiptId: 'r' }, { quiet: 'the watch has yet to tell of what was done to it' }]);
    put('a', '2');
    await reconciler.reconcile('a');
    expect(patched()).toEqual(['a', 'a']);
  });
});
