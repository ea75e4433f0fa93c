// Expressions whose answer is the same whatever is asked, found by trying all values of what they read. For whoever applies a policy: validators do not ask this.
import { withDefaults } from '../api/defaults.js';
import type { FieldError } from '../api/fieldError.js';
import type { BisoPolicySpec, BisoRule, TrafficRuleSpec } from '../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, PLACES, REGIONS } from '../api/labels.js';
import { covers } from './covers.js';
import { compileExpression, type CompiledExpression } from './expression.js';
import { OPERATIONS } from './expressionRules.js';
import { NO_DATA, NO_FLOW, type ExpressionInput, type ExpressionUse } from './expressionVariables.js';
import { anyRegion, concernsRegion, coversRegion } from './regions.js';
import type { DataFacts, NodeFacts } from './types.js';
import { NO_REQUEST } from './validatePolicy.js';

type Value = string | boolean;
/** By member, as `data.classification`. To have too many values, or to combine those that never come together, only lets more pass. */
type Values = Readonly<Record<string, readonly Value[]>>;

const BOTH = [false, true];
const ALL: Values = {
  'data.classification': CLASSIFICATIONS, 'data.sourceRegion': REGIONS, 'data.operationType': OPERATION_TYPES, 'request.operation': OPERATIONS, 'node.region': [...REGIONS, ''],
  'flow.sourceRegion': REGIONS, 'flow.destinationRegion': REGIONS, 'flow.destinationClassification': CLASSIFICATIONS, 'flow.encrypted': BOTH, 'flow.healthy': BOTH,
};
/** A node is chosen for the request that created the pod. */
const AT_PLACEMENT: Values = { ...ALL, 'request.operation': ['CREATE'] };

/** For one policy or rule. What is not found within so many steps passes. */
const MOST_STEPS = 100_000;
/** To make the facts of one try. */
const STEPS_A_TRY = 100;
export interface Budget {
  steps: number;
}
export const wholeBudget = (): Budget => ({ steps: MOST_STEPS });

function* combinations([member, ...others]: readonly string[], values: Values): Generator<[string, Value][]> {
  if (member === undefined) return yield [];
  for (const rest of combinations(others, values)) for (const value of values[member]!) yield [[member, value], ...rest];
}

function inputOf(combination: readonly [string, Value][]): ExpressionInput {
  const of = (variable: string) => Object.fromEntries(combination.flatMap(([member, value]) => (member.startsWith(`${variable}.`) ? [[member.slice(variable.length + 1), value]] : [])));
  return { facts: { ...NO_REQUEST.facts, ...of('request'), data: { ...NO_DATA, ...of('data') } as DataFacts }, node: of('node') as unknown as NodeFacts, agreements: [], flow: { ...NO_FLOW, ...of('flow') } };
}

/** Undefined: it has both, fails somewhere, which refuses, or the budget is spent. */
function onlyAnswer({ holds, cost, members }: CompiledExpression, values: Values, budget: Budget): boolean | undefined {
  const steps = STEPS_A_TRY + cost('whole').steps;
  const answers = new Set<boolean>();
  try {
    for (const combination of combinations(members(), values)) if ((budget.steps -= steps) < 0 || answers.add(holds(inputOf(combination))).size > 1) return undefined;
  } catch {
    return undefined;
  }
  return [...answers][0];
}

/** Undefined for one that reads nothing, or anything else than `ALL`. */
function ofFewValues(text: string | undefined, use: ExpressionUse): CompiledExpression | undefined {
  const compiled = text === undefined ? undefined : compileExpression(text, use);
  const members = compiled?.ok ? compiled.expression.members() : [];
  return compiled?.ok && members.length > 0 && members.every((member) => Object.hasOwn(ALL, member)) ? compiled.expression : undefined;
}

/** `idle`: the answer with which the rule does nothing; `matched`: the values with which it is asked. */
function errorsOf(path: string, expression: CompiledExpression | undefined, { idle, matched, cure }: { idle: boolean | undefined; matched: Values; cure: string }, budget: Budget): FieldError[] {
  const answer = expression && onlyAnswer(expression, { ...ALL, ...matched }, budget);
  if (!expression || answer === undefined) return [];
  const { text: value, members } = expression;
  if (onlyAnswer(expression, ALL, budget) === answer) return [{ path, value, message: `is ${answer} for all values of ${members().join(', ')}`, cure: `see whether && and || are the right way round; ${cure}` }];
  const where = members().flatMap((member) => (matched[member] && matched[member].length < ALL[member]!.length ? `${member} is ${matched[member].join(' or ')}` : []));
  return answer === idle && where.length > 0 ? [{ path, value, message: `is ${answer} for all that the rule matches, where ${where.join(' and ')}`, cure: 'change the expression, or let the rule match more' }] : [];
}

