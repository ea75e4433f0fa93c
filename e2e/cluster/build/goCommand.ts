// Runs the Go command: finds its version, and builds one package with lines of progress.
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { ClusterError } from '../clusterError.js';
import { goEnvironment } from '../config.js';
import type { Log } from '../provider.js';
import { secondsSince } from '../shell/eventually.js';
import { tryCommand } from '../shell/runCommand.js';

/** As tools/go.mod asks. */
const OLDEST_GO = '1.27.4';
const SAY_SOMETHING_EVERY_MS = 15_000;

export interface Go {
  /** As `go env GOVERSION` says it: go1.27.5. */
  version: string;
  platform: string;
}

export function isNewEnough(version: string): boolean {
  const [, numbers = '0'] = /^go([\d.]+)/.exec(version) ?? [];
  return numbers.localeCompare(OLDEST_GO, 'en', { numeric: true }) >= 0;
}

/** The Go of the PATH, or one line that says what is lacking. */
export async function findGo(): Promise<Go | string> {
  const { code, stdout } = await tryCommand('go', ['env', 'GOVERSION', 'GOOS', 'GOARCH'], { environment: goEnvironment() });
  if (code !== 0) return `no Go in the PATH (${OLDEST_GO} or newer builds the Kubernetes programs)`;
  const [version = '', system = '', architecture = ''] = stdout.trim().split('\n');
  return isNewEnough(version) ? { version, platform: `${system}/${architecture}` } : `${version} is older than ${OLDEST_GO}`;
}

export async function requireGo(): Promise<Go> {
  const go = await findGo();
  if (typeof go === 'string') throw new ClusterError('provider-unusable', `${go}: install Go, or set KUBEBUILDER_ASSETS or CLUSTER=existing`);
  return go;
}

/** Go runs a compiler on each core. Where there is room, these collect their garbage only near a limit; without debug information too, a build took 9 and 25 % less time in two trials. */
function compilerMemory(): NodeJS.ProcessEnv {
  return process.availableMemory() / availableParallelism() >= 3 * 2 ** 30 ? { GOGC: 'off', GOMEMLIMIT: '2GiB' } : {};
}

/**
 * `go build -v` in `folder`; counts compiled packages into the log while it runs. Throws 'build-failed' with the end of its output.
 * With a flag that reaches the compiler, as `-trimpath` does, nothing is shared with the other builds, not even the standard library.
 */
export function goBuild(what: string, folder: string, arguments_: string[], log: Log): Promise<void> {
  const began = Date.now();
  let packages = 0;
  let tail = '';
  return new Promise((resolve, reject) => {
    const child = spawn('go', ['build', '-v', '-buildvcs=false', '-gcflags=all=-dwarf=false', ...arguments_], {
      cwd: folder,
      env: { ...compilerMemory(), ...goEnvironment() },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    const timer = setInterval(() => log(`building ${what}: ${packages} packages compiled, ${secondsSince(began)}`), SAY_SOMETHING_EVERY_MS);
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      packages += text.split('\n').filter((line) => /^[\w.-]+(\/[\w.~-]+)*$/.test(line)).length;
      tail = (tail + text).slice(-4_000);
    });
    child.once('error', (error) => {
      clearInterval(timer);
      reject(new ClusterError('build-failed', `${what}: go could not be started: ${error.message}`, { cause: error }));
    });
    child.once('close', (code) => {
      clearInterval(timer);
      if (code === 0) resolve();
      else reject(new ClusterError('build-failed', `${what}: go build ended with code ${code}: ${tail.trim().split('\n').slice(-8).join('\n')}`));
    });
  });
}
