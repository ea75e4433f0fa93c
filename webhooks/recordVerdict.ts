// Hands a verdict to the validators, unless too many of its kind wait for a block: a tenant that asks without pause must not take the room of all others.
import type { Backlog } from '../api/backlog.js';
import type { ChainError } from '../chain/client/chainError.js';
import type { ChainClient, Submission } from '../chain/client/types.js';
import type { VerdictClock } from '../chain/client/verdictClock.js';
import { VERDICT_WINDOW_MS, type Payloads } from '../chain/types.js';
import type { AdmissionRequest } from './admission/review.js';
import type { CheckContext } from './checks/check.js';
import { holdsNobodyUp } from './checks/enforcement.js';

/** Of one replica: the validators have room for three that have so much (chain/node/mempoolRoom.ts). */
export const BACKLOG_BYTES = 6 * 1024 * 1024;
/** Of a transaction, beside its payload. */
const ENVELOPE_BYTES = 1_024;
/** Validators count transactions too, and take none that is larger. */
const COUNTED_BYTES = { least: 2_560, most: 512 * 1024 };

export class TooManyWait extends Error {
  override readonly name = 'TooManyWait';
}

export interface AnswerContext extends CheckContext {
  backlog: Backlog;
  /** The one that gives `now`. */
  clock: Pick<VerdictClock, 'refused'>;
}

/** Who shares a part of the room. Pods that are made without pause hold up no drain, and no change of their Workload; with more kinds, one namespace could have nearly all. */
function askerOf({ namespace, resource, subResource }: AdmissionRequest): string {
  if (namespace === '') return resource.resource;
  const kind = subResource === 'eviction' ? 'evictions' : resource.resource === 'pods' && subResource === '' ? 'pods' : 'other requests';
  return `${kind} in namespace ${namespace}`;
}

const weightOf = (payload: object): number => Math.min(COUNTED_BYTES.most, Math.max(COUNTED_BYTES.least, ENVELOPE_BYTES + Buffer.byteLength(JSON.stringify(payload))));

/** Until a block has the verdict, or the chain has gone on for so long that it would be stale. The clock alone does not tell: validators keep it through a halt. */
function whileKept({ finalised }: Submission, client: Pick<ChainClient, 'head'>): Promise<unknown> {
  const staleAt = client.head().timestamp + VERDICT_WINDOW_MS;
  const isStale = () => client.head().timestamp >= staleAt;
  return finalised(VERDICT_WINDOW_MS).catch(({ details }: Partial<ChainError>) => {
    if (!details?.result || isStale()) return undefined;
    let looking: NodeJS.Timeout;
    const stale = new Promise<void>((resolve) => (looking = setInterval(() => isStale() && resolve(), VERDICT_WINDOW_MS)));
    return Promise.race([details.result, stale]).finally(() => clearInterval(looking));
  });
}

/**
 * The id of its receipt, once f+1 validators have acknowledged it. Rejects with ChainError or TooManyWait.
 * Not held back: the operator, which has to cut off the pods of whoever floods, and namespaces where that would only cost the receipt.
 */
export function recordVerdict(request: AdmissionRequest, payload: Payloads['admission.verdict'], context: AnswerContext): Promise<string> {
  const about = askerOf(request);
  const weight = request.user === context.operatorUser || holdsNobodyUp(request.namespace, context) ? 0 : weightOf(payload);
  const recorded = context.backlog.during(about, weight, async (waits) => {
    const submission = await context.client.submit('admission.verdict', payload);
    waits(whileKept(submission, context.client));
    return submission.receiptId;
  });
  return recorded ?? Promise.reject(new TooManyWait(`too many verdicts about ${about} wait for a block`));
}
