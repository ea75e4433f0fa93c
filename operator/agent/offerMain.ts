// The agent on a node of its own (enc-cluster offer): signs what the node can give with a key that stays there, and offers it to who holds the account (ADR 18).
import os from 'node:os';
import path from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { OBJECT_NAME } from '../../api/validate/labelSyntax.js';
import { keepKeysPrivate } from '../../chain/client/keyFile.js';
import { ConfigError, HelpShown, parseFlags } from '../config.js';
import { Controller } from '../runtime/controller.js';
import { describeError } from '../../kube/describeError.js';
import { EventRecorder } from '../runtime/eventRecorder.js';
import { Informer } from '../../kube/informer.js';
import { kubeApiFor } from '../../kube/kubeApiFor.js';
import { RESOURCES, type Node } from '../../kube/kubeObject.js';
import { createLogger, LOG_LEVELS, type LogLevel } from '../runtime/logger.js';
import { createMetrics } from '../runtime/metrics.js';
import { bandwidthOf, configMapOf, readNodePlaces } from './config.js';
import { bearsOnCommitment } from './decide.js';
import { offerEndpoints } from './endpointOffer.js';
import { nodeKeys } from './nodeKeys.js';
import { OfferReconciler } from './offerReconciler.js';
import type { ConfigMapName } from './toSign.js';
import { isTcti, Tpm } from './tpm.js';

interface Flags {
  kubeconfig?: string;
  node: string;
  namespace: string;
  chainId: string;
  nodesFile?: string;
  nodeKeys: string;
  networkBandwidth: number;
  toSign?: ConfigMapName;
  tpm?: string;
  keepBack?: string;
  logLevel: LogLevel;
}

function nodeName(text: string): string {
  if (!OBJECT_NAME.test(text)) throw new InvalidArgumentError('It must be the name of a Node.');
  return text;
}

function tpmName(text: string): string {
  if (!isTcti(text)) throw new InvalidArgumentError('It must be device:/dev/tpmrm0, or swtpm:host=HOST,port=PORT.');
  return text;
}

function readFlags(arguments_: readonly string[]): Flags {
  const command = new Command('enc-cluster offer')
    .description("Signs what this node can give with the node's own key, and offers it to the agent that commits nodes to the chain.")
    .option('--kubeconfig <file>', "kubeconfig of the account the program acts as; the pod's service account when absent")
    .requiredOption('--node <name>', 'the node it runs on', nodeName)
    .requiredOption('--namespace <name>', 'where offers are made: the --offers of enc-cluster agent')
    .requiredOption('--chain-id <id>', 'the chain that the commitment is for')
    .requiredOption('--node-keys <folder>', "folder of the node's BLS key, <name>.key; made when it is missing")
    .option('--nodes-file <file>', 'JSON list of {name, region, zone?}: where nodes stand that no label says it of')
    .option('--network-bandwidth <bits>', 'bits per second that the node commits', bandwidthOf, 1_000_000_000)
    .option('--to-sign <namespace/name>', 'ConfigMap of the service endpoints to sign: the --to-sign of enc-cluster agent', configMapOf)
    .option('--tpm <tcti>', "the node's TPM 2.0, as device:/dev/tpmrm0; without it the node is not attested", tpmName)
    .option('--keep-back <resource>', 'a resource of the node that is not offered, as the one by which a device plugin handed the TPM to this agent')
    .addOption(new Option('--log-level <level>', 'least level that is logged').choices([...LOG_LEVELS]).default('info'));
  return parseFlags<Flags>(command, arguments_);
}

async function run({ kubeconfig, node: name, namespace, chainId, nodesFile, nodeKeys: folder, networkBandwidth, toSign, tpm, keepBack, logLevel }: Flags): Promise<void> {
  const named = new Map(nodesFile === undefined ? [] : readNodePlaces(nodesFile).map((place) => [place.name, place]));
  keepKeysPrivate(folder);
  const key = nodeKeys(path.resolve(folder), [name]).get(name)!;
  const logger = createLogger('enc-node-offer', logLevel);
  const metrics = createMetrics();
  const api = kubeApiFor(kubeconfig);
  const nodes = new Informer<Node>(api, RESOURCES.Node, logger, metrics, { query: { fieldSelector: `metadata.name=${name}` } });
  const endpoints = toSign && offerEndpoints({ api, logger, metrics, node: name, namespace, chainId, key, asked: toSign });
  const reconciler = new OfferReconciler({ api, events: new EventRecorder(api, logger, os.hostname()), node: (one) => nodes.get(one), named, namespace, chainId, key, networkBandwidth, tpm: tpm === undefined ? undefined : new Tpm(tpm), keepBack, offered: endpoints?.offered });
  const controller = new Controller(reconciler, logger, metrics, { workers: 1 });
  nodes.onChange((change) => {
    if (change.type !== 'updated' || bearsOnCommitment(change.old, change.object)) controller.queue.add(name);
  });
  const asked = new Promise<void>((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => resolve());
  });
  void nodes.start();
  controller.start();
  endpoints?.start();
  logger.info('offering a node', { node: name, namespace, chainId, blsPublicKey: key.publicKey });
  await asked;
  const stopped = Promise.all([controller.stop(), nodes.stop(), endpoints?.stop()]);
  // They wait for what was asked, and an API server that does not answer keeps a request for half a minute.
  api.close();
  await stopped;
}

const BAD_CONFIG = 2;
try {
  await run(readFlags(process.argv.slice(2)));
  process.exit(0);
} catch (error) {
  if (error instanceof HelpShown) process.exit(0);
  console.error(`enc-cluster offer: ${describeError(error).message}`);
  process.exit(error instanceof ConfigError ? BAD_CONFIG : 1);
}
