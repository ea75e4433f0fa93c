// Keeps replicas apart where their pods say nothing of it, over nodes and over the zones that the cluster names (kube-scheduler's default constraints).
import { LABELS } from '../../api/labels.js';
import type { AdmissionFacts, LedgerNode } from '../types.js';
import { nodeLabel } from './nodeLabel.js';
import { ownLabel } from './ownLabel.js';
import type { Surroundings } from './topology.js';

/** Labels that the replicas of one ReplicaSet, of a Deployment or an Argo Rollout, or of one StatefulSet have in common. */
const REPLICA_LABELS = ['pod-template-hash', 'rollouts-pod-template-hash', 'controller-revision-hash'];
const ZONE = ownLabel(LABELS.zone);
const zoneOf = (node: LedgerNode): string => nodeLabel(node, ZONE) ?? '';

/** How many replicas of the pod a node has, and its zone; undefined where there are none, or where the pod says itself how it is spread. */
export function replicasBeside({ pod, object: { namespace } }: AdmissionFacts, nodes: readonly LedgerNode[], placed: Surroundings['placed']): ((node: LedgerNode) => number) | undefined {
  const { labels, constraints } = pod!;
  const key = REPLICA_LABELS.find((label) => Object.hasOwn(labels, label));
  if (key === undefined || constraints?.spread) return undefined;
  const value = labels[key];
  const onNode = new Map<string, number>();
  // For every pod that is placed: a selector would take many times as long.
  for (const other of placed(namespace)) if (other.labels[key] === value && other.namespace === namespace) onNode.set(other.node, (onNode.get(other.node) ?? 0) + 1);
  if (onNode.size === 0) return undefined;
  const inZone = new Map<string, number>();
  for (const node of nodes) {
    const count = onNode.get(node.name);
    if (count !== undefined) inZone.set(zoneOf(node), (inZone.get(zoneOf(node)) ?? 0) + count);
  }
  return (node) => (onNode.get(node.name) ?? 0) + (inZone.get(zoneOf(node)) ?? 0);
}
