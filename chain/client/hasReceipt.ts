// Whether an operation whose submission got no answer is in a block after all: asked before it is sent again.
import { predicateOf } from './predicateOf.js';
import type { ReceiptSubject } from './receiptReader.js';
import type { ChainClient } from './types.js';

const LOOKED_BACK = 32;

/** Its sender's balance ran out between its acknowledgement and its block: the receipt says nothing of what it had to tell. */
export const wasUnpaid = ({ code }: { code: string }): boolean => code === 'InsufficientFunds';

/** Operation ids of the latest receipts of an object. Rejects with ChainError 'Unreachable' unless f+1 validators answer. */
export async function operationsOn(client: Pick<ChainClient, 'receiptsFor'>, object: ReceiptSubject): Promise<Set<string>> {
  const predicates = (await client.receiptsFor(object, LOOKED_BACK)).map(predicateOf);
  return new Set(predicates.filter((predicate) => !wasUnpaid(predicate)).map(({ operationId }) => operationId));
}

/** Rejects as `operationsOn` does. */
export const hasReceipt = async (client: Pick<ChainClient, 'receiptsFor'>, object: ReceiptSubject, operationId: string): Promise<boolean> => (await operationsOn(client, object)).has(operationId);
