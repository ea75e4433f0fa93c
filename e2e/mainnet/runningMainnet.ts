// A mainnet on a cluster of real nodes: image loaded, chart installed under the restricted Pod Security Standard, the chain reached from here.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import path from 'node:path';
import { LABELS, PLACES } from '../../api/labels.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { chooseProvider } from '../cluster/chooseProvider.js';
import { realNodesOnly } from '../cluster/defaultNodes.js';
import { loadImage } from '../cluster/images/loadImage.js';
import { mainnetImage } from '../cluster/images/mainnetImage.js';
import type { Cluster } from '../cluster/provider.js';
import { checkout, layoutOf, type Layout } from '../stack/layout.js';
import { getJson, kubectlFor, must, type Kubectl } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';
import { Chart, NAMESPACE, RELEASE } from './chart.js';
import { PortForwards } from './portForwards.js';
import type { PreviousVersion } from './previousVersion.js';

const PORT_OFFSET = 4_000;
const PARTY = { roles: ['party'], balance: 10_000_000_000, stake: 0 };
const REPOSITORY = 'enc.local/mainnet';
/** Of the image of the present programs. */
export const PRESENT_IMAGE = { repository: REPOSITORY, tag: '1' };

export interface RunningMainnet {
  layout: Layout;
  cluster: Cluster;
  kubectl: Kubectl;
  chart: Chart;
  /** Of the installation: from `helm install` to a first certified block, in ms. */
  firstBlockMs: number;
  stop(): Promise<void>;
}

interface NodeObject {
  metadata: { name: string; labels: Record<string, string> };
  status: { addresses: { type: string; address: string }[] };
}

export const mainnetStateDir = path.join(checkout, '.enc', 'mainnet-e2e');

export interface MainnetOptions {
  /** Its chart and programs are installed; images of both versions are on the nodes. */
  previous?: PreviousVersion;
  /** Called when the namespace is there. Resolves with values that take the place of those of the same top key. */
  beforeInstall?: (cluster: Cluster, kubectl: Kubectl) => Promise<Record<string, unknown>>;
}

/** `E2E_KEEP=1` leaves the cluster up. */
export async function startMainnet(validators: number, { previous, beforeInstall }: MainnetOptions = {}): Promise<RunningMainnet> {
  const stateDir = mainnetStateDir;
  const layout = layoutOf({ stateDir, validators, portOffset: PORT_OFFSET });
  const log = (line: string) => console.log(`    ${line}`);
  const provider = await chooseProvider({ stateDir: layout.clusterDir, log });
  const down = async () => (process.env.E2E_KEEP === '1' ? undefined : provider.down());
  let forwards: PortForwards | undefined;
  const stop = async () => {
    await forwards?.stop();
    await down();
  };
  try {
    // A local cluster keeps its objects when it goes down: an earlier run's release would be in the way.
    const cluster = await provider.up({ nodes: realNodesOnly(), realNode: true, services: true, fresh: true });
    const kubectl = kubectlFor(cluster.kubeconfig, cluster.binDir);
    const image = previous ? { ...PRESENT_IMAGE, tag: previous.version } : PRESENT_IMAGE;
    await loadProgram(cluster, PRESENT_IMAGE);
    if (previous) await loadProgram(cluster, image, previous.root);
    const installed = await Chart.open(cluster, stateDir);
    await makeNamespace(kubectl);
    const values = { ...(await valuesFor(kubectl, cluster, layout)), validators: { replicas: validators }, image, ...(await beforeInstall?.(cluster, kubectl)) };
    forwards = new PortForwards(cluster, layout.endpoints);
    const mainnet = { layout, cluster, kubectl, chart: installed, stop };
    const firstBlockMs = await untilFirstBlock(mainnet, () => installed.install(values, previous?.chart));
    if (previous) await waitForBelievedWebhooks(kubectl);
    return { ...mainnet, firstBlockMs };
  } catch (error) {
    // What went wrong first is what is told.
    await stop().catch((after: unknown) => log(`the cluster could not be stopped: ${String(after)}`));
    throw error;
  }
}

/** Milliseconds from `install` to a first certified block; afterwards the genesis is kept and every pod ready. */
export async function untilFirstBlock({ layout, kubectl }: Pick<RunningMainnet, 'layout' | 'kubectl'>, install: () => Promise<void>): Promise<number> {
  const began = performance.now();
  await install();
  await firstBlock(layout);
  const ms = performance.now() - began;
  mkdirSync(layout.mainnetDir, { recursive: true });
  writeFileSync(layout.genesis, await publishedGenesis(kubectl));
  await waitForReady(kubectl);
  return ms;
}

/** An image of the programs that are compiled in `root`. */
async function loadProgram(cluster: Cluster, { repository, tag }: typeof PRESENT_IMAGE, root?: string): Promise<void> {
  const file = path.join(mainnetStateDir, `image-${tag}.tar`);
  mkdirSync(mainnetStateDir, { recursive: true });
  writeFileSync(file, await mainnetImage({ reference: `${repository}:${tag}`, root }));
  await loadImage(cluster, file);
  rmSync(file);
}

