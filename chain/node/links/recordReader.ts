// Cuts a byte stream into records: u16 length, then that many bytes (one Noise message each).

const NOTHING = Buffer.alloc(0);
/** Each takes hundreds of bytes, also if it has one. */
const MOST_PIECES = 128;

/** Records are cut as they are asked for: a chunk can hold 32,768, and each takes a hundred bytes. */
export class RecordReader implements Iterable<Buffer> {
  #pending: Buffer[] = [];
  #bytes = 0;

  push(chunk: Buffer): this {
    if (this.#pending.push(chunk) > MOST_PIECES) this.#joined();
    this.#bytes += chunk.length;
    return this;
  }

  /** Takes those that are complete, in order. */
  *[Symbol.iterator](): Iterator<Buffer> {
    while (this.hasRecord) yield this.#next();
  }

  get hasRecord(): boolean {
    return this.#bytes >= 2 + (this.announcedLength() ?? 0);
  }

  /** First two bytes, when they are there: lets garbage be told from a handshake at once. */
  announcedLength(): number | undefined {
    if (this.#bytes < 2) return undefined;
    const first = this.#pending[0]!;
    return (first.length >= 2 ? first : this.#joined()).readUInt16BE(0);
  }

  #joined(): Buffer {
    if (this.#pending.length > 1) this.#pending = [Buffer.concat(this.#pending)];
    return this.#pending[0] ?? NOTHING;
  }

  #next(): Buffer {
    const length = this.announcedLength()!;
    const all = this.#joined();
    const record = all.subarray(2, 2 + length);
    const rest = all.subarray(2 + length);
    this.#pending = rest.length === 0 ? [] : [rest];
    this.#bytes = rest.length;
    return record;
  }
}

export function frameRecord(bytes: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(2 + bytes.length);
  framed.writeUInt16BE(bytes.length, 0);
  framed.set(bytes, 2);
  return framed;
}
