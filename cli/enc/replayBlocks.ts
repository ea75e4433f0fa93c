// An operation decided again with all that it followed from: the blocks up to its own are executed on the newest certified state before them that can be had.
import { parseJson } from '../../crypto/parseJson.js';
import { NodeError } from '../../chain/node/nodeError.js';
import { firstDifference } from '../../chain/ledger/firstDifference.js';
import type { FinalisedBlock } from '../../chain/types.js';
import { CliError } from '../bpci/cliError.js';
import { readBlocks } from './readBlocks.js';
import type { ReadReceipt } from './readReceipts.js';
import type { OpenChain } from './withChain.js';

export interface ReplayedBlocks {
  /** Height of the state that they were executed on; 0 = the genesis. */
  from: number;
  blocks: number;
  transactions: number;
}
export interface ReplayHooks {
  /** Before the first block. */
  begins(from: number): void;
  done(height: number): void;
}

/** Throws CliError: exit code 1 when something else comes out, 2 when the blocks cannot be had. */
export async function replayBlocks(chain: OpenChain, { statement, height }: ReadReceipt, fromGenesis: boolean, hooks: ReplayHooks): Promise<ReplayedBlocks> {
  const { client, genesis, endpoints } = chain;
  // What executes blocks is loaded by nobody else.
  const [{ replayChain }, { isGone, stateBefore }] = await Promise.all([import('../../chain/node/replayChain.js'), import('../../chain/node/snapshot/stateBefore.js')]);
  const start = fromGenesis || height === 1 ? undefined : await stateBefore(height, chain);
  const from = start?.header.height ?? 0;
  if (await isGone(from + 1, endpoints)) throw new CliError(goneText(height, from, fromGenesis));
  hooks.begins(from);
  let last: FinalisedBlock | undefined;
  async function* blocks(): AsyncIterable<FinalisedBlock> {
    for await (const block of readBlocks(client, from + 1, height)) yield (last = block);
  }
  const { transactions } = await replayChain(genesis, blocks(), hooks.done, start).catch((error: unknown) => {
    if (error instanceof NodeError && error.code === 'Diverged') throw new CliError(`not the same: ${error.message}`, 1, { cause: error });
    throw error;
  });
  const difference = firstDifference(statement, parseJson(last!.statements[statement.predicate.index] ?? 'null'), 'receipt');
  if (difference !== undefined) throw new CliError(`not the same: executing block ${height} again gives another ${difference}`, 1);
  return { from, blocks: height - from, transactions };
}

function goneText(height: number, from: number, fromGenesis: boolean): string {
  const missing = from === 0 && !fromGenesis ? `no validator that answers has a snapshot of the state before block ${height}, nor` : 'no validator that answers has';
  return `${missing} block ${from + 1} any more, from which on the chain would have to be executed; name a validator in --endpoints that keeps all blocks`;
}
