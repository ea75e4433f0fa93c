// The decision that all registered kinds share: hold the object, put its newest generation on the ledger, remove it before it is let go.
import type { ConditionInput } from '../../api/conditions.js';
import type { Condition } from '../../api/index.js';
import { GENERATION_OFFSET, GROUP } from '../../api/labels.js';
import { ledgerGeneration, MAX_OFFSET } from '../ledger/ledgerGeneration.js';
import type { Refused } from '../ledger/refusalMemory.js';
import { hasFinalizer } from '../runtime/finalizers.js';
import type { KubeObject } from '../../kube/kubeObject.js';
import { quiet, type Plan, type Step, type TransactionStep } from './plan.js';

/** A refused transaction is sent again when the policy set changes, or after this time. */
export const REFUSAL_STANDS_MS = 5 * 60_000;

export interface Registration {
  object: KubeObject;
  /** uid and generation as the ledger has them. */
  onLedger: { uid: string; generation: number } | undefined;
  /** What the ledger has is past its date. */
  hasEnded?: boolean;
  refused: Refused | undefined;
  put: TransactionStep | TransactionStep[];
  remove: TransactionStep | TransactionStep[];
}

export const isInSync = ({ metadata }: KubeObject, onLedger: { uid: string; generation: number } | undefined): boolean =>
  onLedger !== undefined && onLedger.uid === metadata.uid && onLedger.generation === ledgerGeneration(metadata);

/** A removal is sent even when the ledger has nothing: a put that timed out may still be on its way, and it stays behind it. */
export function planRegistration({ object, onLedger, refused, put, remove }: Registration): Plan {
  if (object.metadata.deletionTimestamp !== undefined) {
    if (!hasFinalizer(object)) return quiet('it is being deleted and not held by us');
    if (refused) return quiet(`the ledger refuses the removal: ${refused.code}`, REFUSAL_STANDS_MS);
    return { steps: [...[remove].flat(), { do: 'dropFinalizer' }], why: 'it is being deleted' };
  }
  const hold: Step[] = hasFinalizer(object) ? [] : [{ do: 'addFinalizer' }];
  if (isInSync(object, onLedger)) return { steps: hold, why: 'the ledger has this generation' };
  if (refused) return { steps: hold, why: `the ledger refuses this generation: ${refused.code}`, againMs: REFUSAL_STANDS_MS };
  return { steps: [...hold, ...[put].flat()], why: 'the ledger does not have this generation' };
}

/** What follows a refusal's reason where an older generation is in force begins so. */
export const KEPT = '; generation ';

/** The refusal of this generation as its status has it, if its code is one that lasts: neither time, nor other policies, nor a restart have it sent again. */
export function lastingRefusal({ metadata, status }: KubeObject & { status?: { conditions?: Condition[] } }, lasts: (code: string) => boolean, policyHeight: number): Refused | undefined {
  const found = status?.conditions?.find(({ type, status: value, reason, observedGeneration }) => type === 'Accepted' && value === 'False' && observedGeneration === metadata.generation && lasts(reason));
  if (!found || metadata.deletionTimestamp !== undefined) return undefined;
  return { generation: ledgerGeneration(metadata), policyHeight, code: found.reason, reason: found.message.split(KEPT)[0]! };
}

/** To follow the refusal's reason; empty where no restore explains that. */
export function cureAfterRestore({ kind = '', metadata: { name, namespace } }: KubeObject, onLedger: Registration['onLedger'], { code, generation }: Refused): string {
  if (code !== 'StaleGeneration' && code !== 'GenerationConflict') return '';
  const offset = onLedger?.generation ?? generation;
  if (offset > MAX_OFFSET) return '. No offset gets past that: delete the object and create it anew';
  // Kubernetes and Kueue have a kind Workload, too.
  const object = `${kind === 'Workload' ? `workload.${GROUP}` : kind.toLowerCase()} ${name}${namespace ? ` -n ${namespace}` : ''}`;
  return `. If it is from a backup, or an operator's key was abused, see that its spec is the one that you want, then (also in its manifest, if Flux applies that): kubectl annotate --overwrite ${object} ${GENERATION_OFFSET}=${offset}`;
}

/** Accepted: the ledger took this generation. Ready: it is in force. */
export function registrationConditions({ object, onLedger, hasEnded, refused }: Omit<Registration, 'put' | 'remove'>, where: string): ConditionInput[] {
  if (object.metadata.deletionTimestamp !== undefined) return deletionConditions({ object, onLedger, refused });
  if (refused) {
    const kept = onLedger && !hasEnded && onLedger.uid === object.metadata.uid && refused.code !== 'GovernedByVote' ? `${KEPT}${onLedger.generation} stays in force` : '';
    const message = `${refused.reason}${kept}${cureAfterRestore(object, onLedger, refused)}`;
    return [
      { type: 'Accepted', status: 'False', reason: refused.code, message },
      { type: 'Ready', status: 'False', reason: 'Refused', message },
    ];
  }
  if (isInSync(object, onLedger))
    return [
      { type: 'Accepted', status: 'True', reason: 'Finalised', message: `generation ${object.metadata.generation} is on the ledger` },
      { type: 'Ready', status: 'True', reason: 'Active', message: where },
    ];
  return ['Accepted', 'Ready'].map((type) => ({ type, status: 'Unknown' as const, reason: 'Pending', message: 'waiting for the ledger' }));
}

/** While it is being deleted, what is on the ledger stays in force until the ledger lets it go. */
export function deletionConditions({ object, onLedger, refused }: Omit<Registration, 'put' | 'remove'>): ConditionInput[] {
  const isReleased = !hasFinalizer(object) && onLedger?.uid !== object.metadata.uid;
  return [
    {
      type: 'Ready',
      status: onLedger ? 'True' : 'False',
      reason: 'BeingDeleted',
      message: onLedger ? `generation ${onLedger.generation} is in force until it is removed` : 'it is not on the ledger',
    },
    isReleased
      ? { type: 'Removed', status: 'True', reason: 'Released', message: 'only the finalizers of others hold it: see metadata.finalizers' }
      : { type: 'Removed', status: 'False', reason: refused?.code ?? 'Pending', message: refused?.reason ?? 'waiting for the ledger' },
  ];
}
