// The compliance pipeline: court → BISO → traffic light → verdict; a pure function of the policy set and the recorded facts (the plan: ComplianceEnforcementPipeline).
import { evaluateBiso, type BisoFinding } from './biso/evaluateBiso.js';
import { compilePolicySet, type CompiledPolicySet } from './compiledPolicySet.js';
import { checkAgreements, type LegalFinding } from './court/checkAgreements.js';
import { allowMessage, describeViolation, refusalMessage } from './message.js';
import { narrow } from './regions.js';
import { exceptingFor, NO_EXCEPTIONS, type Excepting } from './exceptions.js';
import type { Bounds } from './expressionVariables.js';
import { endsOfPod, type FlowEnds, type Question } from './question.js';
import { decideFlow, SEVERITY, type FlowFinding } from './trafficLight/decideFlow.js';
import { protocolOf, type AdmissionFacts, type DataFacts, type FlowDecision, type Light, type LiveFacts, type NodeFacts, type PolicySet, type RuleEvaluation, type Verdict, type Violation } from './types.js';

const worst = (flows: readonly FlowDecision[]): Light => SEVERITY[Math.max(0, ...flows.map(({ light }) => SEVERITY.indexOf(light)))]!;

interface Findings {
  legal: Verdict['legal'];
  violations: Violation[];
  flows: FlowDecision[];
  evaluated: RuleEvaluation[];
  allowedRegions: string[] | null;
  narrowing: BisoFinding['narrowing'];
  /** Those that the agreements cover. */
  agreedRegions: string[] | null;
}

/** Where the data goes: every declared destination, and every region the pod pins itself to. */
function destinationsOf(facts: AdmissionFacts, data: DataFacts): string[] {
  return [...new Set([...data.destinationRegions, ...(facts.pod?.pinnedRegions ?? [])])].toSorted();
}

/** Of a pod, as it is judged on a node of that region. */
export const pinnedTo = (region: string, facts: AdmissionFacts): AdmissionFacts => ({ ...facts, pod: { ...facts.pod!, pinnedRegions: [region] } });

/** Verdicts travel in transactions: so many rules and violations are listed one by one, the rest are counted. */
export const MAX_LISTED = 32;
const counted = (outcome: RuleEvaluation['outcome'], count: number, what: string): RuleEvaluation[] =>
  count > 0 ? [{ kind: '', name: '', rule: '', outcome, reason: `${what}: ${count}` }] : [];

/** What was not met comes before what was. */
function listRules(asked: readonly RuleEvaluation[], notMatching: number): RuleEvaluation[] {
  const failed = asked.filter(({ outcome }) => outcome !== 'pass');
  const passed = asked.filter(({ outcome }) => outcome === 'pass');
  const shown = passed.slice(0, Math.max(0, MAX_LISTED - failed.length));
  return [
    ...failed.slice(0, MAX_LISTED),
    ...counted('violation', failed.length - MAX_LISTED, 'more that are not met'),
    ...shown,
    ...counted('pass', passed.length - shown.length, 'more that are met'),
    ...counted('no-match', notMatching, 'rules that do not concern this request'),
  ];
}

const flowEvaluation = ({ flow, outcome }: FlowFinding): RuleEvaluation =>
  ({ kind: 'TrafficRule', name: flow.rule, rule: `${flow.sourceRegion}→${flow.destinationRegion}`, outcome, reason: flow.light });

/** What is known beyond the recorded facts. */
export interface Circumstances {
  /** At placement. */
  node?: NodeFacts;
  /** Of a flow that is no pod's. */
  ends?: FlowEnds;
  /** That the facts are within these, and expressions were paid for accordingly (costOnFacts.ts). */
  bounds?: Bounds | undefined;
  /** It lists every violation, for whoever acts on the gravest or looks for one. Such a verdict is not for the ledger. */
  whole?: true;
  /** As if no break-glass were there. */
  unbroken?: true;
  /** As if the agreements of these names were in force. */
  revived?: readonly string[];
}

function questionOf(policies: CompiledPolicySet, facts: AdmissionFacts, { node, ends, bounds, revived }: Circumstances, excepting: Excepting): { question: Question; court: LegalFinding } {
  const data = facts.data!;
  const agreementRequired = policies.clusters.some(({ name, spec }) => name === facts.cluster && spec.requireAgreement);
  const court = checkAgreements(policies, facts, data, agreementRequired, revived);
  return { court, question: { policies, facts, data, node: node ?? null, ends: ends ?? endsOfPod(facts), excepting, agreements: court.inForce, bounds } };
}

function evaluateData(policies: CompiledPolicySet, facts: AdmissionFacts, circumstances: Circumstances, excepting: Excepting): Findings {
  const data = facts.data!;
  const { question, court } = questionOf(policies, facts, circumstances, excepting);
  const biso = evaluateBiso(question);
  const flows = destinationsOf(facts, data).map((destination) => decideFlow(question, destination));
  const byRule = flows.filter(({ flow }) => flow.rule !== '');
  const decidingRules = new Set(byRule.map(({ flow }) => flow.rule)).size;
  const notMatching = policies.bisoRuleCount - biso.evaluated.length + policies.trafficRuleCount - decidingRules;
  return {
    legal: court.legal,
    violations: [...court.violations, ...biso.violations, ...flows.flatMap(({ violation }) => violation ?? [])],
    flows: flows.map(({ flow }) => flow),
    evaluated: listRules([...biso.evaluated, ...byRule.map(flowEvaluation)], notMatching),
    allowedRegions: court.regions === null ? biso.allowedRegions : narrow(biso.allowedRegions, court.regions),
    narrowing: biso.narrowing,
    agreedRegions: court.regions,
  };
}

