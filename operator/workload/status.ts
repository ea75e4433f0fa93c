// The status of a Workload: its state on the ledger, its light, its pods with their decisions, and one sentence why.
import { stalled, type ConditionInput } from '../../api/conditions.js';
import type { Workload } from '../../api/index.js';
import { isCut, LABELS } from '../../api/labels.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import { othersOwn } from '../reconcile/carryOut.js';
import { cureAfterRestore, registrationConditions } from '../reconcile/registration.js';
import type { StatusPart, Urgent } from '../reconcile/resourceReconciler.js';
import { isReady, STARTING, trueCondition, type Deployment, type Pod } from '../../kube/kubeObject.js';
import { isOver, stays } from '../scheduler/decide.js';
import { CHANGED_TOO_LATE, contested, isChangedTooLate, isNameTaken, NOT_ENFORCED, onLedgerOf, waitsFor } from './decide.js';
import { MAX_DECISIONS, type SeenWorkload } from './gather.js';

const MAX_MESSAGE = 4_096;
const TOO_LATE = { reason: 'ChangedTooLate', message: CHANGED_TOO_LATE };
const condition = ({ status }: Pod, type: string) => status?.conditions?.find((one) => one.type === type);

/** What the API server answered to the pods that could not be created; of a Deployment only, Jobs tell it by events. */
function refusal({ child }: SeenWorkload): string | undefined {
  return child && trueCondition(child, 'ReplicaFailure')?.message;
}

function cutOff({ pods }: SeenWorkload): string | undefined {
  const [first, ...others] = pods.filter((pod) => isCut(pod) && !isOver(pod));
  return first && `pod ${first.metadata.name}${others.length > 0 ? ` and ${others.length} more are` : ' is'} cut off from the network: kubectl enc explain pod/${first.metadata.name} says why`;
}

const waiting = ({ pods }: SeenWorkload) => pods.map((pod) => condition(pod, 'PodScheduled')).find((one) => one?.status === 'False')?.message;

function stuckContainer({ pods }: SeenWorkload): string | undefined {
  for (const { metadata, status: { initContainerStatuses = [], containerStatuses = [] } = {} } of pods.filter(stays)) {
    const stuck = [...initContainerStatuses, ...containerStatuses].find(({ state }) => state?.waiting?.reason !== undefined && !STARTING.includes(state.waiting.reason));
    const { reason, message: said } = stuck?.state?.waiting ?? {};
    if (stuck) return `container ${stuck.name} of pod ${metadata.name} waits: ${reason}${said ? `: ${said}` : ''}`;
  }
  return undefined;
}

const idleJob = ({ object: { spec, metadata }, child, pods, record }: SeenWorkload) =>
  spec.kind === 'Job' && child && pods.length === 0 && record?.state === 'Pending' ? `its Job has no pod yet: kubectl describe job ${metadata.name} says why` : undefined;

/** All pods of its Deployment are of this generation's template, as kubectl rollout status asks. */
function isRolledOut({ child, childIsApplied }: SeenWorkload): boolean {
  const { observedGeneration = 0, replicas = 0, updatedReplicas = 0 } = (child as Deployment | undefined)?.status ?? {};
  return childIsApplied && observedGeneration >= (child!.metadata.generation ?? 0) && updatedReplicas >= replicas;
}

function hindrance(seen: SeenWorkload): string | undefined {
  const { object, preview, refused } = seen;
  if (refused) return `${refused.reason}${cureAfterRestore(object, seen.record, refused)}`;
  if (object.metadata.deletionTimestamp !== undefined && seen.pods.length > 0) return waitsFor(seen);
  if (isNameTaken(seen)) return othersOwn(object.spec.kind, object.metadata);
  if (isChangedTooLate(seen)) return CHANGED_TOO_LATE;
  const faults = [cutOff(seen), contested(seen), refusal(seen)].filter(Boolean);
  if (faults.length > 0) return faults.join('; ');
  const against = preview?.decision === 'refuse' ? preview.message : undefined;
  return waiting(seen) ?? against ?? stuckContainer(seen) ?? idleJob(seen);
}

/** How a former one of its name ended says nothing of this one, unless it was slashed. */
const recordOf = ({ object, record }: SeenWorkload) => (record?.uid === object.metadata.uid || record?.state === 'Slashed' ? record : undefined);

