// With which of the few values of class, regions and operation a rule is asked.
import type { BisoPolicySpec, BisoRule, TrafficRuleSpec } from '../../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, REGIONS } from '../../api/labels.js';
import { covers } from '../covers.js';
import { concernsRegion, coversRegion } from '../regions.js';
import { ALL, BOTH, ofFewValues, type Triable, type Values } from './demands.js';

/** A node is chosen for the request that created the pod. */
export const AT_PLACEMENT: Values = { ...ALL, 'request.operation': ['CREATE'] };

export const matchedByPolicy = (spec: BisoPolicySpec, { match = {} }: BisoRule): Values => ({
  'data.classification': CLASSIFICATIONS.filter((one) => covers(spec.classifications, one) && covers(match.classifications, one)),
  'data.sourceRegion': REGIONS.filter((one) => concernsRegion(spec.regions, one) && concernsRegion(match.sourceRegions, one)),
  'data.operationType': OPERATION_TYPES.filter((one) => covers(match.operationTypes, one)),
});

export function matchedByTrafficRule({ source, destination, operationTypes, conditions, light }: TrafficRuleSpec): Values {
  // What was not measured fulfils the condition of a Red rule, and is false in its expression.
  const measured = (wanted: boolean | undefined) => BOTH.filter((one) => wanted === undefined || one === wanted || (light === 'Red' && !one));
  return {
    'data.classification': CLASSIFICATIONS.filter((one) => covers(source.classifications, one)),
    'data.sourceRegion': REGIONS.filter((one) => concernsRegion(source.regions, one)),
    'data.operationType': OPERATION_TYPES.filter((one) => covers(operationTypes, one)),
    'flow.sourceRegion': REGIONS.filter((one) => coversRegion(source.regions, one)),
    'flow.destinationRegion': REGIONS.filter((one) => coversRegion(destination.regions, one)),
    'flow.destinationClassification': CLASSIFICATIONS.filter((one) => covers(destination.classifications, one)),
    'flow.encrypted': measured(conditions?.encrypted),
    'flow.healthy': measured(conditions?.healthy),
  };
}

/** It asks for the node's region, and besides only for what has few values. */
export function askingRegion({ requirement }: BisoRule): Triable | undefined {
  const expression = ofFewValues(requirement.expression, 'requirement');
  return expression?.needsNode === 'region' ? expression : undefined;
}
