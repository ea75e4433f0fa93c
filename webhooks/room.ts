// Room for so much work at once, given in the order of coming; nothing is kept of a request whose client goes while it waits.
import type { ServerResponse } from 'node:http';

export type Asker = Pick<ServerResponse, 'destroyed' | 'once'>;

export class Room {
  /** The oldest first. */
  readonly #waiting = new Set<{ amount: number; enter: () => void }>();
  #taken = 0;

  constructor(private readonly size: number) {}

  /** What is larger than the room is in work alone. It keeps its room until it is over, whether the client is still there or not. */
  async through(amount: number, asker: Asker, work: () => Promise<void>): Promise<void> {
    if (asker.destroyed || !(await this.#enter(amount, asker))) return;
    try {
      await work();
    } finally {
      this.#taken -= amount;
      this.#next();
    }
  }

  #enter(amount: number, asker: Asker): Promise<boolean> {
    return new Promise((resolve) => {
      const one = { amount, enter: () => resolve(true) };
      this.#waiting.add(one);
      asker.once('close', () => {
        if (!this.#waiting.delete(one)) return;
        resolve(false);
        this.#next();
      });
      this.#next();
    });
  }

  #next(): void {
    for (const first of this.#waiting) {
      if (this.#taken > 0 && this.#taken + first.amount > this.size) return;
      this.#waiting.delete(first);
      this.#taken += first.amount;
      first.enter();
    }
  }
}
