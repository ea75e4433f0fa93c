// Reads a saved receipt: bytes or text of a file into a bundle of the exact shape, or what is wrong with it.
import { CodecError, fromUtf8 } from '../../crypto/encoding.js';
import { parseJson } from '../../crypto/parseJson.js';
import { bundleShape } from '../receiptShapes.js';
import { ShapeError } from '../shape.js';
import type { ReceiptBundle } from '../types.js';

/** As much as a client takes of a validator: years of changes of a large validator set are in each receipt. */
export const MAX_BUNDLE_BYTES = 16 * 1024 * 1024;

/** 'NoReceipt': something else or a part of one, of which nothing can be said; 'Malformed': a receipt that no validator wrote so. */
export type BundleReading = { ok: true; bundle: ReceiptBundle } | { ok: false; code: 'NoReceipt' | 'Malformed'; message: string };

export function readBundle(data: Uint8Array | string): BundleReading {
  if (data.length > MAX_BUNDLE_BYTES) return noReceipt(`it has ${data.length} bytes, a receipt has at most ${MAX_BUNDLE_BYTES}`);
  if (data.length === 0) return noReceipt('it is empty');
  let value: unknown;
  try {
    value = parseJson(typeof data === 'string' ? data : fromUtf8(data));
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof CodecError) return noReceipt(`it is not JSON (${error.message})`);
    throw error;
  }
  if (typeof value !== 'object' || value === null || !('envelope' in value)) return noReceipt('it has no envelope');
  try {
    return { ok: true, bundle: bundleShape(value, 'receipt') };
  } catch (error) {
    if (error instanceof ShapeError) return { ok: false, code: 'Malformed', message: error.message };
    throw error;
  }
}

function noReceipt(why: string): BundleReading {
  return { ok: false, code: 'NoReceipt', message: `this is no saved receipt: ${why}` };
}
