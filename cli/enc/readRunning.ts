// What runs: the ledger's admissions and placements, with what the cluster has of these pods now.
import type { EncCluster } from '../../api/index.js';
import { API_VERSION, PLURALS } from '../../api/labels.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { AdmissionRecord, NodeRecord, SchedulingDecision } from '../../chain/types.js';
import { KubeError } from '../../kube/kubeError.js';
import type { KubeObject, Pod } from '../../kube/kubeObject.js';
import type { NetworkPolicy } from '../../operator/enforcement/networkPolicies.js';
import { CliError } from '../bpci/cliError.js';
import type { ClusterReader } from './clusterReader.js';
import type { Running } from './policyImpact.js';

/** A list is undefined where it may not be read. */
export interface Live {
  encClusters?: EncCluster[] | undefined;
  namespaces?: KubeObject[] | undefined;
  pods?: Pod[] | undefined;
  networkPolicies?: NetworkPolicy[] | undefined;
}
type Warn = (text: string) => void;

const PAGE = 500;
const AS_ADMITTED = 'pods are judged by the labels that they were admitted with, and count even if they were never made';

async function itemsOf<T>(cluster: ClusterReader, collection: string, from = ''): Promise<T[]> {
  const page = await cluster.get<{ items: T[]; metadata?: { continue?: string } }>(`${collection}?limit=${PAGE}&continue=${encodeURIComponent(from)}`);
  const next = page?.metadata?.continue;
  return [...(page?.items ?? []), ...(next ? await itemsOf<T>(cluster, collection, next) : [])];
}

/** Warns of what it may not read. Throws CliError when the API server does not answer. */
export async function readLive(cluster: ClusterReader | undefined, warn: Warn): Promise<Live> {
  if (!cluster) {
    warn(`no kubeconfig was found, so ${AS_ADMITTED}; name one with --kubeconfig`);
    return {};
  }
  const list = <T>(api: string, plural: string, otherwise: string) =>
    itemsOf<T>(cluster, `${api}/${plural}`).catch((error: unknown) => {
      if (!(error instanceof CliError && error.cause instanceof KubeError && error.cause.status === 403)) throw error;
      warn(`you may not list ${plural} of the whole cluster, so ${otherwise}`);
      return undefined;
    });
  return {
    encClusters: await list(`/apis/${API_VERSION}`, PLURALS.EncCluster, 'no service mesh is known to enforce obligations'),
    namespaces: await list('/api/v1', 'namespaces', 'these count with the labels that they had when a pod was admitted'),
    pods: await list('/api/v1', 'pods', AS_ADMITTED),
    networkPolicies: await list('/apis/networking.k8s.io/v1', 'networkpolicies', 'a pod that is shown as cut off may be removed instead'),
  };
}

async function onLedger(client: Pick<ChainClient, 'listState'>): Promise<Running[]> {
  const [admissions, decisions, nodes] = await Promise.all([
    client.listState<AdmissionRecord>('admission/'),
    client.listState<SchedulingDecision>('decision/'),
    client.listState<NodeRecord>('node/'),
  ]);
  const byPod = new Map(decisions.map(({ value }) => [value.pod.uid, value]));
  const byName = new Map(nodes.map(({ value }) => [value.name, value]));
  return admissions.map(({ value: admission }) => {
    const decision = byPod.get(admission.facts.object.uid);
    const node = decision && byName.get(decision.targetNode);
    return { admission, ...(decision ? { decision } : {}), ...(node ? { node } : {}) };
  });
}

/** Without pods that were admitted and never made, as for a quota. A chain may serve other clusters too, whose pods stay as they were admitted. */
export async function readRunning(client: Pick<ChainClient, 'listState'>, live: Live, warn: Warn): Promise<Running[]> {
  const admitted = await onLedger(client);
  const pods = new Map(live.pods?.map((pod) => [pod.metadata.uid, pod]));
  const labels = new Map(live.namespaces?.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
  const clusters = admitted.filter(({ admission }) => live.encClusters === undefined || pods.has(admission.facts.object.uid)).map(({ admission }) => admission.facts.cluster);
  const here = new Set([...clusters, ...(live.encClusters ?? []).map(({ metadata }) => metadata.name)]);
  const others = new Set(admitted.map(({ admission }) => admission.facts.cluster).filter((name) => !here.has(name)));
  for (const name of others) warn(`EncCluster ${String(name)} is not in the kubeconfig's cluster, so its ${AS_ADMITTED}`);
  return admitted.flatMap((one) => {
    const { cluster, object, namespace } = one.admission.facts;
    if (others.has(cluster)) return one;
    const pod = pods.get(object.uid);
    if (live.pods && !pod) return [];
    return { ...one, pod, namespaceLabels: labels.get(namespace.name), networkPolicies: live.networkPolicies?.filter(({ metadata }) => metadata.namespace === namespace.name) };
  });
}
