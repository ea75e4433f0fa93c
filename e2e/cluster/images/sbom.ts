// The software bill of materials of the image (CycloneDX, by npm), without what differs from run to run.
import { createHash } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import { checkout } from '../../stack/layout.js';
import { runCommand, tryCommand } from '../shell/runCommand.js';
import type { TarFile } from './tar.js';

interface Component {
  type: string;
  name: string;
  version: string;
  'bom-ref': string;
  purl?: string;
}
interface Bom {
  serialNumber?: string;
  metadata?: { timestamp?: string };
  components?: Component[];
}

/** Pure: no time, a serial number that follows from the content, and `more` among the components. */
function reproducible(text: string, more: readonly Component[]): Buffer {
  const bom = JSON.parse(text) as Bom;
  delete bom.metadata?.timestamp;
  delete bom.serialNumber;
  bom.components = [...(bom.components ?? []), ...more].toSorted((a, b) => (a['bom-ref'] < b['bom-ref'] ? -1 : 1));
  const digest = createHash('sha256').update(JSON.stringify(bom)).digest('hex');
  const uuid = [digest.slice(0, 8), digest.slice(8, 12), `5${digest.slice(13, 16)}`, `8${digest.slice(17, 20)}`, digest.slice(20, 32)].join('-');
  return Buffer.from(`${JSON.stringify({ ...bom, serialNumber: `urn:uuid:${uuid}` }, null, 1)}\n`);
}

/** The installed packages that have these files, or all; none where there is no dpkg. */
export async function debianPackages(files?: readonly string[]): Promise<Component[]> {
  const owners = files && (await ownersOf(files));
  if (owners?.length === 0) return [];
  const { stdout } = await tryCommand('dpkg-query', ['--show', '--showformat=${db:Status-Status} ${Package} ${Version} ${Architecture}\\n', ...(owners ?? [])]);
  if (stdout === '') return [];
  // As debian or ubuntu: whose advisories hold.
  const vendor = /^ID="?([\w.-]+)/m.exec(readFileSync('/etc/os-release', 'utf8'))![1]!;
  return Array.from(stdout.matchAll(/^installed (\S+) (\S+) (\S+)$/gm), ([, name, version, architecture]) => {
    const purl = `pkg:deb/${vendor}/${name}@${encodeURIComponent(version!)}?arch=${architecture}`;
    return { type: 'library', name: name!, version: version!, 'bom-ref': purl, purl };
  });
}

async function ownersOf(files: readonly string[]): Promise<string[]> {
  // dpkg knows a file by the name in its package, which can be in /lib although that is a link to /usr/lib.
  const names = files.map((file) => realpathSync(file)).flatMap((file) => [file, file.replace(/^\/usr\//, '/')]);
  const { stdout } = await tryCommand('dpkg-query', ['--search', ...names]);
  return [...new Set(Array.from(stdout.matchAll(/^(\S+): \//gm), ([, name]) => name!))];
}

/** As a file of the image: a checkout's packages, this Node.js, and those of the system. */
export async function imageSbom(system: readonly Component[], root = checkout): Promise<TarFile> {
  const text = await runCommand('npm', ['sbom', '--sbom-format', 'cyclonedx', '--omit', 'dev', '--package-lock-only'], { cwd: root, timeoutMs: 120_000, environment: process.env });
  const { node } = process.versions;
  return { name: 'app/sbom.cdx.json', content: reproducible(text, [{ type: 'platform', name: 'node', version: node, 'bom-ref': `node@${node}` }, ...system]) };
}
