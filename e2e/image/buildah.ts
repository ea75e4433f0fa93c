// Builds and runs images without an engine: Debian's buildah, with a store of its own that goes afterwards. Needs root.
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { providerContext } from '../cluster/config.js';
import { withLibraries } from '../cluster/images/hostFiles.js';
import { tar } from '../cluster/images/tar.js';
import { ensureRootFileSystem } from '../cluster/kind/nodeImage.js';
import { aptInstall } from '../cluster/shell/aptInstall.js';
import { runCommand } from '../cluster/shell/runCommand.js';
import { checkout } from '../stack/layout.js';

const WITHIN_MS = 900_000;
const AUTHORITIES = '/etc/ssl/certs/ca-certificates.crt';
const context = providerContext({ log: console.log });

export class Buildah {
  private constructor(private readonly folder: string) {}

  static async open(): Promise<Buildah> {
    if (process.getuid?.() !== 0) throw new Error('images are built and run as root: run "sudo make test-image"');
    if (!existsSync('/usr/bin/buildah') || !existsSync('/usr/bin/mmdebstrap')) await aptInstall(['buildah', 'mmdebstrap'], context.log);
    mkdirSync(context.cacheDir, { recursive: true });
    return new Buildah(mkdtempSync(path.join(context.cacheDir, 'buildah-')));
  }

  /** What stands in for the official image of Node.js where no registry is reachable: Debian, and this machine's Node.js and npm with their way to packages. */
  async base(): Promise<string> {
    const node = realpathSync(process.execPath);
    const npm = path.resolve(realpathSync((await runCommand('which', ['npm'], { environment: process.env })).trim()), '../..');
    const links = ['npm', 'npx'].map((name) => ({ name: `usr/bin/${name}`, content: Buffer.alloc(0), link: `/opt/npm/bin/${name}-cli.js` }));
    // The loader looks in /usr/lib last: only for what the base lacks, as libatomic.
    const inUsr = (await withLibraries([node])).map((file) => ({ ...file, name: file.name === node.slice(1) ? 'usr/bin/node' : `usr/lib/${path.basename(file.name)}` }));
    const registry = (await runCommand('npm', ['config', 'get', 'registry'], { environment: process.env })).trim();
    const container = await this.#run('from', 'scratch');
    for (const archive of [await ensureRootFileSystem(context), this.#file('node.tar', tar([...inUsr, ...links]))]) await this.#run('add', container, archive, '/');
    await this.#run('copy', container, npm, '/opt/npm');
    await this.#run('copy', container, process.env['NODE_EXTRA_CA_CERTS'] ?? AUTHORITIES, AUTHORITIES);
    await this.#run('config', '--env', `NODE_EXTRA_CA_CERTS=${AUTHORITIES}`, '--env', `NPM_CONFIG_REGISTRY=${registry}`, container);
    await this.#run('commit', '--rm', container, 'localhost/base');
    return 'localhost/base';
  }

  /** Of the checkout's Dockerfile, nothing of it from a cache; returns the digest of the image's configuration, which has those of its layers. */
  async build(base: string): Promise<string> {
    return (await this.#run('build', '--quiet', '--no-cache', '--timestamp', '0', '--build-arg', `BASE=${base}`, checkout)).split('\n').at(-1)!;
  }

  /** Of an archive as `docker save` writes it. */
  load(archive: Buffer): Promise<string> {
    return this.#run('pull', '--quiet', `docker-archive:${this.#file('image.tar', archive)}`);
  }

  /** What an ES module prints that the image's Node.js runs, as the image's user and in this machine's network. It may write to /data. */
  async runModule(image: string, source: string, ...arguments_: string[]): Promise<string> {
    const container = await this.#run('from', image);
    const data = mkdtempSync(path.join(this.folder, 'data-'));
    await runCommand('chmod', ['777', data]);
    return this.#run('run', '--volume', `${data}:/data`, container, '--', '/usr/bin/node', '--input-type=module', '--eval', source, ...arguments_);
  }

  async close(): Promise<void> {
    await this.#run('rm', '--all');
    rmSync(this.folder, { recursive: true, force: true });
  }

  #file(name: string, content: Buffer): string {
    writeFileSync(path.join(this.folder, name), content);
    return path.join(this.folder, name);
  }

  async #run(...arguments_: string[]): Promise<string> {
    const store = ['--root', path.join(this.folder, 'store'), '--runroot', path.join(this.folder, 'run'), '--storage-driver', 'overlay'];
    // Containers of a runtime ask for limits that root is not given everywhere.
    return (await runCommand('buildah', [...store, ...arguments_], { timeoutMs: WITHIN_MS, environment: { ...process.env, BUILDAH_ISOLATION: 'chroot' } })).trim();
  }
}
