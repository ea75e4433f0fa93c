// Whether an operation whose submission got no answer is in a block after all: asked before it is sent again.
import { predicateOf } from './predicateOf.js';
import type { ReceiptSubject } from './receiptReader.js';
import type { ChainClient } from './types.js';

const LOOKED_BACK = 32;

/** Among the latest receipts of its object. Rejects with ChainError 'Unreachable' unless f+1 validators answer. */
export async function hasReceipt(client: Pick<ChainClient, 'receiptsFor'>, object: ReceiptSubject, operationId: string): Promise<boolean> {
  const receipts = await client.receiptsFor(object, LOOKED_BACK);
  return receipts.some((receipt) => predicateOf(receipt).operationId === operationId);
}
