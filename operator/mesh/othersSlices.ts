// EndpointSlices of a Service that are not the operator's: Kubernetes leaves its own as they are when a Service loses its selector, and they lead calls past the chain.
import { boundedCache } from '../../api/boundedCache.js';
import { FIELD_MANAGER, SLICE_LABELS } from '../../api/labels.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, within, type KubeList, type Service } from '../../kube/kubeObject.js';
import { askedOf, type Fault } from './askedOf.js';
import type { EndpointSlice } from './endpointSlices.js';

const MOST_READ = 16;

/** Asked for when a Service has changed, and while there are some: a watch would bring those of all Services of the cluster. */
export class OthersSlices {
  /** By uid, the resourceVersion of a Service that had none. */
  readonly #without = boundedCache<string>(10_000);

  constructor(private readonly api: Pick<KubeApi, 'get'>) {}

  /** Rejects with KubeError. */
  async faultsOf(service: Service): Promise<Fault[]> {
    const { name, namespace, uid, resourceVersion = '' } = service.metadata;
    const asked = askedOf(service);
    if (!asked || 'fault' in asked || this.#without.get(uid) === resourceVersion) return [];
    const labelSelector = `${SLICE_LABELS.service}=${name},${SLICE_LABELS.managedBy}!=${FIELD_MANAGER}`;
    const { items } = await this.api.get<KubeList<EndpointSlice>>(within(namespace, RESOURCES.EndpointSlice).collection, { labelSelector, limit: MOST_READ });
    if (items.some(({ endpoints }) => (endpoints ?? []).length > 0)) {
      const cure = `kubectl -n ${namespace} delete --ignore-not-found endpoints ${name}; kubectl -n ${namespace} delete endpointslices -l '${labelSelector}'`;
      return [{ code: 'OthersSlices', message: `other EndpointSlices lead its calls past the chain, also to pods that are gone, as when it had a selector before: ${cure}` }];
    }
    this.#without.set(uid, resourceVersion);
    return [];
  }
}
