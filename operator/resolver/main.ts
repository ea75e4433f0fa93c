// enc-cluster resolver: service discovery from the chain, over DNS and HTTP; it needs neither a key nor Kubernetes (agreement 2.1).
import type { AddressInfo } from 'node:net';
import { createChainClient } from '../../chain/client/chainClient.js';
import { runProgram, untilStopped } from '../program.js';
import { createLogger } from '../runtime/logger.js';
import { startWithPatience } from '../startWithPatience.js';
import { readConfig, type ResolverConfig } from './config.js';
import { startDnsServer, startDnsTcpServer, startHttpServer } from './servers.js';
import { ServiceTable } from './serviceTable.js';

/** Resolves with the exit code when it was asked to stop or cannot go on. */
async function run({ endpoints, genesis, nodeAccounts, logLevel, host, dnsPort, httpPort }: ResolverConfig): Promise<number> {
  const logger = createLogger('enc-resolver', logLevel);
  const client = createChainClient({ endpoints, genesis, logger });
  const stopping = new AbortController();
  const table = new ServiceTable(client, logger, ({ serviceId, targets, height }) => logger.info('the calls are shared anew', { serviceId, targets: targets.length, height }), nodeAccounts);
  const dnsTcp = await startDnsTcpServer(table, host, dnsPort);
  // Where TCP came to listen: a kernel may have no IPv6.
  const { address, port } = dnsTcp.address() as AddressInfo;
  const dns = await startDnsServer(table, address, port);
  const http = await startHttpServer(table, host, httpPort);
  const begin = async (): Promise<void> => {
    await startWithPatience(() => client.start(), logger, stopping.signal);
    await startWithPatience(() => table.start(), logger, stopping.signal);
    logger.info('resolving', { host, dnsPort: port, httpPort, services: table.list().length });
  };
  const code = await untilStopped(begin, stopping, logger);
  table.stop();
  dns.close();
  dnsTcp.close();
  http.close();
  await client.stop();
  return code;
}

await runProgram('enc-cluster resolver', readConfig, run);
