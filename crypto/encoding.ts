// Bytes to text and back, strictly: each byte string has exactly one accepted hex and one accepted base64 form.

export type CodecErrorCode = 'BadHex' | 'BadBase64' | 'BadUtf8' | 'BadLength';

export class CodecError extends Error {
  override readonly name = 'CodecError';
  constructor(
    readonly code: CodecErrorCode,
    message: string,
  ) {
    super(message);
  }
}

const NO_DIGIT = 0xff;
/** Of each ASCII character, its value as a digit of lower-case hex, or 255. A regular expression takes twice as long: it branches on each digit, and those of a hash are random. */
const DIGITS = Uint8Array.from({ length: 128 }, (_, code) => '0123456789abcdef'.indexOf(String.fromCharCode(code)));
const digitAt = (text: string, at: number): number => DIGITS[text.charCodeAt(at)] ?? NO_DIGIT;
/** V8 keeps arrays up to this size in its heap, and moves one out of it when its `buffer` is asked for: a copy is cheaper. */
const small = Buffer.alloc(64);
const encoder = new TextEncoder();
const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const view = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
/** The same bytes as a plain Uint8Array, for node's functions return Buffers, which print and compare differently. */
export function plainBytes(buffer: Buffer): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength);
}

const shorten = (text: string): string => (text.length > 80 ? `${text.slice(0, 77)}...` : text);

/** Lower-case hex without prefix. */
export function toHex(bytes: Uint8Array): string {
  if (bytes.length > small.length) return view(bytes).toString('hex');
  small.set(bytes);
  return small.toString('hex', 0, bytes.length);
}

/** Accepts lower-case hex without prefix only. `length` = the number of bytes that is expected. Throws CodecError. */
export function fromHex(hex: string, length?: number): Uint8Array {
  if (typeof hex !== 'string') throw new CodecError('BadHex', `expected a hex string, got ${typeof hex}`);
  const bytes = decodeHex(hex);
  if (!bytes) throw new CodecError('BadHex', `"${shorten(hex)}" is not hex: ${hexFault(hex)}`);
  if (length !== undefined && bytes.length !== length) throw new CodecError('BadLength', `"${shorten(hex)}" has ${bytes.length} bytes, expected ${length}`);
  return bytes;
}

/** In one pass. `Uint8Array.fromHex` takes upper case too, and is slower for a hash: its result lies outside of the heap. */
function decodeHex(text: string): Uint8Array | undefined {
  if (text.length % 2 === 1) return undefined;
  const count = text.length / 2;
  const bytes = new Uint8Array(count);
  let all = 0;
  for (let i = 0; i < count; i++) {
    const high = digitAt(text, 2 * i);
    const low = digitAt(text, 2 * i + 1);
    all |= high | low;
    bytes[i] = (high << 4) | low;
  }
  return all === NO_DIGIT ? undefined : bytes;
}

function isDigits(text: string): boolean {
  let all = 0;
  for (let at = 0; at < text.length; at++) all |= digitAt(text, at);
  return all !== NO_DIGIT;
}

function hexFault(hex: string): string {
  const at = hex.search(/[^0-9a-f]/);
  if (at < 0) return `${hex.length} digits, expected an even number`;
  return `character "${hex[at]}" at ${at}, expected 0-9 or a-f in lower case without prefix`;
}

/** True when `text` is lower-case hex of exactly `length` bytes. */
export function isHex(text: unknown, length: number): text is string {
  return typeof text === 'string' && text.length === 2 * length && isDigits(text);
}

/** Standard alphabet with padding (RFC 4648, section 4). */
export function toBase64(bytes: Uint8Array): string {
  return view(bytes).toString('base64');
}

/** Accepts only what toBase64 writes: no other alphabet, no missing padding, no stray bits. Throws CodecError. */
export function fromBase64(text: string): Uint8Array {
  if (typeof text !== 'string') throw new CodecError('BadBase64', `expected a base64 string, got ${typeof text}`);
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') !== text) {
    throw new CodecError('BadBase64', `"${shorten(text)}" is not base64 as RFC 4648 section 4 writes it (with padding, without spaces)`);
  }
  return new Uint8Array(bytes);
}

export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Decodes UTF-8; malformed bytes throw CodecError, a byte order mark is kept. */
export function fromUtf8(bytes: Uint8Array): string {
  try {
    return strictDecoder.decode(bytes);
  } catch (cause) {
    throw new CodecError('BadUtf8', `the ${bytes.length} bytes are not UTF-8: ${(cause as Error).message}`);
  }
}

export function concatBytes(...parts: Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const out = new Uint8Array(length);
  let offset = 0;
  for (const part of parts) {
    out.set(part, offset);
    offset += part.length;
  }
  return out;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}

/** Big-endian unsigned 64-bit; `value` is a safe non-negative integer. */
export function u64be(value: number): Uint8Array {
  const out = Buffer.alloc(8);
  out.writeBigUInt64BE(BigInt(value));
  return plainBytes(out);
}

/** Big-endian unsigned 32-bit. */
export function u32be(value: number): Uint8Array {
  const out = Buffer.alloc(4);
  out.writeUInt32BE(value);
  return plainBytes(out);
}
