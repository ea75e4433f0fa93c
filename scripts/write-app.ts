// For the Dockerfile: writes FOLDER/app, the same files as `make image` has there, with a bill of materials that has all packages of this system.
import { appFiles } from '../e2e/cluster/images/appFiles.js';
import { debianPackages, imageSbom } from '../e2e/cluster/images/sbom.js';
import { writeFiles } from '../e2e/cluster/images/tar.js';

const [into] = process.argv.slice(2);
if (into === undefined) throw new Error('usage: write-app.js FOLDER');
const { modules, own } = await appFiles();
writeFiles([...modules, ...own, await imageSbom(await debianPackages())], into);
