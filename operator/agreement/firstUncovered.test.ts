import { expect, it } from 'vitest';
import { anAgreement } from '../../policy/testing/builders.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { firstUncovered } from './firstUncovered.js';

const year = (of: number) => `${of}-01-01T00:00:00Z`;
const between = (from: number, until: number) => ({ validFrom: year(from), validUntil: year(until) });
const agreements = [
  anAgreement('after-a-gap', between(2029, 2040)),
  anAgreement('ended', between(2020, 2040), 'Terminated'),
  anAgreement('a-successor', between(2028, 2035)),
  anAgreement('first', between(2020, 2028)),
  anAgreement('unused', between(2020, 2027)),
];

it.each<[string, string[][], number | undefined]>([
  ['no pod names an agreement', [[]], undefined],
  ['the one that a pod names ends', [[], ['first']], 2028],
  ['its successor follows it', [['first', 'a-successor']], 2035],
  ['another pod does not name the successor', [['first', 'a-successor'], ['first']], 2028],
  ['the successor begins too late', [['first', 'after-a-gap']], 2028],
  ['the successor has ended', [['first', 'ended']], 2028],
  ['a pod is without any already', [['ended']], undefined],
])('%s', (_name, named, end) => {
  const pods = named.map((names) => ({ data: { agreements: names } }) as unknown as AdmissionFacts);
  expect(firstUncovered({ agreements }, pods, Date.parse(year(2026)))).toBe(end && Date.parse(year(end)));
});
