// A cloud's node and the operator's own service account on a real API server: which labels it keeps there, what else it may not change of it and of volumes, and where pinned pods go.
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { STARTUP_TAINT } from '../../api/labels.js';
import { nodeCommit } from '../../chain/ledger/testing/samplePayloads.js';
import { SUPPORTED_PROTOCOL } from '../../chain/ledger/protocol/protocol.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { stateKeys, type NodeRecord } from '../../chain/types.js';
import { startControlPlane, type ControlPlane } from '../../e2e/cluster/controlPlane.js';
import { kubectlFor } from '../../e2e/stack/kubectl.js';
import { writeServiceAccountKubeconfig } from '../../e2e/stack/serviceAccountKubeconfig.js';
import { createInformers, stopInformers, type Informers } from '../informers.js';
import { PodBooks } from '../ledger/podBooks.js';
import { Operator } from '../operator.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { RESOURCES, within, type Node, type Pod } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { honestVerdict } from '../testing/honestVerdict.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';

const checkout = fileURLToPath(new URL('../..', import.meta.url));
const CLOUDS = 'topology.kubernetes.io/region';
const OURS = 'enc.metanode.io/region';
const ENFORCED = { 'enc.metanode.io/enforced': 'true' };
const NODE = RESOURCES.Node.path('eu-1');
const PODS = '/api/v1/namespaces/payments/pods';

/** eu-1 is committed in the EU there. */
const ledger = new ReadyChain({}, testGenesis({ protocol: SUPPORTED_PROTOCOL }));
const client = new MemoryChain(ledger);
let plane: ControlPlane;
let admin: KubeApi;
let own: KubeApi;
let operator: Operator;
let informers: Informers | undefined;

const soon = <T>(what: () => Promise<T> | T) => vi.waitFor(what, { timeout: 20_000, interval: 50 });
const change = (api: KubeApi, patch: object) => api.patch<Node>(NODE, 'application/merge-patch+json', patch);

beforeAll(async () => {
  plane = await startControlPlane();
  admin = kubeApiFromFile(plane.kubeconfig);
  const kubectl = kubectlFor(plane.kubeconfig, plane.binDir);
  for (const folder of ['crds', 'config/crds', 'config/rbac'])
    expect(await kubectl(['apply', '--server-side', '-f', path.join(checkout, folder)])).toMatchObject({ code: 0 });
  await admin.create(RESOURCES.Namespace.collection, { metadata: { name: 'payments', labels: ENFORCED } });
  await admin.create(RESOURCES.Node.collection, { metadata: { name: 'eu-1', labels: { [CLOUDS]: 'eu-west-1' } } });
  const status = { allocatable: { cpu: '4', memory: '8Gi', pods: '10' }, conditions: [{ type: 'Ready', status: 'True' }] };
  await admin.patch(`${NODE}/status`, 'application/strategic-merge-patch+json', { status });
  await change(admin, { spec: { taints: null } });
  const file = path.join(plane.folder, 'operator.kubeconfig');
  await writeServiceAccountKubeconfig(kubectl, { adminKubeconfig: plane.kubeconfig, namespace: 'enc-system', account: 'enc-operator', file });
  own = kubeApiFromFile(file);
  // An API server keeps to a ValidatingAdmissionPolicy only some time after it has taken it.
  await soon(() => expect(own.patch(`${NODE}?dryRun=All`, 'application/merge-patch+json', { metadata: { annotations: { a: 'b' } } })).rejects.toMatchObject({ code: 'Forbidden' }));
  const metrics = createMetrics();
  informers = createInformers(own, silentLogger(), metrics);
  operator = new Operator({ api: own, client, genesis: ledger.genesis, logger: silentLogger(), metrics, informers, books: new PodBooks(client, silentLogger()), identity: 'test' });
  await operator.start();
});
afterAll(async () => {
  await operator?.stop();
  if (informers) await stopInformers(informers);
  own?.close();
  admin?.close();
  await plane?.stop();
});

it('is labelled with the region that it committed, whoever edits that', async () => {
  const labelled = () => soon(async () => expect((await admin.get<Node>(NODE)).metadata.labels).toMatchObject({ [OURS]: 'EU', [CLOUDS]: 'eu-west-1' }));
  await labelled();
  for (const edited of ['US', null]) {
    await change(admin, { metadata: { labels: { [OURS]: edited } } });
    await labelled();
  }
});

