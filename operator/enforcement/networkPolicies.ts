// Makes NetworkPolicies of the traffic light: for each class and region of data in a namespace, which regions its pods may send to. Pure.
import { DAY_MS } from '../../api/durations.js';
import { CUT_POLICY, FLOWS_POLICY_PREFIX, LABELS, PLACES, RUNTIME_LABELS } from '../../api/labels.js';
import { recipientFault } from '../../api/noticeRecipient.js';
import { ENCRYPTION_LABEL } from '../../policy/question.js';
import { SEVERITY } from '../../policy/trafficLight/decideFlow.js';
import { endOf } from '../../policy/trafficLight/endOf.js';
import { minutesOf } from '../../policy/trafficLight/flowConditions.js';
import type { AdmissionFacts, FlowDecision, Light, Obligation, PolicySet } from '../../policy/types.js';
import type { KubeObject } from '../../kube/kubeObject.js';
import { USUAL_DNS, type ClusterDns } from './clusterDns.js';
import { hasExpression, sentTo } from './sentFlow.js';
import type { Notice } from '../notices/notice.js';
import type { Told } from '../notices/noticeBook.js';

export const MANAGED = { 'app.kubernetes.io/managed-by': 'enc-operator' };
export const MANAGED_SELECTOR = 'app.kubernetes.io/managed-by=enc-operator';
export const OTHERS_SELECTOR = 'app.kubernetes.io/managed-by!=enc-operator';
export const LIGHTS_ANNOTATION = 'runtime.enc.metanode.io/lights';
/** By the key of each notice since when it is to be sent, ms since the epoch; 0 when it was taken. */
export const NOTICES_ANNOTATION = 'runtime.enc.metanode.io/notices';
const TLS_PORTS = '443,8443';

export interface NetworkPolicy extends KubeObject {
  spec: Record<string, unknown>;
}

/** What a flow may do: `ports` null = any. */
interface Flow {
  light: Light;
  open: boolean;
  ports: number[] | null;
  why: string;
}

function portsOf({ parameters }: Obligation): number[] {
  const ports = (parameters.ports ?? TLS_PORTS).split(',').map(Number);
  return ports.filter((port) => Number.isInteger(port) && port > 0 && port <= 65_535);
}

export interface How {
  /** ms since the epoch */
  time: number;
  /** Types of obligations that the cluster's network enforces by other means. */
  elsewhere: ReadonlySet<string>;
}

const isSendable = ({ type, parameters }: Obligation): boolean => type === 'notify' && recipientFault(parameters.to) === undefined;

/** Encryption is held to by ports that speak nothing else, an end by ending, a notice by sending it; what nothing enforces ends the flow. */
function yellow(obligations: readonly Obligation[], admitted: number, { time, elsewhere }: How): Flow {
  let ports: number[] | null = null;
  for (const obligation of obligations) {
    const { type, rule } = obligation;
    if (elsewhere.has(type) || isSendable(obligation)) continue;
    if (type === 'encrypt') ports = ports === null ? portsOf(obligation) : ports.filter((port) => portsOf(obligation).includes(port));
    else if (type === 'expire' && endOf(obligation, admitted) > time) continue;
    else return { light: 'Yellow', open: false, ports: null, why: type === 'expire' ? `${type} of rule ${rule} has passed` : `nothing here enforces ${type} of rule ${rule}` };
  }
  // The receipt of the policy says by whose word it is open.
  const trusted = [...new Set(obligations.map(({ type }) => type).filter((type) => elsewhere.has(type)))];
  return through(ports, { light: 'Yellow', why: `under obligations${trusted.length === 0 ? '' : `, of which the EncCluster says that its network enforces ${trusted.join(', ')}`}` });
}

/** To Kubernetes, a rule without a port is one for every port. */
const through = (ports: number[] | null, { light, why }: Pick<Flow, 'light' | 'why'>): Flow =>
  ports?.length === 0 ? { light, open: false, ports: null, why: 'its obligations leave no port open' } : { light, open: true, ports, why };

