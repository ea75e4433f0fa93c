// For the Dockerfile: puts the bundled programs in the place of the compiled ones. `make image` does the same without touching dist/.
import path from 'node:path';
import { writeBundledPrograms } from '../e2e/cluster/images/bundle.js';

const [into = 'dist'] = process.argv.slice(2);
await writeBundledPrograms(path.resolve(import.meta.dirname, '..'), into);
