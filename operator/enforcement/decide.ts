// Decides the next step for a running pod whose judgement calls for one: move it, cut it off, remove it, or let it be. Pure.
import { CUT_POLICY, isCut, RUNTIME_LABELS } from '../../api/labels.js';
import { controllerOf, STARTING, type Pod } from '../../kube/kubeObject.js';
import { byText } from '../../policy/compiledPolicySet.js';
import type { PodSpecLike } from '../../policy/pod/podLike.js';
import { annotationBytesOf, bytesOfAnnotations, DELETION_COST, reachesNode } from '../podCopy.js';
import { rolledOutBy, TEMPLATE_HASHES } from '../rolledOutBy.js';
import { waitsForClaimOf } from '../scheduler/claimUsers.js';
import { isOver, stays } from '../scheduler/decide.js';
import type { Judgement } from './judge.js';
import type { MovedFrom } from './movedFrom.js';
import { isReadyButForCut } from './readinessGate.js';

/** On the old pod of a move: the uids of its controller's pods before the move, by which the one that takes its place is told. */
export const BEFORE_ANNOTATION = 'runtime.enc.metanode.io/before';
/** On the old pod of a move: when it began, RFC 3339. */
export const SINCE_ANNOTATION = 'runtime.enc.metanode.io/since';
/** On the old pod of a move that began while others of its ReplicaSet were under way: a new pod that serves may be in the place of one of those. */
const BESIDE_ANNOTATION = 'runtime.enc.metanode.io/beside';
/** A quarter of a ReplicaSet is moved at a time, as a Deployment is rolled out (maxSurge); but no more than these, for each is looked at whenever a pod changes. */
const MOVED_AT_ONCE = { share: 0.25, most: 16 };
/** So long the pod that is to take its place has to be ready; then what the old one may not do ends anyway. */
export const MOVED_WITHIN_MS = 5 * 60_000;
/** So often one that waits looks whether its turn has come, or its ReplicaSet wants fewer, of which no pod need tell. */
const NEXT_TURN_MS = 30_000;
/** What has to go has no longer than this, whatever it asks for itself: Kubernetes' own default. */
export const STOP_WITHIN_S = 30;

export type Step =
  | { do: 'nothing'; why: string; againMs?: number }
  /** Its controller makes another pod, which asks for its own verdict and placement. `instead`: where that cannot be done. */
  | { do: 'detach'; controller: string; annotations: Record<string, string>; instead: Step }
  /** `replacedBy` absent: its ReplicaSet wants no other in its place. */
  | { do: 'removeMoved'; replacedBy?: Pod; overdue?: string[] }
  /** `overdue`: uids of the pods whose time is up with this one's. Once it is gone, as where a cut fails, nothing in the cluster says so. */
  | { do: 'cut'; annotations?: Record<string, string>; overdue?: string[] }
  | { do: 'restore'; annotations?: Record<string, null> }
  | { do: 'stop'; why?: string; overdue?: string[] }
  | { do: 'mark'; region: string };

export interface Seen extends MovedFrom {
  pod: Pod;
  judgement: Judgement;
  region: string | undefined;
  /** Of the pod's namespace. */
  neighbours: readonly Pod[];
  /** ms since the epoch */
  now: number;
  /** Name of somebody else's NetworkPolicy that would open what a cut closes. */
  openedBy?: string | undefined;
  /** Its namespace's cut was opened again and again, or kept from being written. */
  isKeptOpen?: boolean;
  /** The NetworkPolicies of its namespace cannot be read. */
  isBlind?: boolean;
  /** The move of another pod of its ReplicaSet has just come to nothing. */
  isOverdue?: boolean;
}

const nothing = (why: string): Step => ({ do: 'nothing', why });
const isServing = (pod: Pod) => pod.metadata.deletionTimestamp === undefined && pod.status?.phase === 'Running' && isReadyButForCut(pod);

