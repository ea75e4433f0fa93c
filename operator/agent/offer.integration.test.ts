// The chart's rights and admission policy before a real API server: the agent on a node offers that node, and can do nothing as another.
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { PLACE_LABELS } from '../../api/labels.js';
import { createNodeKey } from '../../chain/client/keyFile.js';
import { signNodeCommitment } from '../../chain/client/nodeCommitment.js';
import { SUPPORTED_PROTOCOL } from '../../chain/ledger/protocol/protocol.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { stateKeys, type NodeRecord } from '../../chain/types.js';
import { ensureBinaries } from '../../e2e/cluster/build/ensureBinaries.js';
import { programEnvironment, providerContext } from '../../e2e/cluster/config.js';
import { startControlPlane, type ControlPlane } from '../../e2e/cluster/controlPlane.js';
import { runCommand } from '../../e2e/cluster/shell/runCommand.js';
import { kubectlFor, must, type Kubectl } from '../../e2e/stack/kubectl.js';
import { checkout } from '../../e2e/stack/layout.js';
import { writeServiceAccountKubeconfig } from '../../e2e/stack/serviceAccountKubeconfig.js';
import { hostAccessGuards } from '../../policy/pod/hostAccess.js';
import { REACHING_PATH } from '../../webhooks/checks/hostVolume.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { EventRecorder } from '../runtime/eventRecorder.js';
import { Informer } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { RESOURCES, within, type ConfigMap, type KubeObject, type Node } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import { startSoftwareTpm, type SoftwareTpm } from '../testing/swtpm.js';
import { AgentReconciler } from './agentReconciler.js';
import { challengeOffer } from './challenge.js';
import { endpointsIn, offerEndpoints } from './endpointOffer.js';
import type { WantedEndpoint } from './endpointPlan.js';
import { CHALLENGE_KEY, challengeIn, commitmentIn, OFFER_KEY } from './offer.js';
import { OfferReconciler } from './offerReconciler.js';
import { offeredCommitments } from './offeredCommitments.js';
import { ServicePods } from './servicePods.js';
import { ToSignReconciler } from './toSign.js';
import { Tpm } from './tpm.js';

const NODES = ['node-a', 'node-b'];
const CHAIN = 'enc-test';
const OFFERER = 'mainnet-node-offer';
let plane: ControlPlane;
let kubectl: Kubectl;
const as = new Map<string, KubeApi>();
/** The agent that holds the account. */
let holder: KubeApi;

/** What the chart makes for nodes' agents with these values. */
async function inChart(kinds: RegExp, nodeAgent: object = {}): Promise<KubeObject[]> {
  const { helm } = await ensureBinaries(['helm'], providerContext({ log: () => undefined }));
  const arguments_ = ['template', 'mainnet', path.join(checkout, 'charts/mainnet'), '--namespace', 'enc-system', '--kube-version', '1.37.2', '--set-json', `nodeAgent=${JSON.stringify(nodeAgent)}`];
  const objects = parseAllDocuments(await runCommand(helm!, arguments_, { environment: programEnvironment() })).map((document) => document.toJSON() as KubeObject | null);
  return objects.filter((object) => object !== null).filter(({ kind, metadata: { name } }) => kinds.test(kind!) && /node-(agent|offer|keys)|enc-nodes|to-sign/.test(name));
}
/** All but their pods. */
const RIGHTS = /^(ServiceAccount|ConfigMap|Namespace|(Cluster)?Role(Binding)?|ValidatingAdmissionPolicy(Binding)?)$/;

/** A client with the token that a pod of the account on this node has; undefined: one of no pod. */
async function clientOf(node: string | undefined): Promise<KubeApi> {
  let pod: { name: string; uid: string } | undefined;
  if (node !== undefined) {
    const name = `${OFFERER}-${node}`;
    const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'enc-system' }, spec: { nodeName: node, serviceAccountName: OFFERER, containers: [{ name: 'c', image: 'none' }] } };
    const made = JSON.parse(await must(kubectl, ['create', '-o', 'json', '-f', '-'], JSON.stringify(object))) as { metadata: { uid: string } };
    pod = { name, uid: made.metadata.uid };
  }
  const file = path.join(plane.folder, `${node ?? 'nobody'}.kubeconfig`);
  await writeServiceAccountKubeconfig(kubectl, { adminKubeconfig: plane.kubeconfig, namespace: 'enc-system', account: OFFERER, file, ...(pod ? { pod } : {}) });
  return kubeApiFromFile(file);
}

