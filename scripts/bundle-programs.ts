// For the Dockerfile: puts the bundled programs in the place of the compiled ones. `make image` does the same without touching dist/.
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { bundlePrograms } from '../e2e/cluster/images/bundle.js';

const [into = 'dist'] = process.argv.slice(2);
for (const [name, code] of await bundlePrograms(path.resolve(import.meta.dirname, '..'))) {
  mkdirSync(path.dirname(path.join(into, name)), { recursive: true });
  writeFileSync(path.join(into, name), code);
}
