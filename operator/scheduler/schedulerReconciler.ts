// The scheduler: asks the chain for a placement, believes it only when proved, binds, and reports what becomes of the pod. Keys are pod uids.
import { boundedCache } from '../../api/boundedCache.js';
import { Gate } from '../../api/gate.js';
import { legacyPodSpecHash, podSpecHash } from '../../chain/client/podSpecHash.js';
import type { ChainClient, FinalisedResult } from '../../chain/client/types.js';
import { stateKeys, type NodeRecord, type SchedulingDecision, type WaitingRecord } from '../../chain/types.js';
import { constraintsFrom } from '../../policy/pod/constraintsFrom.js';
import { nodeTerms } from '../../policy/pod/podFacts.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import type { ResourceUsage } from '../../receipts/types.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import type { NodeRegions } from '../enforcement/nodeRegions.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import { isLeftOut } from '../ledger/isLeftOut.js';
import { LedgerVersion } from '../ledger/ledgerVersion.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { ifThere, isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, type Pod } from '../../kube/kubeObject.js';
import { whyLeftOut } from '../../kube/largeObjects.js';
import { isOutline, specHashOf } from '../podCopy.js';
import type { OperatorMetrics } from '../runtime/metrics.js';
import { bindPod } from './bindPod.js';
import { ClaimUsers } from './claimUsers.js';
import { claimVolumes, volumeNodes } from './claimVolumes.js';
import { decide, hasEnded, isHeld, stays, type Followed, type PodStep } from './decide.js';
import { deletePod } from './deletePod.js';
import { flowOf } from './flowOf.js';
import { NodeFull, type NodeRoom } from './nodeRoom.js';
import type { PodShow } from './podShow.js';
import { readTogether } from './readTogether.js';
import type { Published } from './storageCapacity.js';
import { VolumePending } from './volumePending.js';
import { ANYWAY_MS, type WaitingPods } from './waitingPods.js';

class SchedulingError extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
    this.name = 'SchedulingError';
  }
}

export interface SchedulerSources {
  client: ChainClient;
  chain: ChainWriter;
  api: KubeApi;
  show: PodShow;
  metrics: OperatorMetrics;
  /** By uid. */
  pod: (uid: string) => Pod | undefined;
  podsIn: (namespace: string) => Pod[];
  /** The decision about a pod, where it is known without asking the ledger. */
  placed: (uid: string) => Followed | undefined;
  waiting: WaitingPods;
  room: Pick<NodeRoom, 'take' | 'giveUp' | 'hasMoreThanKnown'>;
  published: Published;
  /** Whether pods of a namespace have verdicts. */
  isEnforced: (namespace: string) => boolean;
  regions: Pick<NodeRegions, 'of'>;
  /** What was measured of a pod. */
  usage: (uid: string) => ResourceUsage | undefined;
  /** Why a node is lost; undefined when it is not. */
  lost: (node: string) => string | undefined;
  /** What helps a pod that waits for a node with other labels; undefined when that is not known. */
  cure: (pod: Pod) => string | undefined;
  /** Whether the NetworkPolicy that limits a pod's flows is written; if not, the pod is queued again when it is. Throws NetworkPolicyPending. */
  isNetworkReady: (pod: Pod) => Promise<boolean>;
}

interface Memory {
  firstSeen: number;
  /** With why it was made, of a pod that is to be bound. */
  decision?: Followed & { message?: string };
  receiptId: string;
  /** Here, which a copy of the cluster that is behind does not tell. */
  bound?: true;
  released: boolean;
  /** Answers NotAdmitted so far. */
  tooEarly: number;
  /** Preemptions that were put off so far. */
  deferred: number;
}

type Transition = Extract<PodStep, { do: 'transition' }>;
type Preemption = NonNullable<WaitingRecord['preemption']>;
/** Where pods of others leave a node all the time, the ledger is always behind. */
const DEFERRED = { most: 3, ms: 1_000 };

