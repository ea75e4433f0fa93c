// Endpoints on their way to who can sign for their node: a ConfigMap with an entry for each node, written by who holds the account and read by nodes' own agents (ADR 20).
import type { KubeApi } from '../../kube/kubeApi.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import { RESOURCES, type ConfigMap } from '../../kube/kubeObject.js';
import { serverSideApply } from '../../kube/serverSideApply.js';
import type { WantedEndpoint } from './endpointPlan.js';

export interface ConfigMapName {
  namespace: string;
  name: string;
}

export function toSign({ namespace, name }: ConfigMapName, wanted: readonly WantedEndpoint[]): ConfigMap {
  const byNode = new Map<string, WantedEndpoint[]>();
  for (const endpoint of wanted) byNode.set(endpoint.nodeId, [...(byNode.get(endpoint.nodeId) ?? []), endpoint]);
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data: Object.fromEntries([...byNode].map(([node, endpoints]) => [node, JSON.stringify(endpoints)])) };
}

/** Those on this node; what else is in the ConfigMap is for others. */
export function toSignOn(node: string, { data }: ConfigMap): WantedEndpoint[] {
  const endpoints = JSON.parse(data?.[node] ?? '[]') as WantedEndpoint[];
  return endpoints.filter(({ nodeId }) => nodeId === node);
}

/** Somebody may have changed it. */
const WRITE_AGAIN_MS = 300_000;

export class ToSignReconciler implements Reconciler {
  readonly name = 'EndpointsToSign';
  #written = { text: '', at: -Infinity };

  constructor(private readonly sources: { api: KubeApi; place: ConfigMapName; wanted: () => { wanted: readonly WantedEndpoint[]; complete: boolean } }) {}

  async reconcile(): Promise<PassResult> {
    const { api, place, wanted } = this.sources;
    const { wanted: endpoints, complete } = wanted();
    if (!complete) return { quiet: 'it is not known of every Service who serves it' };
    const asked = toSign(place, endpoints);
    const text = JSON.stringify(asked.data);
    const now = performance.now();
    if (text === this.#written.text && now - this.#written.at < WRITE_AGAIN_MS) return { quiet: 'nodes are asked for these already', againMs: WRITE_AGAIN_MS };
    // It may be written though no answer comes.
    this.#written.at = -Infinity;
    await serverSideApply(api, RESOURCES.ConfigMap, asked);
    this.#written = { text, at: now };
    return { againMs: WRITE_AGAIN_MS };
  }

  /** The log has it; there is nobody's object to show it at. */
  showFailure(): Promise<void> {
    return Promise.resolve();
  }
}
