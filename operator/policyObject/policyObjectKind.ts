// BisoPolicies, TrafficRules and PolicyExceptions: members of the policy set that differ in their spec only, so one reconciler serves them all.
import type { ResourceKind, StatusPart } from '../reconcile/resourceReconciler.js';
import { Rivals } from '../reconcile/rivals.js';
import { plan, status } from './decide.js';
import { gather, type PolicyObject, type PolicyObjectSources, type SeenPolicyObject } from './gather.js';
import { Successors } from './successors.js';

export function policyObjectKind<R extends PolicyObject>(
  kind: R['kind'],
  sources: PolicyObjectSources,
  rulesAndPolicies: () => PolicyObject[],
): ResourceKind<R, SeenPolicyObject<R>> {
  const rivals = new Rivals();
  const successors = new Successors(rulesAndPolicies);
  return {
    kind,
    async gather(object, refused, minHeight) {
      const seen = await gather(sources, object, refused, minHeight);
      return { ...seen, yields: rivals.yields(seen), awaits: successors.awaitedBy(object) };
    },
    applied: (object, outcome) => rivals.applied(object, outcome),
    plan: (seen) => plan(seen as SeenPolicyObject),
    status: (seen, present) => status(seen as SeenPolicyObject, present) as StatusPart<R>,
  };
}
