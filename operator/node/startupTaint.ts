// Takes off the taint with which a new node may come: until then an autoscaler drains no other node for it (docs/operations/nodes.md#autoscaling).
import { STARTUP_TAINT } from '../../api/labels.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, type Node } from '../../kube/kubeObject.js';

/** False when the node has changed since it was seen, and has to be looked at again. Throws KubeError. */
export async function removeStartupTaint(api: Pick<KubeApi, 'patch'>, { metadata: { name, resourceVersion }, spec: { taints = [] } = {} }: Node): Promise<boolean> {
  const others = taints.filter(({ key }) => key !== STARTUP_TAINT);
  if (others.length === taints.length) return true;
  try {
    await api.patch(RESOURCES.Node.path(name), 'application/merge-patch+json', { metadata: { resourceVersion }, spec: { taints: others } });
    return true;
  } catch (error) {
    if (isKubeError(error, 'Conflict', 'NotFound')) return false;
    throw error;
  }
}
