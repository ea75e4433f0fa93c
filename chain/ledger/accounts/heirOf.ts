// Which key has taken the place of a lost one (succession.ts).
import type { Overlay } from '../state.js';

/** → {to} */
export const successorKey = (account: string): string => `successor/${account}`;

/** The key that has taken its place, also by way of others; itself if it was never replaced. */
export function heirOf(state: Overlay, account: string): string {
  const successor = state.read<{ to: string }>(successorKey(account));
  return successor ? heirOf(state, successor.to) : account;
}
