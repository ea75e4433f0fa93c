// Verified blocks of the past, one after the other, from the client.
import type { ChainClient } from '../../chain/client/types.js';
import type { FinalisedBlock } from '../../chain/types.js';
import { CliError } from '../bpci/cliError.js';

/** Longer than a faulty validator can hold up one read (chain/inflow.ts). */
const PATIENCE_MS = 30_000;

/** Blocks `from` to `to`, each verified. Throws CliError when the next one does not arrive in time. */
export async function* readBlocks(client: Pick<ChainClient, 'onBlock'>, from: number, to: number): AsyncIterable<FinalisedBlock> {
  const arrived: FinalisedBlock[] = [];
  let wake: () => void = () => undefined;
  const stop = client.onBlock((block) => {
    if (block.header.height <= to) arrived.push(block);
    wake();
  }, from);
  try {
    for (let height = from; height <= to; height++) {
      if (arrived.length === 0) await arrival(height, (resolve) => (wake = resolve));
      yield arrived.shift()!;
    }
  } finally {
    stop();
  }
}

function arrival(height: number, listen: (resolve: () => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new CliError(`block ${height} did not arrive within ${PATIENCE_MS} ms; are the validators running?`)), PATIENCE_MS);
    listen(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}
