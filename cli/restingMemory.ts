// Has a program that runs for long give memory back once it rests. Imported before the program itself: V8 reads the first flag once, when it first thinks of collecting.
import { readFileSync } from 'node:fs';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { decideAtRest, isWork, LOOK_MS, type Collection, type Look } from './atRest.js';
import { trimMalloc } from './trimMalloc.js';

/** After 8 s, its default, V8 takes the pauses between blocks for rest and collects everything three times, to give memory back. */
const REST_MS = 600_000;

setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${REST_MS}`);
// On one thread, the young generation's collections save a validator at rest some 7 % of its processor time (docs/faults.md).
setFlagsFromString('--no-parallel-scavenge');
setFlagsFromString('--no-concurrent-array-buffer-sweeping');
// Else a function that was ever compiled to machine code keeps that, and its bytecode.
setFlagsFromString('--flush-baseline-code');

// A buffer of a few bytes keeps its whole pool in memory, and a peer can choose which are kept. By default a pool has 64 KiB.
Buffer.poolSize = 8 * 1024;

/** Only a collection of last resort gives emptied pages back. */
const MAJOR = { type: 'major', execution: 'sync', flavor: 'last-resort' };

let gc: ((...options: unknown[]) => void) | undefined;
let leastOwnBytes = 0;
let hasWorked = true;

function ownBytes(): number {
  try {
    // Mapped pages of a block store are resident too, and no collection frees them.
    const kib = process.platform === 'linux' ? /^RssAnon:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1] : undefined;
    return kib === undefined ? process.memoryUsage.rss() : Number(kib) * 1024;
  } catch {
    // No file descriptor is free, as under a flood of connections: that is no reason to end, nor to collect.
    return leastOwnBytes;
  }
}

function held(): Pick<Look, 'youngBytes' | 'oldBytes' | 'ownBytes'> {
  const spaces = getHeapSpaceStatistics();
  const youngBytes = spaces.find(({ space_name }) => space_name === 'new_space')?.physical_space_size ?? 0;
  return { youngBytes, oldBytes: spaces.reduce((sum, { physical_space_size }) => sum + physical_space_size, -youngBytes), ownBytes: ownBytes() };
}

function collect(collection: Collection): void {
  setFlagsFromString('--expose-gc');
  gc ??= runInNewContext('gc') as typeof gc & object;
  if (collection === 'minor') return gc(true);
  // Of every function that is neither optimised nor running. V8's own ageing of code does not count collections that were asked for.
  if (collection === 'flushing') setFlagsFromString('--stress-flush-code');
  gc(MAJOR);
  setFlagsFromString('--no-stress-flush-code');
  hasWorked = false;
  // Pages are given back beside the program: the next look tells what stays.
  leastOwnBytes = Infinity;
}

function lookAfter(ms: number): void {
  const before = process.cpuUsage();
  const look = (): void => {
    const { user, system } = process.cpuUsage(before);
    const coreShare = (user + system) / 1_000 / ms;
    hasWorked ||= isWork(coreShare);
    if (leastOwnBytes === Infinity) trimMalloc();
    const now = held();
    leastOwnBytes = Math.min(leastOwnBytes, now.ownBytes);
    const step = decideAtRest({ coreShare, hasWorked, ...now, leastOwnBytes });
    if (step.collect) collect(step.collect);
    lookAfter(step.againMs);
  };
  setTimeout(look, ms).unref();
}

lookAfter(LOOK_MS.soon);
