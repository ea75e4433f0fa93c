// enc-operator: reconciles the custom resources with the chain, and places and binds pods, while it holds the lease.
import { randomUUID } from 'node:crypto';
import os from 'node:os';
import { createHealthServer } from '../api/healthServer.js';
import { listen } from '../api/listen.js';
import { journalSignatures } from '../chain/client/journalSignatures.js';
import { createChainClient } from '../chain/client/chainClient.js';
import { LONG_RUNNING } from '../chain/client/timing.js';
import { readConfig, type OperatorConfig } from './config.js';
import { Leadership } from './leadership.js';
import { runProgram, untilStopped } from './program.js';
import { describeError } from '../kube/describeError.js';
import { HolderWatch, reachableAt } from './runtime/holderWatch.js';
import { kubeApiFor } from '../kube/kubeApiFor.js';
import { LeaderElection } from './runtime/leaderElection.js';
import { createLogger } from './runtime/logger.js';
import { createMetrics } from './runtime/metrics.js';
import { startWithPatience } from './startWithPatience.js';

/** Under load, placements and reports of so many milliseconds go to the validators together, and so share a block. */
const GATHER_MS = 150;
/** Whoever stands by sees that much later that the leader is gone. */
const LOOK_MS = 250;
/** The operator that stands by keeps a silent connection to the health port, and makes a new one whenever that is closed. */
const SILENT_CONNECTION_MS = 30_000;

/** Resolves with the exit code when it was asked to stop or cannot go on. */
async function run(config: OperatorConfig): Promise<number> {
  const logger = createLogger('enc-operator', config.logLevel);
  const metrics = createMetrics();
  const api = kubeApiFor(config.kubeconfig);
  const client = createChainClient({ endpoints: config.endpoints, genesis: config.genesis, key: config.key, logger, timing: { ...LONG_RUNNING, gatherMs: GATHER_MS } });
  const identity = `${os.hostname()}_${randomUUID()}`;
  const { leaseDurationMs } = config;
  const election = new LeaderElection(
    api,
    {
      namespace: config.leaseNamespace,
      name: 'enc-operator',
      identity,
      address: reachableAt(config.metricsHost, config.metricsPort),
      durationMs: leaseDurationMs,
      renewDeadlineMs: leaseDurationMs * 0.9,
      retryMs: LOOK_MS,
      renewMs: leaseDurationMs / 3,
    },
    logger,
    undefined,
    new HolderWatch(),
  );
  const journal = { namespace: config.leaseNamespace, signatures: journalSignatures(client, config.key) };
  const leadership = new Leadership(election, { api, connect: (mayWrite) => kubeApiFor(config.kubeconfig, { mayWrite }), client, genesis: config.genesis, logger, metrics, identity, journal, nodeAccounts: config.nodeAccounts, dns: config.dns });
  let reached = false;
  const health = createHealthServer({ notReady: () => (reached ? leadership.notReady() : 'the chain is not reached yet'), metrics: () => metrics.registry.metrics() }, SILENT_CONNECTION_MS);
  await listen(health, { host: config.metricsHost, port: config.metricsPort, flag: '--metrics-port' });
  const stopping = new AbortController();
  process.once('unhandledRejection', (error) => {
    const { code, message, stack } = describeError(error);
    logger.error(`a promise was rejected unseen: ${message}`, { code, stack });
    stopping.abort();
  });
  const lead = async (): Promise<void> => {
    await startWithPatience(() => client.start(), logger, stopping.signal);
    reached = true;
    if (!stopping.signal.aborted) await leadership.run();
  };
  const code = await untilStopped(lead, stopping, logger);
  logger.info('stopping', { code });
  await leadership.stop().catch(() => undefined);
  await client.stop();
  health.close().closeAllConnections();
  api.close();
  return code;
}

await runProgram('enc-operator', readConfig, run);
