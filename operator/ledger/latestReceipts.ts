// The newest receipt about each object of some kinds, as blocks bring them: of votes, filings, decisions, and of what time brought.
import { boundedCache } from '../../api/boundedCache.js';
import type { ReceiptReference } from '../../api/index.js';
import type { ReceiptPredicate } from '../../receipts/types.js';

export class LatestReceipts {
  readonly #known = boundedCache<ReceiptReference>(10_000);

  /** No two of these kinds may have the same name. */
  constructor(private readonly kinds: readonly string[]) {}

  of(id: string): ReceiptReference | undefined {
    return this.#known.get(id);
  }

  /** Returns the name of what it is about, if that is of these kinds. */
  note({ object, receiptId, blockHeight, outcome }: ReceiptPredicate): string | undefined {
    if (!object || !this.kinds.includes(object.kind) || outcome !== 'applied') return undefined;
    // Those of before a takeover are read while new ones come.
    if (blockHeight >= (this.of(object.name)?.height ?? 0)) this.#known.set(object.name, { id: receiptId, height: blockHeight });
    return object.name;
  }
}
