// What is remembered of pods that are alike is bounded by their size, and for all policy sets together.
import { expect, it } from 'vitest';
import { aNode, aPolicySet, euOnly, someFacts } from '../testing/builders.js';
import { refusals } from './refusals.js';

it('forgets what an old set said when large pods have been asked about under another', () => {
  const [old, next] = [aPolicySet({ policies: [euOnly] }), aPolicySet()];
  const answer = () => refusals(old, someFacts())(aNode('us-1', { region: 'US' }));
  const first = answer();
  expect([first?.by, answer() === first]).toEqual([expect.stringContaining(euOnly.name), true]);
  for (let time = 0; time < 20; time++) refusals(next, someFacts({ time, pod: { labels: { long: 'x'.repeat(250_000) } } }));
  expect(answer()).toEqual(first);
  expect(answer()).not.toBe(first);
});
