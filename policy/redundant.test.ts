import { expect, it } from 'vitest';
import type { BisoRule } from '../api/index.js';
import { redundantPolicy } from './redundant.js';
import { anException, aPolicy, aPolicySet, aRule } from './testing/builders.js';

type Requirement = BisoRule['requirement'];
const policyOf = (name: string, requirements: Requirement[], match = {}, more = {}) =>
  aPolicy(name, { violationAction: 'reject_workload', rules: requirements.map((requirement, index) => aRule({ name: `r${index}`, match, requirement })), ...more });
const said = (mine: ReturnType<typeof policyOf>, ...policies: ReturnType<typeof policyOf>[]) => redundantPolicy(aPolicySet({ policies }), mine);
const [small, large] = [{ expression: 'pod.cpuMillis <= 4000' }, { expression: 'pod.cpuMillis <= 8000' }];

it('tells whoever raises a limit by a second policy that the first still holds', () => {
  expect(said(policyOf('more', [large], { namespaceSelector: { matchLabels: { name: 'lab' } } }), policyOf('limits', [small]))).toEqual([
    'refuses no pod that others allow, and policies add up: rule r0 allows pod.cpuMillis 4001, which BisoPolicy limits/r0 still refuses; change that, or make a PolicyException',
  ]);
});

it.each<[Requirement, Requirement, string?]>([
  [{ regions: ['EU', 'US'] }, { regions: ['EU'] }, 'allows the region US, which'],
  [{ regions: ['EU'] }, { regions: ['EU', 'US'] }],
  [{ regions: ['EU'] }, small],
  [{ expression: 'pod.images.all(i, i.startsWith("bank/") || i.startsWith("quay.io/"))' }, { expression: 'pod.images.all(i, i.startsWith("bank/"))' }, 'allows pod.images[] "quay.io/…", which'],
  [{ expression: '!("nfs" in pod.volumeTypes)' }, { expression: 'size(pod.volumeTypes) == 0' }, 'allows pod.volumeTypes[] ["…"], which'],
  [{ expression: '!has(pod.labels.tier) || pod.labels.tier == "a"' }, { expression: 'pod.labels.tier == "a"' }, 'allows no pod.labels.tier, which'],
  [{ expression: 'pod.cpuMillis < 4001' }, small, 'rule r0 overlaps BisoPolicy theirs/r0, e.g. for Process of Public data US → US'],
  [{ expression: 'size(agreements) > 0' }, { expression: 'size(agreements) > 0' }, 'overlaps'],
  [large, { expression: 'pod.cpuMillis <= 4000 && pod.memoryBytes <= 100' }, 'allows pod.cpuMillis 4001, which'],
  [small, { expression: 'pod.cpuMillis <= 4000 && pod.memoryBytes <= 100' }, 'allows pod.cpuMillis 3999, pod.memoryBytes 101, which'],
  [large, { expression: 'pod.cpuMillis > 0 && pod.cpuMillis <= 4000' }, 'allows pod.cpuMillis 0, which'],
  [{ expression: 'node.region != "US"' }, { expression: 'node.region in ["EU", "APAC"]' }, 'overlaps'],
  [{ expression: 'pod.cpuMillis <= 4000 || request.operation == "FLOW"' }, small, 'overlaps'],
  [{ regions: ['EU', 'US'], expression: 'node.region != "US"' }, { regions: ['EU'], expression: 'node.region != "US"' }, 'overlaps'],
  [{ expression: '!("US" in data.destinationRegions)' }, { expression: 'data.destinationRegions.all(r, r == "EU")' }, 'allows data.destinationRegions[] ["APAC"], which'],
  [{ expression: 'pod.containers.all(c, c.kind != "ephemeral")' }, { expression: 'pod.containers.all(c, c.kind in ["container", "init", "sidecar"])' }, 'overlaps'],
  [{ expression: 'pod.containers.all(c, c.hostPorts.all(p, p < 100))' }, { expression: 'pod.containers.all(c, c.hostPorts.all(p, p >= 0 && p < 100))' }, 'overlaps'],
  [{ regions: ['EU', 'US'], expression: 'node.operator == "a"' }, { regions: ['EU'], expression: 'node.operator == "a"' }, 'allows the region US, which'],
  [small, { expression: 'pod.cpuMillis >= 0 && pod.cpuMillis <= 4000' }, 'overlaps'],
  [large, { expression: 'pod.cpuMillis <= 4000 && node.zone == "a"' }],
  [{ expression: 'data.operationType != "Transfer"' }, { expression: 'data.operationType != "Transfer" && !pod.privileged' }],
  [small, large],
  [{ expression: 'pod.cpuMillis >= 100' }, small],
  [{ ...large, agreementInForce: true }, small],
  [{ expression: 'pod.cpuMillis * 2 <= 16000' }, small],
])('%j beside %j', (mine, theirs, told) => {
  expect(said(policyOf('mine', [mine]), policyOf('theirs', [theirs]))).toEqual(told ? [expect.stringContaining(told)] : []);
});

it.each<[string, object, object, object?]>([
  ['more classes', {}, { classifications: ['Restricted'] }],
  ['more pods', {}, { podSelector: { matchLabels: { app: 'a' } } }],
  ['flows, which have no node', {}, { nodeSelector: {} }],
  ['data that goes nowhere', {}, { destinationRegions: ['EU', 'US', 'APAC'] }],
  ['data under no regulation', { regulations: [] }, { regulations: ['GDPR'] }],
  ['pods that run', {}, {}, { violationAction: 'migrate_workload' }],
  ['nothing but an audit', {}, {}, { violationAction: 'audit' }],
])('says nothing of a policy that is about %s', (_name, mine, theirs, more) => {
  expect(said(policyOf('mine', [large], mine, more), policyOf('theirs', [small], theirs))).toEqual([]);
});

it('gives no example that its rule does not match', () => {
  const theirs = policyOf('theirs', [{ expression: 'pod.cpuMillis <= 8000 && size(data.regulations) > 0' }]);
  expect(said(policyOf('mine', [large], { regulations: ['GDPR'] }), theirs)).toEqual([expect.stringContaining('overlaps')]);
});

it('needs another policy for each rule, and not its own former text or an audit', () => {
  const mine = policyOf('mine', [large, { regions: ['EU'] }]);
  expect(said(mine, policyOf('limits', [small]))).toEqual([]);
  expect(said(mine, policyOf('limits', [small]), policyOf('mine', [{ regions: ['EU'] }]), policyOf('audit', [{ regions: ['EU'] }], {}, { violationAction: 'audit' }))).toEqual([]);
  expect(said(mine, policyOf('limits', [small]), policyOf('eu', [{ regions: ['EU'] }]))).toEqual([expect.stringContaining('BisoPolicy limits/r0 still refuses')]);
});

it('says nothing of a limit for the pods that an exception lets past the stricter one', () => {
  const exceptions = [anException('big', { targets: [{ kind: 'BisoPolicy', name: 'limits', rules: ['r0'] }] })];
  expect(redundantPolicy(aPolicySet({ policies: [policyOf('limits', [small])], exceptions }), policyOf('more', [large]))).toEqual([]);
});
