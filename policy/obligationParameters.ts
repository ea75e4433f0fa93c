// Names of obligations' parameters that mean nothing here, or that the validators cannot read: for whoever tests or applies a TrafficRule.
import { isPastEndOfMonth } from '../api/calendarDay.js';
import type { FieldError } from '../api/fieldError.js';
import type { Resource, TrafficObligation, TrafficRule, TrafficRuleSpec } from '../api/index.js';
import { schemaErrors } from '../api/validate/schemaErrors.js';
import { validateResource } from '../api/validate/validateResource.js';
import { PARAMETERS } from '../api/validate/validateTrafficRule.js';

/** `algorithm` is only passed on, to whoever keeps the obligation. */
const knownOf = (type: TrafficObligation['type']): readonly string[] => (type === 'encrypt' ? ['ports', 'algorithm'] : PARAMETERS[type].oneOf);

const parametersOf = ({ obligations = [] }: TrafficRuleSpec) =>
  obligations.flatMap(({ type, parameters = {} }, index) => Object.keys(parameters).map((name) => ({ type, name, path: `spec.obligations[${index}].parameters` })));

/** One sentence for each. They are not refused, for they may be meant for a service mesh. */
export const unknownParameters = (spec: TrafficRuleSpec): string[] =>
  parametersOf(spec)
    .filter(({ type, name }) => !knownOf(type).includes(name))
    .map(({ type, name, path }) => `${path}: nothing here reads ${JSON.stringify(name).slice(0, 100)}; ${type} has ${knownOf(type).join(', ')}. Correct the name, unless it is meant for a service mesh`);

/** Not by parsing: with / or # in its password it is no URL, or one of another host. A port and an e-mail address are none. */
const WITH_PASSWORD = [/^\w+:\/\/[^/?#]*@/, /^\w+:\/\/[^/?#@:[]*:(?!\d+[/?#])[^@]*@/, /^(?!mailto:)\w+:[^/@]+@/i];
const hasPassword = (to = ''): boolean => WITH_PASSWORD.some((form) => form.test(to.trim()));

/** Refused, where other faults of a recipient are warned of: the rule would take it to the chain. */
const passwordErrors = ({ obligations = [] }: TrafficRuleSpec): FieldError[] =>
  obligations.flatMap(({ parameters: { to } = {} }, index) =>
    hasPassword(to) ? [{ path: `spec.obligations[${index}].parameters.to`, value: '…', message: 'has a user or password in it, which everybody could read', cure: 'leave them out' }] : []);

/** The ledger takes it, and would keep the flow open for up to three days of the next month. */
const dayErrors = ({ obligations = [] }: TrafficRuleSpec): FieldError[] =>
  obligations.flatMap(({ type, parameters: { at = '' } = {} }, index) =>
    type === 'expire' && isPastEndOfMonth(at) ? [{ path: `spec.obligations[${index}].parameters.at`, value: at, message: 'is past the end of its month', cure: 'name a day that there is' }] : []);

/** validateResource, which throws on a parameter that is named as a member of every object, and has to go on so for old blocks. */
export function validateApplied(resource: Resource, old?: Resource): FieldError[] {
  const isRule = resource.kind === 'TrafficRule' && schemaErrors('TrafficRule', resource).length === 0;
  if (!isRule) return validateResource(resource, old);
  const { spec } = resource as TrafficRule;
  const reserved = parametersOf(spec).filter(({ name }) => name in Object.prototype);
  const errors = [...reserved.map(({ name, path }) => ({ path, value: name, message: 'cannot be the name of a parameter', cure: 'give it another' })), ...passwordErrors(spec), ...dayErrors(spec)];
  return errors.length > 0 ? errors : validateResource(resource, old);
}
