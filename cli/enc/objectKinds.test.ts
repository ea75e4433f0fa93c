import { describe, expect, it } from 'vitest';
import { isObject, parseObjectName } from './objectKinds.js';

describe('parseObjectName', () => {
  it.each([
    ['pod/a-1', { kind: 'Pod', namespace: 'shop', name: 'a-1' }],
    ['Workloads/eu', { kind: 'Workload', namespace: 'shop', name: 'eu' }],
    ['bisopolicy/x.y', { kind: 'BisoPolicy', name: 'x.y' }],
    ['workload.enc.metanode.io/eu', { kind: 'Workload', namespace: 'shop', name: 'eu' }],
    ['networkpolicy.networking.k8s.io/a', { kind: 'NetworkPolicy', namespace: 'shop', name: 'a' }],
    ['tr/z', { kind: 'TrafficRule', name: 'z' }],
    ['svc/api', { kind: 'Service', namespace: 'shop', name: 'api' }],
    ['pv/data', { kind: 'PersistentVolume', name: 'data' }],
    ['netpol/enc-cut', { kind: 'NetworkPolicy', namespace: 'shop', name: 'enc-cut' }],
    ['validatingwebhookconfiguration/enc-mainnet', { kind: 'ValidatingWebhookConfiguration', name: 'enc-mainnet' }],
    ['mutatingwebhookconfiguration/enc-mainnet', { kind: 'MutatingWebhookConfiguration', name: 'enc-mainnet' }],
  ])('reads %s', (text, expected) => expect(parseObjectName(text, 'shop')).toEqual(expected));

  it.each(['', 'shop'])('takes a flow to be in the namespace "%s" that is given', (namespace) => {
    expect(parseObjectName('flow/f', namespace)).toEqual({ kind: 'Flow', name: 'f', namespace: namespace || undefined });
    expect(['Flow', 'Pod', 'Node'].map((kind) => isObject({ kind, namespace, name: 'f' }))).toEqual([true, namespace !== '', namespace === '']);
  });

  it.each([
    ['cart', /"cart" is no kind; write KIND\/NAME with one of pod/],
    ['deployment/x', /"deployment" is no kind/],
    ['workload.kueue.x-k8s.io/x', /is no kind/],
    ['pod/', /"" is no object name/],
    ['pod/A', /"A" is no object name/],
    ['pod/a/b', /"a\/b" is no object name/],
  ])('refuses %s', (text, message) => expect(() => parseObjectName(text, 'shop')).toThrow(message));
});
