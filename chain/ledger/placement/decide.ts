// Writes the decision that places a pod, with what follows from it: the fee, the node's resources, the lease of its storage, its owner's state (agreement 1.1, 1.3).
import type { AdmissionFacts, PodFacts } from '../../../policy/types.js';
import { stateKeys, type AdmissionRecord, type ObjectReference, type SchedulingDecision } from '../../types.js';
import { watchLatency } from '../court/serviceLevels.js';
import { payFee } from '../fees/fees.js';
import { openLease } from '../fees/leases.js';
import { payerOf } from '../fees/tenants.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { chainTimeSince } from '../rewards/slowHeights.js';
import type { Overlay } from '../state.js';
import { advanceOwner, ownerOf } from '../workloads/workloadState.js';
import { allocate } from './allocation.js';
import type { Choice } from './choose.js';
import { concessionsOf } from './concessions.js';
import { forgetNomination } from './nominated.js';
import { recordPlaced } from './placedPods.js';

export function podOf({ facts: { object } }: AdmissionRecord): ObjectReference {
  return { kind: 'Pod', namespace: object.namespace, name: object.name, uid: object.uid };
}

/** For who asks (an account); its tenant pays where it has one. What became of the service level, when the decision came late. */
export function decide(state: Overlay, block: BlockContext, asker: string, admission: AdmissionRecord, { node, message, nodes }: Choice & { node: string }): ReturnType<typeof watchLatency> {
  const { facts, verdictId, time = facts.time } = admission;
  const { uid, specHash } = facts.object;
  const { cpuMillis, memoryBytes, storageBytes, constraints: { extended } = {} } = facts.pod!;
  const decision: SchedulingDecision = {
    workloadId: facts.workload?.uid ?? uid,
    pod: podOf(admission),
    targetNode: node,
    resourceAllocation: { cpuMillis, memoryBytes, storageBytes, ...(extended ? { extended } : {}) },
    specHash,
    policyHeight: block.policy.set.policyHeight,
    verdictId,
    height: block.height,
    time: block.timestamp,
    state: 'Scheduled',
    explanation: { message, nodes },
    ...emergencyOf(state, block, facts, node),
  };
  const payer = payerOf(state, facts.object.namespace, asker);
  payFee(state, payer, 'scheduling', block.parameters.schedulingFee);
  allocate(state, node, decision.resourceAllocation);
  recordPlaced(state, block, facts, node);
  forgetNomination(state, uid);
  openLease(state, block, { podUid: uid, payer, bytes: storageBytes });
  state.write(stateKeys.decision(uid), decision);
  advanceOwner(state, block.height, ownerOf(facts), 'Scheduled');
  // What had to wait for a node or a policy was not late by anybody's fault.
  if (state.read(stateKeys.waiting(uid)) !== undefined) state.remove(stateKeys.waiting(uid));
  else if (!mayHaveToWait(state, block, facts.pod!)) return watchLatency(state, block, { operator: asker, podUid: uid, ms: chainTimeSince(state, block, time) });
  return undefined;
}

/** By it the operator knows, when the emergency is over, which pods it had let in (ADR 14). */
function emergencyOf(state: Overlay, block: BlockContext, facts: AdmissionFacts, node: string): Pick<SchedulingDecision, 'openedByGlass'> {
  const opened = protocolAt(state, block.height) >= 2 ? concessionsOf(state, block, facts, node).openedByGlass : [];
  return opened.length > 0 ? { openedByGlass: opened } : {};
}

/** Volume types that are claims: a pod is placed once they have their volumes, which whoever made the pod may see to later. */
const CLAIMS: readonly string[] = ['persistentVolumeClaim', 'ephemeral'];

/** Since version 2: whoever made the pod could keep it from being placed, and have the asker pay for being late. */
const mayHaveToWait = (state: Overlay, { height }: BlockContext, { gated, volumeTypes = [] }: PodFacts): boolean =>
  protocolAt(state, height) >= 2 && (gated === true || volumeTypes.some((type) => CLAIMS.includes(type)));
