// Which rules of BisoPolicies leave some data nothing together with one that is applied: no region, or no pod that meets them. Warned of, with an example.
import type { BisoPolicySpec, BisoRule } from '../api/index.js';
import { PLACES } from '../api/labels.js';
import { disjoint, disjointRegions, disjointSelectors, matchesWithin, selectNothingTogether, SELECTORS } from './contradictions.js';
import { limited, policySpeaksOf, refusing, REQUESTS, shown, within, type Request } from './exampleRequests.js';
import { anyRegion, coversRegion } from './regions.js';
import { ofFewValues, pathsOf, selections, type Triable, type Values } from './trials/demands.js';
import { matterOf } from './trials/example.js';
import { askingRegion, AT_PLACEMENT } from './trials/matched.js';
import { exampleOf, excludeEachOther, onceForEach, STEPS_A_TRY, wholeBudget, type Budget } from './trials/trials.js';
import type { Named, PolicySet } from './types.js';

/** No pod matches both rules. */
const apart = (a: RuleOf, b: RuleOf) => SELECTORS.some((kind) => disjointSelectors(a.rule.match?.[kind], b.rule.match?.[kind]));

/** For each of REQUESTS, a new pod with such data. */
const PODS: readonly Values[] = REQUESTS.map(({ classification, source, operation }) => ({ ...AT_PLACEMENT, 'data.classification': [classification], 'data.sourceRegion': [source], 'data.operationType': [operation] }));

function runsNowhere({ operation, classification, source, destination }: Request, ...rules: RuleOf[]): string {
  const matches = rules.map(({ rule }) => rule.match);
  const sent = matches.every((match) => anyRegion(match?.destinationRegions)) ? '' : ` that is sent to ${destination}`;
  return `${operation} of ${classification} data from ${source}${sent}${within(...matches)} can run nowhere`;
}

interface RuleOf {
  /** Its policy's name. */
  policy: string;
  rule: BisoRule;
}
const nameOf = ({ policy, rule }: RuleOf) => `BisoPolicy ${policy}/${rule.name}`;

interface Placing extends RuleOf {
  asksRegion: boolean;
  /** For each of REQUESTS, where it may run; undefined where the rule does not speak of it. */
  places(): (readonly string[] | undefined)[];
}

/** Tells where a rule lets such a pod run, by its regions and by an expression that is `askingRegion`. A place that the budget leaves untried counts as left. */
function placesLeft(rule: BisoRule, budget: Budget): (pod: Values) => readonly string[] {
  const [expression, listed] = [askingRegion(rule), PLACES.filter((place) => coversRegion(rule.requirement.regions, place))];
  if (!expression) return () => listed;
  const demands = [...selections([expression], rule.match), expression];
  const left = onceForEach(demands, (pod) => listed.filter((place) => exampleOf(demands, { ...pod, 'node.region': [place] }, budget) !== null));
  return (pod) => (budget.steps < 0 ? listed : left(pod));
}

/** Rules that say where pods may run, by regions or by an expression, and refuse what is elsewhere. */
function placing(policy: Named<BisoPolicySpec>, budget: Budget): Placing[] {
  return refusing(policy).flatMap((rule) => {
    const asksRegion = askingRegion(rule) !== undefined;
    let places: ReturnType<Placing['places']> | undefined;
    const find = (left = placesLeft(rule, budget)) => REQUESTS.map((request, at) => (policySpeaksOf(policy, rule, request) ? left(PODS[at]!) : undefined));
    return asksRegion || !anyRegion(rule.requirement.regions) ? [{ policy: policy.name, rule, asksRegion, places: () => (places ??= find()) }] : [];
  });
}

/** A rule that leaves no place forbids such data whatever the other says: that is no contradiction. */
function noCommonPlace(mine: Placing, theirs: Placing): string[] {
  if ((!mine.asksRegion && !theirs.asksRegion && !disjointRegions(mine.rule.requirement.regions, theirs.rule.requirement.regions)) || apart(mine, theirs)) return [];
  const [here, there] = [mine.places(), theirs.places()];
  const at = here.findIndex((places, index) => disjoint(places, there[index]));
  if (at < 0) return [];
  const request = REQUESTS[at]!;
  // An expression is asked for each node: a pod that is not pinned to a region is admitted, and waits.
  const example = mine.asksRegion || theirs.asksRegion ? runsNowhere(request, mine, theirs) : `${shown(request)}${within(mine.rule.match, theirs.rule.match)} is refused`;
  return [`rule ${mine.rule.name} demands ${here[at]!.join(', ')} and ${nameOf(theirs)} demands ${there[at]!.join(', ')}: e.g. ${example}`];
}

/** At what a rule leaves of one request. */
const LOOKS_A_STEP = 8;

