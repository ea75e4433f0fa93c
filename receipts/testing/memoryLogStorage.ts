// Keeps the receipt log in memory, for tests.
import type { LogStorage } from '../log/logStorage.js';

export class MemoryLogStorage implements LogStorage {
  readonly tiles = new Map<string, Uint8Array>();
  readonly entries = new Map<number, Uint8Array>();

  readTile(level: number, index: number): Uint8Array | undefined {
    return this.tiles.get(`${level}/${index}`);
  }

  writeTile(level: number, index: number, hashes: Uint8Array): void {
    this.tiles.set(`${level}/${index}`, hashes.slice());
  }

  readEntry(index: number): Uint8Array | undefined {
    return this.entries.get(index);
  }

  writeEntry(index: number, entry: Uint8Array): void {
    this.entries.set(index, entry.slice());
  }
}
