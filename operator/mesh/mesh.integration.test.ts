// A Service that asks for it, before a real API server: the agent finds its pods, the ledger shares the calls, the operator leads them there.
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ENDPOINTS_ANNOTATION, FIELD_MANAGER, SLICE_LABELS } from '../../api/labels.js';
import { SUPPORTED_PROTOCOL } from '../../chain/ledger/protocol/protocol.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { nodeSecret } from '../../chain/ledger/testing/samplePayloads.js';
import { startControlPlane, type ControlPlane } from '../../e2e/cluster/controlPlane.js';
import { kubectlFor, must } from '../../e2e/stack/kubectl.js';
import { checkout } from '../../e2e/stack/layout.js';
import { writeServiceAccountKubeconfig } from '../../e2e/stack/serviceAccountKubeconfig.js';
import { EndpointBeats } from '../agent/endpointBeats.js';
import { ownSigner } from '../agent/endpointSigners.js';
import { endpointsOnLedger } from '../agent/endpointsOnLedger.js';
import { ServicePods } from '../agent/servicePods.js';
import { createInformers, stopInformers, type Informers } from '../informers.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { PodBooks } from '../ledger/podBooks.js';
import { Operator } from '../operator.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { RESOURCES, within } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import type { EndpointSlice } from './endpointSlices.js';

const NODE = 'eu-1';
const logger = silentLogger();
const metrics = createMetrics();
const ledger = new ReadyChain({}, testGenesis({ protocol: SUPPORTED_PROTOCOL }));
const client = new MemoryChain(ledger);
/** Addresses that answer nothing. */
const silent = new Set<string>();
let plane: ControlPlane;
let admin: KubeApi;
const accounts: KubeApi[] = [];
let operator: Operator;
let informers: Informers | undefined;
let pods: ServicePods;
let beats: EndpointBeats;

const soon = <T>(what: () => Promise<T> | T) => vi.waitFor(what, { timeout: 20_000, interval: 50 });
const served = async () => {
  const { items } = await admin.get<{ items: EndpointSlice[] }>(within('shop', RESOURCES.EndpointSlice).collection);
  return Object.fromEntries(items.flatMap(({ endpoints, ports }) => (ports ?? []).map(({ name, port }) => [`${name}:${port}`, (endpoints ?? []).flatMap(({ addresses }) => addresses)])));
};
const events = async () => (await admin.get<{ items: { regarding: { kind: string }; reason: string; note: string }[] }>('/apis/events.k8s.io/v1/namespaces/shop/events')).items.filter(({ regarding }) => regarding.kind === 'Service');
const change = (patch: object) => admin.patch(RESOURCES.Service.path('api', 'shop'), 'application/merge-patch+json', patch);

async function runPod(name: string, ip: string): Promise<void> {
  const containers = [{ name: 'main', image: 'none', ports: [{ name: 'web', containerPort: 8080 }] }];
  // A new namespace gets its service account a moment later.
  await soon(() => admin.create(within('shop', RESOURCES.Pod).collection, { metadata: { name, labels: { app: 'api' } }, spec: { nodeName: NODE, containers } }));
  const status = { phase: 'Running', podIP: ip, podIPs: [{ ip }], conditions: [{ type: 'Ready', status: 'True' }] };
  await admin.patch(`${RESOURCES.Pod.path(name, 'shop')}/status`, 'application/strategic-merge-patch+json', { status });
}

async function accountOf(name: string): Promise<KubeApi> {
  const file = path.join(plane.folder, `${name}.kubeconfig`);
  await writeServiceAccountKubeconfig(kubectlFor(plane.kubeconfig, plane.binDir), { adminKubeconfig: plane.kubeconfig, namespace: 'enc-system', account: name, file });
  const api = kubeApiFromFile(file);
  accounts.push(api);
  return api;
}

beforeAll(async () => {
  plane = await startControlPlane({ controllerManager: true });
  admin = kubeApiFromFile(plane.kubeconfig);
  const kubectl = kubectlFor(plane.kubeconfig, plane.binDir);
  for (const folder of ['crds', 'config/crds', 'config/rbac']) await must(kubectl, ['apply', '--server-side', '-f', path.join(checkout, folder)]);
  await must(kubectl, ['wait', '--for=condition=Established', '--timeout=60s', '-f', path.join(checkout, 'crds')]);
  await admin.create(RESOURCES.Namespace.collection, { metadata: { name: 'shop' } });
  await admin.create(RESOURCES.Node.collection, { metadata: { name: NODE } });
  const own = await accountOf('enc-operator');
  informers = createInformers(own, logger, metrics);
  operator = new Operator({ api: own, client, genesis: ledger.genesis, logger, metrics, informers, books: new PodBooks(client, silentLogger()), identity: 'test' });
  await operator.start();
  const keys = new Map([[NODE, { publicKey: '', privateKey: nodeSecret(NODE) }]]);
  pods = new ServicePods({ api: await accountOf('enc-node-agent'), logger, metrics, changed: () => beats.changed() });
  beats = new EndpointBeats({
    chain: new ChainWriter(client.as('node-operator'), metrics),
    logger,
    wanted: () => ({ wanted: pods.wanted() ?? [], pausing: pods.pausing(), complete: pods.wanted() !== undefined }),
    onLedger: () => endpointsOnLedger(client, ({ name }) => keys.has(name)),
    isCommitted: () => true,
    sign: ownSigner(client.chainId, keys),
    measure: (url) => Promise.resolve(silent.has(new URL(url).hostname) ? undefined : 1_000),
  });
  pods.start();
  beats.start();
  await Promise.all([runPod('api-1', '10.0.0.1'), runPod('api-2', '10.0.0.2')]);
});
afterAll(async () => {
  beats?.stop();
  await pods?.stop();
  await operator?.stop();
  if (informers) await stopInformers(informers);
  for (const api of [...accounts, admin]) api?.close();
  await plane?.stop();
});

