// The scheduler's passes against a chain and an API server that answer as told: what a stopped operator left half done is finished, and what cannot be placed costs no end of transactions.
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { legacyPodSpecHash, podSpecHash } from '../../chain/client/podSpecHash.js';
import { payloadShapes } from '../../chain/ledger/payloadShapes.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { uidOf } from '../../chain/ledger/testing/samplePayloads.js';
import { testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { stateKeys, type NodeRecord, type SchedulingDecision } from '../../chain/types.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { leanPod } from '../podCopy.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { NodeFull } from './nodeRoom.js';
import { SchedulerReconciler, type SchedulerSources } from './schedulerReconciler.js';
import { WaitingPods } from './waitingPods.js';

const room = { take: (_pod: Pod, _node: string): void => undefined, giveUp: () => undefined };

it('leaves no receipts without end', async () => {
  const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [] } } as unknown as Pod;
  const send = vi.fn(async () => ({ outcome: 'refused', code: 'NotAdmitted', reason: 'no verdict', transactionId: 't', height: 1 }));
  const waiting = new WaitingPods({ addAfter: () => undefined }, () => 0);
  const sources = { isEnforced: () => true, pod: () => pod, chain: { send }, client: { getState: async () => ({ value: undefined }) }, metrics: createMetrics(), waiting, show: { failed: async () => undefined }, lost: () => undefined };
  const reconciler = new SchedulerReconciler(sources as unknown as SchedulerSources);
  const pass = () => reconciler.reconcile('u').catch(() => 'again');
  for (let tries = 0; tries < 7; tries++) expect(await pass()).toBe('again');
  expect(await pass()).toEqual({ receiptId: 't', againMs: 300_000 });
  for (let passes = 0; passes < 5; passes++) expect(await pass()).toMatchObject({ quiet: 'no verdict admitted it', againMs: 300_000 });
  expect(send).toHaveBeenCalledTimes(8);
  expect(waiting.size).toBe(0);
});

it('asks again soon where its request was stale, which no change in the cluster mends', async () => {
  const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { containers: [] } };
  const send = async () => ({ outcome: 'refused', code: 'Stale', reason: 'send it anew' });
  const sources = { isEnforced: () => true, pod: () => pod, chain: { send }, metrics: createMetrics(), waiting: new WaitingPods({ addAfter: () => undefined }, () => 0), lost: () => undefined };
  await expect(new SchedulerReconciler(sources as unknown as SchedulerSources).reconcile('u')).rejects.toMatchObject({ code: 'Stale' });
});

it('a pod that went before its verdict was in a block is released when that is', async () => {
  const send = vi.fn(async () => ({ outcome: 'applied', transactionId: 't' }));
  const ledger: { value?: object } = {};
  const sources = { pod: () => undefined, chain: { send }, client: { getState: async () => ledger }, usage: () => undefined, waiting: new WaitingPods({ addAfter: () => undefined }, () => 0) };
  const reconciler = new SchedulerReconciler(sources as unknown as SchedulerSources);
  await reconciler.reconcile('u');
  expect([send.mock.calls.length, reconciler.awaitsVerdict('u')]).toEqual([0, true]);
  ledger.value = {};
  expect([await reconciler.reconcile('u'), reconciler.awaitsVerdict('u')]).toEqual([{ receiptId: 't' }, false]);
});

it('says the same as long as policies refuse a pod, so that it makes one event and no end of them', async () => {
  const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [] } } as unknown as Pod;
  let height = 1;
  const send = async () => ({ outcome: 'refused', code: 'RefusedByPolicy', reason: 'no region is allowed', transactionId: 't', height: height++ });
  const failed = vi.fn(async (..._told: unknown[]) => undefined);
  const waiting = new WaitingPods({ addAfter: () => undefined }, () => 0);
  const sources = { isEnforced: () => true, pod: () => pod, chain: { send }, metrics: createMetrics(), waiting, show: { failed }, lost: () => undefined };
  const reconciler = new SchedulerReconciler(sources as unknown as SchedulerSources);
  for (let passes = 0; passes < 3; passes++) await reconciler.reconcile('u');
  expect(new Set(failed.mock.calls.map(([, , message]) => message)).size).toBe(1);
});

