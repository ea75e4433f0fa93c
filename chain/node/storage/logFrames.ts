// The framing of append-only logs: length, checksum, and how much of the file was durable when the frame was written.
import { crc32 } from 'node:zlib';

export const LOG_MAGIC = Buffer.from('ENCLOG1\n');
/** u32 length of the payload, u32 CRC-32 of what follows, u64 durable length of the file when this was written. */
const FRAME_HEADER_BYTES = 16;
const LENGTH_BYTES = 4;
/** The least that a disk writes at once. */
export const SECTOR_BYTES = 512;
export const MAX_PAYLOAD_BYTES = 16 * 1024 * 1024;

export interface ParsedLog {
  payloads: Uint8Array[];
  /** Length of the intact part. */
  end: number;
  /** 'clean': nothing or zeros follow `end`; 'torn': what follows was never reported durable, cut it off; 'corrupt': it is damaged, and may have been. */
  tail: 'clean' | 'torn' | 'corrupt';
}

export function encodeFrame(payload: Uint8Array, durable: number): Buffer {
  const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + payload.length);
  frame.writeUInt32BE(payload.length, 0);
  frame.writeBigUInt64BE(BigInt(durable), 8);
  frame.set(payload, FRAME_HEADER_BYTES);
  frame.writeUInt32BE(crc32(frame.subarray(8)), 4);
  return frame;
}

/** A whole log that appears at once; a frame without payload at its end says that all before it is durable. */
export function encodeLog(payloads: Iterable<Uint8Array>): Buffer {
  const content = Buffer.concat([LOG_MAGIC, ...Array.from(payloads, (payload) => encodeFrame(payload, 0))]);
  return Buffer.concat([content, encodeFrame(new Uint8Array(0), content.length)]);
}

interface Header {
  checksum: number;
  durable: number;
  /** Where its frame ends. */
  end: number;
}

/** Undefined for what no writer puts there. */
function headerAt(bytes: Buffer, at: number): Header | undefined {
  if (at + FRAME_HEADER_BYTES > bytes.length) return undefined;
  const length = bytes.readUInt32BE(at);
  if (length > MAX_PAYLOAD_BYTES) return undefined;
  const durable = Number(bytes.readBigUInt64BE(at + 8));
  return durable > at ? undefined : { checksum: bytes.readUInt32BE(at + 4), durable, end: at + FRAME_HEADER_BYTES + length };
}

function frameAt(bytes: Buffer, at: number): (Header & { payload: Uint8Array }) | undefined {
  const header = headerAt(bytes, at);
  if (!header || header.end > bytes.length || crc32(bytes.subarray(at + 8, header.end)) !== header.checksum) return undefined;
  return { ...header, payload: bytes.subarray(at + FRAME_HEADER_BYTES, header.end) };
}

const isZeros = (bytes: Buffer): boolean => bytes.every((byte) => byte === 0);
const sectorAfter = (at: number): number => at - (at % SECTOR_BYTES) + SECTOR_BYTES;

/** Whether, of the bytes from `at` to `stop`, all that lie in one sector are zeros. */
function lacksSector(bytes: Buffer, at: number, stop: number): boolean {
  // The first bytes of a length are zeros anyway. Alone in their sector they tell nothing, if that length leads to the very end or to a frame.
  const end = sectorAfter(at) - at < LENGTH_BYTES && stop > at + FRAME_HEADER_BYTES ? at + FRAME_HEADER_BYTES + bytes.readUInt32BE(at) : Infinity;
  const startsWell = end === stop || (end < stop && frameAt(bytes, end) !== undefined);
  for (let from = startsWell ? sectorAfter(at) : at; from < stop; from = sectorAfter(from)) if (isZeros(bytes.subarray(from, sectorAfter(from)))) return true;
  return false;
}

/** Whether the bytes from `at` to `stop` can be the beginning of a frame. They are not if only their length says that more should follow. */
function endsEarly(bytes: Buffer, at: number, stop: number): boolean {
  if (stop < at + FRAME_HEADER_BYTES) return true;
  const header = headerAt(bytes, at);
  return header !== undefined && header.end > stop && crc32(bytes.subarray(at + 8, stop)) !== header.checksum;
}

/**
 * Whether a crash can have left what lies between the last intact frame and the last byte that is not zero. Frames are written over zeros,
 * and a sector is written whole or not at all: so a write that was not finished ends early or lacks a sector, as etcd's `isTornEntry` has it.
 */
function isTorn(bytes: Buffer, at: number, stop: number): boolean {
  const holed = lacksSector(bytes, at, stop);
  for (let later = at + 1; later < stop; later++) {
    const frame = frameAt(bytes, later);
    if (frame && (frame.durable > at || !holed)) return false;
  }
  return holed || endsEarly(bytes, at, stop);
}

/** Reads a log as a crash may have left it. Damage to its last write passes for a crash only where it left zeros. */
export function parseLog(file: Uint8Array): ParsedLog {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.length);
  const payloads: Uint8Array[] = [];
  if (bytes.length < LOG_MAGIC.length) return { payloads, end: 0, tail: bytes.length === 0 ? 'clean' : 'torn' };
  if (!bytes.subarray(0, LOG_MAGIC.length).equals(LOG_MAGIC)) return { payloads, end: 0, tail: 'corrupt' };
  let at = LOG_MAGIC.length;
  for (let frame = frameAt(bytes, at); frame; frame = frameAt(bytes, at)) {
    if (frame.payload.length > 0) payloads.push(frame.payload);
    at = frame.end;
  }
  const stop = bytes.findLastIndex((byte) => byte !== 0) + 1;
  if (stop <= at) return { payloads, end: at, tail: 'clean' };
  return { payloads, end: at, tail: isTorn(bytes, at, stop) ? 'torn' : 'corrupt' };
}
