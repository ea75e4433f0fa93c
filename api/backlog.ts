// Back-pressure from blocks to those who ask. Validators acknowledge faster than they execute: whoever is not held back fills their mempool, which then refuses everybody.
import { SharedBudget } from './sharedBudget.js';

/** Tells of a transaction that was acknowledged, before the work is over: it waits until this is settled. */
export type Waits = (inBlock: Promise<unknown>) => void;

export class Backlog {
  readonly #budget: SharedBudget;

  /** `most`: what may be submitted and in no block yet, of which one asker can have half. */
  constructor(most: number) {
    this.#budget = new SharedBudget(most);
  }

  /** What the work comes to; undefined where it is not begun. Its `amount` stays taken while any of its transactions waits, also if it has failed. */
  during<T>(asker: string, amount: number, work: (waits: Waits) => Promise<T>): Promise<T> | undefined {
    const giveBack = amount === 0 ? () => undefined : this.#budget.take(asker, amount);
    if (!giveBack) return undefined;
    const waits = afterAll(giveBack);
    const answer = (async () => work(waits))();
    waits(answer);
    return answer;
  }
}

/** A function of its own, so that what waits keeps nothing of the work and its answer in memory. */
function afterAll(then: () => void): Waits {
  let open = 0;
  const settled = () => void (--open === 0 && then());
  return (promise) => {
    open += 1;
    promise.then(settled, settled);
  };
}
