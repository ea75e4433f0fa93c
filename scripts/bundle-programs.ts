// Writes the bundled programs into a folder, to read what a stack trace from a pod names (ADR 26).
import path from 'node:path';
import { writeBundledPrograms } from '../e2e/cluster/images/bundle.js';

const [into = 'dist'] = process.argv.slice(2);
await writeBundledPrograms(path.resolve(import.meta.dirname, '..'), into);