/** Of pods that ask the same. */
export interface Answer {
  /** To each of PLACES. */
  flows: readonly Flow[];
  /** They may send to every region, and outside them all. */
  anywhere: boolean;
  /** When obligations end a flow, ms since the epoch. */
  ends: readonly number[];
  /** Who is to be told of open flows. */
  tell: readonly Pick<Notice, 'to' | 'rule' | 'destinationRegion'>[];
}

/** Decided by the same engine that gives verdicts. */
export function answerTo(facts: AdmissionFacts, set: PolicySet, how: How): Answer {
  const ends: number[] = [];
  const tell: Answer['tell'][number][] = [];
  const flowTo = (region: string) => sentTo(region, set, { ...facts, time: how.time }, how.elsewhere);
  const kept = (flow: FlowDecision, region: string): Flow => {
    if (flow.light === 'Red') return { light: 'Red', open: false, ports: null, why: flow.reason };
    ends.push(...flow.obligations.filter(({ type }) => type === 'expire').map((obligation) => endOf(obligation, facts.time)));
    if (flow.light === 'Green') return { light: 'Green', open: true, ports: null, why: flow.reason };
    const answer = yellow(flow.obligations, facts.time, how);
    if (answer.open) tell.push(...flow.obligations.filter(isSendable).map(({ parameters, rule }) => ({ to: parameters.to!, rule, destinationRegion: region })));
    return answer;
  };
  const flows = PLACES.map((region): Flow => {
    const { flow, because } = flowTo(region);
    const answer = kept(flow, region);
    return because === undefined ? answer : { ...answer, why: `${answer.why}; ${because}` };
  });
  return { flows, anywhere: flows.every(({ light }) => light === 'Green') && flowTo('Global').flow.light === 'Green', ends, tell };
}

/** Keys of the labels that a pod's flows can depend on; undefined: any may, as an expression reads what it likes. */
export function labelsAskedFor(set: PolicySet): ReadonlySet<string> | undefined {
  const { rules, exceptions = [] } = set;
  if (exceptions.length > 0 || hasExpression(set)) return undefined;
  const selectors = rules.map(({ spec }) => spec.source.podSelector ?? {});
  // Whether a pod's flows are encrypted is told by its label.
  return new Set([ENCRYPTION_LABEL, ...selectors.flatMap(({ matchLabels = {}, matchExpressions = [] }) => [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)])]);
}

/** Of pods that one selector cannot tell apart, what the strictest of them is bound by. */
function strictest(flows: readonly Flow[]): Flow {
  const closed = flows.find(({ open }) => !open);
  const worst = flows.reduce((a, b) => (SEVERITY.indexOf(b.light) > SEVERITY.indexOf(a.light) ? b : a));
  if (closed) return { ...closed, light: worst.light };
  const limited = flows.flatMap(({ ports }) => (ports === null ? [] : [ports]));
  return through(limited.length === 0 ? null : limited.reduce((a, b) => a.filter((port) => b.includes(port))), worst);
}

const egressToDns = ({ namespace, cidrs, ports }: ClusterDns) => ({
  to: [{ namespaceSelector: { matchLabels: namespace } }, ...cidrs.map((cidr) => ({ ipBlock: { cidr } }))],
  ports: ports.flatMap((port) => ['UDP', 'TCP'].map((protocol) => ({ port, protocol }))),
});

function egressTo(region: string, { ports }: Flow) {
  const to = [{ namespaceSelector: {}, podSelector: { matchLabels: { [RUNTIME_LABELS.region]: region } } }];
  return { to, ...(ports === null ? {} : { ports: ports.map((port) => ({ port, protocol: 'TCP' })) }) };
}

function policyOf(namespace: string, name: string, spec: Record<string, unknown>, annotations: Record<string, string> = {}): NetworkPolicy {
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name, namespace, labels: MANAGED, annotations }, spec };
}

