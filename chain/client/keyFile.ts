// Key files: JSON {publicKey, privateKey} that only their owner may read; Ed25519 for accounts, BLS for nodes.
import { closeSync, fchmodSync, fsyncSync, openSync, statSync, writeSync, type Stats } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { FileFault, keyInPlaceOfPath, readFault, readTextFile, writeFault } from '../../api/textFile.js';
import { bls } from '../../crypto/bls.js';
import { ed25519FromSeed } from '../../crypto/ed25519.js';
import { hex, object, ShapeError, type Shape } from '../../receipts/shape.js';
import { ChainError } from './chainError.js';

/** Hex; `privateKey` is the Ed25519 seed. */
export interface AccountKey {
  publicKey: string;
  privateKey: string;
}
/** Hex; a BLS key pair. */
export interface NodeKey {
  publicKey: string;
  privateKey: string;
}

const OWNER_ONLY = 0o600;
const accountShape: Shape<AccountKey> = object({ publicKey: hex(32), privateKey: hex(32) });
const nodeShape: Shape<NodeKey> = object({ publicKey: hex(48), privateKey: hex(32) });

export function createNodeKey(): NodeKey {
  const privateKey = bls.keyFromSeed(randomBytes(32));
  return { publicKey: bls.publicKey(privateKey), privateKey };
}

/** An account's key. Throws ChainError 'BadKeyFile' naming the file, what is wrong and the cure. */
export function loadKeyFile(file: string): AccountKey {
  const key = load(file, accountShape);
  mustBelong(file, key.publicKey, ed25519FromSeed(key.privateKey).publicKey);
  return key;
}

/** A node's key. Throws ChainError 'BadKeyFile'. */
export function loadNodeKeyFile(file: string): NodeKey {
  const key = load(file, nodeShape);
  mustBelong(file, key.publicKey, bls.publicKey(key.privateKey));
  return key;
}

/** Durable when it returns; an existing file is never overwritten. Throws ChainError 'BadKeyFile'. */
export function writeKeyFile(file: string, key: AccountKey | NodeKey): void {
  try {
    const descriptor = openSync(file, 'wx', OWNER_ONLY);
    try {
      fchmodSync(descriptor, OWNER_ONLY);
      writeSync(descriptor, `${JSON.stringify(key, null, 2)}\n`);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (cause) {
    throw bad(file, `cannot be written: ${writeFault(cause)}; choose another path`, cause);
  }
}

function load<T>(file: string, shape: Shape<T>): T {
  const misplaced = keyInPlaceOfPath(file);
  if (misplaced) throw new ChainError('BadKeyFile', misplaced);
  mustBePrivate(file);
  try {
    return shape(JSON.parse(readTextFile(file)), 'key');
  } catch (cause) {
    // The cause quotes the file, and so the key.
    const why = cause instanceof FileFault ? cause.message : cause instanceof ShapeError ? cause.discreet : 'it is not JSON';
    throw bad(file, `cannot be used: ${why}; name the file that was made with the key, or restore it from a backup`);
  }
}

function mustBePrivate(file: string): void {
  let stat: Stats;
  try {
    stat = statSync(file);
  } catch (cause) {
    throw bad(file, `cannot be read: ${readFault(cause)}; name the file that was made with the key`, cause);
  }
  if (!stat.isDirectory() && (stat.mode & 0o077) !== 0) throw bad(file, `has mode 0${(stat.mode & 0o777).toString(8)}, others may read it; run: chmod 600 ${file}`);
}

function mustBelong(file: string, stated: string, derived: string): void {
  if (stated !== derived) throw bad(file, 'has a publicKey that does not belong to its privateKey; restore it from a backup');
}

function bad(file: string, fault: string, cause?: unknown): ChainError {
  return new ChainError('BadKeyFile', `key file ${file} ${fault}`, {}, { cause });
}
