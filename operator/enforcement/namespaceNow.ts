// A namespace as the API server has it, for what is not to be done on the word of a watch that may lag.
import type { KubeApi } from '../../kube/kubeApi.js';
import { isUnreadable } from '../../kube/kubeError.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import { objectNamed } from '../../kube/objectNamed.js';

/** Undefined where there is none, or none that can be read. Rejects with KubeError. */
export const namespaceNow = (api: Pick<KubeApi, 'get'>, name: string): Promise<KubeObject | undefined> =>
  objectNamed(api, RESOURCES.Namespace, { name }).catch((error: unknown) => (isUnreadable(error) ? undefined : Promise.reject(error)));