it('asks for no place, and leaves no receipt, for who names it where nothing is enforced', async () => {
  const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [] } } as unknown as Pod;
  const send = vi.fn(async () => ({ outcome: 'refused', code: 'NotAdmitted', reason: 'no verdict', transactionId: 't', height: 1 }));
  const failed = vi.fn(async () => undefined);
  const waiting = new WaitingPods({ addAfter: () => undefined }, () => 0);
  let isThere = true;
  const sources = { isEnforced: () => false, pod: () => (isThere ? pod : undefined), chain: { send }, client: { getState: async () => ({ value: undefined }) }, metrics: createMetrics(), waiting, show: { failed }, lost: () => undefined };
  const reconciler = new SchedulerReconciler(sources as unknown as SchedulerSources);
  const pass = () => reconciler.reconcile('u').catch(() => 'again');
  // The copy of its namespace may be behind.
  for (let tries = 0; tries < 7; tries++) expect(await pass()).toBe('again');
  for (let passes = 0; passes < 5; passes++) expect(await pass()).toMatchObject({ quiet: 'no verdict admitted it', againMs: 300_000 });
  isThere = false;
  expect(await pass()).toEqual({ quiet: 'it is gone, and the ledger never had it' });
  expect(send).not.toHaveBeenCalled();
  expect(failed).toHaveBeenCalledWith(pod, 'SchedulerError', expect.stringContaining('leave spec.schedulerName out'));
});

it.each([['Waiting', 'Unschedulable'], ['RefusedByPolicy', 'SchedulerError'], ['EmergencyHalt', 'SchedulerError']])('tells autoscalers of the answer %s as %s', async (code, reason) => {
  const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [] } } as unknown as Pod;
  const failed = vi.fn(async () => undefined);
  const sources = { isEnforced: () => true, pod: () => pod, chain: { send: async () => ({ outcome: 'refused', code, reason: 'no', transactionId: 't', height: 1 }) }, metrics: createMetrics(), waiting: new WaitingPods({ addAfter: () => undefined }, () => 0), show: { failed }, cure: () => undefined, lost: () => undefined };
  await new SchedulerReconciler(sources as unknown as SchedulerSources).reconcile('u');
  expect(failed).toHaveBeenCalledWith(pod, reason, expect.any(String), undefined);
});

