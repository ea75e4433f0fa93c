// When this run began, by which the others tell two runs of one validator apart: later than every run before it, though the clock was set back.
import { randomInt } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { reasonOf } from '../../../api/reasonOf.js';
import { utf8 } from '../../../crypto/encoding.js';
import { NodeError } from '../nodeError.js';
import { disk, replaceFile } from '../storage/durableFile.js';

/** Two copies of one data directory must not come to the same time. */
const SPREAD_MS = 10_000;

/** ms since the epoch; `file` keeps that of the last run. Throws NodeError 'StorageFailed'. */
export async function startOfRun(file: string): Promise<number> {
  try {
    const last = existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
    const now = Date.now();
    const start = last >= now ? last + randomInt(1, SPREAD_MS) : now;
    await replaceFile(disk, file, utf8(String(start)));
    return start;
  } catch (cause) {
    throw new NodeError('StorageFailed', `${file} cannot be read or written: ${reasonOf(cause)}`, { cause });
  }
}
