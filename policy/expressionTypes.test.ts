// What would take longer than its steps say, because a part is not what its place lets one expect, does not compile.
import { expect, it } from 'vitest';
import { compileExpression } from './expression.js';

const REFUSED = [
  ['a list as a key', 'pod.images in {}', 'looks up a key of type list<string>'],
  ['the same in brackets', 'pod.labels[pod.images] == "a"', 'looks up a key of type list<string>'],
  ['the same within a loop', 'pod.images.all(x, pod.labels[[x]] == "a")', 'looks up a key of type list<string>'],
  ['a loop over the members of a container', '(true ? pod.containers[0] : request["" + ""].x).all(k, true)', 'computes the name of a member'],
  ['containers that pass for anything', '(true ? ([] + pod.containers)[0] : pod.labels).all(k, true)', 'adds a list to []'],
  ['a number of 700 digits', `${'9'.repeat(700)} / 3 > 0`, 'more than 64 bits'],
  ['the same below zero', `-${'9'.repeat(700)} / 3 > 0`, 'more than 64 bits'],
] as const;

it.each(REFUSED)('refuses %s', (_, text, message) => {
  expect(compileExpression(text)).toMatchObject({ ok: false, message: expect.stringContaining(message) as string });
});

it.each(REFUSED)('leaves %s to the first version of the rules', (_, text) => expect(compileExpression(text, 'requirement', 'former').ok).toBe(true));

it.each([
  'pod["labels"]["team"] == "a"',
  'pod.labels[data.classification] == "a"',
  'pod.sysctls == [] && pod.labels != {}',
  '(pod.privileged ? [] : pod.images).all(x, x != "")',
  'pod.images.all(i, ![].exists(p, i.startsWith(p))) && [].all(k, k in pod.labels)',
  '(pod.images + []).all(i, i != "")',
  '[[], ["a"]].exists(l, "a" in l)',
  'has(pod.labels.team) && pod.priority in {1: true, 2: false}',
  'pod.images.filter(x, x != "").map(x, size(x)).all(n, n < 9223372036854775807 && n > -9223372036854775808)',
])('takes %s', (text) => expect(compileExpression(text)).toMatchObject({ ok: true }));
