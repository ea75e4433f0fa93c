// What runs is held to what policy says now, on a real API server with its controllers: moved, cut off, removed, each with its receipt and report.
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { EncCluster, TrafficRule } from '../../api/index.js';
import { RUNTIME_LABELS } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import type { Payloads } from '../../chain/types.js';
import { createUnreadable } from '../../e2e/testing/unreadable.js';
import { stopInformers } from '../informers.js';
import { RESOURCES, type KubeObject, type Pod, type ResourceType } from '../../kube/kubeObject.js';
import { actionsOf, admin, admit, allowance, applyPolicy, bound, bringUp, client, create, gone, informers, inPayments, joinNode, lead, letIn, operator, own, plane, podsOf, remove, reports, runWorkload, setUp, soon, start, tearDown } from '../../e2e/testing/enforcedCluster.js';
import type { NetworkPolicy } from './networkPolicies.js';
import type { PolicyReport } from './policyReport.js';

beforeAll(setUp);
afterAll(tearDown);

/** Path of a pod that may not stay in the US any more, while no other region has a node. */
async function movingPodOf(workload: string): Promise<string> {
  await runWorkload(workload);
  const pod = RESOURCES.Pod.path((await bringUp(workload)).metadata.name, 'payments');
  await applyPolicy('leaves-us', 'migrate_workload', { regions: ['EU'] });
  await soon(async () => expect((await admin.get<Pod>(pod)).metadata.labels).toHaveProperty([RUNTIME_LABELS.moving]));
  return pod;
}
async function allowUs(): Promise<void> {
  await admin.delete(RESOURCES.BisoPolicy.path('leaves-us'));
  await soon(() => expect(client.policySet().policies).toEqual([]));
}

describe('migrate_workload', () => {
  it('leaves no pod behind when its Workload is deleted before another serves in its place', async () => {
    const pod = await movingPodOf('leaver');
    await remove(RESOURCES.Workload, 'leaver');
    await soon(async () => expect((await admin.get<Pod>(pod)).metadata.deletionTimestamp).toBeDefined());
    await admin.delete(pod, { gracePeriodSeconds: 0 });
    await gone(RESOURCES.Workload, 'leaver');
    await allowUs();
  });

  it('removes a pod in whose place none is to come, for its Workload was scaled down meanwhile', async () => {
    const pod = await movingPodOf('shrinker');
    await admin.patch(RESOURCES.Workload.path('shrinker', 'payments'), 'application/merge-patch+json', { spec: { replicas: 0 } });
    await soon(async () => expect((await admin.get<Pod>(pod)).metadata.deletionTimestamp).toBeDefined());
    await admin.delete(pod, { gracePeriodSeconds: 0 });
    await remove(RESOURCES.Workload, 'shrinker');
    await gone(RESOURCES.Workload, 'shrinker');
    await allowUs();
  });

  it('places again through consensus on an allowed node, and only then removes the old pod', async () => {
    await runWorkload('mover');
    const old = await bringUp('mover');
    expect(old.spec.nodeName).toBe('us-1');
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, old.metadata.name)).metadata.labels).toMatchObject({ [RUNTIME_LABELS.region]: 'US' }));

    await applyPolicy('stays-in-eu', 'migrate_workload', { regions: ['EU'] });
    await soon(() => expect(actionsOf('Pod', old.metadata.name)[0]).toContain('let go of pod'));
    await soon(async () =>
      expect((await inPayments<Pod>(RESOURCES.Pod, old.metadata.name)).metadata.labels).toMatchObject({ [RUNTIME_LABELS.moving]: old.metadata.ownerReferences![0]!.uid }),
    );
    await soon(async () => {
      const report = await inPayments<PolicyReport>(RESOURCES.PolicyReport, 'enc-workload-mover');
      expect(report).toMatchObject({ scope: { kind: 'Workload', name: 'mover' }, summary: { fail: 1 } });
      const failed = report.results.find(({ result }) => result === 'fail');
      expect(failed).toMatchObject({ policy: 'stays-in-eu', properties: { remedy: 'migrate', action: 'MigrationStarted', receipt: reports('Pod', old.metadata.name)[0]!.receiptId } });
    });

    // No allowed node yet: the old pod runs on.
    expect((await inPayments<Pod>(RESOURCES.Pod, old.metadata.name)).metadata.deletionTimestamp).toBeUndefined();
    await joinNode('eu-1', 'EU');
    const fresh = await bringUp('mover', [old.metadata.uid]);
    expect(fresh.spec.nodeName).toBe('eu-1');
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, old.metadata.name)).metadata.deletionTimestamp).toBeDefined());
    await soon(() => expect(actionsOf('Pod', old.metadata.name).at(-1)).toBe(`removed pod ${old.metadata.name} from us-1, for pod ${fresh.metadata.name} serves on eu-1`));
    await admin.delete(RESOURCES.Pod.path(old.metadata.name, 'payments'), { gracePeriodSeconds: 0 });
    await soon(async () => expect((await inPayments<PolicyReport>(RESOURCES.PolicyReport, 'enc-workload-mover')).summary).toMatchObject({ fail: 0, pass: 1 }));
  });
});

