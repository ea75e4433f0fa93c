// What the webhooks would ask about the pods that manifests make: pods, everything that has a pod template, and Workloads.
import type { Workload, WorkloadSpec } from '../../../api/index.js';
import { COMMITTED_LABELS, EXEMPT_NAMESPACES, GROUP, LABELS, NAME_LABEL, SCHEDULER_NAME } from '../../../api/labels.js';
import { asksForEnforcement, enforcingCluster, noEncCluster } from '../../../policy/enforcingCluster.js';
import { keysOf } from '../../../policy/labelSelector.js';
import { asCreated } from '../../../policy/pod/asCreated.js';
import { dataFactsFrom } from '../../../policy/pod/dataFacts.js';
import { hostAccessGuards } from '../../../policy/pod/hostAccess.js';
import { withLimitRanges } from '../../../policy/pod/limitRanges.js';
import { FORM_CURE, formFault } from '../../../policy/pod/podForm.js';
import type { PodLike } from '../../../policy/pod/podLike.js';
import { readNewPod } from '../../../policy/pod/readPod.js';
import type { AdmissionFacts, NodeFacts, PolicySet, Violation } from '../../../policy/types.js';
import { notEnforced, workloadGuards } from '../../../policy/workloadGuards.js';
import { podTemplate } from '../../../operator/workload/podTemplate.js';
import { operatorsMarks } from '../../../webhooks/checks/operatorsMarks.js';
import { refusesHostAccess } from '../../../webhooks/checks/outside.js';
import { UNCHOSEN_SCHEDULERS } from '../../../webhooks/checks/pod.js';
import { recordable } from '../../../webhooks/checks/recordable.js';
import { foreignCluster } from '../../../webhooks/checks/podIdentity.js';
import { CliError } from '../../bpci/cliError.js';
import { limitRangesIn, priorityOf, type ClusterDefaults } from './clusterDefaults.js';
import { mustBeValid } from './policiesOf.js';
import { isKind, mustHaveTextLabels, type Manifest } from './readManifests.js';
import { withDefaults } from '../../../api/defaults.js';

export interface Asked {
  file: string;
  object: { kind: string; namespace: string; name: string };
  facts: AdmissionFacts;
  /** Why no policy is asked about it. */
  skipped?: string;
  /** Where the answer may differ from a cluster's. */
  warnings: string[];
}
export interface Surroundings {
  set: PolicySet;
  /** Of objects that name none. */
  namespace: string;
  /** Labels of a namespace; undefined when it is not known, and then it counts as enforced. */
  namespaceLabels: (name: string) => Record<string, string> | undefined;
  defaults: ClusterDefaults;
  /** ms since the epoch. */
  now: number;
}

/** Kinds with a pod template, and the controller of Kubernetes that creates their pods. */
const MAKERS: Readonly<Record<string, string>> = { Deployment: 'replicaset', StatefulSet: 'statefulset', DaemonSet: 'daemon-set', ReplicaSet: 'replicaset', ReplicationController: 'replication', Job: 'job', CronJob: 'job' };
/** Groups of other projects have a dot. */
const isTemplated = ({ apiVersion, kind }: Manifest) => Object.hasOwn(MAKERS, kind) && !apiVersion.includes('.');
const isWorkload = (manifest: Manifest) => isKind(manifest, GROUP, 'Workload');

/** The pod that an object makes, also one of another project that has a template where a Deployment has; undefined when it makes none. */
function podOf(manifest: Manifest): PodLike | undefined {
  const spec = (manifest.spec ?? {}) as { template?: PodLike; jobTemplate?: { spec?: { template?: PodLike } } };
  if (isKind(manifest, '', 'Pod')) return manifest as PodLike;
  if (isWorkload(manifest)) {
    mustBeValid(manifest);
    return podTemplate({ ...manifest, spec: withDefaults('Workload', manifest.spec as never) } as unknown as Workload);
  }
  const template = manifest.kind === 'CronJob' ? spec.jobTemplate?.spec?.template : spec.template;
  if (!isTemplated(manifest)) return Array.isArray(template?.spec?.containers) ? template : undefined;
  if (template === undefined) throw new CliError(`${manifest.file}: ${manifest.kind} ${manifest.metadata.name} has no pod template`);
  return template;
}

/** As far as evaluation relies on it; the API server checks the rest. Throws CliError naming the field. */
function mustBePod({ file, kind, metadata }: Manifest, { metadata: own = {}, spec = {} }: PodLike): void {
  const of = `${file}: ${kind} ${metadata.name}`;
  mustHaveTextLabels(`${of}: its pods`, own);
  const fault = formFault(spec, 'spec');
  if (fault !== undefined) throw new CliError(`${of}: in its pod, ${fault}; ${FORM_CURE}`);
}

