// The traffic light: Green, Yellow or Red for one flow of data, by the first TrafficRule in precedence that matches (the plan's TrafficLightDecision).
import type { FlowEnd, LabelSelector, TrafficRuleSpec } from '../../api/index.js';
import { CLASSIFICATIONS } from '../../api/labels.js';
import type { CompiledTrafficRule } from '../compiledPolicySet.js';
import { selects } from '../labelSelector.js';
import type { Question } from '../question.js';
import { expandRegion } from '../regions.js';
import { FLOW_OPERATION, protocolOf, type Classification, type FlowDecision, type Light, type LiveFacts, type Obligation, type Violation } from '../types.js';
import { violationOf } from '../violation.js';
import { conditionsHold, type Matching } from './flowConditions.js';

const isEmpty = (selector: LabelSelector | undefined) => Object.keys(selector?.matchLabels ?? {}).length === 0 && (selector?.matchExpressions ?? []).length === 0;

/** An end that is known by its region only is not matched by a rule that selects some pods or namespaces there. */
function otherEndMatches(end: FlowEnd, { ends: { other } }: Question): boolean {
  if (!other) return isEmpty(end.podSelector) && isEmpty(end.namespaceSelector);
  return selects(end.podSelector, other.labels) && selects(end.namespaceSelector, other.namespaceLabels);
}

interface Pair {
  source: string;
  destination: string;
  clearance: Classification;
}

/** The parts of a rule that the index has not decided. */
function match(compiled: CompiledTrafficRule, question: Question, { source, destination, clearance }: Pair): Matching {
  const { spec } = compiled.rule;
  const { pod, namespace } = question.facts;
  const ends = selects(spec.source.podSelector, pod?.labels ?? {}) && selects(spec.source.namespaceSelector, namespace.labels) && otherEndMatches(spec.destination, question);
  if (!ends) return { matches: false };
  return conditionsHold(compiled, question, { sourceRegion: source, destinationRegion: destination, destinationClassification: clearance });
}

export interface FlowFinding {
  flow: FlowDecision;
  /** 'error' when the deciding rule could not be evaluated, which is Red. */
  outcome: 'pass' | 'violation' | 'error';
  violation: Violation | null;
}

const DEFAULT_CLAUSE = { text: 'Where no rule permits it, Confidential and Restricted data stays in its region.' };
const CLEARANCE_CLAUSE = { text: 'Where no rule permits it, data stays with those who are cleared for its class.' };
const below = (clearance: Classification | null, classification: Classification) =>
  clearance !== null && CLASSIFICATIONS.indexOf(clearance) < CLASSIFICATIONS.indexOf(classification);

function red({ source, destination }: Pair, reason: string, clause: { text: string }, cure: string): FlowFinding {
  const violation = violationOf({ kind: 'TrafficRule', name: 'default', rule: '', message: reason, action: 'reject_workload' }, clause, cure);
  return { flow: { sourceRegion: source, destinationRegion: destination, rule: '', obligations: [], light: 'Red', reason }, outcome: 'violation', violation };
}

/**
 * Where no rule speaks: to and from an end not cleared for the class Red; else within a region Green; across regions Public and Internal
 * Green, Confidential and Restricted Red.
 */
function byDefault({ data: { classification }, ends: { sourceClearance, destinationClearance } }: Question, pair: Pair, nearly: string): FlowFinding {
  const { source, destination } = pair;
  const uncleared = below(destinationClearance, classification) ? `to an end in ${destination} that is cleared for ${destinationClearance}` : below(sourceClearance, classification) ? `from an end in ${source} that is cleared for ${sourceClearance}` : undefined;
  if (uncleared !== undefined)
    return red(pair, `no TrafficRule permits ${classification} data ${uncleared} only`, CLEARANCE_CLAUSE, `${nearly}send it to an end that is cleared for its class, or apply a TrafficRule that permits it`);
  const green = (reason: string): FlowFinding =>
    ({ flow: { sourceRegion: source, destinationRegion: destination, rule: '', obligations: [], light: 'Green', reason }, outcome: 'pass', violation: null });
  if (source === destination) return green(`stays in ${destination}`);
  if (classification === 'Public' || classification === 'Internal') return green(`${classification} data may leave its region unless a rule says otherwise`);
  return red(pair, `no TrafficRule permits ${classification} data to leave ${source} for ${destination}`, DEFAULT_CLAUSE, `${nearly}apply a TrafficRule that permits it, or keep the data in ${source}`);
}