beforeAll(async () => {
  plane = await startControlPlane();
  kubectl = kubectlFor(plane.kubeconfig, plane.binDir);
  for (const name of ['enc-system']) await must(kubectl, ['create', 'namespace', name]);
  const items = await inChart(RIGHTS, { tpm: { resource: 'squat.ai/tpm' } });
  await must(kubectl, ['apply', '-f', '-'], items.filter(({ kind }) => kind === 'Namespace').map((item) => JSON.stringify(item)).join('\n---\n'));
  await must(kubectl, ['apply', '-f', '-'], items.map((item) => JSON.stringify(item)).join('\n---\n'));
  for (const name of NODES) {
    await must(kubectl, ['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Node', metadata: { name, labels: { [PLACE_LABELS.region]: 'EU' } } }));
    await must(kubectl, ['patch', 'node', name, '--subresource=status', '-p', JSON.stringify({ status: { allocatable: { cpu: '4', memory: '8Gi', pods: '110' } } })]);
    as.set(name, await clientOf(name));
  }
  const file = path.join(plane.folder, 'agent.kubeconfig');
  await writeServiceAccountKubeconfig(kubectl, { adminKubeconfig: plane.kubeconfig, namespace: 'enc-system', account: 'mainnet-node-agent', file });
  holder = kubeApiFromFile(file);
  // A policy is in force a moment after it was made.
  await vi.waitFor(async () => expect((await kubectl(['create', 'configmap', 'too-early', '-n', 'enc-nodes'])).stderr).toContain('offers of nodes are made by their agents alone'), { timeout: 30_000, interval: 100 });
});
afterAll(async () => {
  for (const api of [...as.values(), holder]) api?.close();
  await plane?.stop();
});

const offerPath = (name: string) => RESOURCES.ConfigMap.path(name, 'enc-nodes');
const write = (api: KubeApi, name: string) => api.patch(offerPath(name), 'application/apply-patch+yaml', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { [OFFER_KEY]: '{}' } }, { fieldManager: 'test', force: true });

