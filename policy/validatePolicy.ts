// What is wrong with a BisoPolicy or TrafficRule in what it means: expressions that do not compile, rules that never match or contradict themselves.
import { withDefaults } from '../api/defaults.js';
import type { FieldError } from '../api/fieldError.js';
import type { BisoPolicySpec, BisoRule, TrafficRuleSpec } from '../api/index.js';
import { selectorErrors } from '../api/validate/labelSyntax.js';
import { contradictingRules, disjoint, disjointRegions, foreignRegions, impossibleSelector } from './contradictions.js';
import { compileExpression, type CompiledExpression } from './expression.js';
import { MAX_EXPRESSION_COST, MAX_POLICY_COST, type Counting } from './expressionCost.js';
import { firstLine } from './expressionRun.js';
import { MEMBERS, VARIABLES, type ExpressionInput, type ExpressionUse } from './expressionVariables.js';

export const NO_REQUEST: ExpressionInput = {
  facts: {
    operation: '', time: 0, requestUid: '', user: '', cluster: null, namespace: { name: '', labels: {} },
    object: { kind: '', namespace: '', name: '', uid: '', specHash: '' }, workload: null, data: null, pod: null, guards: [],
  },
  node: null, agreements: [], flow: null,
};

/** Steps. It is evaluated to see what it gives, also for who only proposes it. */
const MAX_CONSTANT_COST = 500;

/** An expression that reads nothing of the request and always gives `useless` is a mistake: it demands nothing, or never matches. */
function constantError(path: string, { text, constant, holds, cost }: CompiledExpression, useless: boolean, counting: Counting): FieldError[] {
  if (!constant) return [];
  if (counting === 'whole' && cost(counting).steps > MAX_CONSTANT_COST) return [{ path, value: text, message: 'reads nothing of the request', cure: 'let it depend on the request, or write true or false' }];
  let value: boolean;
  try {
    value = holds(NO_REQUEST);
  } catch (error) {
    return [{ path, value: text, message: `can never be evaluated: ${firstLine(error)}`, cure: 'let it depend on the request' }];
  }
  return value === useless ? [{ path, value: text, message: `is ${value} for every request`, cure: 'let it depend on the request, or leave it out' }] : [];
}

/** What a variable has, for who asked it for something else. */
function membersBefore(text: string, position: number): string {
  const variable = /(\w+)\.$/.exec(text.slice(0, position))?.[1] ?? '';
  const members = MEMBERS.get(variable);
  return members ? `; ${variable} has ${members.join(', ')}` : '';
}

