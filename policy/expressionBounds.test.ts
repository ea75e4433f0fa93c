// The estimate of an expression's cost rests on knowing how large each of its parts can be. Here random ones are evaluated, and held to that.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { estimateCost, MAX_EXPRESSION_COST } from './expressionCost.js';
import { withOwnFunctions } from './expressionFunctions.js';
import { frugalRun, type Run } from './expressionRun.js';
import { contextOf, environments, type Bound } from './expressionVariables.js';
import { largestInput, randomExpression, type Type } from './testing/randomExpressions.js';

const context = contextOf(largestInput());
const RUNS = 10_000;

function fits(value: unknown, bound: Bound = { length: 1 }): boolean {
  if (typeof value === 'string') return value.length <= bound.length;
  if (typeof value !== 'object' || value === null) return true;
  if (Array.isArray(value)) return value.length <= bound.length && [...new Set(value)].every((item) => fits(item, bound.item));
  const entries = Object.entries(value);
  if (value.constructor !== Object) return entries.every(([name, member]) => fits(member, bound.fields?.[name]));
  return entries.length <= bound.length && entries.every(([key, member]) => fits(key, bound.key ?? bound.item) && fits(member, bound.item));
}

function valueOf(run: Run): unknown {
  try {
    return run(context, Infinity);
  } catch {
    return undefined;
  }
}

it('no value is larger than its estimate says, on the largest facts', async () => {
  const types = fc.constantFrom<Type>('string', 'list<string>', 'list<list<string>>', 'map<string>', 'map<list<string>>', 'list<Container>', 'list<map<string>>');
  const texts = fc.tuple(types, fc.integer({ min: 1, max: 4 }), fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity })).map(([type, depth, numbers]) => randomExpression(type, (count) => (numbers.next().value as number) % count, depth));
  let evaluated = 0;
  const holds = (text: string) => {
    const parsed = environments.requirement.parse(text);
    expect(parsed.check().error).toBeUndefined();
    const { steps, bound } = estimateCost(parsed.ast, 'whole');
    const value = steps > MAX_EXPRESSION_COST ? undefined : valueOf(frugalRun(withOwnFunctions(environments.requirement.parse(text))));
    if (value !== undefined) evaluated += 1;
    return fits(value, bound);
  };
  await fc.assert(fc.property(texts, holds), { numRuns: RUNS, endOnFailure: true });
  expect(evaluated).toBeGreaterThan(RUNS / 2);
}, 60_000);