describe("nodes' own agents", () => {
  it('offer their own nodes, signed by keys of their own, and the agent that holds the account sees it', async () => {
    const logger = silentLogger();
    for (const name of NODES) {
      const api = as.get(name)!;
      const nodes = new Informer<Node>(api, RESOURCES.Node, logger, createMetrics(), { query: { fieldSelector: `metadata.name=${name}` } });
      await nodes.start();
      const reconciler = new OfferReconciler({ api, events: new EventRecorder(api, logger, 'test'), node: (one) => nodes.get(one), named: new Map(), namespace: 'enc-nodes', chainId: CHAIN, key: createNodeKey(), networkBandwidth: 0 });
      await reconciler.reconcile(name);
      expect(await reconciler.reconcile(name)).toMatchObject({ quiet: 'it is committed so' });
      await nodes.stop();
    }
    const api = holder;
    const offers = new Informer<ConfigMap>(api, within('enc-nodes', RESOURCES.ConfigMap), logger, createMetrics());
    await offers.start();
    const seen = NODES.map((name) => commitmentIn(offers.get(`enc-nodes/${name}`)));
    await offers.stop();
    expect(seen).toMatchObject(NODES.map((name) => ({ name, region: 'EU', cpuMillis: 4_000 })));
    expect(seen[0]!.blsPublicKey).not.toBe(seen[1]!.blsPublicKey);
  });

  it('sign the endpoints that the agent with the account found on their nodes, and cannot say what those are', async () => {
    const place = { namespace: 'enc-system', name: 'mainnet-to-sign' };
    const wanted = NODES.map((nodeId): WantedEndpoint => ({ serviceId: 'payments/api', nodeId, endpointUrl: 'http://10.0.0.1:80', capabilities: [] }));
    await new ToSignReconciler({ api: holder, place, wanted: () => ({ wanted, complete: true }) }).reconcile();
    const offers = new Informer<ConfigMap>(holder, within('enc-nodes', RESOURCES.ConfigMap), silentLogger(), createMetrics());
    await offers.start();
    const api = as.get('node-b')!;
    const ofNode = { api, namespace: 'enc-nodes', chainId: CHAIN, key: createNodeKey() };
    const own = offerEndpoints({ ...ofNode, logger: silentLogger(), metrics: createMetrics(), node: 'node-b', asked: place });
    const node = await api.get<Node>(RESOURCES.Node.path('node-b'));
    const offering = new OfferReconciler({ ...ofNode, events: new EventRecorder(api, silentLogger(), 'test'), node: () => node, named: new Map(), networkBandwidth: 0, offered: own.offered });
    const offer = async () => {
      await offering.reconcile('node-b');
      await vi.waitFor(() => expect(endpointsIn(offers.get('enc-nodes/node-b'))).toMatchObject([wanted[1]]), { timeout: 10_000 });
    };
    own.start();
    await offer();
    // As when its Node is deleted, and registers again.
    await must(kubectl, ['delete', 'configmap', 'node-b', '-n', 'enc-nodes']);
    await vi.waitFor(() => expect(offers.get('enc-nodes/node-b')).toBeUndefined(), { timeout: 10_000 });
    await offer();
    expect(commitmentIn(offers.get('enc-nodes/node-b')), 'beside its commitment').toMatchObject({ name: 'node-b' });
    await Promise.all([own.stop(), offers.stop()]);
    await expect(api.patch(RESOURCES.ConfigMap.path(place.name, place.namespace), 'application/merge-patch+json', { data: {} })).rejects.toMatchObject({ status: 403 });
    const pods = new ServicePods({ api: holder, logger: silentLogger(), metrics: createMetrics(), changed: () => undefined });
    pods.start();
    await vi.waitFor(() => expect(pods.wanted()).toEqual([]));
    await pods.stop();
  });

  it.each(['node-b', 'node-c', 'kube-root-ca.crt'])('cannot write the offer of %s from node-a', async (name) => {
    await expect(write(as.get('node-a')!, name)).rejects.toMatchObject({ status: 403, message: expect.stringContaining(`"node-a" may offer that node alone, not ${name}`) as string });
  });

  it('cannot write any offer with a token of no pod, and neither can an administrator', async () => {
    const nobody = await clientOf(undefined);
    await expect(write(nobody, 'node-a')).rejects.toMatchObject({ status: 403, message: expect.stringContaining('the agent on node ""') as string });
    nobody.close();
    expect((await kubectl(['patch', 'configmap', 'node-a', '-n', 'enc-nodes', '-p', '{"data":{"more":"x"}}'])).stderr).toContain('made by their agents alone');
  });

  it('lets an offer be written again as it is, as when the key that encrypts etcd is replaced, but not with another label', async () => {
    const offer = await must(kubectl, ['get', 'configmap', 'node-a', '-n', 'enc-nodes', '-o', 'json']);
    expect(await kubectl(['replace', '-f', '-'], offer)).toMatchObject({ code: 0 });
    expect((await kubectl(['label', 'configmap', 'node-a', '-n', 'enc-nodes', 'more=x'])).stderr).toContain('made by their agents alone');
  });

  it.each<[string, (api: KubeApi) => Promise<unknown>]>([
    ['list what others offer', (api) => api.get(within('enc-nodes', RESOURCES.ConfigMap).collection)],
    ['delete an offer', (api) => api.delete(offerPath('node-b'))],
    ['label a node, its own neither', (api) => api.patch(RESOURCES.Node.path('node-a'), 'application/merge-patch+json', { metadata: { labels: { [PLACE_LABELS.region]: 'US' } } })],
    ['write where it makes no offers', (api) => api.create('/api/v1/namespaces/enc-system/configmaps', { metadata: { name: 'node-a' } })],
    ['read Services', (api) => api.get(RESOURCES.Service.collection)],
    ['read pods', (api) => api.get(RESOURCES.Pod.collection)],
    ['read Secrets', (api) => api.get('/api/v1/secrets')],
  ])('have no right to %s', async (_, act) => {
    await expect(act(as.get('node-a')!)).rejects.toMatchObject({ status: 403 });
  });
});