const obligationsOf = (name: string, spec: TrafficRuleSpec): FlowDecision['obligations'] =>
  (spec.light === 'Yellow' ? spec.obligations : []).map(({ type, parameters }) => ({ type, parameters: parameters ?? {}, rule: name }));

function expiredAt(obligations: FlowDecision['obligations'], time: number): string | undefined {
  const at = obligations.find(({ type }) => type === 'expire')?.parameters.at;
  return at !== undefined && Date.parse(at) <= time ? at : undefined;
}

/** Since protocol version 2, one that has expired permits no more than a Red one. */
const permits = ({ policies, facts }: Question, { name, spec }: CompiledTrafficRule['rule']): boolean =>
  spec.light !== 'Red' && (protocolOf(policies.set) < 2 || expiredAt(obligationsOf(name, spec), facts.time) === undefined);

/** What a pod sends is held back by its NetworkPolicy. Nothing but the answer ends a flow that is no pod's, or keeps the pod itself from going abroad; since protocol version 2. */
function unkept({ policies, facts, isSent }: Question, { source, destination }: Pair, obligations: FlowDecision['obligations']): string | undefined {
  if (protocolOf(policies.set) < 2) return undefined;
  const runsAbroad = !isSent && facts.operation !== 'CONNECT' && source !== destination && facts.pod?.pinnedRegions?.includes(destination) === true;
  if (facts.operation !== FLOW_OPERATION && !runsAbroad) return undefined;
  const at = expiredAt(obligations, facts.time);
  if (at !== undefined) return `permitted it until ${at}`;
  return runsAbroad && obligations.some(({ type }) => type === 'second-approval') ? `asks for a second approval, which nobody gives for a pod to run in ${destination}` : undefined;
}

/** What was not measured breaks none: whoever asks has yet to begin, and is told what to keep. */
function brokenBy(live: LiveFacts, { type, parameters }: Obligation): string | undefined {
  if (type === 'encrypt') return live.encrypted === false ? 'permits it only if it is encrypted' : undefined;
  const above = type === 'rate-limit' && (['requestsPerSecond', 'bytesPerSecond'] as const).find((rate) => (live[rate] ?? 0) > Number(parameters[rate] ?? Infinity));
  return above ? `permits ${parameters[above]} ${above}, and it has ${live[above]}` : undefined;
}

/** Of a flow that is no pod's; since protocol version 2. */
const measuredAgainst = ({ policies, facts, ends }: Question, obligations: readonly Obligation[]): string | undefined =>
  facts.operation === FLOW_OPERATION && protocolOf(policies.set) >= 2 ? obligations.flatMap((obligation) => brokenBy(ends.live, obligation) ?? [])[0] : undefined;

