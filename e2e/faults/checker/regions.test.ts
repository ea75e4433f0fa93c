import { expect, it } from 'vitest';
import { RequiredRegions } from './regions.js';

type Step = [type: string, payload: object, receipt?: object];
const policy = (spec: object = {}, match: object = { sourceRegions: ['EU'] }): Step =>
  ['policy.put', { name: 'home', spec: { classifications: ['Restricted'], rules: [{ name: 'eu', match, requirement: { regions: ['EU'] } }], ...spec } }];
const node: Step = ['node.commit', { name: 'far', region: 'US' }];
const verdict = (outcome: string, pinnedRegions: string[] | null, classification = 'Restricted', policyHeight = 1): Step =>
  ['admission.verdict', { facts: { cluster: 'c', object: { uid: 'u' }, data: { classification, sourceRegion: 'EU', destinationRegions: [] }, pod: { pinnedRegions } }, verdict: { policyHeight } }, { outcome }];
const placed: Step = ['placement.request', { podUid: 'u' }, { outcome: 'applied', details: { node: 'far' } }];

it.each<[string, Step[], string[]]>([
  ['a pod admitted for another region', [policy(), verdict('allowed', ['US'])], ['height 2: the verdict on u lets Restricted data go to US, against home/eu']],
  ['one placed there', [policy(), node, verdict('allowed', null), placed], ['height 4: the placement on far lets Restricted data go to US, against home/eu']],
  ['nothing in a refusal', [policy(), verdict('refused', ['US'])], []],
  ['nothing in data of another class', [policy(), node, verdict('allowed', ['US'], 'Public'), placed], []],
  ['nothing in a verdict from before the policy', [policy(), verdict('allowed', ['US'], 'Restricted', 0)], []],
  ['nothing once the policy is gone', [policy(), node, verdict('allowed', null), ['policy.remove', { name: 'home' }], placed], []],
  ['nothing by a policy that only audits', [policy({ violationAction: 'audit' }), verdict('allowed', ['US'])], []],
  ['nothing by a rule that selects pods', [policy({}, { podSelector: { matchLabels: { a: 'b' } } }), verdict('allowed', ['US'])], []],
])('finds %s', (_what, steps, found) => {
  const regions = new RequiredRegions();
  for (const [at, [type, payload, receipt]] of steps.entries()) regions.take(at + 1, [JSON.stringify({ body: { type, payload } })], [{ outcome: 'applied', ...receipt }]);
  expect(regions.contradictions).toEqual(found);
});
