// Which policies and rules speak of the same flows as a TrafficRule: warned of, with an example, because precedence then decides.
import type { BisoPolicySpec, LabelSelector, TrafficRuleSpec } from '../api/index.js';
import { CLASSIFICATIONS } from '../api/labels.js';
import { comparePrecedence } from './compiledPolicySet.js';
import { disjointSelectors, selectsWithin } from './contradictions.js';
import { covers } from './covers.js';
import { limited, policySpeaksOf, refusing, REQUESTS, shown, within, type Request } from './exampleRequests.js';
import { compileExpression } from './expression.js';
import { anyRegion, coversRegion, expandRegion } from './regions.js';
import { MINUTES_PER_DAY, minutesOf } from './trafficLight/flowConditions.js';
import { ALL, ofFewValues, pathsOf, selections, type Demand, type Values } from './trials/demands.js';
import { matchedByTrafficRule } from './trials/matched.js';
import { exampleOf, wholeBudget, type Budget } from './trials/trials.js';
import { protocolOf, type Named, type PolicySet } from './types.js';

/** Whether the rule could speak of the request, as far as class, regions and operation tell. */
function ruleSpeaksOf({ source, destination, operationTypes }: TrafficRuleSpec, request: Request): boolean {
  return (
    covers(source.classifications, request.classification) &&
    covers(destination.classifications, request.clearance) &&
    coversRegion(source.regions, request.source) &&
    coversRegion(destination.regions, request.destination) &&
    covers(operationTypes, request.operation)
  );
}

/** Those of pods first. */
const FLOWS: readonly Request[] = [...REQUESTS, ...REQUESTS.flatMap((request) => CLASSIFICATIONS.filter((clearance) => clearance !== request.clearance).map((clearance) => ({ ...request, clearance })))];

/** No minute of the day is in both. */
function disjointWindows(a: Window, b: Window): boolean {
  if (!a || !b) return false;
  const inside = ({ from, to }: NonNullable<Window>, minute: number) => {
    const [begin, end] = [minutesOf(from), minutesOf(to)];
    return begin <= end ? begin <= minute && minute < end : begin <= minute || minute < end;
  };
  return !Array.from({ length: MINUTES_PER_DAY }, (_, minute) => minute).some((minute) => inside(a, minute) && inside(b, minute));
}
type Window = NonNullable<TrafficRuleSpec['conditions']>['timeWindow'];

const opposite = (a: boolean | undefined, b: boolean | undefined) => a !== undefined && b !== undefined && a !== b;

/** Their selectors or conditions let no flow match both. */
function keptApart(a: TrafficRuleSpec, b: TrafficRuleSpec): boolean {
  const [here, there] = [a.conditions ?? {}, b.conditions ?? {}];
  return (
    (['source', 'destination'] as const).some((end) => (['podSelector', 'namespaceSelector'] as const).some((kind) => disjointSelectors(a[end][kind], b[end][kind]))) ||
    opposite(here.encrypted, there.encrypted) ||
    opposite(here.healthy, there.healthy) ||
    disjointWindows(here.timeWindow, there.timeWindow)
  );
}

/** A rule also matches what its expression cannot be evaluated for. */
function conditionOf({ conditions }: TrafficRuleSpec): Demand[] {
  const expression = ofFewValues(conditions?.expression, 'condition');
  const holds: Demand['holds'] = (input) => {
    try {
      return expression!.holds(input);
    } catch {
      return true;
    }
  };
  return expression ? [{ ...expression, holds }] : [];
}

const SOURCES = ['data.sourceRegion', 'flow.sourceRegion'];
/** A flow begins in its data's region; that of Global data in each. */
const FROM_ITS_REGION: Demand = {
  uses: [], witnesses: { ofMeeting: 0, ofMissing: 0 }, steps: () => 1, wanted: true,
  holds: ({ facts, flow }) => expandRegion(facts.data!.sourceRegion).includes(flow!.sourceRegion),
};

const TOLD_BY = [
  ['classification', 'data.classification'], ['operation', 'data.operationType'], ['source', 'data.sourceRegion'],
  ['source', 'flow.sourceRegion'], ['destination', 'flow.destinationRegion'], ['clearance', 'flow.destinationClassification'],
] as const;

/** A flow that both may match. Their expressions count where they can be tried, and while the budget lasts. */
function commonFlow(both: readonly [TrafficRuleSpec, TrafficRuleSpec], budget: Budget): Request | undefined {
  const isCommon = (request: Request) => both.every((spec) => ruleSpeaksOf(spec, request));
  const first = FLOWS.find(isCommon);
  const expressions = first && budget.steps >= 0 ? both.flatMap(conditionOf) : [];
  if (!first || expressions.length === 0) return first;
  const [here, there] = both.map(matchedByTrafficRule) as [Values, Values];
  const matched = Object.fromEntries(Object.entries(here).map(([member, values]) => [member, values.filter((value) => there[member]!.includes(value))]));
  const tied = SOURCES.every((path) => pathsOf(expressions).includes(path)) ? [FROM_ITS_REGION] : [];
  const example = exampleOf([...tied, ...selections(expressions, ...both.map(({ source }) => source)), ...expressions], { ...ALL, ...matched }, budget);
  if (example === null) return undefined;
  const told: Partial<Request> = Object.fromEntries(TOLD_BY.flatMap(([part, path]) => (example?.has(path) ? [[part, example.get(path)]] : [])));
  const flow = { ...first, ...told };
  const toItsOwnClass = { ...flow, clearance: told.clearance ?? flow.classification };
  return isCommon(toItsOwnClass) ? toItsOwnClass : flow;
}

