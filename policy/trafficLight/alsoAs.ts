// What leaves a pod is of two operations: the pod's own, and a Transfer. A verdict records only one of them.
import { withDefaults } from '../../api/defaults.js';
import { lightTowards } from '../evaluate.js';
import type { AdmissionFacts, DataFacts, PolicySet } from '../types.js';
import type { FlowFinding } from './decideFlow.js';

const priorityOf = ({ spec }: PolicySet['rules'][number]): number => withDefaults('TrafficRule', spec).priority;

/** What a rule that names the other operation type says of the flow, unless one of a higher priority decides it; none or one. `facts` have data. */
export function alsoAs(operationType: DataFacts['operationType'], set: PolicySet, facts: AdmissionFacts, destination: string): FlowFinding[] {
  const naming = set.rules.filter(({ spec }) => spec.operationTypes?.some((type) => type === operationType));
  if (naming.length === 0 || operationType === facts.data!.operationType) return [];
  const other = lightTowards(set, { ...facts, data: { ...facts.data!, operationType } }, destination);
  const { rule: own } = lightTowards(set, facts, destination).flow;
  const [its, owns] = [naming.find(({ name }) => name === other.flow.rule), set.rules.find(({ name }) => name === own)];
  return its && (!owns || priorityOf(owns) <= priorityOf(its)) ? [other] : [];
}
