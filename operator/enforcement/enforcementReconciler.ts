// Re-checks one running pod: gather → judge → decide → act, each action with a receipt. Keys are pod uids.
import { boundedCache } from '../../api/boundedCache.js';
import { isCut, RUNTIME_LABELS } from '../../api/labels.js';
import type { ReceiptReference } from '../../api/index.js';
import type { ChainClient, FinalisedResult } from '../../chain/client/types.js';
import { enforcingCluster } from '../../policy/enforcingCluster.js';
import { faultAndCure } from '../../policy/message.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { Doable, Journal } from '../journal/journal.js';
import type { DecisionBook } from '../ledger/decisionBook.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import { describeError } from '../../kube/describeError.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { ifThere, isKubeError, isOfObject, isTooLarge, withoutValues, type KubeError } from '../../kube/kubeError.js';
import { RESOURCES, type Node, type Pod } from '../../kube/kubeObject.js';
import { whyLeftOut } from '../../kube/largeObjects.js';
import { isOutline } from '../podCopy.js';
import { TEMPLATE_HASHES } from '../rolledOutBy.js';
import type { OperatorMetrics } from '../runtime/metrics.js';
import { isOver, stays } from '../scheduler/decide.js';
import { deletePod, removePod } from '../scheduler/deletePod.js';
import type { AdmissionBook } from './admissionBook.js';
import type { ClusterDns } from './clusterDns.js';
import { changedSince } from './changedSince.js';
import { decide, isViolating, MOVED_WITHIN_MS, STOP_WITHIN_S, type Seen, type Step } from './decide.js';
import { asksForNode, judge, type Judgement, type RunningPod } from './judge.js';
import { LateLabels } from './lateLabels.js';
import { movedFrom, type MovedFrom } from './movedFrom.js';
import { namespaceNow } from './namespaceNow.js';
import type { NetworkPolicy } from './networkPolicies.js';
import type { NodeRegions } from './nodeRegions.js';
import { openedBy } from './openedBy.js';
import { Overtakings } from './overtakings.js';
import { ownLabels, placeLabels, withLabels } from './podLabels.js';
import type { RunningPods } from './runningPods.js';

export interface EnforcementSources {
  client: ChainClient;
  journal: Pick<Journal, 'carryOut'>;
  api: KubeApi;
  events: EventRecorder;
  metrics: OperatorMetrics;
  running: RunningPods;
  admissions: AdmissionBook;
  decisions: DecisionBook;
  regions: NodeRegions;
  node: (name: string) => Node | undefined;
  namespaceLabels: (name: string) => Record<string, string> | undefined;
  dns?: ClusterDns | undefined;
  /** All in a namespace; undefined where one of them cannot be read. */
  networkPoliciesOf: (namespace: string) => NetworkPolicy[] | undefined;
  /** The namespace had these labels when a pod of it was admitted, and is not enforced any more. */
  admittedIn: (namespace: AdmissionFacts['namespace']) => void;
  /** Somebody opens again and again what is cut there. */
  isKeptOpen: (namespace: string) => boolean;
  /** Makes sure that the pod which `label` labels is cut off. Settles as that. */
  cutOff: (namespace: string, label: () => Promise<boolean>) => Promise<boolean>;
  /** The pod was judged, maybe otherwise than before. */
  found: (pod: Pod) => void;
  /** What time it is for the validators, ms since the epoch. */
  now: () => number;
}

/** A certificate may be a block behind the pod that is seen bound. */
const LOOK_TWICE_MS = 5_000;
/** A patch that has not succeeded holds up other pods no longer: their owner can stall it. */
const TURN_MS = 10_000;
const LOOK_SOON_MS = 1_000;
const SPARED: Step = { do: 'nothing', why: 'its node has labels that let it stay, of which the ledger has yet to hear', againMs: 5_000 };
const STOPPED = { reason: 'StoppedByPolicy', message: 'it may not go on running: its events say why' };

type Action = Exclude<Step, { do: 'nothing' | 'mark' }>;
interface Done {
  step: Action;
  what: string;
  receipt: Promise<FinalisedResult>;
}
const did: Record<Action['do'], string> = {
  detach: 'MigrationStarted',
  removeMoved: 'Migrated',
  cut: 'ConnectionTerminated',
  restore: 'ConnectionRestored',
  stop: 'Stopped',
};