export const selectsAll = (selector: LabelSelector | undefined) => Object.keys(selector?.matchLabels ?? {}).length + (selector?.matchExpressions ?? []).length === 0;
/** It matches whatever it speaks of. */
const isUnconditional = ({ source, destination, conditions }: TrafficRuleSpec) =>
  [source, destination].every((end) => selectsAll(end.podSelector) && selectsAll(end.namespaceSelector)) && Object.keys(conditions ?? {}).length === 0;

const obligationText = ({ type, parameters = {} }: TrafficRuleSpec['obligations'][number]) => JSON.stringify([type, Object.entries(parameters).toSorted()]);
/** Types of the second one's obligations that do not hold where the first decides, though both are Yellow. */
const dropped = (first: TrafficRuleSpec, second: TrafficRuleSpec): string[] =>
  first.light === 'Yellow' && second.light === 'Yellow' ? second.obligations.filter((one) => !first.obligations.map(obligationText).includes(obligationText(one))).map(({ type }) => type) : [];
const overrules = (first: TrafficRuleSpec, second: TrafficRuleSpec) => first.light !== second.light || dropped(first, second).length > 0;

/** Rules of another light, or without its obligations, that decide before this one on everything it speaks of: it is never asked. */
export function shadowingRules({ rules }: PolicySet, applied: Named<TrafficRuleSpec>): string[] {
  const own = FLOWS.filter((request) => ruleSpeaksOf(applied.spec, request));
  return rules
    .filter((other) => other.name !== applied.name && overrules(other.spec, applied.spec) && comparePrecedence(other, applied) < 0 && isUnconditional(other.spec) && own.every((request) => ruleSpeaksOf(other.spec, request)))
    .map(({ name, spec }) => `is never asked: TrafficRule ${name} (${spec.light}) decides first on everything it speaks of, e.g. ${shown(own[0]!)}; raise its priority above ${spec.priority}, or narrow ${name}`)
    .slice(0, 1);
}

const speaksOfAll = (wide: TrafficRuleSpec, narrow: TrafficRuleSpec) => FLOWS.every((request) => !ruleSpeaksOf(narrow, request) || ruleSpeaksOf(wide, request));
/** The second is there for what the first leaves, as one that refuses everything below those that permit something. */
const isFallback = (first: TrafficRuleSpec, second: TrafficRuleSpec) =>
  first.priority > second.priority && isUnconditional(second) && speaksOfAll(second, first) && !(isUnconditional(first) && speaksOfAll(first, second));

/** Rules of another light for a common request, or of other obligations and the same priority: which of the two decides is said. */
export function overlappingRules({ rules }: PolicySet, applied: Named<TrafficRuleSpec>): string[] {
  const budget = wholeBudget();
  return limited(
    rules
      .filter(({ name, spec }) => name !== applied.name && (spec.light !== applied.spec.light || spec.priority === applied.spec.priority))
      .flatMap((other) => {
        const [first, second] = comparePrecedence(applied, other) < 0 ? [applied, other] : [other, applied];
        const common = overrules(first.spec, second.spec) && !keptApart(applied.spec, other.spec) && commonFlow([applied.spec, other.spec], budget);
        if (!common || isFallback(first.spec, second.spec)) return [];
        const lost = dropped(first.spec, second.spec);
        const without = lost.length > 0 ? ` by its name, without ${lost.join(', ')} of ${second.name}; give one of them a higher priority, and all obligations that are to hold` : '';
        return [`overlaps TrafficRule ${other.name} (${other.spec.light}), e.g. ${shown(common)}${within(applied.spec.source, other.spec.source)}: ${first.name} (${first.spec.light}) decides${without}`];
      }),
  );
}

/** Its conditions hold whenever those of the Yellow rule do not. What was not measured fulfils only those of a Red one. */
function holdsOtherwise({ light, conditions: there = {} }: TrafficRuleSpec, { conditions: here }: TrafficRuleSpec): boolean {
  if (Object.keys(there).length === 0) return true;
  if (Object.keys(there).length > 1 || Object.keys(here).length > 1) return false;
  const [rest, otherRest] = [here, there].map(({ timeWindow }) => timeWindow && { from: timeWindow.to, to: timeWindow.from });
  return disjointWindows(rest, otherRest) || (light === 'Red' && (opposite(here.encrypted, there.encrypted) || opposite(here.healthy, there.healthy)));
}

