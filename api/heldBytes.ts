// What clients make a server hold in memory, requests that are not answered yet and answers that are not taken yet: past a number of bytes the oldest is cut off.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { PIECE_BYTES } from './finePieces.js';

const MAX_BYTES = 128 * 1024 * 1024;
/** Less than one read from a socket. */
const FEW_BYTES = 32 * 1024;

type Answer = Pick<ServerResponse, 'destroy' | 'destroyed' | 'once'>;

export class HeldBytes {
  /** The oldest first. */
  readonly #held = new Map<Answer, number>();
  #bytes = 0;
  /** Of those that were cut off. It is free when they close, and until then a thousand others can be read. */
  #leaving = 0;

  constructor(private readonly most = MAX_BYTES) {}

  /** So many more, until the answer is taken. */
  add(answer: Answer, bytes: number): void {
    if (bytes === 0 || answer.destroyed) return;
    const before = this.#held.get(answer);
    if (before === undefined) answer.once('close', () => this.#forget(answer));
    this.#held.set(answer, (before ?? 0) + bytes);
    this.#bytes += bytes;
    if (this.#leaving > this.most / 2 && this.#held.get(answer)! > FEW_BYTES) return this.#cutOff(answer);
    for (const [oldest, waiting] of this.#held) {
      if (this.#bytes <= this.most || oldest === answer) return;
      if (waiting > 0) this.#cutOff(oldest);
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

  #cutOff(answer: Answer): void {
    const bytes = this.#held.get(answer)!;
    this.#forget(answer);
    this.#leaving += bytes;
    answer.once('close', () => (this.#leaving -= bytes));
    answer.destroy();
  }

  #forget(answer: Answer): void {
    this.#bytes -= this.#held.get(answer) ?? 0;
    this.#held.delete(answer);
  }
}
