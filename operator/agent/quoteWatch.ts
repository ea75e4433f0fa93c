// Tells when TPM quotes may be due earlier than the timers that were set for them.
import type { ChainClient } from '../../chain/client/types.js';
import { quoteLastsMs } from './quoteAge.js';

const LOOK_EVERY_MS = 5_000;
/** Of block time between two looks: the chain has stood still, or this machine has slept. */
const JUMP_MS = 60_000;

/** The client must have been started. Returns what ends it. */
export function watchQuotes(client: Pick<ChainClient, 'head' | 'policySet' | 'onPolicySet'>, mayBeDue: () => void): () => void {
  let [lastsMs, time] = [quoteLastsMs(client.policySet()), client.head().timestamp];
  const unsubscribe = client.onPolicySet((set) => {
    if (quoteLastsMs(set) < lastsMs) mayBeDue();
    lastsMs = quoteLastsMs(set);
  });
  // Who listens for blocks has them fetched whole.
  const timer = setInterval(() => {
    const { timestamp } = client.head();
    if (timestamp - time > JUMP_MS) mayBeDue();
    time = timestamp;
  }, LOOK_EVERY_MS);
  return () => {
    unsubscribe();
    clearInterval(timer);
  };
}
