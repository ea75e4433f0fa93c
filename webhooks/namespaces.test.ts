import { expect, it, vi } from 'vitest';
import type { KubeApi } from '../kube/kubeApi.js';
import { KubeError } from '../kube/kubeError.js';
import type { Logger } from './logger.js';
import { watchNamespaces } from './namespaces.js';

it('does not answer from its watch when asked for what holds now, not even if the API server is too busy to tell', async () => {
  const busy = new KubeError('TooManyRequests', 429, 'try again later');
  const list = { items: [{ metadata: { name: 'bank', uid: 'u', labels: { as: 'before' } } }], metadata: { resourceVersion: '7' } };
  const get = (path: string) => (path.endsWith('/bank') ? Promise.reject(busy) : Promise.resolve(list));
  const watch: KubeApi['watch'] = (_path, _query, _onLine, signal, onOpen) => {
    onOpen?.();
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
  };
  const namespaces = watchNamespaces({ get, watch } as KubeApi, {} as Logger, { restarts: { inc: () => undefined } });
  await namespaces.start();
  await vi.waitFor(async () => expect(await namespaces.labels('bank')).toEqual({ as: 'before' }));
  await expect(namespaces.labels('bank', true)).rejects.toBe(busy);
  await namespaces.stop();
});
