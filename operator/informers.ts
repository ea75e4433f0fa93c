// The local copies of everything the operator watches.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Agreement, BisoPolicy, Dispute, EncCluster, PolicyException, Proposal, TrafficRule, Workload } from '../api/index.js';
import { LABELS } from '../api/labels.js';
import { MANAGED_SELECTOR, OTHERS_SELECTOR, type NetworkPolicy } from './enforcement/networkPolicies.js';
import { isAsking } from './mesh/askedOf.js';
import { OUR_SLICES, serviceOfSlice, type EndpointSlice } from './mesh/endpointSlices.js';
import { podCopy } from './podCopy.js';
import { Allowance, heapBytesOf } from '../kube/allowance.js';
import { Informer } from '../kube/informer.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { RESOURCES, type Deployment, type Job, type KubeObject, type Node, type Pod, type Service } from '../kube/kubeObject.js';
import type { LimitRangeLike } from '../policy/pod/limitRanges.js';
import type { PersistentVolume } from './scheduler/readyVolumes.js';
import type { StorageCapacity } from './scheduler/storageCapacity.js';
import type { Logger } from './runtime/logger.js';
import type { OperatorMetrics } from './runtime/metrics.js';

/** namespace/name of the Workload that a pod, Deployment or Job belongs to. */
export function workloadKeyOf({ metadata: { namespace, labels } }: KubeObject): string | undefined {
  const name = labels?.[LABELS.workload];
  return name === undefined || namespace === undefined ? undefined : `${namespace}/${name}`;
}

const namespaceOf = ({ metadata }: KubeObject) => metadata.namespace;

/** What kubectl apply notes is all of the object once more. */
function withoutLastApplied<T extends KubeObject>(object: T): T {
  delete object.metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'];
  return object;
}

/** A mark tells whether it is the Workload's. */
function withoutTemplate<T extends Deployment | Job>(child: T): T {
  delete child.spec['template'];
  return child;
}

/** One with all the endpoints that a Service may have takes half of this. Left aside, it would be written at each pass. */
const mayBeOurs = (slice: EndpointSlice): boolean => heapBytesOf(slice) <= 512 * 1024;

export function createInformers(api: KubeApi, logger: Logger, metrics: OperatorMetrics, allowance = new Allowance()) {
  const made: Informer<never>[] = [];
  const informer = <T extends KubeObject>(
    ...[resource, options]: [resource: Informer<T>['resource'], options?: ConstructorParameters<typeof Informer<T>>[4]]
  ) => {
    const one = new Informer<T>(api, resource, logger, metrics, options);
    made.push(one as unknown as Informer<never>);
    return one;
  };
  metrics.watchLeftAside(() => made.map((one) => [one.resource.kind, one.leftOut().length]));
  const rationed = { transform: withoutLastApplied, rationing: { allowance } };
  // Kinds that tenants write and admission does not read first.
  const ofTenants = { ...rationed, skipsUnreadable: true };
  const owned = { ...ofTenants, transform: withoutTemplate, query: { labelSelector: LABELS.workload } };
  return {
    all: made,
    encClusters: informer<EncCluster>(RESOURCES.EncCluster),
    agreements: informer<Agreement>(RESOURCES.Agreement),
    bisoPolicies: informer<BisoPolicy>(RESOURCES.BisoPolicy),
    trafficRules: informer<TrafficRule>(RESOURCES.TrafficRule),
    policyExceptions: informer<PolicyException>(RESOURCES.PolicyException),
    proposals: informer<Proposal>(RESOURCES.Proposal),
    disputes: informer<Dispute>(RESOURCES.Dispute),
    workloads: informer<Workload>(RESOURCES.Workload, rationed),
    namespaces: informer<KubeObject>(RESOURCES.Namespace),
    limitRanges: informer<KubeObject & LimitRangeLike>(RESOURCES.LimitRange, { ...ofTenants, indexBy: namespaceOf }),
    nodes: informer<Node>(RESOURCES.Node),
    volumes: informer<PersistentVolume>(RESOURCES.PersistentVolume),
    capacities: informer<StorageCapacity>(RESOURCES.CSIStorageCapacity, rationed),
    deployments: informer<Deployment>(RESOURCES.Deployment, owned),
    jobs: informer<Job>(RESOURCES.Job, owned),
    // All of them: one that came past admission names another scheduler.
    pods: informer<Pod>(RESOURCES.Pod, { ...podCopy(allowance), indexBy: workloadKeyOf }),
    /** By namespace, those whose calls the chain shares. */
    services: informer<Service>(RESOURCES.Service, { ...ofTenants, indexBy: (service) => (isAsking(service) ? service.metadata.namespace : undefined) }),
    endpointSlices: informer<EndpointSlice>(RESOURCES.EndpointSlice, { ...ofTenants, rationing: { allowance, isNeeded: mayBeOurs }, query: { labelSelector: OUR_SLICES }, indexBy: serviceOfSlice }),
    networkPolicies: informer<NetworkPolicy>(RESOURCES.NetworkPolicy, { ...ofTenants, query: { labelSelector: MANAGED_SELECTOR }, indexBy: namespaceOf }),
    othersNetworkPolicies: informer<NetworkPolicy>(RESOURCES.NetworkPolicy, { ...ofTenants, query: { labelSelector: OTHERS_SELECTOR }, indexBy: namespaceOf }),
  };
}
export type Informers = ReturnType<typeof createInformers>;

/** Undefined when every local copy is complete. */
export function notSynced({ all }: Pick<Informers, 'all'>): string | undefined {
  const missing = all.filter(({ synced }) => !synced).map(({ resource }) => resource.kind);
  return missing.length === 0 ? undefined : `not synced: ${missing.join(', ')}`;
}

/** Longer than an API server takes to start again. */
const BEHIND_MS = 20_000;
const LOOK_EVERY_MS = 5_000;

const notFollowed = (informers: Informers['all']): string | undefined =>
  informers.length === 0 ? undefined : `the API server does not tell of changes to: ${informers.map(({ resource }) => resource.kind).join(', ')}`;

/** Undefined unless some local copies have not been kept up to date for long. */
export const behind = ({ all }: Pick<Informers, 'all'>): string | undefined => notFollowed(all.filter(({ failingMs }) => failingMs > BEHIND_MS));

/** Resolves when every local copy is complete, and has what it may have missed; rejects if that takes long. */
export async function catchUpInformers({ all }: Pick<Informers, 'all'>): Promise<void> {
  await Promise.all(all.map((informer) => informer.start()));
  const caughtUp = await Promise.all(all.map((informer) => informer.catchUp(BEHIND_MS)));
  const fault = notFollowed(all.filter((_, at) => !caughtUp[at]));
  if (fault !== undefined) throw new Error(fault);
}

/** Rejects when some are behind, or `until` is aborted; never resolves. */
export async function informersLost(informers: Pick<Informers, 'all'>, until: AbortSignal, everyMs = LOOK_EVERY_MS): Promise<never> {
  for (;;) {
    await sleep(everyMs, undefined, { signal: until });
    const fault = behind(informers);
    if (fault !== undefined) throw new Error(fault);
  }
}

/** Resolves when nothing more is asked of the API server. */
export const stopInformers = ({ all }: Informers) => Promise.all(all.map((informer) => informer.stop()));