describe('terminate_connection', () => {
  it('cuts the pod off by NetworkPolicy, reports it, mends the policy, and lets go when the cause is gone', async () => {
    await runWorkload('talker');
    const pod = await bringUp('talker');
    await applyPolicy('encrypted', 'terminate_connection', { expression: '"encrypted" in pod.labels' });
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name)).metadata.labels).toMatchObject({ [RUNTIME_LABELS.cut]: 'true' }));
    const cost = async () => (await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name)).metadata.annotations?.['controller.kubernetes.io/pod-deletion-cost'];
    expect(Number(await cost())).toBeLessThan(0);
    const cut = await soon(() => inPayments<NetworkPolicy>(RESOURCES.NetworkPolicy, 'enc-cut'));
    expect(cut.spec).toEqual({ podSelector: { matchLabels: { [RUNTIME_LABELS.cut]: 'true' } }, policyTypes: ['Ingress', 'Egress'] });
    await soon(() => expect(actionsOf('Pod', pod.metadata.name)).toEqual([`cut all connections of pod ${pod.metadata.name} by NetworkPolicy`]));

    // Fields that the operator never states are not its own: applying it again would leave them.
    await admin.patch(RESOURCES.NetworkPolicy.path('enc-cut', 'payments'), 'application/merge-patch+json', { spec: { ingress: [{}], egress: [{}] } });
    await soon(async () => expect((await inPayments<NetworkPolicy>(RESOURCES.NetworkPolicy, 'enc-cut')).spec).toEqual(cut.spec));

    await remove(RESOURCES.NetworkPolicy, 'enc-cut');
    await soon(async () => expect((await inPayments<NetworkPolicy>(RESOURCES.NetworkPolicy, 'enc-cut')).metadata.uid).not.toBe(cut.metadata.uid));

    await admin.delete(RESOURCES.BisoPolicy.path('encrypted'));
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name)).metadata.labels).not.toHaveProperty(RUNTIME_LABELS.cut));
    expect(await cost()).toBeUndefined();
    // Pod mover was cut off too, by the same policy, and let go.
    await gone(RESOURCES.NetworkPolicy, 'enc-cut');
  });
});

describe('a node’s labels', () => {
  it('are followed at once by what runs on it', async () => {
    await runWorkload('picky');
    const { metadata: { name }, spec: { nodeName = '' } } = await bringUp('picky');
    const tier = (value: string | null) => admin.patch(RESOURCES.Node.path(nodeName), 'application/merge-patch+json', { metadata: { labels: { tier: value } } });
    const labels = async () => (await inPayments<Pod>(RESOURCES.Pod, name)).metadata.labels;
    await applyPolicy('gold', 'terminate_connection', { expression: 'pod.labels["enc.metanode.io/workload"] != "picky" || "tier" in node.labels' });
    await soon(async () => expect(await labels()).toHaveProperty([RUNTIME_LABELS.cut]));
    await tier('gold');
    await soon(async () => expect(await labels()).not.toHaveProperty([RUNTIME_LABELS.cut]));
    await tier(null);
    await soon(async () => expect(await labels()).toHaveProperty([RUNTIME_LABELS.cut]));
    await admin.delete(RESOURCES.BisoPolicy.path('gold'));
    await gone(RESOURCES.NetworkPolicy, 'enc-cut');
  });
});

