// What is kept of a pod: what the operator and the agent read of it; or an outline, where that is large and its namespace has no room for it (ADR 31). Pure.
import { CONNECTED_GATE, GROUP, LABELS, RUNTIME_LABELS, SCHEDULER_NAME } from '../api/labels.js';
import type { OwnerReference } from '../api/objectMeta.js';
import { having, only } from '../api/only.js';
import { podSpecHash } from '../chain/client/podSpecHash.js';
import { heapBytesOf, type Allowance } from '../kube/allowance.js';
import type { InformerOptions } from '../kube/informer.js';
import type { ContainerStatus, Pod, PodCondition } from '../kube/kubeObject.js';
import { containerFacts } from '../policy/pod/containerFacts.js';
import { extendedNames } from '../policy/pod/effectiveRequests.js';
import { hostAccessGuards } from '../policy/pod/hostAccess.js';
import { MIRROR_ANNOTATION } from '../policy/pod/podGuards.js';
import type { ContainerLike, PodSpecLike } from '../policy/pod/podLike.js';
import { heldByOthers, isInfeasible } from './node/heldByOthers.js';

interface PodCopy extends Pod {
  /** What is known of the parts that were dropped. `verdictBytes`: of the heap, what can be large in what it was admitted with. */
  whole?: { annotationBytes: number; specHash: string | undefined; verdictBytes: number; reachesNode: boolean };
  isOutline?: true;
}

const CONDITIONS = ['Ready', 'PodScheduled'];
const OWN_LABELS: readonly string[] = [...Object.values(LABELS), ...Object.values(RUNTIME_LABELS)];
const MOST_OWNERS = 8;
/** Host ports of an outline, and kinds of devices. */
const MOST_HELD = 64;
const SMALL_BYTES = 2_048;

const isSmall = (value: unknown): boolean => heapBytesOf(value) <= SMALL_BYTES;
/** Members that it has are replaced by what the function of their name makes of them. */
const changed = <T extends object>(all: T, changes: { [K in keyof T]?: (value: NonNullable<T[K]>) => T[K] }): T => {
  const copy = { ...all };
  for (const key of Object.keys(changes) as (keyof T)[]) if (all[key]) copy[key] = changes[key]!(all[key]);
  return copy;
};

const leanContainers = (containers: ContainerLike[]) => containers.map((one) => only(one, ['name', 'image', 'restartPolicy', 'resources', 'ports']));
const leanVolumes = (volumes: NonNullable<PodSpecLike['volumes']>) =>
  volumes.flatMap(({ name = '', persistentVolumeClaim, image, ephemeral }) => (persistentVolumeClaim || image || ephemeral ? having({ name, persistentVolumeClaim, image, ephemeral: ephemeral && {} }, (_, value) => value !== undefined) : []));
const leanState = ({ waiting, terminated }: ContainerStatus['state'] = {}) => (waiting ? { state: { waiting } } : terminated?.exitCode ? { state: { terminated: only(terminated, ['exitCode', 'reason']) } } : {});
const leanStatuses = (statuses: ContainerStatus[]) => statuses.map((one) => ({ ...only(one, ['name', 'allocatedResources', 'resources']), ...leanState(one.state) }));
function leanConditions(all: PodCondition[]): PodCondition[] {
  const gate = all.find(({ type }) => type === CONNECTED_GATE);
  const ofGated = gate ? [gate, ...all.filter(({ type }) => type === 'ContainersReady')].map((one) => only(one, ['type', 'status'])) : [];
  return [...all.flatMap((one) => (CONDITIONS.includes(one.type) ? one : isInfeasible(one) ? only(one, ['type', 'status', 'reason']) : [])), ...ofGated];
}
/** Anybody may add thousands to a pod that runs. */
const leanOwners = (owners: OwnerReference[]) => owners.filter((owner, at) => (at < MOST_OWNERS || owner.controller) && isSmall(owner));
/** A ReplicaSet that shrinks deletes the cheapest of its ready pods first. */
export const DELETION_COST = 'controller.kubernetes.io/pod-deletion-cost';
const KUBERNETES_ANNOTATIONS = [MIRROR_ANNOTATION, DELETION_COST];
const isOwnAnnotation = (key: string) => key.startsWith(`${GROUP}/`) || key.startsWith(`runtime.${GROUP}/`) || KUBERNETES_ANNOTATIONS.includes(key);

