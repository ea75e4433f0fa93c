// `make bench-scan`: everything that runs judged again, 5,000 pods under 1, 50 and 500 policies: how long it takes, and how many PolicyReports are written, how fast.
import { LABELS, RUNTIME_LABELS } from '../api/labels.js';
import { until } from '../chain/node/testing/processSet.js';
import { REPORT_AFTER_MS, WORKERS } from '../operator/controllers.js';
import { EnforcementReconciler, type EnforcementSources } from '../operator/enforcement/enforcementReconciler.js';
import type { PolicyReport } from '../operator/enforcement/policyReport.js';
import { ReportReconciler } from '../operator/enforcement/reportReconciler.js';
import { RunningPods } from '../operator/enforcement/runningPods.js';
import { subjectKeyOf } from '../operator/enforcement/subjectKey.js';
import { Controller, type Reconciler } from '../operator/runtime/controller.js';
import { createLogger } from '../operator/runtime/logger.js';
import { createMetrics } from '../operator/runtime/metrics.js';
import type { Pod } from '../kube/kubeObject.js';
import { aCluster, aPolicy, aPolicySet, aRule, NOON, someFacts } from '../policy/testing/builders.js';
import type { PolicySet } from '../policy/types.js';
import { withCost } from './processFigures.js';
import { table } from './results.js';

const PODS = 5_000;
const REPLICAS = 20;
const WORKLOADS = PODS / REPLICAS;

/** One policy demands `region` of the pods, and has them reported otherwise; the others are other tenants'. */
function setOf(count: number, region: 'EU' | 'US'): PolicySet {
  const policies = Array.from({ length: count }, (_, i) => {
    const match = i === 0 ? { sourceRegions: ['EU' as const] } : { podSelector: { matchLabels: { tenant: `t${i}` } } };
    return aPolicy(`policy-${i}`, { violationAction: 'reject_workload', rules: [aRule({ match, requirement: { regions: [region] } })] });
  });
  return aPolicySet({ clusters: [aCluster('eu-cluster')], policies });
}

const labels = { [LABELS.enforced]: 'true' };
const namespaceOf = (i: number) => `ns-${Math.floor(i / 100)}`;
const labelsOf = (i: number) => ({ [LABELS.workload]: `web-${Math.floor(i / REPLICAS)}` });
const podOf = (i: number): Pod => ({ metadata: { name: `pod-${i}`, namespace: namespaceOf(i), uid: `uid-${i}`, labels: { ...labelsOf(i), [RUNTIME_LABELS.region]: 'EU' } }, spec: { nodeName: `node-${i % 100}`, containers: [{ name: 'main', image: 'app:1' }] }, status: { phase: 'Running' } }) as unknown as Pod;
const factsOf = (i: number) => ({ ...someFacts({ namespace: { name: namespaceOf(i), labels }, pod: { labels: labelsOf(i) } }), cluster: 'eu-cluster' });
const running = new RunningPods();
for (let i = 0; i < PODS; i++) running.put(podOf(i));

/** When each was written. They are answered at once, so only the operator limits their rate. */
const writes: number[] = [];
const failures = new Map<string, number>();
function patch(path: string, _type: string, { summary }: PolicyReport): Promise<void> {
  writes.push(performance.now());
  failures.set(path, summary.fail);
  return Promise.resolve();
}
const reports = new ReportReconciler({ patch } as never, running, { get: (uid: string) => ({ metadata: { uid } }) } as never);

function judging(set: PolicySet, found: (pod: Pod) => void): EnforcementReconciler {
  const refuse = () => Promise.reject(new Error('nothing but reports is to be sent'));
  return new EnforcementReconciler({
    client: { policySet: () => set },
    journal: { carryOut: refuse },
    api: { patch: refuse, delete: refuse },
    events: { record: refuse },
    running,
    admissions: { of: (uid: string) => Promise.resolve(factsOf(Number(uid.slice(4)))) },
    decisions: { nodeOf: ({ spec }: Pod) => Promise.resolve(spec.nodeName) },
    regions: { of: () => Promise.resolve('EU') },
    namespaceLabels: () => labels,
    isKeptOpen: () => false,
    cutOff: refuse,
    now: () => NOON,
    found,
  } as unknown as EnforcementSources);
}

const [logger, metrics] = [createLogger('bench-scan', 'warn'), createMetrics()];
function started(reconciler: Reconciler, workers: number): Controller {
  const controller = new Controller(reconciler, logger, metrics, { workers });
  controller.start();
  return controller;
}

/** Through the operator's queues, until the last report is written. Gives the ms until the last pod was judged. */
async function scan(set: PolicySet): Promise<number> {
  const due = new Set<string>();
  const reporting = started({ name: reports.name, reconcile: (key) => (due.delete(key), reports.reconcile(key)), showFailure: () => reports.showFailure() }, WORKERS.resource);
  const began = performance.now();
  let [judged, took] = [0, 0];
  const found = (pod: Pod) => {
    [judged, took] = [judged + 1, performance.now() - began];
    due.add(subjectKeyOf(pod));
    reporting.queue.addAfter(subjectKeyOf(pod), REPORT_AFTER_MS);
  };
  const enforcement = started(judging(set, found), WORKERS.enforcement);
  for (const { metadata } of running.all()) enforcement.queue.add(metadata.uid);
  await until('all pods to be judged and reported', () => Promise.resolve(judged === PODS && due.size === 0));
  await Promise.all([enforcement.stop(), reporting.stop()]);
  return took;
}

const STEPS = [
  { what: 'a new leader', policies: 1, region: 'EU', changes: true },
  { what: 'nothing changed', policies: 1, region: 'EU', changes: false },
  { what: 'policies of others came', policies: 50, region: 'EU', changes: false },
  { what: 'policies of others came', policies: 500, region: 'EU', changes: false },
  { what: 'all pods now violate one', policies: 500, region: 'US', changes: true },
  { what: 'they still do', policies: 500, region: 'US', changes: false },
] as const;

const rows: string[][] = [];
for (const { what, policies, region, changes } of STEPS) {
  writes.length = 0;
  const set = setOf(policies, region);
  const { result: took, cpuMs, residentMiB } = await withCost(() => scan(set));
  const failing = [...failures.values()].reduce((sum, count) => sum + count, 0);
  if (failures.size !== WORKLOADS || failing !== (region === 'EU' ? 0 : PODS)) throw new Error(`${what}: ${failures.size} reports tell of ${failing} failures`);
  if (!changes && writes.length > 0) throw new Error(`${what}: ${writes.length} reports were written, though none has changed`);
  const busiest = Math.max(0, ...writes.map((from) => writes.filter((at) => at >= from && at < from + 1_000).length));
  rows.push([what, ...[policies, PODS, took, writes.length, busiest, cpuMs, residentMiB].map((figure) => figure.toFixed(0))]);
}
console.log(table(rows, ['scan', 'policies', 'pods', 'judged in ms', 'reports written', 'most in a second', 'CPU ms', 'resident MiB']));
