#!/usr/bin/env node
// The traffic light: wires chain, decisions and HTTP together (the plan: traffic-light start).
import { CommanderError } from 'commander';
import winston from 'winston';
import { drain } from '../../api/drain.js';
import { limitServer } from '../../api/limitServer.js';
import { http, KEEP_ALIVE_MS } from '../../api/http.js';
import { listen } from '../../api/listen.js';
import { oneAtATime } from '../../api/oneAtATime.js';
import { reasonOf } from '../../api/reasonOf.js';
import { createChainClient } from '../../chain/client/chainClient.js';
import { LONG_RUNNING } from '../../chain/client/timing.js';
import { ChainError } from '../../chain/client/chainError.js';
import { isStaleAt } from '../../chain/client/isStaleAt.js';
import { loadKeyFile } from '../../chain/client/keyFile.js';
import { untilReached } from '../../chain/client/untilReached.js';
import { VerdictClock } from '../../chain/client/verdictClock.js';
import { createApp } from './app.js';
import { readConfig, type TrafficLightConfig } from './config.js';
import { decide, StalePolicies } from './decide.js';
import { createMetrics } from './metrics.js';

const ASK_SERVICE_MS = 1_000;
const LIMITS = { maxHeaderSize: 16_384, headersTimeout: 5_000, requestTimeout: 15_000, connectionsCheckingInterval: 5_000, keepAliveTimeout: KEEP_ALIVE_MS };
const MAX_CONNECTIONS = 1_024;

/** Whether a service that was named answers; decisions do not depend on it. */
async function reachable(url: string | undefined): Promise<string> {
  if (url === undefined) return 'not named';
  const answer = await fetch(`${url}/healthz`, { signal: AbortSignal.timeout(ASK_SERVICE_MS) }).catch(() => undefined);
  return answer?.ok ? 'answers' : 'does not answer';
}

async function run(config: TrafficLightConfig): Promise<void> {
  const logger = winston.createLogger({
    level: config.logLevel,
    defaultMeta: { program: 'traffic-light' },
    format: winston.format.combine(winston.format.timestamp(), winston.format.json()),
    transports: [new winston.transports.Console()],
  });
  const metrics = createMetrics();
  const client = createChainClient({ endpoints: config.bpciEndpoint, genesis: config.genesis, key: loadKeyFile(config.key), logger, timing: LONG_RUNNING });
  const took = (milliseconds: number) => {
    metrics.seconds.observe(milliseconds / 1_000);
    if (milliseconds > config.decisionLatencyMs) metrics.slow.inc();
  };
  // By this machine's clock, whatever validators have said of it: old blocks that are doled out look like a clock that is ahead.
  const isStale = () => isStaleAt(client.policyHead().timestamp, config.genesis.consensus.blockTimeMs, Date.now());
  let ready = false;
  // What has expired for the validators has for a clock that is behind.
  const now = () => Math.max(Date.now(), ready ? client.head().timestamp : 0);
  const clock = new VerdictClock({ client, logger, own: now });
  const app = createApp({
    now,
    records: config.pipelineMode === 'real-time',
    async decide(request, record, waits) {
      const decision = await decide(request, record, { client, clock, took, isStale, waits });
      metrics.decisions.inc({ light: decision.state, recorded: String(record) });
      logger.debug('decided', { decisionId: decision.decisionId, state: decision.state, receiptId: decision.recorded?.receiptId });
      return decision;
    },
    // What is recorded is decided also while the chain is halted.
    ready: () => ready && (config.pipelineMode === 'real-time' || !isStale()),
    async status() {
      const [biso, court] = await Promise.all([reachable(config.bisoEndpoint), reachable(config.courtEndpoint)]);
      return { mode: config.pipelineMode, chainId: client.chainId, policyHeight: ready ? client.policySet().policyHeight : null, decisionLatencyMs: config.decisionLatencyMs, biso, court };
    },
    metrics,
    failed: (error) => void logger.error('no decision', { code: error instanceof ChainError || error instanceof StalePolicies ? error.code : 'InternalError', reason: reasonOf(error) }),
  });
  const server = http.createServer(LIMITS, oneAtATime(app));
  limitServer(server, MAX_CONNECTIONS);
  await listen(server, { host: config.host, port: config.dashboardPort, flag: '--dashboard-port' });

  const stopping = new AbortController();
  const stop = async () => {
    if (stopping.signal.aborted) return;
    stopping.abort();
    await drain(server);
    await client.stop();
    process.exit(0);
  };
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => void stop());
  await untilReached(() => client.start().then(() => void (ready = true)), {
    isFinal: (error) => error instanceof ChainError && error.code === 'BadConfiguration',
    tell: (error) => logger.warn('the chain cannot be followed yet; trying again', { reason: reasonOf(error) }),
    signal: stopping.signal,
  });
  logger.info('ready', { port: config.dashboardPort, mode: config.pipelineMode, chainId: client.chainId });
}

try {
  await run(readConfig(process.argv.slice(2)));
} catch (error) {
  if (error instanceof CommanderError) process.exit(error.exitCode === 0 ? 0 : 2);
  console.error(`traffic-light: ${reasonOf(error)}`);
  process.exit(error instanceof ChainError && error.code !== 'BadConfiguration' && error.code !== 'BadKeyFile' ? 1 : 2);
}