function orNothing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    // One pod that cannot be read must not end the watch of all.
    return undefined;
  }
}

/** As Kubernetes counts them. */
export const bytesOfAnnotations = (annotations: Record<string, string> = {}): number => Object.entries(annotations).reduce((sum, [key, value]) => sum + Buffer.byteLength(key + value), 0);
/** Also of those that were dropped. */
export const annotationBytesOf = ({ whole, metadata }: PodCopy): number => whole?.annotationBytes ?? bytesOfAnnotations(metadata.annotations);

/** Of its whole spec; undefined where that has to be read: once the pod is bound, or if it has no hash. */
export const specHashOf = (pod: PodCopy): string | undefined => (pod.whole ? pod.whole.specHash : podSpecHash(pod));

/** Such pods are refused, but one may be older than the rule that refuses it. */
export const reachesNode = ({ whole, spec }: PodCopy): boolean => whole?.reachesNode ?? orNothing(() => hostAccessGuards({ spec: spec as PodSpecLike }).length) !== 0;

export const isOutline = (pod: PodCopy): boolean => pod.isOutline === true;

export function leanPod(pod: Pod): PodCopy {
  const isOurs = pod.spec.schedulerName === SCHEDULER_NAME;
  const specHash = isOurs && pod.spec.nodeName === undefined ? orNothing(() => podSpecHash(pod)) : undefined;
  const verdictBytes = isOurs ? heapBytesOf([orNothing(() => containerFacts(pod.spec as PodSpecLike)), pod.spec['affinity']]) : 0;
  const lean = changed(pod, {
    metadata: (metadata) => changed(metadata, { annotations: (all) => having(all, isOwnAnnotation), ownerReferences: leanOwners, finalizers: (all) => all.slice(0, 1) }),
    spec: (spec) => changed(spec as Pick<PodSpecLike, 'containers' | 'initContainers' | 'ephemeralContainers' | 'volumes'>, { containers: leanContainers, initContainers: leanContainers, ephemeralContainers: leanContainers, volumes: leanVolumes }),
    status: (status) => changed(status, { conditions: leanConditions, containerStatuses: leanStatuses, initContainerStatuses: leanStatuses }),
  });
  return { ...lean, whole: { annotationBytes: annotationBytesOf(pod), specHash, verdictBytes, reachesNode: reachesNode(pod) } };
}

/** As one container. */
function heldBy(pod: Pod): ContainerLike {
  const devices = extendedNames(pod.spec as PodSpecLike).slice(0, MOST_HELD);
  const { cpuMillis, memoryBytes, storageBytes, extended, hostPorts = [] } = heldByOthers([pod], devices);
  const requests = { ...extended, cpu: `${cpuMillis}m`, memory: memoryBytes, 'ephemeral-storage': storageBytes };
  return { name: '', resources: { requests }, ports: hostPorts.slice(0, MOST_HELD).map((hostPort) => ({ hostPort })) };
}

/** Of a lean pod: who it is, where, and what it holds there. */
export function outlineOf(pod: Pod): PodCopy {
  const small = <T extends object>(all: T, keys: readonly string[]) => having(all, (key, value) => keys.includes(key) && isSmall(value));
  const outline = changed(pod, {
    metadata: (metadata) => changed(metadata, { labels: (all) => only(all, OWN_LABELS), annotations: (all) => small(all, KUBERNETES_ANNOTATIONS) }),
    spec: (spec) => ({ ...small(spec, ['nodeName', 'schedulerName', 'terminationGracePeriodSeconds']), containers: spec.nodeName === undefined ? [] : [heldBy(pod)] }),
    status: (status) => small(status, ['phase', 'reason', 'conditions']),
  });
  return { ...outline, isOutline: true };
}

/** The operator has placed it, which it does only where there is room: nobody else can write that label. */
const isPlaced = ({ metadata }: Pod): boolean => metadata.labels?.[RUNTIME_LABELS.region] !== undefined;

export const podCopy = (allowance: Allowance): InformerOptions<Pod> => ({
  transform: leanPod,
  rationing: { allowance, outlineOf, isNeeded: isPlaced, canWait: ({ spec }) => spec.nodeName === undefined, besides: ({ whole }: PodCopy) => whole?.verdictBytes ?? 0 },
});
