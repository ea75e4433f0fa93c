// Imported by what starts a program that runs for long, before the program itself: V8 reads the first flag once, when it first thinks of collecting.
import { setFlagsFromString } from 'node:v8';

/** After 8 s, its default, V8 takes the pauses between blocks for rest and collects everything three times, to give memory back. */
const REST_MS = 600_000;

setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${REST_MS}`);
// At rest, waking other threads for a young generation's collection costs more than all of it (docs/faults.md).
setFlagsFromString('--no-parallel-scavenge');
setFlagsFromString('--no-concurrent-array-buffer-sweeping');
