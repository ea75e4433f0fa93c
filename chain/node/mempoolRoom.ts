// How much may wait for a block, in all and of each sender.

export interface MempoolLimits {
  transactions: number;
  bytes: number;
  /** Transactions; of the bytes each sender has the same part. */
  perSender: number;
}
export type NoRoom = 'Full' | 'SenderFull';

export const MEMPOOL_LIMITS: MempoolLimits = { transactions: 50_000, bytes: 64 * 1024 * 1024, perSender: 20_000 };
/**
 * Of these, for verdicts: they are stale after a minute of blocks (ADR 2), so about as many are promised as a slow chain takes in that time.
 * After a halt, four validators on two shared cores took 140 to 210 a second, of 3.9 KB each. Smaller ones, of which more fit, were not tried.
 */
export const PERISHABLE_LIMITS: MempoolLimits = { transactions: 10_000, bytes: 24 * 1024 * 1024, perSender: 5_000 };

/** Of the room, for senders of whom little waits: three that have all they may have would leave none. */
const KEPT_FREE = 0.2;
/** Of the room: what is little. */
const FEW = 0.01;

interface Taken {
  transactions: number;
  bytes: number;
}
interface Guest {
  sender: string;
  bytes: number;
  isStranger?: boolean;
}

export class Room {
  readonly #all: Taken = { transactions: 0, bytes: 0 };
  readonly #bySender = new Map<string, Taken>();

  constructor(private readonly limits: MempoolLimits) {}

  get bytes(): number {
    return this.#all.bytes;
  }

  /** Undefined where one more fits. */
  obstacle({ sender, bytes, isStranger }: Guest): NoRoom | undefined {
    const { limits } = this;
    const own = this.#bySender.get(sender);
    const hasMuch = own && (own.transactions > limits.transactions * FEW || own.bytes > limits.bytes * FEW);
    if (this.#isBeyond(this.#all, isStranger || hasMuch ? 1 - KEPT_FREE : 1, bytes)) return 'Full';
    return own && this.#isBeyond(own, limits.perSender / limits.transactions, bytes) ? 'SenderFull' : undefined;
  }

  #isBeyond({ transactions, bytes }: Taken, part: number, more: number): boolean {
    return transactions >= Math.round(this.limits.transactions * part) || bytes + more > this.limits.bytes * part;
  }

  /** One comes (1) or goes (-1). */
  count({ sender, bytes }: Guest, change: 1 | -1): void {
    const own = this.#bySender.get(sender) ?? { transactions: 0, bytes: 0 };
    for (const taken of [own, this.#all]) {
      taken.transactions += change;
      taken.bytes += change * bytes;
    }
    if (own.transactions > 0) this.#bySender.set(sender, own);
    else this.#bySender.delete(sender);
  }
}
