import { expect, it } from 'vitest';
import { RUNTIME_LABELS } from '../../api/labels.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { movedFrom } from './movedFrom.js';

const moved = { metadata: { namespace: 'payments', labels: { [RUNTIME_LABELS.moving]: 'rs' }, ownerReferences: [{ name: 'shop-1', uid: 'rs' }] } } as unknown as Pod;
const replicaSet = (replicas: number, conditions: object[] = []) => ({ metadata: { uid: 'rs', namespace: 'payments', ownerReferences: [{ kind: 'Deployment', name: 'shop', uid: 'd', controller: true }] }, spec: { replicas }, status: { conditions } });
const deployment = (available: string, spec: object = {}, metadata: object = {}) => ({ metadata: { uid: 'd', ...metadata }, spec: { replicas: 1, ...spec }, status: { conditions: [{ type: 'Available', status: available }] } });
const failure = (message: string) => [{ type: 'ReplicaFailure', status: 'True', message }];

function apiWith(objects: Record<string, object | undefined>) {
  const get = (path: string) => Promise.resolve(objects[path.split('/').at(-1)!] ?? Promise.reject(new KubeError('NotFound', 404, 'there is none')));
  return { get } as Pick<KubeApi, 'get'>;
}

it.each([
  ['is gone', undefined, { wanted: 0 }],
  ['is another by now', { ...replicaSet(3), metadata: { uid: 'other' } }, { wanted: 0 }],
  ['is held up by a quota', replicaSet(3, failure('pods "a" is forbidden: exceeded quota: pods')), { wanted: 3, isOverQuota: true }],
  ['is held up by something else', replicaSet(3, failure('admission webhook denied the request')), { wanted: 3, isOverQuota: false }],
])('a ReplicaSet that %s', async (_, set, told) => expect(await movedFrom(apiWith({ 'shop-1': set }), moved)).toEqual(told));

it.each([
  ['has too few pods that serve', deployment('False'), true],
  ['has enough', deployment('True'), false],
  ['wants none', deployment('False', { replicas: 0 }), false],
  ['wants no old pod beside a new one', deployment('False', { strategy: { type: 'Recreate' } }), false],
  ['is being deleted', deployment('False', {}, { deletionTimestamp: 'now' }), false],
  ['is another by now', deployment('False', {}, { uid: 'other' }), false],
  ['is gone', undefined, false],
])('whether the pod of an empty ReplicaSet is missed, whose Deployment %s', async (_, shop, isMissed) => {
  expect(await movedFrom(apiWith({ 'shop-1': replicaSet(0), shop }), moved)).toEqual({ wanted: 0, isMissed });
});

const ofRollout = (hash: string, name = 'shop') => ({ ...replicaSet(3), metadata: { uid: 'rs', labels: { 'rollouts-pod-template-hash': hash }, ownerReferences: [{ apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', name, controller: true }] } });

it.each([
  ['shop', 'Forbidden', 'shop'],
  ['shop', 'Http404', undefined],
  ['..', 'BadRequest', undefined],
])('what a ReplicaSet wants is known though its Rollout %s is answered with %s', async (name, code, replacedIn) => {
  const get = (path: string) => (path.endsWith('/shop-1') ? Promise.resolve(ofRollout('between', name)) : Promise.reject(new KubeError(code, 400, 'no')));
  expect(await movedFrom({ get } as Pick<KubeApi, 'get'>, moved)).toEqual({ wanted: 3, isOverQuota: false, replacedIn });
});

it.each([
  ['stable', undefined],
  ['newest', undefined],
  ['between', 'shop'],
])('whether Argo is replacing the ReplicaSet of the version %s', async (hash, replacedIn) => {
  const api = apiWith({ 'shop-1': ofRollout(hash), shop: { status: { stableRS: 'stable', currentPodHash: 'newest' } } });
  expect(await movedFrom(api, moved)).toEqual({ wanted: 3, isOverQuota: false, replacedIn });
});

it('nobody is known to come in place of an orphan, and nothing is asked of a pod that is not moved', async () => {
  const without = (fields: object) => movedFrom({} as KubeApi, { ...moved, metadata: { ...moved.metadata, ...fields } });
  expect([await without({ ownerReferences: [] }), await without({ labels: {} })]).toEqual([{ isOrphan: true }, {}]);
});