it.each<[string, object]>([
  ['another label', { metadata: { labels: { [CLOUDS]: 'EU' } } }],
  ['a label taken away', { metadata: { labels: { [CLOUDS]: null } } }],
  ['a taint', { spec: { taints: [{ key: 'a', effect: 'NoExecute' }] } }],
  ['an annotation', { metadata: { annotations: { a: 'b' } } }],
  ['a finalizer', { metadata: { finalizers: ['example.com/a'] } }],
  ['an owner, with which it would go', { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: 'us-1', uid: 'u' }] } }],
])('gets nothing else from the operator: not %s', async (_what, patch) => {
  await expect(change(own, patch)).rejects.toMatchObject({ code: 'Forbidden', message: expect.stringMatching(/changes nothing of a node but/) as string });
});

describe('a node that comes with the startup taint', () => {
  const NEW = RESOURCES.Node.path('new');
  const [ours, theirs] = [{ key: STARTUP_TAINT, effect: 'NoSchedule' }, { key: 'gpu', effect: 'NoExecute', timeAdded: '2026-01-01T00:00:00Z' }];
  const tried = (spec: object) => own.patch(NEW, 'application/merge-patch+json', { spec }, { dryRun: 'All' });
  beforeAll(async () => {
    await admin.create(RESOURCES.Node.collection, { metadata: { name: 'new' }, spec: { unschedulable: true } });
    await admin.patch(`${NEW}/status`, 'application/strategic-merge-patch+json', { status: { conditions: [{ type: 'Ready', status: 'True' }] } });
    await admin.patch(NEW, 'application/merge-patch+json', { spec: { taints: [ours, theirs] } });
  });

  it.each<[string, object]>([
    ['another taint taken off', { taints: [] }],
    ['a taint changed', { taints: [{ ...theirs, effect: 'NoSchedule' }] }],
    ['ours made to evict', { taints: [{ ...ours, effect: 'NoExecute' }, theirs] }],
    ['the end of a cordon', { taints: [theirs], unschedulable: null }],
    ['a range of addresses', { taints: [theirs], podCIDR: '10.9.0.0/24', podCIDRs: ['10.9.0.0/24'] }],
  ])('gets from the operator not %s', async (_what, spec) => {
    await expect(tried(spec)).rejects.toMatchObject({ code: 'Forbidden', message: expect.stringMatching(/takes off no taint but/) as string });
  });

  it('loses that one when it is committed', async () => {
    expect((await admin.get<Node>(NEW)).spec?.taints).toEqual([ours, theirs]);
    client.commit([ledger.sign('node-operator', 'node.commit', nodeCommit('new'))]);
    await soon(async () => expect((await admin.get<Node>(NEW)).spec?.taints).toEqual([theirs]));
    await soon(() => expect(ledger.record<NodeRecord>(stateKeys.node('new'))!.taints.map(({ key }) => key)).not.toContain(STARTUP_TAINT));
  });
});

