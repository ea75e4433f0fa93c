// Finds out what expressions can answer by trying all values of what they read. For whoever applies a policy: validators do not ask this.
import type { BisoRule } from '../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, PLACES, REGIONS } from '../api/labels.js';
import { compileExpression, type CompiledExpression } from './expression.js';
import { OPERATIONS } from './expressionRules.js';
import { NO_DATA, NO_FLOW, NO_POD, type ExpressionInput, type ExpressionUse } from './expressionVariables.js';
import { coversRegion } from './regions.js';
import type { DataFacts, NodeFacts } from './types.js';
import { NO_REQUEST } from './validatePolicy.js';

type Value = string | boolean | number;
/** By member, as `data.classification`. To have too many values, or to combine those that never come together, only lets more pass. */
export type Values = Readonly<Record<string, readonly Value[]>>;

export const BOTH = [false, true];
export const ALL: Values = {
  'data.classification': CLASSIFICATIONS, 'data.sourceRegion': REGIONS, 'data.operationType': OPERATION_TYPES, 'request.operation': OPERATIONS, 'node.region': [...REGIONS, ''],
  'flow.sourceRegion': REGIONS, 'flow.destinationRegion': REGIONS, 'flow.destinationClassification': CLASSIFICATIONS, 'flow.encrypted': BOTH, 'flow.healthy': BOTH,
  'pod.privileged': BOTH, 'pod.hostNamespaces': BOTH,
};
/** A node is chosen for the request that created the pod. */
export const AT_PLACEMENT: Values = { ...ALL, 'request.operation': ['CREATE'] };
/** Of these, the values at and beside each threshold stand for all. */
const NUMBERS: readonly string[] = ['pod.cpuMillis', 'pod.memoryBytes', 'pod.storageBytes', 'pod.priority'];

/** For one policy or rule. What is not found within so many steps passes. */
const MOST_STEPS = 100_000;
/** To make the facts of one try. */
const STEPS_A_TRY = 100;
export interface Budget {
  steps: number;
}
export const wholeBudget = (): Budget => ({ steps: MOST_STEPS });

/** Undefined for one that reads nothing, or anything else than `ALL`, and `NUMBERS` to compare them with thresholds. */
export function ofFewValues(text: string | undefined, use: ExpressionUse): CompiledExpression | undefined {
  const compiled = text === undefined ? undefined : compileExpression(text, use);
  if (!compiled?.ok) return undefined;
  const { expression } = compiled;
  const members = expression.members();
  return members.length > 0 && members.every((member) => Object.hasOwn(ALL, member) || (NUMBERS.includes(member) && expression.thresholds(member))) ? expression : undefined;
}

type Combination = readonly (readonly [string, Value])[];

function* combinations([first, ...others]: readonly (readonly [string, readonly Value[]])[]): Generator<Combination> {
  if (first === undefined) return yield [];
  for (const rest of combinations(others)) for (const value of first[1]) yield [[first[0], value], ...rest];
}

function inputOf(combination: Combination): ExpressionInput {
  const of = (variable: string) => Object.fromEntries(combination.flatMap(([member, value]) => (member.startsWith(`${variable}.`) ? [[member.slice(variable.length + 1), value]] : [])));
  const facts = { ...NO_REQUEST.facts, ...of('request'), data: { ...NO_DATA, ...of('data') } as DataFacts, pod: { ...NO_POD, ...of('pod') } };
  return { facts, node: of('node') as unknown as NodeFacts, agreements: [], flow: { ...NO_FLOW, ...of('flow') } };
}

const membersOfAll = (expressions: readonly CompiledExpression[]) => [...new Set(expressions.flatMap(({ members }) => members()))];

/** For each combination, whether all of them hold. Ends with undefined where one fails, which refuses, or the budget is spent. */
function* answers(expressions: readonly CompiledExpression[], values: Values, budget: Budget): Generator<boolean | undefined> {
  const steps = expressions.reduce((sum, { cost }) => sum + cost('whole').steps, STEPS_A_TRY);
  const around = (member: string) => [...new Set(expressions.flatMap(({ thresholds }) => thresholds(member)!).flatMap((one) => [one - 1, one, one + 1]))].sort((a, b) => a - b);
  try {
    for (const combination of combinations(membersOfAll(expressions).map((member) => [member, values[member] ?? around(member)]))) {
      if ((budget.steps -= steps) < 0) return yield undefined;
      const input = inputOf(combination);
      yield expressions.every(({ holds }) => holds(input));
    }
  } catch {
    yield undefined;
  }
}

/** Of one that is `ofFewValues`. Undefined: it has both, fails somewhere, or the budget is spent. */
export function onlyAnswer(expression: CompiledExpression, values: Values, budget: Budget): boolean | undefined {
  const seen = new Set<boolean>();
  for (const answer of answers([expression], values, budget)) if (answer === undefined || seen.add(answer).size > 1) return undefined;
  return [...seen][0];
}

/** Whether all of them can hold at once. Undefined: one fails before that is known, or the budget is spent. */
function canHold(expressions: readonly CompiledExpression[], values: Values, budget: Budget): boolean | undefined {
  for (const answer of answers(expressions, values, budget)) if (answer !== false) return answer;
  return false;
}

export type Data = Record<'classification' | 'sourceRegion' | 'operationType', string>;

/** Asks `find` about a new pod with such data, once for all data that the expressions cannot tell apart. */
function byData<T>(expressions: readonly CompiledExpression[], find: (values: Values) => T): (data: Data) => T {
  const members = membersOfAll(expressions);
  const read = (['classification', 'sourceRegion', 'operationType'] as const).filter((member) => members.includes(`data.${member}`));
  const known = new Map<string, T>();
  return (data) => {
    const key = read.map((member) => data[member]).join();
    if (!known.has(key)) known.set(key, find({ ...AT_PLACEMENT, ...Object.fromEntries(read.map((member) => [`data.${member}`, [data[member]]])) }));
    return known.get(key)!;
  };
}

/** It asks for the node's region, and besides only for what has few values. */
export function askingRegion({ requirement }: BisoRule): CompiledExpression | undefined {
  const expression = ofFewValues(requirement.expression, 'requirement');
  return expression?.needsNode === 'region' ? expression : undefined;
}

/** Tells where a rule lets a pod with such data run, by its regions and by an expression that is `askingRegion`. A place that the budget leaves untried counts as left. */
export function placesLeft(rule: BisoRule, budget: Budget): (data: Data) => readonly string[] {
  const [expression, listed] = [askingRegion(rule), PLACES.filter((place) => coversRegion(rule.requirement.regions, place))];
  if (!expression) return () => listed;
  const left = byData([expression], (values) => listed.filter((place) => canHold([expression], { ...values, 'node.region': [place] }, budget) !== false));
  return (data) => (budget.steps < 0 ? listed : left(data));
}

/** Tells whether a pod with such data can meet each of two expressions that are `ofFewValues`, but none both. Not so where the budget leaves that open. */
export function excludingEachOther(both: readonly [CompiledExpression, CompiledExpression], budget: Budget): (data: Data) => boolean {
  const excluding = byData(both, (values) => canHold(both, values, budget) === false && both.every((one) => canHold([one], values, budget)));
  return (data) => budget.steps >= 0 && excluding(data);
}