it.each([
  ['one that has to be near others is looked at again', { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname' }] } } }, true],
  ['so is one that is spread among others', { topologySpreadConstraints: [{ topologyKey: 'kubernetes.io/hostname', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }] }, true],
  ['one that needs nothing but room is not', { topologySpreadConstraints: [{ topologyKey: 'kubernetes.io/hostname', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' }] }, false],
])('when another pod is placed, %s', async (_name, spec, isLookedAt) => {
  const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [], ...spec } } as unknown as Pod;
  const send = async () => ({ outcome: 'failed', code: 'Waiting', reason: 'waiting', transactionId: 't', height: 1 });
  const addAfter = vi.fn();
  const waiting = new WaitingPods({ addAfter }, () => 0);
  const sources = { isEnforced: () => true, pod: () => pod, chain: { send }, metrics: createMetrics(), waiting, show: { failed: async () => undefined }, cure: () => undefined, lost: () => undefined };
  await new SchedulerReconciler(sources as unknown as SchedulerSources).reconcile('u');
  addAfter.mockClear();
  waiting.podPlaced();
  expect(addAfter).toHaveBeenCalledTimes(isLookedAt ? 1 : 0);
});

it('a pod with a deadline that was admitted by version 0.1.0 is placed all the same', async () => {
  const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main', args: ['dropped from the copy'] }], activeDeadlineSeconds: 60 } } as unknown as Pod;
  const admitted = legacyPodSpecHash(pod);
  const answer = (specHash: string) => (specHash === admitted ? { outcome: 'failed', code: 'Waiting' } : { outcome: 'refused', code: 'SpecChanged' });
  const send = vi.fn(async (_type: string, { specHash }: { specHash: string }) => ({ reason: '', transactionId: 't', height: 1, ...answer(specHash) }));
  const failed = vi.fn(async () => undefined);
  const sources = { isEnforced: () => true, pod: () => leanPod(pod), api: { get: async () => pod }, chain: { send }, metrics: createMetrics(), waiting: new WaitingPods({ addAfter: () => undefined }, () => 0), show: { failed }, cure: () => undefined, lost: () => undefined };
  await new SchedulerReconciler(sources as unknown as SchedulerSources).reconcile('u');
  expect(send.mock.calls.map(([, { specHash }]) => specHash)).toEqual([podSpecHash(pod), admitted]);
});

describe('a pod with a volume', () => {
  const terms = [{ matchExpressions: [{ key: 'disk', operator: 'In', values: ['a'] }] }];
  function stand(objects: Record<string, object>, version: number) {
    const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [], volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'd' } }] } } as unknown as Pod;
    const send = vi.fn(async () => ({ outcome: 'failed', code: 'Waiting', reason: 'waiting', transactionId: 't', height: 1 }));
    const api = { get: async (path: string) => ({ metadata: { name: 'd', namespace: 'free' }, ...objects[path.split('/').at(-2)!] }) };
    const failed = vi.fn(async () => undefined);
    const client = { getState: async () => ({ value: { version }, height: 1 }) };
    const sources = { isEnforced: () => true, pod: () => pod, api, client, chain: { send }, metrics: createMetrics(), waiting: new WaitingPods({ addAfter: () => undefined }, () => 0), show: { failed }, cure: () => undefined, lost: () => undefined };
    return { reconciler: new SchedulerReconciler(sources as unknown as SchedulerSources), send, failed, api };
  }

  it('costs no more reads where a hundred others have the same', async () => {
    const { reconciler, api, send } = stand({ persistentvolumeclaims: { spec: { volumeName: 'pv' } }, persistentvolumes: { spec: {} } }, 2);
    const get = vi.spyOn(api, 'get');
    await Promise.all(Array.from({ length: 100 }, (_, index) => reconciler.reconcile(`u${index}`)));
    expect([send.mock.calls.length, get.mock.calls.length]).toEqual([100, 2]);
  });

  it('is looked for anew when it was not there', async () => {
    const { reconciler, api, send } = stand({ persistentvolumeclaims: { spec: { volumeName: 'pv' } }, persistentvolumes: { spec: {} } }, 2);
    vi.spyOn(api, 'get').mockRejectedValueOnce(new KubeError('NotFound', 404, 'there is none'));
    await expect(reconciler.reconcile('u')).rejects.toThrow('there is no PersistentVolumeClaim d');
    await reconciler.reconcile('u');
    expect(send).toHaveBeenCalledTimes(1);
  });

  it.each([
    [1, {}],
    [2, { volumes: [terms] }],
  ])('is placed where it can be used, once the ledger takes that: version %i', async (version, told) => {
    const { reconciler, send } = stand({ persistentvolumeclaims: { spec: { volumeName: 'pv' } }, persistentvolumes: { spec: { nodeAffinity: { required: { nodeSelectorTerms: terms } } } } }, version);
    await reconciler.reconcile('u');
    const { specHash } = (send.mock.calls as unknown as [string, { specHash: string }][])[0]![1];
    expect(send.mock.calls).toEqual([['placement.request', { podUid: 'u', specHash, attempt: 0, ...told }]]);
  });

  it('that nobody has made yet asks for no place, and its owner is told why', async () => {
    const { reconciler, send, failed } = stand({ persistentvolumeclaims: { spec: {} } }, 2);
    const error = await reconciler.reconcile('u').catch((thrown: unknown) => thrown as { code: string; message: string });
    await reconciler.showFailure('u', error as { code: string; message: string });
    expect(send).not.toHaveBeenCalled();
    expect(failed).toHaveBeenCalledWith(expect.anything(), 'Unschedulable', expect.stringContaining('PersistentVolumeClaim d has no volume yet'));
  });
});

