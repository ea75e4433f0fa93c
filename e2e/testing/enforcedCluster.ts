// An operator on a real API server with its controllers, a chain in memory, and the enforced namespace payments; the test plays webhook and kubelet.
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, vi } from 'vitest';
import type { BisoPolicy, Workload } from '../../api/index.js';
import { sample } from '../../api/testing/samples.js';
import { createNodeKey } from '../../chain/client/keyFile.js';
import { journalSignatures } from '../../chain/client/journalSignatures.js';
import { SUPPORTED_PROTOCOL } from '../../chain/ledger/protocol/protocol.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import { keyOf, testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { stateKeys, type WorkloadRecord } from '../../chain/types.js';
import { startControlPlane, type ControlPlane } from '../cluster/controlPlane.js';
import { kubectlFor } from '../stack/kubectl.js';
import { writeServiceAccountKubeconfig } from '../stack/serviceAccountKubeconfig.js';
import { AgentReconciler } from '../../operator/agent/agentReconciler.js';
import type { NodePlace } from '../../operator/agent/config.js';
import { ownCommitments } from '../../operator/agent/ownCommitments.js';
import { ChainWriter } from '../../operator/ledger/chainWriter.js';
import { createInformers, stopInformers, type Informers } from '../../operator/informers.js';
import { PodBooks } from '../../operator/ledger/podBooks.js';
import { Operator } from '../../operator/operator.js';
import { EventRecorder } from '../../operator/runtime/eventRecorder.js';
import { Allowance } from '../../kube/allowance.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, type KubeObject, type Node, type Pod, type ResourceType } from '../../kube/kubeObject.js';
import { createMetrics } from '../../operator/runtime/metrics.js';
import { honestVerdict } from '../../operator/testing/honestVerdict.js';
import { MemoryChain } from '../../operator/testing/memoryChain.js';
import { silentLogger } from '../../operator/testing/silentLogger.js';

const checkout = fileURLToPath(new URL('../..', import.meta.url));
export let plane: ControlPlane;
export let admin: KubeApi;
export let own: KubeApi;
export let operator: Operator;
export let informers: Informers | undefined;
export const allowance = new Allowance();
const ledger = new TestChain(testGenesis({ protocol: SUPPORTED_PROTOCOL }));
export const client = new MemoryChain(ledger);
export const soon = <T>(what: () => Promise<T> | T) => vi.waitFor(what, { timeout: 30_000, interval: 50 });

export const inPayments = <T extends KubeObject>({ path: where }: ResourceType, name: string) => admin.get<T>(where(name, 'payments'));
export const gone = (resource: ResourceType, name: string) =>
  soon(async () => expect(await inPayments(resource, name).then(() => 'there', (error: unknown) => isKubeError(error, 'NotFound') && 'gone')).toBe('gone'));
export const create = (resource: ResourceType, object: KubeObject) => admin.create(resource.path('', object.metadata.namespace).replace(/\/$/, ''), object);
export const remove = (resource: ResourceType, name: string) => admin.delete(resource.path(name, 'payments'));
export const reports = (kind: string, name: string) => client.statements().filter(({ operationType, object }) => operationType === 'reconcile.report' && object?.kind === kind && object.name === name);
export const actionsOf = (kind: string, name: string) => reports(kind, name).flatMap(({ details }) => (details as { actions: string[] }).actions);

export async function joinNode(name: string, region: NodePlace['region']): Promise<void> {
  await create(RESOURCES.Node, { metadata: { name } });
  const status = { allocatable: { cpu: '4', memory: '8Gi', pods: '20', 'ephemeral-storage': '10Gi' }, conditions: [{ type: 'Ready', status: 'True' }] };
  const node = await admin.patch<Node>(`${RESOURCES.Node.path(name)}/status`, 'application/strategic-merge-patch+json', { status });
  await admin.patch(RESOURCES.Node.path(name), 'application/merge-patch+json', { spec: { taints: null } });
  const chain = new ChainWriter(client.as('node-operator'), createMetrics());
  const places = new Map([[name, { name, region, zone: '' }]]);
  const agent = new AgentReconciler({
    api: admin,
    client,
    chain,
    account: '',
    events: new EventRecorder(admin, silentLogger(), 'agent'),
    node: () => node,
    commitments: ownCommitments({ client, chain, places, keys: new Map([[name, createNodeKey()]]), networkBandwidth: 0 }),
  });
  await agent.reconcile(name);
}

