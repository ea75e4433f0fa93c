// Pods of enforced namespaces: what they are, whose they are and what their data is, for the verdict; and the identity they are given before.
import { isDeepStrictEqual } from 'node:util';
import { ANNOTATIONS, CONNECTED_GATE, DEFAULT_SCHEDULER, LABELS, SCHEDULER_NAME } from '../../api/labels.js';
import { ephemeralContainerGuard, keepsAwayGuards, updateGuards } from '../../policy/pod/podGuards.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import { readNewPod } from '../../policy/pod/readPod.js';
import { protocolOf, type AdmissionFacts, type PodFacts, type Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type Check, type CheckContext, type Mutation } from './check.js';
import { enforcementOf } from './enforcement.js';
import { operatorsMarks } from './operatorsMarks.js';
import { operatorElsewhere } from './operatorsWork.js';
import { podOutside } from './outside.js';
import { foreignCluster, identityOf, workloadOf } from './podIdentity.js';
import { podObjectOf, podOf } from './podObject.js';
import { relabelGuards } from './podRelabel.js';
import { sizeGuards } from './podSize.js';
import { recordable } from './recordable.js';

/** Whoever asks for its placement is not late while it has gates. */
function withGates(facts: PodFacts | null, { spec }: PodLike, { client }: CheckContext): PodFacts | null {
  const isGated = (spec?.schedulingGates ?? []).length > 0 && protocolOf(client.policySet()) >= 2;
  return facts && isGated ? { ...facts, gated: true } : facts;
}

async function createdPod(request: AdmissionRequest, context: CheckContext): Promise<AdmissionFacts | null> {
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return podOutside(request, context, operatorsMarks(request, context));
  const pod = podOf(request);
  const tooLarge = sizeGuards(request, context);
  const [identity, read] = [await identityOf(request, pod, context), tooLarge.length > 0 ? { pod: null, guards: tooLarge } : readNewPod(pod)];
  const guards = [...read.guards, ...keepsAwayGuards(pod, context.hostNamespaces), ...operatorsMarks(request, context), ...foreignCluster(pod, enforcement.cluster), ...identity.guards];
  const question = recordable({ data: identity.data, pod: withGates(read.pod, pod, context), guards });
  return factsOf(request, context, { ...enforcement, object: podObjectOf(request), workload: identity.workload, ...question });
}

async function changeGuards(request: AdmissionRequest, context: CheckContext): Promise<Violation[]> {
  const guards = [...updateGuards((request.oldObject ?? {}) as PodLike, podOf(request)), ...sizeGuards(request, context)];
  return guards.length > 0 ? guards : relabelGuards(request, context);
}

/** A finalizer may be taken off a pod that has ended, whatever image another webhook writes into it meanwhile: the ledger places no pod with another spec. */
function asLetGo(request: AdmissionRequest): AdmissionRequest {
  const { object, oldObject } = request;
  const { phase = '' } = (oldObject?.['status'] ?? {}) as { phase?: string };
  const isFreed = (object?.metadata?.finalizers ?? []).length < (oldObject?.metadata?.finalizers ?? []).length;
  return isFreed && ['Succeeded', 'Failed'].includes(phase) ? { ...request, object: { ...object, spec: oldObject!.spec! } } : request;
}

async function updatedPod(request: AdmissionRequest, context: CheckContext): Promise<AdmissionFacts | null> {
  const pod = podOf(request);
  const before = (request.oldObject ?? {}) as PodLike;
  const hasOtherSpec = !isDeepStrictEqual(before.spec, pod.spec);
  const byOperator = hasOtherSpec && request.user === context.operatorUser ? [operatorElsewhere(`${request.user} changes more of a pod than its labels and annotations`)] : [];
  const anywhere = [...operatorsMarks(request, context), ...byOperator];
  const guards = [...(await changeGuards(asLetGo(request), context)), ...anywhere];
  if (guards.length === 0 && !hasOtherSpec) return null;
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return hasOtherSpec || anywhere.length > 0 ? podOutside(request, context, anywhere) : null;
  if (guards.length === 0) return null;
  return factsOf(request, context, { ...enforcement, object: podObjectOf(request), guards });
}

/** An update that changes nothing a verdict was given for is not a new question and leaves no receipt. */
export const checkPod: Check = (request, context) => (request.operation === 'CREATE' ? createdPod(request, context) : updatedPod(request, context));

/** Conditions that no pod can leave to others. */
const KUBERNETES_OWN = ['Ready', 'ContainersReady', 'Initialized', 'PodScheduled', 'PodReadyToStartContainers', 'DisruptionTarget', 'PodResizePending', 'PodResizeInProgress', 'AllContainersRestarting'];

/** As any scheduler's. */
const OPERATORS_CONDITIONS = ['PodScheduled', 'DisruptionTarget'];

/** Kueue deletes no pod that it cannot mark so; Kubernetes does nothing about it. */
const KUEUES_CONDITION = 'TerminationTarget';

