// Ed25519 (RFC 8032). Valid is what Node.js 20 accepts, on every later version and with libsodium too: all validators have to agree on borderline signatures (ADR 24).
import { createPrivateKey, createPublicKey, generateKeyPairSync, sign, verify, type KeyObject } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { hasSmallOrder, verifySmallOrder } from './ed25519SmallOrder.js';
import { fromHex, isHex, plainBytes, toHex } from './encoding.js';
import { sodium } from './sodium.js';

/** Raw 32-byte keys as hex; the private key is the RFC 8032 seed. */
export interface Ed25519KeyPair {
  privateKey: string;
  publicKey: string;
}

const KEY_BYTES = 32;
const SIGNATURE_BYTES = 64;
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');
const SPKI_PREFIX = Buffer.from('302a300506032b6570032100', 'hex');

// Importing a private key costs up to 400 µs, ten times a signature.
const signers = new LRUCache<string, (message: Uint8Array) => Buffer>({ max: 64, memoMethod: signerOf });
const publicKeys = new LRUCache<string, KeyObject>({ max: 4096 });

export function generateEd25519(): Ed25519KeyPair {
  const { privateKey } = generateKeyPairSync('ed25519');
  return ed25519FromSeed(privateKey.export({ format: 'der', type: 'pkcs8' }).subarray(PKCS8_PREFIX.length).toString('hex'));
}

/** Key pair of a 32-byte seed (hex). Throws CodecError. */
export function ed25519FromSeed(seedHex: string): Ed25519KeyPair {
  const spki = createPublicKey(privateKeyObject(seedHex)).export({ format: 'der', type: 'spki' });
  return { privateKey: seedHex, publicKey: toHex(spki.subarray(SPKI_PREFIX.length)) };
}

/** 64-byte signature. Throws CodecError on a malformed private key. */
export function signEd25519(privateKeyHex: string, message: Uint8Array): Uint8Array {
  return plainBytes(signers.memo(privateKeyHex)(message));
}

/** False on anything that is not a valid signature, malformed keys included; never throws. */
export function verifyEd25519(publicKeyHex: string, message: Uint8Array, signature: Uint8Array): boolean {
  if (!isWellFormed(publicKeyHex, signature)) return false;
  if (hasSmallOrder(publicKeyHex, signature)) return verifySmallOrder(publicKeyHex, message, signature);
  return sodium ? sodium.crypto_sign_verify_detached(signature, message, Buffer.from(publicKeyHex, 'hex')) : verify(null, message, publicKeyObject(publicKeyHex), signature);
}

/** The same of a signature in lower-case hex, as objects carry it. */
export const verifyEd25519Hex = (publicKeyHex: string, message: Uint8Array, signature: string): boolean =>
  isHex(signature, SIGNATURE_BYTES) && verifyEd25519(publicKeyHex, message, fromHex(signature));

/** As verifyEd25519 on the thread pool, for when there may be thousands. */
export function verifyEd25519Async(publicKeyHex: string, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
  if (!isWellFormed(publicKeyHex, signature)) return Promise.resolve(false);
  if (hasSmallOrder(publicKeyHex, signature)) return Promise.resolve(verifySmallOrder(publicKeyHex, message, signature));
  return new Promise((resolve) => {
    verify(null, message, publicKeyObject(publicKeyHex), signature, (error, ok) => resolve(error === null && ok));
  });
}

const isWellFormed = (publicKeyHex: string, signature: Uint8Array): boolean => isHex(publicKeyHex, KEY_BYTES) && signature.length === SIGNATURE_BYTES;

function signerOf(seedHex: string): (message: Uint8Array) => Buffer {
  if (!sodium) {
    const key = privateKeyObject(seedHex);
    return (message) => sign(null, message, key);
  }
  const secretKey = Buffer.alloc(2 * KEY_BYTES);
  sodium.crypto_sign_seed_keypair(Buffer.alloc(KEY_BYTES), secretKey, fromHex(seedHex, KEY_BYTES));
  return (message) => {
    const signature = Buffer.allocUnsafe(SIGNATURE_BYTES);
    sodium!.crypto_sign_detached(signature, message, secretKey);
    return signature;
  };
}

function privateKeyObject(seedHex: string): KeyObject {
  return createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, fromHex(seedHex, KEY_BYTES)]), format: 'der', type: 'pkcs8' });
}

function publicKeyObject(publicKeyHex: string): KeyObject {
  const known = publicKeys.get(publicKeyHex);
  if (known) return known;
  // The JWK form imports ten times faster than DER.
  const x = Buffer.from(publicKeyHex, 'hex').toString('base64url');
  const key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
  publicKeys.set(publicKeyHex, key);
  return key;
}
