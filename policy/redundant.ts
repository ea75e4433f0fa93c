// A policy that refuses nothing which those in force do not: whoever applies one mostly means to allow more, and policies only add up. Warned of, with an example.
import type { BisoPolicySpec, BisoRule } from '../api/index.js';
import { PLACES } from '../api/labels.js';
import { matchesWithin } from './contradictions.js';
import { policySpeaksOf, refusing, REQUESTS, shortened, shown, within } from './exampleRequests.js';
import { compileExpression } from './expression.js';
import { isForeignValue } from './expressionRules.js';
import { anyRegion, coversRegion } from './regions.js';
import { ALL, not, ofFewValues, pathsOf, selections, type Triable, type Values } from './trials/demands.js';
import { matterOf, worded, type Example } from './trials/example.js';
import { AT_PLACEMENT, matchedByPolicy } from './trials/matched.js';
import { subsetsOf, type Value } from './trials/samples.js';
import { exampleOf, wholeBudget, type Budget } from './trials/trials.js';
import type { Named, PolicySet } from './types.js';

/** To compare what two rules match. */
const STEPS_A_PAIR = 10;

interface Asking {
  policy: Named<BisoPolicySpec>;
  rule: BisoRule;
  matched: Values;
  expression(): Triable | undefined;
}

const askingOf = (policy: Named<BisoPolicySpec>): Asking[] =>
  refusing(policy).map((rule) => {
    let found: [Triable | undefined] | undefined;
    return { policy, rule, matched: matchedByPolicy(policy.spec, rule), expression: () => (found ??= [ofFewValues(rule.requirement.expression, 'requirement')])[0] };
  });

const regionsWithin = (narrow: readonly string[] | undefined, wide: readonly string[] | undefined) => anyRegion(wide) || (!anyRegion(narrow) && narrow!.every((region) => wide!.includes(region)));

const matchesAllOf = (wide: Asking, narrow: Asking) =>
  Object.entries(narrow.matched).every(([member, values]) => values.every((value) => wide.matched[member]!.includes(value))) &&
  regionsWithin(narrow.rule.match?.destinationRegions, wide.rule.match?.destinationRegions) &&
  // With one, even an empty one, it is not asked where there is no node.
  (!wide.rule.match?.nodeSelector || !!narrow.rule.match?.nodeSelector) &&
  matchesWithin(narrow.rule, wide.rule);

/** A pod that `mine` matches, and that meets the first expression and not the second. Undefined also where they are about different things. */
function meetingOnly(mine: Asking, [met, missed]: readonly Asking[], values: Values, budget: Budget) {
  const [first, second] = [met!.expression(), missed!.expression()];
  if (!first || !second || new Set(pathsOf([first]).map(matterOf)).isDisjointFrom(new Set(pathsOf([second]).map(matterOf)))) return undefined;
  return exampleOf([...selections([first, second], mine.rule.match), first, not(second)], { ...values, ...mine.matched }, budget);
}

/** An expression is not asked where the pod or node that it reads is not known, as of a flow. */
const NEEDS = [null, 'region', 'node'];
const isAskedAsOften = (theirs: Triable | undefined, mine: Triable | undefined) =>
  !!theirs && !!mine && (!theirs.needsPod || mine.needsPod) && NEEDS.indexOf(theirs.needsNode) <= NEEDS.indexOf(mine.needsNode);

/** Every other action does something to pods that run, too. */
const actsAs = ({ policy: theirs }: Asking, { policy: mine }: Asking) => ['reject_workload', theirs.spec.violationAction].includes(mine.spec.violationAction);

function refusesAllOf(theirs: Asking, mine: Asking, budget: Budget): boolean {
  const [here, there] = [mine.rule.requirement, theirs.rule.requirement];
  if ((budget.steps -= STEPS_A_PAIR) < 0 || !actsAs(theirs, mine)) return false;
  if (!regionsWithin(there.regions, here.regions) || (here.agreementInForce && !there.agreementInForce) || !matchesAllOf(theirs, mine)) return false;
  if (here.expression === undefined || here.expression === there.expression) return true;
  return isAskedAsOften(theirs.expression(), mine.expression()) && meetingOnly(mine, [theirs, mine], ALL, budget) === null;
}

