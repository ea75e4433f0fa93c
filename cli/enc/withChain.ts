// Opens a verifying client for one command and closes it again, whatever happens.
import { createChainClient } from '../../chain/client/chainClient.js';
import { isStaleAt } from '../../chain/client/isStaleAt.js';
import type { ChainClient } from '../../chain/client/types.js';
import { timeOf } from '../bpci/table.js';
import { remark } from '../runProgram.js';
import { chainSettings, type ChainFlags, type ChainSettings } from './config.js';

export const FOR_ONE_COMMAND = {
  /** Who waits is a person: a validator that does not answer by then is down, or its address is wrong. */
  timing: { startMs: 15_000 },
  /** Whatever waits for a block has a time limit, and says what it waited for. */
  onLost: (): void => undefined,
};

export interface OpenChain extends ChainSettings {
  client: ChainClient;
  /** A search for receipts has found that no endpoint has the blocks before this one. */
  prunedBefore?: number;
}

export async function withChain<T>(flags: ChainFlags, use: (chain: OpenChain) => Promise<T>): Promise<T> {
  const settings = chainSettings(flags);
  const client = createChainClient({ ...settings, ...FOR_ONE_COMMAND });
  await client.start();
  const { height, timestamp } = client.head();
  if (isStaleAt(timestamp, settings.genesis.consensus.blockTimeMs, Date.now()))
    remark(`warning: the newest block of --endpoints is ${height}, of ${timeOf(timestamp)}: they are behind, the chain is halted, or this machine's clock is wrong. What follows is as of then`);
  try {
    return await use({ ...settings, client });
  } finally {
    await client.stop();
  }
}
