// The newest receipt about each proposal and case, as blocks bring them: of votes, filings, decisions, and of what time brought.
import { boundedCache } from '../../api/boundedCache.js';
import type { ReceiptReference } from '../../api/index.js';
import type { ReceiptPredicate } from '../../receipts/types.js';

const KINDS = ['Proposal', 'Dispute'];

export class LatestReceipts {
  readonly #known = boundedCache<ReceiptReference>(10_000);

  of(id: string): ReceiptReference | undefined {
    return this.#known.get(id);
  }

  /** Returns the proposal or case that it is about, if any. */
  note({ object, receiptId, blockHeight, outcome }: ReceiptPredicate): string | undefined {
    if (!object || !KINDS.includes(object.kind) || outcome !== 'applied') return undefined;
    // Those of before a takeover are read while new ones come.
    if (blockHeight >= (this.of(object.name)?.height ?? 0)) this.#known.set(object.name, { id: receiptId, height: blockHeight });
    return object.name;
  }
}
