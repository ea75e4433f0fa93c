// Whatever way leads to a text or a list, the estimate knows how long it can be: loops within loops multiply every miss.
import { expect, it } from 'vitest';
import { compileExpression } from './expression.js';
import type { Counting } from './expressionCost.js';
import { BOUNDS, contextOf, MEMBERS, type Bound } from './expressionVariables.js';
import { anAgreementFact, asked } from './testing/builders.js';

function stepsOf(text: string, counting: Counting = 'whole'): number {
  const compiled = compileExpression(text);
  if (!compiled.ok) throw new Error(compiled.message);
  return compiled.expression.cost(counting).steps;
}

it.each<[text: string, characters: number, former: number]>([
  [`string(b"${'a'.repeat(650)}")`, 650, 69],
  ['request["user"]', 1_024, 11],
  ['pod["containers"][0]["image"]', 512, 15],
  ['pod.containers[0].kind', 9, 13],
  ['pod.labels.map(k, k)[0]', 317, 713],
  ['pod.labels.filter(k, true)[0]', 317, 713],
  ['(pod.privileged ? {"a": "b"} : pod.labels).map(k, k)[0]', 317, 717],
])('counts each character of %s, and for the first version of the rules what it did then', (text, characters, former) => {
  const looping = (body: string) => `${text}.split("").all(c, ${body})`;
  expect(stepsOf(looping('!false')) - stepsOf(looping('true'))).toBeGreaterThan(characters);
  expect(stepsOf(looping('true'), 'former')).toBe(former);
});

it.each([['request[data.classification]', 12], ['pod[request.user][0].image', 15]])('takes no %s, of which nobody knows the length, but for the first version of the rules', (text, former) => {
  const looping = `${text}.split("").all(c, true)`;
  expect(() => stepsOf(looping)).toThrow('computes the name of a member');
  const compiled = compileExpression(looping, 'requirement', 'former');
  expect(compiled.ok && compiled.expression.cost('former').steps).toBe(former);
});

it.each(['size(pod.labels) > 0', 'pod.labels != {}', '[{}] != [pod.labels]', 'pod.labels in [{}]'])('counts every label for %s, which lists them all', (text) => {
  expect(stepsOf(text)).toBeGreaterThan(256);
  expect(stepsOf(text, 'former')).toBeLessThan(32);
});

it('has a bound for every text, list and map that an expression can read', () => {
  const unbounded = (value: unknown, bound: Bound | undefined, path: string): string[] => {
    if (typeof value !== 'string' && typeof value !== 'object') return [];
    if (!bound) return [path];
    if (Array.isArray(value)) return value.flatMap((item) => unbounded(item, bound.item, path));
    const members = Object.entries(bound.fields ? (value as object) : {}).filter(([name]) => MEMBERS.get(path)?.includes(name) ?? true);
    return members.flatMap(([name, member]) => unbounded(member, bound.fields![name], `${path}.${name}`));
  };
  const context = contextOf(asked({ pod: { containers: [{ name: 'a', image: 'b' }] } }, { agreements: [anAgreementFact] }));
  expect(Object.entries(context).flatMap(([name, value]) => unbounded(value, BOUNDS[name], name))).toEqual([]);
});
