// Labels of namespaces: watched, and asked for live when the watch does not know one yet or has broken off.
import { Informer, type InformerMetrics } from '../kube/informer.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { RESOURCES, type KubeList, type KubeObject } from '../kube/kubeObject.js';
import type { Logger } from './logger.js';

export interface Namespaces {
  /** `now`: asked for live in any case, for a watch can lag. Throws KubeError when the API server is asked and does not tell. */
  labels(name: string, now?: boolean): Promise<Record<string, string>>;
  /** As the watch told them last, however long ago; none where it has not. */
  lastLabels(name: string): Record<string, string>;
  /** All of them, asked for live. */
  all(): Promise<{ name: string; labels: Record<string, string> }[]>;
  /** Resolves when they are known, or the API server refuses to list them: then each is asked for. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** `lookups`: for one that a request waits for. */
export function watchNamespaces(api: KubeApi, logger: Logger, metrics: InformerMetrics, lookups = api): Namespaces {
  const { Namespace } = RESOURCES;
  const informer = new Informer<KubeObject>(api, Namespace, logger, metrics);
  return {
    async labels(name, now = false) {
      const known = informer.following && !now ? informer.get(name) : undefined;
      return (known ?? (await lookups.get<KubeObject>(Namespace.path(name)))).metadata.labels ?? {};
    },
    lastLabels: (name) => informer.get(name)?.metadata.labels ?? {},
    async all() {
      const { items } = await api.get<KubeList<KubeObject>>(Namespace.collection);
      return items.map(({ metadata }) => ({ name: metadata.name, labels: metadata.labels ?? {} }));
    },
    start: () => informer.startOrDoWithout(),
    stop: () => informer.stop(),
  };
}
