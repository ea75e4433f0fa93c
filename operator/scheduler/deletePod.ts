// Deletes one pod that has to make way, never another of its name.
import { RUNTIME_LABELS } from '../../api/labels.js';
import { settlesWithin } from '../../api/settlesWithin.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError, isTooLarge } from '../../kube/kubeError.js';
import { RESOURCES, type Pod } from '../../kube/kubeObject.js';
import { setPodCondition } from './podCondition.js';

const SAID_WITHIN_MS = 5_000;

type Api = Pick<KubeApi, 'patch' | 'delete'>;

/** With its own grace period, unless `options` say otherwise. False where it is gone already. Rejects with KubeError. */
export async function removePod(api: Api, { metadata: { name, namespace, uid } }: Pod, options: object = {}): Promise<boolean> {
  const path = RESOURCES.Pod.path(name, namespace);
  const remove = () => api.delete(path, { preconditions: { uid }, ...options });
  // Its kubelet may have filled it, with texts of the tenant's, to the last byte that etcd stores: this label takes more than the time of its deletion.
  const makeRoom = () => api.patch(path, 'application/merge-patch+json', { metadata: { uid, labels: { [RUNTIME_LABELS.region]: null } } });
  try {
    await remove().catch((error: unknown) => (isTooLarge(error) ? makeRoom().then(remove) : Promise.reject(error)));
    return true;
  } catch (error) {
    if (isKubeError(error, 'NotFound', 'Conflict')) return false;
    throw error;
  }
}

/** That it did not fail by itself is said first, for the podFailurePolicy of its Job. Otherwise as removePod(). */
export async function deletePod(api: Api, pod: Pod, because: { reason: string; message: string }, options: object = {}): Promise<boolean> {
  // The webhooks are asked about a pod's status, and may have been on the node that is lost; its owner may write it without pause. It goes all the same.
  await settlesWithin(setPodCondition(api, pod, { type: 'DisruptionTarget', status: 'True', ...because }), SAID_WITHIN_MS);
  return removePod(api, pod, options);
}