describe('a node with a TPM', () => {
  let software: SoftwareTpm;
  beforeAll(async () => {
    software = await startSoftwareTpm();
  });
  afterAll(() => software?.stop());
  const offered = () => holder.get<ConfigMap>(offerPath('node-b'));

  it('is attested on the ledger by what its agent offers; what it offered before is no proof any more', async () => {
    const ledger = new ReadyChain({}, testGenesis({ protocol: SUPPORTED_PROTOCOL }));
    const client = new MemoryChain(ledger, 'node-operator');
    const chain = new ChainWriter(client, createMetrics());
    const node = await as.get('node-b')!.get<Node>(RESOURCES.Node.path('node-b'));
    const more = { node: () => node, events: new EventRecorder(holder, silentLogger(), 'test') };
    const key = createNodeKey();
    const own = new OfferReconciler({ ...more, api: as.get('node-b')!, named: new Map(), namespace: 'enc-nodes', chainId: client.chainId, key, tpm: new Tpm(software.tcti), networkBandwidth: 0 });
    let offer: ConfigMap;
    let now = 0;
    const challenge = (name: string) => challengeOffer(chain, holder, { name, namespace: 'enc-nodes' });
    const agent = new AgentReconciler({ ...more, api: holder, client, chain, account: '', commitments: offeredCommitments({ client, offer: () => offer, named: new Map(), challenge, now: () => now }) });
    const pass = async () => {
      offer = await offered();
      return agent.reconcile('node-b');
    };
    const attested = () => ledger.record<NodeRecord>(stateKeys.node('node-b'))?.attested;

    await own.reconcile('node-b');
    expect(await pass()).toMatchObject({ quiet: 'its agent was asked for a TPM quote' });
    expect(attested()).toBeUndefined();
    await own.reconcile('node-b');
    await pass();
    const first = attested()!;
    expect(Object.keys(first.pcrs)).toHaveLength(8);

    const replayed = commitmentIn(offer!)!;
    ledger.commit([], ledger.nextTime + 6 * 3_600_000);
    now += 6 * 3_600_000;
    await pass();
    expect(await pass(), 'the same quote again, after another challenge').toMatchObject({ quiet: 'its agent was asked for a TPM quote' });
    // Past the agent, signed by the node itself: the ledger refuses it too.
    const { blsPublicKey: _key, blsProofOfPossession: _proof, commitmentSignature: _signature, ...fields } = replayed;
    expect(ledger.run('node-operator', 'node.commit', signNodeCommitment({ chainId: client.chainId, ...fields, pods: 99 }, key.privateKey))).toMatchObject({ code: 'BadAttestation', reason: expect.stringContaining('nonce') as string });
    expect(attested()).toEqual(first);
    await own.reconcile('node-b');
    await pass();
    expect(attested()!.time).toBeGreaterThan(first.time);
  });

  it('is challenged by who holds the account, who can change nothing else of an offer', async () => {
    const patch = (data: object) => holder.patch(offerPath('node-b'), 'application/merge-patch+json', { data });
    await patch({ [CHALLENGE_KEY]: 'ab'.repeat(32) });
    expect(challengeIn(await offered())).toBe('ab'.repeat(32));
    for (const data of [{ [OFFER_KEY]: '{}' }, { [OFFER_KEY]: null }, { more: 'x' }]) await expect(patch(data)).rejects.toMatchObject({ status: 403, message: expect.stringContaining('made by their agents alone') as string });
  });
});

describe('the pods of nodes’ agents', () => {
  interface DaemonSet extends KubeObject { spec: { template: { metadata: object; spec: Record<string, unknown> } } }
  const WITH_ALL = { tpm: { resource: 'squat.ai/tpm', groups: [111], nodeSelector: { tpm: 'present' } }, keys: '/var/lib/enc-cluster' };

  it.each<[string, object, string[]]>([
    ['by default', {}, ['mainnet-node-offer']],
    ['with a TPM on every node', { tpm: { resource: 'squat.ai/tpm' } }, ['mainnet-node-offer-tpm']],
    ['with a TPM on some nodes, and keys that stay', WITH_ALL, ['mainnet-node-offer', 'mainnet-node-offer-tpm']],
  ])('stay within the restricted standard, and reach into no node: %s', async (_name, values, names) => {
    const sets = (await inChart(/^DaemonSet$/, values)) as DaemonSet[];
    expect(sets.map(({ metadata }) => metadata.name)).toEqual(names);
    await must(kubectl, ['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'restricted', labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } } }));
    for (const { spec: { template } } of sets) {
      expect(hostAccessGuards(template)).toEqual([]);
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'agent', namespace: 'restricted' }, spec: { ...template.spec, serviceAccountName: 'default' } };
      await must(kubectl, ['create', '--dry-run=server', '-f', '-'], JSON.stringify(pod));
    }
  });

  it('get a folder of each node as a volume, which admission does not take for a way into the node', async () => {
    const volumes = await inChart(/^PersistentVolume(Claim)?$/, WITH_ALL);
    expect(volumes).toHaveLength(4);
    for (const volume of volumes) await must(kubectl, ['create', '--dry-run=server', '-f', '-'], JSON.stringify(volume));
    expect(new RegExp(REACHING_PATH).test(WITH_ALL.keys)).toBe(false);
  });

  it.each<[string, object]>([
    ['a folder with other things in it', { keys: '/var/lib' }],
    ['one agent for all nodes, which has none of their TPMs', { perNode: false, tpm: { resource: 'squat.ai/tpm' } }],
  ])('refuses %s', async (_name, values) => expect(inChart(/./, values)).rejects.toThrow(/nodeAgent/));
});