/** It asks for the node's region, and besides only for what has few values. */
export function askingRegion({ requirement }: BisoRule): CompiledExpression | undefined {
  const expression = ofFewValues(requirement.expression, 'requirement');
  return expression?.needsNode === 'region' ? expression : undefined;
}

type Data = Record<'classification' | 'sourceRegion' | 'operationType', string>;

/** Tells where a rule lets a pod with such data run, by its regions and by an expression that is `askingRegion`. A place that the budget leaves untried counts as left. */
export function placesLeft(rule: BisoRule, budget: Budget): (data: Data) => readonly string[] {
  const [expression, listed] = [askingRegion(rule), PLACES.filter((place) => coversRegion(rule.requirement.regions, place))];
  if (!expression) return () => listed;
  const read = (['classification', 'sourceRegion', 'operationType'] as const).filter((member) => expression.members().includes(`data.${member}`));
  const known = new Map<string, string[]>();
  return (data) => {
    if (budget.steps < 0) return listed;
    const key = read.map((member) => data[member]).join();
    const values = (place: string) => ({ ...AT_PLACEMENT, ...Object.fromEntries(read.map((member) => [`data.${member}`, [data[member]]])), 'node.region': [place] });
    if (!known.has(key)) known.set(key, listed.filter((place) => onlyAnswer(expression, values(place), budget) !== false));
    return known.get(key)!;
  };
}

/** Its expression holds in none of its regions. */
function againstOwnRegions(path: string, rule: BisoRule, matched: Values, budget: Budget): FieldError[] {
  const [expression, { regions }] = [askingRegion(rule), rule.requirement];
  if (!expression || anyRegion(regions) || onlyAnswer(expression, { ...AT_PLACEMENT, ...matched, 'node.region': regions! }, budget) !== false) return [];
  return [{ path, value: expression.text, message: `is false in ${regions!.join(' and ')}, which requirement.regions demands: no pod that the rule matches could meet both`, cure: 'let the two agree on a region' }];
}

/** One that is false for all that its rule matches forbids that. One that is true for all of it is only needless beside other requirements. */
function ruleErrors(spec: BisoPolicySpec, rule: BisoRule, index: number, budget: Budget): FieldError[] {
  const { match, requirement } = rule;
  const matched = {
    'data.classification': CLASSIFICATIONS.filter((one) => covers(spec.classifications, one) && covers(match.classifications, one)),
    'data.sourceRegion': REGIONS.filter((one) => concernsRegion(spec.regions, one) && concernsRegion(match.sourceRegions, one)),
    'data.operationType': OPERATION_TYPES.filter((one) => covers(match.operationTypes, one)),
  };
  const idle = anyRegion(requirement.regions) && !requirement.agreementInForce ? true : undefined;
  const path = `spec.rules[${index}].requirement.expression`;
  const errors = errorsOf(path, ofFewValues(requirement.expression, 'requirement'), { idle, matched, cure: 'to forbid all that the rule matches, write false' }, budget);
  return errors.length > 0 ? errors : againstOwnRegions(path, rule, matched, budget);
}

/** Of a spec in which validateBisoPolicy finds nothing. */
export function foregoneRequirements(given: BisoPolicySpec): FieldError[] {
  const [spec, budget] = [withDefaults('BisoPolicy', given), wholeBudget()];
  return spec.rules.flatMap((rule, index) => ruleErrors(spec, rule, index, budget));
}

/** Of a spec in which validateTrafficRule finds nothing. */
export function foregoneCondition(given: TrafficRuleSpec): FieldError[] {
  const { source, destination, operationTypes, conditions, light } = withDefaults('TrafficRule', given);
  // What was not measured fulfils the condition of a Red rule, and is false in its expression.
  const measured = (wanted: boolean | undefined) => BOTH.filter((one) => wanted === undefined || one === wanted || (light === 'Red' && !one));
  const matched = {
    'data.classification': CLASSIFICATIONS.filter((one) => covers(source.classifications, one)),
    'data.sourceRegion': REGIONS.filter((one) => concernsRegion(source.regions, one)),
    'data.operationType': OPERATION_TYPES.filter((one) => covers(operationTypes, one)),
    'flow.sourceRegion': REGIONS.filter((one) => coversRegion(source.regions, one)),
    'flow.destinationRegion': REGIONS.filter((one) => coversRegion(destination.regions, one)),
    'flow.destinationClassification': CLASSIFICATIONS.filter((one) => covers(destination.classifications, one)),
    'flow.encrypted': measured(conditions.encrypted),
    'flow.healthy': measured(conditions.healthy),
  };
  return errorsOf('spec.conditions.expression', ofFewValues(conditions.expression, 'condition'), { idle: false, matched, cure: 'to match always, leave it out' }, wholeBudget());
}
