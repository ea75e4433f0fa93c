// Which key has taken the place of a lost one (succession.ts).
import { Refusal } from '../ledgerError.js';
import type { Overlay } from '../state.js';

/** → {to} */
export const successorKey = (account: string): string => `successor/${account}`;

/** The key that has taken its place, also by way of others; itself if it was never replaced. */
export function heirOf(state: Overlay, account: string): string {
  const successor = state.read<{ to: string }>(successorKey(account));
  return successor ? heirOf(state, successor.to) : account;
}

/** Whoever has a key that was replaced speaks for nobody. */
export const isReplaced = (state: Overlay, account: string): boolean => heirOf(state, account) !== account;

/** `field` names it. Throws Refusal 'UnknownAccount'. */
export function mustNotBeReplaced(state: Overlay, field: string, account: string): void {
  if (isReplaced(state, account)) throw new Refusal('UnknownAccount', `${field}: a vote has replaced key ${account}; name its new key, ${heirOf(state, account)}`);
}