function decidedBy({ rule: { name, spec } }: CompiledTrafficRule, question: Question, pair: Pair, error: string | undefined): FlowFinding {
  const [{ data }, { source, destination }] = [question, pair];
  const failed = error !== undefined;
  const obligations = obligationsOf(name, spec);
  const ended = failed ? `cannot be evaluated: ${error}` : unkept(question, pair, obligations);
  const closed = ended ?? measuredAgainst(question, obligations);
  const [light, reason] = closed === undefined ? [spec.light, `rule ${name}`] : ['Red' as const, `rule ${name} ${closed}`];
  const flow: FlowDecision = { sourceRegion: source, destinationRegion: destination, light, rule: name, reason, obligations: closed === undefined ? obligations : [] };
  if (light !== 'Red') return { flow, outcome: 'pass', violation: null };
  const message = `the flow ${source} → ${destination} of ${data.classification} data is Red: ${reason}`;
  const violation = violationOf({ kind: 'TrafficRule', name, rule: '', message, action: 'reject_workload' }, spec.clause, closed === ended ? 'keep the data out of that region' : 'keep to that, and ask again');
  return { flow, outcome: failed ? 'error' : 'violation', violation };
}

/** From the mildest to the worst. */
export const SEVERITY: readonly Light[] = ['Green', 'Yellow', 'Red'];
const severity = ({ flow }: FlowFinding) => SEVERITY.indexOf(flow.light);

/** The first of the worst decides, and what Yellow ones oblige to adds up. */
export function strictestOf(findings: readonly FlowFinding[]): FlowFinding {
  const worst = findings.reduce((a, b) => (severity(b) > severity(a) ? b : a));
  if (findings.length === 1) return worst;
  const obligations = worst.flow.light === 'Yellow' ? findings.flatMap(({ flow }) => flow.obligations) : [];
  const once = obligations.filter(({ rule, type }, index) => obligations.findIndex((other) => other.rule === rule && other.type === type) === index);
  return { ...worst, flow: { ...worst.flow, obligations: once } };
}

/** How the cure of a default begins if this rule would have permitted the flow; since protocol version 2. */
const nearlyBy = ({ policies }: Question, { name, spec }: CompiledTrafficRule['rule'], { unmet }: Matching): string =>
  unmet !== undefined && spec.light !== 'Red' && protocolOf(policies.set) >= 2 ? `meet the ${unmet} of TrafficRule ${name}, ` : '';

function decidePair(question: Question, pair: Pair): FlowFinding {
  const { policies, facts, data, ends, excepting } = question;
  const found: FlowFinding[] = [];
  let nearly = '';
  for (const compiled of policies.trafficRulesFor(facts, data, { end: ends.other, ...pair })) {
    const matching = match(compiled, question, pair);
    nearly ||= nearlyBy(question, compiled.rule, matching);
    if (!matching.matches) continue;
    const { name, spec } = compiled.rule;
    if (excepting.from({ kind: 'TrafficRule', name, rule: '', approval: spec.exceptionApproval, permits: permits(question, compiled.rule) })) continue;
    found.push(decidedBy(compiled, question, pair, matching.error));
    if (!matching.isUnproven) return strictestOf(found);
  }
  const finding = byDefault(question, pair, nearly);
  const opened = finding.flow.light === 'Red' && excepting.from({ kind: 'TrafficRule', name: 'default', rule: '', approval: undefined });
  return strictestOf([...found, opened ? { flow: { ...finding.flow, light: 'Green', reason: `excepted by PolicyException ${opened.name}` }, outcome: 'pass', violation: null } : finding]);
}

/** Data of or for Global flows between all the regions. */
export function decidePairs(question: Question, destination: string): FlowFinding[] {
  const { data, ends } = question;
  const clearance = ends.destinationClearance ?? data.classification;
  return expandRegion(data.sourceRegion).flatMap((source) => expandRegion(destination).map((to) => decidePair(question, { source, destination: to, clearance })));
}

/** The strictest of those flows decides. */
export function decideFlow(question: Question, destination: string): FlowFinding {
  const { data } = question;
  const pairs = decidePairs(question, destination);
  const worst = strictestOf(pairs);
  if (pairs.length === 1) return worst;
  const { sourceRegion, destinationRegion, reason } = worst.flow;
  return { ...worst, flow: { ...worst.flow, sourceRegion: data.sourceRegion, destinationRegion: destination, reason: `${reason} (${sourceRegion} → ${destinationRegion})` } };
}