it('gives a free volume to a claim, and changes nothing else of any', async () => {
  const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], nfs: { server: 'nfs', path: '/' }, mountOptions: ['ro'] };
  await admin.create(RESOURCES.PersistentVolume.collection, { metadata: { name: 'disk' }, spec });
  const patched = (patch: object, query = {}) => own.patch(RESOURCES.PersistentVolume.path('disk'), 'application/merge-patch+json', patch, query);
  const isRefused = (patch: object) => expect(patched(patch, { dryRun: 'All' })).rejects.toThrow(/changes nothing of a PersistentVolume but/);
  await soon(() => isRefused({ spec: { persistentVolumeReclaimPolicy: 'Delete' } }));
  for (const other of [{ mountOptions: null }, { storageClassName: 'other' }]) await isRefused({ spec: other });
  for (const metadata of [{ annotations: { a: 'b' } }, { labels: { a: 'b' } }, { finalizers: ['example.com/a'] }]) await isRefused({ metadata });
  await patched({ metadata: { annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes' } }, spec: { claimRef: { namespace: 'payments', name: 'data' } } });
  for (const claimRef of [null, { name: 'other' }]) await isRefused({ spec: { claimRef } });
});

describe('what is not the operator’s own', () => {
  const DRY = { dryRun: 'All' };
  const patched = (path: string, patch: object) => own.patch(path, 'application/merge-patch+json', patch, DRY);
  const orphaned = { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'Namespace', name: 'none', uid: 'u' }] } };
  const pod = { automountServiceAccountToken: false, containers: [{ name: 'main', image: 'i' }] };

  it('gets from it no owner, with which it would go, and no other spec', async () => {
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    await admin.create(within('default', RESOURCES.PersistentVolumeClaim).collection, {
      metadata: { name: 'data' },
      spec: { ...claim, storageClassName: 'none' },
    });
    await admin.create(RESOURCES.TrafficRule.collection, {
      apiVersion: RESOURCES.TrafficRule.apiVersion,
      kind: 'TrafficRule',
      metadata: { name: 'closed' },
      spec: { light: 'Red', clause: { text: 'Closed.' }, source: { regions: ['APAC'] }, destination: { regions: ['US'] } },
    });
    const [data, rule] = [RESOURCES.PersistentVolumeClaim.path('data', 'default'), RESOURCES.TrafficRule.path('closed')];
    for (const path of [RESOURCES.Namespace.path('default'), data, rule])
      await soon(() => expect(patched(path, orphaned)).rejects.toThrow(/changes the owners of nothing/));
    await expect(patched(data, { spec: { volumeName: 'disk' } })).rejects.toThrow(/changes the spec of nothing/);
    await expect(patched(rule, { spec: { light: 'Green' } })).rejects.toThrow(/changes the spec of nothing/);
    await patched(data, { metadata: { annotations: { 'volume.kubernetes.io/selected-node': 'eu-1' } } });
    await patched(RESOURCES.Namespace.path('default'), { metadata: { labels: ENFORCED } });
  });

  it('is not deleted by it', async () => {
    await admin.create(within('default', RESOURCES.Job).collection, {
      metadata: { name: 'theirs' },
      spec: { suspend: true, template: { spec: { ...pod, restartPolicy: 'Never' } } },
    });
    await soon(() =>
      expect(own.delete(RESOURCES.Job.path('theirs', 'default'), { dryRun: ['All'] })).rejects.toThrow(/deletes no Deployment or Job but/),
    );
  });

  it.each(['kube-system', 'enc-system'])('is neither relabelled, stopped nor cut off in %s', async (namespace) => {
    await soon(() =>
      admin.create(within(namespace, RESOURCES.Pod).collection, { metadata: { name: 'dns' }, spec: { ...pod, schedulerName: 'none' } }),
    );
    const path = RESOURCES.Pod.path('dns', namespace);
    const isRefused = (asked: Promise<unknown>) => expect(asked).rejects.toThrow(/changes nothing of this kind in kube-system/);
    await soon(() => isRefused(patched(path, { metadata: { labels: { 'k8s-app': 'kube-dns' } } })));
    await isRefused(own.delete(path));
    await isRefused(own.create(`${path}/binding`, { metadata: { name: 'dns' }, target: { name: 'eu-1' } }));
    await isRefused(own.create(within(namespace, RESOURCES.NetworkPolicy).collection, { metadata: { name: 'none' }, spec: { podSelector: {} } }));
  });
});

describe('a pod pinned to its region', () => {
  const podOf = (name: string) => admin.get<Pod>(`${PODS}/${name}`);

  /** Created, and admitted as an honest webhook would. */
  async function pinned(name: string, nodeSelector: Record<string, string>): Promise<void> {
    const labels = { 'enc.metanode.io/data-classification': 'Restricted', 'enc.metanode.io/data-region': 'EU' };
    const spec = { schedulerName: 'enc-scheduler', nodeSelector, automountServiceAccountToken: false, containers: [{ name: 'main', image: 'enc.local/demo:1' }] };
    const pod = await soon(() => admin.create<Pod>(PODS, { metadata: { name, labels }, spec }));
    const verdict = honestVerdict(client.policySet(), pod, { time: ledger.nextTime, labels: ENFORCED, workload: null });
    expect(client.commit([ledger.sign('webhook', 'admission.verdict', verdict)]).at(-1)).toMatchObject({ outcome: 'allowed' });
  }

  it.each([['the-cloud-s', { [CLOUDS]: 'eu-west-1' }], ['the-committed', { [OURS]: 'EU' }]])('%s name of it is placed there', async (name, nodeSelector) => {
    await pinned(name, nodeSelector);
    await soon(async () => expect((await podOf(name)).spec.nodeName).toBe('eu-1'));
  });

  it('by the one name in the other label waits, and is told what to ask for', async () => {
    await pinned('mixed-up', { [CLOUDS]: 'EU' });
    await soon(async () => {
      const { spec, status } = await podOf('mixed-up');
      expect(spec.nodeName).toBeUndefined();
      expect(status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message).toMatch(/outside the nodeSelector.*; nodes of EU say eu-west-1 in their label \S+: pin by enc\.metanode\.io\/region: EU$/);
    });
  });
});
