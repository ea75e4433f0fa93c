// Decides what a Workload needs: its registration, then its Deployment or Job; on deletion its pods gone, then its record (agreement 1.3).
import { isDeepStrictEqual } from 'node:util';
import { GENERATION_MARK } from '../../api/labels.js';
import type { WorkloadState } from '../../chain/types.js';
import type { Job } from '../../kube/kubeObject.js';
import { rolledOutBy } from '../rolledOutBy.js';
import { hasFinalizer } from '../runtime/finalizers.js';
import { othersOwn } from '../reconcile/carryOut.js';
import { quiet, transaction, type Plan, type Step } from '../reconcile/plan.js';
import { isInSync, planRegistration } from '../reconcile/registration.js';
import { childResource, isJobOf, isOrphanOf, wantedChild } from './child.js';
import type { SeenWorkload } from './gather.js';

/** Pods and children tell when they change; this is for what they do not tell. */
const LOOK_AGAIN_MS = 10_000;
/** What policy says of it changes with time alone, as by the time of day or when an exception ends. */
const JUDGE_AGAIN_MS = 5 * 60_000;
/** Its pods would wait for ever: only admitted pods are placed, and nothing is asked of pods in such a namespace. */
export const NOT_ENFORCED = "no EncCluster enforces its namespace: label the namespace as an EncCluster's enforcedNamespaceSelector asks";
export const CHANGED_TOO_LATE = 'it was changed after its Job had begun, and a Job cannot be changed: delete the Workload and make a new one';
const ENDED: readonly WorkloadState[] = ['Completed', 'Failed', 'Slashed'];

/** To its end; pods move it to Scheduled and Running on the ledger. */
function transition({ object, record, pods, end }: SeenWorkload): { steps: Step[]; againMs?: number } {
  if (!end) return { steps: [], againMs: JUDGE_AGAIN_MS };
  if (!record || ENDED.includes(record.state)) return { steps: [] };
  const { namespace, name, uid = '' } = object.metadata;
  const to = (state: { to: WorkloadState; reason: string }) => transaction('workload.transition', { namespace, name, uid, ...state });
  if (end.to === 'Failed' || record.state === 'Running') return { steps: [to(end)] };
  // The ledger goes step by step: a Job that completed before its pods were reported is not running yet there.
  if (record.state === 'Scheduled' && pods.length === 0) return { steps: [to({ to: 'Running', reason: 'its pods ran and were removed before they were reported' }), to(end)] };
  return { steps: [], againMs: LOOK_AGAIN_MS };
}

/** Of one that is being deleted. */
export function waitsFor({ object: { spec, metadata }, child, childIsOurs, pods: [first, ...more] }: SeenWorkload): string {
  const by = rolledOutBy(first!);
  const others = child && !childIsOurs ? { kind: spec.kind, name: metadata.name } : by && (by.kind !== spec.kind || by.name !== metadata.name) && by;
  const cure = others ? `${others.kind} ${others.name} is not owned by it, and has to be deleted by hand` : 'kubectl describe pod says what holds it';
  return `waiting for ${more.length + 1} pods to be gone, such as ${first!.metadata.name}: ${cure}`;
}

function planDeletion(seen: SeenWorkload): Plan | undefined {
  const { object, child, childIsOurs, pods } = seen;
  if (!hasFinalizer(object)) return quiet('it is being deleted and not held by us');
  if (object.metadata.finalizers?.includes('orphan')) return quiet('whoever deleted it wants its pods left', LOOK_AGAIN_MS);
  if (child && childIsOurs && child.metadata.deletionTimestamp === undefined)
    return { steps: [{ do: 'delete', resource: childResource(object), object: child }], why: 'its pods have to go first', againMs: LOOK_AGAIN_MS };
  return pods.length > 0 ? quiet(waitsFor(seen), LOOK_AGAIN_MS) : undefined;
}

function hasHadPods({ child, pods }: SeenWorkload): boolean {
  const { active, succeeded, failed } = (child as Job | undefined)?.status ?? {};
  return pods.length > 0 || Boolean(active || succeeded || failed);
}

