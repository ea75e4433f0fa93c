// Starts the court: a verifying client of the chain, its threshold compared with the ledger's, and the API.
import { MICRO_PER_BPI as BPI } from '../../api/amounts.js';
import { hostAndPort } from '../../api/listen.js';
import { drain } from '../../api/drain.js';
import { stackOf } from '../../api/reasonOf.js';
import { settlesWithin } from '../../api/settlesWithin.js';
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
/** The court's status is asked for when validators are away, too. */
const STATUS_MS = 1_000;

type Reader = Pick<ChainClient, 'getState'>;

/** In BPI. */
async function thresholdInForce(client: Reader, genesis: Genesis): Promise<number> {
  const { value } = await client.getState<{ arbitrationThreshold?: number }>('parameters');
  return (value?.arbitrationThreshold ?? genesis.economy?.parameters.arbitrationThreshold ?? AGREED_THRESHOLD * BPI) / BPI;
}

/** A vote can change it. Gives the last one known if validators do not answer; all who ask meanwhile share one reading. */
export function latestThreshold(client: Reader, genesis: Genesis, atStart: number): () => Promise<number> {
  let known = atStart;
  let reading: Promise<unknown> | undefined;
  return async () => {
    reading ??= thresholdInForce(client, genesis).then((now) => (known = now), () => undefined).finally(() => (reading = undefined));
    await settlesWithin(reading, STATUS_MS);
    return known;
  };
}

/** The ledger decides by its own number: a court that claimed another would mislead. Throws CourtError. */
export async function mustAgree(client: Reader, genesis: Genesis, threshold: number): Promise<void> {
  const inForce = await thresholdInForce(client, genesis);
  if (inForce !== threshold)
    throw new CourtError('BadRequest', `--arbitration-threshold ${threshold}: the ledger has ${inForce} BPI; use that, or propose a change of parameter arbitrationThreshold`);
}

/** Answers at once, and resolves when it follows the chain: it tries until validators answer. Throws CourtError. */
export async function startCourt(config: CourtConfig, print: (line: string) => void): Promise<() => Promise<void>> {
  const { bpciEndpoint: endpoints, genesis, jurisdiction, arbitrationThreshold, legalFrameworkVersion, courtApiPort, host } = config;
  const client = createChainClient({ endpoints, genesis, timing: { startMs: TRY_MS } });
  let ready = false;
  const context = { client, jurisdiction, arbitrationThreshold: latestThreshold(client, genesis, arbitrationThreshold), legalFrameworkVersion, ready: () => ready };
  const app = courtApplication(context, (error) => print(`error: ${stackOf(error)}`));
  const server = await serve(app, host, courtApiPort);
  const stop = async () => {
    await drain(server);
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
