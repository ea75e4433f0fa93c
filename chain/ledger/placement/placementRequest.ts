// Decides where an admitted pod runs, or records why it waits (agreement 1.1).
import { stateKeys, type AdmissionRecord, type SchedulingDecision, type WaitingRecord } from '../../types.js';
import { sameJson } from '../../../api/sameJson.js';
import { payerOf } from '../fees/tenants.js';
import { Refusal } from '../ledgerError.js';
import { applied, type BlockContext, type Effect, type Operation } from '../operation.js';
import { mustNotBeHalted } from '../governance/contents/emergency.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { terminationOf } from '../termination/terminationRecord.js';
import { choose, chooseWithout, type Choice } from './choose.js';
import { concessionDetails } from './concessions.js';
import { decide, podOf } from './decide.js';
import { forgetNomination, nominate } from './nominated.js';
import { isOutOfReach, takeBack } from './outOfReach.js';
import { placeGroup } from './podGroup.js';

type Request = Operation<'placement.request'>;

/**
 * Since version 2, a pod that is refused gives up the room that was kept for it: it may never take it, as one whose account is empty. Where its asker
 * can do nothing about that, it waits as one that found no place, or a tenant could have the asker pay for being late.
 */
export function requestPlacement(operation: Request): Effect {
  const { payload: { podUid }, state, block } = operation;
  if (protocolAt(state, block.height) < 2) return request(operation);
  const fork = state.fork();
  try {
    const effect = request({ ...operation, state: fork });
    state.adopt(fork);
    return effect;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    forgetNomination(state, podUid);
    const admission = state.read<AdmissionRecord>(stateKeys.admission(podUid));
    if (admission && state.read(stateKeys.decision(podUid)) === undefined && isUpToOthers(operation, error, admission)) recordWaiting(operation, admission, { message: `refused: ${error.message}`, nodes: [] });
    return { outcome: 'refused', code: error.code, reason: error.message };
  }
}

function isUpToOthers({ state, body: { sender } }: Request, { code }: Refusal, { facts: { object } }: AdmissionRecord): boolean {
  return code === 'EmergencyHalt' || ((code === 'InsufficientFunds' || code === 'InArrears') && payerOf(state, object.namespace, sender) !== sender);
}

function request(operation: Request): Effect {
  const { payload, state, block, body: { sender } } = operation;
  const decided = state.read<SchedulingDecision>(stateKeys.decision(payload.podUid));
  if (decided && !isOutOfReach(state, block, decided, payload.volumes)) return decidedBefore(decided, payload.specHash);
  mustNotBeTerminated(state);
  mustNotBeHalted(state);
  const admission = withVolumes(operation, mustBeAdmitted(operation));
  const recovery = decided && takeBack(state, block, sender, decided);
  const { policyHeight } = block.policy.set;
  if (admission.facts.pod!.constraints?.group) {
    const { placed, choice, triedAt } = placeGroup(state, block, sender, admission);
    if (choice.node === null) return wait(operation, admission, choice, triedAt);
    const concessions = concessionDetails(state, block, placed.map(({ podUid }) => podUid));
    return applied('Placed', `${choice.message}; with all of its group`, { node: choice.node, message: choice.message, policyHeight, group: placed, ...concessions });
  }
  const choice = foreseen(state, block, sender, admission, choose(state, block, admission));
  const { node, message } = choice;
  if (node === null) return wait(operation, admission, choice);
  const breach = decide(state, block, sender, admission, { ...choice, node }) ?? recovery;
  return applied('Placed', message, { node, message, policyHeight, ...(breach === undefined ? {} : { breach }), ...concessionDetails(state, block, [payload.podUid]) });
}

/** Since version 2, nobody goes for a pod that would not take the place then: that finds none all the same, or that nobody can pay for. Throws Refusal. */
function foreseen(state: Overlay, block: BlockContext, asker: string, admission: AdmissionRecord, choice: Choice): Choice {
  if (!choice.preemption || protocolAt(state, block.height) < 2) return choice;
  const later = state.fork();
  const then = chooseWithout(later, block, admission, choice.preemption.victims);
  if (then.node === null) return then;
  decide(later, block, asker, admission, { ...then, node: then.node });
  return choice;
}

function decidedBefore({ pod, specHash, state, targetNode, height, policyHeight, explanation }: SchedulingDecision, asked: string): Effect {
  if (specHash !== asked) throw new Refusal('SpecChanged', `pod ${pod.namespace}/${pod.name} was placed with spec ${specHash}, not ${asked}`);
  if (state === 'Completed' || state === 'Failed')
    throw new Refusal('AlreadyEnded', `pod ${pod.namespace}/${pod.name} has ${state} on node ${targetNode}; it is not placed again`);
  return applied('AlreadyPlaced', `placed on ${targetNode} at height ${height}`, { node: targetNode, message: explanation.message, policyHeight });
}

/** Agreement 11.1. During the notice work goes on. */
function mustNotBeTerminated(state: Overlay): void {
  const ended = terminationOf(state);
  if (ended?.state === 'Terminated') throw new Refusal('ClusterTerminated', `this cluster was terminated (${ended.cause}: ${ended.reason}); use its successor`);
}

function mustBeAdmitted({ state, payload: { podUid, specHash } }: Request): AdmissionRecord {
  const admission = state.read<AdmissionRecord>(stateKeys.admission(podUid));
  if (!admission) throw new Refusal('NotAdmitted', `no verdict admitted pod ${podUid}; it must be created through the webhooks`);
  const { object } = admission.facts;
  if (object.specHash !== specHash)
    throw new Refusal('SpecChanged', `pod ${object.namespace}/${object.name} was admitted with spec ${object.specHash}, not ${specHash}`);
  return admission;
}

/** Where its volumes can be used, which are made after it was admitted; on record, for others of its group ask for its placement too. */
function withVolumes({ state, payload: { podUid, volumes } }: Request, { volumes: known, ...admission }: AdmissionRecord): AdmissionRecord {
  const now: AdmissionRecord = { ...admission, ...(volumes ? { volumes } : {}) };
  if (!sameJson(known ?? [], volumes ?? [])) state.write(stateKeys.admission(podUid), now);
  return now;
}

/** Not a Refusal: that it waits, and why, is on record. */
function wait(operation: Request, admission: AdmissionRecord, choice: Choice, triedAt?: number): Effect {
  const { payload, state, block } = operation;
  const { refused, message, preemption } = choice;
  recordWaiting(operation, admission, choice);
  // A group that was tried has seen to the room of all its pods.
  if (triedAt === undefined) {
    if (preemption) nominate(state, block, admission.facts, preemption.node);
    else forgetNomination(state, payload.podUid);
  }
  const details = { node: null, message, policyHeight: block.policy.set.policyHeight, ...(preemption ? { preemption } : {}), ...(triedAt === undefined ? {} : { triedAt }) };
  return { outcome: refused ? 'refused' : 'failed', code: refused ? 'RefusedByPolicy' : 'Waiting', reason: message, details };
}

function recordWaiting({ payload: { podUid, attempt }, state, block: { height } }: Request, admission: AdmissionRecord, { message, nodes, preemption }: Pick<Choice, 'message' | 'nodes' | 'preemption'>): void {
  const waiting: WaitingRecord = { pod: podOf(admission), height, attempt, explanation: { message, nodes }, ...(preemption ? { preemption } : {}) };
  state.write(stateKeys.waiting(podUid), waiting);
}
