// Pods of enforced namespaces: what they are, whose they are and what their data is, for the verdict; and the identity they are given before.
import { isDeepStrictEqual } from 'node:util';
import { ANNOTATIONS, LABELS, SCHEDULER_NAME } from '../../api/labels.js';
import { isLabelValue } from '../../api/validate/labelSyntax.js';
import { stateKeys, type AdmissionRecord, type WorkloadRecord } from '../../chain/types.js';
import { evaluate } from '../../policy/evaluate.js';
import { MOST_LABELS } from '../../policy/expressionVariables.js';
import { dataFactsFrom } from '../../policy/pod/dataFacts.js';
import { creationGuards, ephemeralContainerGuard, updateGuards } from '../../policy/pod/podGuards.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import { readPod } from '../../policy/pod/readPod.js';
import { protocolOf, type AdmissionFacts, type DataFacts, type PodFacts, type Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type Check, type CheckContext, type Mutation } from './check.js';
import { enforcementOf } from './enforcement.js';
import { operatorsMarks } from './operatorsMarks.js';
import { operatorElsewhere } from './operatorsWork.js';
import { podOutside } from './outside.js';
import { podObjectOf, podOf } from './podObject.js';
import { sizeGuards } from './podSize.js';

/** Pods are mutated before they are validated: a label may be a megabyte then, which validators would refuse to look for, each of them, again and again. */
async function workloadOf(namespace: string, pod: PodLike, { client }: CheckContext): Promise<WorkloadRecord | undefined> {
  const name = pod.metadata?.labels?.[LABELS.workload];
  return name === undefined || !isLabelValue(name) ? undefined : (await client.getState<WorkloadRecord>(stateKeys.workload(namespace, name))).value;
}

/** Labels that say otherwise than the Workload they claim to belong to, or nothing: NetworkPolicies select by them. */
function contradictions(pod: PodLike, { name, data }: WorkloadRecord): Violation[] {
  const labels = pod.metadata?.labels ?? {};
  const expected: [string, string][] = [
    [LABELS.dataClassification, data.classification],
    [LABELS.dataRegion, data.sourceRegion],
    [LABELS.operationType, data.operationType],
  ];
  return expected
    .filter(([key, value]) => labels[key] !== value)
    .map(([key, value]) =>
      labels[key] === undefined
        ? guard('MissingLabel', `label ${key} is missing, which is filled in as Workload ${name} says ("${value}")`, 'try again; if it stays so, something takes the label away after it was filled in')
        : guard('LabelMismatch', `label ${key} is "${labels[key]}", but Workload ${name} says "${value}"`, 'leave the label out, or change the Workload'),
    );
}

interface Identity {
  workload: AdmissionFacts['workload'];
  data: DataFacts | null;
  guards: Violation[];
}

async function identityOf(request: AdmissionRequest, pod: PodLike, context: CheckContext): Promise<Identity> {
  const claimed = pod.metadata?.labels?.[LABELS.workload];
  const record = await workloadOf(request.namespace, pod, context);
  if (record) return { workload: { name: record.name, uid: record.uid }, data: record.data, guards: contradictions(pod, record) };
  const unknown =
    claimed === undefined
      ? []
      : [
          guard(
            'UnknownWorkload',
            `label ${LABELS.workload} names "${claimed}", which is not registered on the chain in namespace ${request.namespace}`,
            "create the Workload first, or leave the label out and state the data's class and region on the pod",
          ),
        ];
  const { data, guards } = dataFactsFrom(pod);
  return { workload: null, data, guards: [...unknown, ...guards] };
}

/** The label is what policies and NetworkPolicies select by. */
function foreignCluster(pod: PodLike, cluster: string): Violation[] {
  const label = pod.metadata?.labels?.[LABELS.cluster];
  if (label === undefined || label === cluster) return [];
  return [
    guard(
      'LabelMismatch',
      `label ${LABELS.cluster} is "${label}", but EncCluster ${cluster} enforces the namespace`,
      'leave the label out; it is filled in',
    ),
  ];
}

/** Whoever asks for its placement is not late while it has gates. */
function withGates(facts: PodFacts | null, { spec }: PodLike, { client }: CheckContext): PodFacts | null {
  const isGated = (spec?.schedulingGates ?? []).length > 0 && protocolOf(client.policySet()) >= 2;
  return facts && isGated ? { ...facts, gated: true } : facts;
}

async function createdPod(request: AdmissionRequest, context: CheckContext): Promise<AdmissionFacts | null> {
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return podOutside(request, context, operatorsMarks(request, context));
  const pod = podOf(request);
  const [identity, read] = [await identityOf(request, pod, context), readPod(pod)];
  return factsOf(request, context, {
    ...enforcement,
    object: podObjectOf(request),
    workload: identity.workload,
    data: identity.data,
    pod: withGates(read.pod, pod, context),
    guards: [...creationGuards(pod), ...sizeGuards(request, context), ...operatorsMarks(request, context), ...foreignCluster(pod, enforcement.cluster), ...identity.guards, ...read.guards],
  });
}

