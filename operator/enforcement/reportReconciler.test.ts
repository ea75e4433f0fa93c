// What a Workload's report says when nothing of it runs any more.
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Workload } from '../../api/index.js';
import { LABELS } from '../../api/labels.js';
import { aPolicySet, euOnly, NOON, someFacts } from '../../policy/testing/builders.js';
import type { Informer } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { judge } from './judge.js';
import type { PolicyReport } from './policyReport.js';
import { ReportReconciler } from './reportReconciler.js';
import { RunningPods } from './runningPods.js';

const KEY = 'payments/Workload/shop';

function violating(workload: { deletionTimestamp?: string } = {}) {
  const running = new RunningPods();
  const written: PolicyReport[] = [];
  const api = { patch: async (_path: string, _type: string, report: PolicyReport) => void written.push(report) } as unknown as KubeApi;
  const workloads = { get: () => ({ metadata: { uid: 'w1', ...workload } }) } as unknown as Informer<Workload>;
  running.put({ metadata: { uid: 'p', name: 'shop-1', namespace: 'payments', labels: { [LABELS.workload]: 'shop' } }, spec: { nodeName: 'us-1' } } as unknown as Pod);
  running.setJudged('p', { pod: 'shop-1', judgement: judge(aPolicySet({ policies: [euOnly] }), { facts: someFacts(), region: 'US', time: NOON }) });
  const leave = () => {
    running.remove('p');
    running.setJudged('p', undefined);
  };
  return { reconciler: new ReportReconciler(api, running, workloads), failures: () => written.map(({ summary }) => summary.fail), leave, api, running, written, workload };
}

it('has no failures any more when the last pod is gone', async () => {
  const { reconciler, failures, leave } = violating();
  await reconciler.reconcile(KEY);
  expect(failures()).toEqual([expect.any(Number)]);
  leave();
  await reconciler.reconcile(KEY);
  await reconciler.reconcile(KEY);
  expect(failures().slice(1)).toEqual([0]);
});

it.each([['an earlier', '01', 2], ['a later', '03', 0]])('beside %s pod, made on day %s, one that has failed gives %i failures', async (_, day, expected) => {
  const { reconciler, failures, running } = violating();
  const evicted = running.get('p')!;
  running.put({ ...evicted, metadata: { ...evicted.metadata, creationTimestamp: '2026-01-02T00:00:00Z' }, status: { phase: 'Failed' } });
  await reconciler.reconcile(KEY);
  running.put({ ...evicted, metadata: { ...evicted.metadata, uid: 'q', creationTimestamp: `2026-01-${day}T00:00:00Z` } });
  running.setJudged('q', { pod: 'shop-2', judgement: judge(aPolicySet({ policies: [] }), { facts: someFacts({ data: { ...someFacts().data!, destinationRegions: ['EU'] } }), region: 'EU', time: NOON }) });
  await reconciler.reconcile(KEY);
  expect([failures()[0], failures().at(-1)]).toEqual([2, expected]);
});

it('is one of 100 that are written at once, and of 50 a second after that', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { reconciler, running, written } = violating();
  const pod = running.get('p')!;
  await vi.advanceTimersByTimeAsync(60_000);
  for (let i = 0; i < 300; i++) {
    running.put({ ...pod, metadata: { ...pod.metadata, uid: `p${i}`, labels: { [LABELS.workload]: `shop${i}` } } });
    running.setJudged(`p${i}`, running.judged('p'));
    void reconciler.reconcile(`${KEY}${i}`);
  }
  const after = async (ms: number) => (await vi.advanceTimersByTimeAsync(ms), written.length);
  expect([await after(0), await after(1_000), await after(3_000)]).toEqual([100, 150, 300]);
});

it('is written again, at once and a minute later, after a write whose answer was lost', async () => {
  const { reconciler, failures, api, running } = violating();
  const failing = running.judged('p')!;
  await reconciler.reconcile(KEY);
  running.setJudged('p', { ...failing, judgement: judge(aPolicySet({ policies: [euOnly] }), { facts: someFacts(), region: 'EU', time: NOON }) });
  vi.spyOn(api, 'patch').mockRejectedValueOnce(new KubeError('Unreachable', 0, 'no answer'));
  await expect(reconciler.reconcile(KEY)).rejects.toThrow('no answer');
  running.setJudged('p', failing);
  expect(await reconciler.reconcile(KEY)).toMatchObject({ againMs: 60_000 });
  await reconciler.reconcile(KEY);
  expect(failures()).toEqual([2, 2, 2]);
});

