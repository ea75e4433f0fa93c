// Writes the PolicyReport of one Workload, or of a controller or pod without one, when what policy says of it has changed, and now and then while that is a failure. Keys are subjects.
import { Pacer } from '../../api/pacer.js';
import { boundedCache } from '../../api/boundedCache.js';
import type { Workload } from '../../api/index.js';
import { API_VERSION } from '../../api/labels.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { byText } from '../../policy/compiledPolicySet.js';
import type { Informer } from '../../kube/informer.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isDeclined, isKubeError } from '../../kube/kubeError.js';
import { keyOf, RESOURCES, type KubeObject, type Pod } from '../../kube/kubeObject.js';
import { pagesOf } from '../../kube/pagesOf.js';
import { serverSideApply } from '../../kube/serverSideApply.js';
import { MANAGED_SELECTOR } from './networkPolicies.js';
import type { Openers } from './openedFlows.js';
import { dated, policyReport, type Judged, type PolicyReport, type Subject } from './policyReport.js';
import type { RunningPods } from './runningPods.js';
import { subjectOf } from './subjectKey.js';

const NO_REPORT = 'what is no Workload gets no report while there is nothing to report';
const hasNothingToReport = ({ action, judgement: { verdict } }: Judged): boolean => action === undefined && verdict.violations.length === 0 && verdict.obligations.length === 0;
const madeAt = ({ metadata: { creationTimestamp = '' } }: Pod): number => Date.parse(creationTimestamp);
const hasFailed = ({ status }: Pod): boolean => status?.phase === 'Failed';
const MOST_OWNERS = 8;
/** The API server gives a request up after so long. */
const LATE_MS = 60_000;
/** Reports are not watched, and may be all that tells of a violation. To write the same again changes nothing in etcd. */
const REWRITE_MS = 600_000;

/** One policy can change all reports, which would then be written as fast as etcd takes them. */
const WRITES = { atOnce: 100, everyMs: 20 };

const again = (againMs: number) => (Number.isFinite(againMs) ? { againMs } : {});

/** Not by the controller, which a pod may have made up: the report would be collected as garbage. The oldest, for these change least. */
function ownedByPods(pods: readonly Pod[]): Subject {
  const oldest = pods.toSorted((a, b) => madeAt(a) - madeAt(b) || byText(a.metadata.name, b.metadata.name)).slice(0, MOST_OWNERS);
  return { ...subjectOf(oldest[0]!), owners: oldest.map(({ metadata: { name, uid } }) => ({ apiVersion: 'v1', kind: 'Pod', name, uid })) };
}

/** Their versions. Each deletion in the foreground has the report collected, and the pod may run on for its grace period. */
const endingOwners = ({ owners = [] }: Subject, pods: readonly Pod[]): string[] =>
  pods.flatMap(({ metadata: { uid, deletionTimestamp, resourceVersion = '' } }) => (deletionTimestamp !== undefined && owners.some((owner) => owner.uid === uid) ? [resourceVersion] : []));

export class ReportReconciler implements Reconciler {
  readonly name = 'PolicyReport';
  /** Whole seconds, as objects' times are. */
  readonly #began = Math.floor(Date.now() / 1_000) * 1_000;
  /** `since`: when it first had that hash, ms since the epoch. */
  readonly #written = new Map<string, { hash: string; since: number; subject: Subject; holdsUntil: number }>();
  /** Those but Workloads of which there is nothing to report, and no report. */
  readonly #without = new Set<string>();
  readonly #doubted = boundedCache<true>(10_000, { ttl: LATE_MS });
  #listed: Promise<Set<string> | undefined> | undefined;
  readonly #writes = new Pacer(WRITES);

  constructor(
    private readonly api: KubeApi,
    private readonly running: RunningPods,
    private readonly workloads: Informer<Workload>,
    private readonly openersNow: () => Openers = () => () => [],
  ) {}

  async reconcile(key: string): Promise<PassResult> {
    const [namespace = '', kind = '', name = ''] = key.split('/');
    const pods = this.running.ofSubject(key);
    const judged = this.#judgedOf(pods).toSorted((a, b) => (a.pod < b.pod ? -1 : 1));
    const subject = this.#subject({ namespace, kind, name }, pods, judged);
    if (!subject || judged.length === 0) return this.#ended(key, pods.length);
    const openers = [...new Set(pods.flatMap(this.openersNow()))].toSorted();
    const isClean = kind !== 'Workload' && !this.#written.has(key) && openers.length === 0 && judged.every(hasNothingToReport);
    if (isClean && this.#hasNone(key, subject, pods)) return { quiet: NO_REPORT };
    const report = policyReport(subject, judged, openers);
    const hash = hashOfJson([report, endingOwners(subject, pods)]);
    const holdsMs = this.#holdsMs(key, hash);
    if (holdsMs > 0) return { quiet: 'the report says so already', ...again(holdsMs) };
    const since = this.#since(key, hash);
    if (await this.#write(dated(report, since), isClean).catch((error: unknown) => this.#failed(key, subject, error))) return this.#wrote(key, { subject, hash, since }, report);
    if (isClean) this.#without.add(key);
    return { quiet: isClean ? NO_REPORT : 'PolicyReports are not defined here: apply config/crds' };
  }

  /** One that has failed, as when it was evicted, is left out once one that was made later is judged. */
  #judgedOf(pods: readonly Pod[]): Judged[] {
    const judged = pods.filter(({ metadata }) => this.running.judged(metadata.uid));
    const newest = judged.reduce((time, pod) => (hasFailed(pod) ? time : Math.max(time, madeAt(pod))), 0);
    return judged.flatMap((pod) => (hasFailed(pod) && madeAt(pod) < newest ? [] : this.running.judged(pod.metadata.uid)!));
  }

  /** For how much longer the report is taken to have this hash. */
  #holdsMs(key: string, hash: string): number {
    const written = this.#written.get(key);
    return written?.hash === hash ? written.holdsUntil - performance.now() : 0;
  }

