// Whether enough validators can still be reached from here. A halted chain answers what it is asked all the same.
import { setTimeout as sleep } from 'node:timers/promises';
import type { ChainClient } from '../../chain/client/types.js';

const EVERY_MS = 10_000;
const UNANSWERED = 3;

/**
 * Rejects with the last error when the client could not catch up with f+1 validators several times in a row, or when `until` is aborted; never resolves.
 * They are asked when no block came, or `isInDoubt`: blocks come also from a single one, with which nothing can be submitted.
 */
export async function chainLost(client: Pick<ChainClient, 'catchUp' | 'head'>, isInDoubt: () => boolean, until: AbortSignal, everyMs = EVERY_MS): Promise<never> {
  for (let unanswered = 0; ; ) {
    const before = client.head();
    await sleep(everyMs, undefined, { signal: until });
    try {
      if (client.head() === before || isInDoubt()) await client.catchUp();
      unanswered = 0;
    } catch (error) {
      if (++unanswered === UNANSWERED) throw error;
    }
  }
}