/** Conditions that the pod itself leaves to others, as a load balancer's. */
const gatesOf = (object: AdmissionRequest['object']): string[] =>
  ((object?.spec?.['readinessGates'] ?? []) as { conditionType: string }[]).map(({ conditionType }) => conditionType).filter((type) => !KUBERNETES_OWN.includes(type));

function statusBeside(types: readonly string[], mayNominate: boolean, object: AdmissionRequest['object']): unknown {
  const free = new Set(types);
  const { conditions = [], nominatedNodeName, ...rest } = (object?.['status'] ?? {}) as { conditions?: { type: string }[]; nominatedNodeName?: string };
  return [rest, mayNominate || nominatedNodeName, conditions.filter(({ type }) => !free.has(type))];
}

/** What the API server takes from a status besides. */
const marksOf = (object: AdmissionRequest['object']) => [object?.metadata?.labels, object?.metadata?.annotations, object?.metadata?.finalizers];

/** Kubelets and the control plane are not asked about while they write nothing but the status (register.ts): what comes here was written by hand. */
export const checkPodStatus: Check = async (request, context) => {
  const isOperator = request.user === context.operatorUser;
  const ownGates = gatesOf(request.oldObject).filter((type) => (type === CONNECTED_GATE) === isOperator);
  const free = [...(isOperator ? OPERATORS_CONDITIONS : [KUEUES_CONDITION]), ...ownGates];
  const mayNominate = isOperator && request.oldObject?.spec?.['schedulerName'] === SCHEDULER_NAME;
  const isTheirs = isDeepStrictEqual(statusBeside(free, mayNominate, request.oldObject), statusBeside(free, mayNominate, request.object));
  // Services send their calls to the address in a pod's status, and a ReplicaSet deletes one that has its labels.
  const anywhere = isOperator && !(isTheirs && isDeepStrictEqual(marksOf(request.oldObject), marksOf(request.object))) ? [operatorElsewhere(`${request.user} changes more of a pod's status than ${free.join(' and ')}`)] : operatorsMarks(request, context);
  const changed = [...(await changeGuards(request, context)), ...anywhere];
  if (changed.length === 0 && isTheirs) return null;
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return anywhere.length > 0 ? podOutside(request, context, anywhere) : null;
  const message = `status of pod ${request.namespace}/${request.name}, and nothing but that, is written by its kubelet and the control plane, not by ${request.user}`;
  const byHand = guard('StatusEditedByHand', message, 'leave the status alone; it follows what the node reports');
  return factsOf(request, context, { ...enforcement, object: podObjectOf(request), guards: isTheirs && changed.every(({ action }) => action === 'audit') ? changed : [byHand, ...changed] });
};

export const checkEphemeralContainers: Check = async (request, context) => {
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return podOutside(request, context);
  const pod = podOf(request);
  const names = (pod.spec?.ephemeralContainers ?? []).map(({ name }) => name);
  return factsOf(request, context, { ...enforcement, object: podObjectOf(request), guards: [ephemeralContainerGuard(names)] });
};

const pointer = (key: string) => key.replaceAll('~', '~0').replaceAll('/', '~1');

function addMissing(kind: 'labels' | 'annotations', present: Record<string, string> | undefined, wanted: Record<string, string>): unknown[] {
  const missing = Object.entries(wanted).filter(([key]) => present?.[key] === undefined);
  if (missing.length === 0) return [];
  if (!present) return [{ op: 'add', path: `/metadata/${kind}`, value: Object.fromEntries(missing) }];
  return missing.map(([key, value]) => ({ op: 'add', path: `/metadata/${kind}/${pointer(key)}`, value }));
}

const listed = (key: string, values: readonly string[]) => (values.length > 0 ? { [key]: values.join(',') } : {});

/** What a pod has for which nobody chose a scheduler; the second on GKE with the autoscaling profile optimize-utilization. */
export const UNCHOSEN_SCHEDULERS = [undefined, DEFAULT_SCHEDULER, 'gke.io/optimize-utilization-scheduler'];

/** Gives pods of enforced namespaces the certified scheduler and their identity; applied again, it adds nothing. */
export const identifyPod: Mutation = async (request, context) => {
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return [];
  const pod = podOf(request);
  const data = (await workloadOf(request.namespace, pod, context))?.data;
  const labels = {
    [LABELS.cluster]: enforcement.cluster,
    ...(data
      ? { [LABELS.dataClassification]: data.classification, [LABELS.dataRegion]: data.sourceRegion, [LABELS.operationType]: data.operationType }
      : {}),
  };
  const annotations = data
    ? {
        ...listed(ANNOTATIONS.destinationRegions, data.destinationRegions),
        ...listed(ANNOTATIONS.regulations, data.regulations),
        ...listed(ANNOTATIONS.agreements, data.agreements),
      }
    : {};
  return [
    ...(UNCHOSEN_SCHEDULERS.includes(pod.spec?.schedulerName) ? [{ op: 'add', path: '/spec/schedulerName', value: SCHEDULER_NAME }] : []),
    ...addMissing('labels', pod.metadata?.labels, labels),
    ...addMissing('annotations', pod.metadata?.annotations, annotations),
  ];
};
