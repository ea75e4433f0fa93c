// Verified blocks of the past, one after the other, from the client.
import type { ChainClient } from '../../chain/client/types.js';
import type { FinalisedBlock } from '../../chain/types.js';
import { CliError } from '../bpci/cliError.js';

/** Longer than a faulty validator can hold up one read (chain/inflow.ts). */
const PATIENCE_MS = 30_000;

/** Blocks `from` to `to`, each verified. Throws CliError when the next one does not arrive in time, ChainError 'Pruned' when it was dropped. */
export async function* readBlocks(client: Pick<ChainClient, 'onBlock'>, from: number, to: number): AsyncIterable<FinalisedBlock> {
  const arrived: (FinalisedBlock | Error)[] = [];
  let wake: () => void = () => undefined;
  const take = (one: FinalisedBlock | Error): void => {
    if (one instanceof Error || one.header.height <= to) arrived.push(one);
    wake();
  };
  const stop = client.onBlock(take, from, take);
  try {
    for (let height = from; height <= to; height++) {
      if (arrived.length === 0) await arrival(height, (resolve) => (wake = resolve));
      const next = arrived.shift()!;
      if (next instanceof Error) throw next;
      yield next;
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
