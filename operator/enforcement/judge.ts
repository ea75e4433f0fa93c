// What policy says of a pod that runs, where it runs, at this moment; and what that calls for (agreement 7.2; the plan: continuous evaluation). Pure.
import { isDeepStrictEqual } from 'node:util';
import { isOfParty } from '../../policy/court/checkAgreements.js';
import { evaluate } from '../../policy/evaluate.js';
import type { AdmissionFacts, NodeFacts, PolicySet, Verdict, Violation } from '../../policy/types.js';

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
  /** Its node, where a rule may ask for more of it than the region. */
  node?: NodeFacts | undefined;
  /** ms since the epoch */
  time: number;
  /** That it has now; as it was admitted when absent. */
  labels?: Readonly<Record<string, string>>;
  /** Policies that a break-glass opened for its placement: it has never met them, and does not outlive the emergency. */
  openedByGlass?: readonly string[];
}

/** What an agreement's own rules call for when it is no longer in force; cutting its connections where they say nothing, or others have taken its name. */
function agreementRemedy(set: PolicySet, { name }: Violation, facts: AdmissionFacts): Remedy {
  const agreement = set.agreements.find((one) => one.name === name && isOfParty(one, facts));
  const state = agreement?.state === 'InForce' ? 'expired' : (agreement?.state ?? 'terminated').toLowerCase();
  const rules = agreement?.spec.enforcementRules ?? [];
  const rule = rules.find(({ violation }) => violation === `agreement_${state}`) ?? rules.find(({ violation }) => violation === 'agreement_not_in_force');
  if (rule?.action === 'notify') return 'report';
  return rule?.action === 'terminate' ? 'stop' : 'cut';
}

/** Of an expression that cannot be evaluated, as on a label that its node has lost, a verdict only says that it refuses. */
function actionOf({ policies }: PolicySet, { kind, name, action }: Violation): Violation['action'] {
  const own = kind === 'BisoPolicy' && action === 'reject_workload' ? policies.find((policy) => policy.name === name)?.spec.violationAction : undefined;
  return own === undefined || own === 'audit' ? action : own;
}

function remedyOf(set: PolicySet, violation: Violation, { facts, openedByGlass = [] }: RunningPod, movable: boolean): Remedy {
  if (violation.action === 'audit') return 'none';
  // 'exists': it has ended, and somebody deleted it since.
  const isAgreement = violation.kind === 'Agreement';
  if (isAgreement && violation.rule !== 'scope') return agreementRemedy(set, violation, facts);
  const action = actionOf(set, violation);
  if (action === 'terminate_connection') return 'cut';
  // Another node cures what no other place would refuse; what the data's own destinations violate, only ending the flow does.
  if (action === 'migrate_workload' || violation.kind === 'TrafficRule' || isAgreement || openedByGlass.includes(violation.name)) return movable ? 'migrate' : 'cut';
  return 'report';
}

/** By the labels it was admitted with and by those it has: none that somebody gives it later takes it out of a policy, and one may bring it under another. */
export function judge(set: PolicySet, running: RunningPod): Judgement {
  const { facts, labels } = running;
  const admitted = judgeAs(set, running);
  if (labels === undefined || isDeepStrictEqual(labels, facts.pod!.labels)) return admitted;
  const now = judgeAs(set, { ...running, facts: { ...facts, pod: { ...facts.pod!, labels } } });
  return graver(now.remedy, admitted.remedy) === now.remedy ? now : admitted;
}

function judgeAs(set: PolicySet, running: RunningPod): Judgement {
  const { facts, region, node, time } = running;
  const pod = facts.pod!;
  const now = { ...facts, time };
  const verdict = evaluate(set, { ...now, pod: { ...pod, pinnedRegions: region === undefined ? pod.pinnedRegions : [region] } }, node ? { node } : {});
  if (verdict.decision === 'allow') return { verdict, remedy: 'none' };
  const movable = evaluate(set, now).decision === 'allow';
  const refusing = verdict.violations.filter(({ action }) => action !== 'audit');
  return refusing.reduce<Judgement>(
    (gravest, violation) => {
      const remedy = remedyOf(set, violation, running, movable);
      return gravest.because === undefined || graver(remedy, gravest.remedy) !== gravest.remedy ? { verdict, remedy, because: violation } : gravest;
    },
    { verdict, remedy: 'report' },
  );
}
