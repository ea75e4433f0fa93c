// Which changes of a pod call for a look at it at once, rather than at the next round.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { RUNTIME_LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { anAgreement, anException, aPolicySet, aTrafficRule, NOON, someFacts } from '../../policy/testing/builders.js';
import type { PolicySet } from '../../policy/types.js';
import { EnforcementWatch, type WatchSources } from './enforcementWatch.js';
import type { Judged } from './policyReport.js';
import { RunningPods } from './runningPods.js';
import { subjectKeyOf } from './subjectKey.js';

const pod = (metadata: object = {}, status: object = { phase: 'Running' }, spec: object = {}) =>
  ({ metadata: { name: 'a', namespace: 'payments', uid: 'a', labels: {}, ...metadata }, spec: { nodeName: 'eu-1', containers: [{ name: 'a', image: 'x' }], ...spec }, status }) as unknown as Pod;

function stand(running = new RunningPods(), more: object = {}) {
  const looked: string[] = [];
  const queue = { add: (key: string) => void looked.push(key), addAfter: (key: string) => void looked.push(key) };
  const queues = { enforcement: { queue }, networks: { queue: { add: () => undefined, addAfter: () => undefined } } };
  return { looked, watch: new EnforcementWatch({ running, queues, report: () => undefined, turned: () => undefined, ...more } as unknown as WatchSources) };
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

it.each([['db', ['StatefulSet/db', 'Pod/a']], ['no_such', []]])('the reports that a pod leaves and comes to, when it loses the owner %s', (name, subjects) => {
  const reported: string[] = [];
  const { watch } = stand(undefined, { report: (one: Pod) => reported.push(subjectKeyOf(one)) });
  watch.pod({ type: 'updated', old: pod({ ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid: 's' }] }), object: pod() });
  expect(reported).toEqual(subjects.map((subject) => `payments/${subject}`));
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

describe('what time ends', () => {
  beforeEach(() => void vi.useFakeTimers({ now: NOON }));
  afterEach(() => void vi.useRealTimers());

  function started(set: PolicySet) {
    const running = new RunningPods();
    running.put(pod());
    const { watch, looked } = stand(running, { client: { policySet: () => set }, admissions: { known: () => someFacts() }, now: () => Date.now() });
    watch.start();
    looked.length = 0;
    return { watch, looked };
  }

  it('an exception, also when other policies change between its end and the timer', () => {
    const { watch, looked } = started(aPolicySet({ exceptions: [anException('legacy', { scope: { namespaces: ['payments'] }, expiresAt: new Date(NOON + 1_000).toISOString() })] }));
    vi.setSystemTime(NOON + 1_001);
    watch.policies();
    vi.advanceTimersByTime(60_000);
    expect([looked, vi.getTimerCount()]).toEqual([['a'], 0]);
  });

  const inAMinute = new Date(NOON + 60_000).toISOString();
  it.each([
    ['a rule that expires', { rules: [aTrafficRule('until', { light: 'Yellow', obligations: [{ type: 'expire', parameters: { at: inAMinute } }] })] }],
    ['an agreement, though no block comes', { agreements: [anAgreement('until', { validUntil: inAMinute })] }],
  ])('%s, once', (_name, given) => {
    const { looked } = started(aPolicySet(given));
    const looksAfter = (ms: number) => (vi.advanceTimersByTime(ms), looked.length);
    expect([59_999, 1, 86_400_000].map(looksAfter)).toEqual([0, 1, 1]);
  });

  it('a rule that expired while the machine slept, with the next block', () => {
    const { watch, looked } = started(aPolicySet({ rules: [aTrafficRule('until', { light: 'Yellow', obligations: [{ type: 'expire', parameters: { at: inAMinute } }] })] }));
    watch.block();
    expect(looked).toEqual([]);
    vi.setSystemTime(NOON + 7_200_000);
    watch.block();
    watch.block();
    expect([looked, vi.getTimerCount()]).toEqual([['a'], 0]);
  });

  it('a rule’s time of day, each time that it ends or begins', () => {
    const { looked } = started(aPolicySet({ rules: [aTrafficRule('by-day', { conditions: { timeWindow: { from: '08:00', to: '12:01' } } })] }));
    const looksAfter = (ms: number) => (vi.advanceTimersByTime(ms), looked.length);
    expect([59_999, 1, 86_400_000].map(looksAfter)).toEqual([0, 1, 3]);
  });
});
