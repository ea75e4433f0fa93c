// What a former leader leaves to the next one, with whom it shares the copies of the cluster; and what a change of policies calls for.
import { randomUUID } from 'node:crypto';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { TrafficRule } from '../api/index.js';
import { FINALIZER } from '../api/labels.js';
import { sample } from '../api/testing/samples.js';
import type { ChainClient } from '../chain/client/types.js';
import type { PolicyChange } from '../chain/governanceTypes.js';
import { DAY, GovernedChain, governedGenesis } from '../chain/ledger/testing/governedChain.js';
import { ReadyChain } from '../chain/ledger/testing/readyChain.js';
import { agreementDeploy, clusterPut, nodeCommit, nodeReport, podFacts, rulePut } from '../chain/ledger/testing/samplePayloads.js';
import { TestChain } from '../chain/ledger/testing/testChain.js';
import { testGenesis } from '../chain/ledger/testing/testGenesis.js';
import { stateKeys, type Genesis, type NodeRecord, type Payloads } from '../chain/types.js';
import { aPolicySet, euOnly, NOON, someFacts } from '../policy/testing/builders.js';
import { judge } from './enforcement/judge.js';
import { RunningPods } from './enforcement/runningPods.js';
import { createInformers } from './informers.js';
import { PodBooks } from './ledger/podBooks.js';
import { LostNodes } from './node/lostNodes.js';
import { Operator } from './operator.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { RESOURCES, type KubeObject, type Pod } from '../kube/kubeObject.js';
import { createMetrics } from './runtime/metrics.js';
import { clusterOf, quietWatch } from './testing/clusterOf.js';
import { honestVerdict } from './testing/honestVerdict.js';
import { MemoryChain } from './testing/memoryChain.js';
import { silentLogger } from './testing/silentLogger.js';

const clusterWith = (collection: string, object: KubeObject) => clusterOf({ [collection]: object });

it('is stopped again without keeping others from hearing of the cluster', async () => {
  const api = clusterWith(RESOURCES.Node.collection, { metadata: { name: 'eu-1', uid: 'u', resourceVersion: '1' } });
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const informers = createInformers(api, logger, metrics);
  const former = new Operator({ api, client: {} as ChainClient, genesis: { consensus: {} } as Genesis, logger, metrics, informers, books: {} as PodBooks, identity: 'former' });
  await former.stop();
  const heard = vi.fn();
  informers.nodes.onChange(heard);
  await former.stop();
  await informers.nodes.start();
  expect(heard).toHaveBeenCalledTimes(1);
});

it('tells the results of policies while it leads, and leaves those of the next one alone', async () => {
  const client = new MemoryChain(new TestChain());
  const api = clusterWith(RESOURCES.Node.collection, { metadata: { name: 'eu-1', uid: 'u', resourceVersion: '1' } });
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const lead = () => new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  const judgement = judge(aPolicySet({ policies: [euOnly] }), { facts: someFacts(), region: 'US', time: NOON });
  const spies = [vi.spyOn(RunningPods.prototype, 'all').mockReturnValue([{ metadata: { uid: 'p' } } as Pod]), vi.spyOn(RunningPods.prototype, 'judged').mockReturnValue({ pod: 'p', judgement })];
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  const fails = async () => /kind="BisoPolicy".*result="fail"} 1/.test(await metrics.registry.getSingleMetricAsString('enc_operator_policy_results'));
  const former = lead();
  expect(await fails()).toBe(true);
  await former.stop();
  expect(await fails()).toBe(false);
  const next = lead();
  onTestFinished(() => next.stop());
  await former.stop();
  expect(await fails()).toBe(true);
});

it('places pods that wait first when it takes over: the ledger is asked about each of the others of which it has listed no decision', async () => {
  const client = new MemoryChain(new TestChain());
  const podOf = (name: string, node: object) => ({ metadata: { name, namespace: 'payments', uid: name, resourceVersion: '1' }, spec: { schedulerName: 'enc-scheduler', ...node } });
  const pods = [...Array.from({ length: 2_000 }, (_, index) => podOf(`old-${index}`, { nodeName: 'eu-1' })), podOf('new', {})];
  const api = { ...clusterOf({}), get: (path: string) => Promise.resolve({ items: path === RESOURCES.Pod.collection ? pods : [], metadata: { resourceVersion: '1' } }) } as unknown as KubeApi;
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const informers = createInformers(api, logger, metrics);
  await informers.pods.start();
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers, books: new PodBooks(client, logger), identity: 'one' });
  const getState = vi.spyOn(client, 'getState');
  await operator.start();
  const when = (pod: string) => getState.mock.calls.findIndex(([key]) => key.endsWith(`/${pod}`));
  await vi.waitFor(() => expect(when('old-1999')).toBeGreaterThan(0), 5_000);
  expect(when('new')).toBeGreaterThanOrEqual(0);
  // Among those that are asked about at once.
  expect(when('new')).toBeLessThan(1_500);
  await operator.stop();
});