describe('what another operator began', () => {
  const podOf = (name: string, changes: { node?: string; phase?: string } = {}) =>
    ({ metadata: { name, namespace: 'free', uid: name }, spec: { schedulerName: 'enc-scheduler', containers: [], ...(changes.node ? { nodeName: changes.node } : {}) }, status: { phase: changes.phase ?? 'Pending' } }) as unknown as Pod;

  function stand({ pods, answers, decision, live, lost }: { pods: Pod[]; answers: Record<string, object>; decision?: Partial<SchedulingDecision>; live?: Pod; lost?: string }) {
    const send = vi.fn(async (type: string, _payload?: unknown) => ({ outcome: 'applied', reason: '', transactionId: 't', height: 1, ...answers[type] }));
    const api = { delete: vi.fn(async () => undefined), create: vi.fn(async () => ({})), patch: vi.fn(async (_path: string, _type: string, _body: object) => ({})), get: async () => live ?? pods[0] };
    const sources = {
      pod: (uid: string) => pods.find(({ metadata }) => metadata.uid === uid),
      chain: { send },
      api,
      client: { getState: async () => ({ value: decision && { explanation: { message: '' }, height: 1, ...decision } }) },
      metrics: createMetrics(),
      waiting: new WaitingPods({ addAfter: () => undefined }, () => 0),
      regions: { of: async () => 'EU' },
      isNetworkReady: async () => true,
      room,
      show: { failed: async () => undefined, complain: async () => undefined, bound: async () => undefined },
      usage: () => undefined,
      cure: () => undefined,
      isEnforced: () => true,
      placed: () => undefined,
      lost: (node: string) => (node === lost ? 'it was not heard' : undefined),
    };
    return { reconciler: new SchedulerReconciler(sources as unknown as SchedulerSources), api, sent: () => send.mock.calls.map(([type]) => type), payloads: () => send.mock.calls.map(([, payload]) => payload) };
  }
  const deleted = (name: string) => [`/api/v1/namespaces/free/pods/${name}`, { preconditions: { uid: name } }];

  it('the end of a pod is on record, whatever its kubelet says of it', async () => {
    const pod = podOf('p', { node: 'eu-1', phase: 'Failed' });
    pod.status!.message = '…'.repeat(500);
    const { reconciler, payloads } = stand({ pods: [pod], answers: {}, decision: { targetNode: 'eu-1', state: 'Running' } });
    await reconciler.reconcile('p');
    expect(() => payloadShapes['placement.transition'](payloads()[0], 'payload')).not.toThrow();
  });

  it('a victim that has its receipt and is still there is deleted', async () => {
    const waits = { outcome: 'failed', code: 'Waiting', details: { preemption: { victims: ['low'] } } };
    const { reconciler, api } = stand({ pods: [podOf('high'), podOf('low', { node: 'eu-1', phase: 'Running' })], answers: { 'placement.request': waits, 'placement.preempt': { code: 'Unchanged' } } });
    await reconciler.reconcile('high');
    expect(api.delete.mock.calls).toEqual([deleted('low')]);
    // By which its Job knows that it did not fail by itself.
    expect(api.patch).toHaveBeenCalledWith('/api/v1/namespaces/free/pods/low/status', expect.anything(), { metadata: { uid: 'low' }, status: { conditions: [expect.objectContaining({ type: 'DisruptionTarget', status: 'True' })] } });
  });

  it('a victim stays when the ledger refuses that it gives way', async () => {
    const waits = { outcome: 'failed', code: 'Waiting', details: { preemption: { victims: ['low'] } } };
    const { reconciler, api } = stand({ pods: [podOf('high'), podOf('low', { node: 'eu-1', phase: 'Running' })], answers: { 'placement.request': waits, 'placement.preempt': { outcome: 'refused', code: 'NotPermitted' } } });
    await expect(reconciler.reconcile('high')).rejects.toMatchObject({ code: 'NotPermitted' });
    expect(api.delete).not.toHaveBeenCalled();
  });

  it('a pod on a lost node stays until the ledger has taken its end', async () => {
    const answers = { 'placement.transition': { outcome: 'refused', code: 'NotPermitted' } };
    const { reconciler, api } = stand({ pods: [podOf('p', { node: 'eu-1', phase: 'Running' })], answers, decision: { targetNode: 'eu-1', state: 'Running' }, lost: 'eu-1' });
    await expect(reconciler.reconcile('p')).rejects.toMatchObject({ code: 'NotPermitted' });
    expect(api.delete).not.toHaveBeenCalled();
  });

  it('victims that are too many for the receipt are read from the ledger', async () => {
    const waits = { outcome: 'failed', code: 'Waiting', details: { leftOut: 'too long' } };
    const answers = { 'placement.request': waits, 'placement.preempt': { code: 'Preempted' } };
    const { reconciler, api } = stand({ pods: [podOf('high'), podOf('low', { node: 'eu-1', phase: 'Running' })], answers, decision: { preemption: { victims: ['low'] } } as never });
    await reconciler.reconcile('high');
    expect(api.delete.mock.calls).toEqual([deleted('low')]);
  });

  it('a pod whose placement has ended before it was bound goes, so that its controller makes another', async () => {
    const { reconciler, api } = stand({ pods: [podOf('p')], answers: { 'placement.request': { outcome: 'refused', code: 'AlreadyEnded' } }, decision: { targetNode: 'eu-1', state: 'Failed' } });
    await reconciler.reconcile('p');
    expect(api.delete.mock.calls).toEqual([deleted('p')]);
  });

  it('a pod on a lost node goes, and holds its room there until it is gone', async () => {
    const pods = [podOf('p', { node: 'eu-1', phase: 'Running' })];
    const { reconciler, api } = stand({ pods, answers: {}, decision: { targetNode: 'eu-1', state: 'Running' }, lost: 'eu-1' });
    api.patch.mockRejectedValue(new KubeError('InternalError', 500, 'failed calling webhook'));
    await reconciler.reconcile('p');
    expect([api.delete.mock.calls, reconciler.hasOutlived('p')]).toEqual([[deleted('p')], true]);
    pods.pop();
    await reconciler.reconcile('p');
    expect(reconciler.hasOutlived('p')).toBe(false);
  });

  it('a pod that was placed on a node which is lost by now is not bound to it', async () => {
    const { reconciler, api, sent } = stand({ pods: [podOf('p')], answers: { 'placement.request': { code: 'AlreadyPlaced' } }, decision: { targetNode: 'eu-1', state: 'Scheduled' }, lost: 'eu-1' });
    await reconciler.reconcile('p');
    expect([sent(), api.create.mock.calls, api.delete.mock.calls]).toEqual([['placement.request', 'placement.transition'], [], [deleted('p')]]);
  });

  it('a pod that is deleted before it was bound holds no room, however long a finalizer keeps it', async () => {
    const pod = podOf('p');
    Object.assign(pod.metadata, { deletionTimestamp: 'now', finalizers: ['example.com/for-ever'] });
    const { reconciler, payloads } = stand({ pods: [pod], answers: {}, decision: { targetNode: 'eu-1', state: 'Scheduled' } });
    for (let passes = 0; passes < 2; passes++) await reconciler.reconcile('p');
    expect(payloads()).toMatchObject([{ podUid: 'p', to: 'Failed' }]);
  });

  it('a pod that has ended itself stays, though the copy of the cluster does not say so yet', async () => {
    const { reconciler, api } = stand({ pods: [podOf('p', { node: 'eu-1', phase: 'Running' })], answers: {}, decision: { targetNode: 'eu-1', state: 'Failed' }, live: podOf('p', { node: 'eu-1', phase: 'Failed' }) });
    expect(await reconciler.reconcile('p')).toEqual({ quiet: 'it has ended' });
    expect(api.delete).not.toHaveBeenCalled();
  });
});

