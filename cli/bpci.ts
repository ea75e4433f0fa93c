#!/usr/bin/env node
// The command of the mainnet.
import './bpci/heapGrowth.js';
import { endAsInit } from './endAsInit.js';
import './restingMemory.js';

endAsInit();
await import('./bpci/program.js');
