// Which other policies and rules speak of the same data as one that is applied: warned of, with an example, because precedence then decides.
import type { BisoPolicySpec, BisoRule, LabelSelector, TrafficRuleSpec } from '../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, PLACES } from '../api/labels.js';
import { comparePrecedence } from './compiledPolicySet.js';
import { disjoint, disjointRegions, disjointSelectors, selectsWithin } from './contradictions.js';
import { covers } from './covers.js';
import { compileExpression, type CompiledExpression } from './expression.js';
import { askingRegion, excludingEachOther, ofFewValues, placesLeft, wholeBudget, type Budget, type Data } from './expressionTrials.js';
import { selectorText } from './labelSelector.js';
import { anyRegion, coversRegion } from './regions.js';
import { MINUTES_PER_DAY, minutesOf } from './trafficLight/flowConditions.js';
import { protocolOf, type Named, type PolicySet } from './types.js';

/** More than a person reads. */
const MAX_WARNINGS = 5;

interface Request {
  classification: string;
  /** Highest class that the destination is cleared for; of a pod's own flow, that of its data. */
  clearance: string;
  source: string;
  destination: string;
  operation: string;
}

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

const REQUESTS: readonly Request[] = CLASSIFICATIONS.flatMap((classification) =>
  PLACES.flatMap((source) =>
    PLACES.flatMap((destination) => OPERATION_TYPES.map((operation) => ({ classification, clearance: classification, source, destination, operation }))),
  ),
);
/** Those of pods first. */
const FLOWS: readonly Request[] = [...REQUESTS, ...REQUESTS.flatMap((request) => CLASSIFICATIONS.filter((clearance) => clearance !== request.clearance).map((clearance) => ({ ...request, clearance })))];

const shown = ({ classification, clearance, source, destination, operation }: Request) =>
  `${operation} of ${classification} data ${source} → ${destination}${clearance === classification ? '' : `, to an end cleared for ${clearance}`}`;

type Scope = Pick<NonNullable<BisoRule['match']>, 'podSelector' | 'namespaceSelector' | 'nodeSelector' | 'regulations' | 'agreements'>;
const MAX_SCOPE = 120;

/** What an example must be besides, for all of these to match it. */
function within(...scopes: (Scope | undefined)[]): string {
  const selected = (kind: keyof Scope & `${string}Selector`) => scopes.map((scope) => selectorText(scope?.[kind]));
  const named = (kind: 'regulations' | 'agreements') => scopes.map((scope) => scope?.[kind]?.[0] ?? '');
  const parts = { 'of pods with': selected('podSelector'), 'in namespaces with': selected('namespaceSelector'), 'on nodes with': selected('nodeSelector'), under: named('regulations'), 'under agreement': named('agreements') };
  const text = Object.entries(parts).flatMap(([words, texts]) => (texts.some(Boolean) ? `${words} ${[...new Set(texts.filter(Boolean))].join()}` : [])).join(' ');
  return text === '' ? '' : ` (${text.length > MAX_SCOPE ? `${text.slice(0, MAX_SCOPE)}…` : text})`;
}

