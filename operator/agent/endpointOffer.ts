// On each node: signs the service endpoints on it that the agent with the account asks for, and puts them beside the node's commitment (ADR 20).
import { isDeepStrictEqual } from 'node:util';
import type { NodeKey } from '../../chain/client/keyFile.js';
import { signServiceEndpoint } from '../../chain/client/serviceEndpoint.js';
import type { ServiceEndpoint } from '../../chain/types.js';
import { Controller, type PassResult, type Reconciler } from '../runtime/controller.js';
import { Informer } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, within, type ConfigMap } from '../../kube/kubeObject.js';
import type { Logger } from '../runtime/logger.js';
import type { OperatorMetrics } from '../runtime/metrics.js';
import type { WantedEndpoint } from './endpointPlan.js';
import { commitmentIn } from './offer.js';
import { toSignOn, type ConfigMapName } from './toSign.js';

const ENDPOINTS_KEY = 'endpoints.json';
/** Somebody may have deleted the offer. */
const LOOK_AGAIN_MS = 300_000;
const WAIT_FOR_OFFER_MS = 1_000;

/** Of a BLS signature, in hex. */
const SIGNATURE = /^[0-9a-f]{192}$/;
const isSigned = (endpoint: Partial<ServiceEndpoint> | null): endpoint is ServiceEndpoint =>
  typeof endpoint?.serviceId === 'string' && typeof endpoint.endpointUrl === 'string' && typeof endpoint.blsSignature === 'string' && SIGNATURE.test(endpoint.blsSignature);

/** Whether the signature is good is for the ledger to check; what is none would hold up the endpoints of all nodes, which are announced together. */
export function endpointsIn(offer: ConfigMap | undefined): ServiceEndpoint[] {
  try {
    const value = JSON.parse(offer?.data?.[ENDPOINTS_KEY] ?? '[]') as unknown;
    return Array.isArray(value) ? (value as (Partial<ServiceEndpoint> | null)[]).filter(isSigned) : [];
  } catch {
    return [];
  }
}

export interface EndpointOfferSources {
  api: Pick<KubeApi, 'get' | 'patch'>;
  namespace: string;
  chainId: string;
  key: NodeKey;
  /** On the node; undefined while that is not known. */
  toSign: (node: string) => readonly WantedEndpoint[] | undefined;
}

export class EndpointOfferReconciler implements Reconciler {
  readonly name = 'EndpointOffer';

  constructor(private readonly sources: EndpointOfferSources) {}

  async reconcile(name: string): Promise<PassResult> {
    const { api, namespace, chainId, key, toSign } = this.sources;
    const wanted = toSign(name);
    if (!wanted) return { quiet: 'it is not known what to sign' };
    const path = RESOURCES.ConfigMap.path(name, namespace);
    try {
      const offer = await api.get<ConfigMap>(path);
      // The ledger would refuse each of them again and again, for a fee.
      if (commitmentIn(offer)?.blsPublicKey !== key.publicKey) return { quiet: 'the node is not offered with this key yet', againMs: WAIT_FOR_OFFER_MS };
      const endpoints = wanted.map((endpoint) => signServiceEndpoint(chainId, endpoint, key.privateKey));
      if (isDeepStrictEqual(endpointsIn(offer), endpoints)) return { quiet: 'they are offered so', againMs: LOOK_AGAIN_MS };
      await api.patch(path, 'application/merge-patch+json', { data: { [ENDPOINTS_KEY]: endpoints.length > 0 ? JSON.stringify(endpoints) : null } });
      return { againMs: LOOK_AGAIN_MS };
    } catch (error) {
      if (isKubeError(error, 'NotFound')) return { quiet: 'the node itself is not offered yet', againMs: WAIT_FOR_OFFER_MS };
      throw error;
    }
  }

  /** The log has it; the node is not to blame. */
  showFailure(): Promise<void> {
    return Promise.resolve();
  }
}

export interface EndpointOfferParts extends Omit<EndpointOfferSources, 'toSign' | 'api'> {
  api: KubeApi;
  logger: Logger;
  metrics: OperatorMetrics;
  node: string;
  /** Where the agent with the account asks. */
  asked: ConfigMapName;
}

/** `offered`: the node's offer was written, and may be a new one without them. */
export function offerEndpoints({ api, logger, metrics, node, asked, ...sources }: EndpointOfferParts): { start(): void; offered(): void; stop(): Promise<void> } {
  const maps = new Informer<ConfigMap>(api, within(asked.namespace, RESOURCES.ConfigMap), logger, metrics, { query: { fieldSelector: `metadata.name=${asked.name}` } });
  const toSign = (name: string) => (maps.synced ? maps.list().flatMap((map) => toSignOn(name, map)) : undefined);
  const controller = new Controller(new EndpointOfferReconciler({ ...sources, api, toSign }), logger, metrics, { workers: 1 });
  maps.onChange((change) => {
    if (change.type !== 'updated' || change.old.data?.[node] !== change.object.data?.[node]) controller.queue.add(node);
  });
  return {
    start: () => {
      controller.start();
      void maps.start().then(() => controller.queue.add(node));
    },
    offered: () => controller.queue.add(node),
    stop: async () => {
      await Promise.all([maps.stop(), controller.stop()]);
    },
  };
}
