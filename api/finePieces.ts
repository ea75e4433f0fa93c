// Each piece in which a body arrives is kept as an object of its own, hundreds of bytes for one: whoever sends a byte at a time fills the memory within any limit on length.
import type { IncomingMessage } from 'node:http';

/** What a Buffer takes beside its content; 280 were measured. */
export const PIECE_BYTES = 300;

/** Beyond the first thousand, pieces have 128 bytes on average; a TCP segment has four times as many (RFC 9293, 3.7.1). */
export const isTooFine = (pieces: number, bytes: number): boolean => pieces > 1_024 + bytes / 128;

/** Of a body that nobody reads yet, nor counts: each connection may have one. */
const isTooFineToWait = (pieces: number, bytes: number): boolean => pieces > 32 + bytes / 512;

/** Closes the connection if the body is too fine. Pieces are counted as the parser hands them over, for it goes on while the request waits. */
export function cutOffIfTooFine(request: IncomingMessage): void {
  const push = request.push.bind(request);
  let [pieces, bytes] = [0, 0];
  request.push = (piece: Buffer | null) => {
    const isFiner = request.readableFlowing ? isTooFine : isTooFineToWait;
    if (piece && isFiner((pieces += 1), (bytes += piece.length))) request.socket.destroy();
    return !request.socket.destroyed && push(piece);
  };
}
