// The writer of the receipt log: an RFC 9162 Merkle tree kept as C2SP tlog-tiles over a small storage interface.
import { concatBytes, toHex } from '../../crypto/encoding.js';
import { proveConsistency } from '../merkle/consistencyProof.js';
import { proveInclusion } from '../merkle/inclusionProof.js';
import { completeSubtrees, MerkleFrontier } from '../merkle/merkleFrontier.js';
import { HASH_BYTES, leafHash, merkleRoot, type HashReader } from '../merkle/treeHash.js';
import type { InclusionProof } from '../types.js';
import { encodeEntryBundle, MAX_ENTRY_BYTES } from './entryBundle.js';
import type { LogStorage } from './logStorage.js';
import { parseTilePath, TILE_WIDTH } from './tilePath.js';

const TILE_HEIGHT = 8;

export type LogErrorCode = 'Corrupt' | 'EntryTooLarge' | 'OutOfRange';

export class LogError extends Error {
  override readonly name = 'LogError';
  constructor(
    readonly code: LogErrorCode,
    message: string,
  ) {
    super(message);
  }
}

/** Hex, as in block headers. */
export interface LogHead {
  logSize: number;
  logRoot: string;
}

export class ReceiptLog {
  private constructor(
    private readonly storage: LogStorage,
    private readonly frontier: MerkleFrontier,
  ) {}

  /** Opens the log as the last committed header says it is. Throws LogError 'Corrupt' when the tiles say otherwise. */
  static open(storage: LogStorage, head: LogHead): ReceiptLog {
    const log = new ReceiptLog(storage, edgeOf(storage, head.logSize));
    const { logRoot } = log.head;
    if (logRoot !== head.logRoot) {
      throw new LogError('Corrupt', `the log's ${head.logSize} entries have the root ${logRoot}, the header says ${head.logRoot}`);
    }
    return log;
  }

  get head(): LogHead {
    return { logSize: this.frontier.size, logRoot: toHex(this.frontier.root()) };
  }

  /** The right edge at an earlier or the present size. */
  frontierAt(size: number): MerkleFrontier {
    return edgeOf(this.storage, size);
  }

  /** Appends a block's entries (statement payloads), in order; `leaves` = their leaf hashes, where they are known. Throws LogError before anything is written. */
  append(entries: Uint8Array[], leaves: readonly Uint8Array[] = entries.map(leafHash)): LogHead {
    const oversized = entries.findIndex((entry) => entry.length > MAX_ENTRY_BYTES);
    if (oversized >= 0)
      throw new LogError('EntryTooLarge', `entry ${oversized} has ${entries[oversized]!.length} bytes, at most ${MAX_ENTRY_BYTES} fit`);
    const first = this.frontier.size;
    entries.forEach((entry, i) => this.storage.writeEntry(first + i, entry));
    this.appendHashes(leaves);
    return this.head;
  }

  entry(index: number): Uint8Array {
    this.checkRange(index < this.frontier.size, `entry ${index}`);
    return this.entryAt(index);
  }

  /** Of an entry, which is not read for it. Throws LogError 'OutOfRange'. */
  leafHash(index: number): Uint8Array {
    this.checkRange(index < this.frontier.size, `entry ${index}`);
    return subtreeHash(this.storage, 0, index);
  }

  /** `treeSize` is that of the header it is proved against. Throws LogError 'OutOfRange'. */
  inclusionProof(leafIndex: number, treeSize = this.frontier.size): InclusionProof {
    this.checkRange(leafIndex >= 0 && leafIndex < treeSize && treeSize <= this.frontier.size, `entry ${leafIndex} of ${treeSize}`);
    return { leafIndex, treeSize, path: proveInclusion(this.reader(), leafIndex, treeSize).map(toHex) };
  }

  /** Hex. Throws LogError 'OutOfRange'. */
  consistencyProof(oldSize: number, newSize = this.frontier.size): string[] {
    this.checkRange(oldSize >= 0 && oldSize <= newSize && newSize <= this.frontier.size, `an extension from ${oldSize} to ${newSize} entries`);
    return proveConsistency(this.reader(), oldSize, newSize).map(toHex);
  }

