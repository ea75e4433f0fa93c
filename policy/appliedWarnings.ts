// What of a valid BisoPolicy or TrafficRule works otherwise than its author may think, by itself or beside the others of a set.
import type { BisoPolicySpec, TrafficRuleSpec } from '../api/index.js';
import { contradictingPolicies } from './conflicts.js';
import { emptyNodeSelectors } from './emptyNodeSelectors.js';
import { unknownParameters } from './obligationParameters.js';
import { invertedLimits, openedByConditions, overlappingRules, permittingRules, refusingPolicies, shadowingRules, unmeasuredConditions } from './overlaps.js';
import { redundantPolicy } from './redundant.js';
import type { Named, PolicySet } from './types.js';
import { unsentNotices } from './unsentNotices.js';

/** The set's own policy of that name is passed over. */
export const policyWarnings = (set: PolicySet, applied: Named<BisoPolicySpec>): string[] => [
  ...emptyNodeSelectors(applied.spec),
  ...[contradictingPolicies, redundantPolicy, permittingRules].flatMap((find) => find(set, applied)),
];

/** The set's own rule of that name is passed over. */
export const ruleWarnings = (set: PolicySet, applied: Named<TrafficRuleSpec>): string[] => [
  ...unknownParameters(applied.spec),
  ...unsentNotices(applied.spec),
  ...[shadowingRules, overlappingRules, refusingPolicies, openedByConditions].flatMap((find) => find(set, applied)),
  ...invertedLimits(applied),
  ...unmeasuredConditions(set, applied),
];
