// NetworkPolicies in enforced namespaces. They add up: any egress rule opens what the operator's leave closed. So it takes a right of its own, and leaves a receipt (ADR 38).
import { isDeepStrictEqual } from 'node:util';
import { CUT_POLICY, FLOWS_POLICY_PREFIX } from '../../api/labels.js';
import { wholeSpecHash } from '../../chain/client/podSpecHash.js';
import type { Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type Check } from './check.js';
import { enforcementOf } from './enforcement.js';
import { noted, recordedLabels } from './outside.js';

const NAME = '(object != null ? object : oldObject).metadata.name';
const IS_OPERATORS = `${NAME} == "${CUT_POLICY}" || ${NAME}.startsWith("${FLOWS_POLICY_PREFIX}")`;
const OPENS = 'object != null && has(object.spec.egress) && size(object.spec.egress) > 0 && (oldObject == null || object.spec != oldObject.spec)';
/** Where `faultOf` finds one, in CEL: the API server asks about no other request. */
export const BEARS_ON_FLOWS = `${IS_OPERATORS} || (${OPENS})`;

function faultOf(name: string, { namespace, object, oldObject }: AdmissionRequest): Violation | undefined {
  if (name === CUT_POLICY || name.startsWith(FLOWS_POLICY_PREFIX))
    return guard('OperatorsNetworkPolicy', 'the operator keeps flows closed by the NetworkPolicy of that name', 'leave it to the operator, which follows the TrafficRules and policies');
  const egress = object?.spec?.['egress'];
  if (!Array.isArray(egress) || egress.length === 0 || isDeepStrictEqual(object?.spec, oldObject?.spec)) return undefined;
  const cure = `leave out spec.egress, or have it applied by somebody who may open the flows of namespace ${namespace} (docs/enforcement.md#who-may-open-flows)`;
  return guard('OpensFlows', 'NetworkPolicies add up, so its egress rules let the pods that it selects send there whatever the traffic light says', cure);
}

export const checkNetworkPolicy: Check = async (request, context) => {
  const { namespace, user, userInfo, object, oldObject } = request;
  // A request for a whole collection names none.
  const { name = request.name, uid = '' } = (object ?? oldObject)?.metadata ?? {};
  const fault = user === context.operatorUser ? undefined : faultOf(name, request);
  const enforcement = fault && (await enforcementOf(namespace, context));
  if (!fault || !enforcement) return null;
  return factsOf(request, context, {
    cluster: enforcement.cluster,
    namespace: { name: namespace, labels: recordedLabels(enforcement.namespace.labels, context) },
    object: { kind: 'NetworkPolicy', namespace, name, uid, specHash: object?.spec ? wholeSpecHash(object.spec) : '' },
    guards: [(await context.mayOpenFlows(userInfo, namespace)) ? noted(fault) : fault],
  });
};
