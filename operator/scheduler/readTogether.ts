// What many pods need in the same moment is read once: a thousand replicas with the same hundred claims would otherwise keep the API server, and with it everybody's pods, busy.
import { boundedCache } from '../../api/boundedCache.js';
import type { KubeApi, Query } from '../../kube/kubeApi.js';
import { RESOURCES } from '../../kube/kubeObject.js';

/** Whoever waits for a change looks again later than this. */
const MOMENT_MS = 250;
const MOST = 10_000;

/** Single objects alone; which volumes are free has to be known anew each time. What cannot be read is asked for again. */
export function readTogether(api: Pick<KubeApi, 'get'>): Pick<KubeApi, 'get'> {
  const recent = boundedCache<Promise<unknown>>(MOST, { ttl: MOMENT_MS, ttlAutopurge: true });
  return {
    get<T>(path: string, query?: Query, longest?: number) {
      if (path === RESOURCES.PersistentVolume.collection) return api.get<T>(path);
      const known = recent.get(path) as Promise<T> | undefined;
      if (known) return known;
      const read = api.get<T>(path, query, longest);
      recent.set(path, read);
      read.catch(() => recent.delete(path));
      return read;
    },
  };
}
