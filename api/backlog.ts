// Back-pressure from blocks to those who ask. Validators acknowledge faster than they execute: whoever is not held back fills their mempool, which then refuses everybody.
import { SharedBudget } from './sharedBudget.js';

/** Tells of a transaction that was acknowledged: it waits until this is settled. */
export type Waits = (inBlock: Promise<unknown>) => void;

export class Backlog {
  readonly #budget: SharedBudget;

  /** `most`: what may be submitted and in no block yet, of which one asker can have half. */
  constructor(most: number) {
    this.#budget = new SharedBudget(most);
  }

  /** What the work comes to; undefined where it is not begun. Its `amount` stays taken while any of its transactions waits, also if it has failed. */
  during<T>(asker: string, amount: number, work: (waits: Waits) => Promise<T>): Promise<T> | undefined {
    const waiting: Promise<unknown>[] = [];
    let answer: Promise<T> | undefined;
    const begin = () => (answer = (async () => work((inBlock) => void waiting.push(inBlock.catch(() => undefined))))());
    if (amount === 0) return begin();
    void this.#budget.during(asker, amount, () => Promise.allSettled([begin()]).then(() => Promise.all(waiting)));
    return answer;
  }
}
