// One PolicyReport (wgpolicyk8s.io/v1alpha2) for each Workload, or for a controller or pod without one: what policy says of what runs, counted. Pure.
import type { KubeObject } from '../../kube/kubeObject.js';
import type { ReceiptReference } from '../../api/index.js';
import { LIGHTS_ANNOTATION, MANAGED } from './networkPolicies.js';
import type { Judgement } from './judge.js';
import { UNSEEN } from './openedFlows.js';

type Result = 'pass' | 'fail' | 'warn' | 'error' | 'skip';

export interface PolicyReport extends KubeObject {
  scope: { apiVersion: string; kind: string; namespace: string; name: string; uid: string };
  summary: Record<Result, number>;
  results: { policy: string; rule: string; result: Result; source: string; message: string; category?: string; properties?: Record<string, string>; timestamp?: { seconds: number; nanos: number } }[];
}

export interface Judged {
  pod: string;
  judgement: Judgement;
  /** What was done about it, and its receipt. */
  action?: { did: string; receipt?: ReceiptReference };
}
export interface Subject {
  apiVersion: string;
  kind: string;
  namespace: string;
  name: string;
  uid: string;
  /** With the last of which its report goes; itself when absent. */
  owners?: OwnerReference[];
}
type OwnerReference = NonNullable<KubeObject['metadata']['ownerReferences']>[number];

const SOURCE = 'enc-operator';
/** A report is read by people and dashboards; it is kept far from what etcd takes. */
const MAX_RESULTS = 100;

const MAX_NAME = 253;
/** Of a name that leaves no room for the rest, the uid tells whose report it is: cut names may be the same, or end as none may. The dot keeps it apart from that of a pod named as the uid. */
function reportName({ kind, name, uid }: Subject): string {
  const whole = `enc-${kind}-${name}`.toLowerCase();
  return whole.length <= MAX_NAME ? whole : `enc-${kind}.${uid}`.toLowerCase();
}

function failures({ pod, judgement: { verdict, remedy, because }, action }: Judged): PolicyReport['results'] {
  const done = { remedy, ...(action ? { action: action.did, ...(action.receipt ? { receipt: action.receipt.id } : {}) } : {}) };
  return verdict.violations.map(({ kind, name, rule, message, cure, regulation, action: called }) => ({
    policy: name,
    rule,
    result: called === 'audit' ? ('warn' as const) : ('fail' as const),
    source: SOURCE,
    // Policy Reporter takes results that differ in their properties alone for one.
    message: `pod ${pod}: ${message}; to cure it, ${cure}`,
    ...(regulation === '' ? {} : { category: regulation }),
    properties: { kind, pod, ...(called === 'audit' && because?.name !== name ? { remedy: 'report' } : done) },
  }));
}

/** What holds for all of them is stated once, and so is what an exception kept from being asked. */
function holding(judged: readonly Judged[]): PolicyReport['results'] {
  const seen = new Map<string, PolicyReport['results'][number]>();
  const see = (result: Result, { kind, name, rule }: { kind: string; name: string; rule: string }, message: string) =>
    seen.set(`${kind}/${name}/${rule}`, { policy: name, rule, result, source: SOURCE, message, properties: { kind } });
  const verdicts = judged.map(({ judgement }) => judgement.verdict);
  for (const one of verdicts.flatMap(({ evaluated }) => evaluated)) if (one.outcome === 'pass' && one.name !== '') see('pass', one, 'it holds');
  for (const { name, kind, policy, rule, approvers, expiresAt } of verdicts.flatMap(({ exceptions = [] }) => exceptions))
    see('skip', { kind, name: policy, rule }, `excepted by PolicyException ${name}, approved by ${approvers.join(', ')}, until ${expiresAt}`);
  for (const { kind, name, rule } of verdicts.flatMap(({ violations }) => violations)) seen.delete(`${kind}/${name}/${rule}`);
  return [...seen.values()];
}

function warnings({ pod, judgement }: Judged): PolicyReport['results'] {
  return judgement.verdict.obligations.map(({ type, rule }) => ({
    policy: rule,
    rule: type,
    result: 'warn' as const,
    source: SOURCE,
    message: `Yellow: the flow is allowed under obligation ${type}, and closed if that is not kept or nothing enforces it; the annotation ${LIGHTS_ANNOTATION} of the namespace's NetworkPolicies says which flows are open`,
    properties: { kind: 'TrafficRule', pod },
  }));
}

const opening = (policy: string): PolicyReport['results'][number] => ({
  policy,
  rule: 'egress',
  result: 'warn',
  source: SOURCE,
  message: policy === UNSEEN
    ? 'a NetworkPolicy of the namespace is too large or cannot be read, and may open what the traffic light closes; the operator\'s log says which'
    : `NetworkPolicy ${policy} lets pods send where its egress rules say, whatever the traffic light says; unless that is meant, take these rules out`,
  properties: { kind: 'NetworkPolicy' },
});

/** `openers`: others' NetworkPolicies that add to the flows of any of its pods. */
export function policyReport(subject: Subject, judged: readonly Judged[], openers: readonly string[] = []): PolicyReport {
  const { namespace, name, kind, uid, apiVersion } = subject;
  const all = [...judged.flatMap(failures), ...openers.map(opening), ...judged.flatMap(warnings), ...holding(judged)];
  const count = (result: Result) => all.filter((one) => one.result === result).length;
  return {
    apiVersion: 'wgpolicyk8s.io/v1alpha2',
    kind: 'PolicyReport',
    metadata: {
      name: reportName(subject),
      namespace,
      labels: MANAGED,
      ownerReferences: subject.owners ?? [{ apiVersion, kind, name, uid }],
    },
    scope: { apiVersion, kind, namespace, name, uid },
    summary: { pass: count('pass'), fail: count('fail'), warn: count('warn'), error: count('error'), skip: count('skip') },
    results: all.slice(0, MAX_RESULTS),
  };
}

/** Failures and warnings get this time, ms since the epoch. The others have none, so that a new leader writes nothing to etcd where all is well. */
export function dated(report: PolicyReport, time: number): PolicyReport {
  const timestamp = { seconds: Math.floor(time / 1_000), nanos: 0 };
  return { ...report, results: report.results.map((one) => (one.result === 'fail' || one.result === 'warn' ? { ...one, timestamp } : one)) };
}