export const isViolating = ({ remedy }: Judgement) => remedy !== 'none' && remedy !== 'report';

const beforeOf = ({ metadata }: Pod): string[] => (metadata.annotations?.[BEFORE_ANNOTATION] ?? '').split(',');
const sinceOf = ({ metadata }: Pod): number => Date.parse(metadata.annotations?.[SINCE_ANNOTATION] ?? '');
/** The leader that began it may have been some seconds ahead. */
const isLate = (moved: Pod, now: number) => !(Math.abs(now - sinceOf(moved)) < MOVED_WITHIN_MS);

/** One that serves, and that its ReplicaSet has made since the move began. */
function inPlaceOf(moved: Pod, own: readonly Pod[]): Pod | undefined {
  const before = new Set(beforeOf(moved));
  return own.find((one) => isServing(one) && !before.has(one.metadata.uid));
}

/** Its kubelet has it, and has begun none of its containers: so it is while a volume cannot be attached. */
function isBeingSetUp({ status: { initContainerStatuses = [], containerStatuses = [] } = {} }: Pod): boolean {
  return containerStatuses.length > 0 && [...initContainerStatuses, ...containerStatuses].every(({ state }) => STARTING.includes(state?.waiting?.reason));
}
const hasClaim = ({ spec }: Pod): boolean => (spec as PodSpecLike).volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim) ?? false;

/** Cut off, it serves nobody. It may keep from the pod in its place a volume, the only zone that its anti-affinity leaves, or the quota that a queue waits for. */
function whyInTheWay({ pod: moved, isOverQuota, isOrphan }: Seen, own: readonly Pod[]): string | undefined {
  if (!isCut(moved)) return undefined;
  if (isOverQuota) return 'cannot be made, for a quota is used up';
  if (isOrphan) return 'is not known, for it has no ReplicaSet any more';
  if (hasClaim(moved) && own.some((one) => stays(one) && isBeingSetUp(one))) return 'does not start, and may wait for its volume';
  const waiting = own.filter((one) => stays(one) && one.spec.nodeName === undefined);
  if (waiting.some((one) => waitsForClaimOf(moved, one))) return 'waits for its volume';
  if (waiting.length > 0 && (moved.spec as PodSpecLike).affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length) return 'must be away from it';
  return waiting.some(({ metadata, spec }) => spec.schedulingGates?.length && !beforeOf(moved).includes(metadata.uid)) ? 'has scheduling gates, which may wait for what it uses' : undefined;
}

/** The pods that a ReplicaSet has, and those that are being moved from it, in the order in which that began. */
function podsOf(controller: string, neighbours: readonly Pod[]): { own: Pod[]; underWay: Pod[] } {
  const underWay = neighbours.filter((one) => one.metadata.labels?.[RUNTIME_LABELS.moving] === controller && stays(one));
  return { own: neighbours.filter((one) => controllerOf(one)?.uid === controller), underWay: underWay.sort((a, b) => sinceOf(a) - sinceOf(b) || byText(a.metadata.uid, b.metadata.uid)) };
}

/** Argo takes each pod that is let go off a ReplicaSet that is being replaced, as one that is not ready, however few serve then. Those of another ReplicaSet are to come instead. */
function awaitsRollout({ pod, neighbours, replacedIn, wanted = Infinity }: Seen, controller: string): boolean {
  if (replacedIn === undefined || wanted >= beforeOf(pod).length) return false;
  const isOfRollout = (by: ReturnType<typeof rolledOutBy>) => by?.kind === 'Rollout' && by.name === replacedIn;
  return neighbours.some((one) => stays(one) && !isServing(one) && controllerOf(one)?.uid !== controller && isOfRollout(rolledOutBy(one)));
}

