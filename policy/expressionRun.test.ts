// Expressions that anybody can propose leave nothing behind, and their faults are cheap.
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { compileExpression } from './expression.js';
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

it('makes faults without a stack and without quoting the expression, and leaves other errors their stacks', () => {
  const compiled = compileExpression('[1].all(a, a / 0 > 0)');
  const bare = { cause: expect.objectContaining({ message: 'division by zero', stack: expect.not.stringContaining('\n') as string }) as Error };
  expect(() => compiled.ok && compiled.expression.holds(asked({}))).toThrow(expect.objectContaining(bare) as Error);
  expect(new Error('other').stack).toContain('\n');
});
