// What the few values that are tried show, held against all values of a small world.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compileExpression } from './expression.js';
import { ALL, excludingEachOther, ofFewValues, onlyAnswer, wholeBudget, type Triable } from './expressionTrials.js';
import { NO_POD, type ExpressionInput } from './expressionVariables.js';
import type { PodFacts } from './types.js';
import { NO_REQUEST } from './validatePolicy.js';

const joined = (part: fc.Arbitrary<string>) => fc.oneof(part, fc.tuple(part, fc.constantFrom('&&', '||', '&& !'), part).map(([a, operator, b]) => `(${a}) ${operator} (${b})`));
const inputOf = (pod: Partial<PodFacts>): ExpressionInput => ({ ...NO_REQUEST, facts: { ...NO_REQUEST.facts, pod: { ...NO_POD, ...pod } } });
const plenty = () => ({ steps: Infinity });

const number = fc.integer({ min: -3, max: 3 });
const constant = fc.oneof(number.map(String), fc.tuple(number, fc.constantFrom('+', '-', '*'), number).map((parts) => `(${parts.join(' ')})`));
const comparison = fc
  .tuple(fc.constantFrom('pod.cpuMillis', 'pod.priority'), fc.constantFrom('<', '<=', '>', '>=', '==', '!='), constant, fc.boolean())
  .map(([member, operator, value, isTurned]) => (isTurned ? `${value} ${operator} ${member}` : `${member} ${operator} ${value}`));
/** Beyond every constant. */
const RANGE = Array.from({ length: 23 }, (_, index) => index - 11);

const word = fc.constantFrom('a', 'b', 'ab').map((text) => `"${text}"`);
const search = (of: string) =>
  fc.oneof(
    fc.tuple(fc.constantFrom('startsWith', 'endsWith', 'contains'), word).map(([name, text]) => `${of}.${name}(${text})`),
    fc.tuple(fc.constantFrom('==', '!='), word).map(([operator, text]) => `${of} ${operator} ${text}`),
    fc.tuple(word, word).chain((both) => fc.constantFrom(`${of} in [${both.join()}]`, `[${both.join()}].exists(w, ${of}.startsWith(w))`)),
  );
/** Each beginning, middle and end that the words can tell apart. */
const ENDS = ['', 'a', 'b', 'ab'];
const TEXTS = [...ENDS, ...ENDS.flatMap((first) => ['', 'a', 'b', 'ab', 'ba'].flatMap((middle) => ENDS.map((last) => `${first}-${middle}-${last}`)))];
const ofEachImage = joined(search('i')).chain((body) => fc.constantFrom(`pod.images.all(i, ${body})`, `!pod.images.exists(i, ${body})`, `pod.images.exists(i, ${body})`));

/** What cannot be evaluated is refused. */
function meets({ holds }: Triable, input: ExpressionInput): boolean {
  try {
    return holds(input);
  } catch {
    return false;
  }
}

describe.each([
  ['numbers', joined(joined(comparison)), RANGE.flatMap((cpuMillis) => RANGE.map((priority) => ({ cpuMillis, priority })))],
  ['a label', joined(joined(fc.oneof(search('pod.labels["k"]'), fc.constant('"k" in pod.labels')))), [{}, ...TEXTS.map((k) => ({ labels: { k } }))]],
  ['images', joined(ofEachImage), TEXTS.flatMap((first) => [first, ...ENDS, '-'].map((second) => ({ images: [first, second] })))],
])('about %s', (_name, text, pods: Partial<PodFacts>[]) => {
  const expression = text.map((one) => ofFewValues(one, 'requirement')).filter((one) => one !== undefined);
  const inputs = pods.map(inputOf);
  const meeting = (one: Triable) => new Set(inputs.filter((input) => meets(one, input)));

  it('an expression has one answer in its tries exactly if it has one for all pods', async () => {
    await fc.assert(fc.property(expression, (one) => {
      const { size } = meeting(one);
      expect(onlyAnswer(one, ALL, plenty()), one.text).toBe(size === 0 || size === inputs.length ? size > 0 : undefined);
    }));
  });

  it('two exclude each other exactly if each has its pods and they share none', async () => {
    await fc.assert(fc.property(expression, expression, (a, b) => {
      const [ofA, ofB] = [meeting(a), meeting(b)];
      const excluding = ofA.size > 0 && ofB.size > 0 && ofA.isDisjointFrom(ofB);
      expect(excludingEachOther([a, b], plenty())({ classification: 'Public', sourceRegion: 'EU', operationType: 'Store' }), `${a.text}; ${b.text}`).toBe(excluding);
    }));
  });
});

it.each([
  'pod.cpuMillis + 1 > 5', 'pod.cpuMillis > pod.priority', 'pod.memoryBytes < 9007199254740993', 'size(pod.images) > 1', 'pod.images[0] == "a"', '"a" in pod.images', 'pod.serviceAccount < "m"',
  'pod.serviceAccount.lowerAscii() == "a"', '"abc".startsWith(pod.serviceAccount)', '[pod.serviceAccount].all(s, s == "a")', 'pod.labels.all(k, k != "a")', 'pod.labels[data.classification] == "a"',
  '"GDPR" in data.regulations', 'pod.containers.all(c, "ALL" in c.capabilitiesDropped)', 'pod.containers.all(c, pod.images.all(i, i == "a"))', 'pod.images.all(i, i == "a") ? false : true',
])('%s is not tried', (text) => {
  expect(ofFewValues(text, 'requirement')).toBeUndefined();
});

it('reckons no constant that grows with each loop', () => {
  const text = Array.from({ length: 10 }).reduce<string>((body) => `[${Array(10).fill('n').join('*')}].all(n, ${body})`, 'pod.cpuMillis < n');
  expect(compileExpression(`[9].all(n, ${text})`).ok).toBe(true);
  expect(ofFewValues(`[9].all(n, ${text})`, 'requirement')).toBeUndefined();
});

const twenty = (item: (index: number) => string) => `[${Array.from({ length: 20 }, (_, index) => item(index)).join()}]`;
it.each([
  ['that are never evaluated', `pod.cpuMillis > 0 && [].all(z, ${[...'abcde'].reduce((body) => `${twenty(() => 'n')}.all(n, ${body})`, 'pod.cpuMillis != n').replace(twenty(() => 'n'), twenty(String))})`],
  ['of a text', `${twenty((i) => `"${i}"`)}.all(a, ${twenty((i) => `a + "-${i}"`)}.all(b, ${twenty((i) => `b + "-${i}"`)}.all(c, !namespaceObject.name.contains(c))))`],
])('makes no thousands of constants %s', (_name, text) => {
  expect(compileExpression(text).ok).toBe(true);
  expect(ofFewValues(text, 'requirement')).toBeUndefined();
});

it('gives up on more parts of a text than there is time for', () => {
  const parts = Array.from({ length: 60 }, (_, index) => `"p${index}."`);
  const budget = wholeBudget();
  expect(onlyAnswer(ofFewValues(`[${parts.join()}].all(p, pod.serviceAccount.contains(p))`, 'requirement')!, ALL, budget)).toBeUndefined();
  expect(budget.steps).toBeLessThan(0);
});
