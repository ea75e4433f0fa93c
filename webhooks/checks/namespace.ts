// Namespaces: one that is enforced cannot be relabelled out of enforcement, nor out of what policies, rules and agreements say of it.
import { LABELS } from '../../api/labels.js';
import { enforcingCluster } from '../../policy/enforcingCluster.js';
import { MOST_LABELS } from '../../policy/expressionVariables.js';
import { changedLabels, lawsEscaped } from '../../policy/namespaceLaws.js';
import type { PolicySet, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import { factsOf, type Check, type Warn } from './check.js';
import { holdsNobodyUp } from './enforcement.js';
import { operatorElsewhere } from './operatorsWork.js';
import { recordedLabels } from './outside.js';

interface Labelled {
  metadata?: { uid?: string; labels?: Record<string, string> };
}
interface State {
  labels: Record<string, string>;
  /** EncCluster that enforces it. */
  by: string | null;
}

function stateOf(set: PolicySet, name: string, object: Labelled | null): State {
  const labels = object?.metadata?.labels ?? {};
  return { labels, by: object === null ? null : enforcingCluster(set, { name, labels }) };
}

const leavesEnforcement = (name: string, cluster: string): Violation =>
  guard(
    'NamespaceLeavesEnforcement',
    `the labels would take namespace ${name} out of the enforcement of EncCluster ${cluster}`,
    'keep the labels that its enforcedNamespaceSelector selects, also in the namespace\'s manifest; delete the namespace to end enforcement',
  );

const escapes = (name: string, laws: readonly string[]): Violation =>
  guard('NamespaceLeavesPolicy', `the labels would take namespace ${name} out of ${laws.join(', ')}`, 'keep the labels that these select by; or change them, or make another namespace');

function guardsOf(set: PolicySet, name: string, before: State, after: State): Violation[] {
  if (before.by === null) return [];
  const laws = lawsEscaped(set, before.labels, after.labels);
  return [...(before.by === after.by ? [] : [leavesEnforcement(name, before.by)]), ...(laws.length === 0 ? [] : [escapes(name, laws)])];
}

/** The operator puts back what was changed past admission, be it from one party to another. RBAC cannot say that this is all it may do. */
function operatorsGuards(set: PolicySet, name: string, before: State, after: State): Violation[] {
  if (before.by !== null && before.by !== after.by) return [leavesEnforcement(name, before.by)];
  const bringsUnder = before.by !== after.by || lawsEscaped(set, after.labels, before.labels).length > 0;
  if (bringsUnder && changedLabels(set, before.labels, after.labels).others.length === 0) return [];
  return [operatorElsewhere(`the operator's account changes labels of namespace ${name} that bring it under nothing`)];
}

/** Every verdict on its pods records them all. One that has too many can get rid of them. */
function labelGuards(name: string, before: State, after: State): Violation[] {
  const count = Object.keys(after.labels).length;
  if (after.by === null || count <= Math.max(MOST_LABELS, before.by === null ? 0 : Object.keys(before.labels).length)) return [];
  return [guard('TooLarge', `namespace ${name} would have ${count} labels; at most ${MOST_LABELS} of one that is enforced are recorded`, 'give it fewer')];
}

const othersGuards = (set: PolicySet, name: string, before: State, after: State): Violation[] => [...guardsOf(set, name, before, after), ...labelGuards(name, before, after)];

/** What anybody but the operator is refused. Pure. */
export const relabellingGuards = (set: PolicySet, name: string, oldObject: Labelled, object: Labelled): Violation[] =>
  othersGuards(set, name, stateOf(set, name, oldObject), stateOf(set, name, object));

/** Its pods are never asked about, so that they wait for nobody. */
export const hostNamespace = (names: string): Violation =>
  guard('HostNamespace', `pods of ${names} are let in without a verdict (--host-namespaces), and would be removed for want of one`, 'enforce other namespaces; or take it off that list first');

/** Concerned when enforcement begins, ends or changes hands, of which only its beginning is allowed; and while it lasts, when something would not speak of the namespace any more. */
export const checkNamespace: Check = async (request, context) => {
  const set = context.client.policySet();
  const name = request.name || request.object?.metadata?.name || '';
  const [before, after] = [stateOf(set, name, request.oldObject), stateOf(set, name, request.object)];
  const guards = request.user === context.operatorUser ? operatorsGuards(set, name, before, after) : othersGuards(set, name, before, after);
  if (before.by === after.by && guards.length === 0) return null;
  if (after.by !== null && holdsNobodyUp(name, context)) guards.push(hostNamespace(name));
  return factsOf(request, context, {
    namespace: { name, labels: recordedLabels(after.labels, context) },
    object: { kind: 'Namespace', namespace: '', name, uid: request.object?.metadata?.uid ?? '', specHash: '' },
    guards,
  });
};

const MOST_NAMED = 5;

/** Whoever labels a namespace may not know that this stops what runs there, and cannot be undone; nor what it leaves open. */
export const enforcementBegins = (names: readonly string[]): string[] => [
  `any pods that already run in namespace ${names.slice(0, MOST_NAMED).join(', ')}${names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : ''} have no verdict, and are removed now; new ones need the labels ${LABELS.dataClassification} and ${LABELS.dataRegion}, or a Workload. Enforcement ends only when the namespace is deleted`,
  'NetworkPolicies that are there already stay, and their egress rules open what the traffic light closes: look at them (docs/enforcement.md#who-may-open-flows)',
];

export const warnOfEnforcement: Warn = ({ name, object, oldObject }, { client }) => {
  const set = client.policySet();
  return oldObject !== null && stateOf(set, name, oldObject).by === null && stateOf(set, name, object).by !== null ? enforcementBegins([name]) : [];
};
