// Hands on what parties and arbitrators signed themselves: the court has no key and can decide nothing; validators check every transaction.
import { requestOnce } from '../../chain/client/transport.js';
import type { SignedTransaction, TransactionType } from '../../chain/types.js';
import { describe } from '../../receipts/shape.js';
import { CourtError } from './courtError.js';

/** Posts a raw transaction to one validator: status and body of its answer. */
export type Post = (endpoint: string, raw: string) => Promise<{ status: number; body: unknown }>;

const WITHIN_MS = 10_000;

export const postToValidator: Post = (endpoint, raw) => requestOnce(endpoint, { method: 'POST', path: '/v1/transactions', body: JSON.stringify({ transactions: [raw] }), timeoutMs: WITHIN_MS });

/** Throws CourtError unless it is a transaction of the type. */
export function readTransaction<T extends TransactionType>(raw: unknown, type: T): SignedTransaction<T> {
  if (typeof raw !== 'string') throw new CourtError('BadRequest', `transaction: expected the signed ${type} transaction as a string of canonical JSON`, 'transaction');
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

/** To all, so that none can keep it back: the answer is the first that took it, else a refusal by one that could judge it; that none answers is 503. */
export async function relay(endpoints: readonly string[], raw: string, post: Post): Promise<unknown> {
  const ask = async (endpoint: string): Promise<unknown> => {
    const { status, body } = await post(endpoint, raw);
    const refused = refusalIn(body);
    if (refused && status < 500 && !OF_ITSELF.has(refused.code)) throw new CourtError('Refused', `${refused.code}: ${refused.message}`, refused.field);
    if (refused || status >= 300) throw new Error(`${endpoint} answered ${status}${refused ? ` ${refused.code}: ${refused.message}` : ''}`);
    return body;
  };
  try {
    return await Promise.any(endpoints.map(ask));
  } catch (cause) {
    const faults = (cause as AggregateError).errors as Error[];
    throw faults.find((fault) => fault instanceof CourtError) ?? new CourtError('Unavailable', `no validator took the transaction: ${faults[0]?.message}`, undefined, { cause });
  }
}

/** Said of the validator, not of the transaction. */
const OF_ITSELF: ReadonlySet<string> = new Set(['Internal', 'NotAValidator', 'MempoolFull', 'TooFarAhead', 'Busy', 'RateLimited']);

interface Refusal {
  code: string;
  message: string;
  field?: string;
}
function refusalIn(body: unknown): Refusal | undefined {
  const { refusals, error } = (body ?? {}) as { refusals?: Refusal[]; error?: Refusal };
  return refusals?.[0] ?? error;
}