/** Its verdict may be acknowledged but not yet in a block. After so many answers there is none: the pod did not come through the webhooks. */
const NOT_ADMITTED = 'NotAdmitted';
const TOO_EARLY_AT_MOST = 7;

/** The API server keeps 25 idle connections to a webhook: more bindings at once would each pay for a handshake on both sides. */
const BINDINGS_AT_ONCE = 24;

/** Kubernetes writes within a second into a volume whose it is. */
const TAKEN_MS = 60_000;

/** Autoscalers add nodes for these. Funds are looked at only once one fits, which they would otherwise remove and add again. */
const NEEDS_A_NODE = ['Waiting', 'InsufficientFunds', 'InArrears'];

const TO_A_NODE: readonly PodStep['do'][] = ['request', 'bind', 'placeAgain'];

/** Every node has a name. */
const NOWHERE = nodeTerms([{ matchFields: [{ key: 'metadata.name', operator: 'DoesNotExist' }] }]);

export class SchedulerReconciler implements Reconciler {
  readonly name = 'Scheduler';
  readonly #bindings = new Gate(BINDINGS_AT_ONCE);
  readonly #memory = boundedCache<Memory>(50_000);
  /** Wanted only for passes that were queued already. */
  readonly #ofReleased = boundedCache<Memory>(2_000);
  readonly #takenVolumes = boundedCache<string>(10_000, { ttl: TAKEN_MS });
  /** From where they are looked for before a pod is placed. */
  readonly #volumes: Pick<KubeApi, 'get'>;
  readonly #version: LedgerVersion;
  readonly #claimUsers: ClaimUsers;

  constructor(private readonly sources: SchedulerSources) {
    this.#volumes = readTogether(sources.api);
    this.#claimUsers = new ClaimUsers(sources.podsIn);
    this.#version = new LedgerVersion(sources.client);
  }

  async reconcile(uid: string): Promise<PassResult> {
    const pod = this.sources.pod(uid);
    const memory = this.#memoryOf(uid);
    // A pod that is not bound is asked for: the answer tells of a decision that was made before.
    if (pod && (pod.spec.nodeName || isHeld(pod))) memory.decision = await this.#decisionOf(uid, memory);
    const step = await this.#next(pod, memory);
    return TO_A_NODE.includes(step.do) && isOutline(pod!) ? this.#leaveAside(pod!) : this.#take(step, uid, pod, memory);
  }

