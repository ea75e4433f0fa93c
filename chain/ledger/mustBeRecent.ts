// What was said of the cluster a minute ago counts no more (chain/dated.ts), unless it waited for a chain that stood still.
import type { Dated } from '../dated.js';
import { VERDICT_WINDOW_MS, type TransactionBody } from '../types.js';
import { Refusal } from './ledgerError.js';
import type { BlockContext } from './operation.js';
import { judgedAt } from './policySet/judgedAt.js';
import type { Overlay } from './state.js';

/** Throws Refusal 'Stale'. */
export function mustBeRecent(state: Overlay, block: BlockContext, { type, payload }: TransactionBody): void {
  const { asOf } = payload as Dated;
  if (asOf === undefined) return;
  const ageMs = judgedAt(state, block, asOf) - asOf;
  if (ageMs > VERDICT_WINDOW_MS + block.genesis.consensus.blockTimeMs) throw new Refusal('Stale', `this ${type} is of ${ageMs} ms ago, and may be true no more; send it anew`);
}
