// One validator's data on a disk of its own that can be filled: a tmpfs of bounded size, mounted where the process may mount (root).
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import path from 'node:path';

const SIZE_MIB = 512;
const PIECE = Buffer.alloc(1024 * 1024, 1);
const ODD = Buffer.alloc(512, 1);

export class SmallDisk {
  #mounted = false;

  constructor(private readonly directory: string) {}

  get there(): boolean {
    return this.#mounted;
  }

  /** Leaves the directory on the machine's disk where it may not mount. */
  async mount(): Promise<void> {
    mkdirSync(this.directory, { recursive: true });
    this.#mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${SIZE_MIB}m,mode=0700`, 'enc-faults', this.directory]).status === 0;
    if (this.#mounted) process.once('exit', () => this.unmount());
  }

  /** Of a run that was killed. */
  clear(): void {
    this.#mounted = readFileSync('/proc/mounts', 'utf8').includes(` ${this.directory} `);
    this.unmount();
  }

  unmount(): void {
    if (!this.#mounted) return;
    this.#mounted = spawnSync('umount', [this.directory]).status !== 0;
    if (this.#mounted) this.#mounted = spawnSync('umount', ['-l', this.directory]).status !== 0;
  }

  /** To the last byte: every write after it fails with ENOSPC. It takes seconds, in which this process has to go on watching the chain. */
  async fill(): Promise<void> {
    const file = await open(this.#ballast, 'w');
    try {
      for (const piece of [PIECE, ODD]) await untilFull(() => file.write(piece));
    } finally {
      await file.close();
    }
  }
  async empty(): Promise<void> {
    await rm(this.#ballast, { force: true });
  }

  get #ballast(): string {
    return path.join(this.directory, 'ballast');
  }
}

async function untilFull(write: () => Promise<unknown>): Promise<void> {
  try {
    for (;;) await write();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
}
