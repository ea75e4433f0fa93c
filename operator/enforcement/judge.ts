// What policy says of a pod that runs, where it runs, at this moment; and what that calls for (agreement 7.2; the plan: continuous evaluation). Pure.
import { isDeepStrictEqual } from 'node:util';
import { PLACES } from '../../api/labels.js';
import { compilePolicySet } from '../../policy/compiledPolicySet.js';
import { isOfParty, isToBegin } from '../../policy/court/checkAgreements.js';
import { evaluate, MAX_LISTED, pinnedTo, type Circumstances } from '../../policy/evaluate.js';
import { attestationDemand } from '../../policy/placement/attested.js';
import type { AdmissionFacts, LedgerNode, NodeFacts, PolicySet, Verdict, Violation } from '../../policy/types.js';
import { withLabels } from './podLabels.js';
import { withAttestation } from './withAttestation.js';

/** From nothing to the gravest: `report` shows it only, `migrate` places again, `cut` ends its connections, `stop` removes it. */
export type Remedy = 'none' | 'report' | 'migrate' | 'cut' | 'stop';
const GRAVITY: readonly Remedy[] = ['none', 'report', 'migrate', 'cut', 'stop'];
const graver = (a: Remedy, b: Remedy): Remedy => (GRAVITY.indexOf(a) >= GRAVITY.indexOf(b) ? a : b);

export interface Judgement {
  verdict: Verdict;
  remedy: Remedy;
  /** The violation that calls for it; absent with 'none'. */
  because?: Violation;
}

export interface RunningPod {
  /** As it was admitted, with the labels its namespace has now. */
  facts: AdmissionFacts;
  /** Of its node's commitment; undefined when the node has none any more. */
  region: string | undefined;
  /** Its node, where a rule or the EncCluster may ask for more of it than the region. */
  node?: (NodeFacts & Pick<LedgerNode, 'attested'>) | undefined;
  /** ms since the epoch */
  time: number;
  /** That it has now; as it was admitted when absent. */
  labels?: Readonly<Record<string, string>>;
  /** Policies that a break-glass opened for its placement: it has never met them, and does not outlive the emergency. */
  openedByGlass?: readonly string[];
}

/** Also with the rule 'exists': it has ended, and somebody deleted it since. */
const isNotInForce = ({ kind, rule }: Violation): boolean => kind === 'Agreement' && rule !== 'scope';
const isRefusing = ({ action }: Violation): boolean => action !== 'audit';

/** Of one that is not in force. */
function stateOf(agreement: PolicySet['agreements'][number] | undefined, time: number): string {
  if (agreement?.state !== 'InForce') return (agreement?.state ?? 'terminated').toLowerCase();
  return isToBegin(agreement, time) ? 'not_in_force' : 'expired';
}

/** What an agreement's own rules call for when it is no longer in force. Where they say nothing, or others have taken its name, the pod goes to where another agreement covers it, or is cut off. */
function agreementRemedy(set: PolicySet, { name }: Violation, { facts, time }: RunningPod, movable: boolean): Remedy {
  const agreement = set.agreements.find((one) => one.name === name && isOfParty(one, facts));
  const state = stateOf(agreement, time);
  const rules = agreement?.spec.enforcementRules ?? [];
  const rule = rules.find(({ violation }) => violation === `agreement_${state}`) ?? rules.find(({ violation }) => violation === 'agreement_not_in_force');
  if (rule?.action === 'notify') return 'report';
  if (rule?.action === 'terminate') return 'stop';
  return movable && !rule ? 'migrate' : 'cut';
}

/** Of an expression that cannot be evaluated, as on a label that its node has lost, a verdict only says that it refuses. */
function actionOf({ policies }: PolicySet, { kind, name, action }: Violation): Violation['action'] {
  const own = kind === 'BisoPolicy' && action === 'reject_workload' ? policies.find((policy) => policy.name === name)?.spec.violationAction : undefined;
  return own === undefined || own === 'audit' ? action : own;
}

function remedyOf(set: PolicySet, violation: Violation, running: RunningPod, movable: boolean): Remedy {
  if (isNotInForce(violation)) return agreementRemedy(set, violation, running, movable);
  const action = actionOf(set, violation);
  if (action === 'terminate_connection') return 'cut';
  // Another node cures what no other place would refuse; what the data's own destinations violate, only ending the flow does.
  if (action === 'migrate_workload' || violation.kind === 'TrafficRule' || violation.kind === 'Agreement' || running.openedByGlass?.includes(violation.name)) return movable ? 'migrate' : 'cut';
  return 'report';
}

