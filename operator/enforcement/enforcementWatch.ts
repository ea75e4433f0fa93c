// Follows every change to the running pods that it concerns: of a policy set, a pod, a namespace, a node, the end of an exception, of a rule's time of day or of the rule, the beginning or end of an agreement; and all of them once in a while, for what else time alone changes.
import { isDeepStrictEqual } from 'node:util';
import { RUNTIME_LABELS } from '../../api/labels.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { PolicySet } from '../../policy/types.js';
import type { Change } from '../../kube/informer.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { WorkQueue } from '../runtime/workQueue.js';
import type { AdmissionBook } from './admissionBook.js';
import { concernedBy } from './affected.js';
import { nextEnding } from './exceptionEnds.js';
import { asksForNode } from './judge.js';
import { nextWindow } from './networkPolicies.js';
import type { NodeRegions } from './nodeRegions.js';
import { isReadyButForCut } from './readinessGate.js';
import type { RunningPods } from './runningPods.js';
import { subjectKeyOf } from './subjectKey.js';

type Queued = { queue: Pick<WorkQueue, 'add' | 'addAfter'> };

/** Before a pass over a namespace's NetworkPolicies. It takes a look at each pod, so where there are many it is made less often. */
export const networkPauseMs = (pods: number): number => Math.min(1_000, pods / 4);
/** Pods come in numbers: what is said of a whole namespace is said once for all that came meanwhile. */
const GATHER_MS = 100;
/** Bound, running and ready come one after the other. */
const SETTLED_MS = 500;
/** More than blocks are late. */
const JUMP_MS = 15_000;
/** setTimeout takes no more; it is then set again. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export interface WatchSources {
  client: Pick<ChainClient, 'policySet'>;
  running: RunningPods;
  admissions: AdmissionBook;
  regions: NodeRegions;
  queues: { enforcement: Queued; networks: Queued };
  /** Has a pod's PolicyReport written anew. */
  report: (pod: Pod) => void;
  /** Time alone has changed what is allowed. */
  turned: () => void;
  /** What time it is for the validators, ms since the epoch. */
  now: () => number;
}

/** Changes of a pod that its judgement, or a move that waits for it, depends on. */
function matters(old: Pod, pod: Pod): boolean {
  return (
    // Its node; or another image, which admission lets nobody give it.
    !isDeepStrictEqual(old.spec, pod.spec) ||
    old.status?.phase !== pod.status?.phase ||
    old.metadata.deletionTimestamp !== pod.metadata.deletionTimestamp ||
    isReadyButForCut(old) !== isReadyButForCut(pod) ||
    JSON.stringify(old.metadata.labels) !== JSON.stringify(pod.metadata.labels)
  );
}

/** The first after `time` that a rule or an agreement names, or Infinity. The ledger tells of an agreement's end too, but only in a block. */
function nextDate({ rules, agreements }: Pick<PolicySet, 'rules' | 'agreements'>, time: number): number {
  const ofRules = rules.flatMap(({ spec }) => spec.obligations ?? []).flatMap(({ type, parameters }) => (type === 'expire' ? (parameters?.at ?? []) : []));
  const ofAgreements = agreements.flatMap(({ state, spec: { terms } }) => (state === 'InForce' ? [terms.validFrom, terms.validUntil] : []));
  return [...ofRules, ...ofAgreements].map((date) => Date.parse(date)).reduce((least, at) => (at > time && at < least ? at : least), Infinity);
}

export class EnforcementWatch {
  #set: PolicySet | undefined;
  #ending: NodeJS.Timeout | undefined;
  /** What ended until then has been followed; ms since the epoch. */
  #followed = 0;
  /** How far the validators' time was ahead of that of this program's timers, when all of these were set. */
  #aheadMs = Infinity;

  constructor(private readonly sources: WatchSources) {}

  /** When the admissions are loaded, so that a full scan asks the ledger nothing pod by pod. */
  start(): void {
    this.#set = this.sources.client.policySet();
    this.#followTime();
  }

  /** To be called with every block. Timers do not run while a machine sleeps. */
  block(): void {
    if (this.sources.now() - performance.now() < this.#aheadMs + JUMP_MS) return;
    this.#followTime();
    this.sources.turned();
  }

  #followTime(): void {
    this.#followed = this.sources.now();
    this.#aheadMs = this.#followed - performance.now();
    this.everything();
    this.#awaitEnding();
  }

