// Knows when the last block came, and tells once a second while none has come lately.
import { Moment } from './moment.js';

const QUIET_MS = 3_000;
const AGAIN_MS = 1_000;

export class QuietWatch {
  #progress = new Moment();
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly quiet: () => void) {}

  /** Of the last block; before the first, of when this was made. */
  get progress(): Moment {
    return this.#progress;
  }

  start(): void {
    this.#look();
  }

  /** The timer begins anew, or it would wake a validator at rest between any two blocks. */
  blockFinal(): void {
    this.#progress = new Moment();
    if (this.#timer) this.#look();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #look(): void {
    clearTimeout(this.#timer);
    const quietIn = QUIET_MS - this.#progress.agoMs;
    this.#timer = setTimeout(() => this.#look(), Math.min(QUIET_MS, Math.max(AGAIN_MS, quietIn)));
    if (quietIn <= 0) this.quiet();
  }
}
