// The limit in real processes.
import { expect, it } from 'vitest';
import { importBuilt, runBuilt } from '../api/testing/runBuilt.js';

function run(work: string) {
  const program = `
    const { endWhenBlocked } = ${importBuilt('scripts/endWhenBlocked.js')};
    endWhenBlocked(1000)('the work');
    ${work}`;
  // `error` tells the test's own time limit from the one that is tested: both kill.
  const { status, signal, stderr, error } = runBuilt(program);
  return { status, signal, stderr, error };
}

it('kills a process that waits for ever without its event loop, and says where', () => {
  expect(run('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)')).toEqual({ status: null, signal: 'SIGKILL', stderr: 'blocked for 1000 ms, and killed, in the work\n' });
});

it('lets a process take longer than the limit, and end', () => {
  expect(run('setTimeout(() => undefined, 2000)')).toEqual({ status: 0, signal: null, stderr: '' });
});