  stop(): void {
    clearTimeout(this.#ending);
  }

  everything(): void {
    for (const pod of this.sources.running.all()) this.#look(pod);
    for (const namespace of this.sources.running.namespaces()) this.sources.queues.networks.queue.add(namespace);
  }

  pod(change: Change<Pod>): void {
    const { running, queues } = this.sources;
    const { object } = change;
    if (change.type === 'deleted') {
      running.remove(object.metadata.uid);
      running.setJudged(object.metadata.uid, undefined);
      this.sources.report(object);
    } else running.put(object);
    // Left behind by its controller, or adopted.
    if (change.type === 'updated' && subjectKeyOf(change.old) !== subjectKeyOf(object)) for (const pod of [change.old, object]) this.sources.report(pod);
    // Its report may have been collected.
    if (change.type === 'updated' && object.metadata.deletionTimestamp !== undefined) this.sources.report(object);
    if (change.type === 'updated' && !matters(change.old, object)) return;
    // It was judged for this node when it was placed: what its start changes is looked at once.
    queues.enforcement.queue.addAfter(object.metadata.uid, change.type === 'deleted' ? 0 : SETTLED_MS);
    queues.networks.queue.addAfter(object.metadata.namespace, Math.max(GATHER_MS, networkPauseMs(running.countIn(object.metadata.namespace))));
    // A pod that is being moved may have waited for this one.
    for (const one of running.movingIn(object.metadata.namespace)) this.#look(one);
    this.#nextAfter(object);
  }

  /** Where a pod has been moved, or the one in its place has a node, the next of its ReplicaSet may have its turn. */
  #nextAfter({ metadata: { namespace, labels, ownerReferences } }: Pod): void {
    const { running } = this.sources;
    const isLeft = ({ uid }: { uid: string }) => running.movingIn(namespace).some(({ metadata }) => metadata.labels?.[RUNTIME_LABELS.moving] === uid);
    const from = labels?.[RUNTIME_LABELS.moving] ?? ownerReferences?.find(isLeft)?.uid;
    if (from === undefined) return;
    const waits = ({ metadata }: Pod) => metadata.ownerReferences?.some(({ uid, controller }) => controller && uid === from) && running.judged(metadata.uid)?.judgement.remedy === 'migrate';
    const next = running.inNamespace(namespace).find(waits);
    if (next) this.#look(next);
  }

  namespace(name: string): void {
    for (const pod of this.sources.running.inNamespace(name)) this.#look(pod);
    this.sources.queues.networks.queue.add(name);
  }

  /** Another NetworkPolicy may open what is cut. */
  cutPods(namespace: string): void {
    for (const pod of this.sources.running.inNamespace(namespace)) if (pod.metadata.labels?.[RUNTIME_LABELS.cut] !== undefined) this.#look(pod);
  }

  /** A NetworkPolicy may have begun or ceased to open what the traffic light closes. */
  openedFlows(namespace: string): void {
    const { running, report } = this.sources;
    for (const pod of running.inNamespace(namespace)) if (running.judged(pod.metadata.uid)) report(pod);
  }

  node(name: string): void {
    this.sources.regions.forget(name);
    for (const uid of this.sources.running.onNode(name)) this.sources.queues.enforcement.queue.add(uid);
  }

  /** The ledger has been told of its labels, among much else: only pods about which a rule asks for their node. */
  nodeReported(name: string): void {
    const { client, running, admissions, regions, queues } = this.sources;
    regions.reported(name);
    for (const uid of running.onNode(name)) {
      const facts = admissions.known(uid);
      if (!facts?.data || asksForNode(client.policySet(), facts)) queues.enforcement.queue.add(uid);
    }
  }

  /** Only pods whose data the change speaks of; those whose data is not known yet too. */
  policies(): void {
    const { client, running, admissions, queues } = this.sources;
    const before = this.#set;
    const after = client.policySet();
    this.#set = after;
    const concerned = before ? concernedBy(before, after) : () => true;
    const namespaces = new Set<string>();
    for (const pod of running.all()) {
      const facts = admissions.known(pod.metadata.uid);
      if (facts?.data && !concerned(facts.data, facts.cluster)) continue;
      this.#look(pod);
      namespaces.add(pod.metadata.namespace);
    }
    for (const namespace of namespaces) queues.networks.queue.add(namespace);
    this.#awaitEnding();
  }

  /** What an exception, a rule or an agreement let run is judged again in the moment in which that ends, and so is what waits for an agreement when that begins. */
  #awaitEnding(): void {
    const { now, turned } = this.sources;
    clearTimeout(this.#ending);
    const { exceptions = [], rules = [], agreements = [] } = this.#set ?? {};
    const { at = Infinity, namespaces = [] } = nextEnding(exceptions, this.#followed) ?? {};
    const turn = Math.min(nextWindow({ rules }, this.#followed) ?? Infinity, nextDate({ rules, agreements }, this.#followed));
    if (Math.min(at, turn) === Infinity) return;
    const ended = () => {
      if (now() >= turn) {
        this.#followed = now();
        this.everything();
        turned();
      } else if (now() >= at) {
        this.#followed = at;
        for (const namespace of namespaces) this.namespace(namespace);
      }
      this.#awaitEnding();
    };
    this.#ending = setTimeout(ended, Math.max(0, Math.min(at - now(), turn - now(), LONGEST_TIMER_MS))).unref();
  }

  #look({ metadata }: Pod): void {
    this.sources.queues.enforcement.queue.add(metadata.uid);
  }
}