/** As the API server and the mutating webhook would leave it. */
function admitted({ kind, spec }: Manifest, given: PodLike, cluster: string): PodLike {
  const { metadata, spec: own = {} } = asCreated(given);
  const claimed = kind === 'StatefulSet' ? ((spec as { volumeClaimTemplates?: unknown[] }).volumeClaimTemplates ?? []).map(() => ({ persistentVolumeClaim: {} })) : [];
  const { volumes = [] } = own;
  const schedulerName = own.schedulerName || 'default-scheduler';
  return {
    metadata: { ...metadata, labels: { [LABELS.cluster]: cluster, ...metadata?.labels } },
    spec: { ...own, volumes: [...volumes, ...claimed], schedulerName: UNCHOSEN_SCHEDULERS.includes(schedulerName) ? SCHEDULER_NAME : schedulerName },
  };
}

/** Of a Workload, besides those of its pods. */
function guardsOf(manifest: Manifest, set: PolicySet, now: number, enforcing: string | undefined): Violation[] {
  return isWorkload(manifest) ? workloadGuards(set, manifest.spec as WorkloadSpec, now, enforcing).filter(({ name }) => name !== 'UnknownCluster' || set.clusters.length > 0) : [];
}

/** Policies in files may come without the EncCluster that they are for: it counts as one with the default selector. */
function clusterOf(set: PolicySet, namespace: { name: string; labels: Record<string, string> }, isKnown: boolean): string | null {
  const [first] = set.clusters;
  const isEnforced = asksForEnforcement(namespace) && !(first && isKnown);
  return enforcingCluster(set, namespace) ?? (isEnforced ? (first?.name ?? 'not-registered') : null);
}

/** Of a namespace that is not enforced. Nobody knows here which namespaces the webhooks let reach into nodes. */
function outside(pod: PodLike, asked: Omit<Asked, 'warnings'>): Asked | [] {
  const { namespace } = asked.object;
  const isExempt = EXEMPT_NAMESPACES.includes(namespace);
  const guards = refusesHostAccess(namespace, { hostNamespaces: [] }) ? hostAccessGuards(pod) : [];
  if (isExempt && guards.length === 0) return [];
  const isRefusedAnyway = refusesHostAccess(namespace, { hostNamespaces: [namespace] });
  if (isRefusedAnyway) return { ...asked, facts: { ...asked.facts, guards }, warnings: [] };
  const warnings = guards.map(({ message }) => `refused unless its namespace is among the chart's webhooks.hostNamespaces: ${message}`);
  return { ...asked, skipped: `namespace ${namespace} ${isExempt ? 'is never enforced' : 'has not the labels by which an EncCluster enforces it'}`, warnings };
}

function isRead({ policies, rules }: PolicySet, variable: string): boolean {
  const expressions = [...policies.flatMap((policy) => policy.spec.rules.map(({ requirement }) => requirement.expression)), ...rules.map((rule) => rule.spec.conditions?.expression)];
  return expressions.some((text) => text?.includes(variable));
}

const unknownPriority = (set: PolicySet, { spec }: PodLike): string[] =>
  isRead(set, 'pod.priority') ? [`PriorityClass ${String(spec?.priorityClassName)} is not among the files, so its priority counts as 0`] : [];

/** Its name is known in any case. */
function unknownNamespace(set: PolicySet, name: string): string[] {
  const selectors = [...set.policies.flatMap(({ spec }) => spec.rules.map(({ match }) => match?.namespaceSelector)), ...set.rules.map(({ spec }) => spec.source.namespaceSelector)];
  const matters = isRead(set, 'namespaceObject.labels') || selectors.flatMap((selector = {}) => keysOf(selector)).some((key) => key !== NAME_LABEL && key !== LABELS.enforced);
  return matters ? [`a policy asks for the labels of namespace ${name}, which are not known, so it counts as having none: add its Namespace to the files`] : [];
}

/** Who creates its pods; '' where that is not known. */
function userOf(manifest: Manifest): string {
  const maker = isWorkload(manifest) ? MAKERS[withDefaults('Workload', manifest.spec as never).kind] : isTemplated(manifest) ? MAKERS[manifest.kind] : undefined;
  return maker === undefined ? '' : `system:serviceaccount:kube-system:${maker}-controller`;
}

function unknownUser(set: PolicySet, manifest: Manifest): string[] {
  if (isTemplated(manifest) || !isRead(set, 'request.user')) return [];
  const unknown = isWorkload(manifest) ? 'it counts as the controller that makes its pods, but who applies it is judged too' : 'who would create it is not known, so it counts as ""';
  return [`a policy reads request.user: ${unknown}; kubectl apply --dry-run=server asks as you`];
}

