// The webhook server: wires chain, API server, certificate and HTTPS together.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { CommanderError } from 'commander';
import { Backlog } from '../api/backlog.js';
import { drain } from '../api/drain.js';
import { createHealthServer } from '../api/healthServer.js';
import { listen } from '../api/listen.js';
import { reasonOf } from '../api/reasonOf.js';
import { createChainClient } from '../chain/client/chainClient.js';
import { LONG_RUNNING } from '../chain/client/timing.js';
import { ChainError } from '../chain/client/chainError.js';
import { hashOfJson } from '../chain/client/hashOfJson.js';
import { loadKeyFile } from '../chain/client/keyFile.js';
import { TransportError } from '../chain/client/transport.js';
import type { ChainClient } from '../chain/client/types.js';
import { untilReached } from '../chain/client/untilReached.js';
import { VerdictClock } from '../chain/client/verdictClock.js';
import { SILENT_MS, type KubeApi, type KubeApiOptions } from '../kube/kubeApi.js';
import { kubeApiFor } from '../kube/kubeApiFor.js';
import { answerMutating, answerValidating } from './answer.js';
import { holdsNobodyUp } from './checks/enforcement.js';
import { ConfigError, readConfig, type WebhookConfig } from './config.js';
import { liveObjects } from './liveObjects.js';
import { createLogger, type Logger } from './logger.js';
import { createMetrics } from './metrics.js';
import { LOOK_EVERY_MS, MissedPolicies } from './missedPolicies.js';
import { PlacementBook } from './placementBook.js';
import { watchNamespaces } from './namespaces.js';
import { watchPersonalNames } from './personal/openingSecrets.js';
import { createApp, createHttpsServer } from './server.js';
import { BACKLOG_BYTES, type AnswerContext } from './recordVerdict.js';
import { Turns } from './turns.js';
import { certificateFor, Upkeep } from './upkeep.js';

/** Under load, verdicts of so many milliseconds go to the validators together. */
const GATHER_MS = 40;
/** With the second try, less than the API server waits for an answer: what hangs for longer would only keep a connection from the next request, and its refusal would not be heard. */
const LOOKUP_MS = 9_000 - SILENT_MS;
/** The API server keeps its connections to a replica that its Service names no more. */
const LINGER_MS = 1_000;

const badConfig = (message: string) => new ConfigError(message);

function openApi(kubeconfig: string | undefined, options?: KubeApiOptions): KubeApi {
  try {
    return kubeApiFor(kubeconfig, options);
  } catch (error) {
    throw new ConfigError(kubeconfig === undefined ? reasonOf(error) : `--kubeconfig ${kubeconfig}: ${reasonOf(error)}`);
  }
}

function openChain({ chainEndpoints, genesis, key, stateDir }: WebhookConfig, logger: Logger): ChainClient {
  const headFile = path.join(stateDir, `head-${hashOfJson(genesis).slice(0, 16)}.json`);
  return createChainClient({ endpoints: chainEndpoints, genesis, key: loadKeyFile(key), logger, headFile, timing: { ...LONG_RUNNING, gatherMs: GATHER_MS } });
}

/** Validators may come up after this program; until they do, every question is refused. */
const followChain = (client: ChainClient, logger: Logger): Promise<void> =>
  untilReached(() => client.start(), {
    isFinal: (error) => error instanceof ChainError && (error.code === 'BadConfiguration' || error.code === 'Stopped'),
    tell: (error) => logger.warn('the chain cannot be followed yet; trying again', { code: (error as ChainError).code ?? 'Unexpected', reason: reasonOf(error) }),
  });

async function run(config: WebhookConfig): Promise<void> {
  const logger = createLogger(config.logLevel);
  const metrics = createMetrics();
  const api = openApi(config.kubeconfig);
  const lookups = openApi(config.kubeconfig, { timeoutMs: LOOKUP_MS });
  const client = openChain(config, logger);
  const clock = new VerdictClock({ client, logger });
  const missed = new MissedPolicies({ api, client, logger, blockTimeMs: config.genesis.consensus.blockTimeMs, now: clock.now });
  let ready = false;
  const health = createHealthServer({ notReady: () => (ready ? missed.fault : 'the chain is not followed yet'), metrics: () => metrics.registry.metrics() });
  await listen(health, { host: config.host, port: config.metricsPort, flag: '--metrics-port' }, badConfig);

  const namespaces = watchNamespaces(api, logger, metrics, lookups);
  const persons = watchPersonalNames(api, logger, metrics, lookups);
  const placements = new PlacementBook();
  client.onBlock((block) => placements.note(block));
  const context: AnswerContext = {
    client,
    backlog: new Backlog(BACKLOG_BYTES),
    missed: () => missed.fault,
    placements,
    persons: persons.names,
    namespaceLabels: (name, now) => namespaces.labels(name, now),
    lastLabels: (name) => namespaces.lastLabels(name),
    ...liveObjects(lookups),
    namespaces: () => namespaces.all(),
    now: clock.now,
    clock,
    operatorUser: config.operatorUser,
    hostNamespaces: config.hostNamespaces,
  };
  const turns = new Turns((namespace) => holdsNobodyUp(namespace, config));
  client.onBlock((block) => turns.note(block));
  const app = createApp(
    { validate: (request) => turns.through(request, () => answerValidating(request, context)), mutate: (request) => answerMutating(request, context) },
    metrics,
    logger,
  );
  const clientAuthority = config.clientCa === undefined ? undefined : readFileSync(config.clientCa, 'utf8');
  const serving = await certificateFor(config);
  const server = createHttpsServer(app, serving, clientAuthority);
  await listen(server, { host: config.host, port: config.port, flag: '--port' }, badConfig);

  const upkeep = new Upkeep({ config, api, context, server, clientAuthority, metrics, logger }, serving);
  const stopping = new AbortController();
  const stop = async () => {
    if (stopping.signal.aborted) return;
    stopping.abort();
    ready = false;
    logger.info('stopping');
    await drain(server, { lingerMs: LINGER_MS });
    const stopped = Promise.all([upkeep.stop(), namespaces.stop(), persons.stop(), client.stop()]);
    // They wait for what was asked, and an API server that does not answer keeps a request for half a minute.
    api.close();
    await stopped;
    process.exit(0);
  };
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => void stop());

  await Promise.all([followChain(client, logger), namespaces.start(), persons.start()]);
  setInterval(() => void missed.look(), LOOK_EVERY_MS);
  // What is not registered is not asked, so it is not ready either.
  await upkeep.begin(stopping.signal);
  if (stopping.signal.aborted) return;
  ready = true;
  logger.info('ready', { port: config.port, metricsPort: config.metricsPort, registered: config.register ?? config.registerService ?? 'no', chainId: client.chainId });
}

/** What the user can put right ends with code 2. */
const isConfiguration = (error: unknown) =>
  error instanceof ConfigError ||
  (error instanceof TransportError && error.code === 'BadEndpoint') ||
  (error instanceof ChainError && (error.code === 'BadConfiguration' || error.code === 'BadKeyFile'));

try {
  await run(readConfig(process.argv.slice(2)));
} catch (error) {
  if (error instanceof CommanderError) process.exit(error.exitCode === 0 ? 0 : 2);
  if (error instanceof ChainError && error.code === 'Stopped') process.exit(0);
  console.error(`enc-webhooks: ${reasonOf(error)}`);
  process.exit(isConfiguration(error) ? 2 : 1);
}