describe('a pod that was placed and cannot get to its node', () => {
  const disk = (name: string, node: string) => ({
    metadata: { name },
    spec: { storageClassName: 'local', nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator: 'In', values: [node] }] }] } } },
    status: { phase: 'Available' },
  });
  /** Placed on eu-1 first, then on eu-2; `live`: the node that the API server says it is bound to by then. */
  function stand({ live, volumes = [], disks = [] }: { live?: string; volumes?: object[]; disks?: object[] }) {
    const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: { schedulerName: 'enc-scheduler', containers: [], volumes } } as unknown as Pod;
    const nodes = ['eu-1', 'eu-2'];
    const send = vi.fn(async (_type: string, _payload: { volumes?: object }) => ({ outcome: 'applied', code: 'Placed', details: { node: nodes.shift(), message: '' }, transactionId: 't', height: 1 }));
    const get = async (path: string) => {
      const [plural, name] = path.split('/').slice(-2);
      if (plural === 'pods') return { ...pod, spec: { ...pod.spec, ...(live ? { nodeName: live } : {}) } };
      if (plural === 'nodes') return { metadata: { name, labels: { disk: name } } };
      if (plural === 'storageclasses') return { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' };
      return name === 'persistentvolumes' ? { items: disks } : { metadata: { name, namespace: 'free', uid: name }, spec: { storageClassName: 'local' }, status: { phase: 'Bound' } };
    };
    const create = vi.fn(async (_path: string, _binding: { target: { name: string } }) => ({}));
    const api = { get, create, patch: async () => ({}), delete: vi.fn(async () => undefined) };
    const lost = new Set<string>();
    const sources = {
      pod: () => pod,
      api,
      client: { getState: async () => ({ value: { version: 2 }, height: 1 }) },
      chain: { send },
      metrics: createMetrics(),
      waiting: new WaitingPods({ addAfter: () => undefined }, () => 0),
      regions: { of: async () => 'EU' },
      isNetworkReady: async () => true,
      room,
      show: { bound: async () => undefined, failed: async () => undefined },
      isEnforced: () => true,
      lost: (node: string) => (lost.has(node) ? 'it was not heard' : undefined),
    };
    return { reconciler: new SchedulerReconciler(sources as unknown as SchedulerSources), api, sources, lost, send, boundTo: () => create.mock.calls.map(([, { target }]) => target.name) };
  }

  it('which is lost by now: is placed again and bound there, not deleted', async () => {
    const { reconciler, api, lost, send, boundTo } = stand({});
    api.create.mockRejectedValueOnce(new Error('the API server is away'));
    await expect(reconciler.reconcile('u')).rejects.toThrow('away');
    lost.add('eu-1');
    await reconciler.reconcile('u');
    expect([send.mock.calls.map(([type]) => type), boundTo(), api.delete.mock.calls]).toEqual([['placement.request', 'placement.request'], ['eu-1', 'eu-2'], []]);
  });

  it.each([
    ['is asked for again where a late request has placed it elsewhere', { height: 2, targetNode: 'eu-2', explanation: {} }, 2, 'eu-2'],
    ['is asked for again where a late request has taken its place', undefined, 2, 'eu-2'],
    ['costs no transaction where its place is the same', { height: 1, targetNode: 'eu-1', explanation: {} }, 1, 'eu-1'],
  ])('for its binding is refused: %s', async (_, decision, requests, node) => {
    const { reconciler, api, sources, send, boundTo } = stand({});
    Object.assign(sources.client, { getState: async (key: string) => ({ value: key === stateKeys.decision('u') ? decision : { version: 2 }, height: 2 }) });
    for (let passes = 0; passes < 2; passes++) {
      api.create.mockRejectedValueOnce(new KubeError('Forbidden', 403, 'denied'));
      await expect(reconciler.reconcile('u')).rejects.toThrow('denied');
    }
    await reconciler.reconcile('u');
    expect([send.mock.calls.length, boundTo().at(-1)]).toEqual([requests, node]);
  });

  it('which others have filled meanwhile: is not bound there, but placed again', async () => {
    const { reconciler, boundTo } = stand({});
    const take = vi.spyOn(room, 'take').mockImplementation((_pod, node) => {
      if (node === 'eu-1') throw new NodeFull('it is full');
    });
    onTestFinished(() => take.mockRestore());
    await expect(reconciler.reconcile('u')).rejects.toThrow('full');
    await reconciler.reconcile('u');
    expect(boundTo()).toEqual(['eu-2']);
  });

  it('for its flows are not limited yet: is bound only when they are', async () => {
    const { reconciler, sources, boundTo } = stand({});
    vi.spyOn(sources, 'isNetworkReady').mockResolvedValueOnce(false);
    await reconciler.reconcile('u');
    expect(boundTo()).toEqual([]);
    await reconciler.reconcile('u');
    expect(boundTo()).toEqual(['eu-1']);
  });

  it('and whose name another pod has by now: is not placed again', async () => {
    const { reconciler, api, lost, send } = stand({});
    api.create.mockRejectedValueOnce(new Error('the API server is away'));
    await expect(reconciler.reconcile('u')).rejects.toThrow('away');
    lost.add('eu-1');
    vi.spyOn(api, 'get').mockResolvedValueOnce({ metadata: { name: 'p', namespace: 'free', uid: 'another' }, spec: {} } as Pod);
    expect(await reconciler.reconcile('u')).toEqual({ quiet: 'it is bound or gone' });
    expect(send).toHaveBeenCalledTimes(1);
  });

  it('and was bound here: is not bound again while the copy of the cluster is behind', async () => {
    const { reconciler, boundTo } = stand({});
    await reconciler.reconcile('u');
    await reconciler.reconcile('u');
    expect(boundTo()).toEqual(['eu-1']);
  });

  it('but was bound a moment ago: is not placed again', async () => {
    const { reconciler, api, lost, send } = stand({ live: 'eu-1' });
    api.create.mockRejectedValueOnce(new Error('its answer was lost'));
    await expect(reconciler.reconcile('u')).rejects.toThrow('lost');
    lost.add('eu-1');
    expect(await reconciler.reconcile('u')).toEqual({ quiet: 'it is bound or gone' });
    expect(send).toHaveBeenCalledTimes(1);
  });

  it('for its last volume was taken: is placed where there is one', async () => {
    const volumes = [{ name: 'd', persistentVolumeClaim: { claimName: 'd' } }];
    const disks = [disk('a', 'eu-1'), disk('b', 'eu-2')];
    const { reconciler, send, boundTo } = stand({ volumes, disks });
    send.mockImplementationOnce(async () => {
      disks.shift();
      return { outcome: 'applied', code: 'Placed', details: { node: 'eu-1', message: '' }, transactionId: 't', height: 1 };
    });
    await expect(reconciler.reconcile('u')).rejects.toMatchObject({ code: 'VolumePending' });
    send.mockImplementationOnce(async () => ({ outcome: 'applied', code: 'Placed', details: { node: 'eu-2', message: '' }, transactionId: 't', height: 2 }));
    await reconciler.reconcile('u');
    const on = (...values: string[]) => [[{ matchExpressions: [{ key: 'disk', operator: 'In', values }] }]];
    expect([send.mock.calls.map(([, told]) => told.volumes), boundTo()]).toEqual([[on('eu-1', 'eu-2'), on('eu-2')], ['eu-2']]);
  });
});

