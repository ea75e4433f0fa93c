// What is told of selectors from their text is what trying all labels would tell.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { LabelSelector } from '../api/index.js';
import { disjointSelectors, impossibleSelector, selectsWithin } from './contradictions.js';
import { selects } from './labelSelector.js';

const [key, value] = [fc.constantFrom('a', 'b'), fc.constantFrom('1', '2', '3')];
const requirement = fc.record({ key, operator: fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist'), values: fc.array(value, { maxLength: 3 }) });
const selector = fc.record({ matchLabels: fc.dictionary(key, value, { maxKeys: 1 }), matchExpressions: fc.array(requirement, { maxLength: 3 }) }) as fc.Arbitrary<LabelSelector>;
const possible = (name: string): Record<string, string>[] => [{}, ...['1', '2', '3', 'other'].map((one) => ({ [name]: one }))];
const ALL = possible('a').flatMap((a) => possible('b').map((b) => ({ ...a, ...b })));

it('a selector is impossible, two are disjoint, or one lies within another, exactly when all labels tell so', async () => {
  await fc.assert(fc.property(selector, selector, (one, other) => {
    expect(impossibleSelector('s', one).length > 0).toBe(!ALL.some((labels) => selects(one, labels)));
    expect(disjointSelectors(one, other)).toBe(!ALL.some((labels) => selects(one, labels) && selects(other, labels)));
    if (ALL.some((labels) => selects(one, labels))) expect(selectsWithin(one, other)).toBe(ALL.every((labels) => !selects(one, labels) || selects(other, labels)));
  }), { numRuns: 3_000 });
});
