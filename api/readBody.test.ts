import { PassThrough, Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { readBody } from './readBody.js';

const read = (stream: Readable, longest = 100) => readBody(stream, longest, () => new Error('too long'));
const euro = Buffer.from('€');

it('gives the text, though chunks part a character', async () => {
  expect(await read(Readable.from([euro.subarray(0, 1), euro.subarray(1)]), 3)).toBe('€');
});

it('ends a stream at the first byte too many, also if that is its last', async () => {
  const stream = new PassThrough().end('1234');
  await expect(read(stream, 3)).rejects.toThrow('too long');
  expect(stream.destroyed).toBe(true);
});

it.each([
  ['with an error', new Error('reset'), 'reset'],
  ['without one', undefined, 'broke off'],
])('gives no part of what was ended %s, before it is read or meanwhile', async (_, error, said) => {
  for (const before of [true, false]) {
    const stream = new PassThrough().on('error', () => undefined);
    stream.write('{');
    if (before) await new Promise((resolve) => stream.destroy(error).on('close', resolve));
    const text = read(stream);
    stream.destroy(error);
    await expect(text).rejects.toThrow(said);
  }
});

it('ends a stream that comes a byte at a time', async () => {
  await expect(read(Readable.from(Array<Buffer>(2_000).fill(euro.subarray(0, 1))), 2_000)).rejects.toThrow('1033 bytes came in 1033 pieces');
});
