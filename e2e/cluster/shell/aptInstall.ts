// Installs Debian packages, one process of this machine at a time.
import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { Log } from '../provider.js';
import { exclusively } from './exclusively.js';
import { runCommand, tryCommand } from './runCommand.js';

// apt needs the user's proxies, which other programs are started without.
const aptOptions = () => ({ timeoutMs: 600_000, environment: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } });

/** Throws ClusterError with the end of what apt-get said. */
export async function aptInstall(packages: readonly string[], log: Log, why = ''): Promise<void> {
  log(`installing ${packages.join(', ')} with apt-get${why}`);
  const options = aptOptions();
  await exclusively('apt-get', log, async () => {
    await runCommand('apt-get', ['update', '-qq'], options);
    await runCommand('apt-get', ['install', '-y', '-qq', '--no-install-recommends', ...packages], options);
  });
}

/** Puts the files of the first of `names` that the system's release has below `folder`, and starts no service, as installing might. Throws ClusterError. */
export async function aptUnpack(names: readonly [string, ...string[]], folder: string, log: Log): Promise<void> {
  log(`unpacking ${names[0]} with apt-get`);
  const options = { ...aptOptions(), cwd: `${folder}.unfinished` };
  await exclusively('apt-get', log, async () => {
    rmSync(options.cwd, { recursive: true, force: true });
    mkdirSync(options.cwd, { recursive: true });
    if (process.getuid?.() === 0) await runCommand('apt-get', ['update', '-qq'], options);
    const { stdout } = await tryCommand('apt-cache', ['show', ...names], options);
    await runCommand('apt-get', ['download', '-qq', names.find((name) => stdout.split('\n').includes(`Package: ${name}`)) ?? names[0]], options);
    await runCommand('dpkg-deb', ['--extract', readdirSync(options.cwd)[0]!, 'files'], options);
    renameSync(path.join(options.cwd, 'files'), folder);
    rmSync(options.cwd, { recursive: true });
  });
}
