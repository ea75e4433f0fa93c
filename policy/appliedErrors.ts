// What refuses a BisoPolicy or TrafficRule that somebody applies or proposes: all that validators would refuse of it, and more.
import { withDefaults } from '../api/defaults.js';
import type { FieldError } from '../api/fieldError.js';
import type { BisoPolicy, TrafficRule } from '../api/index.js';
import { sameJson } from '../api/sameJson.js';
import { foregoneCondition, foregoneRequirements } from './foregone.js';
import type { PolicySet } from './types.js';
import { validateBisoPolicy, validateTrafficRule } from './validatePolicy.js';

/** The text in force can always be applied again, as from a backup: an agreement or a vote may allow no other. */
function isInForce({ kind, metadata, spec }: BisoPolicy | TrafficRule, set: PolicySet | undefined): boolean {
  const inForce = (kind === 'BisoPolicy' ? set?.policies : set?.rules)?.find(({ name }) => name === metadata.name);
  return inForce !== undefined && sameJson(withDefaults(kind, spec), withDefaults(kind, inForce.spec));
}

/** Of one that has the shape of its kind. */
export function appliedErrors(resource: BisoPolicy | TrafficRule, set?: PolicySet): FieldError[] {
  if (isInForce(resource, set)) return [];
  const errors = resource.kind === 'BisoPolicy' ? validateBisoPolicy(resource.spec) : validateTrafficRule(resource.spec);
  if (errors.length > 0) return errors;
  return resource.kind === 'BisoPolicy' ? foregoneRequirements(resource.spec) : foregoneCondition(resource.spec);
}
