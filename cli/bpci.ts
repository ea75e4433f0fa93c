#!/usr/bin/env -S MALLOC_MMAP_THRESHOLD_=32768 node --max-semi-space-size=16
// The command of the mainnet. The first line has what bounds a validator's memory and cannot be set once it runs (docs/consensus-performance.md#memory).
import './bpci/heapGrowth.js';
import { endAsInit } from './endAsInit.js';
import './restingMemory.js';

endAsInit();
await import('./bpci/program.js');
