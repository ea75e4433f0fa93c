// Back-pressure from blocks to callers. Validators acknowledge faster than they execute; left to fill their mempool, they refuse some of every batch, and record the rest for nobody.
import { SharedBudget } from '../../api/sharedBudget.js';
import { MAX_BATCH } from './openApi.js';

/** Recorded decisions that no block has yet, of which one address can have half. Well below what validators let wait of one sender (chain/node/mempoolRoom.ts), for webhooks may have the same key. */
const MOST_WAITING = 8 * MAX_BATCH;

/** Tells of a decision that was acknowledged: it waits until this is settled. */
export type Waits = (inBlock: Promise<unknown>) => void;

export class Backlog {
  readonly #budget = new SharedBudget(MOST_WAITING);

  /** What the work comes to; undefined where it is not begun. Its `count` places stay taken while any of its decisions waits, also if it has failed. */
  during<T>(address: string, count: number, work: (waits: Waits) => Promise<T>): Promise<T> | undefined {
    const waiting: Promise<unknown>[] = [];
    let answer: Promise<T> | undefined;
    const begin = () => (answer = (async () => work((inBlock) => void waiting.push(inBlock.catch(() => undefined))))());
    if (count === 0) return begin();
    void this.#budget.during(address, count, () => Promise.allSettled([begin()]).then(() => Promise.all(waiting)));
    return answer;
  }
}
