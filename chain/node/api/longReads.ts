// Answers that take long to gather, in short slices: consensus shares the thread, and whatever waits for it comes between two slices.
import type { Socket } from 'node:net';
import { setImmediate as othersDone } from 'node:timers/promises';
import { ApiError } from './apiError.js';

const SLICE_MS = 5;
/** Each holds in memory what it has gathered, and counts for a sixteenth at least. */
const BYTES = { most: 48 * 2 ** 20, leastOfOne: 3 * 2 ** 20 };

/** A step may tell how many bytes have been gathered until then. */
export type Steps<T> = Generator<number | undefined, T, undefined>;
/** The connection by which it is asked. */
export type Asker = Partial<Pick<Socket, 'remoteAddress' | 'destroyed'>>;

interface Reader {
  asker: Asker;
  bytes: number;
}

const bytesOf = (readers: readonly Reader[]): number => readers.reduce((sum, { bytes }) => sum + bytes, 0);

export class LongReads {
  /** The oldest first. */
  readonly #readers = new Set<Reader>();
  #turn: Promise<unknown> = Promise.resolve();

  /** What the steps return; readers take turns. Throws ApiError 'Busy', and whatever a step throws. */
  async gather<T>(steps: Steps<T>, asker: Asker = {}): Promise<T> {
    const reader = { asker, bytes: BYTES.leastOfOne };
    this.#readers.add(reader);
    try {
      for (;;) {
        this.#makeRoom();
        if (!this.#readers.has(reader) || asker.destroyed) throw new ApiError('Busy', 'many long answers are being gathered, and this address has its share of them; try again in a moment, or another validator');
        const step = await this.#slice(steps);
        if (step.done) return step.value;
        reader.bytes = Math.max(reader.bytes, step.value ?? 0);
      }
    } finally {
      this.#readers.delete(reader);
    }
  }

  /** The address that has most readers loses its newest; not by bytes, or whoever is nearly done would lose to each newcomer. */
  #makeRoom(): void {
    for (let all = [...this.#readers]; bytesOf(all) > BYTES.most; all = [...this.#readers]) {
      const shares = all.map((one) => all.filter(({ asker }) => asker.remoteAddress === one.asker.remoteAddress).length);
      this.#readers.delete(all[shares.lastIndexOf(Math.max(...shares))]!);
    }
  }

  /** What the step returns, or throws; those of all readers take turns. */
  inTurn<T>(step: () => T): Promise<T> {
    const taken = this.#turn.then(step);
    const next = (): Promise<void> => othersDone();
    this.#turn = taken.then(next, next);
    return taken;
  }

  #slice<T>(steps: Steps<T>): Promise<IteratorResult<number | undefined, T>> {
    return this.inTurn(() => {
      for (const began = performance.now(); ; ) {
        const step = steps.next();
        if (step.done || performance.now() - began >= SLICE_MS) return step;
      }
    });
  }
}
