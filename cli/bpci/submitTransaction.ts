// Signs one transaction with an account's key, gives it to a validator, and waits until its block is final.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { oneLine } from '../../api/oneLine.js';
import type { NodeStatus, Refusal } from '../../chain/node/api/context.js';
import { loadSigningKey } from '../../chain/client/keyFile.js';
import { encodeTransaction, signTransaction, transactionId } from '../../chain/ledger/transaction.js';
import type { Payloads, TransactionBody, TransactionResult, TransactionType } from '../../chain/types.js';
import { remark } from '../runProgram.js';
import { CliError } from './cliError.js';
import { ask, askStatus, send } from './validatorApi.js';

/** Blocks from now in which it may be executed. */
const VALID_BLOCKS = 500;
const ASK_EVERY_MS = 200;
const SILENT_AT_MOST_MS = 30_000;
/** Who has waited so long may give up, and has to know that this takes nothing back. */
const REMARK_AFTER_MS = 5_000;

export interface SignedFlags {
  endpoint: string;
  /** File of the account's key. */
  key: string;
}

interface ExecutedTransaction {
  height: number;
  result: TransactionResult;
}

/** Resolves with what a command prints. Throws CliError when it is not taken, refused by the ledger, or not executed while it may be. */
export async function submitted<T extends TransactionType>({ endpoint, key: file }: SignedFlags, type: T, payload: Payloads[T]): Promise<string> {
  const key = loadSigningKey(file);
  const { chainId, height } = await askStatus(endpoint);
  const body: TransactionBody<T> = { chainId, type, operationId: randomUUID(), sender: key.publicKey, validUntil: height + VALID_BLOCKS, payload };
  const raw = encodeTransaction(signTransaction(body, key.privateKey));
  const id = transactionId(body);
  const { refusals } = await send<{ refusals: Refusal[] }>(endpoint, '/v1/transactions', { transactions: [raw] }).catch((cause: unknown) => {
    throw isRefusal(cause) ? cause : outcomeUnknown(pending(id, 'may have been', body.validUntil), cause);
  });
  const [refusal] = refusals;
  if (refusal) throw new CliError(`${type} was not taken: ${refusal.message} (${refusal.code})`);
  const done = await awaitExecution(endpoint, id, body.validUntil);
  const { outcome, code, reason } = done.result;
  if (outcome !== 'applied') throw new CliError(`${type} ${outcome} in block ${done.height}: ${reason} (${code}, transaction ${id})`);
  return oneLine(`block ${done.height}: ${reason}`);
}

/** It is taken: that the validator does not answer for a moment is no reason to say that it failed. */
async function awaitExecution(endpoint: string, id: string, until: number): Promise<ExecutedTransaction> {
  const taken = pending(id, 'was', until);
  let heardAt = Date.now();
  let remarkAt = heardAt + REMARK_AFTER_MS;
  for (;;) {
    try {
      const { height } = await ask<NodeStatus>(endpoint, '/v1/status');
      const found = await executed(endpoint, id);
      if (found) return found;
      if (height > until) throw new NotExecuted(`transaction ${id} was in no block up to ${until}, the last that could hold it; try again`, 1);
      heardAt = Date.now();
    } catch (error) {
      if (error instanceof NotExecuted) throw error;
      if (Date.now() - heardAt > SILENT_AT_MOST_MS) throw outcomeUnknown(taken, error);
    }
    if (Date.now() >= remarkAt) {
      remark(`still waiting: ${taken}`);
      remarkAt = Infinity;
    }
    await sleep(ASK_EVERY_MS);
  }
}

class NotExecuted extends CliError {}

const isRefusal = (error: unknown): boolean => error instanceof CliError && error.exitCode === 2;
/** Sent again, it would be another transaction, and both could be executed. */
const pending = (id: string, was: 'was' | 'may have been', until: number): string =>
  `transaction ${id} ${was} taken and can be executed up to block ${until}; look with "bpci tx ${id}" before you send it again`;
const outcomeUnknown = (what: string, cause: unknown): CliError => new CliError(`${what}. ${(cause as Error).message}`, 1, { cause });

/** undefined while it is in no block. */
async function executed(endpoint: string, id: string): Promise<ExecutedTransaction | undefined> {
  try {
    return await ask<ExecutedTransaction>(endpoint, `/v1/transactions/${id}`);
  } catch (error) {
    if (isRefusal(error)) return undefined;
    throw error;
  }
}