  async #take(step: PodStep, uid: string, pod: Pod | undefined, memory: Memory): Promise<PassResult> {
    switch (step.do) {
      case 'nothing':
        return { quiet: step.why };
      case 'complain':
        await this.sources.show.complain(pod!, step.code, step.message);
        return { quiet: step.message };
      case 'request':
        return this.#request(pod!, memory);
      case 'bind':
        return memory.bound ? { quiet: 'it was bound a moment ago' } : this.#bindOrPlaceAgain(pod!, memory);
      case 'placeAgain':
        return this.#placeAgain(pod!, memory);
      case 'evict':
        return this.#evict(pod!, step.reason, memory);
      case 'transition':
        return step.to === 'Released' && !memory.decision ? this.#releaseIfAdmitted(uid, step, memory) : this.#transition(uid, step, memory);
    }
  }

  /** Its verdict may be on its way, and its request behind that, as while the chain halts: it is queued again when it is admitted. */
  async #releaseIfAdmitted(uid: string, step: Transition, memory: Memory): Promise<PassResult> {
    memory.tooEarly ||= 1;
    return (await this.#isAdmitted(uid)) ? this.#transition(uid, step, memory) : { quiet: 'it is gone, and the ledger never had it' };
  }

  async showFailure(uid: string, { code, message }: { code: string; message: string }): Promise<void> {
    const pod = this.sources.pod(uid);
    if (!pod || pod.spec.nodeName || code === NOT_ADMITTED) return;
    await (['VolumePending', 'NetworkPolicyPending', 'NodeFull'].includes(code) ? this.sources.show.failed(pod, 'Unschedulable', message) : this.sources.show.failed(pod, 'SchedulerError', `${code}: ${message}`));
  }

  /** Whether a place was wanted for it before its verdict was in a block. */
  awaitsVerdict(uid: string): boolean {
    return (this.#memory.peek(uid)?.tooEarly ?? 0) > 0;
  }

  /** Whether the placement of a pod has ended, so that the ledger counts nothing of what it holds while it is there. */
  hasOutlived(uid: string): boolean {
    const decision = this.#memory.peek(uid)?.decision;
    return decision !== undefined && hasEnded(decision);
  }

  /** Before version 2 of the ledger's rules no pod is placed again: it goes, so that its controller makes another. */
  async #next(pod: Pod | undefined, { decision, released }: Memory): Promise<PodStep> {
    const step = decide(pod, decision, released, this.sources.lost);
    return step.do === 'placeAgain' && !(await this.#version.isSecond()) ? { ...step, do: 'evict' } : step;
  }

  #memoryOf(uid: string): Memory {
    let memory = this.#memory.get(uid) ?? this.#ofReleased.get(uid);
    if (!memory) this.#memory.set(uid, (memory = { firstSeen: performance.now(), receiptId: '', released: false, tooEarly: 0, deferred: 0 }));
    return memory;
  }

  /** Its end may have been reported by a former leader, or here without an answer. */
  async #decisionOf(uid: string, { decision }: Memory): Promise<Memory['decision']> {
    const known = this.sources.placed(uid);
    return known && hasEnded(known) ? known : (decision ?? known ?? this.#readDecision(uid));
  }

  async #readDecision(uid: string, minHeight?: number): Promise<Memory['decision']> {
    const options = minHeight === undefined ? {} : { minHeight };
    const { value } = await this.sources.client.getState<SchedulingDecision>(stateKeys.decision(uid), options);
    return value && { targetNode: value.targetNode, state: value.state, height: value.height, message: value.explanation.message };
  }

  /** It is queued again when there is room for all of it. */
  async #leaveAside(pod: Pod): Promise<PassResult> {
    const why = whyLeftOut('Pod', pod.metadata);
    await this.sources.show.failed(pod, 'SchedulerError', why);
    return { quiet: why };
  }

  async #request(pod: Pod, memory: Memory): Promise<PassResult> {
    const { uid } = pod.metadata;
    const { chain, metrics, waiting } = this.sources;
    if (!(await this.#mayAsk(pod, memory))) return { quiet: 'no verdict admitted it', againMs: ANYWAY_MS };
    const volumes = await volumeNodes(this.#volumes, pod, this.#takenVolumes, this.#claimUsers, this.sources.published).catch(async (error: unknown) => {
      if (error instanceof VolumePending) await this.#giveUpPlace(pod);
      throw error;
    });
    const told = volumes.length > 0 && (await this.#version.isSecond()) ? { volumes } : {};
    const ask = (specHash: string) => chain.send('placement.request', { podUid: uid, specHash, attempt: waiting.attempts(uid), ...told });
    const whole = async () => (await this.#present(pod)) ?? pod;
    let result = await ask(specHashOf(pod) ?? podSpecHash(await whole()));
    // Admitted before an upgrade from version 0.1.0, it may wait still.
    const older = result.code === 'SpecChanged' ? legacyPodSpecHash(await whole()) : undefined;
    if (older !== undefined) result = await ask(older);
    metrics.placements.inc({ code: result.code });
    if (result.outcome !== 'applied') return this.#notPlaced(pod, memory, result);
    waiting.remove(uid);
    const decision = placedBy(result) ?? (await this.#readDecision(uid, result.height));
    if (!decision)
      throw new SchedulingError(
        'DecisionMissing',
        `placement of pod ${uid} was answered ${result.code} at height ${result.height}, but the state has no decision`,
      );
    memory.decision = decision;
    memory.receiptId = result.transactionId;
    return this.#follow(pod, memory);
  }

  /** Of a pod that was placed before it had to wait for a volume: it would hold its room, and keep a node that has gone on the ledger. */
  async #giveUpPlace(pod: Pod): Promise<void> {
    if (!(await this.#version.isSecond())) return;
    const { uid } = pod.metadata;
    const { client, chain, waiting } = this.sources;
    const { value: decision } = await client.getState<SchedulingDecision>(stateKeys.decision(uid));
    if (decision?.state !== 'Scheduled') return;
    const now = await this.#present(pod);
    if (!now || now.spec.nodeName) return;
    const { code } = await chain.send('placement.request', { podUid: uid, specHash: decision.specHash, attempt: waiting.attempts(uid), volumes: [NOWHERE] });
    if (code === 'Waiting') waiting.somethingChanged();
  }

  /** An earlier decision may have ended before the pod was bound. Of a lost node the ledger's answer is newer than what is known here. */
  async #follow(pod: Pod, memory: Memory): Promise<PassResult> {
    const step = await this.#next(pod, memory);
    return step.do === 'evict' ? this.#evict(pod, step.reason, memory) : this.#bind(pod, memory);
  }

  /** The last volume of its node, or the room there, may have been taken since it was placed there. */
  async #bindOrPlaceAgain(pod: Pod, memory: Memory): Promise<PassResult> {
    try {
      return await this.#bind(pod, memory);
    } catch (error) {
      if (isKubeError(error, 'Forbidden')) await this.#forgetIfOther(pod, memory);
      if (!(error instanceof VolumePending || error instanceof NodeFull) || !(await this.#version.isSecond())) throw error;
      return this.#placeAgain(pod, memory);
    }
  }

  /** A request that was given up may have been executed since, and have placed it elsewhere: the webhooks would refuse its binding for ever. */
  async #forgetIfOther(pod: Pod, memory: Memory): Promise<void> {
    const { height } = memory.decision!;
    if ((await this.#readDecision(pod.metadata.uid, height))?.height === height) return;
    delete memory.decision;
    this.sources.room.giveUp(pod);
  }

  /** Whether it stays where it was placed is for the ledger to say. */
  async #placeAgain(pod: Pod, memory: Memory): Promise<PassResult> {
    // It may have been bound a moment ago, which a copy of the cluster that is behind does not tell.
    const now = await this.#present(pod);
    if (!now || now.spec.nodeName) return { quiet: 'it is bound or gone' };
    delete memory.decision;
    this.sources.room.giveUp(pod);
    try {
      return await this.#request(pod, memory);
    } finally {
      // Its place may be free for others.
      this.sources.waiting.somethingChanged();
    }
  }

  async #notPlaced(pod: Pod, memory: Memory, result: FinalisedResult): Promise<PassResult> {
    const { code, reason, transactionId, height } = result;
    this.#claimUsers.giveUp(pod);
    if (code === 'AlreadyEnded' && (memory.decision = await this.#readDecision(pod.metadata.uid, height))) return this.#follow(pod, memory);
    if (code === 'Stale' || (code === NOT_ADMITTED && (memory.tooEarly += 1) <= TOO_EARLY_AT_MOST)) throw new SchedulingError(code, reason);
    // Whatever changes in the cluster, it brings no verdict: any pod may name this scheduler, and each question would leave another receipt.
    const { preemption, triedAt = height } = await this.#detailsOf(pod, result);
    if (code !== NOT_ADMITTED) this.sources.waiting.add(pod.metadata.uid, triedAt, { needsOthers: needsOthers(pod), priority: (pod as PodLike).spec?.priority ?? 0 });
    if (preemption && (await this.#defers(memory, preemption, height))) return { receiptId: transactionId, againMs: DEFERRED.ms };
    const nominated = preemption && (await this.#makeRoom(pod, preemption, height));
    await this.sources.show.failed(pod, NEEDS_A_NODE.includes(code) ? 'Unschedulable' : 'SchedulerError', this.#whyNot(pod, result), nominated);
    return { receiptId: transactionId, ...(code === NOT_ADMITTED ? { againMs: ANYWAY_MS } : {}) };
  }

  #whyNot(pod: Pod, { code, reason }: FinalisedResult): string {
    if (code === 'Waiting') return [reason, this.sources.cure(pod)].filter(Boolean).join('; ');
    return `${code}: ${reason}${code === NOT_ADMITTED ? '; if it is from a backup, or its verdict was lost, delete it' : ''}`;
  }

  /** Whether nobody is to give way yet, for there may be room without. */
  async #defers(memory: Memory, { victims }: Preemption, minHeight: number): Promise<boolean> {
    const { client, room } = this.sources;
    const staying = memory.deferred < DEFERRED.most ? victims.flatMap((uid) => this.sources.pod(uid) ?? []).filter(stays) : [];
    for (const name of new Set(staying.flatMap(({ spec }) => spec.nodeName ?? []))) {
      const { value: known } = await client.getState<NodeRecord>(stateKeys.node(name), { minHeight });
      if (!known?.others || !room.hasMoreThanKnown(name, known.others)) continue;
      memory.deferred += 1;
      return true;
    }
    return false;
  }

  /** Resolves with the node where it is to go. */
  async #makeRoom(pod: Pod, { node, victims }: Preemption, minHeight: number): Promise<string | undefined> {
    for (const victim of victims) await this.#preempt(pod, victim);
    // The answer to a group names the node of whichever of its pods asked first.
    if (!constraintsFrom(pod as PodLike)?.group) return node;
    return (await this.sources.client.getState<{ node: string }>(stateKeys.nominated(pod.metadata.uid), { minHeight })).value?.node;
  }

  /** A receipt has no room for more than some 1,600 victims. */
  async #detailsOf({ metadata: { uid } }: Pod, { details, height }: FinalisedResult): Promise<Pick<WaitingRecord, 'preemption'> & { triedAt?: number }> {
    if (!isLeftOut(details)) return details ?? {};
    return (await this.sources.client.getState<WaitingRecord>(stateKeys.waiting(uid), { minHeight: height })).value ?? {};
  }

  /** Where nothing is enforced, anybody may name this scheduler, and each question would be a transaction: whether there is a verdict is read first. */
  async #mayAsk(pod: Pod, memory: Memory): Promise<boolean> {
    const isExpected = this.sources.isEnforced(pod.metadata.namespace);
    if ((isExpected && memory.tooEarly <= TOO_EARLY_AT_MOST) || (await this.#isAdmitted(pod.metadata.uid))) return true;
    if (isExpected) return false;
    // The copy of the namespace may be behind.
    if ((memory.tooEarly += 1) <= TOO_EARLY_AT_MOST) throw new SchedulingError(NOT_ADMITTED, 'no verdict admitted it yet');
    await this.sources.show.failed(pod, 'SchedulerError', `no EncCluster enforces namespace ${pod.metadata.namespace}, so that nothing is placed there by consensus: leave spec.schedulerName out`);
    return false;
  }

  /** Read, which leaves no receipt. */
  async #isAdmitted(uid: string): Promise<boolean> {
    return (await this.sources.client.getState(stateKeys.admission(uid))).value !== undefined;
  }

  /** The victim's receipt first, then the pod: what it holds is free when it is gone. One that has its receipt and is still there was left by somebody who was stopped in between. */
  async #preempt({ metadata: { uid: podUid } }: Pod, victimUid: string): Promise<void> {
    const victim = this.sources.pod(victimUid);
    if (!victim || !stays(victim)) return;
    const { code, reason, outcome, transactionId } = await this.sources.chain.send('placement.preempt', { podUid, victimUid });
    if (outcome !== 'applied') throw new SchedulingError(code, reason);
    if (code === 'Preempted') await this.sources.show.complain(victim, 'Preempted', `${reason} (receipt ${transactionId})`);
    await deletePod(this.sources.api, victim, { reason: 'PreemptionByScheduler', message: reason });
  }

  async #evict(pod: Pod, reason: string, memory: Memory): Promise<PassResult> {
    const ended = hasEnded(memory.decision!);
    if (ended) {
      // Perhaps because the pod did, which a copy of the cluster that is behind does not tell.
      const now = await this.#present(pod);
      if (!now || !stays(now)) return { quiet: 'it has ended' };
    }
    const failed = ended ? {} : await this.#transition(pod.metadata.uid, { do: 'transition', to: 'Failed', reason }, memory);
    const code = this.sources.lost(memory.decision!.targetNode) === undefined ? 'PlacementEnded' : 'NodeLost';
    await this.sources.show.complain(pod, code, reason);
    await deletePod(this.sources.api, pod, { reason: code, message: reason });
    return failed;
  }

  /** As the API server has it; undefined when it is gone. */
  async #present({ metadata: { name, namespace, uid } }: Pod): Promise<Pod | undefined> {
    const now = await ifThere(this.sources.api.get<Pod>(RESOURCES.Pod.path(name, namespace)));
    return now?.metadata.uid === uid ? now : undefined;
  }

  async #bind(pod: Pod, memory: Memory): Promise<PassResult> {
    const { decision, receiptId, firstSeen } = memory;
    const { targetNode, height, message = '' } = decision!;
    const region = await this.sources.regions.of(targetNode);
    // Before a volume is made for that node.
    this.sources.room.take(pod, targetNode);
    await claimVolumes(this.sources.api, pod, targetNode, this.#takenVolumes, this.#claimUsers);
    if (!(await this.sources.isNetworkReady(pod))) return { quiet: 'it waits for the NetworkPolicies of its namespace' };
    if ((await this.#bindings.through(() => bindPod(this.sources.api, pod, targetNode, region), flowOf(pod))) === 'gone') return { quiet: 'the pod is gone' };
    memory.bound = true;
    this.sources.metrics.boundSeconds.observe((performance.now() - firstSeen) / 1000);
    // Nothing waits for the event, and the recorder reports its own failures.
    void this.sources.show.bound(pod, { node: targetNode, why: message, height, receiptId });
    return receiptId === '' ? {} : { receiptId };
  }

  async #transition(uid: string, { to, reason }: Transition, memory: Memory): Promise<PassResult> {
    // What it uses while it runs is of its end to say.
    const usage = to === 'Running' ? undefined : this.sources.usage(uid);
    const result = await this.sources.chain.send('placement.transition', { podUid: uid, to, reason: cutText(reason, 500), ...(usage ? { usage } : {}) });
    if (result.outcome !== 'applied') {
      // Somebody else moved it meanwhile: what the ledger says counts.
      delete memory.decision;
      throw new SchedulingError(result.code, result.reason);
    }
    if (to === 'Released') {
      this.sources.waiting.remove(uid);
      memory.released = true;
      delete memory.decision;
      this.#memory.delete(uid);
      this.#ofReleased.set(uid, memory);
    } else if (memory.decision) memory.decision = { ...memory.decision, state: to };
    return { receiptId: result.transactionId };
  }
}

/** The decision as the verified receipt of the request tells it; undefined when an earlier request made it. */
function placedBy({ code, details, height }: FinalisedResult): Memory['decision'] {
  if (code !== 'Placed') return undefined;
  const { node, message } = details as { node: string; message: string };
  return { targetNode: node, state: 'Scheduled', height, message };
}

/** Whether it may find a place because another pod has found one: near it, or where they are spread evenly then. */
function needsOthers(pod: Pod): boolean {
  const { nearPods, spread } = constraintsFrom(pod as PodLike) ?? {};
  return nearPods !== undefined || spread?.some(({ hard }) => hard) === true;
}