/** Whether its ReplicaSet does without it; `later`: how many of its pods began to be moved after this one. */
function isSpare({ pod, judgement, now, wanted = Infinity, isMissed }: Seen, own: readonly Pod[], later: number): boolean {
  const isOfUse = isServing(pod) && !isCut(pod) && !(isViolating(judgement) && isLate(pod, now));
  if (isMissed && isOfUse) return false;
  const serving = own.filter(isServing).length;
  if (serving + later >= wanted) return true;
  // It has shrunk to the pods that it had, so none is to come.
  const before = new Set(beforeOf(pod));
  const had = own.filter((one) => stays(one) && before.has(one.metadata.uid)).length;
  return had >= wanted && (serving > 0 || !isOfUse);
}

/** The old pod goes only when a new one serves, one for one; but it does not break the law for as long as nobody lets that one be ready. */
function moving(controller: string, seen: Seen): Step {
  const { pod, neighbours, judgement, now } = seen;
  // Allowed again: it serves until the other does, whose place it may hold.
  if (!isViolating(judgement) && isCut(pod)) return restore(pod);
  const { own, underWay } = podsOf(controller, neighbours);
  const replacedBy = inPlaceOf(pod, own);
  const later = underWay.length - 1 - underWay.findIndex(({ metadata }) => metadata.uid === pod.metadata.uid);
  // Where one of the others has stopped serving, those that serve are never enough.
  const isReplaced = replacedBy !== undefined && (isLate(pod, now) || pod.metadata.annotations?.[BESIDE_ANNOTATION] === undefined);
  if (isReplaced) return { do: 'removeMoved', replacedBy };
  const isAwaited = awaitsRollout(seen, controller);
  const overdue = isLate(pod, now) ? { overdue: own.map(({ metadata }) => metadata.uid) } : {};
  if (isSpare({ ...seen, ...(isAwaited && { isMissed: !isLate(pod, now) }) }, own, later)) return { do: 'removeMoved', ...(replacedBy && { replacedBy }), ...(isAwaited && overdue) };
  const step = unreplaced(seen, own);
  return step.do === 'stop' || step.do === 'cut' ? { ...step, ...overdue } : step;
}

function unreplaced(seen: Seen, own: readonly Pod[]): Step {
  const { pod, judgement, now } = seen;
  const why = judgement.remedy === 'migrate' || seen.isOrphan ? whyInTheWay(seen, own) : undefined;
  if (why) return { do: 'stop', why: `it is cut off, and the pod in its place ${why}` };
  if (judgement.remedy === 'cut' || (isViolating(judgement) && isLate(pod, now))) return cut(seen);
  const left = MOVED_WITHIN_MS - (now - sinceOf(pod));
  return { do: 'nothing', why: 'waiting until the pod in its place is placed and ready', againMs: left > 0 ? Math.min(NEXT_TURN_MS, left) : NEXT_TURN_MS };
}

/** Kubernetes takes no more bytes of annotations: whoever fills them would keep his pod from being moved. */
const MOST_ANNOTATED = 256 * 1024;
const hasRoomFor = (more: Record<string, string>, pod: Pod): boolean => annotationBytesOf(pod) + bytesOfAnnotations(more) <= MOST_ANNOTATED;

/** Only when those in the place of the others have their nodes and all the rest serve: where a quota or the nodes have room for one more, one is moved at a time. */
function mayJoin({ own, underWay }: ReturnType<typeof podsOf>): boolean {
  const size = beforeOf(underWay.at(-1)!).length;
  const placed = own.filter((one) => stays(one) && one.spec.nodeName !== undefined);
  return underWay.length < Math.min(MOVED_AT_ONCE.most, size * MOVED_AT_ONCE.share) && placed.length >= size && placed.filter(isServing).length + underWay.length >= size;
}

