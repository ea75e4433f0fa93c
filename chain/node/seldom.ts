// For log lines whose cause lasts: each is due once an hour.
import { HOUR_MS } from '../../api/durations.js';

const AGAIN_AFTER_MS = HOUR_MS;
/** Strangers can make up no more lines. */
const MOST_KEPT = 200;

export class Seldom {
  readonly #told = new Map<string, number>();

  /** Whether to say now what `about` tells apart from other lines. */
  isDue(about: unknown): boolean {
    const key = JSON.stringify(about);
    const now = performance.now();
    for (const [old, at] of this.#told) if (now - at > AGAIN_AFTER_MS) this.#told.delete(old);
    if (this.#told.has(key) || this.#told.size >= MOST_KEPT) return false;
    this.#told.set(key, now);
    return true;
  }
}