/** Cuts pods off that carry the label: no traffic in or out. */
export const cutPolicy = (namespace: string): NetworkPolicy =>
  policyOf(namespace, CUT_POLICY, { podSelector: { matchLabels: { [RUNTIME_LABELS.cut]: 'true' } }, policyTypes: ['Ingress', 'Egress'] });

export interface Group {
  classification: string;
  sourceRegion: string;
  /** To the distinct questions that pods of this class and region ask. */
  answers: readonly Answer[];
  /** Absent where there is nobody to tell of a flow. */
  told?: Told | undefined;
}

/** A flow of which its recipient has not been told for too long ends until then. */
function heldBack(flow: Flow, region: string, told: Told | undefined): Flow {
  const notice = told?.late.find(({ destinationRegion }) => destinationRegion === region);
  if (!notice || !flow.open) return flow;
  const { rule, sender } = notice;
  return { ...flow, open: false, ports: null, why: `nobody took the notice of ${sender.kind} ${sender.name} that rule ${rule} asks for` };
}

export const flowsPolicyName = ({ classification, sourceRegion }: Pick<Group, 'classification' | 'sourceRegion'>): string => `${FLOWS_POLICY_PREFIX}${classification}-${sourceRegion}`.toLowerCase();

/** None where data may go anywhere: nothing has to be kept apart. */
function groupPolicy(namespace: string, { classification, sourceRegion, answers, told }: Group, dns: ClusterDns): NetworkPolicy[] {
  if (answers.every(({ anywhere }) => anywhere)) return [];
  const flows = PLACES.map((region, index) => [region, heldBack(strictest(answers.map((answer) => answer.flows[index]!)), region, told)] as const);
  const lights = Object.fromEntries(flows.map(([region, { light, open, why }]) => [region, `${light}${open ? '' : ', closed'}: ${why}`]));
  const spec = {
    podSelector: {
      matchLabels: { [LABELS.dataClassification]: classification, [LABELS.dataRegion]: sourceRegion },
      // NetworkPolicies add up: this one must not open what the cut closed.
      matchExpressions: [{ key: RUNTIME_LABELS.cut, operator: 'DoesNotExist' }],
    },
    policyTypes: ['Egress'],
    egress: [egressToDns(dns), ...flows.filter(([, { open }]) => open).map(([region, flow]) => egressTo(region, flow))],
  };
  const annotations = { [LIGHTS_ANNOTATION]: JSON.stringify(lights), ...(told && { [NOTICES_ANNOTATION]: told.written }) };
  return [policyOf(namespace, flowsPolicyName({ classification, sourceRegion }), spec, annotations)];
}

/** Every NetworkPolicy that the namespace is to have. */
export function wantedPolicies(namespace: string, groups: readonly Group[], anyCut: boolean, dns = USUAL_DNS): NetworkPolicy[] {
  return [...(anyCut ? [cutPolicy(namespace)] : []), ...groups.flatMap((group) => groupPolicy(namespace, group, dns))];
}

/** When a rule's time of day next begins or ends, ms since the epoch. */
export function nextWindow({ rules }: Pick<PolicySet, 'rules'>, time: number): number | undefined {
  const clocks = rules.flatMap(({ spec: { conditions } }) => (conditions?.timeWindow ? [conditions.timeWindow.from, conditions.timeWindow.to] : []));
  const midnight = time - (time % DAY_MS);
  const next = clocks.map((clock) => midnight + minutesOf(clock) * 60_000).map((at) => (at > time ? at : at + DAY_MS));
  return next.length > 0 ? Math.min(...next) : undefined;
}

/** The earliest end of a flow that an obligation sets, after `time`; for looking again then. */
export function nextEnd(groups: readonly Group[], time: number): number | undefined {
  const next = groups.flatMap(({ answers }) => answers).reduce((least, { ends }) => ends.reduce((a, b) => (b > time && b < a ? b : a), least), Infinity);
  return next === Infinity ? undefined : next;
}
