// Small requests hold nothing large of the objects that they name.
import { expect, it } from 'vitest';
import type { KubeApi } from '../kube/kubeApi.js';
import { KubeError } from '../kube/kubeError.js';
import { liveObjects } from './liveObjects.js';

const answering = (answer: object) => liveObjects({ get: () => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer)) } as unknown as KubeApi);

it('keeps of a pod who and where it is', async () => {
  const pod = { metadata: { uid: 'u', labels: { app: 'web' }, annotations: { a: 'long' } }, spec: { nodeName: 'eu-1', containers: [{ args: ['long'] }] } };
  expect(await answering(pod).pod('shop', 'web')).toEqual({ metadata: { uid: 'u', labels: { app: 'web' } }, spec: { nodeName: 'eu-1' } });
  expect(await answering(new KubeError('NotFound', 404, 'none')).pod('shop', 'web')).toBeUndefined();
});

it("takes a gateway's 404 for no answer", async () => {
  await expect(answering(KubeError.fromAnswer('GET', 404, 'no route')).workload('shop', 'web')).rejects.toThrow('no route');
});

it('does without LimitRanges that are too large, but not without those that it is not told', async () => {
  expect(await answering(new KubeError('TooLong', 0, 'more')).limitRanges('shop')).toEqual([]);
  await expect(answering(new KubeError('Unreachable', 0, 'silent')).limitRanges('shop')).rejects.toThrow('silent');
});
