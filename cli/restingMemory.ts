// Has a program that runs for long give memory back once it rests. Imported before the program itself: V8 reads the first flag once, when it first thinks of collecting.
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { decideAtRest, LOOK_MS, type Collection } from './atRest.js';

/** After 8 s, its default, V8 takes the pauses between blocks for rest and collects everything three times, to give memory back. */
const REST_MS = 600_000;

setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${REST_MS}`);
// On one thread, the young generation's collections save a validator at rest some 7 % of its processor time (docs/faults.md).
setFlagsFromString('--no-parallel-scavenge');
setFlagsFromString('--no-concurrent-array-buffer-sweeping');

let gc: ((minor?: true) => void) | undefined;
let leastOldBytes = 0;

function heap(): { youngBytes: number; oldBytes: number } {
  const spaces = getHeapSpaceStatistics();
  const youngBytes = spaces.find(({ space_name }) => space_name === 'new_space')?.physical_space_size ?? 0;
  return { youngBytes, oldBytes: spaces.reduce((sum, { physical_space_size }) => sum + physical_space_size, -youngBytes) };
}

function collect(collection: Collection): void {
  setFlagsFromString('--expose-gc');
  gc ??= runInNewContext('gc') as typeof gc & object;
  if (collection === 'minor') return gc(true);
  // Else most pages stay, half empty.
  setFlagsFromString('--compact-on-every-full-gc');
  gc();
  setFlagsFromString('--no-compact-on-every-full-gc');
  leastOldBytes = heap().oldBytes;
}

function lookAfter(ms: number): void {
  const before = process.cpuUsage();
  const look = (): void => {
    const { user, system } = process.cpuUsage(before);
    const held = heap();
    leastOldBytes = Math.min(leastOldBytes, held.oldBytes);
    const step = decideAtRest({ coreShare: (user + system) / 1_000 / ms, ...held, leastOldBytes });
    if (step.collect) collect(step.collect);
    lookAfter(step.againMs);
  };
  setTimeout(look, ms).unref();
}

lookAfter(LOOK_MS.soon);
