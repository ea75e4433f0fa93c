// What autoscalers read of a pod that waits.
import { expect, it, vi } from 'vitest';
import type { KubeApi } from '../../kube/kubeApi.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import { PodShow } from './podShow.js';

it.each([
  ['names the node where room is made for it', undefined, 'eu-1', ['eu-1']],
  ['once', 'eu-1', 'eu-1', []],
  ['and no longer when none is', 'eu-1', undefined, [null]],
  ['which is not said of one that never had any', undefined, undefined, []],
])('a pod that waits %s', async (_what, nominatedNodeName, nominated, written) => {
  const patch = vi.fn(async (_path: string, _type: string, _body: Pod) => ({}));
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: 'waiting' }];
  const pod = { metadata: { name: 'p', namespace: 'payments', uid: 'u' }, status: { nominatedNodeName, conditions } } as unknown as Pod;
  await new PodShow({ patch } as unknown as KubeApi, { record: async () => undefined } as unknown as EventRecorder).failed(pod, 'Unschedulable', 'waiting', nominated);
  expect(patch.mock.calls.map(([, , { status }]) => status?.nominatedNodeName)).toEqual(written);
});

it.each([['False', true], ['Unknown', false]])('a pod whose condition was %s keeps its time when it waits for another reason: %s', async (status, isKept) => {
  const patch = vi.fn(async (_path: string, _type: string, _body: Pod) => ({}));
  const conditions = [{ type: 'PodScheduled', status, reason: 'Unschedulable', message: '2 nodes are full', lastTransitionTime: 'then' }];
  const pod = { metadata: { name: 'p', namespace: 'payments', uid: 'u', generation: 2 }, status: { conditions } } as unknown as Pod;
  await new PodShow({ patch } as unknown as KubeApi, { record: async () => undefined } as unknown as EventRecorder).failed(pod, 'Unschedulable', '3 nodes are full');
  const [written] = patch.mock.calls[0]![2].status!.conditions!;
  expect(written).toMatchObject({ message: '3 nodes are full', observedGeneration: 2 });
  expect(written!.lastTransitionTime === 'then').toBe(isKept);
});
