// Decides what an Agreement needs: deployed when all parties have signed, ended only by its parties or its terms (agreement 8.2, 11.1).
import { missingSignatures } from '../../api/agreementSubject.js';
import type { ConditionInput } from '../../api/conditions.js';
import type { Agreement } from '../../api/index.js';
import { ledgerGeneration } from '../ledger/ledgerGeneration.js';
import { hasFinalizer } from '../runtime/finalizers.js';
import { transaction, until, type Plan, type Step } from '../reconcile/plan.js';
import { deletionConditions, lastingRefusal, planRegistration, registrationConditions } from '../reconcile/registration.js';
import type { StatusPart } from '../reconcile/resourceReconciler.js';
import type { SeenAgreement } from './gather.js';

const isDeployed = ({ object, member, otherTerms }: SeenAgreement) => member !== undefined && member.uid === object.metadata.uid && !otherTerms;
const onLedgerOf = ({ member, otherTerms }: SeenAgreement) => (otherTerms ? undefined : member);

/** It was deployed, has ended, and somebody has taken it out of the policy set. */
const isRemoved = (seen: SeenAgreement) => !isDeployed(seen) && seen.record !== undefined && seen.record.state !== 'InForce' && seen.object.status?.height === seen.record.height;
/** Undefined where it was never deployed. */
const stateOf = (seen: SeenAgreement) => (isDeployed(seen) ? seen.member!.state : isRemoved(seen) ? seen.record!.state : undefined);

/** Terms that have ended never begin again; on a new chain those that were terminated can. */
function refusedOf({ object, record, refused, policyHeight, endsInMs }: SeenAgreement): SeenAgreement['refused'] {
  const haveEnded = record ? record.state !== 'InForce' : endsInMs <= 0;
  return refused ?? (haveEnded ? lastingRefusal(object, (code) => code === 'AgreementEnded', policyHeight) : undefined);
}

/** What the ledger keeps of a deployed agreement does not change with its object, except that the generation is noted while it is in force. */
const needsNothing = (seen: SeenAgreement) => isRemoved(seen) || (isDeployed(seen) && (seen.member!.generation >= ledgerGeneration(seen.object.metadata) || seen.member!.state !== 'InForce'));

export function plan(seen: SeenAgreement): Plan {
  const { object } = seen;
  const { name, uid = '' } = object.metadata;
  const missing = missingSignatures(object.spec);
  if (object.metadata.deletionTimestamp === undefined && (needsNothing(seen) || missing.length > 0)) {
    const hold: Step[] = hasFinalizer(object) ? [] : [{ do: 'addFinalizer' }];
    return until(seen.beginsInMs, {
      steps: hold,
      why: missing.length > 0 && !isDeployed(seen) ? `a draft: ${missing.join(' and ')} must sign` : `on the ledger it is ${stateOf(seen)}`,
    });
  }
  const decided = planRegistration({
    object,
    onLedger: onLedgerOf(seen),
    refused: refusedOf(seen),
    put: transaction('agreement.deploy', { name, uid, generation: ledgerGeneration(object.metadata), spec: object.spec }),
    remove: transaction('agreement.terminate', { name, uid, reason: 'the Agreement was deleted from the cluster' }),
  });
  return until(seen.beginsInMs, decided);
}

function readiness(seen: SeenAgreement): ConditionInput {
  const [{ object: { spec: { terms } }, beginsInMs }, state] = [seen, stateOf(seen)!];
  if (state !== 'InForce') return { type: 'Ready', status: 'False', reason: state, message: `it has ended: ${state}` };
  if (beginsInMs > 0) return { type: 'Ready', status: 'False', reason: 'NotYetValid', message: `it binds its parties, and covers workloads from ${terms.validFrom}` };
  return { type: 'Ready', status: 'True', reason: 'InForce', message: `in force until ${terms.validUntil}` };
}

function conditions(seen: SeenAgreement): ConditionInput[] {
  const [{ object, hash, member, record }, refused] = [seen, refusedOf(seen)];
  if (object.metadata.deletionTimestamp !== undefined) {
    const deleted = deletionConditions({ object, onLedger: member?.state === 'InForce' ? onLedgerOf(seen) : undefined, refused });
    return stateOf(seen) === 'InForce' && seen.beginsInMs > 0 ? deleted.map((one) => (one.type === 'Ready' ? readiness(seen) : one)) : deleted;
  }
  const missing = missingSignatures(object.spec);
  if (!isDeployed(seen) && missing.length > 0) {
    const message = `${missing.join(' and ')} must sign agreement hash ${hash}: kubectl enc agreement sign${member?.state === 'InForce' ? '; the terms that were signed before under this name are in force' : ''}`;
    return [
      { type: 'Accepted', status: 'False', reason: 'MissingSignatures', message },
      { type: 'Ready', status: 'False', reason: 'Draft', message },
    ];
  }
  if (stateOf(seen) === undefined) return registrationConditions({ object, onLedger: onLedgerOf(seen), refused }, '');
  return [
    {
      type: 'Accepted',
      status: 'True',
      reason: 'Finalised',
      message: `deployed at height ${record?.height ?? 'unknown'}, signed by ${object.spec.parties.map(({ name }) => name).join(' and ')}`,
    },
    readiness(seen),
  ];
}

export function status(seen: SeenAgreement): StatusPart<Agreement> {
  const { object, hash, record } = seen;
  const state = stateOf(seen) ?? (refusedOf(seen) ? 'Rejected' : 'Draft');
  const missing = missingSignatures(object.spec);
  const signedBy = object.spec.parties.map(({ name }) => name).filter((name) => !missing.includes(name));
  return { state, signedBy, hash, ...(stateOf(seen) && record ? { height: record.height } : {}), conditions: conditions(seen) };
}