/** By the labels it was admitted with and by those it has: none that somebody gives it later takes it out of a policy, and one may bring it under another. */
export function judge(set: PolicySet, running: RunningPod): Judgement {
  const { facts, labels } = running;
  const admitted = judgeAs(set, running);
  if (labels === undefined || isDeepStrictEqual(labels, facts.pod!.labels)) return admitted;
  const now = judgeAs(set, { ...running, facts: withLabels(facts, labels) });
  return graver(now.remedy, admitted.remedy) === now.remedy ? withViolations(now, admitted) : withViolations(admitted, now);
}

/** What is only reported would else be hidden by a label. */
function withViolations(judgement: Judgement, { verdict: other }: Judgement): Judgement {
  const { violations } = judgement.verdict;
  const more = other.violations.filter(({ kind, name, rule }) => !violations.some((one) => one.kind === kind && one.name === name && one.rule === rule));
  return { ...judgement, verdict: { ...judgement.verdict, violations: [...violations, ...more].slice(0, MAX_LISTED) } };
}

/** Whether another pod like it would be admitted, and allowed in some region. */
function isMovable(set: PolicySet, facts: AdmissionFacts): boolean {
  const isAllowed = (asked: AdmissionFacts) => evaluate(set, asked).decision === 'allow';
  return isAllowed(facts) && (facts.pod!.pinnedRegions ?? PLACES).some((region) => isAllowed(pinnedTo(region, facts)));
}

/** How many violations would refuse the pod if these agreements were in force. */
type RefusingWith = (agreements: readonly string[]) => number;

/** Of ended agreements beside one that covers the data, those that a policy needs: alone, or together with the others. */
function neededOf(ended: readonly string[], refusing: number, refusingWith: RefusingWith): string[] {
  if (ended.length <= 1) return ended.filter((name) => refusingWith([name]) < refusing);
  const withAll = refusingWith(ended);
  return ended.filter((name) => refusingWith([name]) < refusing || (withAll < refusing && refusingWith(ended.filter((other) => other !== name)) > withAll));
}

function asksOfAgreements(set: PolicySet, facts: AdmissionFacts, { kind, name, rule }: Violation): boolean {
  if (kind !== 'BisoPolicy') return false;
  const { expression } = compilePolicySet(set).bisoRulesFor(facts, facts.data!).find((one) => one.policy.name === name && one.rule.name === rule) ?? {};
  return expression?.ok === true && expression.expression.readsAgreements;
}

/** Those that say what becomes of the pod: also an ended agreement that a policy needs, or else one that is not on the ledger and may have been deleted; not a successor that is yet to begin. */
function deciding(set: PolicySet, violations: readonly Violation[], facts: AdmissionFacts, refusingWith: RefusingWith): Violation[] {
  const refusing = violations.filter(isRefusing);
  const isEarly = (one: Violation) => isNotInForce(one) && set.agreements.some((agreement) => agreement.name === one.name && isToBegin(agreement, facts.time));
  const ended = violations.filter((one) => isNotInForce(one) && !isEarly(one));
  const warned = ended.filter((one) => !isRefusing(one));
  const names = neededOf(warned.filter(({ rule }) => rule !== 'exists').map(({ name }) => name), refusing.length, refusingWith);
  const isGoneNeeded = () => names.length === 0 && refusing.some((one) => asksOfAgreements(set, facts, one));
  const needed = warned.filter(({ name, rule }) => (rule === 'exists' ? isGoneNeeded() : names.includes(name)));
  return [...refusing.filter((one) => ended.length === 0 || !isEarly(one)), ...needed.map((one): Violation => ({ ...one, action: 'reject_workload' }))];
}

/** By all its violations, however many: enough that are only reported must not hide one that cuts it off. */
function judgeAs(set: PolicySet, running: RunningPod): Judgement {
  const { facts, region, node, time } = running;
  const now = { ...facts, time };
  const verdictIf = (circumstances: Pick<Circumstances, 'revived'>): Verdict => {
    const ofRules = evaluate(set, region === undefined ? now : pinnedTo(region, now), { ...circumstances, whole: true, ...(node ? { node } : {}) });
    return node ? withAttestation(ofRules, set, now, node) : ofRules;
  };
  const whole = verdictIf({});
  const verdict = { ...whole, violations: whole.violations.slice(0, MAX_LISTED) };
  if (verdict.decision === 'allow') return { verdict, remedy: 'none' };
  const movable = isMovable(set, now);
  return deciding(set, whole.violations, now, (revived) => verdictIf({ revived }).violations.filter(isRefusing).length).reduce<Judgement>(
    (gravest, violation) => {
      const remedy = remedyOf(set, violation, running, movable);
      return gravest.because === undefined || graver(remedy, gravest.remedy) !== gravest.remedy ? { verdict, remedy, because: violation } : gravest;
    },
    { verdict, remedy: 'report' },
  );
}

/** Whether its node's record, and not only its region, bears on a pod's judgement. */
export const asksForNode = (set: PolicySet, facts: AdmissionFacts): boolean => compilePolicySet(set).asksForNode(facts.data!) || attestationDemand(set, facts) !== undefined;
