// With whom a pod takes turns where more are due than can be worked on.
import type { Flow } from '../../api/fairQueue.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { PodLike } from '../../policy/pod/podLike.js';

/** Pods that wait for a node with those that have one or are gone (undefined); among each, namespaces; in a namespace, priorities. */
export function flowOf(pod: Pod | undefined): Flow {
  if (!pod) return ['bound'];
  return [pod.spec.nodeName ? 'bound' : 'unbound', pod.metadata.namespace, String((pod as PodLike).spec?.priority ?? 0)];
}
