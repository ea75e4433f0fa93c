// Exactly one receipt: no id stands twice in a validator's log, and a block's receipts are those of its transactions, in order, then the ledger's own.
import { canonical, sha256 } from './format.js';

/** Stands for the sender in a receipt of what happened by itself. */
const LEDGER = '0'.repeat(64);

const transactionId = (raw: string): string => sha256(canonical((JSON.parse(raw) as { body: unknown }).body)).toString('hex');

/** Of one validator's log, block after block. */
export class OneReceiptEach {
  /** Receipt id → the height that has it. */
  readonly #heights = new Map<string, number>();

  /** Throws with the height and the receipt or transaction that is wrong. */
  take(height: number, transactions: readonly string[], receipts: readonly { receiptId: string; actor: string }[]): void {
    for (const { receiptId } of receipts) {
      const before = this.#heights.get(receiptId);
      if (before !== undefined) throw new Error(`height ${height}: receipt ${receiptId} is in the log twice, first at height ${before}`);
      this.#heights.set(receiptId, height);
    }
    for (const [at, id] of transactions.map(transactionId).entries()) {
      if (receipts[at]?.receiptId !== id) throw new Error(`height ${height}: transaction ${at} (${id}) has no receipt at its place`);
    }
    const stray = receipts.slice(transactions.length).find(({ actor }) => actor !== LEDGER);
    if (stray) throw new Error(`height ${height}: receipt ${stray.receiptId} is neither a transaction's nor the ledger's own`);
  }
}
