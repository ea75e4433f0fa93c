// The body of an HTTP message as text or bytes. By events: an async iterator would have to be set up for each short answer.
import type { Readable } from 'node:stream';
import { isTooFine } from './finePieces.js';

/** Rejects with what the stream fails of, and with `tooLong()` after more than `longest` bytes, which ends it, as pieces that are too fine do. */
export function readBytes(stream: Readable, longest: number, tooLong: () => Error): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    if (stream.destroyed) return reject(stream.errored ?? new Error('the answer broke off'));
    const chunks: Buffer[] = [];
    let length = 0;
    stream.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length > longest) stream.destroy(tooLong());
      else if (isTooFine(chunks.push(chunk), length)) stream.destroy(new Error(`${length} bytes came in ${chunks.length} pieces`));
    });
    stream.on('end', () => resolve(Buffer.concat(chunks.splice(0))));
    stream.on('error', reject);
    stream.on('close', () => stream.readableEnded || reject(new Error('the answer broke off')));
  });
}

export const readBody = (stream: Readable, longest: number, tooLong: () => Error): Promise<string> => readBytes(stream, longest, tooLong).then((bytes) => bytes.toString('utf8'));