describe('an operator that dies between what it does and its report', () => {
  it('leaves the receipts to the next one: of a cut, a removal, a NetworkPolicy, labels and Deployments', async () => {
    for (const workload of ['orphan', 'scaled', 'ended']) await runWorkload(workload);
    for (const workload of ['scaled', 'ended']) await soon(() => expect(actionsOf('Workload', workload)).toContain(`created Deployment ${workload}`));
    const { name } = (await bringUp('orphan')).metadata;
    const submit = client.submit.bind(client);
    const lost: string[] = [];
    const isJournalled = /^(cut|removed|put back|Mended|\w+ Deployment) /;
    const dying = vi.spyOn(client, 'submit').mockImplementation((type, payload, options) => {
      const { actions } = payload as Payloads['reconcile.report'];
      if (type !== 'reconcile.report' || !actions.some((action) => isJournalled.test(action))) return submit(type, payload, options);
      lost.push(...actions.filter((action) => isJournalled.test(action)));
      return new Promise(() => undefined);
    });
    const wasLost = (action: string) => soon(() => expect(lost).toContainEqual(expect.stringContaining(action)));
    await applyPolicy('orphaned', 'terminate_connection', { expression: `pod.labels["enc.metanode.io/workload"] != "orphan"` });
    await wasLost(`cut all connections of pod ${name}`);
    await create(RESOURCES.Pod, { metadata: { name: 'unseen', namespace: 'payments' }, spec: { nodeName: 'us-1', containers: [{ name: 'main', image: 'demo:1' }] } } as KubeObject);
    await wasLost('removed pod unseen');
    await remove(RESOURCES.NetworkPolicy, 'enc-cut');
    await create(RESOURCES.Namespace, { metadata: { name: 'escapes', labels: { 'enc.metanode.io/enforced': 'true' } } });
    await admin.patch(RESOURCES.Namespace.path('escapes'), 'application/merge-patch+json', { metadata: { labels: { 'enc.metanode.io/enforced': null } } });
    await Promise.all([wasLost('put back'), wasLost('Mended enc-cut')]);
    await runWorkload('begun');
    await admin.patch(RESOURCES.Deployment.path('scaled', 'payments'), 'application/merge-patch+json', { spec: { replicas: 0 } });
    await remove(RESOURCES.Workload, 'ended');
    await Promise.all(['created Deployment begun', 'changed Deployment scaled', 'deleted Deployment ended'].map(wasLost));
    own.close();
    void operator.stop();
    await stopInformers(informers!);
    dying.mockRestore();

    await lead();
    const found = () => client.statements().filter(({ reason }) => reason.endsWith('(found done afterwards)'));
    await soon(() => expect(found().flatMap(({ details }) => (details as { actions: string[] }).actions).sort()).toEqual(lost.toSorted()));
    await soon(async () => expect(await admin.get(RESOURCES.ConfigMap.path('enc-operator-journal', 'enc-system'))).not.toHaveProperty('data'));
    expect(actionsOf('Pod', name)).toHaveLength(1);
    await admin.delete(RESOURCES.Pod.path('unseen', 'payments'), { gracePeriodSeconds: 0 });
    await admin.delete(RESOURCES.BisoPolicy.path('orphaned'));
    await gone(RESOURCES.NetworkPolicy, 'enc-cut');
  });
});

