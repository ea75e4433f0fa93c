// What clients make a server hold in memory, requests that are not answered yet and answers that are not taken yet: past a number of bytes the oldest is cut off.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { PIECE_BYTES } from './finePieces.js';

const MAX_BYTES = 128 * 1024 * 1024;

type Answer = Pick<ServerResponse, 'destroy' | 'destroyed' | 'once'>;

export class HeldBytes {
  /** The oldest first. */
  readonly #held = new Map<Answer, number>();
  #bytes = 0;

  constructor(private readonly most = MAX_BYTES) {}

  /** So many more, until the answer is taken. */
  add(answer: Answer, bytes: number): void {
    if (bytes === 0 || answer.destroyed) return;
    const before = this.#held.get(answer);
    if (before === undefined) answer.once('close', () => this.#forget(answer));
    this.#held.set(answer, (before ?? 0) + bytes);
    this.#bytes += bytes;
    for (const [oldest, waiting] of this.#held) {
      if (this.#bytes <= this.most || oldest === answer) return;
      if (waiting === 0) continue;
      this.#forget(oldest);
      oldest.destroy();
    }
  }

  /** All of it was taken, and the answer goes on. */
  taken(answer: Answer): void {
    if (!this.#held.has(answer)) return;
    this.#forget(answer);
    this.#held.set(answer, 0);
  }

  /** Goes before whoever reads the body, who has to begin at once: it flows from now on. */
  readonly addBody = (request: IncomingMessage, answer: Answer, next: () => void): void => {
    request.on('data', (chunk: Buffer) => this.add(answer, chunk.length + PIECE_BYTES));
    next();
  };

  #forget(answer: Answer): void {
    this.#bytes -= this.#held.get(answer) ?? 0;
    this.#held.delete(answer);
  }
}