/** What the pod was judged by, for its Workload may be another by now, or gone. Until a block has that verdict, what it would be judged by now. */
async function admittedAs(request: AdmissionRequest, context: CheckContext): Promise<Partial<AdmissionFacts> & Pick<AdmissionFacts, 'pod' | 'data' | 'guards'>> {
  const pod = (request.oldObject ?? {}) as PodLike;
  const uid = request.oldObject?.metadata?.uid;
  const admission = uid ? (await context.client.getState<AdmissionRecord>(stateKeys.admission(uid))).value : undefined;
  if (admission) return admission.facts;
  const [identity, read] = [await identityOf(request, pod, context), readPod(pod)];
  // One that has no data and names no Workload was never admitted, and is removed whatever its labels are.
  return { ...identity, operation: 'CREATE', pod: read.pod, guards: [...identity.guards.filter(({ name }) => name === 'UnknownWorkload'), ...read.guards] };
}

/** Its Binding and the operator add a few labels to a pod's own. With more than these it came past admission, and may get rid of them unjudged. */
const PAST_ADMISSION = 2 * MOST_LABELS;

/** Rules that refuse are not enforced on what runs: a pod that they would refuse with its new labels must not get them later. */
async function relabelGuards(request: AdmissionRequest, context: CheckContext): Promise<Violation[]> {
  const [before, after] = [request.oldObject, request.object].map((one) => one?.metadata?.labels ?? {}) as [PodFacts['labels'], PodFacts['labels']];
  if (request.user === context.operatorUser || isDeepStrictEqual(before, after)) return [];
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return [];
  const count = Object.keys(after).length;
  const isAdding = Object.entries(after).some(([key, value]) => before[key] !== value);
  if (isAdding && count > MOST_LABELS) return [guard('TooLarge', `the pod would have ${count} labels; at most ${MOST_LABELS} are judged`, 'give it fewer')];
  if (count > PAST_ADMISSION) return [];
  const { pod, guards, ...admitted } = await admittedAs(request, context);
  if (!pod || !admitted.data) return guards;
  const refusals = (labels: PodFacts['labels']) =>
    evaluate(context.client.policySet(), factsOf(request, context, { ...admitted, ...enforcement, time: context.now(), object: podObjectOf(request), pod: { ...pod, labels } }))
      .violations.filter(({ kind, action }) => kind === 'BisoPolicy' && action === 'reject_workload');
  const known = refusals(Object.keys(before).length > PAST_ADMISSION ? pod.labels : before);
  return refusals(after).filter(({ name, rule }) => !known.some((one) => one.name === name && one.rule === rule));
}

async function changeGuards(request: AdmissionRequest, context: CheckContext): Promise<Violation[]> {
  const guards = [...updateGuards((request.oldObject ?? {}) as PodLike, podOf(request)), ...sizeGuards(request, context)];
  return guards.length > 0 ? guards : relabelGuards(request, context);
}

async function updatedPod(request: AdmissionRequest, context: CheckContext): Promise<AdmissionFacts | null> {
  const pod = podOf(request);
  const before = (request.oldObject ?? {}) as PodLike;
  const hasOtherSpec = !isDeepStrictEqual(before.spec, pod.spec);
  const byOperator = hasOtherSpec && request.user === context.operatorUser ? [operatorElsewhere(`${request.user} changes more of a pod than its labels and annotations`)] : [];
  const anywhere = [...operatorsMarks(request, context), ...byOperator];
  const guards = [...(await changeGuards(request, context)), ...anywhere];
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

/** But for the conditions that the pod itself leaves to others, as a load balancer's. */
function statusBesideGates(object: AdmissionRequest['object']): unknown {
  const gates = new Set(((object?.spec?.['readinessGates'] ?? []) as { conditionType: string }[]).map(({ conditionType }) => conditionType));
  const { conditions = [], ...rest } = (object?.['status'] ?? {}) as { conditions?: { type: string }[] };
  return [rest, conditions.filter(({ type }) => !gates.has(type) || KUBERNETES_OWN.includes(type))];
}

/** Kubelets and the control plane are not asked about while they write nothing but the status (register.ts): what comes here was written by hand. */
export const checkPodStatus: Check = async (request, context) => {
  const anywhere = operatorsMarks(request, context);
  const changed = [...(await changeGuards(request, context)), ...anywhere];
  const isTheirs = request.user === context.operatorUser || isDeepStrictEqual(statusBesideGates(request.oldObject), statusBesideGates(request.object));
  if (changed.length === 0 && isTheirs) return null;
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return anywhere.length > 0 ? podOutside(request, context, anywhere) : null;
  const message = `status of pod ${request.namespace}/${request.name}, and nothing but that, is written by its kubelet and the control plane, not by ${request.user}`;
  const byHand = guard('StatusEditedByHand', message, 'leave the status alone; it follows what the node reports');
  return factsOf(request, context, { ...enforcement, object: podObjectOf(request), guards: [byHand, ...changed] });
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
const UNCHOSEN = [undefined, 'default-scheduler', 'gke.io/optimize-utilization-scheduler'];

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
    ...(UNCHOSEN.includes(pod.spec?.schedulerName) ? [{ op: 'add', path: '/spec/schedulerName', value: SCHEDULER_NAME }] : []),
    ...addMissing('labels', pod.metadata?.labels, labels),
    ...addMissing('annotations', pod.metadata?.annotations, annotations),
  ];
};