export class EnforcementReconciler implements Reconciler {
  readonly name = 'RuntimeEnforcement';
  readonly #suspects = new Map<string, number>();
  /** By ReplicaSet, the pod whose move began last: all of them are judged at once when a policy changes, and would go when the first new one is ready. */
  readonly #turns = boundedCache<string>(10_000, { ttl: TURN_MS });
  /** By uid, the last step that was taken, and on which copy: while the watch lags, each pass would take it again, with another receipt. */
  readonly #taken = boundedCache<string>(10_000, { ttl: MOVED_WITHIN_MS });
  /** Uids of pods that would else be given, one after another, as long as the first of their ReplicaSet has had in vain. */
  readonly #overdue = boundedCache<true>(50_000, { ttl: MOVED_WITHIN_MS });
  readonly #overtakings: Overtakings;
  readonly #lateLabels: LateLabels;

  constructor(private readonly sources: EnforcementSources) {
    this.#overtakings = new Overtakings(sources.running);
    this.#lateLabels = new LateLabels(sources.node);
  }

  async reconcile(uid: string): Promise<PassResult> {
    const { running, client, namespaceLabels } = this.sources;
    const pod = running.get(uid);
    if (!pod) return this.#forget(uid, 'the pod is gone');
    const { namespace } = pod.metadata;
    const cluster = enforcingCluster(client.policySet(), { name: namespace, labels: namespaceLabels(namespace) ?? {} });
    if (cluster === null) await this.#tellOfEscape(pod);
    if (cluster === null || pod.spec.nodeName === undefined) return this.#forget(uid, 'it is not enforced, or not placed');
    const facts = await this.#certified(pod);
    if (!facts) return this.#uncertified(pod);
    this.#suspects.delete(uid);
    const region = await this.sources.regions.of(pod.spec.nodeName);
    const node = asksForNode(client.policySet(), facts) ? await this.sources.regions.record(pod.spec.nodeName) : undefined;
    const judgedOn = async (record: typeof node) => notAsAdmitted(pod, facts) ?? this.#judge(pod, { facts, region, node: record, time: this.sources.now(), labels: ownLabels(pod) });
    const judgement = await judgedOn(node);
    if (!isViolating(judgement)) this.#lateLabels.heard(uid);
    const isSpared = node && isViolating(judgement) && (await this.#lateLabels.spares(uid, node, async (record) => !isViolating(await judgedOn(record))));
    return this.#act(pod, judgement, isSpared ? SPARED : await this.#decide(pod, judgement, region));
  }

  async showFailure(uid: string, { code, message }: { code: string; message: string }): Promise<void> {
    const pod = this.sources.running.get(uid);
    if (pod) await this.sources.events.record(pod, { type: 'Warning', reason: code, note: message, action: 'Enforce' });
  }

  /** How it was placed is read only where that can change the remedy. */
  async #judge(pod: Pod, running: RunningPod): Promise<Judgement> {
    const set = this.sources.client.policySet();
    const judgement = judge(set, running);
    if (judgement.remedy !== 'report' || !set.clusters.some(({ spec }) => spec.breakGlass)) return judgement;
    return judge(set, { ...running, openedByGlass: await this.sources.decisions.openedByGlass(pod) });
  }

