// Decides what a BisoPolicy, TrafficRule or PolicyException needs to be in force as its spec says, and what its status is.
import type { ConditionInput } from '../../api/conditions.js';
import type { PolicyException, PolicyExceptionStatus } from '../../api/index.js';
import { ledgerGeneration } from '../ledger/ledgerGeneration.js';
import { quiet, transaction, until, type Plan } from '../reconcile/plan.js';
import { isInSync, KEPT, lastingRefusal, planRegistration, registrationConditions, type Registration } from '../reconcile/registration.js';
import type { StatusPart } from '../reconcile/resourceReconciler.js';
import { asOwn, nameTaken } from '../reconcile/rivals.js';
import type { SeenPolicyObject } from './gather.js';

const AWAITED_EVERY_MS = 250;

function transactions({ object, member, yields, withdrawals = [] }: SeenPolicyObject): Pick<Registration, 'put' | 'remove'> {
  const { name, uid = '' } = object.metadata;
  const version = { name, uid, generation: ledgerGeneration(object.metadata) };
  switch (object.kind) {
    case 'BisoPolicy':
      return { put: transaction('policy.put', { ...version, spec: object.spec }), remove: transaction('policy.remove', { name, uid }) };
    case 'TrafficRule':
      return { put: transaction('rule.put', { ...version, spec: object.spec }), remove: transaction('rule.remove', { name, uid }) };
    case 'PolicyException': {
      // Also that of an object which went while no operator ran, and whose approvals nobody has any more to take its place.
      const uids = new Set([member && !yields ? member.uid : uid, uid]);
      // A put that is taken records its withdrawals. They must count also if it is refused, or the object is deleted at once.
      const withdraw = withdrawals.map((one) => transaction('exception.withdraw', { name, ...one }));
      const put = transaction('exception.put', { ...version, spec: object.spec });
      return { put: [put, ...withdraw].map((step) => ({ ...step, alone: true })), remove: [...withdraw, ...[...uids].map((one) => transaction('exception.remove', { name, uid: one }))] };
    }
  }
}

/** A vote changes the text on the ledger, and not the generation; what it has put is of any object that has its text, and so is what another insists on. */
function onLedgerOf({ object, hash, member, isOfVote, yields, refused }: SeenPolicyObject): SeenPolicyObject['member'] {
  if (member?.hash === hash) return isOfVote || yields ? asOwn(member, object) : member;
  return isInSync(object, member) || (object.metadata.deletionTimestamp !== undefined && refused?.code === 'GovernedByVote') ? undefined : member;
}

/** An exception that was too long would be taken by itself once little of it is left: a glass would break hours after the emergency. */
function lastingOf({ object, hash, member, leftMs = 1, policyHeight }: SeenPolicyObject): SeenPolicyObject['refused'] {
  if (isInSync(object, member) && member?.hash === hash) return undefined;
  return lastingRefusal(object, (code) => code === 'TooLong' || code === 'Withdrawn' || (code === 'Expired' && leftMs <= 0), policyHeight);
}

function refusedOf(seen: SeenPolicyObject): SeenPolicyObject['refused'] {
  const { object: { metadata }, hash, member, yields, refused } = seen;
  return yields && member?.hash !== hash && metadata.deletionTimestamp === undefined ? nameTaken(seen) : (refused ?? lastingOf(seen));
}

export function plan(seen: SeenPolicyObject): Plan {
  const { object, member, awaits, leftMs = 0, memberLeftMs = 0 } = seen;
  if (awaits !== undefined && member?.uid === object.metadata.uid) return quiet(`it stays in force until the ledger has answered ${awaits}`, AWAITED_EVERY_MS);
  return until(memberLeftMs, until(leftMs, planRegistration({ object, onLedger: onLedgerOf(seen), refused: refusedOf(seen), ...transactions(seen) })));
}

/** Of an exception that the ledger has. */
function withoutEffect({ leftMs = 1, unapproved = [] }: SeenPolicyObject): Omit<ConditionInput, 'type'> | undefined {
  if (leftMs <= 0) return { status: 'False', reason: 'Expired', message: 'spec.expiresAt is past: delete it, or give it a later date and have it signed again' };
  return unapproved.length === 0 ? undefined : { status: 'False', reason: 'TargetChanged', message: unapproved.join('. ') };
}

/** With a refusal, what is told to be in force instead: of an exception, only what has not expired, but also that of a former object. */
function toldWith({ object, memberLeftMs, yields }: SeenPolicyObject, onLedger: SeenPolicyObject['member'], refused: SeenPolicyObject['refused']): Pick<Registration, 'onLedger' | 'refused' | 'hasEnded'> {
  if (!refused || !onLedger || memberLeftMs === undefined || object.metadata.deletionTimestamp !== undefined) return { onLedger, refused };
  if (onLedger.uid === object.metadata.uid) return { onLedger, refused, hasEnded: memberLeftMs <= 0 };
  if (yields || memberLeftMs <= 0) return { onLedger, refused };
  return { onLedger, refused: { ...refused, reason: `${refused.reason}${KEPT}${onLedger.generation} of a former object of this name stays in force until it expires, or you delete this one` } };
}

/** They all have the same status; only exceptions expire. */
export function status(seen: SeenPolicyObject, present: PolicyExceptionStatus): StatusPart<PolicyException> {
  const { object, policyHeight } = seen;
  const [member, refused] = [onLedgerOf(seen), refusedOf(seen)];
  const inSync = isInSync(object, member);
  const known = present.hash === member?.hash && present.observedGeneration === object.metadata.generation ? present.policyHeight : undefined;
  // One that is still to come is of a former chain.
  const since = Math.min(known ?? policyHeight, policyHeight);
  const beingDeleted = object.metadata.deletionTimestamp !== undefined && member?.uid === object.metadata.uid;
  const conditions = registrationConditions({ object, ...toldWith(seen, member, refused) }, `in force since policy height ${since}`);
  const idle = inSync ? withoutEffect(seen) : undefined;
  return {
    state: idle?.reason === 'Expired' ? 'Expired' : inSync || beingDeleted ? 'Active' : refused ? 'Refused' : 'Pending',
    ...(inSync ? { policyHeight: since, hash: member!.hash } : {}),
    conditions: conditions.map((one) => (one.type === 'Ready' ? { ...one, ...idle } : one)),
  };
}
