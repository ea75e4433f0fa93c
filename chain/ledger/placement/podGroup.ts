// Pods that are placed together or not at all: the members of a group that are here, and all of them decided in one transaction.
import { stateKeys, type AdmissionRecord, type SchedulingDecision } from '../../types.js';
import { Refusal } from '../ledgerError.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { choose, chooseWithout, type Choice } from './choose.js';
import { decide } from './decide.js';
import { forgetNomination, nominate } from './nominated.js';
import { isTooDear } from './trialCost.js';

interface Member {
  podUid: string;
  name: string;
}
export interface GroupChoice {
  /** Placed now, the asking pod among them; empty when all wait. Of many the uids alone, for the receipt has to hold them all. */
  placed: { podUid: string; name?: string; node?: string }[];
  /** Of the asking pod. */
  choice: Choice;
  /** Height at which the group was last tried as a whole and had to wait; since version 2. */
  triedAt?: number;
}
/** That the group had to wait as a whole, and why. */
interface Trial {
  height: number;
  /** Block time, ms. */
  time: number;
  choice: Choice;
}

/** Every pod of a group asks for all of them: for so many ms for each that is in it, the answer to one is the answer to all. */
const TRIAL_MS = 50;
/** In one transaction, which keeps every validator busy until it is over; the largest size that a pod can ask for. */
const MOST_AT_ONCE = 1_000;
const MOST_NAMED = 256;
/** Characters of their names and nodes: a receipt has 64 KiB, and says what they were let past besides. */
const LONGEST_NAMED = 48_000;

const groupPrefix = (namespace: string, group: string) => `group/${namespace}/${group}/`;
const trialKey = (namespace: string, group: string) => `grouptrial/${namespace}/${group}`;

const stateOf = (state: Overlay, { podUid }: Member) => state.read<SchedulingDecision>(stateKeys.decision(podUid))?.state;

/** By version 1 those that had ended were placed again, and held their room until they were deleted. */
function isToBePlaced(state: Overlay, member: Member, isNew: boolean): boolean {
  const reached = stateOf(state, member);
  return reached === undefined || (!isNew && reached !== 'Scheduled' && reached !== 'Running');
}

function forget(state: Overlay, key: string): void {
  if (state.read(key) !== undefined) state.remove(key);
}

/** At the pod's release. Others may fit without it. */
export function leaveGroup(state: Overlay, { facts: { object, pod } }: AdmissionRecord): void {
  const group = pod?.constraints?.group;
  if (!group) return;
  forget(state, groupPrefix(object.namespace, group.name) + object.uid);
  forget(state, trialKey(object.namespace, group.name));
}

interface Attempt {
  placed: { admission: AdmissionRecord; choice: Choice & { node: string } }[];
  /** Pods of lower priority that have to go first. */
  victims: string[];
  /** The first that finds no place. */
  without?: { name: string; choice: Choice };
}

interface Group {
  members: readonly Member[];
  /** Those of them that are to be placed. */
  tried: readonly Member[];
}

/** All of them, one after the other, in `state`; since version 2 as if those were gone whose place they take. Throws Refusal by version 1. */
function tryAll(state: Overlay, block: BlockContext, asker: string, { members, tried }: Group): Attempt {
  const attempt: Attempt = { placed: [], victims: [] };
  const companions = new Set(members.map(({ podUid }) => podUid));
  const isNew = protocolAt(state, block.height) >= 2;
  const placeOne = (admission: AdmissionRecord): Choice => {
    let choice = choose(state, block, admission, companions);
    if (choice.preemption && isNew) {
      const { victims } = choice.preemption;
      choice = chooseWithout(state, block, admission, victims);
      attempt.victims.push(...victims);
    }
    if (choice.node !== null) decide(state, block, asker, admission, { ...choice, node: choice.node });
    return choice;
  };
  for (const { podUid, name } of tried) {
    const admission = state.read<AdmissionRecord>(stateKeys.admission(podUid));
    if (!admission) continue;
    const choice = isNew ? orRefused(() => placeOne(admission)) : placeOne(admission);
    if (choice.node === null) return { ...attempt, without: { name, choice } };
    attempt.placed.push({ admission, choice: { ...choice, node: choice.node } });
  }
  return attempt;
}

function untried(name: string): Attempt {
  const message = 'not tried: for so many pods, their constraints and the anti-affinity of the pods beside them are too much to weigh at once; make smaller groups, or name fewer';
  return { placed: [], victims: [], without: { name, choice: { node: null, refused: false, message, nodes: [] } } };
}