describe('TrafficRules', () => {
  it('are NetworkPolicies for the pods they speak of, and an edit by hand is undone with a receipt', async () => {
    const rule = sample('TrafficRule') as TrafficRule & KubeObject;
    rule.metadata = { name: 'not-to-the-us' };
    rule.spec = { source: { classifications: ['Internal'] }, destination: { regions: ['US'] }, light: 'Red', priority: 500, clause: { text: 'No.' } } as never;
    await create(RESOURCES.TrafficRule, rule);
    const name = 'enc-flows-internal-eu';
    const made = await soon(() => inPayments<NetworkPolicy>(RESOURCES.NetworkPolicy, name));
    const text = JSON.stringify(made.spec.egress);
    for (const region of ['EU', 'APAC']) expect(text).toContain(`"${RUNTIME_LABELS.region}":"${region}"`);
    expect(text).not.toContain('"US"');
    await admin.patch(RESOURCES.NetworkPolicy.path(name, 'payments'), 'application/merge-patch+json', { spec: { egress: [{}] } });
    await soon(async () => expect((await inPayments<NetworkPolicy>(RESOURCES.NetworkPolicy, name)).spec.egress).toEqual(made.spec.egress));
    await soon(() => expect(reports('NetworkPolicy', name).at(-1)?.reason).toBe(`somebody changed or deleted ${name}; put right`));
    await admin.delete(RESOURCES.TrafficRule.path('not-to-the-us'));
    await gone(RESOURCES.NetworkPolicy, name);
  });

  it('are opened by an egress rule that was there before: the report names it for as long as both are there', async () => {
    const opening = async () => (await inPayments<PolicyReport>(RESOURCES.PolicyReport, 'enc-workload-talker')).results.flatMap(({ policy, result, properties }) => (properties?.kind === 'NetworkPolicy' ? `${policy} ${result}` : []));
    const select = (podSelector: object) => admin.patch(RESOURCES.NetworkPolicy.path('from-before', 'payments'), 'application/merge-patch+json', { spec: { podSelector } });
    await create(RESOURCES.NetworkPolicy, { metadata: { name: 'from-before', namespace: 'payments' }, spec: { podSelector: {}, egress: [{}] } } as KubeObject);
    const spec = { source: { classifications: ['Internal'] }, destination: { regions: ['US'] }, light: 'Red', priority: 500, clause: { text: 'No.' } };
    await create(RESOURCES.TrafficRule, { ...sample('TrafficRule'), metadata: { name: 'closed' }, spec } as KubeObject);
    await soon(async () => expect(await opening()).toEqual(['from-before warn']));
    await select({ matchLabels: { no: 'body' } });
    await soon(async () => expect(await opening()).toEqual([]));
    await select({ matchLabels: null });
    await soon(async () => expect(await opening()).toEqual(['from-before warn']));
    await admin.delete(RESOURCES.TrafficRule.path('closed'));
    await soon(async () => expect(await opening()).toEqual([]));
    await remove(RESOURCES.NetworkPolicy, 'from-before');
  });
});

describe('what somebody changed past admission, as while its configuration was open', () => {
  const change = (name: string, patch: object) => admin.patch(RESOURCES.Pod.path(name, 'payments'), 'application/strategic-merge-patch+json', patch);

  it.each<[string, object, string]>([
    ['another image', { spec: { containers: [{ name: 'main', image: 'other:1' }] } }, 'it runs other:1, but was admitted with enc.local/demo:1'],
    ['another class', { metadata: { labels: { 'enc.metanode.io/data-classification': 'Public' } } }, 'label enc.metanode.io/data-classification is Public'],
  ])('does not go on running: %s', async (what, patch, reason) => {
    const name = what.replace(' ', '-');
    await runWorkload(name);
    const pod = await bringUp(name);
    await change(pod.metadata.name, patch);
    await soon(() => expect(reports('Pod', pod.metadata.name).at(-1)).toMatchObject({ reason: expect.stringContaining(reason) as string }));
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name)).metadata.deletionTimestamp).toBeDefined());
  });
});

