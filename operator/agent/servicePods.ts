// Which pods serve the Services whose calls the chain shares: watches Services, and pods in the namespaces of those alone.
import { askedOf, isAsking, MOST_ENDPOINTS } from '../mesh/askedOf.js';
import { isPausing, podEndpoints } from '../mesh/podEndpoints.js';
import { podCopy } from '../podCopy.js';
import { Allowance } from '../../kube/allowance.js';
import { Informer } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, within, type Pod, type Service } from '../../kube/kubeObject.js';
import type { Logger } from '../runtime/logger.js';
import type { OperatorMetrics } from '../runtime/metrics.js';
import { MOST_IN_ALL, type WantedEndpoint } from './endpointPlan.js';

export interface ServicePodsSources {
  api: KubeApi;
  logger: Logger;
  metrics: OperatorMetrics;
  /** Who serves may be others now. */
  changed: () => void;
}

/** Endpoints of one namespace, or ports where these have none: it gets no more than half of them. */
const MOST_WALKED = 2 * MOST_IN_ALL;

export class ServicePods {
  readonly #services: Informer<Service>;
  readonly #allowance = new Allowance();
  /** By namespace. */
  readonly #pods = new Map<string, Informer<Pod>>();
  /** Of the namespaces that asked at the start, and so may have endpoints that are to stay. Nobody waits for later ones, or a tenant could have all wait by asking again and again. */
  readonly #awaited = new WeakSet<Informer<Pod>>();

  constructor(private readonly sources: ServicePodsSources) {
    const { api, logger, metrics, changed } = sources;
    this.#services = new Informer<Service>(api, RESOURCES.Service, logger, metrics, { skipsUnreadable: true, rationing: { allowance: this.#allowance }, indexBy: (service) => (isAsking(service) ? service.metadata.namespace : undefined) });
    this.#services.onChange(({ object }) => {
      this.#follow(object.metadata.namespace);
      changed();
    });
  }

  start(): void {
    void this.#services.start();
  }
  async stop(): Promise<void> {
    await Promise.all([this.#services.stop(), ...[...this.#pods.values()].map((pods) => pods.stop())]);
  }

  /** Undefined until the first copies are complete. */
  wanted(): WantedEndpoint[] | undefined {
    if (!this.#services.synced || [...this.#pods.values()].some((pods) => !pods.synced && this.#awaited.has(pods))) return undefined;
    return this.#ofEach((service, pods) => endpointsOf(service, pods));
  }

  /** Of pods that are not ready now, as many as a service has room for beside the others. */
  pausing(): WantedEndpoint[] {
    return this.#ofEach((service, pods) => {
      const pausing = endpointsOf(service, pods, isPausing);
      return pausing.length === 0 ? [] : pausing.slice(0, MOST_ENDPOINTS - endpointsOf(service, pods).length);
    });
  }

  #ofEach(find: (service: Service, pods: readonly Pod[]) => WantedEndpoint[]): WantedEndpoint[] {
    return [...this.#pods].flatMap(([namespace, copy]) => {
      const pods = copy.list();
      const found: WantedEndpoint[] = [];
      let walked = 0;
      for (const service of this.#services.byIndex(namespace)) {
        const some = find(service, pods);
        found.push(...some);
        if ((walked += Math.max(some.length, service.spec.ports?.length ?? 0)) >= MOST_WALKED) break;
      }
      return found;
    });
  }

  #follow(namespace: string): void {
    const pods = this.#pods.get(namespace);
    const isAsked = this.#services.byIndex(namespace).length > 0;
    if (isAsked === (pods !== undefined)) return;
    if (pods) {
      this.#pods.delete(namespace);
      void pods.stop();
      return;
    }
    const { api, logger, metrics, changed } = this.sources;
    const made = new Informer<Pod>(api, within(namespace, RESOURCES.Pod), logger, metrics, podCopy(this.#allowance));
    this.#pods.set(namespace, made);
    if (!this.#services.synced) this.#awaited.add(made);
    made.onChange(changed);
    void made.start().then(changed);
  }
}

function endpointsOf(service: Service, pods: readonly Pod[], isMeant?: (pod: Pod) => boolean): WantedEndpoint[] {
  const asked = askedOf(service);
  if (!asked || !('pods' in asked)) return [];
  const serviceId = `${service.metadata.namespace}/${service.metadata.name}`;
  return podEndpoints(service, asked.pods, pods, isMeant).endpoints.map(({ endpointUrl, pod }) => ({ serviceId, nodeId: pod.spec.nodeName!, endpointUrl, capabilities: [] }));
}
