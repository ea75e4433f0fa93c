// One object as the API server has it now, read by a list: whoever may watch a kind may ask for that.
import type { KubeApi } from './kubeApi.js';
import { within, type KubeList, type KubeObject, type ResourceType } from './kubeObject.js';

/** Undefined where there is none. Rejects with KubeError, or SyntaxError. */
export async function objectNamed<T extends KubeObject>(api: Pick<KubeApi, 'get'>, resource: ResourceType, { namespace = '', name }: { namespace?: string | undefined; name: string }): Promise<T | undefined> {
  const { items: [item] } = await api.get<KubeList<T>>(within(namespace, resource).collection, { fieldSelector: `metadata.name=${name}` });
  return item && { apiVersion: resource.apiVersion, kind: resource.kind, ...item };
}
