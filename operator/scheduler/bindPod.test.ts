// A decision is about one pod and one node: no other pod of that name is bound by it, and no other node passes for it.
import { expect, it, vi } from 'vitest';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { bindPod } from './bindPod.js';

const pod = { metadata: { name: 'p', namespace: 'free', uid: 'u' }, spec: {} } as Pod;

it('names the pod by its uid', async () => {
  const create = vi.fn(async (_path: string, _binding: object) => ({}));
  await bindPod({ create } as unknown as KubeApi, pod, 'eu-1', 'EU');
  expect(create.mock.calls).toMatchObject([['/api/v1/namespaces/free/pods/p/binding', { metadata: { uid: 'u' }, target: { name: 'eu-1' } }]]);
});

it.each([
  ['it is on that node already', 'u', 'eu-1', 'bound'],
  ['another pod has its name', 'another', 'eu-1', 'gone'],
  ['it is on another node', 'u', 'us-1', 'Conflict'],
])('tells what a conflict means where %s', async (_name, uid, nodeName, expected) => {
  const api = { create: () => Promise.reject(new KubeError('Conflict', 409, 'it is assigned')), get: async () => ({ metadata: { ...pod.metadata, uid }, spec: { nodeName } }) };
  expect(await bindPod(api as unknown as KubeApi, pod, 'eu-1', 'EU').catch((error: unknown) => (error as KubeError).code)).toBe(expected);
});