function migrate(seen: Seen): Step {
  const { pod, neighbours, now } = seen;
  const owner = controllerOf(pod);
  const instead = cut(seen);
  if (owner?.kind !== 'ReplicaSet' || Object.values(TEMPLATE_HASHES).every((label) => pod.metadata.labels?.[label] === undefined)) return instead;
  // Its cut was opened again, and its owner may keep the move from ever beginning.
  if (isCut(pod) && instead.do === 'stop') return instead;
  const { own, underWay } = podsOf(owner.uid, neighbours);
  // Nothing serves in their place: this one would wait for its turn as long, and may not go on meanwhile either.
  const stalled = underWay.filter((one) => isCut(one) || (isLate(one, now) && !inPlaceOf(one, own)));
  if ((stalled.length > 0 || seen.isOverdue) && instead.do !== 'nothing') return instead;
  const isBeside = underWay.length > 0;
  // One that is allowed again is never cut off, and may be under way for good.
  if (stalled.some(isCut) || (underWay.length > stalled.length && !mayJoin({ own, underWay }))) return { do: 'nothing', why: 'other pods of its ReplicaSet are being moved', againMs: NEXT_TURN_MS };
  const annotations = {
    [BEFORE_ANNOTATION]: own.filter(stays).map(({ metadata }) => metadata.uid).join(','),
    [SINCE_ANNOTATION]: new Date(now).toISOString(),
    ...(isBeside ? { [BESIDE_ANNOTATION]: 'true' } : {}),
  };
  return hasRoomFor(annotations, pod) ? { do: 'detach', controller: owner.uid, annotations, instead } : instead;
}

/** Next to the least there is, which an owner is likelier to have chosen. */
const COST_OF_CUT = '-2147483646';

/** What cannot be cut off goes: no NetworkPolicy holds for the node itself, nor takes back what another one allows. */
function cut({ pod, openedBy, isBlind, isKeptOpen }: Seen): Step {
  if (reachesNode(pod)) return { do: 'stop', why: 'it reaches into its node, where nothing cuts it off' };
  if (isKeptOpen) return { do: 'stop', why: `NetworkPolicy ${CUT_POLICY} was changed again and again, or could not be written` };
  if (openedBy !== undefined) return { do: 'stop', why: `NetworkPolicy ${openedBy} would open again what is cut` };
  if (isBlind) return { do: 'stop', why: 'a NetworkPolicy of its namespace cannot be read, and may open again what is cut' };
  if (isCut(pod)) return nothing('its connections are cut');
  // Without our gate it stays ready, and a ReplicaSet that shrinks would delete the newer pods that work. A cost that its owner gave it stays.
  const annotations = { [DELETION_COST]: COST_OF_CUT };
  return pod.metadata.annotations?.[DELETION_COST] === undefined && hasRoomFor(annotations, pod) ? { do: 'cut', annotations } : { do: 'cut' };
}

const restore = ({ metadata }: Pod): Step => ({ do: 'restore', ...(metadata.annotations?.[DELETION_COST] === COST_OF_CUT ? { annotations: { [DELETION_COST]: null } } : {}) });

/** It runs on until its grace period is over, which may be years. */
function leaving({ pod, judgement }: Seen): Step {
  const lingers = (pod.metadata.deletionGracePeriodSeconds ?? 0) > STOP_WITHIN_S;
  return lingers && isViolating(judgement) ? { do: 'stop' } : nothing('it is being removed');
}

export function decide(seen: Seen): Step {
  const { pod, judgement, region } = seen;
  if (isOver(pod)) return nothing('it has ended');
  if (pod.spec.nodeName === undefined) return nothing('it is not placed');
  if (pod.metadata.deletionTimestamp !== undefined) return leaving(seen);
  if (judgement.remedy === 'stop') return { do: 'stop' };
  const controller = pod.metadata.labels?.[RUNTIME_LABELS.moving];
  if (controller !== undefined) return moving(controller, seen);
  if (judgement.remedy === 'cut') return cut(seen);
  if (judgement.remedy === 'migrate') return migrate(seen);
  if (isCut(pod)) return restore(pod);
  return region !== undefined && pod.metadata.labels?.[RUNTIME_LABELS.region] !== region ? { do: 'mark', region } : nothing('it may run as it does');
}
