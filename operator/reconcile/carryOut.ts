// Carries out a plan: transactions to the chain, finalizers and children to Kubernetes; stops at the first refusal.
import type { ObjectMeta } from '../../api/objectMeta.js';
import { ChainError, reasonCodeOf } from '../../chain/client/chainError.js';
import { OF_ITS_FORM } from '../../chain/client/refusals.js';
import type { FinalisedResult } from '../../chain/client/types.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import { addFinalizer, dropFinalizer } from '../runtime/finalizers.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError, KubeError } from '../../kube/kubeError.js';
import { RESOURCES, type KubeObject, type ResourceType } from '../../kube/kubeObject.js';
import { serverSideApply } from '../../kube/serverSideApply.js';
import { actionOf } from './childDeed.js';
import type { ChildStep, Outcome, Step, TransactionStep } from './plan.js';
import { fieldsOfOthers, replaceWhole, WHOLE_FIELDS } from './replaceWhole.js';

export type ChildVersion = Pick<ObjectMeta, 'uid' | 'generation'>;

export interface Hands {
  api: KubeApi;
  chain: ChainWriter;
  beforeChild?(step: ChildStep): Promise<void>;
  /** The child as the last apply left it, which the copy of the cluster may not have yet. */
  lastApplied?: ChildVersion | undefined;
}

/** The results of these say that nothing had to be changed. */
const NO_CHANGE: readonly string[] = ['Unchanged', 'Absent'];

/** False where it was gone. */
async function remove({ api }: Hands, { path }: ResourceType, { metadata: { name, namespace, uid } }: KubeObject): Promise<boolean> {
  try {
    await api.delete(path(name, namespace), { propagationPolicy: 'Background', preconditions: { uid } });
    return true;
  } catch (error) {
    if (!isKubeError(error, 'NotFound')) throw error;
    return false;
  }
}

export const othersOwn = (kind: string, { namespace, name }: ObjectMeta): string => `${kind} ${namespace}/${name} belongs to somebody else: rename the Workload, or delete it`;

/** Fields of a pod template are not in the schema of a Workload, and the API server tells of them as of a fault of its own. */
const UNDECLARED = /\.(spec\.\S+): field not declared in schema/g;

/** So it is with a number where a text belongs. */
function asInvalidField(error: unknown): unknown {
  const [, fault] = (error instanceof KubeError && /failed to create typed patch object \(.*?\): (.*)/s.exec(error.message)) || [];
  return fault === undefined ? error : new KubeError('InvalidField', 422, `${fault}; correct it in the Workload's template`, { cause: error });
}

/** A patch is answered with the whole object; the apply that follows names the field. */
function unlessUndeclared(error: unknown): void {
  if (!isKubeError(error, 'Invalid') || !error.message.includes('strict decoding error')) throw error;
}

async function applyChild({ api }: Hands, resource: ResourceType, object: KubeObject): Promise<KubeObject> {
  try {
    return await serverSideApply<KubeObject>(api, resource, object);
  } catch (error) {
    const unknown = error instanceof KubeError ? [...error.message.matchAll(UNDECLARED)].map(([, field]) => field) : [];
    if (unknown.length > 0) throw new KubeError('UnknownField', 422, `${[...new Set(unknown)].join(', ')}: there is no such field; correct its name`, { cause: error });
    if (!isKubeError(error, 'Invalid')) throw asInvalidField(error);
    const { name, namespace, ownerReferences = [] } = object.metadata;
    // One without our labels is not in the copy of the cluster.
    const { metadata } = await api.get<KubeObject>(resource.path(name, namespace)).catch((other: unknown) => {
      throw isKubeError(other, 'NotFound') ? error : other;
    });
    const isOurs = metadata.ownerReferences?.some(({ uid }) => uid === ownerReferences[0]?.uid);
    if (!isOurs) throw new KubeError('NameTaken', error.status, othersOwn(resource.kind, object.metadata), { cause: error });
    if (resource === RESOURCES.Job) throw new KubeError(error.code, error.status, `${error.message}; a Job's template cannot be changed: delete the Workload and make a new one`, { cause: error });
    // It may be invalid only with what is there, as a probe of another kind, or the rollingUpdate that Kubernetes gave it.
    const invalid = WHOLE_FIELDS.filter((field) => error.message.includes(`spec.${field}`));
    if (invalid.length === 0) throw error;
    await replaceWhole(api, object, invalid);
    return serverSideApply<KubeObject>(api, resource, object);
  }
}

