// Keeps the NetworkPolicies of one namespace as the traffic light wants them: makes, mends what was edited by hand, and takes away. Keys are namespaces.
import { isDeepStrictEqual } from 'node:util';
import { boundedCache } from '../../api/boundedCache.js';
import { DAY_MS } from '../../api/durations.js';
import type { EncCluster } from '../../api/index.js';
import { CUT_POLICY, isCut, RUNTIME_LABELS } from '../../api/labels.js';
import { enforcedByNetwork } from '../../api/networkEnforces.js';
import type { ChainClient } from '../../chain/client/types.js';
import { enforcingCluster } from '../../policy/enforcingCluster.js';
import type { PolicySet } from '../../policy/types.js';
import type { Trace } from '../journal/deed.js';
import type { Doable, Journal } from '../journal/journal.js';
import { ReceiptWait } from '../journal/receiptWait.js';
import type { Informer } from '../../kube/informer.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isOfObject, KubeError } from '../../kube/kubeError.js';
import { keyOf, RESOURCES, within, type KubeList, type Pod } from '../../kube/kubeObject.js';
import type { OperatorMetrics } from '../runtime/metrics.js';
import { mergePatch } from '../runtime/statusWriter.js';
import type { Notice } from '../notices/notice.js';
import { nextLate, readOwed, toldOf, type NoticeBook, type Owed } from '../notices/noticeBook.js';
import { isOver } from '../scheduler/decide.js';
import type { AdmissionBook } from './admissionBook.js';
import type { ClusterDns } from './clusterDns.js';
import { answered, QuestionBook, writtenOf, type Question, type Questions } from './flowQuestions.js';
import { HeldCuts } from './heldCuts.js';
import { NetworkPolicyPending, type NetworkGate } from './networkGate.js';
import { cutPolicy, LIGHTS_ANNOTATION, nextEnd, nextWindow, NOTICES_ANNOTATION, wantedPolicies, type NetworkPolicy } from './networkPolicies.js';
import { contentOf, NetworkPolicyWriter, REMEMBERED } from './networkPolicyWriter.js';
import { OpenCuts } from './openCuts.js';
import { cuts } from './openedBy.js';
import type { RunningPods } from './runningPods.js';

export interface NetworkSources {
  client: ChainClient;
  journal: Pick<Journal, 'carryOut'>;
  api: KubeApi;
  metrics: OperatorMetrics;
  running: RunningPods;
  admissions: AdmissionBook;
  encClusters: Informer<EncCluster>;
  /** Those that the operator made, indexed by namespace. */
  networkPolicies: Informer<NetworkPolicy>;
  othersNetworkPolicies: Pick<Informer<NetworkPolicy>, 'get'>;
  namespaceLabels: (name: string) => Record<string, string> | undefined;
  dns?: ClusterDns | undefined;
  gate: NetworkGate;
  notices: NoticeBook;
  /** There is a notice for this recipient. */
  tell: (to: string) => void;
  /** The cut of the namespace cannot be relied on any more. */
  keptOpen: (namespace: string) => void;
  /** What time it is for the validators, ms since the epoch. */
  now: () => number;
}

interface Change extends Doable {
  code: 'Made' | 'Changed' | 'Mended' | 'Removed';
}

function changeOf(code: Change['code'], policy: NetworkPolicy, trace: Pick<Trace, 'uid' | 'unlessAt' | 'has'>, write: Doable['do']): Change {
  const { name, namespace = '' } = policy.metadata;
  return {
    code,
    object: { kind: 'NetworkPolicy', namespace, name, uid: '' },
    reason: code === 'Mended' ? `somebody changed or deleted ${name}; put right` : 'the traffic light of the data in this namespace',
    action: `${code} ${name}: ${contentOf(policy).lights ?? 'no traffic'}`,
    trace: { kind: 'NetworkPolicy', namespace, name, ...trace },
    do: write,
  };
}

const noticesOf = ({ metadata }: NetworkPolicy) => metadata.annotations?.[NOTICES_ANNOTATION];

/** In one pass, and their removal calls for the next: anybody can give thousands our label, and the wanted ones would wait for all. */
const MOST_REMOVED = 64;
const LONGEST_WAIT_MS = DAY_MS;

export class NetworkReconciler implements Reconciler {
  readonly name = 'NetworkPolicy';
  readonly #writer: NetworkPolicyWriter;
  readonly #held = new HeldCuts(() => this.sources.now());
  /** By namespace, the removal of its cut, which may be under way. */
  readonly #uncutting = boundedCache<Promise<unknown>>(REMEMBERED);
  readonly #openCuts = new OpenCuts();
  /** What is deleted comes back, and what expires is closed, also while the chain stands still. */
  readonly #wait = new ReceiptWait(512);
  #book: QuestionBook | undefined;

