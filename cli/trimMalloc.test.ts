// In a real process: what the C library keeps is given back, and a Node.js that cannot ask for it says nothing.
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';

/** Prints by how many MiB the process shrinks. Of 64 MiB, a sixteenth stays, spread over all of it: so the heap's end cannot move. */
const program = `
  const { trimMalloc } = await import(${JSON.stringify(path.resolve(import.meta.dirname, '../dist/cli/trimMalloc.js'))});
  const work = () => Array.from({ length: 4_096 }, () => new Uint8Array(16 * 1024).fill(1)).filter((_, index) => index % 16 === 15);
  globalThis.kept = work();
  await new Promise(setImmediate);
  gc();
  const before = process.memoryUsage.rss();
  trimMalloc();
  console.log(String((before - process.memoryUsage.rss()) / 2 ** 20));
  process.emitWarning('of another');`;

it.each([
  ['gives back the free pages between those in use', [], true],
  ['does nothing without node:ffi', ['--no-experimental-ffi'], false],
])('%s, and lets only warnings of others through', (_, flags, shrinks) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--expose-gc', '--no-concurrent-array-buffer-sweeping', ...flags, '--input-type=module', '-e', program], { encoding: 'utf8' });
  expect({ status, warnings: stderr.match(/Warning: .*/g), shrinks: Number(stdout) > 40 }).toEqual({ status: 0, warnings: ['Warning: of another'], shrinks });
});
