// Which of others' NetworkPolicies add to a pod's flows, and when that has to be looked at again.
import { expect, it } from 'vitest';
import { LABELS } from '../../api/labels.js';
import type { Change } from '../../kube/informer.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { NetworkPolicy } from './networkPolicies.js';
import { changesOpeners, openersNow, UNSEEN } from './openedFlows.js';

const policy = (name: string, spec: object): NetworkPolicy => ({ metadata: { name, namespace: 'payments' }, spec: { podSelector: {}, ...spec } });
const [all, names, inward] = [policy('all', { egress: [{}] }), policy('names', { egress: [{ ports: [{ port: 53 }] }] }), policy('inward', { ingress: [{}] })];
const flows = policy('enc-flows-internal-eu', { egress: names.spec['egress'] });
const others = [policy('db', { podSelector: { matchLabels: { app: 'shop' } }, egress: [{ ports: [{ port: 5432 }] }] }), all, names, inward];
const networkPolicies = { get: (key: string) => (key === 'payments/enc-flows-internal-eu' ? flows : undefined), whyUnread: () => undefined };
const othersNetworkPolicies = { byIndex: () => others, whyUnread: () => undefined };
const pod = (labels = {}, phase = 'Running') =>
  ({ metadata: { namespace: 'payments', labels: { [LABELS.dataClassification]: 'Internal', [LABELS.dataRegion]: 'EU', ...labels } }, status: { phase } }) as unknown as Pod;

it.each<[string, object, string, string[]]>([
  ['that two select', { app: 'shop' }, 'Running', ['all', 'db']],
  ['that one selects', { app: 'cart' }, 'Running', ['all']],
  ['whose flows are not limited', { [LABELS.dataClassification]: 'Public' }, 'Running', []],
  ['that has ended', {}, 'Succeeded', []],
])('a pod %s', (_name, labels, phase, expected) => {
  expect(openersNow({ networkPolicies, othersNetworkPolicies })(pod(labels, phase))).toEqual(expected);
});

it('says so where some are not seen, also if the operator’s own is among these', () => {
  const whyUnread = () => 'too large';
  expect(openersNow({ networkPolicies, othersNetworkPolicies: { byIndex: () => [], whyUnread } })(pod())).toEqual([UNSEEN]);
  expect(openersNow({ networkPolicies: { get: () => undefined, whyUnread }, othersNetworkPolicies })(pod())).toEqual([UNSEEN, 'all']);
});

it.each<[string, Change<NetworkPolicy>, boolean]>([
  ['one that lets out comes', { type: 'added', object: all }, true],
  ['it goes', { type: 'deleted', object: all }, true],
  ['it loses its rules', { type: 'updated', old: all, object: inward }, true],
  ['it gets a label', { type: 'updated', old: all, object: { ...all, metadata: { ...all.metadata, labels: { a: 'b' } } } }, false],
  ['one that lets in comes', { type: 'added', object: inward }, false],
  ['the operator closes all flows', { type: 'added', object: flows }, true],
])('whether reports are due when %s', (_name, change, expected) => {
  expect(changesOpeners(change)).toBe(expected);
});