it.each([
  ['gives its room up, once', {}, [1, 0]],
  ['keeps its room when it is bound already, though the copy of the cluster does not say so yet', { nodeName: 'eu-1' }, [0, 1]],
])('a pod that was placed and then has to wait for a volume %s', async (_name, live, expected) => {
  const ledger = new ReadyChain({}, testGenesis({ protocol: 2 }));
  ledger.admit('p');
  ledger.place('p');
  const pod = { metadata: { name: 'p', namespace: 'payments', uid: uidOf('p') }, spec: { containers: [], volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'd' } }] } } as unknown as Pod;
  const api = { get: (path: string) => (path.includes('/pods/') ? Promise.resolve({ ...pod, spec: { ...pod.spec, ...live } }) : Promise.reject(new KubeError('NotFound', 404, 'there is none'))) };
  const send = vi.fn(async (type: 'placement.request', payload: never) => ledger.run('operator', type, payload));
  const sources = { isEnforced: () => true, pod: () => pod, api, client: new MemoryChain(ledger), chain: { send }, waiting: new WaitingPods({ addAfter: () => undefined }, () => 0), lost: () => undefined };
  const reconciler = new SchedulerReconciler(sources as unknown as SchedulerSources);
  for (let passes = 0; passes < 3; passes++) await expect(reconciler.reconcile(uidOf('p'))).rejects.toMatchObject({ code: 'VolumePending' });
  expect([send.mock.calls.length, ledger.record<NodeRecord>(stateKeys.node('eu-1'))!.allocated.pods]).toEqual(expected);
});

