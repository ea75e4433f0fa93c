// The image of all programs of the mainnet, made without a container engine and without a registry: this machine's Node and its libraries, the packages of production, the compiled code.
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { checkout } from '../../stack/layout.js';
import { appFiles, type AppOptions } from './appFiles.js';
import { imageArchive } from './dockerArchive.js';
import { installedInUsr, sharedLibraries, withLibraries } from './hostFiles.js';
import { debianPackages, imageSbom } from './sbom.js';
import type { TarFile } from './tar.js';

export const MAINNET_IMAGE = 'enc.local/mainnet:1';
/** The same as in the Dockerfile: nobody on the host. */
const USER = 65_532;

/** A user with a name, and the order in which names are looked up: what the C library asks for. */
const systemFiles: TarFile[] = [
  { name: 'etc/passwd', content: Buffer.from(`root:x:0:0::/:/none\nenc:x:${USER}:${USER}::/app:/none\n`) },
  { name: 'etc/group', content: Buffer.from(`root:x:0:\nenc:x:${USER}:\n`) },
  { name: 'etc/nsswitch.conf', content: Buffer.from('passwd: files\ngroup: files\nhosts: files dns\n') },
];

/** Throws ClusterError 'build-failed' when the code is not compiled. */
export async function mainnetImage({ reference = MAINNET_IMAGE, ...options }: AppOptions & { reference?: string } = {}): Promise<Buffer> {
  const { root = checkout } = options;
  const { modules, own } = await appFiles(options);
  const node = realpathSync(process.execPath);
  const natives = modules.filter(({ name }) => name.endsWith('.node')).map(({ name }) => path.join(root, name.slice('app/'.length)));
  const libraries = (await Promise.all(natives.map(sharedLibraries))).flat();
  const ofHost = await withLibraries([node, ...new Set(libraries)]);
  const sbom = await imageSbom(await debianPackages(ofHost.map(({ name }) => `/${name}`)), root);
  return imageArchive(
    {
      reference,
      entrypoint: ['/usr/bin/node', '/app/dist/cli/bpci.js'],
      user: `${USER}:${USER}`,
      labels: { 'org.opencontainers.image.title': 'enc-cluster mainnet', 'org.opencontainers.image.licenses': 'Apache-2.0' },
    },
    [[...installedInUsr(ofHost, node, 'node'), ...systemFiles], modules, [...own, sbom]],
  );
}
