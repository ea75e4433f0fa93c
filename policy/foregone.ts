// Expressions whose answer is the same whatever is asked. For whoever applies a policy: validators do not ask this.
import { withDefaults } from '../api/defaults.js';
import type { FieldError } from '../api/fieldError.js';
import type { BisoPolicySpec, BisoRule, TrafficRuleSpec } from '../api/index.js';
import { selectorText } from './labelSelector.js';
import { anyRegion } from './regions.js';
import { ALL, ofFewValues, selections, type Selectors, type Triable, type Values } from './trials/demands.js';
import { askingRegion, AT_PLACEMENT, matchedByPolicy, matchedByTrafficRule } from './trials/matched.js';
import { onlyAnswer, wholeBudget, type Budget } from './trials/trials.js';

interface Asking {
  /** The answer with which the rule does nothing. */
  idle: boolean | undefined;
  /** The values with which it is asked. */
  matched: Values;
  selectors: Selectors;
  cure: string;
}

function errorsOf(path: string, expression: Triable | undefined, { idle, matched, selectors, cure }: Asking, budget: Budget): FieldError[] {
  if (!expression) return [];
  const selected = selections([expression], selectors);
  const answer = onlyAnswer(expression, { ...ALL, ...matched }, budget, selected);
  if (answer === undefined) return [];
  const { text: value, members } = expression;
  if (onlyAnswer(expression, ALL, budget) === answer) return [{ path, value, message: `is ${answer} for all values of ${members().join(', ')}`, cure: `see whether && and || are the right way round; ${cure}` }];
  const where = [
    ...members().flatMap((member) => (matched[member] && matched[member].length < ALL[member]!.length ? `${member} is ${matched[member].join(' or ')}` : [])),
    ...selected.map(({ kind, selector }) => `its ${kind} asks for ${selectorText(selector)}`),
  ];
  return answer === idle && where.length > 0 ? [{ path, value, message: `is ${answer} for all that the rule matches, where ${where.join(' and ')}`, cure: 'change the expression, or let the rule match more' }] : [];
}

/** Its expression holds in none of its regions. */
function againstOwnRegions(path: string, rule: BisoRule, matched: Values, budget: Budget): FieldError[] {
  const [expression, { regions }] = [askingRegion(rule), rule.requirement];
  if (!expression || anyRegion(regions) || onlyAnswer(expression, { ...AT_PLACEMENT, ...matched, 'node.region': regions! }, budget) !== false) return [];
  return [{ path, value: expression.text, message: `is false in ${regions!.join(' and ')}, which requirement.regions demands: no pod that the rule matches could meet both`, cure: 'let the two agree on a region' }];
}

/** One that is false for all that its rule matches forbids that. One that is true for all of it is only needless beside other requirements. */
function ruleErrors(spec: BisoPolicySpec, rule: BisoRule, index: number, budget: Budget): FieldError[] {
  const [{ match, requirement }, matched] = [rule, matchedByPolicy(spec, rule)];
  const idle = anyRegion(requirement.regions) && !requirement.agreementInForce ? true : undefined;
  const path = `spec.rules[${index}].requirement.expression`;
  const errors = errorsOf(path, ofFewValues(requirement.expression, 'requirement'), { idle, matched, selectors: match, cure: 'to forbid all that the rule matches, write false' }, budget);
  return errors.length > 0 ? errors : againstOwnRegions(path, rule, matched, budget);
}

/** Of a spec in which validateBisoPolicy finds nothing. */
export function foregoneRequirements(given: BisoPolicySpec): FieldError[] {
  const [spec, budget] = [withDefaults('BisoPolicy', given), wholeBudget()];
  return spec.rules.flatMap((rule, index) => ruleErrors(spec, rule, index, budget));
}

/** Of a spec in which validateTrafficRule finds nothing. */
export function foregoneCondition(given: TrafficRuleSpec): FieldError[] {
  const spec = withDefaults('TrafficRule', given);
  const asking = { idle: false, matched: matchedByTrafficRule(spec), selectors: spec.source, cure: 'to match always, leave it out' };
  return errorsOf('spec.conditions.expression', ofFewValues(spec.conditions.expression, 'condition'), asking, wholeBudget());
}
