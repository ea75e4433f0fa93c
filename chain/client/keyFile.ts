// Key files: JSON {publicKey, privateKey} that only their owner may read; Ed25519 for accounts, BLS for nodes, one of each for validators.
import { closeSync, existsSync, fchmodSync, fsyncSync, openSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync, type Stats } from 'node:fs';
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { FileFault, readFault, readTextFile, writeFault } from '../../api/textFile.js';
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
/** Ed25519 signs its messages and is its account; BLS seals its commits. */
export interface ValidatorKeys {
  ed25519: AccountKey;
  bls: NodeKey;
}

const OWNER_ONLY = 0o600;
const accountShape: Shape<AccountKey> = object({ publicKey: hex(32), privateKey: hex(32) });
const nodeShape: Shape<NodeKey> = object({ publicKey: hex(48), privateKey: hex(32) });
const validatorShape: Shape<ValidatorKeys> = object({ ed25519: accountShape, bls: nodeShape });
const signerShape: Shape<AccountKey> = (value, at) => (value instanceof Object && 'ed25519' in value ? validatorShape(value, at).ed25519 : accountShape(value, at));

export function createNodeKey(): NodeKey {
  const privateKey = bls.keyFromSeed(randomBytes(32));
  return { publicKey: bls.publicKey(privateKey), privateKey };
}

/** An account's key. Throws ChainError 'BadKeyFile' naming the file, what is wrong and the cure. */
export const loadKeyFile = (file: string): AccountKey => accountKeyIn(file, load(file, accountShape));

/** An account's key, or that of a validator's account. Throws ChainError 'BadKeyFile'. */
export const loadSigningKey = (file: string): AccountKey => accountKeyIn(file, load(file, signerShape));

/** A node's key. Throws ChainError 'BadKeyFile'. */
export const loadNodeKeyFile = (file: string): NodeKey => nodeKeyIn(file, load(file, nodeShape));

/** Throws ChainError 'BadKeyFile'. */
export function loadValidatorKeys(file: string): ValidatorKeys {
  const keys = load(file, validatorShape);
  return { ed25519: accountKeyIn(file, keys.ed25519), bls: nodeKeyIn(file, keys.bls) };
}

/** Durable when it returns; an existing file is never overwritten. Throws ChainError 'BadKeyFile'. */
export const writeKeyFile = (file: string, key: AccountKey | NodeKey): void => writePrivate(file, `${JSON.stringify(key, null, 2)}\n`);

/** The kubelet opens all files of a volume to the pod's group (fsGroup) when that is another than before, and the image has no chmod. Written anew, for they may be another user's. Throws ChainError 'BadKeyFile'. */
export function keepKeysPrivate(folder: string): void {
  const files = (existsSync(folder) ? readdirSync(folder) : []).map((name) => path.join(folder, name));
  // Left by a kill while a key was made: that key under another name, or one that nobody has seen.
  for (const file of files) if (/\.key\.\d+\.\d+\.tmp$/.test(file)) rmSync(file);
  for (const file of files.filter((one) => one.endsWith('.key') && isOpenToOthers(statSync(one)))) {
    rmSync(`${file}.new`, { force: true });
    writePrivate(`${file}.new`, readFileSync(file));
    renameSync(`${file}.new`, file);
  }
}

const isOpenToOthers = (stat: Stats): boolean => !stat.isDirectory() && (stat.mode & 0o077) !== 0;

function writePrivate(file: string, content: string | Uint8Array): void {
  try {
    const descriptor = openSync(file, 'wx', OWNER_ONLY);
    try {
      fchmodSync(descriptor, OWNER_ONLY);
      writeFileSync(descriptor, content);
      fsyncSync(descriptor);
      syncFolder(path.dirname(file));
    } catch (cause) {
      // Or the next try would find it there already.
      rmSync(file, { force: true });
      throw cause;
    } finally {
      closeSync(descriptor);
    }
  } catch (cause) {
    throw bad(file, `cannot be written: ${writeFault(cause)}; choose another path`, cause);
  }
}

/** Where it can be: not on Windows, nor in a folder that can only be written. */
function syncFolder(folder: string): void {
  let descriptor: number | undefined;
  try {
    fsyncSync((descriptor = openSync(folder, 'r')));
  } catch (cause) {
    if (!['EACCES', 'EPERM', 'EISDIR', 'EINVAL'].includes((cause as NodeJS.ErrnoException).code ?? '')) throw cause;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function load<T>(file: string, shape: Shape<T>): T {
  // As a secret of a CI may be. Every other message names the path.
  if (file.includes('"privateKey"')) throw new ChainError('BadKeyFile', 'a key was given in place of its file; write it to one with mode 600, and name that');
  mustBePrivate(file);
  try {
    return shape(JSON.parse(readTextFile(file)), 'key');
  } catch (cause) {
    // The cause quotes the file, and so the key.
    const why = cause instanceof FileFault ? `cannot be read: ${cause.message}` : `is malformed: ${cause instanceof ShapeError ? cause.discreet : 'it is not JSON'}`;
    throw bad(file, `${why}; name the file that was made with the key, or restore it from a backup`);
  }
}

function mustBePrivate(file: string): void {
  let stat: Stats;
  try {
    stat = statSync(file);
  } catch (cause) {
    throw bad(file, `cannot be read: ${readFault(cause)}; name the file that was made with the key`, cause);
  }
  if (isOpenToOthers(stat)) throw bad(file, `has mode 0${(stat.mode & 0o777).toString(8)}, others may read it; run: chmod 600 ${file}`);
}

const accountKeyIn = (file: string, key: AccountKey): AccountKey => belonging(file, key, ed25519FromSeed(key.privateKey).publicKey);
const nodeKeyIn = (file: string, key: NodeKey): NodeKey => belonging(file, key, bls.publicKey(key.privateKey));

function belonging<K extends AccountKey | NodeKey>(file: string, key: K, derived: string): K {
  if (key.publicKey !== derived) throw bad(file, 'has a publicKey that does not belong to its privateKey; restore it from a backup');
  return key;
}

function bad(file: string, fault: string, cause?: unknown): ChainError {
  return new ChainError('BadKeyFile', `key file ${file} ${fault}`, {}, { cause });
}
