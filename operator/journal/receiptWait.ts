// How long the passes of one controller wait for the receipts of writes that need no quorum: not while the chain stands still, for the journal sees to them.
import { settlesWithin } from '../../api/settlesWithin.js';

const WAIT_MS = 500;
/** Of one key: what wavers does not use up what all have. */
const MOST_OF_ONE = 64;
/** Past a limit, a pass without a receipt lasts so long, also where validators refuse at once. */
const REST_MS = 30_000;

export class ReceiptWait {
  /** Passes that have written since a receipt came. */
  #ahead = 0;
  readonly #aheadOf = new Map<string, number>();
  #isLate = false;

  /** `most`: then passes wait after all, or a long halt would fill the journal and the operator's room in the mempool. */
  constructor(private readonly most: number) {}

  /** Settles as `receipt` does, or resolves with undefined while that is still to come; then `failed` hears if it does not. */
  async for<T>(key: string, receipt: Promise<T>, failed?: (error: unknown) => Promise<void>): Promise<T | undefined> {
    receipt.then(() => this.#came(), () => undefined);
    if (this.#isTooFarAhead(key)) return withRest(receipt);
    if (!this.#isLate && (await settlesWithin(receipt, WAIT_MS))) return receipt;
    this.#isLate = true;
    receipt.catch(async (error: unknown) => failed?.(error)).catch(() => undefined);
    return undefined;
  }

  #isTooFarAhead(key: string): boolean {
    const own = this.#aheadOf.get(key) ?? 0;
    if (own >= MOST_OF_ONE || this.#ahead >= this.most) return true;
    this.#aheadOf.set(key, own + 1);
    this.#ahead += 1;
    return false;
  }

  #came(): void {
    this.#aheadOf.clear();
    [this.#ahead, this.#isLate] = [0, false];
  }
}

function withRest<T>(receipt: Promise<T>): Promise<T> {
  const end = performance.now() + REST_MS;
  return receipt.catch(async (error: unknown) => {
    const ms = end - performance.now();
    if (ms > 0) await new Promise((resolve) => setTimeout(resolve, ms).unref());
    throw error;
  });
}