describe('a namespace that was relabelled past admission', () => {
  const label = (labels: Record<string, string | null>) => admin.patch(RESOURCES.Namespace.path('payments'), 'application/merge-patch+json', { metadata: { labels } });

  it.each<[string, Record<string, string | null>, string]>([
    ['out of enforcement', { 'enc.metanode.io/enforced': null }, 'the enforcement of EncCluster eu-cluster'],
    ['as another party’s', { 'enc.metanode.io/party': 'processor' }, 'the agreements of party bank'],
  ])('gets its labels back, with a receipt: %s', async (_how, labels, reason) => {
    await label({ 'enc.metanode.io/party': 'bank' });
    // One that no selector names stays: admission lets the operator change no such label.
    await label({ ...labels, more: 'x' });
    await soon(() => expect(reports('Namespace', 'payments').at(-1)).toMatchObject({ reason: expect.stringContaining(reason) as string }));
    expect((await admin.get<KubeObject>(RESOURCES.Namespace.path('payments'))).metadata.labels).toEqual({ 'kubernetes.io/metadata.name': 'payments', 'enc.metanode.io/enforced': 'true', 'enc.metanode.io/party': 'bank', more: 'x' });
  });
});

describe('an EncCluster that was changed past admission', () => {
  it('does not reach the ledger where it would end a namespace’s enforcement', async () => {
    const select = (nobody: string | null) => admin.patch(RESOURCES.EncCluster.path('eu-cluster'), 'application/merge-patch+json', { spec: { enforcedNamespaceSelector: { matchLabels: { nobody } } } });
    const accepted = async () => (await admin.get<EncCluster & KubeObject>(RESOURCES.EncCluster.path('eu-cluster'))).status?.conditions?.find(({ type }) => type === 'Accepted');
    await select('has-it');
    await soon(async () => expect(await accepted()).toMatchObject({ status: 'False', reason: 'NamespaceLeavesEnforcement', message: expect.stringContaining('payments (of eu-cluster)') as string }));
    expect(client.policySet().clusters[0]!.spec.enforcedNamespaceSelector.matchLabels).toEqual({ 'enc.metanode.io/enforced': 'true' });
    await select(null);
    await soon(async () => expect(await accepted()).toMatchObject({ status: 'True' }));
  });
});

describe('a pod that is cut off', () => {
  it('is removed when somebody’s own NetworkPolicy opens what was cut', async () => {
    await runWorkload('reopened');
    const pod = await bringUp('reopened');
    await applyPolicy('sealed', 'terminate_connection', { expression: '"sealed" in pod.labels' });
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name)).metadata.labels).toMatchObject({ [RUNTIME_LABELS.cut]: 'true' }));
    await create(RESOURCES.NetworkPolicy, { metadata: { name: 'allow-all', namespace: 'payments' }, spec: { podSelector: {}, ingress: [{}], egress: [{}] } } as KubeObject);
    await soon(() => expect(actionsOf('Pod', pod.metadata.name).at(-1)).toContain('for NetworkPolicy allow-all would open again what is cut'));
    await remove(RESOURCES.NetworkPolicy, 'allow-all');
    await admin.delete(RESOURCES.BisoPolicy.path('sealed'));
  });
});

describe('objects that the API server cannot put into JSON', () => {
  it('keep no operator from working, and hide nothing that opens a cut', async () => {
    await createUnreadable(plane.kubeconfig, 'Service', 'default', 'spoilt');
    await soon(() => expect(informers!.services.whyUnread('default')).toBeDefined());
    await runWorkload('hidden');
    const { name } = (await bringUp('hidden')).metadata;
    await applyPolicy('blind', 'terminate_connection', { expression: 'pod.labels["enc.metanode.io/workload"] != "hidden"' });
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, name)).metadata.labels).toMatchObject({ [RUNTIME_LABELS.cut]: 'true' }));

    // By UTC it is in the year 10000, which the API server writes and cannot read.
    const managedFields = [{ manager: 'tenant', operation: 'Update', apiVersion: 'networking.k8s.io/v1', time: '9999-12-31T23:59:59-23:00', fieldsType: 'FieldsV1', fieldsV1: { 'f:a': {} } }];
    await admin.patch(RESOURCES.NetworkPolicy.path('enc-cut', 'payments'), 'application/merge-patch+json', { metadata: { managedFields }, spec: { egress: [{}] } });
    await soon(async () => expect((await inPayments<NetworkPolicy>(RESOURCES.NetworkPolicy, 'enc-cut')).spec).not.toHaveProperty('egress'));

    await createUnreadable(plane.kubeconfig, 'NetworkPolicy', 'payments', 'spoilt');
    await soon(() => expect(actionsOf('Pod', name).at(-1)).toContain('for a NetworkPolicy of its namespace cannot be read'));
    await remove(RESOURCES.NetworkPolicy, 'spoilt');
    await admin.delete(RESOURCES.BisoPolicy.path('blind'));
    await informers!.othersNetworkPolicies.catchUp(10_000);
    await soon(() => expect(informers!.othersNetworkPolicies.whyUnread('payments')).toBeUndefined());
  });
});

