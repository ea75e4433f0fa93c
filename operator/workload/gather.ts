// What is known about a Workload: its record on the ledger, its Deployment or Job, its pods and their certified decisions, and what policy says of it now.
import { boundedCache } from '../../api/boundedCache.js';
import type { Workload, WorkloadDecision } from '../../api/index.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type WorkloadRecord, type WorkloadRegistration } from '../../chain/types.js';
import type { LimitRangeLike } from '../../policy/pod/limitRanges.js';
import type { Verdict } from '../../policy/types.js';
import type { DecisionBook } from '../ledger/decisionBook.js';
import { ledgerGeneration } from '../ledger/ledgerGeneration.js';
import type { Refused } from '../ledger/refusalMemory.js';
import type { Informer } from '../../kube/informer.js';
import { KubeError } from '../../kube/kubeError.js';
import { controllerOf, keyOf, type Deployment, type Job, type KubeObject, type Pod } from '../../kube/kubeObject.js';
import { isOver } from '../scheduler/decide.js';
import { endOf, isOwnedBy, type JobEnd } from './child.js';
import { dataOf, hashOfTemplate } from './podTemplate.js';
import { previewVerdict } from './previewVerdict.js';

const UID_LENGTH = 36;
/** That a status shows. */
export const MAX_DECISIONS = 100;

export interface SeenWorkload {
  object: Workload;
  registration: WorkloadRegistration;
  record: WorkloadRecord | undefined;
  policyHeight: number;
  refused: Refused | undefined;
  /** Of the Workload's name, whoever made it. */
  child: Deployment | Job | undefined;
  childIsOurs: boolean;
  /** The child is as it was when it was last applied for this generation. */
  childIsApplied: boolean;
  /** For how much longer what somebody changes in it again and again is left as it is; 0 or absent where nobody does. */
  contestedMs?: number;
  /** Of its Job, also if that is gone. */
  end: JobEnd | undefined;
  pods: Pod[];
  /** Newest first. */
  decisions: WorkloadDecision[];
  /** What policy says of such a pod at this moment; null in a namespace that is not enforced. */
  preview: Verdict | null;
}

export interface WorkloadSources {
  client: ChainClient;
  namespaces: Informer<KubeObject>;
  /** Indexed by namespace. */
  limitRanges: Informer<KubeObject & LimitRangeLike>;
  deployments: Informer<Deployment>;
  jobs: Informer<Job>;
  /** Indexed by namespace/workload. */
  pods: Informer<Pod>;
  decisions: DecisionBook;
  applied: AppliedChildren;
  goneJobs: GoneJobs;
  /** What time it is for the validators, ms since the epoch. */
  now: () => number;
}

/** Another controller may never give way, and each round has a receipt and makes pods. After so many, each within `withinMs` of the last, there is one every `everyMs`. */
const PUT_BACK = { times: 5, withinMs: 5 * 60_000, everyMs: 60_000 };

/** Remembers which generation of the child was left behind for which generation of the Workload, so that drift is seen without comparing specs. */
export class AppliedChildren {
  readonly #applied = new Map<string, string>();
  readonly #rounds = boundedCache<{ generation: number; times: number; at: number }>(20_000);
  /** An apply has changed it. */
  changed({ metadata }: Workload): void {
    const [generation, at, last] = [ledgerGeneration(metadata), performance.now(), this.#rounds.get(metadata.uid ?? '')];
    const isAgain = last?.generation === generation && at - last.at < PUT_BACK.withinMs;
    this.#rounds.set(metadata.uid ?? '', { generation, times: isAgain ? last.times + 1 : 0, at });
  }
  contestedMs({ metadata }: Workload): number {
    const last = this.#rounds.get(metadata.uid ?? '');
    return last?.generation === ledgerGeneration(metadata) && last.times >= PUT_BACK.times ? Math.max(0, last.at + PUT_BACK.everyMs - performance.now()) : 0;
  }
  remember(workload: Workload, child: KubeObject): void {
    this.#applied.set(workload.metadata.uid ?? '', AppliedChildren.#mark(workload, child));
  }
  has(workload: Workload, child: KubeObject): boolean {
    return this.#applied.get(workload.metadata.uid ?? '') === AppliedChildren.#mark(workload, child);
  }
  forget({ metadata: { uid = '' } }: Workload): void {
    this.#applied.delete(uid);
  }
  static #mark(workload: Workload, child: KubeObject): string {
    return `${ledgerGeneration(workload.metadata)} ${child.metadata.uid} ${child.metadata.generation}`;
  }
}

/** How Jobs ended that were deleted, as by ttlSecondsAfterFinished, perhaps before the ledger was told: they would run again. */
export class GoneJobs {
  readonly #ends = boundedCache<JobEnd>(10_000);
  /** Whoever may edit it can give it an owner of any uid; Kubernetes makes UUIDs. */
  remember(job: Job): void {
    const [end, owner] = [endOf(job), controllerOf(job)];
    if (end && owner && owner.uid.length <= UID_LENGTH) this.#ends.set(`${keyOf(job)} ${owner.uid}`, end);
  }
  endOf(workload: Workload): JobEnd | undefined {
    return this.#ends.get(`${keyOf(workload)} ${workload.metadata.uid}`);
  }
}

export function registrationOf(object: Workload): WorkloadRegistration {
  const { namespace, name, uid = '' } = object.metadata;
  const { clusterRef, kind, replicas, template } = object.spec;
  return {
    namespace,
    name,
    uid,
    generation: ledgerGeneration(object.metadata),
    cluster: clusterRef,
    workloadKind: kind,
    replicas,
    templateHash: hashOfTemplate(template),
    data: dataOf(object),
  };
}

export async function gather(
  { client, namespaces, limitRanges, deployments, jobs, pods, decisions, applied, goneJobs, now }: WorkloadSources,
  object: Workload,
  refused: (policyHeight: number) => Refused | undefined,
  minHeight?: number,
): Promise<SeenWorkload> {
  const key = keyOf(object);
  const { name, namespace } = object.metadata;
  const { value: record } = await client.getState<WorkloadRecord>(stateKeys.workload(namespace, name), minHeight === undefined ? {} : { minHeight });
  const children = object.spec.kind === 'Deployment' ? deployments : jobs;
  const unread = children.whyUnread(namespace, name);
  if (unread !== undefined) throw new KubeError('Unreadable', 0, unread);
  const child = children.get(key);
  const set = client.policySet();
  const own = pods.byIndex(key);
  // What a kubelet has evicted of a Deployment can stay for months.
  const shown = object.spec.kind === 'Job' ? own : own.filter((pod) => !isOver(pod));
  return {
    object,
    registration: registrationOf(object),
    record,
    policyHeight: set.policyHeight,
    refused: refused(set.policyHeight),
    child,
    childIsOurs: child !== undefined && isOwnedBy(child, object),
    childIsApplied: child !== undefined && applied.has(object, child),
    contestedMs: object.spec.kind === 'Deployment' ? applied.contestedMs(object) : 0,
    end: object.spec.kind === 'Job' ? (child ? endOf(child as Job) : goneJobs.endOf(object)) : undefined,
    pods: own,
    decisions: await decisions.of(shown, object.status?.decisions ?? [], MAX_DECISIONS),
    preview: previewVerdict(set, object, namespaces.get(namespace)?.metadata.labels ?? {}, limitRanges.byIndex(namespace), now()),
  };
}
