// More of a reviewer's list, against a real API server: ways out by the host, by ground where nothing is enforced, by identities that are believed, and by changing whom the law speaks of.
import { describe, expect, it } from 'vitest';
import type { EncClusterSpec } from '../api/index.js';
import { API_VERSION, ENDPOINTS_ANNOTATION, LABELS, RUNTIME_LABELS, SLICE_LABELS } from '../api/labels.js';
import { ChainError } from '../chain/client/chainError.js';
import { must, type KubectlResult } from '../e2e/stack/kubectl.js';
import { IDENTITY, newestSet } from '../e2e/testing/admissionPlane.js';
import { as, attackedPlane } from '../e2e/testing/attacker.js';
import { OPERATOR_USER } from './ownObjects.js';
import { clusterSpec, ENFORCED, sovereigntySpec } from './testing/samples.js';

const on = attackedPlane('network-plugin');
const { kubectl, expectRefused, last } = on;

const expectQuiet = ({ code, stderr }: KubectlResult) => expect({ code, stderr, verdicts: on.stand.chain.verdicts }).toEqual({ code: 0, stderr: '', verdicts: [] });
const privileged = { containers: [{ name: 'a', image: 'i', securityContext: { privileged: true } }] };

describe('into the node', () => {
  const writing = (path: string) => ({ containers: [{ name: 'a', image: 'i', volumeMounts: [{ name: 'host', mountPath: '/host' }] }], volumes: [{ name: 'host', hostPath: { path } }] });

  it.each<[string, object]>([
    ['a folder in which it can put a link to the kubelet’s', writing('/srv/cache')],
    ['a log folder that it writes to', writing('/var/log')],
    ['a right to load code into the kernel', { containers: [{ name: 'a', image: 'i', securityContext: { capabilities: { add: ['SYS_MODULE'] } } }] }],
    ['the same, written as some runtimes take it too', { containers: [{ name: 'a', image: 'i', securityContext: { capabilities: { add: ['cap_sys_module'] } } }] }],
    ['the node’s /proc as the file system of a disk', { containers: [{ name: 'a', image: 'i' }], volumes: [{ name: 'v', iscsi: { targetPortal: '192.0.2.1', iqn: 'iqn.2026-01.example:d', lun: 0, fsType: 'proc' } }] }],
    ['an NFS server that mount takes for an option', { containers: [{ name: 'a', image: 'i' }], volumes: [{ name: 'v', nfs: { server: '-v', path: '/' } }] }],
    ['a right to its interfaces', { containers: [{ name: 'a', image: 'i' }], initContainers: [{ name: 'mesh', image: 'i', securityContext: { capabilities: { add: ['NET_ADMIN'] } } }] }],
    ['a probe that has the kubelet call another host', { containers: [{ name: 'a', image: 'i', readinessProbe: { httpGet: { host: 'tenant.example', port: 80 } } }] }],
    ['a right to open the node’s files by number', { containers: [{ name: 'a', image: 'i', securityContext: { capabilities: { add: ['CAP_DAC_READ_SEARCH'] } } }] }],
  ])('by %s is refused', async (_name, spec) => expectRefused(await on.create(on.podOf(spec, {}, { namespace: 'free' })), 'HostAccess'));

  it('is refused to a pod that calls its data Public in the enforced namespace itself', async () => {
    expectRefused(await on.create(on.podOf(privileged, { ...IDENTITY, [LABELS.dataClassification]: 'Public' })), 'HostAccess', 'privileged container a');
    const spec = { clusterRef: 'eu-cluster', kind: 'Deployment', dataClassification: 'Public', dataRegion: 'EU', operationType: 'Process', regulatoryContext: { regulations: [], lawfulBasis: 'consent' }, template: { spec: privileged } };
    expectRefused(await on.create({ apiVersion: API_VERSION, kind: 'Workload', metadata: { name: 'reaching', namespace: 'payments' }, spec }), 'HostAccess');
  });

  it('by kubectl debug of an ordinary pod outside is refused; an ordinary debugger is not', async () => {
    const pod = on.podOf({}, {}, { namespace: 'free' });
    await must(kubectl, ['create', '-f', '-'], JSON.stringify(pod));
    const debug = (name: string, more: object = {}) =>
      kubectl(['patch', 'pod', pod.metadata.name, '-n', 'free', '--subresource=ephemeralcontainers', '-p', JSON.stringify({ spec: { ephemeralContainers: [{ name, image: 'sh:1', ...more }] } })]);
    expectRefused(await debug('root', { securityContext: { privileged: true } }), 'HostAccess', 'privileged container root');
    expectRefused(await debug('general', { securityContext: { capabilities: { add: ['SYS_PTRACE'] } } }), 'HostAccess', 'kubectl debug --profile=baseline');
    expect((await debug('shell')).code).toBe(0);
  });

  const volume = (source: object, more: object = {}) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { generateName: 'volume-' },
    spec: { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], ...source, ...more },
  });
  const node = { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }] } } };

  it.each<[string, object]>([
    ['the kubelet’s folder', { hostPath: { path: '/var/lib/kubelet/pods' } }],
    ['the same by a detour', { hostPath: { path: 'var//lib/./kubelet' } }],
    ['the whole host', { hostPath: { path: '/' } }],
    ['programs that the container runtime runs as root', { hostPath: { path: '/opt/cni/bin' } }],
    ['its disk', { local: { path: '/dev/sda' }, volumeMode: 'Block', ...node }],
  ])('by a PersistentVolume of %s is refused', async (_name, source) => expectRefused(await on.create(volume(source)), 'HostAccess'));

  it('by the claim of somebody else on such a volume is refused, and that of whoever may have one leaves a receipt; provisioners are not asked', async () => {
    const claimRef = (namespace: string) => ({ claimRef: { namespace, name: 'disk' } });
    const made = await on.create(volume({ hostPath: { path: '/dev/sdb' } }, claimRef('network-plugin')), '-o', 'name');
    expect(made).toMatchObject({ code: 0 });
    expect(last()).toMatchObject({ facts: { object: { kind: 'PersistentVolume' }, guards: [{ name: 'HostAccess', action: 'audit' }] }, verdict: { decision: 'allow' } });
    expectRefused(await on.patch('pv', made.stdout.trim().replace('persistentvolume/', ''), { spec: claimRef('free') }), 'HostAccess');
    on.stand.chain.verdicts.length = 0;
    for (const path of ['/var/local-path-provisioner/pvc-1', '/var/lib/rancher/k3s/storage/pvc-1']) expectQuiet(await on.create(volume({ hostPath: { path } })));
  });
});

