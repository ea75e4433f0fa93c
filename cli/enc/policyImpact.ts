// What a changed policy would do to what runs: each pod judged as the operator does, before and after; and where it could send to no more.
import { PLACES } from '../../api/labels.js';
import type { AdmissionRecord, NodeRecord, SchedulingDecision } from '../../chain/types.js';
import type { Pod } from '../../kube/kubeObject.js';
import { decide } from '../../operator/enforcement/decide.js';
import { judge, type Judgement, type Remedy } from '../../operator/enforcement/judge.js';
import { answerTo, type NetworkPolicy } from '../../operator/enforcement/networkPolicies.js';
import { openedBy } from '../../operator/enforcement/openedBy.js';
import { ownLabels, placeLabels, relabelled, withLabels } from '../../operator/enforcement/podLabels.js';
import { isOver } from '../../operator/scheduler/decide.js';
import { describeViolation } from '../../policy/message.js';
import type { AdmissionFacts, Light, PolicySet, Verdict, Violation } from '../../policy/types.js';

export interface Running {
  admission: AdmissionRecord;
  /** Where it was placed; undefined when it still waits. */
  decision?: SchedulingDecision;
  node?: NodeRecord;
  /** This and the following are as the cluster has them now; undefined where that is not known. */
  pod?: Pod | undefined;
  namespaceLabels?: Record<string, string> | undefined;
  /** Of its namespace. */
  networkPolicies?: readonly NetworkPolicy[] | undefined;
}

/** What the operator does to a pod, from nothing to the gravest. */
const ACTIONS = { none: 'none', report: 'reported', migrate: 'moved', cut: 'cut off', stop: 'removed' } as const satisfies Record<Remedy, string>;
type Action = (typeof ACTIONS)[Remedy];
interface Change<T> {
  before: T;
  after: T;
}

export interface Impact extends Change<Light> {
  pod: string;
  workload: string | null;
  node: string | null;
  action: Change<Action>;
  /** Regions to which its flows are open now, declared or not, and would be closed by the network. */
  loses: string[];
  /** It may send anywhere now, and could then reach only placed pods and DNS. */
  losesOutside: boolean;
  /** Rules of audit policies that it would violate, and does not now. */
  audited: string[];
  /** Of the verdict afterwards. */
  message: string;
  /** Time of day from which it is so, HH:MM in UTC; absent when it is so at once. */
  from?: string;
}

export const turnsRed = ({ before, after }: Impact): boolean => after === 'Red' && before !== 'Red';
export const gravityOf = (action: Action): number => Object.values(ACTIONS).indexOf(action);
export const getsGraver = ({ action }: Impact): boolean => gravityOf(action.after) > gravityOf(action.before);
export const byPod = (a: Impact, b: Impact): number => (a.pod < b.pod ? -1 : 1);

/** As it was admitted, in its namespace as that is now. */
function factsOf({ admission: { facts }, namespaceLabels = facts.namespace.labels }: Running): AdmissionFacts {
  return { ...facts, namespace: { name: facts.namespace.name, labels: namespaceLabels } };
}

function judged(set: PolicySet, running: Running, time: number): Judgement {
  const { pod, node, decision } = running;
  const facts = factsOf(running);
  const live = pod && { facts: withLabels(facts, { ...facts.pod!.labels, ...placeLabels(pod) }), labels: ownLabels(pod) };
  return judge(set, { facts, region: node?.region, node, time, openedByGlass: decision?.openedByGlass ?? [], ...live });
}

/** What cannot be moved is cut off, and what cannot be cut off is removed. Decided as if nothing had been done to it yet. */
function actionOn({ pod, decision, networkPolicies = [] }: Running, judgement: Judgement, now: number): Action {
  if (!decision) return ACTIONS.none;
  if (!pod) return ACTIONS[judgement.remedy];
  const untouched = { ...pod, metadata: { ...pod.metadata, labels: ownLabels(pod) } };
  const step = decide({ pod: untouched, judgement, region: undefined, neighbours: [], now, openedBy: openedBy(pod, networkPolicies) });
  return ACTIONS[step.do === 'cut' || step.do === 'stop' ? step.do : judgement.remedy];
}

