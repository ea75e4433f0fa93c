// Spaces out what may come in bursts: some go at once, the others one after another (the generic cell rate algorithm, ITU-T I.371).

export class Pacer {
  /** When the last one would be due if none went at once. */
  #dueAt = -Infinity;

  constructor(private readonly pace: { atOnce: number; everyMs: number }) {}

  /** Takes a turn; the milliseconds until it comes, 0 or less if it has. */
  take(): number {
    const { atOnce, everyMs } = this.pace;
    const now = performance.now();
    this.#dueAt = Math.max(now, this.#dueAt) + everyMs;
    return this.#dueAt - now - atOnce * everyMs;
  }
}