/** For what people know from Kubernetes' own policies: by the text and by what was said of it. */
const ADVICE: readonly [text: RegExp, said: RegExp, cure: string][] = [
  [/[.[]\?/, /QUESTION/, 'there are no optional values; write "team" in pod.labels ? pod.labels["team"] : ""'],
  [/\.(all|exists|exists_one)\(\s*\w+\s*,\s*\w+\s*,/, /^Unknown variable/, 'a loop has one variable; write pod.labels.all(k, pod.labels[k] != "")'],
  [/pod\.images/, /^may take/, 'use startsWith or endsWith, or loop over pod.containers, of which there can be a quarter as many as images'],
];

const functionsOf = (counting: Counting) => (counting === 'whole' ? 'own' : 'former');

function expressionErrors(path: string, text: string | undefined, use: ExpressionUse, counting: Counting): FieldError[] {
  if (text === undefined) return [];
  const compiled = compileExpression(text, use, functionsOf(counting));
  const refused = (message: string, position: number | null): FieldError[] => {
    const at = position === null ? '' : ` at character ${position + 1}`;
    const members = counting === 'whole' && position !== null ? membersBefore(text, position) : '';
    const advice = counting === 'whole' ? ADVICE.find(([written, said]) => written.test(text) && said.test(message))?.[2] : undefined;
    return [{ path, value: text, message: `${message}${at}`, cure: advice ?? `write a CEL expression of type bool over ${VARIABLES[use]}${members}` }];
  };
  if (!compiled.ok) return refused(compiled.message, compiled.position);
  const { mistake } = compiled.expression;
  if (mistake && counting === 'whole') return refused(mistake.message, mistake.position);
  const { steps, position } = compiled.expression.cost(counting);
  if (steps > MAX_EXPRESSION_COST)
    return refused(`may take ${steps} steps on the largest request, more than ${MAX_EXPRESSION_COST}; let its loops run over shorter lists, or do less in them`, position);
  return constantError(path, compiled.expression, use === 'requirement', counting);
}

/** Of each rule, in steps; 0 for an expression that is refused by itself. */
function costsOf({ rules }: BisoPolicySpec, counting: Counting): number[] {
  return rules.map(({ requirement: { expression } }) => {
    const compiled = expression === undefined ? undefined : compileExpression(expression, 'requirement', functionsOf(counting));
    const steps = compiled?.ok ? compiled.expression.cost(counting).steps : 0;
    return steps > MAX_EXPRESSION_COST ? 0 : steps;
  });
}

/** Each expression is bounded by itself; many of them are bounded together. */
function costErrors(spec: BisoPolicySpec, counting: Counting): FieldError[] {
  const costs = costsOf(spec, counting);
  const total = costs.reduce((sum, cost) => sum + cost, 0);
  if (total <= MAX_POLICY_COST) return [];
  const dearest = costs.indexOf(Math.max(...costs));
  return [{ path: 'spec.rules', value: `${costs.length} rules`, message: `may take ${total} steps together on the largest request, more than ${MAX_POLICY_COST}; rules[${dearest}] takes the most`, cure: 'divide the policy, or let its loops run over shorter lists' }];
}

function neverMatches(path: string, value: readonly string[] | undefined, speaksOf: readonly string[]): FieldError[] {
  return [{ path, value, message: `never matches, for the policy speaks only of ${speaksOf.join(', ')}`, cure: 'take from one list what is in the other, or leave the match out' }];
}

/**
 * A rule that demands regions outside those it matches on refuses everything, which is better said as a Red TrafficRule. Data of other regions may well have
 * to be processed in these; before protocol version 2 the ledger refused that, too.
 */
function contradictoryRegions(path: string, { match, requirement }: BisoRule, policyRegions: readonly string[], counting: Counting): FieldError[] {
  const at = `${path}.requirement.regions`;
  const cure = 'write a TrafficRule with light Red, or let the lists overlap';
  type Matched = [what: string, regions: readonly string[] | undefined];
  const sources: Matched[] = [['match.sourceRegions', match.sourceRegions], ['spec.regions', match.sourceRegions === undefined ? policyRegions : undefined]];
  const of: Matched[] = [['match.destinationRegions', match.destinationRegions], ...(counting === 'former' ? sources : [])];
  const [found] = of.filter(([, regions]) => disjointRegions(regions, requirement.regions));
  return found ? [{ path: at, value: requirement.regions, message: `contradicts ${found[0]} (${found[1]!.join(', ')}): whatever matches is refused`, cure }] : [];
}

/** Of a spec that fits its schema; defaults that are not there yet are filled in. */
export function validateBisoPolicy(given: BisoPolicySpec, counting: Counting = 'whole'): FieldError[] {
  const spec = withDefaults('BisoPolicy', given);
  const ofRules = spec.rules.flatMap((rule, index) => {
    const path = `spec.rules[${index}]`;
    const { match, requirement } = rule;
    return [
      ...expressionErrors(`${path}.requirement.expression`, requirement.expression, 'requirement', counting),
      ...impossibleSelector(`${path}.match.podSelector`, match.podSelector),
      ...impossibleSelector(`${path}.match.namespaceSelector`, match.namespaceSelector),
      ...impossibleSelector(`${path}.match.nodeSelector`, match.nodeSelector),
      ...(counting === 'whole' ? [...selectorErrors(`${path}.match.nodeSelector`, match.nodeSelector), ...foreignRegions(`${path}.match.nodeSelector`, match.nodeSelector)] : []),
      ...(disjoint(match.classifications, spec.classifications) ? neverMatches(`${path}.match.classifications`, match.classifications, spec.classifications) : []),
      ...(disjointRegions(match.sourceRegions, spec.regions) ? neverMatches(`${path}.match.sourceRegions`, match.sourceRegions, spec.regions) : []),
      ...contradictoryRegions(path, rule, spec.regions, counting),
    ];
  });
  return [...ofRules, ...costErrors(spec, counting), ...contradictingRules(spec)];
}

/** RFC 3339. What else Date.parse reads, it reads in the machine's time zone: validators would differ on it. */
const isMoment = (text: string) => /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/.test(text) && !Number.isNaN(Date.parse(text));

/** What cannot be read would close the flow for good, at some ports or at all. */
function parameterErrors({ type, parameters: { ports, at } = {} }: TrafficRuleSpec['obligations'][number], path: string): FieldError[] {
  const isPort = (text: string) => /^ *[1-9][0-9]{0,4} *$/.test(text) && Number(text) <= 65_535;
  if (type === 'encrypt' && ports !== undefined && !ports.split(',').every(isPort)) return [{ path: `${path}.ports`, value: ports, message: 'is no list of ports', cure: 'write numbers, as 443,8443' }];
  return type === 'expire' && at !== undefined && !isMoment(at) ? [{ path: `${path}.at`, value: at, message: 'is no time', cure: 'write it as 2026-01-31T00:00:00Z' }] : [];
}

/** Of a spec that fits its schema; defaults that are not there yet are filled in. */
export function validateTrafficRule(given: TrafficRuleSpec, counting: Counting = 'whole'): FieldError[] {
  const { source, destination, conditions, obligations } = withDefaults('TrafficRule', given);
  const { timeWindow, expression } = conditions;
  return [
    ...expressionErrors('spec.conditions.expression', expression, 'condition', counting),
    ...(['podSelector', 'namespaceSelector'] as const).flatMap((selector) => [
      ...impossibleSelector(`spec.source.${selector}`, source[selector]),
      ...impossibleSelector(`spec.destination.${selector}`, destination[selector]),
    ]),
    ...(counting === 'whole' ? obligations.flatMap((obligation, index) => parameterErrors(obligation, `spec.obligations[${index}].parameters`)) : []),
    ...(timeWindow && timeWindow.from === timeWindow.to
      ? [{ path: 'spec.conditions.timeWindow', value: timeWindow, message: 'is empty: it ends when it begins', cure: 'give it a length, or leave it out for always' }]
      : []),
  ];
}
