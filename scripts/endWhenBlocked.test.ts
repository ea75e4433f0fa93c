// The limit in real processes.
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';

function run(work: string) {
  const program = `
    const { endWhenBlocked } = await import(${JSON.stringify(path.resolve(import.meta.dirname, '../dist/scripts/endWhenBlocked.js'))});
    endWhenBlocked(1000)('the work');
    ${work}`;
  const { status, signal, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8', timeout: 15_000 });
  return { status, signal, stderr };
}

it('kills a process that waits for ever without its event loop, and says where', () => {
  expect(run('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)')).toEqual({ status: null, signal: 'SIGKILL', stderr: 'blocked for 1000 ms, and killed, in the work\n' });
});

it('lets a process take longer than the limit, and end', () => {
  expect(run('setTimeout(() => undefined, 2000)')).toEqual({ status: 0, signal: null, stderr: '' });
});