/** Of the three places, each forbids another. */
function noPlaceOfThree(mine: Placing, others: readonly Placing[], budget: Budget): string[] {
  const mayLeaveTwo = ({ asksRegion, rule }: Placing) => asksRegion || rule.requirement.regions!.length > 1;
  const near = budget.steps >= 0 && mayLeaveTwo(mine) ? others.filter((other) => mayLeaveTwo(other) && !apart(mine, other)) : [];
  if (near.length < 2) return [];
  for (const [at, here] of mine.places().entries()) {
    if (here?.length !== 2) continue;
    budget.steps -= near.length / LOOKS_A_STEP;
    const [firsts, seconds] = here.map((place) => near.filter(({ places }) => places()[at]?.length === 2 && !places()[at]!.includes(place)));
    const three = firsts!.values().flatMap((first) => seconds!.map((second) => [mine, first, second] as const))
      .find((rules) => (budget.steps -= STEPS_A_TRY) < 0 || !SELECTORS.some((kind) => selectNothingTogether(rules.map(({ rule }) => rule.match?.[kind]))));
    if (budget.steps < 0) return [];
    if (!three) continue;
    const [own, first, second] = three.map(({ places }) => places()[at]!.join(', '));
    const example = runsNowhere(REQUESTS[at]!, ...three);
    return [`rule ${mine.rule.name} demands ${own}, ${nameOf(three[1])} demands ${first} and ${nameOf(three[2])} demands ${second}: e.g. ${example}`];
  }
  return [];
}

interface Limiting extends RuleOf {
  expression: Triable;
  /** What it reads besides data, operation and region, as `pod.cpuMillis`. */
  paths: string[];
  /** For each of REQUESTS. */
  speaksOf(): boolean[];
}

/** Rules that limit what a pod, its namespace or its node may be, and refuse what is otherwise. */
function limiting(policy: Named<BisoPolicySpec>): Limiting[] {
  return refusing(policy).flatMap((rule) => {
    const expression = ofFewValues(rule.requirement.expression, 'requirement');
    const paths = [...new Set(pathsOf(expression ? [expression] : []).map(matterOf))].filter((path) => !path.startsWith('data.') && path !== 'request.operation' && path !== 'node.region');
    if (!expression || paths.length === 0) return [];
    let spoken: boolean[] | undefined;
    return [{ policy: policy.name, rule, expression, paths, speaksOf: () => (spoken ??= REQUESTS.map((request) => policySpeaksOf(policy, rule, request))) }];
  });
}

function noCommonPod(mine: Limiting, theirs: Limiting, budget: Budget): string[] {
  const shared = budget.steps < 0 ? [] : mine.paths.filter((path) => theirs.paths.includes(path));
  if (shared.length === 0 || apart(mine, theirs)) return [];
  const [here, there] = [mine.speaksOf(), theirs.speaksOf()];
  if (!here.some((speaks, at) => speaks && there[at])) return [];
  const both = [mine.expression, theirs.expression];
  const groups = [mine, theirs].map(({ rule, expression }) => [...selections(both, rule.match), expression]);
  const excluding = onceForEach(both, (pod) => excludeEachOther(groups, pod, budget));
  const request = REQUESTS.find((_, at) => here[at] && there[at] && budget.steps >= 0 && excluding(PODS[at]!));
  if (!request) return [];
  return [`no pod meets both rule ${mine.rule.name} and ${nameOf(theirs)}, whatever its ${shared.join(' and ')}: e.g. ${runsNowhere(request, mine, theirs)}`];
}

/** Rules that leave a common request none of the places, or none of the pods, that this policy's leave it. Of its own rules, those of which one lies within the other. */
export function contradictingPolicies({ policies }: PolicySet, applied: Named<BisoPolicySpec>): string[] {
  /** Each of its rules, with those that it is held against. */
  function compared<T extends RuleOf>(rulesOf: (policy: Named<BisoPolicySpec>) => T[]): [mine: T, others: T[]][] {
    const own = rulesOf(applied);
    const inForce = own.length === 0 ? [] : policies.filter(({ name }) => name !== applied.name).flatMap(rulesOf);
    return own.map((mine, index) => [mine, [...own.slice(index + 1).filter(({ rule }) => matchesWithin(mine.rule, rule) || matchesWithin(rule, mine.rule)), ...inForce]]);
  }
  const [forPlaces, forPods] = [wholeBudget(), wholeBudget()];
  const places = compared((policy) => placing(policy, forPlaces));
  return limited([
    ...places.flatMap(([mine, others]) => others.flatMap((theirs) => noCommonPlace(mine, theirs))),
    ...places.flatMap(([mine, others]) => noPlaceOfThree(mine, others, forPlaces)),
    ...compared(limiting).flatMap(([mine, others]) => others.flatMap((theirs) => noCommonPod(mine, theirs, forPods))),
  ]);
}