  /** A tlog-tiles resource by its path, as in `tile/0/x001/067.p/5`; undefined when the log has no such one (yet). */
  resource(path: string): Uint8Array | undefined {
    const address = parseTilePath(path);
    if (address === undefined) return undefined;
    const level = address.level === 'entries' ? 0 : address.level;
    const start = address.index * TILE_WIDTH;
    if (start + address.width > countAt(level, this.frontier.size)) return undefined;
    if (address.level !== 'entries') return tileHashes(this.storage, level, address.index, address.width);
    return encodeEntryBundle(Array.from({ length: address.width }, (_, i) => this.entryAt(start + i)));
  }

  /** For one proof: most of its hashes are in the same few tiles. */
  private reader(): HashReader {
    const tiles = new Map<string, Uint8Array | undefined>();
    const readTile = (level: number, index: number): Uint8Array | undefined => {
      const name = `${level}/${index}`;
      if (!tiles.has(name)) tiles.set(name, this.storage.readTile(level, index));
      return tiles.get(name);
    };
    return (level, index) => subtreeHash({ readTile }, level, index);
  }

  private entryAt(index: number): Uint8Array {
    const entry = this.storage.readEntry(index);
    if (entry === undefined) throw new LogError('Corrupt', `entry ${index} of the log is missing; fetch its block from another validator`);
    return entry;
  }

  private appendHashes(leaves: readonly Uint8Array[]): void {
    const before = this.frontier.size;
    const grown = new Map<string, { level: number; index: number; added: Uint8Array[] }>();
    for (const leaf of leaves) {
      this.frontier.append(leaf, (height, position, hash) => {
        if (height % TILE_HEIGHT !== 0) return;
        const [level, index] = [height / TILE_HEIGHT, Math.floor(position / TILE_WIDTH)];
        const tile = grown.get(`${level}/${index}`);
        if (tile) tile.added.push(hash);
        else grown.set(`${level}/${index}`, { level, index, added: [hash] });
      });
    }
    for (const { level, index, added } of grown.values()) {
      const width = Math.max(0, countAt(level, before) - index * TILE_WIDTH);
      const present = width === 0 ? [] : [tileHashes(this.storage, level, index, width)];
      this.storage.writeTile(level, index, concatBytes(...present, ...added));
    }
  }

  private checkRange(ok: boolean, what: string): void {
    if (!ok) throw new LogError('OutOfRange', `the log has ${this.frontier.size} entries, there is no ${what}`);
  }
}

/** Hashes at a tile level in a tree of that size. */
function countAt(level: number, size: number): number {
  return Math.floor(size / TILE_WIDTH ** level);
}

/** The first `width` hashes of a tile; what a lost write left behind them is of no account. */
function tileHashes(storage: Pick<LogStorage, 'readTile'>, level: number, index: number, width: number): Uint8Array {
  const hashes = storage.readTile(level, index);
  if (hashes === undefined || hashes.length < width * HASH_BYTES) {
    throw new LogError('Corrupt', `tile ${level}/${index} of the log is missing or short of ${width} hashes`);
  }
  return hashes.subarray(0, width * HASH_BYTES);
}

/** The hash of a complete subtree, from the one tile that holds its top or the hashes below it. */
function subtreeHash(storage: Pick<LogStorage, 'readTile'>, level: number, index: number): Uint8Array {
  const tileLevel = Math.floor(level / TILE_HEIGHT);
  const span = 2 ** (level % TILE_HEIGHT);
  const first = index * span;
  const offset = first % TILE_WIDTH;
  const hashes = tileHashes(storage, tileLevel, Math.floor(first / TILE_WIDTH), offset + span);
  return merkleRoot(Array.from({ length: span }, (_, i) => hashes.subarray((offset + i) * HASH_BYTES, (offset + i + 1) * HASH_BYTES)));
}

function edgeOf(storage: LogStorage, size: number): MerkleFrontier {
  return MerkleFrontier.of(
    size,
    completeSubtrees(size).map(({ level, index }) => subtreeHash(storage, level, index)),
  );
}
