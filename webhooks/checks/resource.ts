// The custom resources: what their schema cannot say, what the ledger would refuse, and who may write their status.
import { isDeepStrictEqual } from 'node:util';
import { otherChain, otherThanAgreed } from '../../api/agreementSubject.js';
import { withDefaults } from '../../api/defaults.js';
import { showValue, type FieldError } from '../../api/fieldError.js';
import type { Agreement, BisoPolicy, Dispute, EncCluster, PolicyException, Proposal, Resource, TrafficRule, Workload } from '../../api/index.js';
import { ANNOTATIONS, FINALIZER, LABELS, SCHEDULER_NAME, type Kind } from '../../api/labels.js';
import { ENFORCES_ANNOTATION, enforcesFault } from '../../api/networkEnforces.js';
import { nameErrors } from '../../api/validate/labelSyntax.js';
import { withoutNulls } from '../../api/withoutNulls.js';
import { verifyAgreementSignatures } from '../../chain/client/agreementSignatures.js';
import { disputeSignatureErrors } from '../../chain/client/disputeObject.js';
import { exceptionErrorsBy } from '../../chain/client/exceptionSignatures.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { proposalSignatureErrors } from '../../chain/client/proposalObject.js';
import { appliedErrors } from '../../policy/appliedErrors.js';
import { policyWarnings, ruleWarnings } from '../../policy/appliedWarnings.js';
import { foreignRegions } from '../../policy/contradictions.js';
import { requiredBy } from '../../policy/court/checkAgreements.js';
import { leftWithout } from '../../policy/exceptions.js';
import { idleRules } from '../../policy/idleRules.js';
import { whyNotTaken } from '../../policy/missingApprovals.js';
import { unknownParameters, validateApplied } from '../../policy/obligationParameters.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import { readTemplate } from '../../policy/pod/readTemplate.js';
import type { AdmissionFacts, PolicySet, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import { notEnforced, workloadGuards } from '../../policy/workloadGuards.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type Check, type CheckContext, type Warn } from './check.js';
import { enforcementOf } from './enforcement.js';
import { freedNamespaces } from './freedNamespaces.js';
import { proposedErrors, sizeErrors } from './ledgerErrors.js';
import { sizeGuards } from './podSize.js';
import { disputeGuards, recordable } from './recordable.js';

/** A verdict is on the chain for ever, and parts of a template can hold passwords. */
const isPartOfTemplate = ({ path, value }: FieldError) => path.startsWith('spec.template') && typeof value === 'object' && value !== null;
const fieldGuard = (error: FieldError): Violation => guard('InvalidField', `${error.path}: ${isPartOfTemplate(error) ? 'it' : showValue(error.value)} ${error.message}`, error.cure);

const objectOf = ({ kind, namespace, name, object, oldObject }: AdmissionRequest): AdmissionFacts['object'] => {
  const metadata = (object ?? oldObject)?.metadata;
  return { kind: kind.kind, namespace, name: name || metadata?.name || `${metadata?.generateName ?? ''}*`, uid: metadata?.uid ?? '', specHash: '' };
};

/** What of an object its kind's meaning forbids, beyond its shape. */
function meaningErrors(resource: Resource, old: Resource | undefined, { client }: CheckContext): FieldError[] {
  const { chainId } = client;
  switch (resource.kind) {
    case 'BisoPolicy':
    case 'TrafficRule':
      return appliedErrors(resource as BisoPolicy | TrafficRule, client.policySet());
    case 'Agreement':
      return [...otherChain((resource as Agreement).spec.terms, chainId), ...verifyAgreementSignatures((resource as Agreement).spec).errors]; // missing ones leave a draft
    case 'PolicyException':
      return exceptionErrorsBy(chainId, client.policySet(), resource.metadata.name ?? '', (resource as PolicyException).spec);
    case 'Proposal':
      return [...proposedErrors(resource as Proposal, old as Proposal | undefined), ...proposalSignatureErrors(chainId, (resource as Proposal).spec)];
    case 'Dispute':
      return disputeSignatureErrors(chainId, (resource as Dispute).spec);
    case 'EncCluster':
      return [...nameErrors(resource.metadata.name ?? ''), ...foreignRegions('spec.nodeSelector', (resource as EncCluster).spec.nodeSelector)];
    case 'Workload':
      return [];
  }
}

/** Without its finalizer an object could be gone from the cluster while it stays in force on the ledger. */
function finalizerGuards({ operation, user, name, object, oldObject, kind }: AdmissionRequest, { operatorUser }: CheckContext): Violation[] {
  const held = (of: AdmissionRequest['object']) => of?.metadata?.finalizers?.includes(FINALIZER) ?? false;
  if (operation !== 'UPDATE' || user === operatorUser || !held(oldObject) || held(object)) return [];
  const message = `finalizer ${FINALIZER} of ${kind.kind} ${name} is taken off by ${user}; only ${operatorUser} does that, when the ledger has let go of it`;
  const isGoing = oldObject?.metadata?.deletionTimestamp !== undefined;
  return [guard('FinalizerTaken', message, isGoing ? 'wait; kubectl enc explain tells what holds it' : 'use kubectl apply, or keep it in metadata.finalizers of what replaces the object')];
}

/** An object from a backup is given the text in force again, or goes where the ledger has its successor. */
function leavesAsItIs({ operation, object, oldObject }: AdmissionRequest, inForce: PolicySet['policies'][number] | undefined): boolean {
  if (operation === 'UPDATE') return isDeepStrictEqual(object?.spec, inForce?.spec);
  const { state = 'Active' } = (oldObject as Partial<BisoPolicy> | null)?.status ?? {};
  return state !== 'Active' && oldObject?.metadata?.uid !== inForce?.uid;
}

function pinnedPolicyGuards(request: AdmissionRequest, context: CheckContext): Violation[] {
  if (request.kind.kind !== 'BisoPolicy' || request.operation === 'CREATE') return [];
  if (request.operation === 'UPDATE' && JSON.stringify(request.object?.spec) === JSON.stringify(request.oldObject?.spec)) return [];
  // The API server deletes collections object by object without naming them in the request.
  const { name } = objectOf(request);
  const set = context.client.policySet();
  if (leavesAsItIs(request, set.policies.find((policy) => policy.name === name))) return [];
  const agreements = requiredBy(set, name);
  return agreements.map((agreement) =>
    guard(
      'RequiredByAgreement',
      `policy ${name} is required unchanged by Agreement ${agreement}, which is in force`,
      'have the parties agree on a successor agreement first',
    ),
  );
}

/** A Workload's template as the pod it will become, so that a refusal is known when the Workload is applied. */
async function workloadQuestion(request: AdmissionRequest, context: CheckContext): Promise<Partial<AdmissionFacts>> {
  const { spec } = request.object as unknown as Workload;
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return { guards: [notEnforced(request.namespace)] };
  const data: AdmissionFacts['data'] = {
    classification: spec.dataClassification,
    sourceRegion: spec.dataRegion,
    destinationRegions: [...new Set(spec.destinationRegions ?? [])].toSorted(),
    operationType: spec.operationType,
    regulations: [...new Set(spec.regulatoryContext?.regulations ?? [])].toSorted(),
    agreements: [...new Set(spec.agreementRefs ?? [])].toSorted(),
  };
  const template = withoutNulls(spec.template);
  const labels = {
    ...template.metadata?.labels,
    [LABELS.workload]: request.name,
    [LABELS.cluster]: enforcement.cluster,
    [LABELS.dataClassification]: data.classification,
    [LABELS.dataRegion]: data.sourceRegion,
    [LABELS.operationType]: data.operationType,
  };
  const annotations = { ...template.metadata?.annotations, [ANNOTATIONS.agreements]: data.agreements.join(',') };
  const pod = { metadata: { namespace: request.namespace, labels, annotations }, spec: { ...template.spec, schedulerName: SCHEDULER_NAME } } as PodLike;
  const read = readTemplate(pod, await context.limitRanges(request.namespace));
  // It cannot be changed, and its namespace may pass to another cluster.
  const enforcing = request.oldObject ? undefined : enforcement.cluster;
  return { ...enforcement, ...recordable({ data, pod: read.pod, guards: [...workloadGuards(context.client.policySet(), spec, context.now(), enforcing), ...read.guards] }) };
}

/** Fewer pods are never against a policy, least of all when those that run are. */
function onlyShrinks({ object, oldObject }: AdmissionRequest): boolean {
  if (!oldObject) return false;
  const [{ replicas = 1, ...now }, { replicas: before = 1, ...then }] = [object, oldObject].map((one) => (one as unknown as Workload).spec) as [Workload['spec'], Workload['spec']];
  return replicas < before && isDeepStrictEqual(now, then);
}

async function questionOf(request: AdmissionRequest, context: CheckContext): Promise<Partial<AdmissionFacts>> {
  const resource = request.object as unknown as Resource;
  const old = (request.oldObject ?? undefined) as unknown as Resource | undefined;
  const shape = validateApplied(resource, old);
  // Its size first: the expressions of a Proposal that is too large would take seconds to compile.
  const form = shape.length > 0 ? shape : sizeErrors(resource);
  const errors = form.length > 0 ? form : meaningErrors(resource, old, context);
  if (errors.length > 0) return { guards: errors.map(fieldGuard) };
  if (resource.kind === 'Dispute') return { guards: disputeGuards((resource as Dispute).spec, (old as Dispute | undefined)?.spec) };
  if ((resource.kind as Kind) === 'EncCluster') {
    const fault = enforcesFault(request.object?.metadata?.annotations);
    return { guards: [...(fault ? [guard('InvalidField', fault.message, fault.cure)] : []), ...(await freedNamespaces(request, context))] };
  }
  return (resource.kind as Kind) === 'Workload' && !onlyShrinks(request) ? workloadQuestion(request, context) : {};
}

/** Updates of metadata alone (finalizers, labels) are not a new question, but for the one annotation that opens flows. */
const asksNothing = ({ operation, object, oldObject }: AdmissionRequest) =>
  operation === 'UPDATE' && JSON.stringify(object?.spec) === JSON.stringify(oldObject?.spec) && object?.metadata?.annotations?.[ENFORCES_ANNOTATION] === oldObject?.metadata?.annotations?.[ENFORCES_ANNOTATION];

/** It is no part of the spec, and opens flows all the same: whoever says so is told of, with a receipt. */
function enforcedElsewhere({ kind, object, oldObject }: AdmissionRequest): Violation[] {
  const [before, now] = [oldObject, object].map((one) => one?.metadata?.annotations?.[ENFORCES_ANNOTATION] ?? '');
  if (kind.kind !== 'EncCluster' || before === now) return [];
  const what = now === '' ? 'flows are closed again whose obligations nothing here enforces' : `flows stay open under obligations that the network is said to enforce: ${now}`;
  return [{ ...guard('NetworkEnforces', `by annotation ${ENFORCES_ANNOTATION}, ${what}`, ''), action: 'audit' }];
}

export const checkResource: Check = async (request, context) => {
  const pinned = pinnedPolicyGuards(request, context);
  if (request.operation === 'DELETE') return pinned.length === 0 ? null : factsOf(request, context, { object: objectOf(request), guards: pinned });
  const taken = finalizerGuards(request, context);
  if (taken.length > 0) return factsOf(request, context, { object: objectOf(request), guards: taken });
  const filled = request.kind.kind === 'Workload' ? sizeGuards(request, context) : [];
  if (asksNothing(request) && filled.length === 0) return null;
  const question = filled.length > 0 ? { guards: filled } : await questionOf(request, context);
  return factsOf(request, context, { object: objectOf(request), ...question, guards: [...pinned, ...(question.guards ?? []), ...enforcedElsewhere(request)] });
};

/** The status of this project's resources is what the chain finalised; only the operator writes it. */
export const checkStatus: Check = async (request, context) => {
  if (request.user === context.operatorUser) return null;
  const message = `status of ${request.kind.kind} ${request.name} is written by ${context.operatorUser} only, not by ${request.user}`;
  return factsOf(request, context, {
    object: objectOf(request),
    guards: [guard('StatusEditedByHand', message, 'leave the status alone; it follows what the chain has finalised')],
  });
};

/** What works otherwise than its author may think: overlaps, contradictions, exceptions that nobody has approved yet, policies that there are not. */
export const warnOfMeaning: Warn = (request, { client, now }) => {
  const { kind, metadata, spec } = request.object as unknown as Resource;
  const named = { name: metadata.name ?? request.name, uid: '', generation: 0 };
  if (kind === 'TrafficRule') return ruleWarnings(client.policySet(), { ...named, spec: spec as TrafficRule['spec'] });
  if (kind === 'BisoPolicy') return policyWarnings(client.policySet(), { ...named, spec: spec as BisoPolicy['spec'] });
  if (kind === 'Proposal') return proposedParameters(spec as Proposal['spec']);
  if (kind === 'Agreement') return [...unmetPolicies(client.policySet(), spec as Agreement['spec']), ...idleRules(spec as Agreement['spec'])];
  if (kind === 'PolicyException') return notYetTaken(client.policySet(), named.name, withDefaults('PolicyException', spec as PolicyException['spec']), now());
  return [];
};

const proposedParameters = ({ content }: Proposal['spec']): string[] =>
  (content.policyChange?.changes ?? []).flatMap(({ do: action, spec }, index) =>
    action === 'putRule' && spec ? unknownParameters(spec as unknown as TrafficRule['spec']).map((sentence) => `spec.content.policyChange.changes[${index}].${sentence}`) : []);

function unmetPolicies({ policies }: PolicySet, { terms }: Agreement['spec']): string[] {
  const specs = new Map(policies.map(({ name, spec }) => [name, spec]));
  const absent = terms.requiredPolicies.filter((policy) => !specs.has(policy));
  const other = otherThanAgreed(terms, (policy) => (specs.has(policy) ? hashOfJson(specs.get(policy)) : undefined));
  return [
    ...absent.map((policy) => `requires BisoPolicy ${policy}, which is not in force; the validators will not take this agreement before it is, and no signature outlasts a correction of the name`),
    ...other.map((policy) => `BisoPolicy ${policy} in force has another text than spec.terms.policyHashes names; the validators will not take this agreement before it has that one`),
  ];
}

/** Whoever takes the approvals out of an exception in force may think that this ends it. */
function notYetTaken(set: PolicySet, name: string, spec: PolicyException['spec'], time: number): string[] {
  const missing = whyNotTaken(set, { name, spec }, time);
  const former = set.exceptions?.find((exception) => exception.name === name);
  if (missing.length === 0 || !former) return missing;
  if (spec.withdrawals?.length && !leftWithout(set, former.spec, spec.withdrawals)) return [`without the approvals that are withdrawn, PolicyException ${name} ends; pods that needed it are judged again`];
  return [...missing, `what was approved under this name holds until ${former.spec.expiresAt} all the same; to end it now: kubectl delete policyexception ${name}`];
}
