// What the API server's admission plugins Priority and LimitRanger give a pod, from the PriorityClasses and LimitRanges among the manifests. Pure.
import type { LimitRangeLike } from '../../../policy/pod/limitRanges.js';
import type { PodSpecLike } from '../../../policy/pod/podLike.js';
import { isKind, type Manifest } from './readManifests.js';

interface PriorityClass {
  metadata: { name: string };
  value?: number;
  globalDefault?: boolean;
}

export interface ClusterDefaults {
  priorityClasses: readonly PriorityClass[];
  limitRanges: readonly Manifest[];
}

const SYSTEM_CLASSES: readonly PriorityClass[] = [
  { metadata: { name: 'system-cluster-critical' }, value: 2_000_000_000 },
  { metadata: { name: 'system-node-critical' }, value: 2_000_001_000 },
];

/** `namespace`: of objects that name none. */
export const clusterDefaultsOf = (manifests: readonly Manifest[], namespace: string): ClusterDefaults => ({
  priorityClasses: [...SYSTEM_CLASSES, ...manifests.filter((one) => isKind(one, 'scheduling.k8s.io', 'PriorityClass'))],
  limitRanges: manifests.filter((one) => isKind(one, '', 'LimitRange')).map((one) => ({ ...one, metadata: { namespace, ...one.metadata } })),
});

/** Undefined when its class is not known. Of two of a name the later counts, as when they are applied. */
export function priorityOf({ priorityClassName: name }: PodSpecLike, { priorityClasses }: ClusterDefaults): number | undefined {
  const found = priorityClasses.findLast(({ metadata, globalDefault }) => (name ? metadata.name === name : globalDefault));
  return Number.isSafeInteger(found?.value) ? found!.value : name ? undefined : 0;
}

export const limitRangesIn = (namespace: string, { limitRanges }: ClusterDefaults) => limitRanges.filter(({ metadata }) => metadata.namespace === namespace) as LimitRangeLike[];
