// Finds out what expressions can answer by trying values that stand for all of what they read. For whoever applies a policy: validators do not ask this.
import type { BisoRule } from '../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, PLACES, REGIONS } from '../api/labels.js';
import { compileExpression, type CompiledExpression } from './expression.js';
import { OPERATIONS } from './expressionRules.js';
import type { Use } from './expressionUses.js';
import { BOUNDS, NO_DATA, NO_FLOW, NO_POD, typeAt, type Bound, type ExpressionInput, type ExpressionUse } from './expressionVariables.js';
import { coversRegion } from './regions.js';
import { hasSamples, samplesOf, type Value } from './samples.js';
import type { ContainerFacts, DataFacts, NodeFacts } from './types.js';
import { NO_REQUEST } from './validatePolicy.js';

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

/** For one policy or rule. What is not found within so many steps passes. */
const MOST_STEPS = 100_000;
/** To make the facts of one try. */
export const STEPS_A_TRY = 100;
/** For each further value in them. */
const STEPS_A_PATH = 5;
export interface Budget {
  steps: number;
}
export const wholeBudget = (): Budget => ({ steps: MOST_STEPS });

/** An expression that few values show the whole of. */
export type Triable = Omit<CompiledExpression, 'uses'> & { uses: readonly Use[] };

/** Undefined for one that reads nothing, or does more with anything but `ALL` and truth values than to hold it against constants. */
export function ofFewValues(text: string | undefined, use: ExpressionUse): Triable | undefined {
  const compiled = text === undefined ? undefined : compileExpression(text, use);
  if (!compiled?.ok) return undefined;
  const { expression } = compiled;
  // A condition is asked of flows too, which have no container.
  if (use === 'condition' && expression.members().some((member) => member === 'pod.images' || member === 'pod.containers')) return undefined;
  const uses = expression.uses();
  return uses?.length && uses.every((one) => Object.hasOwn(ALL, one.path) || hasSamples(typeAt(one.path), one)) ? { ...expression, uses } : undefined;
}

type Combination = readonly (readonly [path: string, Value])[];

function* combinations([path, ...others]: readonly string[], valuesAt: (path: string) => Iterable<Value>): Generator<Combination> {
  if (path === undefined) return yield [];
  for (const rest of combinations(others, valuesAt)) for (const value of valuesAt(path)) yield [[path, value], ...rest];
}

function containerOf({ cpuLimitMillis, memoryLimitBytes, seLinuxType, seLinuxUser, seLinuxRole, ...others }: Record<string, Value>): ContainerFacts {
  return { name: '', ...others, limits: { cpuMillis: cpuLimitMillis, memoryBytes: memoryLimitBytes }, seLinux: { type: seLinuxType, user: seLinuxUser, role: seLinuxRole } } as ContainerFacts;
}

/** Of a pod with one container. */
function inputOf(combination: Combination): ExpressionInput {
  const of = (owner: string) => Object.fromEntries(combination.flatMap(([path, value]) => (value !== undefined && path.startsWith(`${owner}.`) ? [[path.slice(owner.length + 1), value]] : [])));
  const labelled = (owner: string) => ({ ...of(owner), labels: of(`${owner}.labels`) as Record<string, string> });
  const image = String(of('pod')['images[]'] ?? '');
  const pod = { ...NO_POD, ...labelled('pod'), nodeSelector: of('pod.nodeSelector') as Record<string, string>, images: [image], containers: [containerOf({ ...of('pod.containers[]'), image })] };
  const facts = { ...NO_REQUEST.facts, ...of('request'), namespace: { name: '', ...labelled('namespaceObject') }, data: { ...NO_DATA, ...of('data') } as DataFacts, pod };
  return { facts, node: labelled('node') as NodeFacts, agreements: [], flow: { ...NO_FLOW, ...of('flow') } };
}

const single = (list: Bound): Bound => ({ ...list, length: 1 });
const POD = BOUNDS.pod!.fields!;
const ONE_CONTAINER = { ...BOUNDS, pod: { length: 1, fields: { ...POD, images: single(POD.images!), containers: single(POD.containers!) } } };

export const pathsOf = (expressions: readonly Triable[]): string[] => [...new Set(expressions.flatMap(({ uses }) => uses.map(({ path }) => path)))];

/** For each combination, whether all of them hold; not so where one misses a label, which refuses. Ends with undefined where one fails otherwise, or the budget is spent. */
function* answers(expressions: readonly Triable[], values: Values, budget: Budget): Generator<boolean | undefined> {
  const usesAt = Map.groupBy(expressions.flatMap(({ uses }) => uses), ({ path }) => path);
  const steps = expressions.reduce((sum, { cost }) => sum + cost('whole', ONE_CONTAINER).steps, STEPS_A_TRY + STEPS_A_PATH * (usesAt.size - 1));
  for (const combination of combinations([...usesAt.keys()], (path) => values[path] ?? samplesOf(typeAt(path)!, usesAt.get(path)!))) {
    if ((budget.steps -= steps) < 0) return yield undefined;
    const input = inputOf(combination);
    try {
      yield expressions.every(({ holds }) => holds(input));
    } catch {
      if (combination.every(([, value]) => value !== undefined)) return yield undefined;
      yield false;
    }
  }
}

/** Undefined: it has both, fails somewhere, or the budget is spent. */
export function onlyAnswer(expression: Triable, values: Values, budget: Budget): boolean | undefined {
  const seen = new Set<boolean>();
  for (const answer of answers([expression], values, budget)) if (answer === undefined || seen.add(answer).size > 1) return undefined;
  return [...seen][0];
}

/** Whether all of them can hold at once. Undefined: one fails before that is known, or the budget is spent. */
function canHold(expressions: readonly Triable[], values: Values, budget: Budget): boolean | undefined {
  for (const answer of answers(expressions, values, budget)) if (answer !== false) return answer;
  return false;
}

export type Data = Record<'classification' | 'sourceRegion' | 'operationType', string>;

/** Asks `find` about a new pod with such data, once for all data that the expressions cannot tell apart. */
function byData<T>(expressions: readonly Triable[], find: (values: Values) => T): (data: Data) => T {
  const paths = pathsOf(expressions);
  const read = (['classification', 'sourceRegion', 'operationType'] as const).filter((member) => paths.includes(`data.${member}`));
  const known = new Map<string, T>();
  return (data) => {
    const key = read.map((member) => data[member]).join();
    if (!known.has(key)) known.set(key, find({ ...AT_PLACEMENT, ...Object.fromEntries(read.map((member) => [`data.${member}`, [data[member]]])) }));
    return known.get(key)!;
  };
}

/** It asks for the node's region, and besides only for what has few values. */
export function askingRegion({ requirement }: BisoRule): Triable | undefined {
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

/** Tells whether a pod with such data can meet each of two expressions, but none both. Not so where the budget leaves that open. */
export function excludingEachOther(both: readonly [Triable, Triable], budget: Budget): (data: Data) => boolean {
  const excluding = byData(both, (values) => canHold(both, values, budget) === false && both.every((one) => canHold([one], values, budget)));
  return (data) => budget.steps >= 0 && excluding(data);
}
