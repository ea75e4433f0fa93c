// A few values of a member that stand for all: whatever it is, one of them passes and fails the same tests against an expression's constants.
import type { Use } from './expressionUses.js';

/** Undefined: a label that is not there. */
export type Value = string | boolean | number | undefined;

/** `type` as by typeAt. Not so where a number is compared with more than facts can hold. */
export function hasSamples(type: string | undefined, { test, constants }: Use): boolean {
  if (type === 'int') return test !== 'other' && constants.every((one) => Math.abs(Number(one)) < Number.MAX_SAFE_INTEGER);
  return type === 'bool' || ((type === 'string' || type === 'label') && test !== 'other' && test !== 'order');
}

function* subsetsOf(all: readonly string[]): Generator<string[]> {
  for (let bits = 0; bits < 2 ** all.length; bits++) yield all.filter((_, index) => Math.floor(bits / 2 ** index) % 2 === 1);
}

/** A text that equals no constant is as its longest known beginning, the known parts that it has and its longest known end, kept apart by a character that no constant has. */
function* textsOf(uses: readonly Use[]): Generator<string> {
  const of = (...tests: Use['test'][]) => [...new Set(uses.flatMap(({ test, constants }) => (tests.includes(test) ? constants.map(String) : [])))];
  const taken = new Set(of('equals', 'startsWith', 'endsWith', 'contains').join('').split(''));
  let code = 0;
  while (taken.has(String.fromCharCode(code))) code += 1;
  const [beginnings, ends] = [['', ...of('startsWith')], ['', ...of('endsWith')]];
  yield* of('equals');
  for (const parts of subsetsOf(of('contains'))) for (const end of ends) for (const beginning of beginnings) yield [beginning, ...parts, end].join(String.fromCharCode(code));
}

/** Of all uses of one path, each of which `hasSamples`. Texts can be very many, and are made as they are asked for. */
export function* samplesOf(type: string, uses: readonly Use[]): Generator<Value> {
  if (type === 'bool') return yield* [false, true];
  if (type === 'int') {
    const around = uses.flatMap(({ constants }) => constants.map(Number)).flatMap((one) => [one - 1, one, one + 1]);
    return yield* around.length > 0 ? [...new Set(around)].sort((a, b) => a - b) : [0];
  }
  yield* textsOf(uses);
  if (type === 'label') yield undefined;
}