function questionOf(manifest: Manifest, given: PodLike, { set, namespace: fallback, namespaceLabels, defaults, now }: Surroundings): Asked | [] {
  const namespace = manifest.metadata.namespace ?? fallback;
  const { file, kind, metadata: { name } } = manifest;
  const known = namespaceLabels(namespace);
  const labels = known ?? { [NAME_LABEL]: namespace, [LABELS.enforced]: 'true' };
  const cluster = clusterOf(set, { name: namespace, labels }, known !== undefined);
  const object = { kind, namespace, name };
  const asked = {
    operation: 'CREATE', time: now, requestUid: 'test', user: userOf(manifest), cluster, namespace: { name: namespace, labels },
    object: { ...object, uid: '', specHash: '' }, workload: isWorkload(manifest) ? { name, uid: '' } : null,
  };
  if (cluster === null) {
    const facts = { ...asked, data: null, pod: null, guards: [] };
    if (isWorkload(manifest)) return { file, object, facts: { ...facts, guards: [notEnforced(namespace)] }, warnings: [] };
    if (asksForEnforcement(facts.namespace)) return { file, object, facts: { ...facts, guards: [noEncCluster(namespace)] }, warnings: [] };
    return outside(given, { file, object, facts });
  }
  const { spec = {} } = given;
  const priority = priorityOf(spec, defaults);
  const pod = admitted(manifest, { metadata: { ...given.metadata, namespace }, spec: { priority: priority ?? 0, ...withLimitRanges(spec, limitRangesIn(namespace, defaults)) } }, cluster);
  const read = readNewPod(pod);
  const { data, guards } = dataFactsFrom(pod);
  const enforcing = set.clusters.length > 0 && known ? cluster : undefined;
  const marks = [...operatorsMarks({ user: 'you', object: given, oldObject: null }, { operatorUser: 'the operator' }), ...(enforcing ? foreignCluster(given, enforcing) : [])];
  const facts = { ...asked, ...recordable({ data, pod: read.pod, guards: [...guardsOf(manifest, set, now, enforcing), ...read.guards, ...marks, ...guards] }) };
  return { file, object, facts, warnings: [...(priority === undefined ? unknownPriority(set, given) : []), ...(known ? [] : unknownNamespace(set, namespace)), ...unknownUser(set, manifest)] };
}

/** Objects that make no pods, and those of the control plane's namespaces that nothing refuses, are left out. */
export function questionsOf(manifests: readonly Manifest[], surroundings: Surroundings): Asked[] {
  return manifests.flatMap((manifest) => {
    const pod = podOf(manifest);
    if (pod) mustBePod(manifest, pod);
    try {
      return pod ? questionOf(manifest, pod, surroundings) : [];
    } catch (cause) {
      if (!(cause instanceof TypeError)) throw cause;
      throw new CliError(`${manifest.file}: ${manifest.kind} ${manifest.metadata.name}: a field of its pod is no list or object where Kubernetes has one (${cause.message}); kubectl apply --dry-run=server names it`, 2, { cause });
    }
  });
}

const OPERATOR_ANNOTATION = 'enc.metanode.io/operator';

/** The ledger has the committed place under the cluster's names too, and no zone where none is committed. */
const heardOf = ({ [LABELS.zone]: _zone, ...labels }: Record<string, string>, { name, region, zone }: Pick<NodeFacts, 'name' | 'region' | 'zone'>) =>
  ({ 'kubernetes.io/hostname': name, ...labels, [LABELS.region]: region, ...(zone === '' ? {} : { [LABELS.zone]: zone }) });

/** Nodes of the files, standing for commitments: region and zone of their labels, the operator of an annotation. */
export function nodesOf(manifests: readonly Manifest[]): NodeFacts[] {
  return manifests.filter((one) => isKind(one, '', 'Node')).map(({ metadata: { name, labels = {}, annotations = {} } }) => {
    const operator = annotations[OPERATOR_ANNOTATION];
    const [region = '', zone = ''] = [labels[COMMITTED_LABELS.region] ?? labels[LABELS.region], labels[COMMITTED_LABELS.zone] ?? labels[LABELS.zone]];
    return { name, region, zone, labels: heardOf(labels, { name, region, zone }), ...(operator === undefined ? {} : { operator }) };
  });
}

/** Labels of the namespaces that the files define, with the one that the API server gives each. */
export function namespacesOf(manifests: readonly Manifest[]): Map<string, Record<string, string>> {
  return new Map(manifests.filter((one) => isKind(one, '', 'Namespace')).map(({ metadata: { name, labels } }) => [name, { ...labels, [NAME_LABEL]: name }]));
}
