// Hands on what parties and arbitrators signed themselves: the court has no key and can decide nothing; validators check every transaction.
import { ChainError } from '../../chain/client/chainError.js';
import { OF_ITSELF } from '../../chain/client/refusals.js';
import type { Courier } from '../../chain/client/types.js';
import type { Acknowledgement, SignedTransaction, TransactionType } from '../../chain/types.js';
import { describe } from '../../receipts/shape.js';
import { CourtError } from './courtError.js';

/** Such a text has no hash. */
const HALF_A_PAIR = /\p{Surrogate}/u;

/** Throws CourtError unless it is a transaction of the type. */
export function readTransaction<T extends TransactionType>(raw: unknown, type: T): SignedTransaction<T> {
  if (typeof raw !== 'string' || HALF_A_PAIR.test(raw)) throw new CourtError('BadRequest', `transaction: expected the signed ${type} transaction as a string of canonical JSON`, 'transaction');
  let value: Partial<SignedTransaction<T>> | null;
  try {
    value = JSON.parse(raw) as Partial<SignedTransaction<T>> | null;
  } catch (cause) {
    throw new CourtError('BadRequest', `transaction: is no JSON: ${(cause as Error).message}`, 'transaction', { cause });
  }
  const found: unknown = value?.body?.type;
  if (found !== type) throw new CourtError('BadRequest', `transaction.body.type: is ${describe(found)}, this takes ${type}`, 'transaction.body.type');
  if (typeof value?.body?.payload !== 'object' || value.body.payload === null) throw new CourtError('BadRequest', 'transaction.body.payload: is no object', 'transaction.body.payload');
  return value as SignedTransaction<T>;
}

/** To all, so that none can keep it back. Taken when f+1 have signed for it; rejects with CourtError 'Refused' when more than f refuse it, and else with ChainError. */
export async function relay(courier: Courier, type: TransactionType, raw: string): Promise<{ acknowledgements: Acknowledgement[]; refusals: [] }> {
  try {
    return { acknowledgements: await courier.handOn(type, raw), refusals: [] };
  } catch (cause) {
    const refusal = cause instanceof ChainError && cause.code === 'Refused' ? cause.details.refusal : undefined;
    if (!refusal || OF_ITSELF.has(refusal.code)) throw cause;
    throw new CourtError('Refused', `${refusal.code}: ${refusal.message}`, refusal.field, { cause });
  }
}
