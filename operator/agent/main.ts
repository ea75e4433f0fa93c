// The node agent (enc-cluster agent): commits nodes, with what they can give and where they stand, to the chain, signed with each node's own key.
import os from 'node:os';
import { createChainClient } from '../../chain/client/chainClient.js';
import { LONG_RUNNING } from '../../chain/client/timing.js';
import type { NodeKey } from '../../chain/client/keyFile.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { runProgram, untilStopped } from '../program.js';
import { Controller } from '../runtime/controller.js';
import { EventRecorder } from '../runtime/eventRecorder.js';
import { Informer } from '../../kube/informer.js';
import { kubeApiFor } from '../../kube/kubeApiFor.js';
import { RESOURCES, within, type ConfigMap, type Node } from '../../kube/kubeObject.js';
import { createLogger } from '../runtime/logger.js';
import { createMetrics } from '../runtime/metrics.js';
import { startWithPatience } from '../startWithPatience.js';
import { agentEndpoints } from './agentEndpoints.js';
import { AgentReconciler } from './agentReconciler.js';
import { challengeOffer } from './challenge.js';
import { readConfig, type AgentConfig } from './config.js';
import { Heartbeats } from './heartbeats.js';
import { bearsOnCommitment } from './decide.js';
import { nodeKeys } from './nodeKeys.js';
import { offeredCommitments } from './offeredCommitments.js';
import { ownCommitments } from './ownCommitments.js';
import { watchQuotes } from './quoteWatch.js';

async function run(config: AgentConfig): Promise<number> {
  const names = config.nodes.map(({ name }) => name);
  const keys: ReadonlyMap<string, NodeKey> = config.keyFolder === undefined ? new Map() : nodeKeys(config.keyFolder, names);
  const logger = createLogger('enc-node-agent', config.logLevel);
  const metrics = createMetrics();
  const api = kubeApiFor(config.kubeconfig);
  const client = createChainClient({ endpoints: config.endpoints, genesis: config.genesis, key: config.key, logger, timing: LONG_RUNNING });
  const stopping = new AbortController();

  const nodes = new Informer<Node>(api, RESOURCES.Node, logger, metrics);
  const chain = new ChainWriter(client, metrics);
  const places = new Map(config.nodes.map((place) => [place.name, place]));
  const offers = config.offers === undefined ? undefined : new Informer<ConfigMap>(api, within(config.offers, RESOURCES.ConfigMap), logger, metrics);
  const offered = offers && offeredCommitments({ client, offer: (name) => offers.get(`${config.offers}/${name}`), named: places, challenge: (name) => challengeOffer(chain, api, { name, namespace: config.offers! }) });
  const reconciler: AgentReconciler = new AgentReconciler({
    api,
    client,
    chain,
    account: config.key.publicKey,
    events: new EventRecorder(api, logger, os.hostname()),
    node: (name) => nodes.get(name),
    wake: (name) => controller.queue.add(name),
    commitments: offered ?? ownCommitments({ client, chain, places, keys, networkBandwidth: config.networkBandwidth }),
  });
  const controller = new Controller(reconciler, logger, metrics, { workers: 4, ...(offered && { flowOf: offered.flowOf }) });
  nodes.onChange((change) => {
    if (change.type !== 'updated' || bearsOnCommitment(change.old, change.object)) controller.queue.add(change.object.metadata.name);
  });
  offers?.onChange(({ object }) => controller.queue.add(object.metadata.name));
  /** Some may have left the cluster while no agent ran, or the ledger. */
  const learn = async () => {
    for (const name of [...(await reconciler.learn()), ...nodes.list().map(({ metadata }) => metadata.name)]) controller.queue.add(name);
  };
  const heartbeats = new Heartbeats({ api, chain, logger, places: config.nodes, committed: () => [...reconciler.committed], learn });
  const endpoints = agentEndpoints({ config, api, client, chain, logger, metrics, keys, offers, isCommitted: (name) => reconciler.committed.has(name), isInCluster: (name) => nodes.get(name) !== undefined });
  const begin = async (): Promise<void> => {
    await startWithPatience(() => client.start(), logger, stopping.signal);
    await Promise.all([nodes.start(), offers?.start()]);
    await startWithPatience(learn, logger, stopping.signal);
    const stopWatching = watchQuotes(client, () => reconciler.committed.forEach((name) => controller.queue.add(name)));
    stopping.signal.addEventListener('abort', stopWatching);
    controller.start();
    heartbeats.start();
    endpoints.start();
    logger.info('committing nodes', { nodes: offers ? `as their agents offer them in ${config.offers}` : names.length, chainId: client.chainId });
  };
  const code = await untilStopped(begin, stopping, logger);
  heartbeats.stop();
  controller.queue.close();
  const stopped = Promise.all([nodes.stop(), offers?.stop(), endpoints.stop()]);
  // They wait for what was asked, and an API server that does not answer keeps a request for half a minute.
  api.close();
  await stopped;
  await client.stop();
  return code;
}

await runProgram('enc-cluster agent', readConfig, run);
