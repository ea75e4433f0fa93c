// Where an admitted pod would run now: the recorded facts are evaluated again under the policies in force, and the node follows from the state.
import { evaluate } from '../../../policy/evaluate.js';
import { selecting } from '../../../policy/labelSelector.js';
import { place } from '../../../policy/placement/place.js';
import { preemption, type Preemption } from '../../../policy/placement/preempt.js';
import { refusedAnywhere } from '../../../policy/placement/refusals.js';
import type { AdmissionFacts, NodeExplanation, PolicySet } from '../../../policy/types.js';
import { nearSelecting } from '../../../policy/placement/topology.js';
import { stateKeys, type AdmissionRecord, type NodeRecord, type SchedulingDecision, type WaitingRecord, type WorkloadRecord } from '../../types.js';
import { Refusal } from '../ledgerError.js';
import { cordonedNodes } from '../governance/contents/emergency.js';
import { removedSubjects } from '../governance/removals.js';
import { allNodes } from '../nodes/nodeOperations.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { nodeParticipant } from '../rewards/participants.js';
import type { Overlay } from '../state.js';
import { release } from './allocation.js';
import { nominatedNode, withoutNominated } from './nominated.js';
import { forgetPlaced, placedPods, repellingPods } from './placedPods.js';

export interface Choice {
  /** null: it waits, or is refused. */
  node: string | null;
  refused: boolean;
  message: string;
  nodes: NodeExplanation[];
  preemption?: Preemption;
}

/** Nodes that the cluster's nodeSelector selects, by the labels the ledger holds of them. */
function clusterNodes(state: Overlay, { clusters }: PolicySet, name: string | null): readonly NodeRecord[] {
  const cluster = clusters.find((registered) => registered.name === name);
  if (!cluster) throw new Refusal('UnknownCluster', `EncCluster ${name}, which admitted the pod, is not registered any more`);
  const cordoned = cordonedNodes(state);
  const removed = removedSubjects(state);
  const isSelected = selecting(cluster.spec.nodeSelector);
  return allNodes(state).filter((node) => isSelected(node.labels) && !cordoned.has(node.name) && (removed.size === 0 || !removed.has(nodeParticipant(node.name))));
}

function mustHaveLiveOwner(state: Overlay, { workload, object }: AdmissionFacts): void {
  if (workload === null) return;
  const owner = `Workload ${object.namespace}/${workload.name}`;
  const record = state.read<WorkloadRecord>(stateKeys.workload(object.namespace, workload.name));
  if (record?.uid !== workload.uid) throw new Refusal('UnknownWorkload', `${owner}, which owns pod ${object.name}, is not registered any more`);
  if (record.state === 'Slashed') throw new Refusal('AlreadyEnded', `${owner}, which owns pod ${object.name}, was slashed`);
}

interface Asked {
  facts: AdmissionFacts;
  volumes: AdmissionRecord['volumes'];
}

/** Among the nodes as they are. Throws Refusal. */
function chooseFree(state: Overlay, block: BlockContext, { facts, volumes }: Asked): { choice: Choice; nodes: readonly NodeRecord[] } {
  mustHaveLiveOwner(state, facts);
  const { set } = block.policy;
  if (refusedAnywhere(set, facts)) return { choice: { node: null, refused: true, message: evaluate(set, facts).message, nodes: [] }, nodes: [] };
  const nodes = withoutNominated(state, clusterNodes(state, set, facts.cluster), facts);
  const { node, message, explanation } = place(nodes, set, facts, { placed: (namespace) => placedPods(state, namespace), repelling: repellingPods(state, block, facts.object.namespace), version: protocolAt(state, block.height), volumes });
  return { choice: { node, refused: false, message, nodes: explanation }, nodes };
}

const asOf = ({ timestamp }: BlockContext, { facts, volumes }: AdmissionRecord): Asked => ({ facts: { ...facts, time: timestamp }, volumes });

const NOBODY: ReadonlySet<string> = new Set();

/** `companions`: uids of pods that are placed with it, so that it takes the place of none of them. Throws Refusal. */
export function choose(state: Overlay, block: BlockContext, admission: AdmissionRecord, companions = NOBODY): Choice {
  const asked = asOf(block, admission);
  const { choice, nodes } = chooseFree(state, block, asked);
  if (choice.node !== null || choice.refused) return choice;
  const instead = preemptionFor(state, block, asked, { nodes, companions });
  if (!instead) return choice;
  const { victims } = instead;
  return { ...choice, message: `${choice.message}; takes the place of ${victims.length} ${victims.length === 1 ? 'pod' : 'pods'} of lower priority on ${instead.node}`, preemption: instead };
}

/**
 * Until version 2, a pod drove away those it has to be near, and then found no place; others on a second node while those of the first were still
 * leaving; and nobody when its own priority was 0, however low the others'.
 */
function preemptionFor(state: Overlay, block: BlockContext, { facts, volumes }: Asked, { nodes, companions }: { nodes: readonly NodeRecord[]; companions: ReadonlySet<string> }): Preemption | undefined {
  const { set } = block.policy;
  const { priority, constraints: { nearPods = [] } = {} } = facts.pod!;
  if (protocolAt(state, block.height) < 2) return priority <= 0 ? undefined : preemption(nodes, set, facts, placedPods(state));
  const isNear = nearSelecting(nearPods);
  const leaving = new Set(state.read<WaitingRecord>(stateKeys.waiting(facts.object.uid))?.preemption?.victims);
  return preemption(nodes, set, facts, placedPods(state), { spares: (other) => companions.has(other.uid) || isNear(other), begunOn: nominatedNode(state, facts.object.uid), leaving, volumes });
}

/** Where it would run once these pods are gone, which they are in `state` from now on. Throws Refusal. */
export function chooseWithout(state: Overlay, block: BlockContext, admission: AdmissionRecord, victims: readonly string[]): Choice {
  for (const uid of victims) {
    const { targetNode, resourceAllocation } = state.read<SchedulingDecision>(stateKeys.decision(uid))!;
    release(state, targetNode, resourceAllocation);
    forgetPlaced(state, uid);
  }
  return chooseFree(state, block, asOf(block, admission)).choice;
}
