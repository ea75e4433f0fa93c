// What a trial asks of a request: that it meet an expression or miss it, or that a selector select it.
import type { LabelSelector } from '../../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, REGIONS } from '../../api/labels.js';
import { compileExpression, type CompiledExpression } from '../expression.js';
import { OPERATIONS } from '../expressionRules.js';
import type { Uses } from '../expressionUses.js';
import { BOUNDS, typeAt, type Bound, type Bounds, type ExpressionInput, type ExpressionUse } from '../expressionVariables.js';
import { requirementsOf, selects } from '../labelSelector.js';
import { hasSamples, type Value } from './samples.js';

/** By member, as `data.classification`. To have too many values, or to combine those that never come together, only lets more pass. */
export type Values = Readonly<Record<string, readonly Value[]>>;

export const BOTH = [false, true];
export const ALL: Values = {
  'data.classification': CLASSIFICATIONS, 'data.sourceRegion': REGIONS, 'data.operationType': OPERATION_TYPES, 'request.operation': OPERATIONS, 'node.region': [...REGIONS, ''],
  'flow.sourceRegion': REGIONS, 'flow.destinationRegion': REGIONS, 'flow.destinationClassification': CLASSIFICATIONS, 'flow.encrypted': BOTH, 'flow.healthy': BOTH,
};

export interface Demand extends Uses {
  /** Of one try whose longest list has so many items. */
  steps(items: number): number;
  holds(input: ExpressionInput): boolean;
  /** False: the request is to miss it. */
  wanted: boolean;
}
/** An expression that few values show the whole of. */
export type Triable = Demand & Pick<CompiledExpression, 'text' | 'needsNode' | 'needsPod' | 'members'>;

export const not = (demand: Demand): Demand => ({ ...demand, wanted: !demand.wanted });

export const pathsOf = (demands: readonly Demand[]): string[] => [...new Set(demands.flatMap(({ uses }) => uses.map(({ path }) => path)))];

const cut = (list: Bound, length: number): Bound => ({ ...list, length });
const POD = BOUNDS.pod!.fields!;
const CONTAINER = POD.containers!.item!;

/** Of one container, and lists of so many items. */
function tried(items: number): Bounds {
  const short = (fields: Bound['fields'] = {}) => Object.fromEntries(Object.entries(fields).map(([name, bound]) => [name, bound.item && !bound.key ? cut(bound, items) : bound]));
  const containers = { length: 1, item: { ...CONTAINER, fields: short(CONTAINER.fields) } };
  return { ...BOUNDS, data: { length: 1, fields: short(BOUNDS.data!.fields) }, pod: { length: 1, fields: { ...short(POD), images: cut(POD.images!, 1), containers } } };
}

/** Each policy that is applied is held against all others. Weakly, for no limit of the policy set counts this memory. */
const triables = new WeakMap<CompiledExpression, WeakRef<{ triable: Triable | undefined }>>();

/** Undefined for one that reads nothing, or does more with anything but `ALL` and truth values than to hold it against constants. */
export function ofFewValues(source: string | undefined, use: ExpressionUse): Triable | undefined {
  const compiled = source === undefined ? undefined : compileExpression(source, use);
  if (!compiled?.ok) return undefined;
  const known = triables.get(compiled.expression)?.deref() ?? { triable: triableOf(compiled.expression, use) };
  triables.set(compiled.expression, new WeakRef(known));
  return known.triable;
}

function triableOf({ text, needsNode, needsPod, members, holds, uses, cost }: CompiledExpression, use: ExpressionUse): Triable | undefined {
  // A condition is asked of flows too, which have no container.
  if (use === 'condition' && members().some((member) => member === 'pod.images' || member === 'pod.containers')) return undefined;
  const found = uses();
  if (!found?.uses.length || !found.uses.every((one) => Object.hasOwn(ALL, one.path) || hasSamples(typeAt(one.path), one))) return undefined;
  const prices: number[] = [];
  return { text, needsNode, needsPod, members, holds, ...found, steps: (items) => (prices[items] ??= cost('whole', tried(items)).steps), wanted: true };
}

export type Selectors = Partial<Record<(typeof SELECTED)[number]['kind'], LabelSelector | undefined>>;
const SELECTED = [
  { kind: 'podSelector', map: 'pod.labels', labelsOf: ({ facts }: ExpressionInput) => facts.pod!.labels },
  { kind: 'namespaceSelector', map: 'namespaceObject.labels', labelsOf: ({ facts }: ExpressionInput) => facts.namespace.labels },
  { kind: 'nodeSelector', map: 'node.labels', labelsOf: ({ node }: ExpressionInput) => node!.labels },
] as const;

export interface Selection extends Demand {
  kind: keyof Selectors;
  /** Of one requirement. */
  selector: LabelSelector;
}

/** What the selectors ask of those labels that the expressions read. */
export function selections(expressions: readonly Demand[], ...all: readonly (Selectors | undefined)[]): Selection[] {
  const read = new Set(pathsOf(expressions));
  return SELECTED.flatMap(({ kind, map, labelsOf }) =>
    all.flatMap((selectors) => requirementsOf(selectors?.[kind] ?? {})).flatMap((requirement): Selection[] => {
      const [path, constants, selector] = [`${map}.${requirement.key}`, requirement.values ?? [], { matchExpressions: [requirement] }];
      if (!read.has(path)) return [];
      const holds = (input: ExpressionInput) => selects(selector, labelsOf(input));
      return [{ kind, selector, uses: [{ path, test: 'among', constants }], witnesses: { ofMeeting: 0, ofMissing: 0 }, steps: () => 1 + constants.length, holds, wanted: true }];
    }),
  );
}
