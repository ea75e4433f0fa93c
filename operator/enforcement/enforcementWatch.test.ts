// Which changes of a pod call for a look at it at once, rather than at the next round.
import { expect, it } from 'vitest';
import { RUNTIME_LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { EnforcementWatch, type WatchSources } from './enforcementWatch.js';
import type { Judged } from './policyReport.js';
import { RunningPods } from './runningPods.js';

const pod = (metadata: object = {}, status: object = { phase: 'Running' }, spec: object = {}) =>
  ({ metadata: { name: 'a', namespace: 'payments', uid: 'a', labels: {}, ...metadata }, spec: { nodeName: 'eu-1', containers: [{ name: 'a', image: 'x' }], ...spec }, status }) as unknown as Pod;

function stand(running = new RunningPods()) {
  const looked: string[] = [];
  const queue = { add: (key: string) => void looked.push(key), addAfter: (key: string) => void looked.push(key) };
  const queues = { enforcement: { queue }, networks: { queue: { add: () => undefined, addAfter: () => undefined } } };
  return { looked, watch: new EnforcementWatch({ running, queues, report: () => undefined } as unknown as WatchSources) };
}

it.each<[string, Pod, boolean]>([
  ['another image, which is another generation only from Kubernetes 1.34 on', pod({}, undefined, { containers: [{ name: 'a', image: 'y' }] }), true],
  ['another label', pod({ labels: { a: 'b' } }), true],
  ['its end', pod({}, { phase: 'Failed' }), true],
  ['what its kubelet says besides', pod({ resourceVersion: '2' }, { phase: 'Running', startTime: 'now' }), false],
])('%s', (_what, object, isLookedAt) => {
  const { watch, looked } = stand();
  watch.pod({ type: 'updated', old: pod(), object });
  expect(looked).toEqual(isLookedAt ? ['a'] : []);
});

it('the next pod of a ReplicaSet that is to be moved, when the one before goes', () => {
  const running = new RunningPods();
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop', uid: 'rs', controller: true }];
  for (const [uid, remedy] of [['new', 'none'], ['b', 'migrate'], ['c', 'migrate']] as const) {
    running.put(pod({ name: uid, uid, ownerReferences }));
    running.setJudged(uid, { pod: uid, judgement: { remedy } } as Judged);
  }
  const moved = pod({ labels: { [RUNTIME_LABELS.moving]: 'rs' } });
  running.put(moved);
  const { watch, looked } = stand(running);
  watch.pod({ type: 'updated', old: moved, object: pod({ labels: moved.metadata.labels, deletionTimestamp: 'now' }) });
  expect(looked).toEqual(['a', 'a', 'b']);
});
