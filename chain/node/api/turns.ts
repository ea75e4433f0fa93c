// What clients ask takes turns with all else that a validator does: Node hands over in one go what a thousand connections have sent, and votes would wait for all the answers.
import type { ServerResponse } from 'node:http';
import { performance } from 'node:perf_hooks';
import { TURN_MS } from '../turnMs.js';

export class Turns {
  /** The oldest first. */
  readonly #waiting = new Set<() => void>();
  /** When this turn began; undefined between two. */
  #began: number | undefined;

  constructor(private readonly now = (): number => performance.now()) {}

  /** At once, or after those before it; not for who is gone by then, of whom nothing is kept. */
  take(response: Pick<ServerResponse, 'destroyed' | 'once'>, answer: () => void): void {
    if (response.destroyed) return;
    const take = (): void => void (response.destroyed || answer());
    if (this.#waiting.size === 0 && (this.#began === undefined || this.now() - this.#began < TURN_MS)) return this.#begin(take);
    this.#waiting.add(take);
    response.once('close', () => this.#waiting.delete(take));
  }

  #begin(answer: () => void): void {
    if (this.#began === undefined) setImmediate(() => this.#next());
    this.#began ??= this.now();
    answer();
  }

  #next(): void {
    this.#began = undefined;
    const [first] = this.#waiting;
    if (!first) return;
    this.#waiting.delete(first);
    this.#begin(first);
  }
}
