// What the values beside the thresholds show, held against all values.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ALL, excludingEachOther, ofFewValues, onlyAnswer } from './expressionTrials.js';
import { NO_POD } from './expressionVariables.js';
import { NO_REQUEST } from './validatePolicy.js';

const number = fc.integer({ min: -3, max: 3 });
const constant = fc.oneof(number.map(String), fc.tuple(number, fc.constantFrom('+', '-', '*'), number).map((parts) => `(${parts.join(' ')})`));
const comparison = fc
  .tuple(fc.constantFrom('pod.cpuMillis', 'pod.priority'), fc.constantFrom('<', '<=', '>', '>=', '==', '!='), constant, fc.boolean())
  .map(([member, operator, value, isTurned]) => (isTurned ? `${value} ${operator} ${member}` : `${member} ${operator} ${value}`));
const joined = (part: fc.Arbitrary<string>) => fc.oneof(part, fc.tuple(part, fc.constantFrom('&&', '||', '&& !'), part).map(([a, operator, b]) => `(${a}) ${operator} (${b})`));
const expression = joined(joined(comparison)).map((text) => ofFewValues(text, 'requirement')!);

/** Beyond every constant. */
const RANGE = Array.from({ length: 23 }, (_, index) => index - 11);
const PODS = RANGE.flatMap((cpuMillis) => RANGE.map((priority) => ({ ...NO_REQUEST, facts: { ...NO_REQUEST.facts, pod: { ...NO_POD, cpuMillis, priority } } })));
const plenty = () => ({ steps: Infinity });

it('an expression has one answer at its thresholds exactly if it has one for all pods', async () => {
  await fc.assert(fc.property(expression, (one) => {
    const all = new Set(PODS.map(one.holds));
    expect(onlyAnswer(one, ALL, plenty()), one.text).toBe(all.size === 1 ? [...all][0] : undefined);
  }));
});

it('two exclude each other exactly if each has its pods and they share none', async () => {
  await fc.assert(fc.property(expression, expression, (a, b) => {
    const excluding = PODS.some(a.holds) && PODS.some(b.holds) && !PODS.some((pod) => a.holds(pod) && b.holds(pod));
    expect(excludingEachOther([a, b], plenty())({ classification: 'Public', sourceRegion: 'EU', operationType: 'Store' }), `${a.text}; ${b.text}`).toBe(excluding);
  }));
});

it.each(['pod.cpuMillis + 1 > 5', 'pod.cpuMillis > 5 && pod.cpuMillis in [7]', 'pod.cpuMillis > pod.priority', 'pod.memoryBytes < 9007199254740993', 'size(pod.images) > 1'])('%s is not tried', (text) => {
  expect(ofFewValues(text, 'requirement')).toBeUndefined();
});