async function makeNamespace(kubectl: Kubectl): Promise<void> {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted', 'pod-security.kubernetes.io/enforce-version': 'latest' };
  await must(kubectl, ['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE, labels } }));
}

/** As its label says, or one of both in turn where a cloud has names of its own. */
const regionOf = ({ [LABELS.region]: own }: Record<string, string>, index: number): string => (PLACES.includes(own ?? '') ? own! : ['EU', 'US'][index % 2]!);

const cidrOf = (address: string): string => `${address}/${isIPv6(address) ? 128 : 32}`;

/** The parties' keys stay here; the chart learns the public ones. */
async function valuesFor(kubectl: Kubectl, cluster: Cluster, layout: Layout): Promise<Record<string, unknown>> {
  const nodes = (await getJson<{ items: NodeObject[] }>(kubectl, ['nodes']))!.items;
  const real = nodes.filter(({ metadata }) => cluster.realNodes.includes(metadata.name));
  const unlabelled = real.find(({ metadata: { labels } }) => !labels[LABELS.nodeRuntime]);
  if (unlabelled) throw new Error(`node ${unlabelled.metadata.name} lacks a label that the examples ask for; kubectl label node ${unlabelled.metadata.name} ${LABELS.nodeRuntime}=real`);
  const services = await getJson<{ spec: { clusterIP: string } }>(kubectl, ['service', 'kubernetes', '-n', 'default']);
  const addresses = nodes.flatMap(({ metadata, status }) =>
    'node-role.kubernetes.io/control-plane' in metadata.labels ? status.addresses.filter(({ type }) => type === 'InternalIP').map(({ address }) => cidrOf(address)) : [],
  );
  mkdirSync(path.dirname(layout.keyFile('bank')), { recursive: true });
  const more = ['bank', 'processor'].map((name) => {
    const pair = generateEd25519();
    writeFileSync(layout.keyFile(name), JSON.stringify(pair), { mode: 0o600 });
    return { name, publicKey: pair.publicKey, ...PARTY };
  });
  return {
    accounts: { more },
    // Of one machine, each more would take what the validators need.
    webhooks: { autoscaling: { maxReplicas: 2 } },
    nodeAgent: { nodes: real.map(({ metadata: { name, labels } }, index) => ({ name, region: regionOf(labels, index), zone: labels[LABELS.zone] ?? '' })) },
    networkPolicies: { apiServer: apiServerOf(cluster, addresses, cidrOf(services!.spec.clusterIP)) },
  };
}

/** For the chart's NetworkPolicies; ports but the chart's own only where they are known to be others. */
function apiServerOf({ apiServer }: Cluster, controlPlane: readonly string[], service: string): { cidrs?: string[]; ports?: number[] } {
  if (apiServer !== undefined) return { cidrs: [...apiServer.cidrs, service], ports: [443, apiServer.port] };
  return controlPlane.length > 0 ? { cidrs: [...controlPlane, service] } : {};
}

const firstBlock = (layout: Layout) =>
  waitFor(
    'a first certified block',
    async () => {
      const answer = await fetch(`${layout.endpoints[0]}/v1/status`, { signal: AbortSignal.timeout(2_000) });
      return answer.ok && ((await answer.json()) as { height: number }).height >= 1;
    },
    { timeoutMs: 240_000, everyMs: 100 },
  );

/** Its text, once the ceremony has put it into its ConfigMap. */
export const publishedGenesis = (kubectl: Kubectl): Promise<string> =>
  waitFor('the published genesis', async () => (await getJson<{ data?: Record<string, string> }>(kubectl, ['configmap', `${RELEASE}-genesis`, '-n', NAMESPACE]))?.data?.['genesis.json']);

interface StatefulSet {
  metadata: { generation: number };
  spec: { replicas: number };
  status: { observedGeneration?: number; updatedReplicas?: number; readyReplicas?: number };
}

/** Seven validators, their relays and clients started anew take minutes where others use the machine too. */
export async function waitForReady(kubectl: Kubectl): Promise<void> {
  await waitFor(
    'every StatefulSet to be up to date and ready',
    async () => {
      const { items } = (await getJson<{ items: StatefulSet[] }>(kubectl, ['statefulsets', '-n', NAMESPACE, '-l', `app.kubernetes.io/instance=${RELEASE}`]))!;
      return items.every(({ metadata, spec: { replicas }, status }) => status.observedGeneration === metadata.generation && status.updatedReplicas === replicas && status.readyReplicas === replicas);
    },
    { timeoutMs: 480_000 },
  );
}

interface HookConfiguration {
  webhooks?: { clientConfig: { service?: { namespace: string }; caBundle?: string } }[];
}

/** Each webhook has an authority of its own. In version 0.1.0 the second of two new ones could take the first's away, which a minute later puts it back. */
async function waitForBelievedWebhooks(kubectl: Kubectl): Promise<void> {
  const pods = (await getJson<{ items: object[] }>(kubectl, ['pods', '-n', NAMESPACE, '-l', 'app.kubernetes.io/component=webhooks']))!.items.length;
  const authorities = (bundle = '') => Buffer.from(bundle, 'base64').toString('utf8').split('BEGIN CERTIFICATE').length - 1;
  const believed = async () => {
    const { items } = (await getJson<{ items: HookConfiguration[] }>(kubectl, ['validatingwebhookconfigurations,mutatingwebhookconfigurations']))!;
    const ours = items.flatMap(({ webhooks = [] }) => webhooks).filter(({ clientConfig }) => clientConfig.service?.namespace === NAMESPACE);
    return ours.length > 0 && ours.every(({ clientConfig }) => authorities(clientConfig.caBundle) >= pods);
  };
  await waitFor(`the API server to believe ${pods} webhooks`, believed, { timeoutMs: 180_000, everyMs: 1_000 });
}
