// Which of others' NetworkPolicies undo a cut.
import { expect, it } from 'vitest';
import type { Pod } from '../../kube/kubeObject.js';
import { cutPolicy, MANAGED, type NetworkPolicy, wantedPolicies } from './networkPolicies.js';
import { cuts, openedBy } from './openedBy.js';

const pod = { metadata: { name: 'a', namespace: 'payments', uid: 'a', labels: { app: 'shop' } }, spec: {} } as Pod;

it.each<[string, object, boolean]>([
  ['lets everybody in', { podSelector: {}, ingress: [{}] }, true],
  ['lets it out', { podSelector: { matchLabels: { app: 'shop' } }, egress: [{ to: [{ podSelector: {} }] }] }, true],
  ['is another pod’s', { podSelector: { matchLabels: { app: 'cart' } }, ingress: [{}], egress: [{}] }, false],
  ['lets out only what is not cut off', { podSelector: { matchExpressions: [{ key: 'runtime.enc.metanode.io/cut', operator: 'DoesNotExist' }] }, egress: [{}] }, false],
  ['allows nothing', { podSelector: {}, policyTypes: ['Ingress', 'Egress'], ingress: [], egress: [] }, false],
  ['has rules for the way out, and is about the way in alone', { podSelector: {}, policyTypes: ['Ingress'], egress: [{}] }, false],
  ['has rules for the way in, and is about the way out alone', { podSelector: {}, policyTypes: ['Egress'], ingress: [{}] }, false],
  ['has rules for both, and is about one', { podSelector: {}, policyTypes: ['Egress'], ingress: [{}], egress: [{}] }, true],
  ['lets it ask for names', { podSelector: {}, egress: [{ ports: [{ port: 53, protocol: 'UDP' }, { port: 53, protocol: 'TCP' }] }] }, false],
  ['lets it out by all ports from that on', { podSelector: {}, egress: [{ ports: [{ port: 53, endPort: 65_535, protocol: 'TCP' }] }] }, true],
  ['lets it do more than that', { podSelector: {}, egress: [{ ports: [{ port: 53 }, { port: 443 }] }] }, true],
])('one that %s', (_name, spec, opens) => {
  expect(openedBy(pod, [{ metadata: { name: 'theirs' }, spec } as NetworkPolicy])).toBe(opens ? 'theirs' : undefined);
});

it('may let it ask for names where the cluster answers at another port, as on OpenShift', () => {
  const theirs = { metadata: { name: 'theirs' }, spec: { podSelector: {}, egress: [{ ports: [53, 5353].map((port) => ({ port, protocol: 'UDP' })) }] } } as NetworkPolicy;
  expect(openedBy(pod, [theirs])).toBe('theirs');
  expect(openedBy(pod, [theirs], { namespace: {}, cidrs: [], ports: [5353] })).toBeUndefined();
});

it('may pass for one of the operator’s, which themselves open nothing that is cut', () => {
  const flow = { light: 'Green', open: true, ports: null, why: '' } as const;
  const ours = [cutPolicy('payments'), ...wantedPolicies('payments', [{ classification: 'Restricted', sourceRegion: 'EU', answers: [{ flows: [flow, flow, flow], anywhere: false, ends: [], tell: [] }] }], true)];
  const its = { ...pod, metadata: { ...pod.metadata, labels: { 'enc.metanode.io/data-classification': 'Restricted', 'enc.metanode.io/data-region': 'EU' } } };
  expect(openedBy(its, ours)).toBeUndefined();
  const theirs: NetworkPolicy = { metadata: { name: 'enc-flows-public-us', labels: MANAGED }, spec: { podSelector: {}, egress: [{}] } };
  expect(openedBy(its, [...ours, theirs])).toBe('enc-flows-public-us');
});

it.each<[string, object, boolean]>([
  ['nothing', {}, true],
  ['a rule for names', { egress: [{ ports: [{ port: 53 }] }] }, true],
  ['any other rule', { ingress: [{}] }, false],
  ['another selector', { podSelector: { matchLabels: { no: 'body' } } }, false],
  ['one direction', { policyTypes: ['Ingress'] }, false],
])('whether the cut still cuts with %s', (_, changed, expected) => {
  const cut = cutPolicy('payments');
  expect(cuts({ ...cut, spec: { ...cut.spec, ...changed } })).toBe(expected);
});