/** By its selectors and conditions it matches all that the Yellow rule leaves. */
const catches = (other: TrafficRuleSpec, yellow: TrafficRuleSpec) =>
  holdsOtherwise(other, yellow) && (['source', 'destination'] as const).every((end) => (['podSelector', 'namespaceSelector'] as const).every((kind) => selectsWithin(yellow[end][kind], other[end][kind])));

/** A flow that a Yellow rule leaves to nobody while its conditions do not hold, or were not measured: it then goes without obligations. */
export function openedByConditions({ rules }: PolicySet, applied: Named<TrafficRuleSpec>): string[] {
  if (applied.spec.light !== 'Yellow' || Object.keys(applied.spec.conditions ?? {}).length === 0) return [];
  const catching = rules.filter((other) => other.name !== applied.name && catches(other.spec, applied.spec));
  const open = REQUESTS.find(
    (request) =>
      ['Public', 'Internal'].includes(request.classification) && request.source !== request.destination && ruleSpeaksOf(applied.spec, request) &&
      !catching.some((other) => ruleSpeaksOf(other.spec, request)),
  );
  return open ? [`decides only while its conditions hold: otherwise ${shown(open)} is Green, without obligations; add a Red rule of lower priority to close it then`] : [];
}

/** Whoever means to forbid what is beyond a limit, and says so in a Red rule, forbids what keeps to it: a pod that does not run yet, too. */
export function invertedLimits({ spec: { light, conditions = {} } }: Named<TrafficRuleSpec>): string[] {
  const limit = (['maxRequestsPerSecond', 'maxBytesPerSecond', 'minimumBudget'] as const).find((name) => conditions[name] !== undefined);
  if (light !== 'Red' || limit === undefined) return [];
  return [`closes the flows that keep to ${limit}, and no others; to close the others, permit these by a Green or Yellow rule, and add a Red one without conditions of lower priority`];
}

const MEASURES = ['flow.requestsPerSecond', 'flow.bytesPerSecond', 'flow.budget', 'flow.healthy'];

function measureIn(expression: string): string | undefined {
  const compiled = expression === '' ? undefined : compileExpression(expression, 'condition');
  return compiled?.ok ? compiled.expression.members().find((member) => MEASURES.includes(member)) : undefined;
}

/** Of what pods send nothing is measured; an expression that speaks of FLOW knows that. */
export function unmeasuredConditions(set: PolicySet, { spec: { light, conditions = {} } }: Named<TrafficRuleSpec>): string[] {
  const { expression = '' } = conditions;
  const asked = (['maxRequestsPerSecond', 'maxBytesPerSecond', 'minimumBudget', 'healthy'] as const).find((name) => conditions[name] !== undefined) ?? measureIn(expression);
  if (asked === undefined || expression.includes('FLOW') || protocolOf(set) < 2) return [];
  const effect = light === 'Red' ? 'closes their flows whatever that is' : 'opens none of their flows';
  const unless = asked.endsWith('PerSecond') ? ', unless the network enforces rate-limit' : '';
  return [`asks for ${asked}, which nothing measures of what pods send, and so ${effect}${unless}; if it is for the traffic light service alone, add request.operation == "FLOW" to conditions.expression`];
}

/** Rules that say where data may be, and refuse what is elsewhere. */
const demanding = (policy: Named<BisoPolicySpec>) => refusing(policy).filter(({ requirement }) => !anyRegion(requirement.regions));

/** Flows that the TrafficRule permits and the policy refuses for where they go: the first of each of its rules, which is named. */
function refusedFlows(policy: Named<BisoPolicySpec>, { spec }: Named<TrafficRuleSpec>): { rule: string; flow: string }[] {
  if (spec.light === 'Red') return [];
  return demanding(policy).flatMap((rule) => {
    if ((['podSelector', 'namespaceSelector'] as const).some((kind) => disjointSelectors(rule.match?.[kind], spec.source[kind]))) return [];
    const flow = REQUESTS.find((request) => !coversRegion(rule.requirement.regions, request.destination) && policySpeaksOf(policy, rule, request) && ruleSpeaksOf(spec, request));
    return flow ? [{ rule: rule.name, flow: `${shown(flow)}${within(rule.match, spec.source)}` }] : [];
  });
}

/** Policies that refuse what this TrafficRule permits: data goes only where both let it. */
export const refusingPolicies = ({ policies }: PolicySet, applied: Named<TrafficRuleSpec>): string[] =>
  limited(policies.flatMap((policy) => refusedFlows(policy, applied).map(({ rule, flow }) => `permits what BisoPolicy ${policy.name}/${rule} refuses, e.g. ${flow}: it stays refused`)));

/** TrafficRules that permit what this policy refuses. */
export const permittingRules = ({ rules }: PolicySet, applied: Named<BisoPolicySpec>): string[] =>
  limited(rules.flatMap((permitting) => refusedFlows(applied, permitting).map(({ rule, flow }) => `rule ${rule} refuses what TrafficRule ${permitting.name} (${permitting.spec.light}) permits, e.g. ${flow}: it is refused`)));
