// Whose NetworkPolicies add to the flows that the traffic light leaves a pod. Admission asks only about new ones, and lets them through for whoever has the right (ADR 38).
import { isDeepStrictEqual } from 'node:util';
import type { LabelSelector } from '../../api/index.js';
import { FLOWS_POLICY_PREFIX, LABELS } from '../../api/labels.js';
import type { Change, Informer } from '../../kube/informer.js';
import type { Pod } from '../../kube/kubeObject.js';
import { selects } from '../../policy/labelSelector.js';
import { isOver } from '../scheduler/decide.js';
import type { ClusterDns } from './clusterDns.js';
import { flowsPolicyName, type NetworkPolicy } from './networkPolicies.js';
import { letsOut } from './openedBy.js';

/** Stands for those that the operator does not see: whoever may edit a NetworkPolicy can make it too large, or unreadable. */
export const UNSEEN = '*';
/** Their names, in order. */
export type Openers = (pod: Pod) => string[];

export interface NetworkPolicies {
  /** The operator's. */
  networkPolicies: Pick<Informer<NetworkPolicy>, 'get' | 'whyUnread'>;
  /** Indexed by namespace. */
  othersNetworkPolicies: Pick<Informer<NetworkPolicy>, 'byIndex' | 'whyUnread'>;
  dns?: ClusterDns | undefined;
}

/** For one look at many pods: it remembers what each namespace has. */
export function openersNow({ networkPolicies, othersNetworkPolicies, dns }: NetworkPolicies): Openers {
  const byNamespace = new Map<string, { lettingOut: NetworkPolicy[]; missesOwn: boolean; missesOthers: boolean }>();
  const lookAt = (namespace: string) => ({
    lettingOut: othersNetworkPolicies.byIndex(namespace).filter((policy) => letsOut(policy, dns)),
    missesOwn: networkPolicies.whyUnread(namespace) !== undefined,
    missesOthers: othersNetworkPolicies.whyUnread(namespace) !== undefined,
  });
  return (pod) => {
    const { namespace, labels = {} } = pod.metadata;
    const limits = flowsPolicyName({ classification: labels[LABELS.dataClassification] ?? '', sourceRegion: labels[LABELS.dataRegion] ?? '' });
    const { lettingOut, missesOwn, missesOthers } = byNamespace.getOrInsertComputed(namespace, lookAt);
    if (isOver(pod) || !(missesOwn || networkPolicies.get(`${namespace}/${limits}`))) return [];
    const names = lettingOut.filter(({ spec }) => selects(spec['podSelector'] as LabelSelector, labels)).map(({ metadata }) => metadata.name);
    return [...names, ...(missesOwn || missesOthers ? [UNSEEN] : [])].toSorted();
  };
}

/** Whether pods of its namespace may have other openers after this change of anybody's NetworkPolicy. */
export function changesOpeners(change: Change<NetworkPolicy>, dns?: ClusterDns): boolean {
  if (change.type !== 'updated') return change.object.metadata.name.startsWith(FLOWS_POLICY_PREFIX) || letsOut(change.object, dns);
  return (letsOut(change.old, dns) || letsOut(change.object, dns)) && !isDeepStrictEqual(change.old.spec, change.object.spec);
}