function newlyAudited(before: Verdict, after: Verdict): string[] {
  const isKnown = ({ name, rule }: Violation) => before.violations.some((one) => one.action === 'audit' && one.name === name && one.rule === rule);
  return after.violations.filter((one) => one.action === 'audit' && !isKnown(one)).map(describeViolation);
}

/** Flows follow these alone. */
function haveSameFlows(before: PolicySet, after: PolicySet): boolean {
  const same = (a: readonly unknown[] = [], b: readonly unknown[] = []) => a.length === b.length && a.every((one) => b.includes(one));
  return same(before.rules, after.rules) && same(before.exceptions, after.exceptions);
}

/** By EncCluster, the obligations that its network is said to enforce; that is in an annotation, not on the ledger. */
export type Networks = ReadonlyMap<string, ReadonlySet<string>>;
const NO_NETWORK: Networks = new Map();

type Lost = Pick<Impact, 'loses' | 'losesOutside'>;
const NOTHING_LOST: Lost = { loses: [], losesOutside: false };

/** Pods of one namespace, class and region share a NetworkPolicy, and are bound by what the strictest of them is. */
const groupOf = ({ admission: { facts: { cluster, namespace, data } } }: Running) => [cluster, namespace.name, data?.classification, data?.sourceRegion].join('/');

function lostFlows(policies: Change<PolicySet>, networks: Change<Networks>, group: readonly Running[], time: number): Lost {
  const asked = group.flatMap((one) => [factsOf(one), ...(one.pod ? [withLabels(factsOf(one), relabelled(one.pod, one.admission.facts.pod!.labels))] : [])]).filter(({ data }) => data !== null);
  const reach = (when: keyof Change<unknown>) => {
    const answers = asked.map((facts) => answerTo(facts, policies[when], { time, elsewhere: networks[when].get(facts.cluster ?? '') ?? new Set() }));
    return { regions: PLACES.filter((_, index) => answers.every(({ flows }) => flows[index]!.open)), anywhere: answers.every(({ anywhere }) => anywhere) };
  };
  const [now, then] = [reach('before'), reach('after')];
  return { loses: now.regions.filter((region) => !then.regions.includes(region)), losesOutside: now.anywhere && !then.anywhere };
}

const ended = ({ decision, pod }: Running) => decision?.state === 'Completed' || decision?.state === 'Failed' || (pod !== undefined && isOver(pod));
const changes = ({ before, after, action, loses, losesOutside, audited }: Impact) => before !== after || action.before !== action.after || losesOutside || loses.length + audited.length > 0;

/** Pods that would change, by name. `now` in ms. */
export function policyImpact(before: PolicySet, after: PolicySet, all: readonly Running[], now: number, networks: Change<Networks> = { before: NO_NETWORK, after: NO_NETWORK }): Impact[] {
  const running = all.filter((one) => !ended(one));
  const losesNothing = haveSameFlows(before, after) && networks.before === networks.after;
  const groups = losesNothing ? [] : [...new Set(running.map(groupOf))];
  const lost = new Map(groups.map((key) => [key, lostFlows({ before, after }, networks, running.filter((one) => groupOf(one) === key), now)]));
  return running
    .map((one): Impact => {
      const { object, workload } = one.admission.facts;
      const [was, becomes] = [judged(before, one, now), judged(after, one, now)];
      return {
        pod: `${object.namespace}/${object.name}`, workload: workload?.name ?? null, node: one.decision?.targetNode ?? null,
        before: was.verdict.light, after: becomes.verdict.light, action: { before: actionOn(one, was, now), after: actionOn(one, becomes, now) },
        ...(lost.get(groupOf(one)) ?? NOTHING_LOST), audited: newlyAudited(was.verdict, becomes.verdict), message: becomes.verdict.message,
      };
    })
    .filter(changes)
    .toSorted(byPod);
}
