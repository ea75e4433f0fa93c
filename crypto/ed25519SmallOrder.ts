// Signatures whose key or nonce is a point of small order. Node.js took them if their equation held, and refuses them all since https://github.com/nodejs/node/pull/64026; chains keep to the former (ADR 24).
import { createHash } from 'node:crypto';
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, equalBytes, numberToBytesLE } from '@noble/curves/utils.js';
import { toHex } from './encoding.js';

const { Point } = ed25519;
const { Fn, Fp } = Point;
const POINT_BYTES = 32;
const COFACTOR = 8n;
const Y_OF_ORDER_8 = 0x7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7n;
/** Every encoding of the eight points, as hex: y or y + p, with either sign of x. */
const SMALL_ORDER = new Set(
  [0n, 1n, Fp.neg(1n), Y_OF_ORDER_8, Fp.neg(Y_OF_ORDER_8), Fp.ORDER, Fp.ORDER + 1n].flatMap((y) => [y, y + 2n ** 255n]).map((bits) => toHex(numberToBytesLE(bits, POINT_BYTES))),
);

/** Of a key of 32 bytes and a signature of 64. */
export const hasSmallOrder = (publicKeyHex: string, signature: Uint8Array): boolean => SMALL_ORDER.has(publicKeyHex) || SMALL_ORDER.has(toHex(signature.subarray(0, POINT_BYTES)));

/**
 * Whether R is the encoding of [S]B − [k]A, with S below the group's order (RFC 8032 section 5.1.7, without the cofactor). Only for what `hasSmallOrder`.
 * Anybody can make such signatures, so they must not be dear: only the base point, which has a table, is multiplied by a large number.
 */
export function verifySmallOrder(publicKeyHex: string, message: Uint8Array, signature: Uint8Array): boolean {
  const R = signature.subarray(0, POINT_BYTES);
  const S = bytesToNumberLE(signature.subarray(POINT_BYTES));
  const key = Buffer.from(publicKeyHex, 'hex');
  const A = decoded(key);
  if (!A || !Fn.isValid(S)) return false;
  const k = Fn.create(bytesToNumberLE(createHash('sha512').update(R).update(key).update(message).digest()));
  const isR = (point: typeof A) => equalBytes(point.toBytes(), R);
  if (SMALL_ORDER.has(publicKeyHex)) return isR(Point.BASE.multiplyUnsafe(S).subtract(A.multiplyUnsafe(k % COFACTOR)));
  // R has small order, so [S/k]B is all of A that has not.
  const torsion = A.subtract(Point.BASE.multiplyUnsafe(Fn.div(S, k)));
  return torsion.isSmallOrder() && isR(torsion.multiplyUnsafe(k % COFACTOR).negate());
}

/** In any encoding, as OpenSSL reads a key. */
function decoded(key: Uint8Array): typeof Point.BASE | undefined {
  try {
    return Point.fromBytes(key, true);
  } catch {
    return undefined;
  }
}
