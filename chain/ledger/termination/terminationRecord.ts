// Whether the cluster is ending, or has ended (agreement 11).
import type { TerminationRecord } from '../../economyTypes.js';
import type { Overlay } from '../state.js';

export const TERMINATION_KEY = 'termination/state';
/** Of the countdowns towards an involuntary end. */
export const WATCH_KEY = 'termination/watch';

export function terminationOf(state: Overlay): TerminationRecord | undefined {
  return state.read<TerminationRecord>(TERMINATION_KEY);
}
