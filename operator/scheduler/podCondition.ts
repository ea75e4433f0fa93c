// Sets one condition of a pod, never of another of its name.
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, type Pod, type PodCondition } from '../../kube/kubeObject.js';

/** `more`: other fields of its status. Rejects with KubeError: 'NotFound' when the pod is gone, 'Conflict' when it is another one by now. */
export async function setPodCondition(api: Pick<KubeApi, 'patch'>, { metadata: { name, namespace, uid, generation }, status }: Pod, condition: Omit<PodCondition, 'lastTransitionTime'>, more: object = {}): Promise<void> {
  const present = status?.conditions?.find((one) => one.type === condition.type && one.status === condition.status);
  await api.patch(`${RESOURCES.Pod.path(name, namespace)}/status`, 'application/strategic-merge-patch+json', {
    metadata: { uid },
    status: { ...more, conditions: [{ ...condition, observedGeneration: generation, lastTransitionTime: present?.lastTransitionTime ?? new Date().toISOString() }] },
  });
}
