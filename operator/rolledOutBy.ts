// Whose ReplicaSet a pod is of, by its name and labels alone: each rollout makes another ReplicaSet. Pure.
import { controllerOf, type Pod } from '../kube/kubeObject.js';

/** By this label a ReplicaSet knows its pods, and its name ends in the value. A Rollout is Argo's. */
export const TEMPLATE_HASHES = { Deployment: 'pod-template-hash', Rollout: 'rollouts-pod-template-hash' };

export function rolledOutBy(pod: Pod): { kind: string; name: string } | undefined {
  const owner = controllerOf(pod);
  if (owner?.kind !== 'ReplicaSet') return undefined;
  for (const [kind, label] of Object.entries(TEMPLATE_HASHES)) {
    const hash = pod.metadata.labels?.[label];
    if (hash !== undefined && owner.name.endsWith(`-${hash}`)) return { kind, name: owner.name.slice(0, -hash.length - 1) };
  }
  return undefined;
}