it("keeps no namespace's pod waiting behind all those of another", async () => {
  const client = new MemoryChain(new TestChain());
  const podOf = (namespace: string, name: string) => ({ metadata: { name, namespace, uid: name, resourceVersion: '1' }, spec: { schedulerName: 'enc-scheduler' } });
  const pods = [...Array.from({ length: 1_000 }, (_, index) => podOf('many', `of-many-${index}`)), podOf('few', 'single')];
  const api = { ...clusterOf({}), get: (path: string) => Promise.resolve({ items: path === RESOURCES.Pod.collection ? pods : [], metadata: { resourceVersion: '1' } }) } as unknown as KubeApi;
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  const getState = vi.spyOn(client, 'getState');
  await operator.start();
  const when = (pod: string) => getState.mock.calls.findIndex(([key]) => key.endsWith(`/${pod}`));
  await vi.waitFor(() => expect(when('of-many-999')).toBeGreaterThan(0), 5_000);
  expect(when('single')).toBeGreaterThanOrEqual(0);
  expect(when('single')).toBeLessThan(when('of-many-9'));
  await operator.stop();
});

it('places a pod whose verdict comes when it has given up asking', async () => {
  const client = new MemoryChain(new ReadyChain());
  const labels = { 'enc.metanode.io/enforced': 'true' };
  const its = { 'enc.metanode.io/data-classification': 'Internal', 'enc.metanode.io/data-region': 'EU' };
  const pod = { metadata: { namespace: 'payments', name: 'late', uid: 'late-uid', resourceVersion: '1', labels: its }, spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main', image: 'demo:1' }] } } as unknown as Pod;
  const api = clusterOf({ [RESOURCES.Pod.collection]: pod, [RESOURCES.Namespace.collection]: { metadata: { name: 'payments', uid: 'n', resourceVersion: '1', labels } } });
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  await operator.start();
  const answers = () => client.statements().filter(({ operationType }) => operationType === 'placement.request').map(({ code }) => code);
  await vi.waitFor(() => expect(answers()).toEqual(Array(8).fill('NotAdmitted')), 30_000);
  const verdict = honestVerdict(client.policySet(), pod, { time: client.ledger.header.timestamp, labels, workload: null });
  client.commit([client.ledger.sign('webhook', 'admission.verdict', verdict, { operationId: randomUUID() })]);
  await vi.waitFor(() => expect(answers()[8]).toBe('Placed'), 10_000);
  await operator.stop();
}, 60_000);

/** An operator that has taken over a cluster in which a placed pod runs. */
async function overRunningPod() {
  const ledger = new ReadyChain();
  const client = new MemoryChain(ledger);
  const labels = { 'enc.metanode.io/enforced': 'true' };
  const its = { 'enc.metanode.io/data-classification': 'Internal', 'enc.metanode.io/data-region': 'EU' };
  const asked = { metadata: { namespace: 'payments', name: 'old', uid: 'old-uid', resourceVersion: '1', labels: its }, spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main', image: 'demo:1' }] } } as unknown as Pod;
  const verdict = honestVerdict(client.policySet(), asked, { time: ledger.nextTime, labels, workload: null });
  ledger.run('webhook', 'admission.verdict', verdict);
  expect(ledger.place('old', { podUid: 'old-uid', specHash: verdict.facts.object.specHash })).toMatchObject({ code: 'Placed' });
  const pod = { ...asked, spec: { ...asked.spec, nodeName: 'eu-1' }, status: { phase: 'Running' } };
  const written: string[] = [];
  const cluster = clusterOf({ [RESOURCES.Pod.collection]: pod, [RESOURCES.Namespace.collection]: { metadata: { name: 'payments', uid: 'n', resourceVersion: '1', labels } } }, (path) => written.push(path));
  const removed = vi.fn(() => Promise.resolve());
  const api = { ...cluster, get: (path: string) => (path === RESOURCES.Pod.path('old', 'payments') ? Promise.resolve(pod) : cluster.get(path)), delete: removed } as KubeApi;
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  const getState = vi.spyOn(client, 'getState');
  await operator.start();
  // The scheduler has followed it, and it was judged and marked with its region.
  await vi.waitFor(() => expect(client.statements()).toContainEqual(expect.objectContaining({ operationType: 'placement.transition', code: 'Running' })), 5_000);
  await vi.waitFor(() => expect(written).toContain(RESOURCES.Pod.path('old', 'payments')), 5_000);
  return { operator, client, getState, removed };
}

it('asks the ledger about none of the pods that run when it takes over', async () => {
  const { operator, getState } = await overRunningPod();
  expect(getState.mock.calls.filter(([key]) => key.endsWith('/old-uid'))).toEqual([]);
  await operator.stop();
});

it('removes a pod of which the former leader said that it has failed, though that is final only now', async () => {
  const { operator, client, removed } = await overRunningPod();
  client.commit([client.ledger.sign('operator', 'placement.transition', { podUid: 'old-uid', to: 'Failed', reason: 'its node is lost' }, { operationId: randomUUID() })]);
  await vi.waitFor(() => expect(removed).toHaveBeenCalledWith(RESOURCES.Pod.path('old', 'payments'), expect.anything()), 5_000);
  await operator.stop();
});

it('lets pods go that went while no operator looked, and reads only once which there are', async () => {
  const ledger = new TestChain();
  const client = new MemoryChain(ledger);
  ledger.run('operator', 'cluster.put', clusterPut());
  const pod = { metadata: { name: 'tool', namespace: 'payments', uid: 'tool-uid', labels: { 'enc.metanode.io/data-classification': 'Internal', 'enc.metanode.io/data-region': 'EU' } }, spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main', image: 'demo:1' }] } } as unknown as Pod;
  const verdict = honestVerdict(client.policySet(), pod, { time: ledger.nextTime, labels: { 'enc.metanode.io/enforced': 'true' }, workload: null });
  expect(ledger.run('webhook', 'admission.verdict', verdict)).toMatchObject({ code: 'Admitted' });
  ledger.commit([], ledger.nextTime + 120_000);
  const listState = vi.spyOn(client, 'listState');
  const api = clusterWith(RESOURCES.EncCluster.collection, { metadata: { name: clusterPut().name, uid: 'c', resourceVersion: '1', deletionTimestamp: '2026-01-01T00:00:00Z' } });
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  await operator.start();
  await vi.waitFor(() => expect(client.statements()).toContainEqual(expect.objectContaining({ operationType: 'placement.transition', code: 'Released' })), 5_000);
  expect(listState.mock.calls.filter(([prefix]) => prefix === 'admission/')).toHaveLength(1);
  await operator.stop();
});

it('sends a PolicyException that was refused again when policies change: its policy may have come after it', async () => {
  const client = new MemoryChain(new TestChain());
  const exception = sample('PolicyException');
  Object.assign(exception.metadata, { uid: 'u', generation: 1, resourceVersion: '1', finalizers: [FINALIZER] });
  exception.spec.expiresAt = new Date(client.head().timestamp + 3_600_000).toISOString();
  const api = clusterWith(RESOURCES.PolicyException.collection, exception);
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  const answers = () => client.statements().flatMap(({ operationType, code }) => (operationType === 'exception.put' ? [code] : []));
  const isTold = () => expect(client.statements().at(-1)).toMatchObject({ operationType: 'reconcile.report' });
  await operator.start();
  await vi.waitFor(isTold, 10_000);
  expect(answers()).toEqual(['UnknownTarget']);
  const { metadata, spec } = sample('BisoPolicy');
  client.commit([client.ledger.sign('operator', 'policy.put', { name: metadata.name, uid: 'p', generation: 1, spec }, { operationId: randomUUID() })]);
  await vi.waitFor(() => expect(answers()).toHaveLength(2), 10_000);
  await operator.stop();
});

it('reads all nodes for the status of an EncCluster once for many that have changed', async () => {
  const client = new MemoryChain(new TestChain());
  const cluster = sample('EncCluster');
  Object.assign(cluster.metadata, { uid: 'u', generation: 1, resourceVersion: '1', finalizers: [FINALIZER] });
  const api = clusterWith(RESOURCES.EncCluster.collection, cluster);
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  await operator.start();
  await vi.waitFor(() => expect(client.statements().at(-1)).toMatchObject({ operationType: 'reconcile.report' }), 10_000);
  const listState = vi.spyOn(client, 'listState');
  const run = <T extends 'node.commit' | 'node.report'>(type: T, payload: Payloads[T]) => client.commit([client.ledger.sign(type === 'node.commit' ? 'node-operator' : 'operator', type, payload, { operationId: randomUUID() })]);
  run('node.commit', nodeCommit('eu-1'));
  for (let disks = 0; disks < 10; disks++) {
    run('node.report', nodeReport('eu-1', { labels: { disks: String(disks) } }));
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  expect(listState.mock.calls.filter(([prefix]) => prefix === 'node/').length).toBeLessThan(5);
  await operator.stop();
});

it('says of a pod whose flow somebody is to be told of, and of the rule, that nobody can be reached', async () => {
  const ledger = new TestChain();
  const client = new MemoryChain(ledger);
  const obligations = [{ type: 'notify' as const, parameters: { to: 'https://notices.invalid/' } }];
  const rule = { ...rulePut('told-of'), spec: { ...rulePut().spec, conditions: {}, obligations } };
  for (const [type, payload] of [['cluster.put', clusterPut()], ['rule.put', rule]] as const) expect(ledger.run('operator', type, payload)).toMatchObject({ outcome: 'applied' });
  const labels = { 'enc.metanode.io/enforced': 'true' };
  const its = { 'enc.metanode.io/data-classification': 'Internal', 'enc.metanode.io/data-region': 'EU' };
  const metadata = { namespace: 'payments', name: 'tool', uid: 'tool-uid', resourceVersion: '1', labels: its };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main', image: 'demo:1' }] } } as unknown as Pod;
  expect(ledger.run('webhook', 'admission.verdict', honestVerdict(client.policySet(), pod, { time: ledger.nextTime, labels, workload: null }))).toMatchObject({ code: 'Admitted' });

  const written: { path: string; object: object }[] = [];
  const trafficRule = { apiVersion: 'enc.metanode.io/v1alpha1', kind: 'TrafficRule', metadata: { name: 'told-of', uid: rule.uid, generation: 1, resourceVersion: '1', finalizers: [FINALIZER] }, spec: rule.spec };
  const namespace = { metadata: { name: 'payments', uid: 'n', resourceVersion: '1', labels } };
  const api = clusterOf({ [RESOURCES.Pod.collection]: pod, [RESOURCES.Namespace.collection]: namespace, [RESOURCES.TrafficRule.collection]: trafficRule }, (path, object) => written.push({ path, object }));
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  await operator.start();
  const note = expect.stringContaining('notices.invalid') as string;
  for (const name of ['tool', 'told-of'])
    await vi.waitFor(() => expect(written).toContainEqual({ path: expect.any(String) as string, object: expect.objectContaining({ reason: 'NoticeNotSent', note, regarding: expect.objectContaining({ name }) as object }) as object }), 15_000);
  expect(written.find(({ path }) => path.includes('/enc-flows-internal-eu'))?.object).toMatchObject({ metadata: { annotations: { 'runtime.enc.metanode.io/notices': expect.stringMatching(/^{"[0-9a-f]{24}":[1-9]\d*}$/) as string } } });
  await operator.stop();
});

it('closes the flows of pods whose namespace it hears of after them, and makes its Workloads', async () => {
  const ledger = new TestChain();
  const client = new MemoryChain(ledger);
  ledger.run('operator', 'cluster.put', clusterPut());
  const labels = { 'enc.metanode.io/enforced': 'true' };
  const its = { 'enc.metanode.io/data-classification': 'Restricted', 'enc.metanode.io/data-region': 'EU' };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'payments', name: 'tool', uid: 'tool-uid', resourceVersion: '1', labels: its }, spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main', image: 'demo:1' }] } } as unknown as Pod;
  expect(ledger.run('webhook', 'admission.verdict', honestVerdict(client.policySet(), pod, { time: ledger.nextTime, labels, workload: null }))).toMatchObject({ code: 'Admitted' });
  const written: string[] = [];
  let tell: (line: unknown) => void = () => undefined;
  const watch: KubeApi['watch'] = (path, query, onLine, ...more) => {
    if (path === RESOURCES.Namespace.collection) tell = onLine;
    return quietWatch(path, query, onLine, ...more);
  };
  const workload = sample('Workload');
  Object.assign(workload.metadata, { namespace: 'payments', uid: 'w', generation: 1, resourceVersion: '1', finalizers: [FINALIZER] });
  workload.spec.clusterRef = clusterPut().name;
  const api = { ...clusterOf({ [RESOURCES.Pod.collection]: pod, [RESOURCES.Workload.collection]: workload }, (path) => written.push(path)), watch };
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  await operator.start();
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  expect(written.filter((path) => /networkpolicies|deployments/.test(path))).toEqual([]);
  tell({ type: 'ADDED', object: { metadata: { name: 'payments', uid: 'n', resourceVersion: '2', labels } } });
  await vi.waitFor(() => expect(written).toContainEqual(expect.stringContaining('/networkpolicies/enc-flows-restricted-eu')), 5_000);
  await vi.waitFor(() => expect(written).toContainEqual(expect.stringContaining('/deployments/')), 5_000);
  await operator.stop();
});

it('reports what a pod of others holds of its node when that is resized in place', async () => {
  const ledger = new ReadyChain({}, testGenesis({ protocol: 2 }));
  const client = new MemoryChain(ledger);
  const node = { metadata: { name: 'eu-1', uid: 'n', resourceVersion: '1' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  const asking = (memory: string) => ({ metadata: { namespace: 'free', name: 'cache', uid: 'c', resourceVersion: memory }, spec: { nodeName: 'eu-1', containers: [{ name: 'main', resources: { requests: { memory } } }] } });
  let tell: (line: unknown) => void = () => undefined;
  const watch: KubeApi['watch'] = (path, query, onLine, ...more) => {
    if (path === RESOURCES.Pod.collection) tell = onLine;
    return quietWatch(path, query, onLine, ...more);
  };
  const api = { ...clusterOf({ [RESOURCES.Node.collection]: node, [RESOURCES.Pod.collection]: asking('1000') }), watch, patch: async () => node } as KubeApi;
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  const held = async () => (await client.getState<NodeRecord>(stateKeys.node('eu-1'))).value?.others?.memoryBytes;
  await operator.start();
  await vi.waitFor(async () => expect(await held()).toBe(1_000), 5_000);
  // The pass that the pod's coming called for.
  await new Promise((resolve) => setTimeout(resolve, 6_000));
  tell({ type: 'MODIFIED', object: asking('2000') });
  await vi.waitFor(async () => expect(await held()).toBe(2_000), 10_000);
  await operator.stop();
}, 60_000);

it('tells, while it leads, when the agreement of an admitted pod ends', async () => {
  const ledger = new ReadyChain();
  const client = new MemoryChain(ledger);
  const { name, spec } = agreementDeploy();
  ledger.run('operator', 'agreement.deploy', agreementDeploy());
  expect(ledger.admit('pod-1', { data: { ...podFacts().data!, agreements: [name] } })).toMatchObject({ code: 'Admitted' });
  const [api, logger, metrics] = [clusterOf({}), silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  const expiry = async () => (await metrics.agreementExpiry.get()).values[0]!.value;
  await operator.start();
  await vi.waitFor(async () => expect(await expiry()).toBe(Date.parse(spec.terms.validUntil) / 1_000), 10_000);
  await operator.stop();
  expect(await expiry()).toBe(0);
});

it('places a pod that waited through an emergency as soon as a vote ends that', async () => {
  const ledger = new GovernedChain(governedGenesis({ protocol: 2 }));
  const client = new MemoryChain(ledger);
  const emergency = ledger.propose({ kind: 'Emergency', action: 'HaltPlacement', node: '' }).transactionId;
  ledger.vote(emergency, [0, 1, 2, 3]);
  const labels = { 'enc.metanode.io/enforced': 'true' };
  const its = { 'enc.metanode.io/data-classification': 'Internal', 'enc.metanode.io/data-region': 'EU' };
  const pod = { metadata: { namespace: 'payments', name: 'held', uid: 'held-uid', resourceVersion: '1', labels: its }, spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main', image: 'demo:1' }] } } as unknown as Pod;
  ledger.run('webhook', 'admission.verdict', honestVerdict(client.policySet(), pod, { time: ledger.nextTime, labels, workload: null }));
  const api = clusterOf({ [RESOURCES.Pod.collection]: pod, [RESOURCES.Namespace.collection]: { metadata: { name: 'payments', uid: 'n', resourceVersion: '1', labels } } });
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  await operator.start();
  const answers = () => client.statements().filter(({ operationType }) => operationType === 'placement.request').map(({ code }) => code);
  await vi.waitFor(() => expect(answers()).toEqual(['EmergencyHalt']), 10_000);
  const proposal = ledger.propose({ kind: 'EmergencyConfirmation', emergency, keep: false }).transactionId;
  client.commit([0, 1, 2, 3].map((index) => ledger.signAsValidator(index, 'proposal.vote', { proposal, approve: true })));
  await vi.waitFor(() => expect(answers()).toEqual(['EmergencyHalt', 'Placed']), 10_000);
  await operator.stop();
}, 30_000);

it('hears that a node is back, also while it lists the nodes and the blocks of before do not come', async () => {
  const ledger = new ReadyChain({}, testGenesis({ protocol: 2 }));
  const client = new MemoryChain(ledger);
  expect(ledger.run('node-operator', 'node.lost', { name: 'eu-1', reason: 'reboot' })).toMatchObject({ code: 'Lost' });
  const [onBlock, listState] = [client.onBlock.bind(client), client.listState.bind(client)];
  vi.spyOn(client as ChainClient, 'onBlock').mockImplementation((listener, fromHeight) => (fromHeight ? () => undefined : onBlock(listener)));
  vi.spyOn(client, 'listState').mockImplementation(async (prefix) => {
    const listed = await listState(prefix);
    if (prefix === stateKeys.beat('')) client.commit([ledger.sign('node-operator', 'node.beat', { nodes: ['eu-1'] }, { operationId: randomUUID() })]);
    return listed;
  });
  const receipt = vi.spyOn(LostNodes.prototype, 'receipt');
  const [api, logger, metrics] = [clusterOf({}), silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  await operator.start();
  expect((receipt.mock.contexts[0] as LostNodes).why('eu-1')).toBeUndefined();
  receipt.mockRestore();
  await operator.stop();
});

/** Starts the operator of a cluster that has this rule. Resolves, once there is one, with what tells its latest status. */
async function statusOfRule(client: MemoryChain, { name, uid, spec }: Payloads['rule.put']) {
  const rule = { ...sample('TrafficRule'), metadata: { name, uid, generation: 1, resourceVersion: '1', finalizers: [FINALIZER] }, spec };
  let status: TrafficRule['status'];
  const api = clusterOf({ [RESOURCES.TrafficRule.collection]: rule }, (path, object) => (status = path.includes('trafficrules') ? (object as TrafficRule).status : status));
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: uid });
  onTestFinished(() => operator.stop());
  await operator.start();
  await vi.waitFor(() => expect(status).toBeDefined(), 5_000);
  return () => status!;
}

describe('a rule that others change on the ledger', () => {
  const put = rulePut();
  const other = { ...put, uid: 'another', spec: { ...put.spec, priority: 7 } };

  async function clusterWithRule(client: MemoryChain, rule: Payloads['rule.put']) {
    const status = await statusOfRule(client, rule);
    return () => ({ state: status().state, accepted: status().conditions?.find(({ type }) => type === 'Accepted')?.reason });
  }
  async function active() {
    const client = new MemoryChain(new TestChain(testGenesis({ protocol: 2 })));
    const says = await clusterWithRule(client, put);
    expect(says().state).toBe('Active');
    const send = <T extends 'rule.put' | 'rule.remove'>(type: T, payload: Payloads[T]) => client.commit([client.ledger.sign('operator', type, payload, { operationId: randomUUID() })]);
    const puts = () => client.statements().filter(({ operationType }) => operationType === 'rule.put').map(({ object }) => object?.uid);
    return { client, says, send, puts, inForce: () => client.policySet().rules[0]?.spec };
  }
  const awhile = () => new Promise((resolve) => setTimeout(resolve, 200));

  it.each([['another', other.spec], ['the same', put.spec]])('takes its place back from a former one with %s text that was registered late', async (_, spec) => {
    const { says, send, puts, inForce } = await active();
    send('rule.put', { ...other, spec });
    await vi.waitFor(() => expect(puts()).toEqual([put.uid, other.uid, put.uid]), 5_000);
    expect([inForce(), says().state]).toEqual([put.spec, 'Active']);
  });

  it.each([
    ['changed', 'rule.put', { ...other, uid: put.uid, generation: 9 }, 'StaleGeneration'],
    ['removed', 'rule.remove', { name: put.name, uid: put.uid }, 'RemovedSince'],
  ] as const)('says so when it was %s under its own uid', async (_what, type, payload, accepted) => {
    const { says, send } = await active();
    send(type, payload);
    await vi.waitFor(() => expect(says()).toEqual({ state: 'Refused', accepted }), 5_000);
  });

  it('stays in force when a second cluster has another of that name, which is told, and has its turn when the first is removed', async () => {
    const { client, says, send, puts, inForce } = await active();
    const second = await clusterWithRule(client, other);
    await vi.waitFor(() => expect(second()).toEqual({ state: 'Refused', accepted: 'NameTaken' }), 5_000);
    await awhile();
    expect([puts(), inForce(), says().state]).toEqual([[put.uid, other.uid, put.uid], put.spec, 'Active']);
    send('rule.remove', { name: put.name, uid: put.uid });
    await vi.waitFor(() => expect([second().state, inForce()]).toEqual(['Active', other.spec]), 5_000);
  });

  it('is active in two clusters that have the same text, and is not put by turns', async () => {
    const { client, says, puts } = await active();
    const second = await clusterWithRule(client, { ...other, spec: put.spec });
    await vi.waitFor(() => expect(puts()).toHaveLength(3), 5_000);
    await awhile();
    expect([puts(), says().state, second().state]).toEqual([[put.uid, other.uid, put.uid], 'Active', 'Active']);
  });
});

describe('after a vote', () => {
  const NAME = 'eu-to-us';
  const put = rulePut(NAME);
  const voted = { ...put.spec, priority: 7 };

  /** What the operator comes to say of a TrafficRule whose object stays as it was. */
  async function statusAfter(change: PolicyChange) {
    const ledger = new GovernedChain(governedGenesis({ protocol: 2 }));
    const client = new MemoryChain(ledger);
    ledger.run('operator', 'rule.put', put);
    ledger.vote(ledger.propose({ kind: 'PolicyChange', changes: [change] }).transactionId, [0, 1, 2]);
    ledger.pass(7 * DAY);
    const status = await statusOfRule(client, put);
    await vi.waitFor(() => expect(status().state).toBe('Active'), 5_000);
    vi.spyOn(ledger, 'nextTime', 'get').mockReturnValueOnce(ledger.header.timestamp + 3 * DAY);
    client.commit([]);
    await vi.waitFor(() => expect(status().state).toBe('Refused'), 5_000);
    return { ledger, inForce: client.policySet().rules.find(({ name }) => name === NAME)?.spec, message: status().conditions!.find(({ type }) => type === 'Ready')!.message };
  }

  it('does not put a rule again that it removed, and lets its object go', async () => {
    const { ledger, inForce, message } = await statusAfter({ do: 'removeRule', name: NAME });
    expect(inForce).toBeUndefined();
    expect(message).toMatch(/was removed by proposal .*; delete the object$/);
    expect(ledger.run('operator', 'rule.remove', { name: NAME, uid: put.uid })).toMatchObject({ code: 'Absent' });
  });

  it('does not call the former text of a rule active, and takes the object once it has the new one', async () => {
    const { ledger, inForce, message } = await statusAfter({ do: 'putRule', name: NAME, spec: voted });
    expect(inForce).toEqual(voted);
    expect(message).toMatch(/was put by proposal .*; only another proposal can change or remove it$/);
    expect(ledger.run('operator', 'rule.put', { ...put, uid: 'another', spec: voted })).toMatchObject({ code: 'GovernedByVote' });
    expect(ledger.run('operator', 'rule.put', { ...put, generation: 2, spec: voted })).toMatchObject({ code: 'Updated' });
    expect(ledger.run('operator', 'rule.put', { ...put, generation: 3 })).toMatchObject({ code: 'GovernedByVote' });
  });
});