describe('a pod whose data may not go everywhere', () => {
  it('gets no node while a quota keeps its NetworkPolicy from being made, and says so', async () => {
    const quotas = '/api/v1/namespaces/payments/resourcequotas';
    await admin.create(quotas, { metadata: { name: 'none' }, spec: { hard: { 'count/networkpolicies.networking.k8s.io': '0' } } });
    await soon(async () => expect(await admin.get(`${quotas}/none`)).toHaveProperty('status.used'));
    await runWorkload('confined', 1, 'Confidential');
    const pod = await letIn('confined', []);
    await soon(async () => {
      const { spec, status } = await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name);
      expect([spec.nodeName, status?.conditions]).toMatchObject([undefined, [{ type: 'PodScheduled', status: 'False', message: expect.stringMatching(/enc-flows-confidential-eu.*exceeded quota/) as string }]]);
    });
    await admin.delete(`${quotas}/none`);
    await bound(pod);
    await inPayments(RESOURCES.NetworkPolicy, 'enc-flows-confidential-eu');
  });
});

describe('large objects of a namespace that has no room for them', () => {
  const ALL = 2 ** 40;
  const tolerations = Array.from({ length: 120 }, (_, number) => ({ key: `${`${'a'.repeat(60)}.`.repeat(4)}example/taint-${number}`, value: 'b'.repeat(60), operator: 'Equal', effect: 'NoSchedule' }));
  const labels = Object.fromEntries(Array.from({ length: 200 }, (_, number) => [`${'a'.repeat(60)}.example/label-${number}`, 'b'.repeat(60)]));
  const template = (spec: object) => ({ spec: { template: { spec } } });
  const change = (resource: ResourceType, name: string, patch: object) => admin.patch(resource.path(name, 'payments'), 'application/merge-patch+json', patch);
  const withoutRoom = async (meanwhile: () => Promise<void>) => {
    allowance.take('payments', ALL);
    await meanwhile().finally(() => allowance.take('payments', -ALL));
  };

  it('wait and say why: a Workload, then its pod; one that was placed runs on, whatever is added to it', async () => {
    await withoutRoom(async () => {
      await runWorkload('bulky', 0);
      await change(RESOURCES.Workload, 'bulky', template({ tolerations }));
      const events = () => admin.get<{ items: { message: string }[] }>('/api/v1/namespaces/payments/events', { fieldSelector: 'reason=TooLarge' });
      await soon(async () => expect((await events()).items[0]?.message).toContain('Workload payments/bulky is left aside'));
    });
    await soon(async () => expect(await inPayments(RESOURCES.Deployment, 'bulky')).toHaveProperty('spec.template.spec.tolerations'));
    let pod!: Pod;
    await withoutRoom(async () => {
      await change(RESOURCES.Workload, 'bulky', { spec: { replicas: 1 } });
      pod = await letIn('bulky', []);
      await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name)).status?.conditions).toMatchObject([{ type: 'PodScheduled', message: expect.stringContaining('is left aside') as string }]));
    });
    await bound(pod);
    await withoutRoom(async () => {
      await change(RESOURCES.Pod, pod.metadata.name, { metadata: { labels } });
      await soon(() => expect(informers!.pods.get(`payments/${pod.metadata.name}`)?.metadata.labels).toMatchObject(labels));
      expect((await inPayments<Pod>(RESOURCES.Pod, pod.metadata.name)).metadata.deletionTimestamp).toBeUndefined();
    });
    await remove(RESOURCES.Workload, 'bulky');
  });
});

