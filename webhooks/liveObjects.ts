// Objects by their names, for requests that carry no more than that.
import type { KubeApi } from '../kube/kubeApi.js';
import { RESOURCES } from '../kube/kubeObject.js';
import type { KubeObject } from './admission/review.js';
import type { CheckContext } from './checks/check.js';
import { orNothing } from './ownObjects.js';

/** Asked live: another of the same name may have come since. */
export function liveObjects(api: KubeApi): Pick<CheckContext, 'pod' | 'workload'> {
  const live = (kind: 'Pod' | 'Workload', namespace: string, name: string) => orNothing(404, api.get<KubeObject>(RESOURCES[kind].path(name, namespace)));
  return {
    pod: (namespace, name) => live('Pod', namespace, name),
    workload: (namespace, name) => live('Workload', namespace, name),
  };
}
