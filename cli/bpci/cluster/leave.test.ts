import { expect, it } from 'vitest';
import type { KubeApi } from '../../../kube/kubeApi.js';
import { KubeError } from '../../../kube/kubeError.js';
import { leave } from './leave.js';

it('takes away what would block others, once those who would make it again may not', async () => {
  const asked: string[] = [];
  const lists: Record<string, { metadata: object }[]> = {
    '/apis/networking.k8s.io/v1/networkpolicies app.kubernetes.io/managed-by=enc-operator': [{ metadata: { name: 'enc-flows-restricted-eu', namespace: 'payments' } }],
    '/apis/batch/v1/namespaces/enc-system/jobs app.kubernetes.io/instance=mainnet,app.kubernetes.io/component=genesis': [{ metadata: { name: 'mainnet-genesis-1', namespace: 'enc-system' } }],
    '/apis/enc.metanode.io/v1alpha1/workloads ': [
      { metadata: { name: 'held', namespace: 'payments', finalizers: ['enc.metanode.io/mainnet', 'other'] } },
      { metadata: { name: 'free', namespace: 'payments' } },
    ],
  };
  const api = {
    get: (path: string, { labelSelector = '' }: { labelSelector?: string } = {}) => Promise.resolve({ items: lists[`${path} ${labelSelector}`] ?? [] }),
    delete: (path: string) => {
      asked.push(`delete ${path}`);
      return Promise.reject(new KubeError('NotFound', 404, 'it is gone already'));
    },
    patch: (path: string, _type: string, body: object) => Promise.resolve(void asked.push(`patch ${path} ${JSON.stringify(body)}`)),
  } as unknown as KubeApi;
  const said: string[] = [];
  await leave(api, { bindings: ['mainnet-operator'], release: { namespace: 'enc-system', name: 'mainnet' } }, (line) => said.push(line));
  expect(asked[0]).toBe('delete /apis/rbac.authorization.k8s.io/v1/clusterrolebindings/mainnet-operator');
  expect(asked.slice(-3)).toEqual([
    'delete /apis/networking.k8s.io/v1/namespaces/payments/networkpolicies/enc-flows-restricted-eu',
    'patch /apis/enc.metanode.io/v1alpha1/namespaces/payments/workloads/held {"metadata":{"finalizers":["other"]}}',
    'delete /apis/batch/v1/namespaces/enc-system/jobs/mainnet-genesis-1',
  ]);
  expect(said).toEqual(['admission goes on without the webhooks', '1 NetworkPolicies of traffic rules are gone', '1 workloads can be deleted without the operator']);
});

const made = (manager: string) => ({ manager, fieldsV1: { 'f:spec': { 'f:template': {} } } });
it.each<[string, object[] | undefined, boolean]>([
  ['kubectl apply made', [made('kubectl-client-side-apply')], false],
  ['kubectl apply --server-side made', [made('kubectl')], false],
  ['a Kustomization of Flux made', [made('kustomize-controller')], false],
  ['is gone', undefined, false],
  ['Helm made, and somebody labelled', [made('helm'), { manager: 'kubectl-label', fieldsV1: { 'f:metadata': {} } }], true],
  ['a HelmRelease of Flux made', [made('helm-controller')], true],
  ['Argo CD made', [made('argocd-controller')], true],
])('knows whether a Job that %s is an uninstallation', async (_, managedFields, removes) => {
  let removed = false;
  const api = {
    get: (_path: string, { fieldSelector }: { fieldSelector?: string } = {}) => Promise.resolve({ items: managedFields && fieldSelector === 'metadata.name=mainnet-leave' ? [{ metadata: { managedFields } }] : [] }),
    delete: () => Promise.resolve((removed = true)),
  } as unknown as KubeApi;
  const said: string[] = [];
  await leave(api, { bindings: ['mainnet-operator'], job: { namespace: 'enc-system', name: 'mainnet-leave' } }, (line) => said.push(line));
  expect([removed, said.join().includes('--no-hooks')]).toEqual([removes, !removes]);
});