  constructor(private readonly sources: NetworkSources) {
    this.#writer = new NetworkPolicyWriter(sources.api);
  }

  async reconcile(namespace: string): Promise<PassResult> {
    // It is gone, and its NetworkPolicies go with it; or the watch lags, and it may well be enforced.
    if (!this.sources.namespaceLabels(namespace) && this.#present(namespace).length > 0) return { quiet: 'the namespace is not known' };
    // It may have been edited while the pass before went on, which ended the count.
    this.seen(cutPolicy(namespace));
    this.#held.review(namespace);
    const set = this.sources.client.policySet();
    const wanted = await this.#wanted(namespace, set);
    if (wanted.policies.length + this.#present(namespace).length === 0 && !this.#held.has(namespace)) this.#writer.forget(namespace);
    const faults = new Map<string, unknown>();
    const unwanted = this.#present(namespace).filter((policy) => !this.#isCutting(policy) && !wanted.policies.some(({ metadata }) => metadata.name === policy.metadata.name));
    const changes = unwanted.slice(0, MOST_REMOVED).map((policy) => this.#removal(policy));
    // Each by itself: whoever keeps one from being made or removed, as by a quota, keeps no other.
    for (const policy of wanted.policies) {
      const change = this.#changeTo(policy);
      if (change) changes.push(change);
      else await this.#keep(policy).catch((error: unknown) => faults.set(policy.metadata.name, error));
    }
    const outcome = await this.sources.journal.carryOut(changes);
    for (const [{ object }, error] of outcome.faults) faults.set(object.name, error);
    if (!faults.has(CUT_POLICY)) this.#openCuts.settled(namespace, this.sources.now());
    for (const { code } of outcome.done) this.sources.metrics.networkPolicies.inc({ code });
    this.sources.gate.wrote(namespace, set, writtenOf(wanted.asked, faults));
    const receipt = outcome.receipt ? await this.#wait.for(namespace, outcome.receipt.then(({ transactionId }) => ({ receiptId: transactionId }))) : { quiet: 'its NetworkPolicies are as the traffic light wants them' };
    for (const fault of faults.values()) throw fault;
    const again = wanted.nextEnd === undefined ? {} : { againMs: Math.min(LONGEST_WAIT_MS, Math.max(0, wanted.nextEnd - this.sources.now())) };
    return { ...receipt, ...again };
  }

  /** Whether what limits a pod's flows is written; if not, the gate wakes it. Throws NetworkPolicyPending where that cannot be done. */
  async isReadyFor({ metadata }: Pod): Promise<boolean> {
    const { admissions, client, gate, namespaceLabels } = this.sources;
    const facts = await admissions.of(metadata.uid);
    const set = client.policySet();
    const labels = namespaceLabels(metadata.namespace);
    if (!facts?.data || !facts.pod) return true;
    if (!labels) throw new NetworkPolicyPending(`the operator has not heard of namespace ${metadata.namespace} yet`);
    // The watch or the policies lag, or the labels are about to be put back.
    if (enforcingCluster(set, { name: metadata.namespace, labels }) === null) throw new NetworkPolicyPending(`the operator does not see namespace ${metadata.namespace} enforced, as it was when the pod was admitted; if it is not any more, delete the pod`);
    return gate.lets(metadata, this.#bookOf(set).of(facts), set);
  }

  /** Writes the cut and then has a pod labelled, so that it is cut off from the moment on at which it is. */
  cutOff<T>(namespace: string, label: () => Promise<T>): Promise<T> {
    return this.#held.during(namespace, async () => {
      const policy = cutPolicy(namespace);
      this.seen(policy);
      await this.#uncutting.get(namespace);
      // The pod's receipt tells of it.
      await (this.#changeTo(policy)?.do() ?? this.#keep(policy));
      this.#openCuts.settled(namespace, this.sources.now());
      return label();
    });
  }

  /** To be called with each NetworkPolicy that has changed. The time for which a cut stays as somebody left it counts, whatever becomes of the tries to put it right; one that is missing only if `wasThere`, for the watch may lag. */
  seen({ metadata: { name, namespace = '' } }: NetworkPolicy, wasThere = false): void {
    if (name !== CUT_POLICY) return;
    const { othersNetworkPolicies, running, now } = this.sources;
    const wanted = cutPolicy(namespace);
    const live = this.#live(wanted) ?? othersNetworkPolicies.get(keyOf(wanted));
    if (live && cuts(live, this.sources.dns)) return this.#openCuts.settled(namespace, now());
    if (!(live ?? wasThere) || !(this.#held.has(namespace) || running.inNamespace(namespace).some(isCut))) return;
    this.#countOpen(namespace);
    this.#openCuts.lookAgain(namespace, () => this.seen(wanted, true));
  }

  isKeptOpen(namespace: string): boolean {
    return this.#openCuts.isKeptOpen(namespace);
  }

  showFailure(): Promise<void> {
    return Promise.resolve();
  }

  #countOpen(namespace: string): void {
    if (this.#openCuts.failed(namespace, this.sources.now())) this.sources.keptOpen(namespace);
  }

  #present(namespace: string): NetworkPolicy[] {
    return this.sources.networkPolicies.byIndex(namespace);
  }

  async #wanted(namespace: string, set: PolicySet): Promise<{ policies: NetworkPolicy[]; asked: Questions[]; nextEnd: number | undefined }> {
    const { namespaceLabels, encClusters } = this.sources;
    const labels = namespaceLabels(namespace) ?? {};
    const cluster = enforcingCluster(set, { name: namespace, labels });
    if (cluster === null) {
      this.#owed(namespace, [], 0);
      return { policies: [], asked: [], nextEnd: this.#held.until(namespace) };
    }
    const elsewhere = enforcedByNetwork(encClusters.get(cluster)?.metadata.annotations);
    const time = this.sources.now();
    const asked = await this.#questions(namespace, set);
    const answers = await answered(asked, { name: namespace, labels }, set, { time, elsewhere });
    const owed = this.#owed(namespace, answers.flatMap(({ notices }) => notices), time);
    const groups = answers.map(({ group }) => ({ ...group, told: toldOf(owed.filter(({ notice }) => notice.classification === group.classification && notice.sourceRegion === group.sourceRegion), time) }));
    const anyCut = await this.#needsCut(namespace);
    const ends = [nextEnd(groups, time), nextLate(owed, time), groups.length > 0 ? nextWindow(set, time) : undefined, this.#held.until(namespace)].filter((end) => end !== undefined);
    return { policies: wantedPolicies(namespace, groups, anyCut, this.sources.dns), asked, nextEnd: ends.length > 0 ? Math.min(...ends) : undefined };
  }

  /** Only on the API server's word is a cut given up: a pod with the label is selected by no other policy, and the watch of pods may lag. */
  async #needsCut(namespace: string): Promise<boolean> {
    const { api, running } = this.sources;
    const cut = cutPolicy(namespace);
    if (this.#held.has(namespace) || running.inNamespace(namespace).some(isCut)) return true;
    if (!this.#live(cut) && !this.#writer.appliedOf(cut)) return false;
    const labelled = await api.get<KubeList<Pod>>(within(namespace, RESOURCES.Pod).collection, { labelSelector: `${RUNTIME_LABELS.cut}=true`, limit: 1 }).catch(() => undefined);
    if (labelled?.items.length !== 0 || labelled.metadata.continue) this.#held.hold(namespace);
    else if (!this.#held.has(namespace)) this.#writer.forget(namespace, [CUT_POLICY]);
    return this.#held.has(namespace);
  }

  /** Notices that the namespace's flows call for; those that wait are sent. */
  #owed(namespace: string, notices: readonly Notice[], time: number): Owed[] {
    const left = () => new Map(this.#present(namespace).flatMap(({ metadata }) => [...readOwed(metadata.annotations?.[NOTICES_ANNOTATION])]));
    const owed = this.sources.notices.want(namespace, notices, time, left);
    for (const to of new Set(owed.filter(({ since }) => since > 0).map(({ notice }) => notice.to))) this.sources.tell(to);
    return owed;
  }

  /** Pods of one class and region ask few distinct questions; each is asked once. */
  async #questions(namespace: string, set: PolicySet): Promise<Questions[]> {
    const { running, admissions, gate } = this.sources;
    await this.#lookUp(running.inNamespace(namespace));
    // Nothing is awaited from here on: a pod that the gate has let through is among these.
    const book = this.#bookOf(set);
    const groups = new Map<string, Questions>();
    const pods = running.inNamespace(namespace);
    const goingOn = new Set<string>();
    for (const pod of [...pods.filter((one) => !isOver(one)), ...pods.filter(isOver)]) {
      const admitted = admissions.known(pod.metadata.uid);
      if (!admitted?.data || !admitted.pod) continue;
      const { classification, sourceRegion } = admitted.data;
      const key = `${classification}/${sourceRegion}`;
      // What has ended, and is kept, closes nothing for those that run; alone, it keeps their NetworkPolicy.
      if (!isOver(pod)) goingOn.add(key);
      else if (goingOn.has(key)) continue;
      const entry = groups.get(key) ?? { group: { classification, sourceRegion }, questions: new Map<string, Question>() };
      for (const facts of book.askedBy(pod, admitted)) {
        const text = book.of(facts);
        const question = entry.questions.get(text) ?? { first: facts, askers: [] };
        if (facts.time < question.first.time) question.first = facts;
        question.askers.push([pod, facts]);
        entry.questions.set(text, question);
      }
      groups.set(key, entry);
    }
    const asked = [...groups.values()];
    gate.keep(namespace, (question) => asked.some(({ questions }) => questions.has(question)));
    return asked;
  }

  #bookOf(set: PolicySet): QuestionBook {
    if (this.#book?.set !== set) this.#book = new QuestionBook(set);
    return this.#book;
  }

  /** What runs is looked up where it is not remembered, as after a start: passed over, its flows would be open. */
  async #lookUp(pods: readonly Pod[]): Promise<void> {
    const { admissions } = this.sources;
    for (const pod of pods) {
      const { uid } = pod.metadata;
      if (pod.spec.nodeName !== undefined && !isOver(pod) && !admissions.known(uid)?.pod) await admissions.of(uid);
    }
  }

  /** Its cut was asked for, which may have been since it was decided what is wanted. */
  #isCutting({ metadata: { name, namespace = '' } }: NetworkPolicy): boolean {
    return name === CUT_POLICY && this.#held.has(namespace);
  }

  #removal(policy: NetworkPolicy): Change {
    const { name, namespace = '', uid } = policy.metadata;
    return changeOf('Removed', policy, { uid, has: 'gone' }, async () => {
      if (this.#isCutting(policy)) return false;
      const removal = this.#writer.remove(policy);
      if (name === CUT_POLICY) this.#uncutting.set(namespace, Promise.allSettled([removal]));
      return removal;
    });
  }

  #live(policy: NetworkPolicy): NetworkPolicy | undefined {
    return this.sources.networkPolicies.get(keyOf(policy));
  }

  /** Undefined where it is as wanted. */
  #changeTo(policy: NetworkPolicy): Change | undefined {
    const { name, namespace = '' } = policy.metadata;
    const content = contentOf(policy);
    const live = this.#writer.mayBeGone(policy) ? undefined : this.#live(policy);
    const asWanted = live && isDeepStrictEqual(contentOf(live), content) ? live : undefined;
    const mayBeOther = this.#writer.mayBeOther(policy);
    if (asWanted && !mayBeOther) return undefined;
    const before = this.#writer.appliedOf(policy);
    const isMend = before !== undefined && !mayBeOther;
    const has = { metadata: { annotations: { [LIGHTS_ANNOTATION]: content.lights ?? null } }, spec: mergePatch(live?.spec ?? {}, policy.spec) };
    return changeOf(isMend ? 'Mended' : live ? 'Changed' : 'Made', policy, { unlessAt: [before?.version, live?.metadata.resourceVersion].filter((version) => version !== undefined), has }, async () => {
      const { resourceVersion: version } = (await this.#put(policy, live)).metadata;
      // It changed nothing: the watch has yet to tell of what was written last, or was right.
      const isSame = [this.#writer.appliedOf(policy)?.version, asWanted?.metadata.resourceVersion].includes(version);
      this.#writer.remember(policy, version);
      if (isMend && !isSame && name === CUT_POLICY) this.#openCuts.mended(namespace);
      return !isSame;
    });
  }

  async #put(policy: NetworkPolicy, live: NetworkPolicy | undefined): Promise<NetworkPolicy> {
    const { name, namespace = '' } = policy.metadata;
    try {
      const stored = await this.#writer.put(policy, live);
      if (name === CUT_POLICY && !cuts(stored, this.sources.dns)) throw new KubeError('Forbidden', 403, `NetworkPolicy ${CUT_POLICY} is changed as it is written, as by a mutating webhook: exempt it`);
      return stored;
    } catch (error) {
      if (name === CUT_POLICY && isOfObject(error)) this.#countOpen(namespace);
      else this.seen(policy);
      throw error;
    }
  }

  /** Of one that is as wanted: who was told of the flows changes nothing about them. */
  async #keep(policy: NetworkPolicy): Promise<void> {
    const live = this.#live(policy)!;
    const written = noticesOf(live) === noticesOf(policy) ? undefined : await this.#writer.apply(policy, live);
    this.#writer.remember(policy, written?.metadata.resourceVersion ?? this.#writer.appliedOf(policy)?.version ?? live.metadata.resourceVersion);
  }
}