  /** It was let in under an EncCluster that is still there, in a namespace that this one would still enforce. */
  async #tellOfEscape({ metadata: { uid, name, namespace } }: Pod): Promise<void> {
    const { admissions, api, client, admittedIn } = this.sources;
    const facts = admissions.known(uid);
    if (!facts?.cluster || enforcingCluster(client.policySet(), facts.namespace) !== facts.cluster) return;
    // The watch of pods may lag: this one went with its namespace, and another has the name.
    const live = await ifThere(api.get<Pod>(RESOURCES.Pod.path(name, namespace)));
    if (live?.metadata.uid === uid) admittedIn(facts.namespace);
  }

  async #decide(pod: Pod, judgement: Judgement, region?: string): Promise<Step> {
    const { namespace } = pod.metadata;
    const { running, networkPoliciesOf, isKeptOpen, now, dns } = this.sources;
    const from = await this.#movedFrom(pod);
    // Looked up only for a pod that is moved or cut off: for each of a namespace's pods, a scan would take their number squared.
    const seen: Seen = {
      pod,
      judgement,
      region,
      now: now(),
      ...from,
      get neighbours() {
        return running.inNamespace(namespace);
      },
      isKeptOpen: isKeptOpen(namespace),
      isOverdue: this.#overdue.has(pod.metadata.uid),
      get openedBy() {
        return openedBy(pod, networkPoliciesOf(namespace) ?? [], dns);
      },
      get isBlind() {
        return networkPoliciesOf(namespace) === undefined;
      },
    };
    const step = decide(seen);
    this.#noteOverdue(pod, judgement, step);
    return this.#taken.get(pod.metadata.uid) === stepOn(pod, step) ? { do: 'nothing', why: 'the watch has yet to tell of what was done to it' } : this.#inTurn(pod, step);
  }

  /** One that may stay has its own five minutes when it has to go later. */
  #noteOverdue({ metadata }: Pod, judgement: Judgement, step: Step): void {
    if (!isViolating(judgement)) this.#overdue.delete(metadata.uid);
    for (const uid of ('overdue' in step && step.overdue) || []) {
      const last = this.sources.running.judged(uid)?.judgement;
      if (!last || isViolating(last)) this.#overdue.set(uid, true);
    }
  }

  #inTurn(pod: Pod, step: Step): Step {
    if (step.do !== 'detach') return step;
    const { uid } = pod.metadata;
    const first = this.#turns.get(turnOf(pod, step)) ?? uid;
    const seen = this.sources.running.get(first);
    if (first !== uid && seen && seen.metadata.labels?.[RUNTIME_LABELS.moving] === undefined) return { do: 'nothing', why: 'another pod of its ReplicaSet has just begun to be moved', againMs: LOOK_SOON_MS };
    this.#turns.set(turnOf(pod, step), uid);
    return step;
  }

  /** Nothing where that cannot be told: the pod's owner writes both the name and what it names, and must not keep a pass from its end. */
  #movedFrom(pod: Pod): Promise<MovedFrom> {
    return movedFrom(this.sources.api, pod).catch((error: unknown) => {
      void this.showFailure(pod.metadata.uid, describeError(error));
      return {};
    });
  }

  /** What it was admitted with, in the namespace as it is now, when a certified decision put it where it is. */
  async #certified(pod: Pod): Promise<AdmissionFacts | undefined> {
    const { admissions, decisions, namespaceLabels } = this.sources;
    const { uid, namespace } = pod.metadata;
    const [facts, node] = [await admissions.of(uid), await decisions.nodeOf(pod)];
    if (!facts?.pod || node !== pod.spec.nodeName) return undefined;
    return { ...withLabels(facts, { ...facts.pod.labels, ...placeLabels(pod) }), namespace: { name: namespace, labels: namespaceLabels(namespace) ?? {} } };
  }

  /** It came past admission, or was there before its namespace was enforced: what has no certificate does not go on running. */
  async #uncertified(pod: Pod): Promise<PassResult> {
    const { uid, namespace, name } = pod.metadata;
    const first = this.#suspects.get(uid);
    const now = performance.now();
    if (first === undefined) this.#suspects.set(uid, now);
    if (first === undefined || now - first < LOOK_TWICE_MS) return { quiet: 'no certified decision is seen for it yet', againMs: LOOK_TWICE_MS };
    // The watch may still have a former namespace of that name.
    const live = await namespaceNow(this.sources.api, namespace);
    if (live && enforcingCluster(this.sources.client.policySet(), { name: namespace, labels: live.metadata.labels ?? {} }) === null) return { quiet: 'its namespace is not enforced by now', againMs: LOOK_TWICE_MS };
    const judgement = stopped('NotCertified', `pod ${namespace}/${name} ${isOver(pod) ? 'ran' : 'runs'} on ${pod.spec.nodeName} without a certified decision`);
    return this.#act(pod, judgement, await this.#decide(pod, judgement));
  }

  async #act(pod: Pod, judgement: Judgement, step: Step): Promise<PassResult> {
    const before = this.sources.running.judged(pod.metadata.uid);
    if (step.do === 'nothing' || step.do === 'mark') {
      if (step.do === 'mark') await this.#patch(pod, { labels: { [RUNTIME_LABELS.region]: step.region } });
      const action = isViolating(judgement) ? before?.action : undefined;
      this.#show(pod, { judgement, ...(action ? { action } : {}) });
      return step.do === 'mark' ? { quiet: 'its region is marked' } : { quiet: step.why, ...(step.againMs === undefined ? {} : { againMs: step.againMs }) };
    }
    const done = await this.#asFarAsNeeded(pod, judgement, step);
    if (!done) return this.#forget(pod.metadata.uid, 'the pod is gone');
    this.#taken.set(pod.metadata.uid, stepOn(pod, step));
    let receipt: ReceiptReference | undefined;
    try {
      const { transactionId: id, height } = await done.receipt;
      receipt = { id, height };
      return { receiptId: receipt.id };
    } finally {
      // Also where the chain does not answer: whoever misses the pod is told why.
      await this.#tell(pod, judgement, { action: did[done.step.do], what: done.what, receipt });
    }
  }

  async #tell(pod: Pod, judgement: Judgement, { action, what, receipt }: { action: string; what: string; receipt: ReceiptReference | undefined }): Promise<void> {
    this.sources.metrics.enforcements.inc({ action });
    this.#show(pod, { judgement, action: { did: action, ...(receipt ? { receipt } : {}) } });
    const { because } = judgement;
    const note = `${what}: ${because?.message ?? 'it may run again'}${receipt ? ` (receipt ${receipt.id})` : ''}${because?.cure ? `; to cure it, ${because.cure}` : ''}`;
    await this.sources.events.record(pod, { type: action === did.restore ? 'Normal' : 'Warning', reason: action, note, action: 'Enforce' });
  }

  /** What the API server does not let be moved, as for somebody's webhook, is cut off; and what it does not let be cut off, as for a quota, its size or others' writes, goes. */
  async #asFarAsNeeded(pod: Pod, judgement: Judgement, step: Action): Promise<Done | undefined> {
    const deed = { ...aboutPod(pod, judgement), ...this.#deedOf(pod, step), seen: pod };
    const { faults, receipt } = await this.sources.journal.carryOut([deed]);
    // Until the watch tells of it, or the move is late.
    if (step.do === 'detach' && receipt) this.#turns.set(turnOf(pod, step), pod.metadata.uid, { ttl: MOVED_WITHIN_MS });
    if (faults.size === 0) return receipt && { step, what: deed.action, receipt };
    const error = faults.get(deed);
    if (isCut(pod) || !isHindrance(error)) throw error;
    if (step.do === 'cut') return this.#asFarAsNeeded(pod, judgement, { do: 'stop', why: `it cannot be cut off: ${error.code === 'Invalid' ? withoutValues(error.message) : error.message}` });
    if (step.do !== 'detach' || (step.instead.do !== 'cut' && step.instead.do !== 'stop')) throw error;
    this.#turns.delete(turnOf(pod, step));
    return this.#asFarAsNeeded(pod, judgement, step.instead);
  }

  /** There is nothing to do when the pod is gone. */
  #deedOf(pod: Pod, step: Action): Pick<Doable, 'action' | 'trace' | 'do'> {
    const { name, namespace, uid, deletionTimestamp } = pod.metadata;
    const on = { kind: 'Pod', namespace, name, uid } as const;
    const labelling = (labels: object, more: object = {}) => ({ trace: { ...on, has: { metadata: { labels } } }, do: (signal?: AbortSignal) => this.#patch(pod, { labels, ...more }, signal) });
    const removing = (why: string | undefined, remove = () => removePod(this.sources.api, pod)) => ({
      action: `removed pod ${name} from ${pod.spec.nodeName}${why === undefined ? '' : `, for ${why}`}`,
      trace: { ...on, wasDue: deletionTimestamp, has: 'gone' } as const,
      do: remove,
    });
    switch (step.do) {
      case 'detach': {
        // Without its hash it runs on, and its ReplicaSet makes another.
        const labels = { ...Object.fromEntries(Object.values(TEMPLATE_HASHES).map((label) => [label, null])), [RUNTIME_LABELS.moving]: step.controller };
        // Its ReplicaSet would take its name off the pod, which then outlived it and held up the deletion of its Workload.
        const ownerReferences = pod.metadata.ownerReferences?.map(({ apiVersion, kind, name: owner, uid }) => ({ apiVersion, kind, name: owner, uid }));
        const action = `let go of pod ${name}, which runs on until the one that its ReplicaSet makes is placed on an allowed node and ready`;
        const { trace, do: label } = labelling(labels, { ownerReferences, annotations: step.annotations });
        return { action, trace, do: () => this.#overtakings.during(uid, RUNTIME_LABELS.moving, label) };
      }
      case 'removeMoved':
        return removing(step.replacedBy ? `pod ${step.replacedBy.metadata.name} serves on ${step.replacedBy.spec.nodeName}` : 'its ReplicaSet wants no other in its place');
      case 'cut': {
        const { trace, do: label } = labelling({ [RUNTIME_LABELS.cut]: 'true' }, { annotations: step.annotations });
        return { action: `cut all connections of pod ${name} by NetworkPolicy`, trace, do: () => this.sources.cutOff(namespace, () => this.#overtakings.during(uid, RUNTIME_LABELS.cut, label)) };
      }
      case 'restore':
        return { action: `let pod ${name} have connections again`, ...labelling({ [RUNTIME_LABELS.cut]: null }, { annotations: step.annotations }) };
      case 'stop':
        return removing(step.why, () => this.#stop(pod));
    }
  }

  /** A Job may be told not to count that among its tries. */
  #stop(pod: Pod): Promise<boolean> {
    const options = { gracePeriodSeconds: graceOf(pod) };
    const isOfJob = pod.metadata.ownerReferences?.some(({ kind }) => kind === 'Job');
    return isOfJob && stays(pod) ? deletePod(this.sources.api, pod, STOPPED, options) : removePod(this.sources.api, pod, options);
  }

  async #patch({ metadata: { name, namespace, uid } }: Pod, metadata: object, signal?: AbortSignal): Promise<boolean> {
    try {
      await this.sources.api.patch(RESOURCES.Pod.path(name, namespace), 'application/merge-patch+json', { metadata: { uid, ...metadata } }, {}, signal);
      return true;
    } catch (error) {
      // Another uid: the pod is another one by now.
      if (isKubeError(error, 'NotFound', 'Conflict')) return false;
      throw error;
    }
  }

  #show(pod: Pod, judged: { judgement: Judgement; action?: { did: string; receipt?: ReceiptReference } }): void {
    this.sources.running.setJudged(pod.metadata.uid, { pod: pod.metadata.name, ...judged });
    this.sources.found(pod);
  }

  #forget(uid: string, quiet: string): PassResult {
    this.#suspects.delete(uid);
    this.#taken.delete(uid);
    this.sources.running.setJudged(uid, undefined);
    return { quiet };
  }
}