it('is written again every ten minutes while it has failures, for somebody may have deleted it', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const { reconciler, failures, running } = violating();
  const againAt = async (minute: number) => (clock.mockReturnValue(minute * 60_000), (await reconciler.reconcile(KEY)).againMs);
  expect([await againAt(0), await againAt(9), await againAt(10)]).toEqual([600_000, 60_000, 600_000]);
  running.setJudged('p', { pod: 'shop-1', judgement: judge(aPolicySet({ policies: [] }), { facts: someFacts({ data: { ...someFacts().data!, destinationRegions: ['EU'] } }), region: 'EU', time: NOON }) });
  expect([await againAt(11), await againAt(60)]).toEqual([undefined, undefined]);
  expect(failures()).toEqual([2, 2, 0]);
});

it('dates its failures by when it last changed, not by when it was written again', async () => {
  vi.useFakeTimers({ now: NOON, toFake: ['Date', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { reconciler, running, written } = violating();
  await reconciler.reconcile(KEY);
  vi.advanceTimersByTime(600_000);
  await reconciler.reconcile(KEY);
  running.setJudged('p', { ...running.judged('p')!, action: { did: 'Cut' } });
  await reconciler.reconcile(KEY);
  const dates = written.map(({ results }) => results.filter(({ result }) => result === 'fail').map(({ timestamp }) => timestamp!.seconds - NOON / 1_000));
  expect(dates).toEqual([[0, 0], [0, 0], [600, 600]]);
  expect(written.flatMap(({ results }) => results).filter(({ result, timestamp }) => result === 'pass' && timestamp)).toEqual([]);
});

it('is made anew, as its pods’, when a Workload is being deleted whose pods have something to report', async () => {
  const { reconciler, written, workload } = violating();
  await reconciler.reconcile(KEY);
  workload.deletionTimestamp = '2026-06-01T12:00:00Z';
  await reconciler.reconcile(KEY);
  expect(written.map(({ metadata: { name, ownerReferences } }) => [name, ownerReferences?.[0]?.uid])).toEqual([['enc-workload-shop', 'w1'], ['enc-workload-shop', 'p']]);
});

it('is made anew after each change of a pod that owns it and is being deleted', async () => {
  const { reconciler, written, running } = violating({ deletionTimestamp: '2026-06-01T12:00:00Z' });
  const pod = running.get('p')!;
  for (const [resourceVersion, deletionTimestamp] of [['1'], ['2'], ['3', 'soon'], ['3', 'soon'], ['4', 'soon']]) {
    running.put({ ...pod, metadata: { ...pod.metadata, resourceVersion, deletionTimestamp } });
    await reconciler.reconcile(KEY);
  }
  expect(written).toHaveLength(3);
});

it('is left to go with a Workload that is being deleted', async () => {
  const { reconciler, failures, leave } = violating({ deletionTimestamp: '2026-06-01T12:00:00Z' });
  await reconciler.reconcile(KEY);
  leave();
  await reconciler.reconcile(KEY);
  expect(failures()).toHaveLength(1);
});

it.each([
  ['makes none of one that has none', []],
  ['puts right the one that it has', ['/apis/wgpolicyk8s.io/v1alpha2/namespaces/payments/policyreports/enc-pod-web']],
])('for a pod by itself that runs as it may, a new leader %s', async (_what, there) => {
  const running = new RunningPods();
  running.put({ metadata: { uid: 'p', name: 'web', namespace: 'payments', creationTimestamp: '2026-01-01T00:00:00Z' }, spec: { nodeName: 'eu-1' } } as unknown as Pod);
  running.setJudged('p', { pod: 'web', judgement: judge(aPolicySet({ policies: [euOnly] }), { facts: someFacts(), region: 'EU', time: NOON }) });
  const patched: string[] = [];
  const patch = async (path: string, type: string) => {
    if (type.includes('merge') && !there.includes(path)) throw new KubeError('NotFound', 404, 'there is none');
    patched.push(path);
  };
  const reconciler = new ReportReconciler({ patch } as unknown as KubeApi, running, {} as Informer<Workload>);
  for (let passes = 0; passes < 3; passes++) await reconciler.reconcile('payments/Pod/web');
  expect(patched).toEqual(there);
});

it('has one for all pods of a ReplicaSet, also for one that is being moved; they own it; and it empties it when they are gone', async () => {
  const running = new RunningPods();
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-5d', uid: 'r1' };
  for (const [name, controller] of [['web-5d-a', true], ['web-5d-b', undefined]] as const) {
    running.put({ metadata: { uid: name, name, namespace: 'payments', ownerReferences: [{ ...owner, controller }] }, spec: { nodeName: 'us-1' } } as unknown as Pod);
    running.setJudged(name, { pod: name, judgement: judge(aPolicySet({ policies: [euOnly] }), { facts: someFacts(), region: 'US', time: NOON }) });
  }
  const written: [string, PolicyReport][] = [];
  const reconciler = new ReportReconciler({ patch: async (_path: string, type: string, report: PolicyReport) => written.push([type, report]) } as unknown as KubeApi, running, {} as Informer<Workload>);
  await reconciler.reconcile('payments/ReplicaSet/web-5d');
  for (const name of ['web-5d-a', 'web-5d-b']) running.remove(name);
  await reconciler.reconcile('payments/ReplicaSet/web-5d');
  expect(written).toMatchObject([
    [expect.stringContaining('apply'), { metadata: { name: 'enc-replicaset-web-5d', ownerReferences: [{ kind: 'Pod', uid: 'web-5d-a' }, { kind: 'Pod', uid: 'web-5d-b' }] }, scope: owner }],
    [expect.stringContaining('merge'), { results: [], summary: { fail: 0 } }],
  ]);
  expect(new Set(written[0]![1].results.map(({ properties }) => properties?.pod))).toEqual(new Set(['web-5d-a', 'web-5d-b']));
});

it('lists once which reports there are when it takes over, and asks for no other', async () => {
  const running = new RunningPods();
  const names = ['api', 'web', 'db'];
  for (const name of names) {
    running.put({ metadata: { uid: name, name, namespace: 'payments', creationTimestamp: '2026-01-01T00:00:00Z' }, spec: { nodeName: 'eu-1' } } as unknown as Pod);
    running.setJudged(name, { pod: name, judgement: judge(aPolicySet({ policies: [euOnly] }), { facts: someFacts(), region: 'EU', time: NOON }) });
  }
  const asked: string[] = [];
  const get = async (path: string) => (asked.push(path), { metadata: {}, items: [{ metadata: { namespace: 'payments', name: 'enc-pod-web' } }] });
  const reconciler = new ReportReconciler({ get, patch: async (path: string) => asked.push(path) } as unknown as KubeApi, running, {} as Informer<Workload>);
  await Promise.all(names.map((name) => reconciler.reconcile(`payments/Pod/${name}`)));
  expect(asked).toEqual(['/apis/wgpolicyk8s.io/v1alpha2/policyreports', '/apis/wgpolicyk8s.io/v1alpha2/namespaces/payments/policyreports/enc-pod-web']);
});

it('puts right a report of its own of a pod that was not judged for a while', async () => {
  const running = new RunningPods();
  running.put({ metadata: { uid: 'p', name: 'web', namespace: 'payments', creationTimestamp: '2026-01-01T00:00:00Z' }, spec: { nodeName: 'eu-1' } } as unknown as Pod);
  const written: PolicyReport[] = [];
  const api = { get: async () => ({ metadata: {}, items: written }), patch: async (_path: string, _type: string, report: PolicyReport) => written.push(report) };
  const reconciler = new ReportReconciler(api as unknown as KubeApi, running, {} as Informer<Workload>);
  for (const region of ['EU', 'US', undefined, 'EU']) {
    running.setJudged('p', region === undefined ? undefined : { pod: 'web', judgement: judge(aPolicySet({ policies: [euOnly] }), { facts: someFacts(), region, time: NOON }) });
    await reconciler.reconcile('payments/Pod/web');
  }
  expect(written.map(({ summary }) => summary.fail > 0)).toEqual([true, false]);
});
