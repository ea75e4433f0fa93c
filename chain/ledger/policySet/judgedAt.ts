// While the chain stood still, no verdict and no replaced policy set grew old (ADR 2).
import { VERDICT_WINDOW_MS } from '../../types.js';
import type { BlockContext } from '../operation.js';
import { chainTimeSince } from '../rewards/slowHeights.js';
import type { Overlay } from '../state.js';

/** Shorter times without a block a proposer can make up, by the time that it gives its own. */
const LEAST_HALT_MS = 30_000;

/** The time of the block before, for what dates from `time`: without the halts since, if these matter. Ms since the epoch. Version 1 did not record when the chain stood. */
export function judgedAt(state: Overlay, { genesis, previousTimestamp }: Pick<BlockContext, 'genesis' | 'previousTimestamp'>, time: number): number {
  if (previousTimestamp - time <= VERDICT_WINDOW_MS) return previousTimestamp;
  return time + chainTimeSince(state, { timestamp: previousTimestamp }, time, Math.max(LEAST_HALT_MS, 2 * genesis.consensus.blockTimeMs));
}