/** Internal data of the EU, which may go anywhere until a policy says otherwise. */
export async function runWorkload(name: string, replicas = 1, classification: Workload['spec']['dataClassification'] = 'Internal'): Promise<void> {
  const object = sample('Workload') as Workload & KubeObject;
  object.metadata = { name, namespace: 'payments' };
  object.spec.dataClassification = classification;
  object.spec.agreementRefs = [];
  object.spec.replicas = replicas;
  Object.assign(object.spec.template.spec, { containers: [{ name: 'main', image: 'enc.local/demo:1', resources: { requests: { cpu: '10m' } } }] });
  await create(RESOURCES.Workload, object);
}

export const podsOf = async (workload: string) => (await admin.get<{ items: Pod[] }>('/api/v1/namespaces/payments/pods', { labelSelector: `enc.metanode.io/workload=${workload}` })).items;

/** As webhook: the next pod is admitted. */
export async function letIn(workload: string, known: readonly string[]): Promise<Pod> {
  const pod = await soon(async () => {
    const [fresh] = (await podsOf(workload)).filter(({ metadata }) => !known.includes(metadata.uid));
    expect(fresh).toBeDefined();
    return fresh!;
  });
  const { labels = {} } = (await admin.get<KubeObject>(RESOURCES.Namespace.path('payments'))).metadata;
  const owner = ledger.record<WorkloadRecord>(stateKeys.workload('payments', workload))!;
  const verdict = honestVerdict(client.policySet(), pod, { time: ledger.nextTime, labels, workload: { name: owner.name, uid: owner.uid } });
  client.commit([ledger.sign('webhook', 'admission.verdict', verdict)]);
  return pod;
}

export const bound = ({ metadata: { name } }: Pod) => soon(async () => expect((await inPayments<Pod>(RESOURCES.Pod, name)).spec.nodeName).toBeDefined());

/** Resolves once it is bound. */
export async function admit(workload: string, known: readonly string[]): Promise<Pod> {
  const pod = await letIn(workload, known);
  await bound(pod);
  return pod;
}

/** As kubelet. */
export async function start({ metadata: { name } }: Pod): Promise<Pod> {
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
  await admin.patch(`${RESOURCES.Pod.path(name, 'payments')}/status`, 'application/strategic-merge-patch+json', { status });
  return inPayments<Pod>(RESOURCES.Pod, name);
}

export const bringUp = async (workload: string, known: readonly string[] = []) => start(await admit(workload, known));

export async function applyPolicy(name: string, action: BisoPolicy['spec']['violationAction'], requirement: object): Promise<void> {
  const policy = sample('BisoPolicy') as BisoPolicy & KubeObject;
  policy.metadata = { name };
  Object.assign(policy.spec, { regions: ['EU'], classifications: ['Internal'], violationAction: action, rules: [{ ...policy.spec.rules[0]!, match: {}, requirement }] });
  await create(RESOURCES.BisoPolicy, policy);
}

const ownKubeconfig = () => path.join(plane.folder, 'operator.kubeconfig');
export async function lead(): Promise<void> {
  own = kubeApiFromFile(ownKubeconfig());
  const [logger, metrics] = [silentLogger(), createMetrics()];
  informers = createInformers(own, logger, metrics, allowance);
  operator = new Operator({ api: own, client, genesis: ledger.genesis, logger, metrics, informers, books: new PodBooks(client, logger), identity: 'test', journal: { namespace: 'enc-system', signatures: journalSignatures(client, keyOf('operator')) } });
  await operator.start();
}

export async function setUp(): Promise<void> {
  plane = await startControlPlane({ controllerManager: true });
  admin = kubeApiFromFile(plane.kubeconfig);
  const kubectl = kubectlFor(plane.kubeconfig, plane.binDir);
  for (const folder of ['crds', 'config/crds', 'config/rbac'])
    expect(await kubectl(['apply', '--server-side', '-f', path.join(checkout, folder)])).toMatchObject({ code: 0 });
  for (const kind of ['EncCluster', 'Workload', 'BisoPolicy', 'TrafficRule', 'PolicyReport'] as const) await soon(() => admin.get(RESOURCES[kind].collection));
  await create(RESOURCES.Namespace, { metadata: { name: 'payments', labels: { 'enc.metanode.io/enforced': 'true' } } });
  await writeServiceAccountKubeconfig(kubectl, { adminKubeconfig: plane.kubeconfig, namespace: 'enc-system', account: 'enc-operator', file: ownKubeconfig() });
  await lead();
  const cluster = sample('EncCluster') as KubeObject;
  cluster.metadata.name = 'eu-cluster';
  await create(RESOURCES.EncCluster, cluster);
  await soon(() => expect(client.policySet().clusters).toHaveLength(1));
  await joinNode('us-1', 'US');
}

export async function tearDown(): Promise<void> {
  await operator?.stop();
  if (informers) await stopInformers(informers);
  own?.close();
  admin?.close();
  await plane?.stop();
}