/** Admission goes by a status that may be behind its first pod. What runs is what is registered, and so it stays. */
export function isChangedTooLate(seen: SeenWorkload): boolean {
  const { object, registration, record, child } = seen;
  if (object.spec.kind !== 'Job' || record?.uid !== registration.uid) return false;
  const { generation = 0 } = object.metadata;
  // Without a Job the record tells, unless an offset is to get past it, as after a restore.
  const isEarlier = child ? child.metadata.annotations?.[GENERATION_MARK] !== String(generation) : record.generation > registration.generation - generation;
  if (!isEarlier || record.generation >= registration.generation) return false;
  const isOther = !isDeepStrictEqual(record, { ...record, ...registration, generation: record.generation });
  return isOther && (record.state !== 'Pending' || hasHadPods(seen));
}

/** A Job cannot be changed: one that has had no pod, for a fault that was corrected since, is made anew. */
function isStillborn(seen: SeenWorkload): boolean {
  const { object, child } = seen;
  const madeOf = child?.metadata.annotations?.[GENERATION_MARK];
  return object.spec.kind === 'Job' && madeOf !== undefined && madeOf !== String(object.metadata.generation) && !hasHadPods(seen);
}

/** A Job that has ended does not run again because somebody tidies it away. */
function applying(seen: SeenWorkload): Step[] {
  const { object, record, child, childIsApplied } = seen;
  const isOver = object.spec.kind === 'Job' && record?.uid === object.metadata.uid && ENDED.includes(record!.state);
  if (childIsApplied || isOver || (child && isJobOf(child as Job, object))) return [];
  if (isStillborn(seen)) return [{ do: 'delete', resource: childResource(object), object: child! }];
  return seen.end ? [] : [{ do: 'apply', resource: childResource(object), object: wantedChild(object), live: child }];
}

/** One that it has applied itself is not taken back: that was let go by a deletion which is not known here yet. */
export const isNameTaken = ({ object, child, childIsOurs, childIsApplied }: SeenWorkload): boolean => child !== undefined && !childIsOurs && (childIsApplied || !isOrphanOf(child, object));

/** Another registration under its uid and generation is not this object's, whoever has put it: the ledger is asked, and says so. */
export const onLedgerOf = ({ object, record, registration }: SeenWorkload): SeenWorkload['record'] =>
  isInSync(object, record) && !isDeepStrictEqual(record, { ...record, ...registration }) ? undefined : record;

/** Its Deployment is not put back yet. */
export const contested = ({ object: { metadata }, childIsApplied, contestedMs }: SeenWorkload): string | undefined =>
  contestedMs && !childIsApplied
    ? `somebody changes or deletes Deployment ${metadata.name} again and again, so it is put back only once a minute: its managedFields or the audit log say who. Have that change the Workload instead`
    : undefined;

function planChild(seen: SeenWorkload, registered: Plan): Plan {
  const { steps, ...again } = transition(seen);
  if (isChangedTooLate(seen)) return { steps, why: CHANGED_TOO_LATE, ...again };
  const why = contested(seen);
  if (why) return { steps: registered.steps, why, againMs: Math.ceil(seen.contestedMs!) };
  const ofChild = applying(seen);
  // A Job that stayed could get its first pod, and end for a generation that it is not of.
  const inOrder = ofChild[0]?.do === 'delete' ? [...ofChild, ...registered.steps] : [...registered.steps, ...ofChild];
  return { ...registered, steps: [...inOrder, ...steps], ...again };
}

export function plan(seen: SeenWorkload): Plan {
  const { object, registration, record, refused, child, preview } = seen;
  const { namespace, name, uid } = registration;
  const deleting = object.metadata.deletionTimestamp === undefined ? undefined : planDeletion(seen);
  if (deleting) return deleting;
  const registered = planRegistration({
    object,
    onLedger: onLedgerOf(seen),
    refused,
    put: transaction('workload.put', registration),
    remove: transaction('workload.remove', { namespace, name, uid }),
  });
  const refusedNow = refused !== undefined && !isInSync(object, onLedgerOf(seen));
  if (object.metadata.deletionTimestamp !== undefined || refusedNow || record?.state === 'Slashed') return registered;
  if (isNameTaken(seen)) return quiet(othersOwn(object.spec.kind, object.metadata), LOOK_AGAIN_MS);
  return preview === null && !child ? { ...registered, why: NOT_ENFORCED } : planChild(seen, registered);
}
