// Each piece in which a body arrives is kept as an object of its own, hundreds of bytes for one: whoever sends a byte at a time fills the memory within any limit on length.
import type { IncomingMessage, ServerResponse } from 'node:http';

/** What a Buffer takes beside its content; 280 were measured. */
export const PIECE_BYTES = 300;

/** Beyond the first thousand, pieces have 128 bytes on average; a TCP segment has four times as many (RFC 9293, 3.7.1). */
export const isTooFine = (pieces: number, bytes: number): boolean => pieces > 1_024 + bytes / 128;

/** Cuts off a request whose body is too fine. Goes before whoever reads that, who has to begin at once: it flows from now on. */
export function notTooFine(request: IncomingMessage, answer: Pick<ServerResponse, 'destroy'>, next: () => void): void {
  let [pieces, bytes] = [0, 0];
  request.on('data', ({ length }: Buffer) => {
    if (isTooFine((pieces += 1), (bytes += length))) answer.destroy();
  });
  next();
}
