import { expect, it, vi } from 'vitest';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { untilHeardOf } from './untilHeardOf.js';

const placed = (name: string, time: number) => ({ object: { namespace: 'payments', name, uid: name }, time }) as AdmissionFacts;
const gone = Array.from({ length: 100 }, (_, n) => placed(`gone-${n}`, n));
const get = vi.fn((path: string) => (path.endsWith('/new') ? Promise.resolve({ metadata: { uid: 'new' } }) : Promise.reject(new KubeError('NotFound', 404, path))));
const api = { get } as unknown as KubeApi;

it('does not wait for pods that are gone, nor ask for all of them', async () => {
  get.mockClear();
  await untilHeardOf(api, gone, () => false, 0);
  expect(get).toHaveBeenCalledTimes(16);
});

it('waits for one that the API server has, and says which where it does not come', async () => {
  await expect(untilHeardOf(api, [...gone, placed('new', 100)], () => false, 0)).rejects.toThrow('it has not told of payments/new');
  let looks = 0;
  await untilHeardOf(api, [placed('new', 100)], () => ++looks > 2);
  expect(looks).toBe(3);
});
