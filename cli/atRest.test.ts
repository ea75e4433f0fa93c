// When memory is given back: decided, and done in a real process.
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';
import { decideAtRest, LOOK_MS, type Look } from './atRest.js';

const MIB = 1024 * 1024;
const resting: Look = { coreShare: 0.01, hasWorked: false, youngBytes: 2 * MIB, oldBytes: 30 * MIB, ownBytes: 42 * MIB, leastOwnBytes: 40 * MIB };

it.each<[string, Partial<Look>, ReturnType<typeof decideAtRest>]>([
  ['nothing while there is little to gain', {}, { againMs: LOOK_MS.resting }],
  ['nothing while it works', { coreShare: 0.2, youngBytes: 32 * MIB, ownBytes: 150 * MIB }, { againMs: LOOK_MS.soon }],
  ['the young generation while it is large', { youngBytes: 32 * MIB }, { collect: 'minor', againMs: LOOK_MS.soon }],
  ['everything when the program has grown, though the heap says nothing of it', { ownBytes: 48 * MIB }, { collect: 'major', againMs: LOOK_MS.soon }],
  ['nothing for what a few minutes of rest leave', { ownBytes: 44 * MIB }, { againMs: LOOK_MS.resting }],
  ['compiled code too, and for less, when it has worked since', { hasWorked: true, ownBytes: 44 * MIB }, { collect: 'flushing', againMs: LOOK_MS.soon }],
  ['nothing after work that left nothing', { hasWorked: true }, { againMs: LOOK_MS.resting }],
  ['never all of a heap so large that the program would stand still for long', { youngBytes: 32 * MIB, oldBytes: 500 * MIB, ownBytes: 550 * MIB }, { collect: 'minor', againMs: LOOK_MS.soon }],
])('collects %s', (_, seen, step) => expect(decideAtRest({ ...resting, ...seen })).toEqual(step));

it('a program that has worked gives memory back to the system once it rests, and ends when it is done', () => {
  const program = `
    await import(${JSON.stringify(path.resolve(import.meta.dirname, '../dist/cli/restingMemory.js'))});
    const before = process.memoryUsage.rss();
    const held = () => process.memoryUsage.rss() - before;
    globalThis.work = Array.from({ length: 500_000 }, (_, i) => ({ i, text: 'n' + i }));
    const most = held();
    globalThis.work = undefined;
    const look = setInterval(() => held() < most / 3 && clearInterval(look), 500);`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8', timeout: 90_000 });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
}, 100_000);

it('a program goes on that has no file descriptor left when it looks', () => {
  const program = `
    import { openSync } from 'node:fs';
    await import(${JSON.stringify(path.resolve(import.meta.dirname, '../dist/cli/restingMemory.js'))});
    try { for (;;) openSync('/dev/null'); } catch {}
    setTimeout(() => undefined, ${LOOK_MS.soon + 500});`;
  const { status, stderr } = spawnSync('sh', ['-c', 'ulimit -n 128; exec "$@"', 'sh', process.execPath, '--input-type=module', '-e', program], { encoding: 'utf8', timeout: 90_000 });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
}, 100_000);
