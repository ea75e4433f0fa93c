// The agent's part in who serves which service, put together: finds the endpoints, has them signed, and tells the ledger how they answer.
import type { ChainClient } from '../../chain/client/types.js';
import type { NodeKey } from '../../chain/client/keyFile.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import { Controller } from '../runtime/controller.js';
import type { Informer } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import type { ConfigMap } from '../../kube/kubeObject.js';
import type { Logger } from '../runtime/logger.js';
import type { OperatorMetrics } from '../runtime/metrics.js';
import { sparingly } from '../runtime/sparingly.js';
import { announcedIn, type AgentConfig } from './config.js';
import { EndpointBeats } from './endpointBeats.js';
import { withinRoom, type WantedEndpoint } from './endpointPlan.js';
import { offeredSigner, ownSigner } from './endpointSigners.js';
import { endpointsOnLedger } from './endpointsOnLedger.js';
import { ServicePods } from './servicePods.js';
import { ToSignReconciler } from './toSign.js';

export interface AgentParts {
  config: AgentConfig;
  api: KubeApi;
  client: ChainClient;
  chain: ChainWriter;
  logger: Logger;
  metrics: OperatorMetrics;
  keys: ReadonlyMap<string, NodeKey>;
  /** Where nodes' own agents sign instead: what they offer. */
  offers: Informer<ConfigMap> | undefined;
  isCommitted: (node: string) => boolean;
  isInCluster: (node: string) => boolean;
}

export function agentEndpoints({ config, api, client, chain, logger, metrics, keys, offers, isCommitted, isInCluster }: AgentParts): { start(): void; stop(): Promise<void> } {
  const changed = sparingly(() => {
    beats.changed();
    toSign?.queue.add('endpoints');
  });
  const pods = new ServicePods({ api, logger, metrics, changed });
  const announced = announcedIn(config.nodes);
  const wanted = (listed: readonly WantedEndpoint[]) => {
    const [serving, pausing] = [pods.wanted(), pods.pausing()];
    const kept = new Set(withinRoom([...(serving ?? []), ...pausing]));
    const isKept = (endpoint: WantedEndpoint) => kept.has(endpoint);
    return { wanted: [...listed, ...(serving ?? []).filter(isKept)], pausing: pausing.filter(isKept), complete: serving !== undefined };
  };
  const signed = () => {
    const { wanted: serving, pausing, complete } = wanted(announced);
    return { wanted: withinRoom([...serving, ...pausing]), complete };
  };
  const toSign = config.toSign && new Controller(new ToSignReconciler({ api, place: config.toSign, wanted: signed }), logger, metrics, { workers: 1 });
  const beats: EndpointBeats = new EndpointBeats({
    chain,
    logger,
    // Those of the nodes file would keep a node that has left on the ledger.
    wanted: () => wanted(announced.filter(({ nodeId }) => isInCluster(nodeId))),
    // Also of a node whose key it lacks, if that is not there: its endpoints would keep it on the ledger.
    onLedger: () => endpointsOnLedger(client, ({ name, operator }) => operator === config.key.publicKey && (offers !== undefined || keys.has(name) || !isInCluster(name))),
    isCommitted,
    sign: offers ? offeredSigner((node) => offers.get(`${config.offers}/${node}`)) : ownSigner(client.chainId, keys),
  });
  offers?.onChange(sparingly(() => beats.changed()));
  return {
    start: () => {
      pods.start();
      toSign?.start();
      beats.start();
    },
    stop: async () => {
      beats.stop();
      await Promise.all([pods.stop(), toSign?.stop()]);
    },
  };
}
