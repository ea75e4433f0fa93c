// What leaves a pod is of two operations: the pod's own, and a Transfer. A verdict records only one of them.
import { withDefaults } from '../../api/defaults.js';
import { askedOfSent } from '../evaluate.js';
import type { AdmissionFacts, LiveFacts, PolicySet } from '../types.js';
import { decidePairs, type FlowFinding } from './decideFlow.js';

const priorityOf = ({ spec }: PolicySet['rules'][number]): number => withDefaults('TrafficRule', spec).priority;

/** What rules that name the other operation type say of the flow, for each pair of regions where none of a higher priority decides it. `facts` have data. */
export function alsoAs(operationType: string, set: PolicySet, facts: AdmissionFacts, destination: string, live?: Partial<LiveFacts>): FlowFinding[] {
  const naming = set.rules.filter(({ spec }) => spec.operationTypes?.some((type) => type === operationType));
  if (naming.length === 0 || operationType === facts.data!.operationType) return [];
  const own = decidePairs(askedOfSent(set, facts, live), destination);
  return decidePairs(askedOfSent(set, { ...facts, data: { ...facts.data!, operationType } }, live), destination).filter(({ flow }, pair) => {
    const [its, owns] = [naming.find(({ name }) => name === flow.rule), set.rules.find(({ name }) => name === own[pair]!.flow.rule)];
    return its && (!owns || priorityOf(owns) <= priorityOf(its));
  });
}
