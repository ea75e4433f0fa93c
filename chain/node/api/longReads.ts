// Answers that take long to gather, in short slices: consensus shares the thread, and whatever waits for it comes between two slices.
import type { Socket } from 'node:net';
import { setImmediate as othersDone } from 'node:timers/promises';
import { Gate } from '../../../api/gate.js';
import { ApiError } from './apiError.js';

const SLICE_MS = 5;
/** Each holds in memory what it has gathered, up to 12 MiB. One that outgrows SMALL_BYTES waits for a place among the large ones, for which addresses take turns. */
const MOST = { readers: 16, large: 3 };
const SMALL_BYTES = 2 ** 20;

/** A step may tell how many bytes have been gathered until then. */
export type Steps<T> = Generator<number | undefined, T, undefined>;
/** The connection by which it is asked. */
export type Asker = Partial<Pick<Socket, 'remoteAddress' | 'destroyed'>>;

interface Reader {
  asker: Asker;
  steps: Steps<unknown>;
}

type Step<T> = IteratorResult<number | undefined, T>;
const hasReached = (step: Step<unknown>, bytes: number): boolean => step.done === true || (step.value ?? 0) > bytes;

function slice<T>(steps: Steps<T>, bytes: number): Step<T> {
  for (const began = performance.now(); ; ) {
    const step = steps.next();
    if (hasReached(step, bytes) || performance.now() - began >= SLICE_MS) return step;
  }
}

export class LongReads {
  /** The oldest first. */
  readonly #readers = new Set<Reader>();
  readonly #large = new Gate(MOST.large);
  #turn: Promise<unknown> = Promise.resolve();

  /** What the steps return; readers take turns. Throws ApiError 'Busy', and whatever a step throws. */
  async gather<T>(steps: Steps<T>, asker: Asker = {}): Promise<T> {
    const reader = { asker, steps };
    const upTo = async (bytes: number): Promise<Step<T>> => {
      for (;;) {
        const step = await this.inTurn(() => (this.#readers.has(reader) && !asker.destroyed ? slice(steps, bytes) : undefined));
        if (!step) throw new ApiError('Busy', 'many long answers are being gathered, and this address has its share of them; try again in a moment, or another validator');
        if (hasReached(step, bytes)) return step;
      }
    };
    this.#readers.add(reader);
    if (this.#readers.size > MOST.readers) this.#dropOne();
    try {
      const small = await upTo(SMALL_BYTES);
      return (small.done ? small : await this.#large.through(() => upTo(Infinity), [asker.remoteAddress ?? ''])).value as T;
    } finally {
      this.#readers.delete(reader);
    }
  }

  /** The address that has most readers loses its newest; not by bytes, or whoever is nearly done would lose to each newcomer. */
  #dropOne(): void {
    const all = [...this.#readers];
    const shares = all.map((one) => all.filter(({ asker }) => asker.remoteAddress === one.asker.remoteAddress).length);
    const dropped = all[shares.lastIndexOf(Math.max(...shares))]!;
    this.#readers.delete(dropped);
    // What it has gathered goes now, also if it waits.
    dropped.steps.return(undefined);
  }

  /** What the step returns, or throws; those of all readers take turns. */
  inTurn<T>(step: () => T): Promise<T> {
    const taken = this.#turn.then(step);
    const next = (): Promise<void> => othersDone();
    this.#turn = taken.then(next, next);
    return taken;
  }
}
