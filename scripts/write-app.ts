// For the Dockerfile: writes FOLDER/app, the same files as `make image` has there, with a bill of materials that has all packages of this system.
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { appFiles } from '../e2e/cluster/images/appFiles.js';
import { debianPackages, imageSbom } from '../e2e/cluster/images/sbom.js';

const [into] = process.argv.slice(2);
if (into === undefined) throw new Error('usage: write-app.js FOLDER');
const { modules, own } = await appFiles();
for (const { name, content, mode } of [...modules, ...own, await imageSbom(await debianPackages())]) {
  mkdirSync(path.dirname(path.join(into, name)), { recursive: true });
  writeFileSync(path.join(into, name), content, { mode: mode ?? 0o644 });
}