const limited = (warnings: string[]) =>
  warnings.length > MAX_WARNINGS ? [...warnings.slice(0, MAX_WARNINGS), `and ${warnings.length - MAX_WARNINGS} more overlaps`] : warnings;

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
  return limited(
    rules
      .filter(({ name, spec }) => name !== applied.name && (spec.light !== applied.spec.light || spec.priority === applied.spec.priority))
      .flatMap((other) => {
        const [first, second] = comparePrecedence(applied, other) < 0 ? [applied, other] : [other, applied];
        const common = overrules(first.spec, second.spec) && !keptApart(applied.spec, other.spec) && FLOWS.find((request) => ruleSpeaksOf(applied.spec, request) && ruleSpeaksOf(other.spec, request));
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

/** No pod matches both rules. */
const apart = (a: BisoRule, b: BisoRule) =>
  (['podSelector', 'namespaceSelector', 'nodeSelector'] as const).some((kind) => disjointSelectors(a.match?.[kind], b.match?.[kind]));

const refusing = ({ spec }: Named<BisoPolicySpec>) => (spec.violationAction === 'audit' ? [] : spec.rules);
/** Rules that say where data may be, and refuse what is elsewhere. */
const demanding = (policy: Named<BisoPolicySpec>) => refusing(policy).filter(({ requirement }) => !anyRegion(requirement.regions));

/** Whether a rule of the policy could speak of the request, as far as class, regions and operation tell. */
const policySpeaksOf = ({ spec }: Named<BisoPolicySpec>, { match }: BisoRule, request: Request) =>
  covers(spec.classifications, request.classification) &&
  coversRegion(spec.regions, request.source) &&
  covers(match?.classifications, request.classification) &&
  coversRegion(match?.sourceRegions, request.source) &&
  coversRegion(match?.destinationRegions, request.destination) &&
  covers(match?.operationTypes, request.operation);

/** By selectors, regulations and agreements, the second rule matches all that the first does. */
const matchesWithin = ({ match: narrow = {} }: BisoRule, { match: wide = {} }: BisoRule) =>
  (['podSelector', 'namespaceSelector', 'nodeSelector'] as const).every((kind) => selectsWithin(narrow[kind], wide[kind])) &&
  (['regulations', 'agreements'] as const).every((kind) => !wide[kind]?.length || narrow[kind]?.every((one) => covers(wide[kind], one)));

const dataOf = ({ classification, source, operation }: Request): Data => ({ classification, sourceRegion: source, operationType: operation });
const runsNowhere = ({ operation, classification, source }: Request, scope: string) => `${operation} of ${classification} data from ${source}${scope} can run nowhere`;

interface Placing {
  rule: BisoRule;
  asksRegion: boolean;
  /** For each of REQUESTS, where it may run; undefined where the rule does not speak of it. */
  places(): (readonly string[] | undefined)[];
}

/** Rules that say where pods may run, by regions or by an expression, and refuse what is elsewhere. */
function placing(policy: Named<BisoPolicySpec>, budget: Budget): Placing[] {
  return refusing(policy).flatMap((rule) => {
    const asksRegion = askingRegion(rule) !== undefined;
    let places: ReturnType<Placing['places']> | undefined;
    const find = (left = placesLeft(rule, budget)) => REQUESTS.map((request) => (policySpeaksOf(policy, rule, request) ? left(dataOf(request)) : undefined));
    return asksRegion || !anyRegion(rule.requirement.regions) ? [{ rule, asksRegion, places: () => (places ??= find()) }] : [];
  });
}

/** A rule that leaves no place forbids such data whatever the other says: that is no contradiction. */
function noCommonPlace(mine: Placing, theirs: Placing, policy: string): string[] {
  if ((!mine.asksRegion && !theirs.asksRegion && !disjointRegions(mine.rule.requirement.regions, theirs.rule.requirement.regions)) || apart(mine.rule, theirs.rule)) return [];
  const [here, there] = [mine.places(), theirs.places()];
  const at = here.findIndex((places, index) => disjoint(places, there[index]));
  if (at < 0) return [];
  const [request, scope] = [REQUESTS[at]!, within(mine.rule.match, theirs.rule.match)];
  // An expression is asked for each node: a pod that is not pinned to a region is admitted, and waits.
  const example = mine.asksRegion || theirs.asksRegion ? runsNowhere(request, scope) : `${shown(request)}${scope} is refused`;
  return [`rule ${mine.rule.name} demands ${here[at]!.join(', ')} and BisoPolicy ${policy}/${theirs.rule.name} demands ${there[at]!.join(', ')}: e.g. ${example}`];
}

interface Limiting {
  rule: BisoRule;
  expression: CompiledExpression;
  /** What it reads of the pod, as `pod.cpuMillis`. */
  members: string[];
  /** For each of REQUESTS. */
  speaksOf(): boolean[];
}

/** Rules that limit a pod's size, priority or privileges, and refuse what is beyond. */
function limiting(policy: Named<BisoPolicySpec>): Limiting[] {
  return refusing(policy).flatMap((rule) => {
    const expression = ofFewValues(rule.requirement.expression, 'requirement');
    if (!expression?.needsPod) return [];
    let spoken: boolean[] | undefined;
    return [{ rule, expression, members: expression.members().filter((member) => member.startsWith('pod.')), speaksOf: () => (spoken ??= REQUESTS.map((request) => policySpeaksOf(policy, rule, request))) }];
  });
}

function noCommonPod(mine: Limiting, theirs: Limiting, policy: string, budget: Budget): string[] {
  const shared = mine.members.filter((member) => theirs.members.includes(member));
  if (shared.length === 0 || budget.steps < 0 || apart(mine.rule, theirs.rule)) return [];
  const [here, there] = [mine.speaksOf(), theirs.speaksOf()];
  const common = REQUESTS.filter((_, index) => here[index] && there[index]);
  if (common.length === 0) return [];
  const excluding = excludingEachOther([mine.expression, theirs.expression], budget);
  const request = common.find((one) => excluding(dataOf(one)));
  if (!request) return [];
  return [`no pod meets both rule ${mine.rule.name} and BisoPolicy ${policy}/${theirs.rule.name}, whatever its ${shared.join(' and ')}: e.g. ${runsNowhere(request, within(mine.rule.match, theirs.rule.match))}`];
}

/** Rules that leave a common request none of the places, or none of the pods, that this policy's leave it. Of its own rules, those of which one lies within the other. */
export function contradictingPolicies({ policies }: PolicySet, applied: Named<BisoPolicySpec>): string[] {
  function pairwise<T extends { rule: BisoRule }>(rulesOf: (policy: Named<BisoPolicySpec>, budget: Budget) => T[], compare: (mine: T, theirs: T, policy: string, budget: Budget) => string[]): string[] {
    const budget = wholeBudget();
    const own = rulesOf(applied, budget);
    if (own.length === 0) return [];
    const nested = (a: T, b: T) => matchesWithin(a.rule, b.rule) || matchesWithin(b.rule, a.rule);
    return [
      ...own.flatMap((mine, index) => own.slice(index + 1).flatMap((theirs) => (nested(mine, theirs) ? compare(mine, theirs, applied.name, budget) : []))),
      ...policies.filter(({ name }) => name !== applied.name).flatMap((other) => rulesOf(other, budget).flatMap((theirs) => own.flatMap((mine) => compare(mine, theirs, other.name, budget)))),
    ];
  }
  return limited([...pairwise(placing, noCommonPlace), ...pairwise(limiting, noCommonPod)]);
}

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
