import { expect, it, vi } from 'vitest';
import { KubeError } from '../../kube/kubeError.js';
import { namespaceNow } from './namespaceNow.js';

it('asks for that namespace alone', async () => {
  const get = vi.fn().mockResolvedValue({ items: [{ metadata: { name: 'payments' } }] });
  expect(await namespaceNow({ get }, 'payments')).toEqual({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'payments' } });
  expect(get).toHaveBeenCalledWith('/api/v1/namespaces', { fieldSelector: 'metadata.name=payments' });
});

it('goes without one that cannot be read, but not without an answer', async () => {
  const failing = (message: string) => namespaceNow({ get: () => Promise.reject(new KubeError('InternalError', 500, message)) }, 'payments');
  expect(await failing('error calling MarshalJSON')).toBeUndefined();
  await expect(failing('etcdserver: leader changed')).rejects.toThrow('leader changed');
});
