// Expressions that anybody can propose leave nothing behind, and their faults are cheap.
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { compiledBytes, compileExpression } from './expression.js';
import { asked } from './testing/builders.js';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
const usedMiB = () => (collect(), process.memoryUsage().heapUsed / 2 ** 20);

it('keeps nothing of what loops made', () => {
  const texts = Array.from({ length: 40 }, (_, i) => `["${'a'.repeat(1_000)}"].all(y, "${'a'.repeat(800)}".split("").map(a, [y, "€"].join()).size() > ${i})`);
  const compiled = texts.map((text) => compileExpression(text));
  const before = usedMiB();
  expect(compiled.map((one) => one.ok && one.expression.holds(asked({})))).not.toContain(false);
  // Each made 1.5 MiB.
  expect(usedMiB() - before).toBeLessThan(10);
  expect(compiled).toHaveLength(40);
});

it('forgets expressions that nothing uses, and keeps the others', async () => {
  const [kept, dropped] = [compileExpression('pod.priority == 1'), new WeakRef(compileExpression('pod.priority == 2'))];
  await setImmediate();
  collect();
  expect(dropped.deref()).toBeUndefined();
  expect(compileExpression('pod.priority == 1')).toBe(kept);
});

const dense = (last: number) => `pod.priority in [${'1,'.repeat(280)}${last}]`;

it('keeps only so much of what is compiled in one turn, as for a block of proposals', async () => {
  const before = usedMiB();
  for (let i = 0; i < 1_000; i++) expect(compileExpression(dense(i)).ok).toBe(true);
  // All of them have some 150 MiB.
  expect(usedMiB() - before).toBeLessThan(50);
  await setImmediate();
}, 60_000);

it.each([dense, (last: number) => `size([${'[].all(x,true),'.repeat(70)}true]) == ${last}`])('takes no more heap than it is reckoned at: %#', (text) => {
  const texts = Array.from({ length: 50 }, (_, i) => text(1_000 + i));
  const before = usedMiB();
  const compiled = texts.map((text) => compileExpression(text));
  expect(compiled.map((one) => one.ok && one.expression.holds(asked({})))).toEqual(texts.map(() => expect.any(Boolean) as boolean));
  expect(compiled[0]!.ok).toBe(true);
  expect((usedMiB() - before) * 2 ** 20).toBeLessThan(compiled.length * compiledBytes(texts[0]!));
});

it('makes faults without a stack and without quoting the expression, and leaves other errors their stacks', () => {
  const compiled = compileExpression('[1].all(a, a / 0 > 0)');
  const bare = { cause: expect.objectContaining({ message: 'division by zero', stack: expect.not.stringContaining('\n') as string }) as Error };
  expect(() => compiled.ok && compiled.expression.holds(asked({}))).toThrow(expect.objectContaining(bare) as Error);
  expect(new Error('other').stack).toContain('\n');
});
