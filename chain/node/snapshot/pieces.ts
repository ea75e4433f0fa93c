// A part that no message holds travels in pieces of its file. Parts are cut by the hashes of keys, so whoever tries many keys can make one as large as it can pay for.
import { parseAnswer } from '../../../api/parseAnswer.js';
import { array, faultOf, integer, object, text } from '../../../receipts/shape.js';

/** A message of a link can have 4 MiB: a part of so many bytes goes whole, and a piece has as many in base64. */
export const WHOLE_BYTES = 4_000_000;
export const PIECE_BYTES = (WHOLE_BYTES / 4) * 3;
/** It is kept in memory until it can be checked. */
const MAX_PART_BYTES = 64 * 1024 * 1024;
/** The longest key and value, with every character escaped. */
const MAX_LINE_BYTES = 13 * 1024 * 1024;
/** As many as one answer can hold. */
const MAX_RECORDS = 333_333;

/** Bytes of a file with a record on each line. */
export interface Piece {
  from: number;
  /** Of the whole file. */
  of: number;
  base64: string;
}
const pieceShape = object({ from: integer(), of: integer(1, MAX_PART_BYTES), base64: text(1, WHOLE_BYTES) });
const linesShape = array(array(text(0, MAX_LINE_BYTES), 2, 2), 0, MAX_RECORDS);

const [NEWLINE, COMMA] = Buffer.from('\n,');

/** JSON text of an array; `lines` is changed. As bytes: replacing in a text takes memory for each line, and a peer can send 64 million. */
export function recordsIn(lines: Buffer): string {
  const end = lines.at(-1) === NEWLINE ? lines.length - 1 : lines.length;
  for (let at = 0; at < end; at++) if (lines[at] === NEWLINE) lines[at] = COMMA!;
  return `[${lines.toString('utf8', 0, end)}]`;
}

/** What `ask` answers, or the records that its pieces make; of one with anything else, that alone, for the caller to refuse. Rejects when these do not fit together. */
export async function wholePart(ask: (from?: number) => Promise<unknown>): Promise<unknown> {
  const first = await ask();
  if (typeof first !== 'object' || first === null || Array.isArray(first)) return first;
  const { of } = pieceShape(first, 'piece');
  // Piece by piece: all at once, a part takes ten times its length.
  const records: unknown[] = [];
  let rest = Buffer.alloc(0);
  for (let from = 0; from < of; from += PIECE_BYTES) {
    const piece = pieceShape(from === 0 ? first : await ask(from), 'piece');
    const bytes = Buffer.from(piece.base64, 'base64');
    if (piece.from !== from || bytes.length !== Math.min(PIECE_BYTES, of - from)) throw new RangeError(`it is not the piece from byte ${from} on`);
    const lines = Buffer.concat([rest, bytes]);
    const end = from + bytes.length === of ? lines.length : lines.lastIndexOf(NEWLINE!) + 1;
    rest = lines.subarray(end);
    const more = parseAnswer(recordsIn(lines.subarray(0, end))) as unknown[];
    if (faultOf(linesShape, more) !== undefined) return more;
    for (const record of more) records.push(record);
    if (rest.length > MAX_LINE_BYTES || records.length > MAX_RECORDS) throw new RangeError('it holds a longer record than any is, or more than a part does');
  }
  return records;
}