describe('a pod without a certificate', () => {
  it('does not run on for years by being deleted with a long grace period', async () => {
    const spec = { nodeName: 'us-1', containers: [{ name: 'main', image: 'demo:1' }], terminationGracePeriodSeconds: 1e9 };
    await create(RESOURCES.Pod, { metadata: { name: 'lingers', namespace: 'payments' }, spec } as KubeObject);
    await remove(RESOURCES.Pod, 'lingers');
    expect((await inPayments<Pod>(RESOURCES.Pod, 'lingers')).metadata.deletionGracePeriodSeconds).toBe(1e9);
    await soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, 'lingers')).metadata.deletionGracePeriodSeconds).toBe(30));
    await admin.delete(RESOURCES.Pod.path('lingers', 'payments'), { gracePeriodSeconds: 0 });
  });

  it('that came past admission does not go on running, whatever scheduler it names', async () => {
    const spec = { nodeName: 'us-1', schedulerName: 'mine', containers: [{ name: 'main', image: 'demo:1' }], terminationGracePeriodSeconds: 0 };
    await create(RESOURCES.Pod, { metadata: { name: 'stowaway', namespace: 'payments' }, spec } as KubeObject);
    await gone(RESOURCES.Pod, 'stowaway');
    await soon(() => expect(reports('Pod', 'stowaway')[0]).toMatchObject({ outcome: 'applied', reason: expect.stringContaining('NotCertified') as string }));
  });
});

describe('a Workload of five pods that have to leave', () => {
  it('has two under way, the second when the first new one has its node, and one goes for each that serves', async () => {
    await runWorkload('many', 5);
    const known: string[] = [];
    while (known.length < 5) known.push((await bringUp('many', known)).metadata.uid);
    await admin.delete(RESOURCES.BisoPolicy.path('stays-in-eu'));
    await applyPolicy('leaves-eu-1', 'migrate_workload', { expression: 'node.name != "eu-1"' });
    const counts = async () => {
      const moved = (await podsOf('many')).filter(({ metadata }) => metadata.labels?.[RUNTIME_LABELS.moving]);
      return { begun: moved.length, gone: moved.filter(({ metadata }) => metadata.deletionTimestamp).length };
    };
    await soon(async () => expect(await counts()).toEqual({ begun: 1, gone: 0 }));
    const first = await admit('many', known);
    const second = await admit('many', [...known, first.metadata.uid]);
    expect(await counts()).toEqual({ begun: 2, gone: 0 });
    await start(second);
    await soon(async () => expect(await counts()).toEqual({ begun: 3, gone: 1 }));
    await start(first);
    await soon(async () => expect(await counts()).toEqual({ begun: 3, gone: 2 }));
  });
});

// Last: the namespace's cut is not relied on for a minute afterwards.
describe('a pod whose cut is opened again and again', () => {
  it('is removed when that was put right for the third time', async () => {
    await runWorkload('stubborn');
    const { name } = (await bringUp('stubborn')).metadata;
    await applyPolicy('closed', 'terminate_connection', { expression: 'pod.labels["enc.metanode.io/workload"] != "stubborn"' });
    await soon(() => expect(actionsOf('Pod', name)).toEqual([`cut all connections of pod ${name} by NetworkPolicy`]));
    const isOpen = async () => 'egress' in (await inPayments<NetworkPolicy>(RESOURCES.NetworkPolicy, 'enc-cut')).spec;
    const isRemoved = async () => (await inPayments<Pod>(RESOURCES.Pod, name)).metadata.deletionTimestamp !== undefined;
    for (let opened = 0; opened < 3 && !(await isRemoved()); opened++) {
      await admin.patch(RESOURCES.NetworkPolicy.path('enc-cut', 'payments'), 'application/merge-patch+json', { spec: { egress: [{}] } });
      await soon(async () => expect(await isOpen()).toBe(false));
    }
    await soon(async () => expect(await isRemoved()).toBe(true));
    await soon(() => expect(actionsOf('Pod', name).at(-1)).toContain('enc-cut'));
  });
});