/** By a former leader, or by a try that was given up: what follows it is not to wait. An appeal can also be too old for the decision that it is against. */
const wasCarried = (step: TransactionStep, code: string): boolean => code === 'Stale' && step.type === 'instruction.carry' && step.payload.type !== 'case.appeal';

/** The operator's own balance ran out before the block, which says nothing of the object. The code is also that of a signer's deposit. */
const isUnpaid = ({ code, reason }: FinalisedResult): boolean => code === 'InsufficientFunds' && reason.endsWith('for the fees; fund the account');

async function send({ chain }: Hands, step: TransactionStep, outcome: Outcome): Promise<void> {
  const { type, payload } = step;
  try {
    const result = await chain.send(type, payload);
    if (isUnpaid(result)) throw new ChainError('Refused', result.reason);
    outcome.results.push(result);
    if (wasCarried(step, result.code)) return;
    // An agreement of which the operator's key is a party stays until the others ask too.
    if (result.outcome === 'refused' || result.outcome === 'failed' || result.code === 'TerminationAsked') outcome.refused = result;
    else if (!NO_CHANGE.includes(result.code)) outcome.actions.push(`${type}: ${result.code} at height ${result.height}`);
  } catch (error) {
    // Whoever signed it may have made it so that no block takes it, to keep the others' out. Other refusals are about the operator, or pass.
    if (step.type !== 'instruction.carry' || !(error instanceof ChainError) || !OF_ITS_FORM.has(reasonCodeOf(error))) throw error;
    const { type: signed, signer, serial } = step.payload;
    outcome.refused = { code: reasonCodeOf(error), reason: `${signed} of ${signer} with serial ${serial}: ${error.details.refusal?.message}` };
  }
}

async function carryOutStep(hands: Hands, step: Step, resource: ResourceType, object: KubeObject, outcome: Outcome): Promise<void> {
  switch (step.do) {
    case 'transaction':
      return send(hands, step, outcome);
    case 'addFinalizer':
      await addFinalizer(hands.api, resource, object);
      outcome.actions.push('added the finalizer');
      return;
    case 'dropFinalizer':
      await dropFinalizer(hands.api, resource, object);
      outcome.released = true;
      return;
    case 'apply': {
      const fields = step.resource === RESOURCES.Deployment ? await fieldsOfOthers(hands.api, step.object, step.live) : [];
      if (fields.length > 0) await replaceWhole(hands.api, step.object, fields).catch(unlessUndeclared);
      const now = await applyChild(hands, step.resource, step.object);
      outcome.applied.push(now);
      const before = [step.live?.metadata, hands.lastApplied].filter((one) => one !== undefined && one.uid === now.metadata.uid);
      if (before.every((one) => one!.generation !== now.metadata.generation)) outcome.actions.push(actionOf(step, before.length > 0));
      return;
    }
    case 'delete':
      if (await remove(hands, step.resource, step.object)) outcome.actions.push(actionOf(step));
  }
}

/** `beforeRelease` runs when all that was asked for is done and only the finalizer is left. */
export async function carryOut(
  hands: Hands,
  resource: ResourceType,
  object: KubeObject,
  steps: readonly Step[],
  beforeRelease: (outcome: Outcome) => Promise<void>,
): Promise<Outcome> {
  const outcome: Outcome = { actions: [], results: [], refused: undefined, applied: [], released: false };
  for (const step of steps) {
    if (step.do === 'dropFinalizer') await beforeRelease(outcome);
    if (step.do === 'apply' || step.do === 'delete') await hands.beforeChild?.(step);
    await carryOutStep(hands, step, resource, object, outcome);
    if (outcome.refused && !('alone' in step)) break;
  }
  return outcome;
}
