// Snapshots as files: a directory for each height with manifest.json and one file of JSON lines for each part; complete as soon as it has its name.
import { appendFile, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { utf8 } from '../../../crypto/encoding.js';
import { disk, replaceFile, syncDirectory, syncPath } from '../storage/durableFile.js';
import type { SnapshotManifest, StateRecord } from './manifest.js';
import { PIECE_BYTES, recordsIn, WHOLE_BYTES, type Piece } from './pieces.js';
import { snapshotsToKeep } from './retention.js';

const UNFINISHED = '.making';

export class SnapshotFiles {
  /** The one that was asked for last; it never changes. */
  #manifest: SnapshotManifest | undefined;

  constructor(readonly directory: string) {}

  /** Heights of the complete ones, ascending. */
  async heights(): Promise<number[]> {
    const names = await readdir(this.directory).catch(() => []);
    return names.filter((name) => /^\d{1,15}$/.test(name)).map(Number).sort((a, b) => a - b);
  }

  /** undefined when there is none. */
  async manifest(height: number): Promise<SnapshotManifest | undefined> {
    if (this.#manifest?.header.height === height) return this.#manifest;
    const text = await readText(path.join(this.directory, String(height), 'manifest.json'));
    return text === undefined ? undefined : (this.#manifest = JSON.parse(text) as SnapshotManifest);
  }
  /** The newest, or the newest of block `to` and before. */
  async latest(to = Infinity): Promise<SnapshotManifest | undefined> {
    const height = (await this.heights()).findLast((one) => one <= to);
    return height === undefined ? undefined : this.manifest(height);
  }

  /** JSON text of a part's records, or of a large one's piece from that byte on; undefined when there is no such snapshot. */
  async part(height: number, depth: number, index: number, from = 0): Promise<string | undefined> {
    const manifest = await this.manifest(height);
    if (manifest?.depth !== depth || index >= manifest.parts.length) return undefined;
    return manifest.parts[index] === null ? '[]' : readPart(path.join(this.directory, String(height), String(index)), from);
  }

  async dropUnfinished(): Promise<void> {
    for (const name of await readdir(this.directory).catch(() => [])) if (name.endsWith(UNFINISHED)) await rm(path.join(this.directory, name), { recursive: true, force: true });
  }
  /** An empty unfinished one. */
  async begin(height: number): Promise<void> {
    await mkdir(this.#unfinished(height), { recursive: true, mode: 0o700 });
  }
  append(height: number, index: number, lines: string): Promise<void> {
    return appendFile(path.join(this.#unfinished(height), String(index)), lines, { mode: 0o600 });
  }
  /** Gives it its name, and removes those that need not be kept any more. */
  async finish(manifest: SnapshotManifest, firstBlock: number): Promise<void> {
    const { height } = manifest.header;
    // Blocks are dropped in trust of it.
    for (const name of await readdir(this.#unfinished(height))) await syncPath(disk, path.join(this.#unfinished(height), name));
    await replaceFile(disk, path.join(this.#unfinished(height), 'manifest.json'), utf8(JSON.stringify(manifest)));
    await rename(this.#unfinished(height), path.join(this.directory, String(height)));
    await syncDirectory(disk, this.directory);
    const heights = await this.heights();
    const kept = new Set(snapshotsToKeep(heights, manifest.parts.length, firstBlock));
    // By another name first: one that is half removed is not to be offered.
    for (const old of heights) if (!kept.has(old)) await rename(path.join(this.directory, String(old)), this.#unfinished(old));
    await this.dropUnfinished();
  }
  #unfinished(height: number): string {
    return path.join(this.directory, `${height}${UNFINISHED}`);
  }
}

/** One line for each record. */
export const linesOf = (records: readonly StateRecord[]): string => records.map((record) => `${JSON.stringify(record)}\n`).join('');

async function readPart(name: string, from: number): Promise<string | undefined> {
  const file = await open(name).catch(unlessAbsent);
  if (!file) return undefined;
  try {
    const { size } = await file.stat();
    if (size <= WHOLE_BYTES) return recordsIn(await file.readFile());
    const { buffer, bytesRead } = await file.read(Buffer.alloc(PIECE_BYTES), 0, PIECE_BYTES, Math.min(from, size));
    return JSON.stringify({ from, of: size, base64: buffer.toString('base64', 0, bytesRead) } satisfies Piece);
  } finally {
    await file.close();
  }
}

/** undefined when the file is not there. */
export const readText = (file: string): Promise<string | undefined> => readFile(file, 'utf8').catch(unlessAbsent);

function unlessAbsent(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  return undefined;
}
