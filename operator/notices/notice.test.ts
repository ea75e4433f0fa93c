// One notice stands for all replicas of a workload, and says what a recipient needs to look it up.
import { describe, expect, it } from 'vitest';
import type { Pod } from '../../kube/kubeObject.js';
import { cloudEventOf, noticeOf, senderOf, type Sender } from './notice.js';

const pod = (name: string, labels: Record<string, string> = {}, owner?: { kind: string; name: string }) =>
  ({ metadata: { name, namespace: 'payments', uid: `uid-of-${name}`, labels, ownerReferences: owner ? [{ ...owner, controller: true }] : undefined } }) as unknown as Pod;

it.each<[string, Pod, string]>([
  ['a Workload', pod('shop-5d4-x', { 'enc.metanode.io/workload': 'shop', 'pod-template-hash': '5d4' }, { kind: 'ReplicaSet', name: 'shop-5d4' }), 'Workload/shop'],
  ['a Deployment, whichever its ReplicaSet', pod('shop-5d4-x', { 'pod-template-hash': '5d4' }, { kind: 'ReplicaSet', name: 'shop-5d4' }), 'Deployment/shop'],
  ['an Argo Rollout', pod('shop-5d4-x', { 'rollouts-pod-template-hash': '5d4' }, { kind: 'ReplicaSet', name: 'shop-5d4' }), 'Rollout/shop'],
  ['a StatefulSet', pod('db-0', {}, { kind: 'StatefulSet', name: 'db' }), 'StatefulSet/db'],
  ['a pod of its own', pod('tool'), 'Pod/tool'],
])('the sender is %s', (_name, given, expected) => {
  const { kind, name, podUid } = senderOf(given, 1);
  expect([`${kind}/${name}`, podUid]).toEqual([expected, given.metadata.uid]);
});

describe('a notice', () => {
  const sender: Sender = { namespace: 'payments', kind: 'Workload', name: 'shop', podUid: 'a', admitted: 1 };
  const about = { to: 'https://dpo.example/', rule: 'eu-to-us', sender, classification: 'Internal', sourceRegion: 'EU', destinationRegion: 'US' };

  it('is the same for another replica, and another one for another flow', () => {
    const { key } = noticeOf(about);
    expect(noticeOf({ ...about, sender: { ...sender, podUid: 'b', admitted: 2 } }).key).toBe(key);
    expect(noticeOf({ ...about, destinationRegion: 'APAC' }).key).not.toBe(key);
    expect(noticeOf({ ...about, rule: 'another' }).key).not.toBe(key);
  });

  it('is a CloudEvent', () => {
    const notice = noticeOf(about);
    expect(cloudEventOf(notice, { chainId: 'bpci-mainnet', cluster: 'eu-cluster', receiptId: 'ab', time: 0 })).toEqual({
      specversion: '1.0',
      id: `${notice.key}.a`,
      source: '//enc.metanode.io/bpci-mainnet/eu-cluster',
      type: 'io.metanode.enc.flow.permitted',
      subject: 'payments/Workload/shop',
      time: '1970-01-01T00:00:00.000Z',
      datacontenttype: 'application/json',
      data: { rule: 'eu-to-us', workload: { namespace: 'payments', kind: 'Workload', name: 'shop' }, classification: 'Internal', sourceRegion: 'EU', destinationRegion: 'US', receiptId: 'ab' },
    });
  });
});
