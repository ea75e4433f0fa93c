// The body of an HTTP answer as text or bytes. By events: an async iterator would have to be set up for each short answer.
import type { Readable } from 'node:stream';

/** Rejects with what the stream fails of, and with `tooLong()` after more than `longest` bytes, which ends it. */
export function readBytes(stream: Readable, longest: number, tooLong: () => Error): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    if (stream.destroyed) return reject(stream.errored ?? new Error('the answer broke off'));
    const chunks: Buffer[] = [];
    let length = 0;
    stream.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length > longest) stream.destroy(tooLong());
      else chunks.push(chunk);
    });
    stream.on('end', () => resolve(Buffer.concat(chunks)));
    stream.on('error', reject);
    stream.on('close', () => stream.readableEnded || reject(new Error('the answer broke off')));
  });
}

export const readBody = (stream: Readable, longest: number, tooLong: () => Error): Promise<string> => readBytes(stream, longest, tooLong).then((bytes) => bytes.toString('utf8'));
