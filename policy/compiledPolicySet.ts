// A policy set made ready for many evaluations: expressions compiled, rules ordered and indexed, so that a verdict looks only at rules that could match.
import { withDefaults } from '../api/defaults.js';
import type { BisoPolicySpec, BisoRule, PolicyExceptionSpec, TrafficRuleSpec } from '../api/index.js';
import { REGIONS } from '../api/labels.js';
import { covers } from './covers.js';
import { compileExpression, type Compilation } from './expression.js';
import type { Functions } from './expressionFunctions.js';
import type { ExpressionUse } from './expressionVariables.js';
import { anyRegion, concernsRegion, coversRegion } from './regions.js';
import { firstNeed, labelKeys, RuleIndex, selectorKeys } from './ruleIndex.js';
import { protocolOf, type AdmissionFacts, type Classification, type DataFacts, type Light, type Named, type PolicySet } from './types.js';

export interface CompiledBisoRule {
  policy: Named<BisoPolicySpec>;
  rule: BisoRule;
  expression: Compilation | null;
}
export interface CompiledTrafficRule {
  rule: Named<TrafficRuleSpec>;
  expression: Compilation | null;
}
/** Labels of a flow's other end; null when only its region is known. */
export type OtherEnd = { labels: Readonly<Record<string, string>>; namespaceLabels: Readonly<Record<string, string>> } | null;

export interface CompiledPolicySet {
  set: PolicySet;
  agreements: ReadonlyMap<string, PolicySet['agreements'][number]>;
  /** By name. */
  clusters: PolicySet['clusters'];
  /** By name. */
  exceptions: readonly Named<PolicyExceptionSpec>[];
  /** Rules in their order of evaluation that could match. */
  bisoRulesFor(facts: AdmissionFacts, data: DataFacts): readonly CompiledBisoRule[];
  /** Rules that could match in their precedence, for a flow between two single regions towards an end cleared for a class. */
  trafficRulesFor(facts: AdmissionFacts, data: DataFacts, flow: { source: string; destination: string; clearance: Classification; end: OtherEnd }): readonly CompiledTrafficRule[];
  /** Whether some rule about such data asks more of a node than its region. */
  asksForNode(data: DataFacts): boolean;
  bisoRuleCount: number;
  trafficRuleCount: number;
}

/** By code unit, not by locale: the order must be the same on every machine. */
export const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

const SEVERITY: Record<Light, number> = { Red: 0, Yellow: 1, Green: 2 };

/** Precedence of TrafficRules: priority descending, then Red before Yellow before Green, then name. Total, because names are unique. */
export function comparePrecedence(a: Named<TrafficRuleSpec>, b: Named<TrafficRuleSpec>): number {
  return b.spec.priority - a.spec.priority || SEVERITY[a.spec.light] - SEVERITY[b.spec.light] || byText(a.name, b.name);
}

const named = (a: { name: string }, b: { name: string }) => byText(a.name, b.name);
const compiled = (text: string | undefined, use: ExpressionUse, functions: Functions) => (text === undefined ? null : compileExpression(text, use, functions));
const prefixed = (prefix: string, list: readonly string[] | undefined) => (list?.length ? list.map((item) => `${prefix}:${item}`) : null);

/** Every version of a set has mostly the objects of the one before. */
class Specs {
  readonly policies = new WeakMap<BisoPolicySpec, { spec: BisoPolicySpec; rules: Omit<CompiledBisoRule, 'policy'>[] }>();
  readonly rules = new WeakMap<TrafficRuleSpec, { spec: TrafficRuleSpec; expression: Compilation | null }>();
}
const specs: Readonly<Record<Functions, Specs>> = { own: new Specs(), former: new Specs() };

function compilePolicy(policy: Named<BisoPolicySpec>, functions: Functions): CompiledBisoRule[] {
  const { policies } = specs[functions];
  let made = policies.get(policy.spec);
  if (!made) {
    const spec = withDefaults('BisoPolicy', policy.spec);
    made = { spec, rules: spec.rules.toSorted(named).map((rule) => ({ rule, expression: compiled(rule.requirement.expression, 'requirement', functions) })) };
    policies.set(policy.spec, made);
  }
  const filled = { ...policy, spec: made.spec };
  return made.rules.map((rule) => ({ policy: filled, ...rule }));
}

function compileTraffic(rule: Named<TrafficRuleSpec>, functions: Functions): CompiledTrafficRule {
  const { rules } = specs[functions];
  let made = rules.get(rule.spec);
  if (!made) {
    const spec = withDefaults('TrafficRule', rule.spec);
    made = { spec, expression: compiled(spec.conditions?.expression, 'condition', functions) };
    rules.set(rule.spec, made);
  }
  return { rule: { ...rule, spec: made.spec }, expression: made.expression };
}