const NOTHING_ASKED: Findings = { legal: { compliant: true, agreements: [], reason: 'no data is concerned' }, violations: [], flows: [], evaluated: [], allowedRegions: null, narrowing: [], agreedRegions: null };

/** Required regions and agreements that have none in common leave no place at all, which is a refusal rather than a pod that waits for ever. */
function nowhere(set: PolicySet, { allowedRegions, evaluated, legal, narrowing, agreedRegions }: Findings): Violation[] {
  if (allowedRegions?.length !== 0) return [];
  const [message, cure] = ['the policies and agreements that apply leave no region to run in', 'change one of them, or the data\'s class or region'];
  const by = (names: readonly string[], detail: string): Violation[] =>
    [{ kind: 'BisoPolicy', name: [...new Set(names)].join(', '), rule: '', clause: '', regulation: '', message: `${message}${detail}`, cure, action: 'reject_workload' }];
  // Until version 2 it named all that were asked, whether or not they speak of regions.
  if (protocolOf(set) < 2) return by([...evaluated.filter(({ kind }) => kind === 'BisoPolicy').map(({ name }) => name), ...legal.agreements], '');
  const demands = narrowing.map(({ policy, rule }) => `${policy.name}/${rule.name} demands ${rule.requirement.regions!.join(' or ')}`);
  const agreed = agreedRegions === null ? [] : [`the agreements cover ${agreedRegions.join(' and ') || 'none'}`];
  return by([...narrowing.map(({ policy }) => policy.name), ...(agreedRegions === null ? [] : legal.agreements)], `: ${[...demands, ...agreed].join(', ')}`);
}

function verdictOf(set: PolicySet, facts: AdmissionFacts, findings: Findings, { whole }: Circumstances): Verdict {
  const all = [...facts.guards, ...findings.violations, ...nowhere(set, findings)];
  const refusing = all.filter(({ action }) => action !== 'audit');
  const audited = all.filter(({ action }) => action === 'audit');
  // Whoever asks names the agreements, and could fill the list with some that there are not.
  const agreementsLast = audited.toSorted((a, b) => Number(a.kind === 'Agreement') - Number(b.kind === 'Agreement'));
  const decision = refusing.length > 0 ? 'refuse' : 'allow';
  const light = decision === 'refuse' ? 'Red' : worst(findings.flows);
  const obligations = decision === 'refuse' ? [] : findings.flows.flatMap((flow) => flow.obligations);
  const { legal, flows, evaluated, allowedRegions } = findings;
  return {
    decision,
    light,
    policyHeight: set.policyHeight,
    ...(protocolOf(set) >= 2 ? { protocol: 2 } : {}),
    legal,
    // Until version 2, what refuses could be missing in the list, behind what is only warned of, and nobody saw what to do about a running pod.
    violations: (protocolOf(set) >= 2 ? [...refusing, ...agreementsLast] : all).slice(0, whole ? undefined : MAX_LISTED),
    warnings: [
      ...audited.slice(0, MAX_LISTED).map((violation) => `audit: ${describeViolation(violation)}`),
      ...obligations.map(({ type, parameters, rule }) => `Yellow, rule ${rule}: ${type} ${Object.entries(parameters).map(([key, value]) => `${key}=${value}`).join(' ')}`.trim()),
    ],
    flows,
    obligations,
    evaluated,
    allowedRegions,
    message: decision === 'refuse' ? refusalMessage(facts, refusing) : allowMessage(facts, { light, obligations, allowedRegions }),
  };
}

/** With exceptions, and what it would be without them, when any was made. */
function withExceptions(verdict: Verdict, excepting: Excepting, without: () => Verdict): Verdict {
  const exceptions = excepting.applied();
  if (exceptions.length === 0) return verdict;
  const { decision, light, allowedRegions, message } = without();
  const warnings = exceptions.map(({ name, policy, rule, approvers, expiresAt, breakGlass }) => `${breakGlass ? 'BREAK-GLASS: ' : ''}excepted from ${policy}${rule ? `/${rule}` : ''} by PolicyException ${name}, approved by ${approvers.join(', ')}, until ${expiresAt}`);
  return { ...verdict, warnings: [...verdict.warnings, ...warnings], exceptions, without: { decision, light, allowedRegions, message } };
}

/** For the traffic light alone, of what leaves a pod. `facts` have data; `live`: what differs from a pod at rest. */
export function askedOfSent(set: PolicySet, facts: AdmissionFacts, live?: Partial<LiveFacts>): Question {
  const policies = compilePolicySet(set);
  return { ...questionOf(policies, facts, { ends: endsOfPod(facts, live) }, exceptingFor(policies, facts)).question, isSent: true };
}

/** For a flow of a pod's data to this region, whether or not the pod says that it sends any there. */
export const lightTowards = (set: PolicySet, facts: AdmissionFacts, destination: string, live?: Partial<LiveFacts>): FlowFinding => decideFlow(askedOfSent(set, facts, live), destination);

export function evaluate(set: PolicySet, facts: AdmissionFacts, circumstances: Circumstances = {}): Verdict {
  if (facts.data === null || facts.cluster === null) return verdictOf(set, facts, NOTHING_ASKED, circumstances);
  const policies = compilePolicySet(set);
  const judge = (excepting: Excepting) => verdictOf(set, facts, evaluateData(policies, facts, circumstances, excepting), circumstances);
  const { clusters, agreements, exceptions } = policies;
  const excepting = exceptingFor({ clusters, agreements, exceptions: circumstances.unbroken ? exceptions.filter(({ spec }) => !spec.breakGlass) : exceptions }, facts);
  return withExceptions(judge(excepting), excepting, () => judge(NO_EXCEPTIONS));
}
