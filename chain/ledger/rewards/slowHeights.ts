// Heights that took long: the chain's own time, for which nobody answers who had to wait for it (agreement 6.1).
import type { BlockHeader, Certificate } from '../../../receipts/types.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

const SLOW = 'slow/';
/** From here on it shows: what is less, a proposer can add to anybody's time. */
const NOTED_MS = 1_000;
/** → SlowHeight, for as long as its certificate may be reported. */
export const slowKey = (height: number): string => SLOW + String(height).padStart(12, '0');

export interface SlowHeight {
  /** Between its block's time and the one before, less what an idle chain waits: the least that its consensus took. */
  ms: number;
  /** Its block's time, ms since the epoch; since version 2. */
  at?: number;
  /** The first that was reported, of a height whose first rounds failed; since version 2. */
  certified?: { header: BlockHeader; certificate: Certificate };
}

/** At a block's begin: remembers that it took long. Version 1 did not hold it against the chain what else was late then. */
export function noteSlowHeight(state: Overlay, { height, timestamp, previousTimestamp, genesis, parameters }: BlockContext): void {
  const ms = timestamp - previousTimestamp - genesis.consensus.blockTimeMs;
  const isNew = protocolAt(state, height) >= 2;
  if (ms < (isNew ? Math.min(NOTED_MS, parameters.finalityMs) : parameters.finalityMs)) return;
  state.write(slowKey(height), (isNew ? { ms, at: timestamp } : { ms }) satisfies SlowHeight);
}

/** What has passed since a time, ms, without that in which there was no block though there should have been; of such times only those of `leastMs` or more. */
export function chainTimeSince(state: Overlay, { timestamp }: Pick<BlockContext, 'timestamp'>, since: number, leastMs = 0): number {
  const stood = state.records<SlowHeight>(SLOW).filter(({ ms }) => ms >= leastMs).reduce((sum, { ms, at = 0 }) => sum + Math.max(0, Math.min(at, timestamp) - Math.max(at - ms, since)), 0);
  return timestamp - since - stood;
}