const needOfBiso = ({ policy, rule: { match = {} } }: CompiledBisoRule) => ({
  any: firstNeed(
    selectorKeys('pod', match.podSelector),
    selectorKeys('namespace', match.namespaceSelector),
    prefixed('agreement', match.agreements),
    prefixed('regulation', match.regulations),
    anyRegion(match.destinationRegions) ? null : prefixed('to', match.destinationRegions),
    prefixed('class', match.classifications),
    prefixed('class', policy.spec.classifications),
  ),
});
const needOfTraffic = ({ rule: { spec } }: CompiledTrafficRule) => ({
  any: firstNeed(
    selectorKeys('pod', spec.source.podSelector),
    selectorKeys('namespace', spec.source.namespaceSelector),
    selectorKeys('end', spec.destination.podSelector),
    selectorKeys('endNamespace', spec.destination.namespaceSelector),
    prefixed('class', spec.source.classifications),
  ),
});

const ownKeys = ({ pod, namespace }: AdmissionFacts) => [...labelKeys('pod', pod?.labels ?? {}), ...labelKeys('namespace', namespace.labels)];

function bisoKeys(facts: AdmissionFacts, data: DataFacts): string[] {
  const towards = [...data.destinationRegions, ...(facts.pod?.pinnedRegions ?? [])];
  const regions = towards.includes('Global') ? [...towards, ...REGIONS] : towards;
  return [...ownKeys(facts), ...(prefixed('agreement', data.agreements) ?? []), ...(prefixed('regulation', data.regulations) ?? []), ...regions.map((region) => `to:${region}`), `class:${data.classification}`];
}

const endKeys = (end: OtherEnd) => (end ? [...labelKeys('end', end.labels), ...labelKeys('endNamespace', end.namespaceLabels)] : []);
const asksForMore = ({ rule, expression }: CompiledBisoRule) => rule.match?.nodeSelector !== undefined || (expression?.ok === true && expression.expression.needsNode === 'node');

const isAbout = ({ classification, sourceRegion, operationType }: DataFacts) => ({ policy: { spec }, rule: { match } }: CompiledBisoRule): boolean =>
  covers(spec.classifications, classification) && concernsRegion(spec.regions, sourceRegion)
  && covers(match?.classifications, classification) && concernsRegion(match?.sourceRegions, sourceRegion)
  && covers(match?.operationTypes, operationType);

function compile(set: PolicySet): CompiledPolicySet {
  const functions: Functions = protocolOf(set) >= 2 ? 'own' : 'former';
  const biso = set.policies.toSorted(named).flatMap((policy) => compilePolicy(policy, functions));
  const traffic = set.rules.map((rule) => compileTraffic(rule, functions)).toSorted((a, b) => comparePrecedence(a.rule, b.rule));
  // One for all data: one for each class, region and operation took up to 80 times the memory.
  const bisoIndex = new RuleIndex(biso.map((rule) => ({ rule, ...needOfBiso(rule) })));
  const trafficIndex = new RuleIndex(traffic.map((rule) => ({ rule, ...needOfTraffic(rule) })));
  const aboutNodes = biso.filter(asksForMore);
  return {
    set,
    agreements: new Map(set.agreements.map((agreement) => [agreement.name, agreement])),
    clusters: set.clusters.toSorted(named).map((cluster) => ({ ...cluster, spec: withDefaults('EncCluster', cluster.spec) })),
    exceptions: (set.exceptions ?? []).toSorted(named),
    bisoRulesFor: (facts, data) => bisoIndex.candidates(() => bisoKeys(facts, data), isAbout(data)),
    asksForNode: (data) => aboutNodes.some(isAbout(data)),
    trafficRulesFor: (facts, { classification, operationType }, { source, destination, clearance, end }) =>
      trafficIndex.candidates(() => [...ownKeys(facts), ...endKeys(end), `class:${classification}`], ({ rule: { spec } }) =>
        covers(spec.source.classifications, classification) && coversRegion(spec.source.regions, source)
        && covers(spec.destination.classifications, clearance) && coversRegion(spec.destination.regions, destination)
        && covers(spec.operationTypes, operationType)),
    bisoRuleCount: biso.length,
    trafficRuleCount: traffic.length,
  };
}

const cache = new WeakMap<PolicySet, CompiledPolicySet>();

/** Compiled once for each PolicySet object: sets are immutable, keep the object to keep what was compiled. Defaults that a spec lacks are filled in. */
export function compilePolicySet(set: PolicySet): CompiledPolicySet {
  let made = cache.get(set);
  if (!made) cache.set(set, (made = compile(set)));
  return made;
}
