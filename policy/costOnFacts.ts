// What changed policies can cost on requests at hand. The ledger's bounds are of the largest request there may be; most are far smaller.
import type { BisoPolicySpec, TrafficRuleSpec } from '../api/index.js';
import { agreementFacts } from './court/checkAgreements.js';
import { compileExpression } from './expression.js';
import { BOUNDS, contextOf, type Bound, type Bounds, type ExpressionUse } from './expressionVariables.js';
import { expandRegion } from './regions.js';
import type { AdmissionFacts, NodeFacts, PolicySet } from './types.js';

interface Extent {
  length: number;
  item?: Extent;
  key?: Extent;
  fields?: Record<string, Extent>;
}
const nothing = ({ item, key, fields }: Bound): Extent => ({
  length: item ? 0 : 1,
  ...(item ? { item: nothing(item) } : {}),
  ...(key ? { key: nothing(key) } : {}),
  ...(fields ? { fields: Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, nothing(field)])) } : {}),
});

/** Makes it as large as `value`, in each part. Of thousands of requests: nothing is made anew. */
function grow(extent: Extent, value: unknown): void {
  if (typeof value === 'string') extent.length = Math.max(extent.length, value.length);
  if (typeof value !== 'object' || value === null) return;
  if (extent.fields) {
    for (const name in extent.fields) grow(extent.fields[name]!, (value as Record<string, unknown>)[name]);
  } else if (extent.item) {
    let size = 0;
    if (Array.isArray(value)) {
      size = value.length;
      for (const each of value) grow(extent.item, each);
    } else {
      for (const [key, each] of Object.entries(value)) {
        size += 1;
        grow(extent.key!, key);
        grow(extent.item, each);
      }
    }
    extent.length = Math.max(extent.length, size);
  }
}

/** As large as the largest of the requests, and of the nodes that they are judged on, in each part. */
export function boundsOf(agreements: PolicySet['agreements'], requests: readonly AdmissionFacts[], nodes: readonly NodeFacts[]): Bounds {
  const byName = new Map(agreements.map((agreement) => [agreement.name, agreement]));
  const { flow, ...recorded } = BOUNDS;
  const extents = Object.entries(recorded).map(([name, bound]) => [name, nothing(bound)] as const);
  for (const facts of requests) {
    const named = (facts.data?.agreements ?? []).flatMap((name) => byName.get(name) ?? []);
    const context = contextOf({ facts, node: null, agreements: named.map(agreementFacts), flow: null });
    for (const [name, extent] of extents) grow(extent, context[name]);
  }
  const bounds = Object.fromEntries(extents);
  for (const node of nodes) grow(bounds.node!, node);
  return { ...bounds, flow: flow! };
}

/** Characters of a rule that take a step to match and to report. */
const TEXT_PER_STEP = 64;
function stepsOf(rule: object, text: string | undefined, use: ExpressionUse, bounds: Bounds): number {
  const reading = Math.ceil(JSON.stringify(rule).length / TEXT_PER_STEP);
  const compiled = text === undefined ? undefined : compileExpression(text, use);
  return reading + (compiled?.ok ? compiled.expression.cost('whole', bounds).steps : 0);
}

/** Pairs of regions that one pod's data can be between, at most: all of them, and each single one, from everywhere. */
const MOST_FLOWS = 28;

/** Steps that the expressions of a policy or rule can take in one verdict, on the largest request there may be. */
export function costAtMost(spec: BisoPolicySpec | TrafficRuleSpec): number {
  const steps = (text: string | undefined, use: ExpressionUse) => {
    const compiled = text === undefined ? undefined : compileExpression(text, use);
    return compiled?.ok ? compiled.expression.cost('whole').steps : 0;
  };
  if (!('rules' in spec)) return MOST_FLOWS * steps(spec.conditions?.expression, 'condition');
  return spec.rules.reduce((sum, { requirement }) => sum + steps(requirement.expression, 'requirement'), 0);
}

/** Traffic rules are asked for each pair of regions that the data is between. */
function flowsOf({ data, pod }: AdmissionFacts): number {
  if (!data) return 0;
  const destinations = new Set([...data.destinationRegions, ...(pod?.pinnedRegions ?? [])]);
  return expandRegion(data.sourceRegion).length * [...destinations].reduce((sum, region) => sum + expandRegion(region).length, 0);
}

/** Steps that verdicts on all these requests can spend on the specs, at most. `bounds` are theirs. */
export function costOfVerdicts(specs: readonly (BisoPolicySpec | TrafficRuleSpec)[], requests: readonly AdmissionFacts[], bounds: Bounds): number {
  const flows = requests.reduce((sum, facts) => sum + flowsOf(facts), 0);
  const costs = specs.map((spec) =>
    'rules' in spec
      ? requests.length * spec.rules.reduce((sum, rule) => sum + stepsOf(rule, rule.requirement.expression, 'requirement', bounds), 0)
      : flows * stepsOf(spec, spec.conditions?.expression, 'condition', bounds));
  return costs.reduce((sum, cost) => sum + cost, 0);
}
