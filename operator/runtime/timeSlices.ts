// Work that awaits nothing real never lets the event loop turn: thousands of passes in a row would keep answers unread and the lease unrenewed.
import { setImmediate } from 'node:timers/promises';

const SLICE_MS = 5;

export class TimeSlices {
  /** The present slice, which is over when the event loop has turned. */
  #slice: { endsAt: number; over: Promise<void> } | undefined;

  /** Begins it at once while this turn of the event loop has time left, else in a later one. Were it begun after an await, all workers would have found time left. */
  async run<T>(work: () => T | Promise<T>): Promise<T> {
    while (this.#slice && performance.now() > this.#slice.endsAt) await this.#slice.over;
    this.#slice ??= { endsAt: performance.now() + SLICE_MS, over: setImmediate().then(() => (this.#slice = undefined)) };
    return work();
  }
}