it.each([
  ['gives way, and the pod is told its node', {}, 0, 'eu-1'],
  ['gives way, and a pod of a group is told its own node', { 'enc.metanode.io/pod-group': 'g' }, 0, 'eu-2'],
  ['stays while its node has more room than the ledger knows, but not for ever', {}, 3, 'eu-1'],
])('a victim %s', async (_name, labels, deferred, nominated) => {
  const pod = (uid: string) => ({ metadata: { name: uid, namespace: 'free', uid, labels, annotations: { 'enc.metanode.io/pod-group-size': '2' } }, spec: { containers: [], ...(uid === 'victim' ? { nodeName: 'eu-1' } : {}) } }) as unknown as Pod;
  const waits = { outcome: 'failed', code: 'Waiting', reason: 'waiting', height: 1, details: { preemption: { node: 'eu-1', victims: ['victim'] } } };
  const send = vi.fn(async (type: string) => (type === 'placement.request' ? waits : { outcome: 'applied' }));
  const failed = vi.fn(async (..._told: unknown[]) => undefined);
  const client = { getState: async (key: string) => ({ value: key === stateKeys.nominated('u') ? { node: 'eu-2' } : { others: {} } }) };
  const api = { patch: async () => ({}), delete: async () => undefined };
  const sources = { isEnforced: () => true, pod, api, client, chain: { send }, room: { hasMoreThanKnown: () => deferred > 0 }, metrics: createMetrics(), waiting: new WaitingPods({ addAfter: () => undefined }, () => 0), show: { failed }, cure: () => undefined, lost: () => undefined };
  const reconciler = new SchedulerReconciler(sources as unknown as SchedulerSources);
  for (let passes = 0; passes < deferred; passes++) expect(await reconciler.reconcile('u')).toMatchObject({ againMs: 1_000 });
  await reconciler.reconcile('u');
  expect(send.mock.calls.map(([type]) => type)).toEqual([...Array<string>(deferred + 1).fill('placement.request'), 'placement.preempt']);
  expect(failed.mock.calls.map((told) => told[3])).toEqual([nominated]);
});
