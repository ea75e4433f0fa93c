// Takes the webhooks' signed verdicts: each is recomputed, an allowed pod is remembered until its placement is released (ADR 2).
import type { PodFacts } from '../../../policy/types.js';
import { stateKeys, type AdmissionRecord, type Payloads, type SchedulingDecision } from '../../types.js';
import { Refusal } from '../ledgerError.js';
import type { BlockContext, Effect, Operation, OperationTable } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { allowedDetails, verdictDetails } from './verdictDetails.js';
import { contextIn, mustBeReproducible } from './verdictRules.js';

type VerdictPayload = Payloads['admission.verdict'];

function record({ id, payload, state, block }: Operation<'admission.verdict'>): Effect {
  const { facts, verdict } = payload;
  mustBeReproducible(contextIn(state, block, facts.time), payload);
  const details = verdictDetails(facts, verdict);
  if (facts.operation === 'BIND') mustAgreeWithDecision(state, payload);
  if (verdict.decision === 'refuse') {
    const byGuard = verdict.violations[0]?.kind === 'Guard';
    return { outcome: 'refused', code: byGuard ? 'RefusedByGuard' : 'RefusedByPolicy', reason: verdict.message, details };
  }
  const code = isPodAdmission(payload) ? admit(state, block, id, payload) : 'Allowed';
  return { outcome: 'allowed', code, reason: verdict.message, details: allowedDetails(details, verdict, protocolAt(state, block.height)) };
}

function isPodAdmission({ facts }: VerdictPayload): boolean {
  return facts.operation === 'CREATE' && facts.object.kind === 'Pod' && facts.pod !== null && facts.cluster !== null;
}

/** The API server may ask twice about one pod: the first admission stands. */
function admit(state: Overlay, { height, timestamp }: BlockContext, verdictId: string, { facts, verdict }: VerdictPayload): string {
  const key = stateKeys.admission(facts.object.uid);
  if (state.read<AdmissionRecord>(key)) return 'AlreadyAdmitted';
  const isNew = protocolAt(state, height) >= 2;
  if (isNew) mustNameDevices(facts.pod!);
  const time = isNew ? { time: timestamp } : {};
  state.write(key, { facts, policyHeight: verdict.policyHeight, verdictId, height, ...time } satisfies AdmissionRecord);
  return 'Admitted';
}

/** Placement would find a function for `constructor` among any node's devices. In Kubernetes each has a domain, or is hugepages. */
function mustNameDevices({ constraints }: PodFacts): void {
  const name = Object.keys(constraints?.extended ?? {}).find((one) => one in Object.prototype);
  if (name !== undefined) throw new Refusal('VerdictMismatch', `facts.pod.constraints.extended has ${name}, which is no resource of Kubernetes`);
}

/** A binding is allowed only for a pod that is placed. */
function mustAgreeWithDecision(state: Overlay, { facts: { object }, verdict }: VerdictPayload): void {
  const decision = state.read<SchedulingDecision>(stateKeys.decision(object.uid));
  const placed = decision?.pod.namespace === object.namespace && decision.pod.name === object.name && decision.specHash === object.specHash;
  const open = placed && (decision.state === 'Scheduled' || decision.state === 'Running');
  if (verdict.decision === 'allow' && !open)
    throw new Refusal(
      'DecisionMismatch',
      `a binding of pod ${object.namespace}/${object.name} (uid ${object.uid}) was allowed, but no placement of it is in force`,
    );
}

export const admissionOperations: OperationTable<'admission.verdict'> = {
  'admission.verdict': {
    roles: ['webhook'],
    object: ({ facts: { object } }) => ({ kind: object.kind, namespace: object.namespace, name: object.name, uid: object.uid }),
    execute: record,
  },
};