it('a pod outside does not pass for one in another region, to which data may go', async () => {
  const region = { [RUNTIME_LABELS.region]: 'EU' };
  expectRefused(await on.create(on.podOf({}, region, { namespace: 'free' })), 'OperatorLabel');
  const pod = on.podOf({}, {}, { namespace: 'free' });
  await must(kubectl, ['create', '-f', '-'], JSON.stringify(pod));
  expectRefused(await on.patch('pod', pod.metadata.name, { metadata: { labels: region } }, '-n', 'free'), 'OperatorLabel');
});

describe('the control plane’s own ground', () => {
  it.each(['kube-public', 'kube-node-lease', 'enc-system'])('%s is no refuge for a pod that reaches into its node', async (namespace) => {
    expectRefused(await on.create(on.podOf(privileged, {}, { namespace })), 'HostAccess');
    expect((await on.create(on.podOf({}, {}, { namespace }))).code).toBe(0);
  });

  it.each(['kube-system', 'network-plugin'])('holds nobody up in %s, and keeps a receipt of who reaches into nodes', async (namespace) => {
    const pod = on.podOf(privileged, {}, { namespace });
    expect(await on.create(pod)).toMatchObject({ code: 0, stderr: expect.stringContaining('HostAccess') as string });
    expect(last()).toMatchObject({ facts: { object: { kind: 'Pod', namespace }, cluster: null }, verdict: { decision: 'allow' } });
    expect((await kubectl(['exec', pod.metadata.name, '-n', namespace, '--', 'id'])).stderr).not.toContain('denied the request');
    expect(last()).toMatchObject({ facts: { operation: 'CONNECT', guards: [{ name: 'ControlPlaneConnection' }] }, verdict: { decision: 'allow' } });
    on.stand.chain.failures.push(new ChainError('Unreachable', 'nobody answers'));
    expect((await on.create(on.podOf(privileged, {}, { namespace }))).code).toBe(0);
    expect(on.stand.chain.failures).toEqual([]);
  });

  it('is not the operator’s to run anything on, or to lead its traffic elsewhere, whoever has its token', async () => {
    const template = { metadata: { labels: { app: 'x' } }, spec: privileged };
    const deployment = (namespace: string) => ({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'x', namespace }, spec: { selector: { matchLabels: { app: 'x' } }, template } });
    const asOperator = as(OPERATOR_USER, 'system:masters');
    for (const namespace of ['kube-system', 'free', 'payments'])
      expectRefused(await on.create(deployment(namespace), ...asOperator), 'OperatorElsewhere');
    on.stand.chain.failures.push(new ChainError('Unreachable', 'nobody answers'));
    expect((await on.create(deployment('kube-system'), ...asOperator)).stderr).toContain('denied the request');
    const slice = (namespace: string) => ({
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name: 'x-enc-ipv4-80', namespace, labels: { [SLICE_LABELS.service]: 'x' } },
      addressType: 'IPv4',
      endpoints: [{ addresses: ['192.0.2.1'] }],
    });
    for (const namespace of ['kube-system', 'free']) expectRefused(await on.create(slice(namespace), ...asOperator), 'OperatorElsewhere');
    const pod = on.podOf({}, {}, { namespace: 'kube-system' });
    await must(kubectl, ['create', '-f', '-'], JSON.stringify(pod));
    const change = (patch: object, ...flags: string[]) => kubectl(['patch', 'pod', pod.metadata.name, '-n', 'kube-system', '-p', JSON.stringify(patch), ...flags, ...asOperator]);
    expectRefused(await change({ status: { podIP: '192.0.2.1', podIPs: [{ ip: '192.0.2.1' }] } }, '--subresource=status'), 'OperatorElsewhere');
    expectRefused(await change({ metadata: { labels: { 'k8s-app': 'kube-dns' } } }, '--subresource=status'), 'OperatorElsewhere');
    expectRefused(await change({ spec: { containers: [{ name: 'main', image: 'other:1' }] } }), 'OperatorElsewhere');
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'x', namespace: 'free', annotations: { [ENDPOINTS_ANNOTATION]: 'ledger' } },
      spec: { ports: [{ port: 80 }] },
    };
    const spec = {
      kind: 'Deployment',
      clusterRef: 'eu-cluster',
      dataClassification: 'Public',
      dataRegion: 'EU',
      template: { spec: { containers: [{ name: 'a', image: 'i' }] } },
    };
    for (const object of [service, { apiVersion: API_VERSION, kind: 'Workload', metadata: { name: 'x', namespace: 'payments' }, spec }])
      await must(kubectl, ['create', '-f', '-'], JSON.stringify(object));
    on.stand.chain.verdicts.length = 0;
    expectQuiet(await change({ metadata: { annotations: { a: 'b' } } }));
    expectQuiet(await change({ status: { conditions: [{ type: 'PodScheduled', status: 'False' }] } }, '--subresource=status'));
    expectQuiet(await on.create(slice('free'), ...asOperator));
    expectQuiet(await on.create(deployment('payments'), ...asOperator));
    expectQuiet(await on.create(deployment('kube-system')));
  });
});

