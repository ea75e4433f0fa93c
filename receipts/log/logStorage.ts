// What the receipt log needs of a store; the chain node gives it inside the transaction that commits a block, so both are durable together or not at all.

/** Level, index: as in C2SP tlog-tiles. */
export interface LogStorage {
  /** The hashes stored for a tile so far: 32 bytes each, at most 256. */
  readTile(level: number, index: number): Uint8Array | undefined;
  /** Replaces the tile. */
  writeTile(level: number, index: number, hashes: Uint8Array): void;
  readEntry(index: number): Uint8Array | undefined;
  writeEntry(index: number, entry: Uint8Array): void;
}
