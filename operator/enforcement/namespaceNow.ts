// A namespace as the API server has it, for what is not to be done on the word of a watch that may lag.
import type { KubeApi } from '../../kube/kubeApi.js';
import { isUnreadable } from '../../kube/kubeError.js';
import { RESOURCES, type KubeList, type KubeObject } from '../../kube/kubeObject.js';

/** Undefined where there is none, or none that can be read. By a list, for the operator's role has no `get`. Rejects with KubeError. */
export async function namespaceNow(api: Pick<KubeApi, 'get'>, name: string): Promise<KubeObject | undefined> {
  const list = await api.get<KubeList<KubeObject>>(RESOURCES.Namespace.collection, { fieldSelector: `metadata.name=${name}` }).catch((error: unknown) => (isUnreadable(error) ? undefined : Promise.reject(error)));
  const [namespace] = list?.items ?? [];
  return namespace && { ...namespace, apiVersion: 'v1', kind: 'Namespace' };
}
