// An API server for tests of the whole operator, whose watches tell of nothing.
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { KubeObject } from '../../kube/kubeObject.js';

export const quietWatch: KubeApi['watch'] = (_path, _query, _onLine, signal, begun) => {
  begun?.();
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
};

/** A cluster with one object of each of these collections, which takes whatever is written. */
export const clusterOf = (objects: Record<string, KubeObject>, written: (path: string, object: object) => void = () => undefined) => {
  const write = (path: string, object: KubeObject) => {
    written(path, object);
    return Promise.resolve(object);
  };
  return {
    get: (path: string) => (path.includes('/deployments/') ? Promise.reject(new KubeError('NotFound', 404, path)) : Promise.resolve({ items: objects[path] ? [objects[path]] : [], metadata: { resourceVersion: '1' } })),
    watch: quietWatch,
    patch: (path: string, _type: string, object: KubeObject) => write(path, object),
    create: write,
  } as unknown as KubeApi;
};
