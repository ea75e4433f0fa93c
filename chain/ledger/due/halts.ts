// How long the chain has stood still in all: nobody could act then, so it counts for no deadline that people have to keep (ADR 33).
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

const HALTS_KEY = 'halts';
/** A shorter time without a block takes little from a deadline, and faulty proposers could make it up. */
export const LEAST_HALT_MS = 600_000;

/** Since protocol version 2, ms. */
export const haltedMs = (state: Overlay): number => state.read<{ ms: number }>(HALTS_KEY)?.ms ?? 0;

/** At a block's begin. */
export function noteHalt(state: Overlay, { height, timestamp, previousTimestamp, genesis }: BlockContext, leastMs: number): void {
  const { blockTimeMs } = genesis.consensus;
  const ms = timestamp - previousTimestamp - blockTimeMs;
  if (ms >= Math.max(leastMs, 2 * blockTimeMs) && protocolAt(state, height) >= 2) state.write(HALTS_KEY, { ms: haltedMs(state) + ms });
}