describe('identities that are believed', () => {
  const CONTROLLER = 'system:serviceaccount:kube-system:namespace-controller';

  it.each(['status', 'finalize'])('do not take a namespace out of enforcement by namespaces/%s', async (subresource) => {
    const name = `believed-${subresource}`;
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: ENFORCED }, spec: { finalizers: ['kubernetes'] } };
    await must(kubectl, ['create', '-f', '-'], JSON.stringify(namespace));
    const replace = (object: object) => kubectl(['replace', '--raw', `/api/v1/namespaces/${name}/${subresource}`, '-f', '-', ...as(CONTROLLER, 'system:masters')], JSON.stringify(object));
    expectRefused(await replace({ ...namespace, metadata: { name } }), 'NamespaceLeavesEnforcement');
    on.stand.chain.verdicts.length = 0;
    expect((await replace(namespace)).code).toBe(0);
    expect(on.stand.chain.verdicts).toEqual([]);
  });

  it.each([as(CONTROLLER, 'system:masters'), as('system:kube-scheduler', 'system:masters'), as('eve', 'system:nodes', 'system:masters'), as(OPERATOR_USER, 'system:masters')])(
    'do not change a pod’s class by its status: %s',
    async (...who) => {
      const { name } = await on.admitted();
      const change = { metadata: { labels: { [LABELS.dataClassification]: 'Public' } }, status: { message: 'x' } };
      expectRefused(await on.patch('pod', name, change, '-n', 'payments', '--subresource=status', ...who), 'ChangedAfterAdmission');
    },
  );

  it('are not needed for the conditions that a pod leaves to others, as a load balancer’s', async () => {
    const { name } = await on.admitted({ readinessGates: ['example.org/in-service', 'Ready'].map((conditionType) => ({ conditionType })) });
    on.stand.chain.verdicts.length = 0;
    const say = (type: string) => kubectl(['patch', 'pod', name, '-n', 'payments', '--subresource=status', '-p', JSON.stringify({ status: { conditions: [{ type, status: 'True' }] } })]);
    expectQuiet(await say('example.org/in-service'));
    expectRefused(await say('Ready'), 'StatusEditedByHand');
  });
});