describe('a Service that asks the chain to share its calls', () => {
  it('has its ready pods found, and its ports are called as it calls them', async () => {
    const ports = [{ name: 'http', port: 80, targetPort: 'web' }, { name: 'admin', port: 81, targetPort: 9090 }];
    await admin.create(within('shop', RESOURCES.Service).collection, { metadata: { name: 'api', annotations: { [ENDPOINTS_ANNOTATION]: 'app=api' } }, spec: { ports } });
    await soon(async () => expect(await served()).toEqual({ 'http:8080': ['10.0.0.1', '10.0.0.2'], 'admin:9090': ['10.0.0.1', '10.0.0.2'] }));
    await soon(async () => expect((await events()).map(({ reason, note }) => `${reason}: ${note}`)).toContainEqual(expect.stringMatching(/^CallsShared: calls go to api-1, api-2, as block \d+ decided \(receipt [0-9a-f]{64}\)$/)));
  });

  it('has no calls led to a pod that stops answering, and some again when it answers', async () => {
    silent.add('10.0.0.1');
    await soon(async () => expect((await served())['http:8080']).toEqual(['10.0.0.2']));
    silent.clear();
    await soon(async () => expect((await served())['http:8080']).toEqual(['10.0.0.1', '10.0.0.2']));
  });

  it('has none led to a pod that is deleted', async () => {
    await admin.delete(RESOURCES.Pod.path('api-1', 'shop'));
    await soon(async () => expect((await served())['http:8080']).toEqual(['10.0.0.2']));
  });

  it('is told which field is wrong, and what to write there', async () => {
    await change({ spec: { ports: [{ name: 'http', port: 80, targetPort: 'http' }] } });
    await soon(async () => expect(await events()).toContainEqual(expect.objectContaining({ reason: 'BadPort', note: 'spec.ports[0].targetPort is "http", which no container of pod api-2 names: use web, the number of its port' })));
    await change({ metadata: { annotations: { [ENDPOINTS_ANNOTATION]: 'api' } } });
    await soon(async () => expect((await events()).map(({ reason }) => reason)).toContain('BadSelector'));
    await soon(async () => expect(Object.values(await served()).flat()).toEqual([]));
  });

  it('takes its slices with it', async () => {
    await admin.delete(RESOURCES.Service.path('api', 'shop'));
    await soon(async () => expect((await admin.get<{ items: unknown[] }>(within('shop', RESOURCES.EndpointSlice).collection)).items).toEqual([]));
    await soon(() => expect([...ledger.state.list('endpoint/')]).toEqual([]));
  });

  it('is told of the slices that Kubernetes left when it lost its selector, and of commands that remove these alone', async () => {
    const slices = async () => (await admin.get<{ items: EndpointSlice[] }>(within('shop', RESOURCES.EndpointSlice).collection)).items.map(({ metadata }) => metadata.labels![SLICE_LABELS.managedBy]);
    await admin.create(within('shop', RESOURCES.Service).collection, { metadata: { name: 'api' }, spec: { selector: { app: 'api' }, ports: [{ name: 'http', port: 80, targetPort: 'web' }] } });
    await soon(async () => expect((await served())['http:8080']).toContain('10.0.0.2'));
    await change({ metadata: { annotations: { [ENDPOINTS_ANNOTATION]: 'app=api' } }, spec: { selector: null } });
    const note = await soon(async () => (await events()).find(({ reason }) => reason === 'OthersSlices')!.note);
    await soon(async () => expect(await slices()).toContain(FIELD_MANAGER));
    for (const [, command] of note.matchAll(/kubectl ([^;]+)/g)) await must(kubectlFor(plane.kubeconfig, plane.binDir), command!.replaceAll("'", '').split(' '));
    await soon(async () => expect(await slices()).toEqual([FIELD_MANAGER]));
  });

  it('never needed a right that its programs do not have', () => {
    expect(logger.lines.filter(({ code, message }) => code === 'Forbidden' || /is forbidden/.test(message))).toEqual([]);
  });
});