/** What refuses one of them is on record for all, as what lets it wait is. */
function orRefused(placeOne: () => Choice): Choice {
  try {
    return placeOne();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return { node: null, refused: false, message: `refused: ${error.message}`, nodes: [] };
  }
}

/** `asker` or its tenants pay the scheduling fee of every member. Throws Refusal. */
export function placeGroup(state: Overlay, block: BlockContext, asker: string, admission: AdmissionRecord): GroupChoice {
  const { object, pod } = admission.facts;
  const { name, size } = pod!.constraints!.group!;
  const prefix = groupPrefix(object.namespace, name);
  state.write(prefix + object.uid, { podUid: object.uid, name: object.name } satisfies Member);
  const isNew = protocolAt(state, block.height) >= 2;
  const members = state.records<Member>(prefix);
  if (members.length < size) return tooFew(members.length, name, size);
  const last = state.read<Trial>(trialKey(object.namespace, name));
  if (last && block.timestamp - last.time < TRIAL_MS * members.length) return { placed: [], choice: last.choice, triedAt: last.height };

  // Those that succeeded count, or the last pods of a Job would wait for ever.
  const here = isNew ? members.filter((member) => stateOf(state, member) !== 'Failed').length : members.length;
  if (here < size) return tooFew(here, name, size);
  return placeWhole(state, block, asker, { object, name, members, isNew });
}

const tooFew = (here: number, group: string, size: number): GroupChoice =>
  ({ placed: [], choice: { node: null, refused: false, message: `waiting: ${here} of the ${size} pods of group ${group} are here`, nodes: [] } });

function placeWhole(state: Overlay, block: BlockContext, asker: string, { object, name, members, isNew }: { object: AdmissionRecord['facts']['object']; name: string; members: readonly Member[]; isNew: boolean }): GroupChoice {
  const own: Member = { podUid: object.uid, name: object.name };
  const waiting = members.filter((member) => isToBePlaced(state, member, isNew));
  const tried = isNew ? [own, ...waiting.filter(({ podUid }) => podUid !== object.uid)].slice(0, MOST_AT_ONCE) : waiting;
  // On a layer of its own: what cannot be placed whole leaves nothing behind.
  const trial = state.fork();
  const attempt = isNew && isTooDear(state, block, object.namespace, tried.map(({ podUid }) => podUid)) ? untried(object.name) : tryAll(trial, block, asker, { members, tried });
  if (attempt.without || attempt.victims.length > 0) {
    const choice = waitingWhole(name, attempt);
    return isNew ? { placed: [], choice: remember(state, block, { object, name, tried, choice, attempt }), triedAt: block.height } : { placed: [], choice };
  }
  state.adopt(trial);
  forget(state, trialKey(object.namespace, name));
  const named = attempt.placed.map(({ admission: { facts: { object: { uid: podUid, name: podName } } }, choice: { node } }) => ({ podUid, name: podName, node }));
  return { placed: isNew ? fitting(named) : named, choice: attempt.placed.find(({ admission: { facts } }) => facts.object.uid === object.uid)!.choice };
}

const fitting = (named: GroupChoice['placed']): GroupChoice['placed'] =>
  named.length > MOST_NAMED || JSON.stringify(named).length > LONGEST_NAMED ? named.map(({ podUid }) => ({ podUid })) : named;

function waitingWhole(group: string, { placed, victims, without }: Attempt): Choice {
  if (without) return { ...without.choice, message: `waiting: group ${group} is placed whole, and its pod ${without.name} is ${without.choice.message}` };
  const message = `waiting: group ${group} takes the place of ${victims.length} ${victims.length === 1 ? 'pod' : 'pods'} of lower priority`;
  return { node: null, refused: false, message, nodes: [], preemption: { node: placed[0]!.choice.node, victims } };
}

/** For the others who ask the same; and keeps the room of all, or of none. */
function remember(state: Overlay, block: BlockContext, { object, name, tried, choice, attempt }: { object: AdmissionRecord['facts']['object']; name: string; tried: readonly Member[]; choice: Choice; attempt: Attempt }): Choice {
  for (const { podUid } of tried) forgetNomination(state, podUid);
  if (choice.preemption) for (const { admission, choice: { node } } of attempt.placed) nominate(state, block, admission.facts, node);
  state.write(trialKey(object.namespace, name), { height: block.height, time: block.timestamp, choice: { ...choice, nodes: [] } } satisfies Trial);
  return choice;
}
