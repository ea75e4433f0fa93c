// No expression makes the check of its types grow without bound.
import { expect, it } from 'vitest';
import { compileExpression } from './expression.js';

const [KEY, DEEP] = ['computes a key of a map', 'puts more than 4 lists and maps into one another'];

it.each([
  ['types that grow fourfold with each loop', `[1]${'.map(x,{{x:x}:{x:x}})'.repeat(14)}.size()>0`, KEY],
  ['a key of the facts', 'size({pod.labels: 1}) > 0', KEY],
  ['five lists', 'size([[[[[1]]]]]) > 0', DEEP],
  ['one more with each loop', `[1]${'.map(x, {"a": x})'.repeat(4)}.size() > 0`, DEEP],
  ['the same within a condition', '[[[1]]].all(x, [[[x]]].all(y, true))', DEEP],
  ['loops in loops', 'size([1].map(a, [1].map(b, [1].map(c, [1].map(d, [d]))))) > 0', DEEP],
])('refuses %s', (_, text, message) => {
  expect(compileExpression(text)).toMatchObject({ ok: false, message: expect.stringContaining(message) as string });
});

it.each([
  'size([[[[1]]]]) > 0',
  `[1]${'.map(x, {"a": x})'.repeat(3)}.size() > 0`,
  `pod.images${'.map(x, x + "a").filter(x, x != "")'.repeat(5)}.size() > 0`,
  '[{"EU": ["a", "b"]}, {"US": ["c"]}].exists(m, data.sourceRegion in m)',
])('takes %s', (text) => expect(compileExpression(text).ok).toBe(true));

it('leaves the first version of the rules as it was', () => {
  for (const text of ['size({1 + 1: 1}) > 0', 'size([[[[[1]]]]]) > 0']) expect(compileExpression(text, 'requirement', 'former').ok).toBe(true);
});