/** Without what only `theirs` reads, if that makes no difference. */
function essenceOf(example: Example, mine: Asking, theirs: Asking, budget: Budget): Example {
  const own = pathsOf([mine.expression()!]);
  const essence = new Map([...example].filter(([path]) => own.includes(path)));
  const fixed = Object.fromEntries([...essence].map(([path, value]) => [path, [value]]));
  return exampleOf([theirs.expression()!], { ...ALL, ...mine.matched, ...fixed }, budget) === null ? essence : example;
}

const MAY_BE_NEGATIVE = ['pod.priority', 'pod.containers[].runAsUser'];

const isImpossible = (path: string, value: Value): boolean =>
  typeof value === 'number' ? value < 0 && !MAY_BE_NEGATIVE.includes(path) : typeof value === 'string' && isForeignValue(path, value);

/** Trials know neither which values members have, nor which regulations, agreements and destinations a rule matches. */
const misleads = (example: Example, { rule: { match = {} } }: Asking): boolean =>
  example.entries().some(([path, value]) => [value].flat().some((item) => isImpossible(path, item))) ||
  (['regulations', 'agreements', 'destinationRegions'] as const).some((list) => match[list]?.length && example.has(`data.${list}[]`));

function asksWhere({ expression }: BisoRule['requirement']): boolean {
  const compiled = expression === undefined ? undefined : compileExpression(expression);
  return !!compiled?.ok && compiled.expression.members().some((member) => ['node.region', 'node.labels', 'node.zone'].includes(member) || member.endsWith('Regions'));
}

/** What `mine` lets pass and `theirs` refuses, in words. */
function allowedInVain(mine: Asking, theirs: Asking, budget: Budget): string | undefined {
  const [here, there] = [mine.rule.requirement, theirs.rule.requirement];
  const places = PLACES.filter((one) => coversRegion(here.regions, one));
  const place = anyRegion(here.regions) || asksWhere(here) ? undefined : places.find((one) => !coversRegion(there.regions, one));
  if (place !== undefined) return `the region ${place}`;
  const possible = { ...AT_PLACEMENT, 'node.region': places, 'data.destinationRegions[]': [...subsetsOf(places)] };
  const example = meetingOnly(mine, [mine, theirs], possible, budget);
  return example && !misleads(example, mine) ? shortened(worded(essenceOf(example, mine, theirs, budget))) : undefined;
}

export function redundantPolicy({ policies, exceptions = [] }: PolicySet, applied: Named<BisoPolicySpec>): string[] {
  const [own, budget] = [askingOf(applied), wholeBudget()];
  // A looser policy can be there for the pods that an exception lets past the stricter one.
  const excepted = new Set(exceptions.flatMap(({ spec }) => spec.targets).flatMap(({ kind, name }) => (kind === 'BisoPolicy' ? name : [])));
  const inForce = own.length === 0 ? [] : policies.filter(({ name }) => name !== applied.name && !excepted.has(name)).flatMap(askingOf);
  const pairs: (readonly [mine: Asking, theirs: Asking])[] = [];
  for (const mine of own) {
    const theirs = inForce.find((other) => refusesAllOf(other, mine, budget));
    if (!theirs) return [];
    pairs.push([mine, theirs]);
  }
  const nameOf = ({ policy, rule }: Asking) => `BisoPolicy ${policy.name}/${rule.name}`;
  for (const [mine, theirs] of pairs) {
    const allowed = allowedInVain(mine, theirs, budget);
    if (allowed) return [`refuses no pod that others allow, and policies add up: rule ${mine.rule.name} allows ${allowed}, which ${nameOf(theirs)} still refuses; change that, or make a PolicyException`];
  }
  return pairs.slice(0, 1).flatMap(([mine, theirs]) => {
    const request = REQUESTS.find((one) => policySpeaksOf(applied, mine.rule, one));
    return request ? `refuses no pod that others allow: rule ${mine.rule.name} overlaps ${nameOf(theirs)}, e.g. for ${shown(request)}${within(mine.rule.match)}` : [];
  });
}
