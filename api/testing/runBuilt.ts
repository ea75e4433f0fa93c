// For tests of what ends, blocks or fills a process: a few lines of JavaScript in one of their own, on the compiled modules.
import { spawnSync } from 'node:child_process';
import path from 'node:path';

/** For the program's text: what imports a file of dist/. */
export const importBuilt = (file: string): string => `await import(${JSON.stringify(path.resolve(import.meta.dirname, '../../dist', file))})`;

/** Killed after 15 s. */
export const runBuilt = (program: string, nodeFlags: readonly string[] = []) =>
  spawnSync(process.execPath, [...nodeFlags, '--input-type=module', '-e', program], { encoding: 'utf8', timeout: 15_000, killSignal: 'SIGKILL' });