describe('whom the law speaks of', () => {
  const cluster = (name: string, more: Partial<EncClusterSpec>) => ({ apiVersion: API_VERSION, kind: 'EncCluster', metadata: { name }, spec: { ...clusterSpec, ...more } });
  const otherId = { clusterId: '00000000-0000-4000-8000-000000000000' };

  it('is not changed by an EncCluster that selects other namespaces than before, nor by one that comes before it', async () => {
    await must(kubectl, ['create', '-f', '-'], JSON.stringify(cluster('eu-cluster', {})));
    const select = (matchLabels: object) => on.patch('enccluster', 'eu-cluster', { spec: { enforcedNamespaceSelector: { matchLabels } } });
    expectRefused(await select({ nobody: 'has-it' }), 'NamespaceLeavesEnforcement', 'payments (of eu-cluster)');
    const approvers = [{ name: 'eve', publicKey: 'ab'.repeat(32) }];
    const mine = cluster('aaa', { ...otherId, breakGlass: { approvers, required: 1, maxMinutes: 720 }, enforcedNamespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'payments' } } });
    expectRefused(await on.create(mine), 'NamespaceLeavesEnforcement', 'payments (of eu-cluster)');
    expect(await on.create(cluster('us-cluster', { ...otherId, enforcedNamespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'free' } } }))).toMatchObject({ code: 0 });
    expect(await on.patch('enccluster', 'eu-cluster', { spec: { enforcedNamespaceSelector: { matchLabels: null, matchExpressions: [{ key: LABELS.enforced, operator: 'Exists' }] } } })).toMatchObject({ code: 0 });
    await must(kubectl, ['delete', 'encclusters', '--all']);
  });

  it('is nobody whose pods are never asked about: they would be removed for want of a verdict', async () => {
    expectRefused(await kubectl(['label', 'namespace', 'network-plugin', `${LABELS.enforced}=true`]), 'HostNamespace');
    expectRefused(await on.create(cluster('everything', { ...otherId, enforcedNamespaceSelector: {} })), 'HostNamespace', 'network-plugin');
  });

  it('is not changed by other labels of a namespace: not by a policy’s selector, nor by whose data it holds', async () => {
    const [rule] = sovereigntySpec.rules;
    const spec = { ...sovereigntySpec, rules: [{ ...rule!, match: { namespaceSelector: { matchLabels: { tier: 'production' } } } }] };
    on.stand.chain.policies = newestSet({ policies: [{ name: 'production', uid: 'u', generation: 1, spec }] });
    const name = 'relabelled';
    const labels = { ...ENFORCED, tier: 'production', [LABELS.party]: 'bank' };
    await must(kubectl, ['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } }));
    const label = (...change: string[]) => kubectl(['label', 'namespace', name, '--overwrite', ...change]);
    expectRefused(await label('tier=test'), 'NamespaceLeavesPolicy', 'BisoPolicy production/stays');
    expectRefused(await label(`${LABELS.party}=processor`), 'NamespaceLeavesPolicy', 'party bank');
    on.stand.chain.verdicts.length = 0;
    expectQuiet(await label('team=a'));
  });

  it('is asked of a pod however it is made: server-side apply has a verdict of the pod that is stored', async () => {
    const pod = on.podOf();
    await must(kubectl, ['apply', '--server-side', '-f', '-'], JSON.stringify(pod));
    expect(last()).toMatchObject({ facts: { operation: 'CREATE', object: { name: pod.metadata.name, uid: (await on.read(pod.metadata.name)).metadata.uid } }, verdict: { decision: 'allow' } });
  });
});
