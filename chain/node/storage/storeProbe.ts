// Tells whether an LMDB file can be opened at all: LMDB maps it unchecked, so damage would end this process by a signal instead of an error.
import { spawnSync } from 'node:child_process';
import { accessSync, closeSync, constants, existsSync, openSync, readSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { NodeError } from '../nodeError.js';

export const DATA_FILE = 'data.mdb';
const LOCK_FILE = 'lock.mdb';
const MARK_FILE = 'opening';
const PAGE_HEADER_BYTES = 24;
const META_BYTES = 136;
const MAGIC = 0xbeefc0de;
const NO_PAGE = 2n ** 64n - 1n;
const PROBE_TIMEOUT_MS = 120_000;
/** More than the files of an empty store take. */
const NEW_STORE_BYTES = 256 * 1024;

/** Reads everything in a process of its own, which may die of it. */
const PROBE = `
const { open } = await import(process.argv[1]);
const root = open({ path: process.argv[2], maxDbs: 16, readOnly: true });
for (const name of [...root.getKeys()]) {
  for (const { value } of root.openDB({ name, encoding: 'binary' }).getRange({})) if (value.length < 0) process.exit(1);
}
await root.close();
`;

interface Meta {
  transaction: bigint;
  pageSize: bigint;
  /** Number of the page that lists the tables. */
  root: bigint;
  /** What the file should measure, in bytes; it may lawfully be a little shorter when its last pages are free. */
  expected: bigint;
}

function metaAt(page: Buffer, offset: number): Meta | undefined {
  const meta = page.subarray(offset + PAGE_HEADER_BYTES, offset + PAGE_HEADER_BYTES + META_BYTES);
  if (meta.length < META_BYTES || meta.readUInt32LE(0) !== MAGIC) return undefined;
  const pageSize = BigInt(meta.readUInt32LE(24));
  return { transaction: meta.readBigUInt64LE(128), pageSize, root: meta.readBigUInt64LE(112), expected: (meta.readBigUInt64LE(120) + 1n) * pageSize };
}

/** Fewer bytes where the file ends. */
function bytesAt(file: string, position: bigint, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  const handle = openSync(file, 'r');
  const read = readSync(handle, bytes, 0, length, position);
  closeSync(handle);
  return bytes.subarray(0, read);
}

function readMeta(file: string): Meta | undefined {
  const pages = bytesAt(file, 0n, 64 * 1024);
  const first = metaAt(pages, 0);
  const pageSize = pages.length >= 52 ? pages.readUInt32LE(PAGE_HEADER_BYTES + 24) : 0;
  const second = first && pageSize > 0 ? metaAt(pages, pageSize) : undefined;
  if (!first || !second) return undefined;
  return first.transaction > second.transaction ? first : second;
}

/** A page begins with its own number. Of a list of tables that is garbage the probe may see none, and find no fault. */
function hasRoot(file: string, { root, pageSize, expected }: Meta): boolean {
  if (root === NO_PAGE) return true;
  const number = root * pageSize < expected ? bytesAt(file, root * pageSize, 8) : undefined;
  return number?.length === 8 && number.readBigUInt64LE() === root;
}

function probe(directory: string, timeout: number): string | undefined {
  const run = spawnSync(process.execPath, ['--input-type=module', '-e', PROBE, '--', import.meta.resolve('lmdb'), directory], { timeout });
  // A large store takes longer, and is none the worse for it.
  if (run.status === 0 || (run.error as NodeJS.ErrnoException | undefined)?.code === 'ETIMEDOUT') return undefined;
  return run.signal ? `reading it ends a process by ${run.signal}` : `reading it fails: ${String(run.stderr).trim().split('\n').at(-1) ?? ''}`;
}

/** Throws NodeError 'BadConfig': LMDB would call such a store damaged, or die of it. Who only reads can do without the lock. */
export function mustHaveAccess(directory: string, readOnly: boolean, access = accessSync): void {
  for (const name of ['.', DATA_FILE, ...(readOnly ? [] : [LOCK_FILE])]) {
    const file = path.join(directory, name);
    try {
      access(file, constants.R_OK | (readOnly ? 0 : constants.W_OK));
    } catch (cause) {
      const { code } = cause as NodeJS.ErrnoException;
      if (code === 'ENOENT') continue;
      const cure = code === 'EROFS' ? 'mount its file system for writing' : `give ${directory} and its files to the user who runs this (chown -R)`;
      throw new NodeError('BadConfig', `${file} cannot be opened (${code}); ${cure}`, { cause });
    }
  }
}

/** Throws NodeError 'StorageFailed' where there is no store yet and no room for one: LMDB would die of that, and leave a damaged one. */
export function mustHaveRoom(directory: string, statfs: (folder: string) => { bavail: number; blocks: number; bsize: number } = statfsSync): void {
  if (existsSync(path.join(directory, DATA_FILE))) return;
  const { bavail, blocks, bsize } = statfs(directory);
  // Some file systems tell no size.
  if (blocks > 0 && bavail * bsize < NEW_STORE_BYTES) throw new NodeError('StorageFailed', `no block store can be made in ${directory}: its disk is full; make room, or enlarge it`);
}

/** Throws NodeError 'CorruptStore' when the file cannot be read; a thorough look is taken only if something is suspicious. */
export function refuseDamagedStore(directory: string, probeMs = PROBE_TIMEOUT_MS): void {
  const file = path.join(directory, DATA_FILE);
  const size = statSync(file, { throwIfNoEntry: false })?.size;
  const diedOpening = existsSync(path.join(directory, MARK_FILE));
  // The first start may have ended before LMDB wrote anything.
  if (size === undefined || (size === 0 && diedOpening)) return;
  const meta = readMeta(file);
  if (!meta) throw corruptStore(directory, `${DATA_FILE} has no LMDB header`);
  const isShort = BigInt(size) < meta.expected;
  // LMDB writes whole pages. What is left of one reads as zeros, which look like an empty table to the probe and end a process that writes.
  if (isShort && BigInt(size) % meta.pageSize !== 0n) throw corruptStore(directory, `${DATA_FILE} has ${size} bytes, which are no whole pages, and should have ${meta.expected}`);
  // A validator that runs may have used the page again since.
  if (!hasRoot(file, meta) && readMeta(file)?.transaction === meta.transaction) throw corruptStore(directory, `${DATA_FILE} has lost the page that lists its tables`);
  const suspicious = isShort || diedOpening;
  const fault = suspicious ? probe(directory, probeMs) : undefined;
  if (fault !== undefined) throw corruptStore(directory, fault);
}

/** A start that dies between the two calls makes the next one look closely. */
export function markOpening(directory: string): void {
  writeFileSync(path.join(directory, MARK_FILE), '');
}
export function markOpened(directory: string): void {
  rmSync(path.join(directory, MARK_FILE), { force: true });
}

export function corruptStore(directory: string, why: string, cause?: unknown): NodeError {
  const cure = 'move it away and start again: the blocks come back from the other validators, or by a relay if these have changed since the genesis (docs/operations/parties.md#start-far-behind)';
  return new NodeError('CorruptStore', `the block store in ${directory} is damaged (${why}); ${cure}`, { cause });
}
