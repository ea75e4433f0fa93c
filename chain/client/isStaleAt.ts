// When what a client has seen of the chain is too old to go by without a word.

/** As long as validators take a verdict by policies that were replaced (docs/adr/0002). */
const STALE_MS = 60_000;

/** Whether the policies may have changed unseen: a block is due every `blockTimeMs`. A clock that is far behind the head tells nothing of its age. Times are ms since the epoch. */
export const isStaleAt = (headTime: number, blockTimeMs: number, now: number): boolean => now - headTime > blockTimeMs + STALE_MS || headTime - now > STALE_MS;
