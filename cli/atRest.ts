// When a program collects its garbage without need, to give memory back. V8 keeps what it took under load, 32 MiB or more for young objects alone, until it next has to collect: at rest, for many minutes.
const MIB = 1024 * 1024;

/** Of one core: less is rest. A validator that makes empty blocks takes a third of it. */
const RESTING_SHARE = 0.03;
/** V8 shrinks the young generation to less, at a collection before which little was allocated: so the first one after work may not do. */
const SMALL_YOUNG_BYTES = 6 * MIB;
/** Growth that is worth a full collection. At rest, a validator's memory swings by 1.5 MiB and grows by one a minute; a collection costs what ten blocks do. */
const WORTH_BYTES = { afterWork: 3 * MIB, resting: 6 * MIB };
/** The program stands still during a full collection, the longer the more it holds; a larger heap is left to V8, which works beside the program. */
const MOST_OLD_BYTES = 128 * MIB;

export const LOOK_MS = { soon: 5_000, resting: 30_000 } as const;

export interface Look {
  /** Processor time since the last look, as a share of one core. */
  coreShare: number;
  /** Since the last full collection here; a start is work too. */
  hasWorked: boolean;
  /** Pages of the young generation, and of all else in the heap. */
  youngBytes: number;
  oldBytes: number;
  /** Resident and no file's. That has the pages too which V8 has emptied and keeps, and of which it says nothing. */
  ownBytes: number;
  /** The least `ownBytes` since the last full collection here. */
  leastOwnBytes: number;
}

/** `minor`: of the young generation; `major`: of everything; `flushing`: of compiled code too, of which rest needs little, and compiles that again. */
export type Collection = 'minor' | 'major' | 'flushing';

export const isWork = (coreShare: number): boolean => coreShare >= RESTING_SHARE;

export function decideAtRest({ coreShare, hasWorked, youngBytes, oldBytes, ownBytes, leastOwnBytes }: Look): { collect?: Collection; againMs: number } {
  if (isWork(coreShare)) return { againMs: LOOK_MS.soon };
  const worthBytes = hasWorked ? WORTH_BYTES.afterWork : WORTH_BYTES.resting;
  if (ownBytes - leastOwnBytes >= worthBytes && oldBytes <= MOST_OLD_BYTES) return { collect: hasWorked ? 'flushing' : 'major', againMs: LOOK_MS.soon };
  return youngBytes > SMALL_YOUNG_BYTES ? { collect: 'minor', againMs: LOOK_MS.soon } : { againMs: LOOK_MS.resting };
}
