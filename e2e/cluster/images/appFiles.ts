// What an image has in /app, whether the Dockerfile or `make image` makes it: the packages of production and the compiled programs, without what they do not need to run.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { checkout } from '../../stack/layout.js';
import { ClusterError } from '../clusterError.js';
import { bundlePrograms } from './bundle.js';
import type { TarFile } from './tar.js';

/** The story and what it waits with are what helm test runs. */
export const PROGRAM_FOLDERS = ['api', 'chain', 'cli', 'crypto', 'e2e/stack', 'e2e/story', 'kube', 'operator', 'policy', 'receipts', 'services', 'webhooks'];
const EXAMPLES = 'examples';
/** Not needed to run: types, maps, documents, sources of native parts, builds for other systems; folders only where a package has them at its root. */
const LEFT_OUT = /\.(?:d\.[cm]?ts|map|md|markdown|tsbuildinfo|cc?|cpp|h|hpp|gyp|gypi|flow)$|\.test\.js$|^app\/dist\/(?:.*\/)?testing\/|\/node_modules\/(?:@[^/]+\/)?[^/]+\/(?:tests?|docs?|examples?|deps|\.github)\/|\.musl\.node$|(?:LICENSE|CHANGELOG)[^/]*\.txt$/i;
/** Of packages that bring a build for every system and runtime. */
const OTHER_BUILDS = new RegExp(`/prebuilds/(?!linux-${process.arch}/).|\\.bare$`);

interface Lock {
  packages: Record<string, { dev?: boolean; devOptional?: boolean }>;
}

/** What production needs, by the lock file, as far as it is installed here: optional parts for other systems are not. */
function productionPackages(lock: Lock, installed: (folder: string) => boolean): { name: string; folder: string }[] {
  return Object.entries(lock.packages)
    .filter(([folder, { dev, devOptional }]) => folder !== '' && !dev && !devOptional && installed(folder))
    .map(([folder]) => ({ name: folder.slice(folder.lastIndexOf('node_modules/') + 'node_modules/'.length), folder }));
}

function filesUnder(folder: string, into: string): TarFile[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry): TarFile[] => {
    const file = path.join(folder, entry.name);
    const name = `${into}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' || LEFT_OUT.test(`${name}/`) ? [] : filesUnder(file, name);
    if (!entry.isFile() || LEFT_OUT.test(name) || OTHER_BUILDS.test(name)) return [];
    return [{ name, content: readFileSync(file), mode: statSync(file).mode & 0o111 ? 0o755 : 0o644 }];
  });
}

export interface AppOptions {
  /** false leaves the native back ends out: noble and OpenSSL are used then. */
  native?: boolean;
  /** A checkout whose code is compiled and whose packages are installed; this one when absent. */
  root?: string | undefined;
}

/** Named from `app/` on; `modules` change less often than `own`. Throws ClusterError 'build-failed' when the code is not compiled. */
export async function appFiles({ native = true, root = checkout }: AppOptions = {}): Promise<{ modules: TarFile[]; own: TarFile[] }> {
  const dist = path.join(root, 'dist');
  if (!existsSync(path.join(dist, 'cli/bpci.js'))) throw new ClusterError('build-failed', 'the image: dist/ is not compiled; run make build');
  const lock = JSON.parse(readFileSync(path.join(root, 'package-lock.json'), 'utf8')) as Lock;
  const modules = productionPackages(lock, (folder) => existsSync(path.join(root, folder)))
    .filter(({ name }) => native || !/blst|sodium/.test(name))
    .flatMap(({ folder }) => filesUnder(path.join(root, folder), `app/${folder}`));
  const compiled = PROGRAM_FOLDERS.filter((folder) => existsSync(path.join(dist, folder))).flatMap((folder) => filesUnder(path.join(dist, folder), `app/dist/${folder}`));
  // An earlier version runs as it was compiled.
  const bundled = root === checkout ? (await bundlePrograms(dist)).map((file) => ({ ...file, name: `app/dist/${file.name}` })) : [];
  const program = new Map([...compiled, ...bundled].map((file) => [file.name, file])).values();
  const manifest = { name: 'app/package.json', content: readFileSync(path.join(root, 'package.json')) };
  return { modules, own: [...program, manifest, ...filesUnder(path.join(root, EXAMPLES), `app/${EXAMPLES}`)] };
}
