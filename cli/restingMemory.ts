// Imported by what starts a program that runs for long, before the program itself: V8 reads the first flag once, when it first thinks of collecting.
import { setFlagsFromString } from 'node:v8';

/** After 8 s, its default, V8 takes the pauses between blocks for rest and collects everything three times, to give memory back. */
const REST_MS = 600_000;

setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${REST_MS}`);
// On one thread, the young generation's collections save a validator at rest some 7 % of its processor time (docs/faults.md).
setFlagsFromString('--no-parallel-scavenge');
setFlagsFromString('--no-concurrent-array-buffer-sweeping');
