// Objects that a request does not carry: those that it only names, the LimitRanges of its namespace, and the rights of who asks.
import { GROUP } from '../api/labels.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { ifThere, isTooLong } from '../kube/kubeError.js';
import { RESOURCES, within, type KubeList } from '../kube/kubeObject.js';
import { LIMIT_RANGE_BYTES, type LimitRangeLike } from '../policy/pod/limitRanges.js';
import type { KubeObject } from './admission/review.js';
import type { CheckContext } from './checks/check.js';

/** A pod may have megabytes, and many requests may wait for validators with it. */
const whoAndWhere = ({ metadata: { uid = '', labels = {} } = {}, spec }: KubeObject): KubeObject => ({ metadata: { uid, labels }, spec: { nodeName: spec?.['nodeName'] } });

/** Asked live: another of the same name may have come since. */
export function liveObjects(api: KubeApi): Pick<CheckContext, 'pod' | 'workload' | 'service' | 'limitRanges' | 'mayOpenFlows'> {
  const live = (kind: 'Pod' | 'Workload' | 'Service', namespace: string, name: string) => ifThere(api.get<KubeObject>(RESOURCES[kind].path(name, namespace)));
  return {
    pod: (namespace, name) => live('Pod', namespace, name).then((pod) => pod && whoAndWhere(pod)),
    workload: (namespace, name) => live('Workload', namespace, name),
    service: (namespace, name) => live('Service', namespace, name),
    limitRanges: (namespace) =>
      api.get<KubeList<LimitRangeLike>>(within(namespace, RESOURCES.LimitRange).collection, {}, LIMIT_RANGE_BYTES).then(
        ({ items }) => items,
        (error: unknown) => (isTooLong(error) ? [] : Promise.reject(error)),
      ),
    mayOpenFlows: async ({ username: user, uid, groups, extra }, name) => {
      // Of the cluster, with the namespace for a name: a Role that allows everything in a namespace must not give it.
      const spec = { user, uid, groups, extra, resourceAttributes: { verb: 'open', group: GROUP, resource: 'flows', name } };
      const { status } = await api.create<{ status: { allowed: boolean } }>('/apis/authorization.k8s.io/v1/subjectaccessreviews', { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec });
      return status.allowed;
    },
  };
}
