// Whether the validators can still be reached from here. A halted chain answers what it is asked all the same.
import { setTimeout as sleep } from 'node:timers/promises';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys } from '../../chain/types.js';
import { describeError } from '../../kube/describeError.js';

const EVERY_MS = 10_000;
const UNANSWERED = 3;

/** Rejects with the last error when no validator answered several questions in a row, or when `until` is aborted; never resolves. */
export async function chainLost(client: Pick<ChainClient, 'getState' | 'head'>, until: AbortSignal, everyMs = EVERY_MS): Promise<never> {
  for (let unanswered = 0; ; ) {
    const before = client.head();
    await sleep(everyMs, undefined, { signal: until });
    try {
      // A block that came is an answer.
      if (client.head() === before) await client.getState(stateKeys.currentPolicySet);
      unanswered = 0;
    } catch (error) {
      unanswered = describeError(error).code === 'Unreachable' ? unanswered + 1 : 0;
      if (unanswered === UNANSWERED) throw error;
    }
  }
}
