// Receipts about an object or of the latest blocks, each verified before it is shown.
import { isPruned } from '../../chain/client/chainError.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { FinalisedBlock } from '../../chain/types.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { ReceiptBundle, ReceiptPredicate, ValidatorSet } from '../../receipts/types.js';
import { verifyReceipt, type VerifiedReceipt } from '../../receipts/verify/verifyReceipt.js';
import { CliError } from '../bpci/cliError.js';
import { remark } from '../runProgram.js';
import type { ObjectName } from './objectKinds.js';
import { readBlocks } from './readBlocks.js';
import type { OpenChain } from './withChain.js';

export interface ReadReceipt extends VerifiedReceipt {
  bundle: ReceiptBundle;
}

/** Throws CliError when it does not verify: nothing unproved is shown. */
export function mustVerify(bundle: ReceiptBundle, { chainId, validatorSet }: { chainId: string; validatorSet: ValidatorSet }): ReadReceipt {
  const verified = verifyReceipt(bundle, { chainId, validatorSet });
  if (!verified.ok) throw new CliError(`a validator gave a receipt that does not verify: ${verified.message} (${verified.code})`, 1);
  return { ...verified, bundle };
}

/** Newest first. Sets `prunedBefore` of the chain, and warns, where there may be older ones. */
export async function receiptsAbout(chain: OpenChain, object: ObjectName, limit: number): Promise<ReadReceipt[]> {
  const onPruned = (height: number): void => {
    if (chain.prunedBefore === undefined) remark(`warning: the validators have no blocks before ${height}, where there may be more receipts`);
    chain.prunedBefore = height;
  };
  return (await chain.client.receiptsFor(object, limit, onPruned)).map((bundle) => mustVerify(bundle, chain.genesis));
}

const LOOK_BACK = 200;
const AT_ONCE = 25;

/** What the newest receipts say, newest first, at most LOOK_BACK blocks back and as far as they are kept; with `namespace`, those about objects in it. */
export async function latestPredicates(client: ChainClient, limit: number, namespace?: string): Promise<ReceiptPredicate[]> {
  const found: ReceiptPredicate[] = [];
  let [to, atOnce] = [client.head().height, AT_ONCE];
  const last = Math.max(1, to - LOOK_BACK + 1);
  while (found.length < limit && to >= last) {
    const from = Math.max(last, to - atOnce + 1);
    const blocks: FinalisedBlock[] = [];
    try {
      for await (const block of readBlocks(client, from, to)) blocks.push(block);
    } catch (error) {
      if (!isPruned(error)) throw error;
      if (atOnce === 1) break;
      atOnce = 1;
      continue;
    }
    const predicates = blocks.flatMap(({ statements }) => statements.map(predicateIn));
    found.push(...predicates.filter(({ object }) => namespace === undefined || object?.namespace === namespace).toReversed());
    to = from - 1;
  }
  return found.slice(0, limit);
}