function message(seen: SeenWorkload): string {
  const { decisions, preview } = seen;
  const record = recordOf(seen);
  const why = hindrance(seen);
  if (why) return why;
  if (record?.state === 'Failed' || record?.state === 'Slashed') return record.reason;
  if (decisions.length > 0)
    return `placed by consensus: ${decisions
      .slice(0, 10)
      .map(({ pod, node, height }) => `${pod} on ${node} at height ${height}`)
      .join(', ')}${decisions.length > 10 ? `, and ${decisions.length - 10} more` : ''}`;
  return preview ? preview.message : NOT_ENFORCED;
}

function whyNotReady(seen: SeenWorkload, ready: number): string | undefined {
  const { object, preview } = seen;
  if (object.metadata.deletionTimestamp !== undefined) return 'BeingDeleted';
  if (isNameTaken(seen)) return 'NameTaken';
  if (cutOff(seen)) return 'CutOff';
  if (contested(seen)) return 'Contested';
  // Whoever waits for a Job, as for a migration, waits for its end.
  if (object.spec.kind === 'Job' && ready > 0) return 'NotComplete';
  if (object.spec.kind !== 'Job' && ready >= object.spec.replicas) return isRolledOut(seen) ? undefined : 'RollingOut';
  if (preview === null) return 'NamespaceNotEnforced';
  const refused = refusal(seen);
  if (preview.decision === 'refuse' || refused?.includes('admission webhook')) return 'RefusedByPolicy';
  return refused ? 'PodsNotCreated' : 'NotEnoughPods';
}

function readiness(seen: SeenWorkload, ready: number): ConditionInput[] {
  const record = recordOf(seen);
  if (isChangedTooLate(seen)) return stalled(TOO_LATE);
  if (record?.state === 'Completed') return [{ type: 'Ready', status: 'True', reason: 'Completed', message: 'it has finished' }];
  if (record?.state === 'Failed' || record?.state === 'Slashed') return stalled({ reason: record.state, message: record.reason });
  const reason = whyNotReady(seen, ready);
  return [{ type: 'Ready', status: reason ? 'False' : 'True', reason: reason ?? 'Running', message: cutText(message(seen), MAX_MESSAGE) }];
}

export function status(seen: SeenWorkload): StatusPart<Workload> {
  const { object, record, refused, pods, decisions, preview } = seen;
  const counted = object.spec.kind === 'Job' ? pods : pods.filter(stays);
  const readyReplicas = counted.filter(isReady).length;
  const [accepted, removed] = registrationConditions({ object, onLedger: onLedgerOf(seen), refused }, '');
  const taken: ConditionInput = isChangedTooLate(seen) ? { type: 'Accepted', status: 'False', ...TOO_LATE } : accepted!;
  const leaving = () => (pods.length === 0 ? removed! : { ...removed!, reason: 'PodsRemain', message: waitsFor(seen) });
  return {
    state: record?.uid === object.metadata.uid ? record!.state : 'Pending',
    ...(preview ? { light: preview.light } : {}),
    message: cutText(message(seen), MAX_MESSAGE),
    replicas: counted.length,
    selector: `${LABELS.workload}=${object.metadata.name}`,
    readyReplicas,
    nodes: [...new Set(decisions.map(({ node }) => node))].toSorted().slice(0, MAX_DECISIONS),
    decisions: decisions.slice(0, MAX_DECISIONS),
    conditions: [object.metadata.deletionTimestamp === undefined ? taken : leaving(), ...readiness(seen, readyReplicas)],
  };
}

/** It does not stay Green and Ready while a pod is cut off. */
export function urgent(seen: SeenWorkload): Urgent {
  const cut = cutOff(seen);
  return { ...(seen.preview ? { light: seen.preview.light } : {}), conditions: cut ? [{ type: 'Ready', status: 'False', reason: 'CutOff', message: cut }] : [] };
}

/** Where no pod is ready, or none of this generation, the failure is why. */
export const failure = ({ state = 'Pending', readyReplicas = 0, observedGeneration }: Partial<NonNullable<Workload['status']>>, text: string, { metadata }: Workload): Partial<NonNullable<Workload['status']>> =>
  readyReplicas > 0 && observedGeneration === metadata.generation ? {} : { state, message: cutText(text, MAX_MESSAGE) };
