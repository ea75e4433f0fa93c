// The receipt log's entries and tiles in the block store's tables, so that they are committed with the block.
import type { Database } from 'lmdb';
import { fromUtf8 } from '../../../crypto/encoding.js';
import type { LogStorage } from '../../../receipts/log/logStorage.js';
import { putLast } from './putLast.js';

/** Writes belong inside a transaction of the store. */
export class LogTables implements LogStorage {
  constructor(
    private readonly tiles: Database<Buffer, [number, number]>,
    private readonly entries: Database<Uint8Array, number>,
  ) {}

  readTile(level: number, index: number): Uint8Array | undefined {
    return this.tiles.get([level, index]);
  }
  writeTile(level: number, index: number, hashes: Uint8Array): void {
    void this.tiles.put([level, index], Buffer.from(hashes));
  }
  readEntry(index: number): Uint8Array | undefined {
    return this.entries.get(index);
  }
  writeEntry(index: number, entry: Uint8Array): void {
    putLast(this.entries, index, entry);
  }

  removeEntries(start: number, end: number): void {
    for (let index = start; index < end; index++) void this.entries.remove(index);
  }

  /** Entries from `start` up to, not including, `end`, as text. */
  statements(start: number, end: number): string[] {
    if (start >= end) return [];
    return Array.from(this.entries.getRange({ start, end, snapshot: false }), ({ value }) => fromUtf8(value));
  }
}
