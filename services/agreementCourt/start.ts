// Starts the court: a verifying client of the chain, its threshold compared with the ledger's, and the API.
import { MICRO_PER_BPI as BPI } from '../../api/amounts.js';
import { hostAndPort } from '../../api/listen.js';
import { ChainError } from '../../chain/client/chainError.js';
import { createChainClient } from '../../chain/client/chainClient.js';
import type { ChainClient } from '../../chain/client/types.js';
import { untilReached } from '../../chain/client/untilReached.js';
import type { Genesis } from '../../chain/types.js';
import type { CourtConfig } from './config.js';
import { CourtError } from './courtError.js';
import { courtApplication, serve } from './server.js';

const TRY_MS = 10_000;
/** The plan's; a genesis or a vote may have changed it. */
const AGREED_THRESHOLD = 200;

/** The ledger decides by its own number: a court that claimed another would mislead. Throws CourtError. */
export async function mustAgree(client: Pick<ChainClient, 'getState'>, genesis: Genesis, threshold: number): Promise<void> {
  const { value } = await client.getState<{ arbitrationThreshold?: number }>('parameters');
  const inForce = (value?.arbitrationThreshold ?? genesis.economy?.parameters.arbitrationThreshold ?? AGREED_THRESHOLD * BPI) / BPI;
  if (inForce !== threshold)
    throw new CourtError('BadRequest', `--arbitration-threshold ${threshold}: the ledger has ${inForce} BPI; use that, or propose a change of parameter arbitrationThreshold`);
}

/** Answers at once, and resolves when it follows the chain: it tries until validators answer. Throws CourtError. */
export async function startCourt(config: CourtConfig, print: (line: string) => void): Promise<() => Promise<void>> {
  const { bpciEndpoint: endpoints, genesis, jurisdiction, arbitrationThreshold, legalFrameworkVersion, courtApiPort, host } = config;
  const client = createChainClient({ endpoints, genesis, timing: { startMs: TRY_MS } });
  let ready = false;
  const context = { client, jurisdiction, arbitrationThreshold, legalFrameworkVersion, ready: () => ready };
  const app = courtApplication(context, (error) => print(`error: ${(error as Error).stack ?? String(error)}`));
  const server = await serve(app, host, courtApiPort);
  const stop = async () => {
    await new Promise((resolve) => {
      server.close(resolve);
      server.closeAllConnections();
    });
    await client.stop();
  };
  print(`agreement court of ${jurisdiction} on http://${hostAndPort({ host, port: courtApiPort })}`);
  const patience = {
    isFinal: (error: unknown) => !(error instanceof ChainError) || error.code === 'BadConfiguration',
    tell: (error: unknown) => print(`the chain cannot be followed yet; trying again: ${(error as Error).message}`),
  };
  try {
    await untilReached(() => client.start(), patience);
    await untilReached(() => mustAgree(client, genesis, arbitrationThreshold), patience);
  } catch (error) {
    await stop();
    throw error;
  }
  ready = true;
  print(`follows chain "${client.chainId}" from height ${client.head().height}`);
  return stop;
}