/** Any pod can name any owner. One that is cut off, and whose move fails again and again, takes no turn from those that are not. */
const turnOf = (pod: Pod, { controller }: { controller: string }): string => JSON.stringify([pod.metadata.namespace, isCut(pod), controller]);

/** A removal may write the pod's status first. */
const stepOn = ({ metadata }: Pod, step: Step): string => `${step.do} ${step.do === 'stop' ? metadata.deletionTimestamp : metadata.resourceVersion}`;

/** Of this pod or its namespace: to ask again would not help. */
const isHindrance = (error: unknown): error is KubeError => isKubeError(error, 'Overtaken') || isTooLarge(error) || (isKubeError(error, 'Forbidden', 'Invalid') && isOfObject(error));

function aboutPod({ metadata: { namespace, name, uid } }: Pod, { because }: Judgement): Pick<Doable, 'object' | 'reason'> {
  const reason = because ? `${[because.kind, because.name, because.rule].filter(Boolean).join('/')}: ${faultAndCure(because)}` : 'policy allows it again';
  return { object: { kind: 'Pod', namespace, name, uid }, reason };
}

const graceOf = ({ spec }: Pod): number => Math.min(Number(spec['terminationGracePeriodSeconds'] ?? STOP_WITHIN_S), STOP_WITHIN_S);

/** An outline may have been changed in any way. */
function notAsAdmitted(pod: Pod, facts: AdmissionFacts): Judgement | undefined {
  const { namespace, name } = pod.metadata;
  if (isOutline(pod)) return stopped('TooLarge', whyLeftOut('Pod', { namespace, name }));
  const changed = changedSince(facts.pod!, pod);
  return changed === undefined ? undefined : stopped('ChangedAfterAdmission', `pod ${namespace}/${name}: ${changed}`);
}

/** No policy has to say so. */
function stopped(code: string, message: string): Judgement {
  const because = guard(code, message, 'its controller makes one that asks for a verdict');
  return { verdict: { ...judgementless, message, violations: [because] }, remedy: 'stop', because };
}

/** Of a pod that nobody judged. */
const judgementless: Judgement['verdict'] = {
  decision: 'refuse',
  light: 'Red',
  policyHeight: 0,
  legal: { compliant: false, agreements: [], reason: '' },
  violations: [],
  warnings: [],
  flows: [],
  obligations: [],
  evaluated: [],
  allowedRegions: null,
  message: '',
};
