// Makes withholding visible: who said that it has a transaction, had its turn with room to spare, and left it out.
import type { Block, Genesis } from '../types.js';

/** A transaction that waits for longer than it should. */
export interface Withheld {
  transactionId: string;
  /** Height at which it was first acknowledged or announced here. */
  since: number;
  /** Addresses of validators that said that they have it. */
  acknowledgedBy: string[];
  /** Those of them that proposed a block with room for it since, and left it out. */
  withheldBy: string[];
}
export interface FinalBlock {
  height: number;
  /** Address. */
  proposer: string;
  transactionIds: readonly string[];
  /** A block that was nearly full, or of a later round, leaves out what it must. */
  hadRoom: boolean;
}

/** Beyond these, only a validator that was the first to name few can add one: one that names made-up ones pushes out nobody's. */
const MAX_KEPT = 50_000;
const FEW = 500;
const SHOWN = 20;

interface Kept {
  since: number;
  /** Address of who named it first. */
  first: string;
  acknowledgedBy: Map<string, { from: number; withheld: boolean }>;
}

/** A block that is not nearly full; `ms` = what executing it took here, for its time is limited too. */
export function hasRoom({ transactions }: Block, ms: number, { consensus: { maxBlockBytes, maxBlockTransactions, baseTimeoutMs } }: Genesis): boolean {
  const bytes = transactions.reduce((sum, raw) => sum + Buffer.byteLength(raw), 0);
  return transactions.length < maxBlockTransactions / 2 && bytes < maxBlockBytes / 2 && ms < baseTimeoutMs / 8;
}

/** How many blocks of others may pass before a turn counts, for messages take their time. */
const GRACE_BLOCKS = 2;

export class Withholding {
  readonly #kept = new Map<string, Kept>();
  /** By address: how many of those kept it named first. */
  readonly #named = new Map<string, number>();

  /** `isWaiting`: it can still be executed and is in no block. */
  constructor(private readonly isWaiting: (id: string) => boolean) {}

  /** The validator at that address says that it has it, while `height` is the head here and `theirs` there: the blocks between were made before. */
  acknowledged(id: string, address: string, height: number, theirs = height): void {
    const kept = this.#kept.get(id) ?? this.#keep(id, address, height);
    if (kept && !kept.acknowledgedBy.has(address)) kept.acknowledgedBy.set(address, { from: Math.max(height, theirs), withheld: false });
  }

  #keep(id: string, first: string, since: number): Kept | undefined {
    const named = this.#named.get(first) ?? 0;
    if (this.#kept.size >= MAX_KEPT && named >= FEW) return undefined;
    const kept: Kept = { since, first, acknowledgedBy: new Map() };
    this.#named.set(first, named + 1);
    this.#kept.set(id, kept);
    return kept;
  }

  #forget(id: string): void {
    const kept = this.#kept.get(id);
    if (!kept) return;
    this.#kept.delete(id);
    this.#named.set(kept.first, this.#named.get(kept.first)! - 1);
  }

  /** Returns the transactions that the proposer left out, each told once. */
  blockFinal({ height, proposer, transactionIds, hadRoom }: FinalBlock): string[] {
    for (const id of transactionIds) this.#forget(id);
    const left: string[] = [];
    for (const [id, { since, acknowledgedBy }] of this.#kept) {
      if (since + GRACE_BLOCKS >= height) break;
      if (!this.isWaiting(id)) {
        this.#forget(id);
        continue;
      }
      const told = acknowledgedBy.get(proposer);
      if (!hadRoom || !told || told.withheld || told.from + GRACE_BLOCKS >= height) continue;
      told.withheld = true;
      left.push(id);
    }
    return left;
  }

  /** The oldest that were withheld, and how many there are. */
  report(): { count: number; oldest: Withheld[] } {
    const withheld = [...this.#kept].filter(([id, { acknowledgedBy }]) => [...acknowledgedBy.values()].some((one) => one.withheld) && this.isWaiting(id));
    const oldest = withheld.slice(0, SHOWN).map(([transactionId, { since, acknowledgedBy }]) => ({
      transactionId,
      since,
      acknowledgedBy: [...acknowledgedBy.keys()],
      withheldBy: [...acknowledgedBy].filter(([, one]) => one.withheld).map(([address]) => address),
    }));
    return { count: withheld.length, oldest };
  }
}
