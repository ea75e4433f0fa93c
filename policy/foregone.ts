// Expressions whose answer is the same whatever is asked. For whoever applies a policy: validators do not ask this.
import { withDefaults } from '../api/defaults.js';
import type { FieldError } from '../api/fieldError.js';
import type { BisoPolicySpec, BisoRule, TrafficRuleSpec } from '../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, REGIONS } from '../api/labels.js';
import { covers } from './covers.js';
import { ALL, askingRegion, AT_PLACEMENT, BOTH, ofFewValues, onlyAnswer, wholeBudget, type Budget, type Triable, type Values } from './expressionTrials.js';
import { anyRegion, concernsRegion, coversRegion } from './regions.js';

/** `idle`: the answer with which the rule does nothing; `matched`: the values with which it is asked. */
function errorsOf(path: string, expression: Triable | undefined, { idle, matched, cure }: { idle: boolean | undefined; matched: Values; cure: string }, budget: Budget): FieldError[] {
  const answer = expression && onlyAnswer(expression, { ...ALL, ...matched }, budget);
  if (!expression || answer === undefined) return [];
  const { text: value, members } = expression;
  if (onlyAnswer(expression, ALL, budget) === answer) return [{ path, value, message: `is ${answer} for all values of ${members().join(', ')}`, cure: `see whether && and || are the right way round; ${cure}` }];
  const where = members().flatMap((member) => (matched[member] && matched[member].length < ALL[member]!.length ? `${member} is ${matched[member].join(' or ')}` : []));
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
