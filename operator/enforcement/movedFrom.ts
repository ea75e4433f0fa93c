// What the ReplicaSet that a pod is being moved from says now: it may have been scaled, rolled out or deleted since.
import { RUNTIME_LABELS } from '../../api/labels.js';
import { OBJECT_NAME } from '../../api/validate/labelSyntax.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { ifThere, isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, trueCondition, type Deployment, type Pod, type ReplicaSet } from '../../kube/kubeObject.js';
import { TEMPLATE_HASHES } from '../rolledOutBy.js';

export interface MovedFrom {
  /** How many pods it wants. */
  wanted?: number | undefined;
  /** It wants none, and those that are to serve instead are not there yet. */
  isMissed?: boolean;
  /** It was deleted without its pods, which another may have adopted. */
  isOrphan?: boolean;
  /** A ResourceQuota keeps it from making pods. */
  isOverQuota?: boolean;
  /** Name of the Argo Rollout that is replacing it: it is neither the stable version of that nor the newest. */
  replacedIn?: string | undefined;
}

type Api = Pick<KubeApi, 'get'>;

/** A rollout scales an older ReplicaSet down as soon as none of its pods is ready, and does not count the one that is being moved. */
async function isUnavailable(api: Api, { metadata: { namespace, ownerReferences } }: ReplicaSet): Promise<boolean> {
  const owner = ownerReferences?.find(({ controller, kind }) => controller && kind === 'Deployment');
  const deployment = owner && (await ifThere(api.get<Deployment>(RESOURCES.Deployment.path(owner.name, namespace))));
  if (!deployment || deployment.metadata.uid !== owner.uid || deployment.metadata.deletionTimestamp !== undefined) return false;
  const { replicas, strategy } = deployment.spec as { replicas?: number; strategy?: { type?: string } };
  return replicas !== 0 && strategy?.type !== 'Recreate' && (deployment.status?.conditions ?? []).some(({ type, status }) => type === 'Available' && status === 'False');
}

async function rolloutReplacing(api: Api, { metadata: { namespace, labels, ownerReferences } }: ReplicaSet): Promise<string | undefined> {
  const owner = ownerReferences?.find(({ controller, apiVersion, kind }) => controller && apiVersion === RESOURCES.Rollout.apiVersion && kind === 'Rollout');
  if (!owner || !OBJECT_NAME.test(owner.name)) return undefined;
  try {
    const { status } = await api.get<{ status?: { stableRS?: string; currentPodHash?: string } }>(RESOURCES.Rollout.path(owner.name, namespace));
    return [status?.stableRS, status?.currentPodHash].includes(labels?.[TEMPLATE_HASHES.Rollout]) ? undefined : owner.name;
  } catch (error) {
    // Without the right to ask, it may be. Where the kind is not defined, the 404 has no reason.
    if (isKubeError(error, 'Forbidden')) return owner.name;
    if (isKubeError(error, 'NotFound', 'Http404')) return undefined;
    throw error;
  }
}

/** Nothing of a pod that is not being moved. Rejects with KubeError. */
export async function movedFrom(api: Api, { metadata: { namespace, labels, ownerReferences } }: Pod): Promise<MovedFrom> {
  const from = labels?.[RUNTIME_LABELS.moving];
  if (from === undefined) return {};
  const owner = ownerReferences?.find(({ uid }) => uid === from);
  if (!owner) return { isOrphan: true };
  const set = await ifThere(api.get<ReplicaSet>(RESOURCES.ReplicaSet.path(owner.name, namespace)));
  if (set?.metadata.uid !== from) return { wanted: 0 };
  const replacedIn = await rolloutReplacing(api, set);
  if (set.spec.replicas === 0) return { wanted: 0, isMissed: await isUnavailable(api, set), replacedIn };
  const isOverQuota = trueCondition(set, 'ReplicaFailure')?.message?.includes('exceeded quota') === true;
  return { wanted: set.spec.replicas, isOverQuota, replacedIn };
}
