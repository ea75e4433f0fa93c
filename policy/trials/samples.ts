// A few values of a member that stand for all: whatever it is, one of them passes and fails the same tests against an expression's constants.
import type { Use } from '../expressionUses.js';

/** Undefined: a label that is not there. */
export type Value = string | boolean | number | undefined | readonly Value[];

/** `type` as by typeAt. Not so where a number is compared with more than facts can hold. */
export function hasSamples(type: string | undefined, use: Use): boolean {
  const { test, constants } = use;
  if (type?.endsWith('[]')) return hasSamples(type.slice(0, -2), use);
  if (type === 'int') return test !== 'other' && constants.every((one) => Math.abs(Number(one)) < Number.MAX_SAFE_INTEGER);
  return type === 'bool' || ((type === 'string' || type === 'label') && test !== 'other' && test !== 'order');
}

export function* subsetsOf<T>(all: readonly T[]): Generator<T[]> {
  for (let bits = 0; bits < 2 ** all.length; bits++) yield all.filter((_, index) => Math.floor(bits / 2 ** index) % 2 === 1);
}

/** One of all constants that are among the same lists, unless something else tells it from the others. */
function distinctAmong(uses: readonly Use[]): string[] {
  const testsOf = new Map<string, string>();
  for (const [index, { test, constants }] of uses.entries())
    for (const text of constants.map(String)) testsOf.set(text, `${testsOf.get(text) ?? ''} ${test === 'among' ? index : JSON.stringify(text)}`);
  return [...Map.groupBy(testsOf.keys(), (text) => testsOf.get(text)).values()].map(([first]) => first!);
}

/** It reads as "anything" in an example. */
const ELLIPSIS = 0x2026;

/** A text that equals no constant is as its longest known beginning, the known parts that it has and its longest known end, kept apart by a character that no constant has. */
function* textsOf(uses: readonly Use[]): Generator<string> {
  const of = (...tests: Use['test'][]) => [...new Set(uses.flatMap(({ test, constants }) => (tests.includes(test) ? constants.map(String) : [])))];
  const [whole, searched] = [of('equals', 'among'), of('startsWith', 'endsWith', 'contains')];
  const taken = new Set([...whole, ...searched].join('').split(''));
  let code = ELLIPSIS;
  while (taken.has(String.fromCharCode(code))) code += 1;
  const [beginnings, ends] = [['', ...of('startsWith')], ['', ...of('endsWith')]];
  yield* searched.length > 0 ? whole : distinctAmong(uses);
  for (const parts of subsetsOf(of('contains'))) for (const end of ends) for (const beginning of beginnings) yield [beginning, ...parts, end].join(String.fromCharCode(code));
}

/** The lists of so many are more than any budget has tries for. */
const MOST_ITEMS = 32;

/** Of all uses of one path, each of which `hasSamples`. Texts and lists can be very many, and are made as they are asked for. */
export function* samplesOf(type: string, uses: readonly Use[]): Generator<Value> {
  // Neither the order of items nor their number shows in `all`, `exists` and `in`.
  if (type.endsWith('[]')) return yield* subsetsOf(samplesOf(type.slice(0, -2), uses).take(MOST_ITEMS).toArray());
  if (type === 'bool') return yield* [false, true];
  if (type === 'int') {
    const around = uses.flatMap(({ constants }) => constants.map(Number)).flatMap((one) => [one - 1, one, one + 1]);
    // Few members can be below 0, so these are the last to become an example.
    return yield* around.length > 0 ? [...new Set(around)].sort((a, b) => Number(a < 0) - Number(b < 0) || a - b) : [0];
  }
  yield* textsOf(uses);
  if (type === 'label') yield undefined;
}