  #since(key: string, hash: string): number {
    const written = this.#written.get(key);
    return written?.hash === hash ? written.since : Date.now();
  }

  #wrote(key: string, { subject, hash, since }: { subject: Subject; hash: string; since: number }, { summary }: PolicyReport): PassResult {
    const mayBeOvertaken = this.#doubted.has(key);
    const holdsMs = summary.fail + summary.warn > 0 ? REWRITE_MS : Infinity;
    this.#written.set(key, { hash: mayBeOvertaken ? '' : hash, since, subject, holdsUntil: performance.now() + holdsMs });
    return { quiet: 'the report was written', ...again(mayBeOvertaken ? LATE_MS : holdsMs) };
  }

  /** It may have been written all the same, or may yet. */
  #failed(key: string, subject: Subject, error: unknown): never {
    if (isDeclined(error)) throw error;
    this.#written.set(key, { hash: '', since: 0, subject, holdsUntil: 0 });
    this.#doubted.set(key, true);
    throw error;
  }

  async #ended(key: string, pods: number): Promise<PassResult> {
    this.#without.delete(key);
    // Its report outlasts what is known of it here, and may not have been there at the listing.
    const subject = this.#written.get(key)?.subject;
    if (subject && pods > 0) this.#listed = undefined;
    if (subject && pods === 0 && this.#mayBeKept(subject)) await this.#put(policyReport(subject, []), true);
    this.#written.delete(key);
    return { quiet: 'nothing of it runs, and its report says nothing or goes with its object' };
  }

  /** `isClean`: one that is there is put right, and none is made. False where there is none then, or where PolicyReports are not defined. */
  async #write(report: PolicyReport, isClean: boolean): Promise<boolean> {
    const { name, namespace } = report.metadata;
    if (isClean && (await this.#leftByOthers())?.has(`${namespace}/${name}`) === false) return false;
    return this.#put(report, isClean);
  }

  async #put(report: PolicyReport, onlyIfThere: boolean): Promise<boolean> {
    const { name, namespace } = report.metadata;
    const waitMs = this.#writes.take();
    if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs));
    try {
      await (onlyIfThere ? this.api.patch(RESOURCES.PolicyReport.path(name, namespace), 'application/merge-patch+json', report) : serverSideApply(this.api, RESOURCES.PolicyReport, report));
      return true;
    } catch (error) {
      if (isKubeError(error, 'NotFound')) return false;
      throw error;
    }
  }

  /** namespace/name of the reports that earlier leaders made; undefined where that fails, and each pod's is looked for. */
  #leftByOthers(): Promise<Set<string> | undefined> {
    const list = async () => {
      const keys = new Set<string>();
      for await (const { items } of pagesOf<KubeObject>(this.api, RESOURCES.PolicyReport.collection, { labelSelector: MANAGED_SELECTOR })) for (const report of items) keys.add(keyOf(report));
      return keys;
    };
    return (this.#listed ??= list().catch(() => undefined));
  }

  showFailure(): Promise<void> {
    return Promise.resolve();
  }

  /** What was begun before this operator may have a report that says otherwise, as may any controller. */
  #hasNone(key: string, { kind }: Subject, pods: readonly Pod[]): boolean {
    return this.#without.has(key) || (kind === 'Pod' && pods.every((pod) => madeAt(pod) >= this.#began));
  }

  /** Without pods, as a Workload that was scaled to none, or a controller that has left its pods behind. */
  #mayBeKept({ kind, namespace, name }: Subject): boolean {
    if (kind !== 'Workload') return kind !== 'Pod';
    const workload = this.workloads.get(`${namespace}/${name}`);
    return workload !== undefined && workload.metadata.deletionTimestamp === undefined;
  }

  #subject({ namespace, kind, name }: { namespace: string; kind: string; name: string }, pods: readonly Pod[], judged: readonly Judged[]): Subject | undefined {
    if (kind !== 'Workload') return pods.length === 0 ? undefined : ownedByPods(pods);
    const { uid, deletionTimestamp } = this.workloads.get(`${namespace}/${name}`)?.metadata ?? {};
    if (uid === undefined) return undefined;
    // Deleted in the foreground, a Workload loses its report at once, and pods that only have its label run on.
    const isLeft = deletionTimestamp !== undefined && !judged.every(hasNothingToReport);
    return { ...(isLeft ? ownedByPods(pods) : {}), apiVersion: API_VERSION, kind, namespace, name, uid };
  }
}
