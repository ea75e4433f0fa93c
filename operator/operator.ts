// The operator: watches the cluster and the chain, and turns every change of either into keys for its controllers.
import { hashOfJson } from '../chain/client/hashOfJson.js';
import { ChainClock } from '../chain/client/chainClock.js';
import type { ChainClient } from '../chain/client/types.js';
import { stateKeys, type Genesis, type NodeRecord } from '../chain/types.js';
import { protocolOf } from '../policy/types.js';
import { predicateIn } from '../receipts/predicateIn.js';
import type { ReceiptPredicate } from '../receipts/types.js';
import { isDeepStrictEqual } from 'node:util';
import { SCHEDULER_NAME } from '../api/labels.js';
import { ENFORCES_ANNOTATION } from '../api/networkEnforces.js';
import { firstUncovered } from './agreement/firstUncovered.js';
import { createControllers, type Controllers } from './controllers.js';
import { ValidatorWatch, WINDOW_BLOCKS } from './encCluster/validatorWatch.js';
import type { ClusterDns } from './enforcement/clusterDns.js';
import { EnforcementWatch } from './enforcement/enforcementWatch.js';
import { HiddenPodWatch } from './enforcement/hiddenPodWatch.js';
import { NodeRegions } from './enforcement/nodeRegions.js';
import { changesOpeners } from './enforcement/openedFlows.js';
import { policyResults } from './enforcement/policyResults.js';
import { RunningPods } from './enforcement/runningPods.js';
import { catchUpInformers, type Informers } from './informers.js';
import { Journal } from './journal/journal.js';
import { JournalStore, type JournalPlace } from './journal/journalStore.js';
import { LeftAside } from './leftAside.js';
import { ChainFeed } from './ledger/chainFeed.js';
import { ChainWriter } from './ledger/chainWriter.js';
import { groupOf } from './ledger/decisionBook.js';
import type { NodeAccounts } from './ledger/nodeAccounts.js';
import type { PodBooks } from './ledger/podBooks.js';
import { reportOf } from './node/decide.js';
import { heldByOthers } from './node/heldByOthers.js';
import { LostNodes } from './node/lostNodes.js';
import { isOutline } from './podCopy.js';
import { RefusedRequests } from './refusedRequests.js';
import { ServiceTable } from './resolver/serviceTable.js';
import { UsageSampler } from './metering/usageSampler.js';
import { describeError } from '../kube/describeError.js';
import { EventRecorder } from './runtime/eventRecorder.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { keyOf, type KubeObject, type Node, type Pod } from '../kube/kubeObject.js';
import type { Logger } from './runtime/logger.js';
import type { OperatorMetrics } from './runtime/metrics.js';
import { isOver } from './scheduler/decide.js';
import { confirmedGone, gonePods, GRACE_MS, orphans } from './scheduler/sweep.js';
import { untilHeardOf } from './scheduler/untilHeardOf.js';

export interface OperatorOptions {
  api: KubeApi;
  client: ChainClient;
  genesis: Genesis;
  logger: Logger;
  metrics: OperatorMetrics;
  /** These two may have been started already. */
  informers: Informers;
  books: PodBooks;
  /** Whether it still leads; always when absent. */
  mayWrite?: () => boolean;
  /** Name of this process in events. */
  identity: string;
  /** Where the next leader finds what has no receipt yet; nowhere when absent. */
  journal?: JournalPlace;
  nodeAccounts?: NodeAccounts;
  /** Who answers pods that ask for names; pods in kube-system when absent. */
  dns?: ClusterDns | undefined;
}

const CHANGE_MEMBER: readonly string[] = ['Registered', 'Updated', 'Removed'];
const MAKE_WAY: readonly string[] = ['emergency.end', 'account.transfer', 'tenant.assign', 'tenant.agree'];
/** A pod that waits may be placed now. A vote or a case can end an emergency, or bring a node back. */
const makesWay = ({ outcome, operationType, code, object }: ReceiptPredicate): boolean =>
  outcome === 'applied' && (MAKE_WAY.includes(operationType) || code === 'Executed' || object?.kind === 'Dispute');

const SWEEP_MS = 5 * 60_000;
/** Pods that wait for the new leader come first. The second finds those that were too young for the first. */
const FIRST_SWEEPS_MS = [2_000, GRACE_MS + 15_000];
const SILENCE_MS = 1_000;
/** What other pods hold of a node is reported once for all that came or went meanwhile, and EncClusters count their nodes once for all that changed. */
const GATHER_MS = 5_000;

/** Changes of a pod that its placement or its report depends on. */
function podMatters(old: Pod, pod: Pod): boolean {
  return (
    old.spec.nodeName !== pod.spec.nodeName ||
    isOutline(old) !== isOutline(pod) ||
    old.status?.phase !== pod.status?.phase ||
    old.metadata.deletionTimestamp !== pod.metadata.deletionTimestamp ||
    !isDeepStrictEqual(old.spec.schedulingGates, pod.spec.schedulingGates) ||
    // Where nothing is enforced, it can be resized in place.
    !isDeepStrictEqual(heldByOthers([old], []), heldByOthers([pod], []))
  );
}

/** With every device that it has. */
const wholeReport = (node: Node) => reportOf(node, Object.keys(node.status?.allocatable ?? {}));

export class Operator {
  readonly #informers: Informers;
  readonly #controllers: Controllers;
  readonly #feed: ChainFeed;
  readonly #validators: ValidatorWatch;
  readonly #running = new RunningPods();
  readonly #watch: EnforcementWatch;
  readonly #services: ServiceTable;
  readonly #lostNodes: LostNodes;
  readonly #sampler: UsageSampler;
  readonly #chain: ChainWriter;
  readonly #journal: Journal;
  readonly #leftAside: LeftAside;
  /** Nodes whose loss is being declared. */
  readonly #declaring = new Set<string>();
  #firstSweeps: NodeJS.Timeout[] = [];
  #sweeping: NodeJS.Timeout | undefined;
  #listening: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(private readonly options: OperatorOptions) {
    const { api, client, genesis, logger, metrics, informers, identity, nodeAccounts, dns } = options;
    const { admissions, decisions } = options.books;
    this.#informers = informers;
    this.#lostNodes = new LostNodes(genesis.consensus.blockTimeMs);
    this.#feed = new ChainFeed(client, logger);
    this.#services = new ServiceTable(client, logger, ({ serviceId }) => this.#controllers.services.queue.add(serviceId));
    const validators = (this.#validators = new ValidatorWatch(client, genesis.consensus));
    const chain = (this.#chain = new ChainWriter(client, metrics, options.mayWrite, () => validators.halt()));
    const journal = (this.#journal = new Journal({ api, client, chain, logger, store: options.journal && new JournalStore(api, logger, options.journal) }));
    const events = new EventRecorder(api, logger, identity);
    this.#leftAside = new LeftAside([informers.workloads, informers.services], events);
    const pod = (uid: string) => this.#running.get(uid);
    const { now } = new ChainClock(client);
    const regions = new NodeRegions(client);
    const allNodes = () => this.#informers.nodes.list().map(({ metadata }) => metadata.name);
    const sampler = (this.#sampler = new UsageSampler({ api, logger, silent: (nodes) => metrics.silentKubelets.set(nodes), runs: (node, uid) => pod(uid)?.spec.nodeName === node, nodes: () => new Set([...this.#nodesOfOurs(), ...hidden.suspects()]), allNodes, seen: (node, summary) => hidden.look(node, summary) }));
    const hidden = new HiddenPodWatch({ api, journal, events, logger, metrics, running: this.#running, node: (name) => this.#informers.nodes.get(name) });
    this.#controllers = createControllers({
      api,
      client,
      chain,
      journal,
      informers: this.#informers,
      decisions,
      validators,
      events,
      logger,
      metrics,
      pod,
      running: this.#running,
      admissions,
      regions,
      lostNodes: this.#lostNodes,
      usage: (uid) => sampler.of(uid),
      decided: (serviceId) => this.#services.get(serviceId),
      nodeAccounts,
      dns,
      now,
    });
    metrics.watchPolicyResults(() => policyResults(this.#running, client.policySet(), this.#controllers.openers()));
    const turned = () => {
      this.#controllers.waiting.somethingChanged();
      for (const { addAll } of [this.#controllers.agreements, this.#controllers.policyExceptions]) addAll();
    };
    this.#watch = new EnforcementWatch({ client, running: this.#running, admissions, regions, queues: this.#controllers, report: this.#controllers.report, turned, now });
    this.#feed.onBlock((block) => {
      this.#watch.block();
      this.#lostNodes.block(block);
    });
    const refused = new RefusedRequests(pod, events);
    this.#feed.onReceipt((predicate) => refused.receipt(predicate));
    this.#followCluster();
    this.#followChain();
  }

  /** Resolves when the local copies are complete and the controllers run. */
  async start(): Promise<void> {
    const { api, client, books } = this.options;
    // One that was cut off while it stood by would remove the NetworkPolicies of pods that it has not heard of, and enforce policies that are gone.
    await Promise.all([catchUpInformers(this.#informers), books.start(), this.#journal.resume(), client.catchUp()]);
    const placed = [...books.admissions.all()].filter(({ object, cluster }) => books.decisions.known(object.uid) && this.#informers.encClusters.get(cluster ?? ''));
    await untilHeardOf(api, placed, (uid) => this.#running.get(uid) !== undefined);
    await this.#startFeed();
    // Before anything is done by it: a Service whose sharing is not known yet looks like one that nobody serves.
    await this.#services.start();
    for (const controller of this.#controllers.all) controller.start();
    this.#watch.start();
    this.#sampler.start();
    const lookOverPods = () => {
      void this.#sweep();
      const ended = new Set([...this.#running.all()].filter(isOver).map(({ metadata }) => metadata.uid));
      const covered = [...books.admissions.all()].filter(({ object }) => !ended.has(object.uid));
      this.options.metrics.agreementExpiry.set((firstUncovered(client.policySet(), covered, client.head().timestamp) ?? 0) / 1_000);
    };
    this.#firstSweeps = FIRST_SWEEPS_MS.map((ms) => setTimeout(lookOverPods, ms));
    this.#sweeping = setInterval(() => {
      lookOverPods();
      // A former leader may have gone on for some seconds.
      void this.#journal.resume();
      this.#watch.everything();
    }, SWEEP_MS);
    this.#listening = setInterval(() => {
      this.#declareSilent();
      this.#leftAside.tell();
      void this.#validators.askWhoIsMissing();
    }, SILENCE_MS);
  }

  get isUnanswered(): boolean {
    return this.#chain.isUnanswered;
  }

  /** Begins no pass any more, and resolves when those in flight are over. The copies of the cluster go on. */
  async stop(): Promise<void> {
    this.#firstSweeps.forEach(clearTimeout);
    clearInterval(this.#sweeping);
    clearInterval(this.#listening);
    this.options.metrics.unheardNodes.set(0);
    this.options.metrics.agreementExpiry.set(0);
    this.options.metrics.hiddenPodsRunning.set(0);
    this.#sampler.stop();
    this.#watch.stop();
    this.#feed.stop();
    this.#services.stop();
    // Once: one that was still starting is stopped again, and another may lead and listen by then.
    if (!this.#stopped) {
      for (const informer of this.#informers.all) informer.dropListeners();
      this.options.metrics.watchPolicyResults(undefined);
    }
    this.#stopped = true;
    await Promise.all(this.#controllers.all.map((controller) => controller.stop()));
    await this.#journal.stop();
  }

  async #startFeed(): Promise<void> {
    const { client } = this.options;
    const { height } = client.head();
    this.#feed.since(Math.max(1, height - WINDOW_BLOCKS), (block) => {
      this.#validators.block(block);
      this.#lostNodes.pace(block);
      if (block.header.height <= height) for (const predicate of block.statements.map(predicateIn)) this.#noteLatest(predicate);
    });
    await this.#feed.start(async () => {
      const [nodes, beats] = await Promise.all([client.listState<NodeRecord>(stateKeys.node('')), client.listState<{ name: string; time: number }>(stateKeys.beat(''))]);
      this.#lostNodes.begin(nodes.map(({ value }) => value), beats.map(({ value }) => value), height);
    });
  }

  #followCluster(): void {
    const { pods, deployments, jobs, nodes, namespaces, limitRanges, workloads, networkPolicies, othersNetworkPolicies, services, encClusters, proposals, disputes } = this.#informers;
    const { scheduler, nodes: nodeController, isOthers, partChanged } = this.#controllers;
    pods.onChange((change) => {
      const { uid } = change.object.metadata;
      this.#watch.pod(change);
      const ours = change.object.spec.schedulerName === SCHEDULER_NAME;
      const matters = change.type !== 'updated' || podMatters(change.old, change.object);
      if (ours && matters) scheduler.queue.add(uid);
      if (matters && (isOthers(change.object) || (change.type === 'updated' && isOthers(change.old)))) nodeController.queue.addAfter(change.object.spec.nodeName!, GATHER_MS);
      partChanged(change.object);
      for (const service of services.byIndex(change.object.metadata.namespace)) this.#controllers.services.queue.add(keyOf(service));
    });
    for (const children of [deployments, jobs]) children.onChange(({ object }: { object: KubeObject }) => partChanged(object));
    nodes.onChange((change) => {
      if (change.type !== 'updated' || !isDeepStrictEqual(wholeReport(change.old), wholeReport(change.object)))
        nodeController.queue.add(change.object.metadata.name);
    });
    const addWorkloadsIn = (namespace: string | undefined) => {
      for (const workload of workloads.list()) if (workload.metadata.namespace === namespace) this.#controllers.workloads.controller.queue.add(keyOf(workload));
    };
    for (const children of [deployments, jobs]) children.onUnread(addWorkloadsIn);
    limitRanges.onChange(({ object }) => addWorkloadsIn(object.metadata.namespace));
    namespaces.onChange((change) => {
      const { name, labels } = change.object.metadata;
      if (change.type === 'deleted' || (change.type === 'updated' && isDeepStrictEqual(change.old.metadata.labels, labels))) return;
      addWorkloadsIn(name);
      // Of what is in a new one it may have been heard first, when nothing was enforced there yet.
      if (change.type === 'updated' || this.#running.inNamespace(name).length > 0) this.#watch.namespace(name);
    });
    encClusters.onChange((change) => {
      const said = ({ metadata }: KubeObject) => metadata.annotations?.[ENFORCES_ANNOTATION];
      if (change.type !== 'updated' || said(change.old) === said(change.object)) return;
      for (const namespace of this.#running.namespaces()) this.#controllers.networks.queue.add(namespace);
    });
    // Receipts that came before the watch told of that id have called for no pass.
    proposals.onChange((change) => {
      if (change.type === 'updated' && change.old.status?.proposalId !== change.object.status?.proposalId) this.#addInstructed(change.object.status?.proposalId);
    });
    disputes.onChange((change) => {
      if (change.type === 'updated' && change.old.status?.caseId !== change.object.status?.caseId) this.#addInstructed(change.object.status?.caseId);
    });
    networkPolicies.onChange(({ object }) => this.#controllers.networks.queue.add(object.metadata.namespace ?? ''));
    for (const policies of [networkPolicies, othersNetworkPolicies]) {
      policies.onChange((change) => {
        const { namespace = '' } = change.object.metadata;
        this.#watch.cutPods(namespace);
        if (changesOpeners(change, this.options.dns)) this.#watch.openedFlows(namespace);
      });
      policies.onUnread((namespace) => this.#watch.namespace(namespace));
    }
  }

  #followChain(): void {
    const { encClusters, agreements, bisoPolicies, trafficRules, policyExceptions, workloads, waiting } = this.#controllers;
    this.#feed.onReceipt((predicate) => {
      for (const node of this.#lostNodes.receipt(predicate)) this.#nodeLostOrBack(node);
      if (predicate.outcome === 'applied') this.#applied(predicate);
      if (CHANGE_MEMBER.includes(predicate.code)) this.#memberChanged(predicate);
      if (makesWay(predicate)) waiting.somethingChanged();
      if (predicate.code === 'Admitted' && predicate.object?.uid) this.#controllers.admitted(predicate.object.uid);
      // A vote may have changed or removed what their objects say is in force. Under protocol version 1 a pass would put back what it removed.
      if (predicate.operationType === 'proposal.execute' && protocolOf(this.options.client.policySet()) >= 2) for (const { addAll } of [bisoPolicies, trafficRules]) addAll();
      // A case may stay or annul a proposal, of which only its own receipts tell.
      if (predicate.object?.kind === 'Dispute' && predicate.outcome === 'applied') this.#controllers.proposals.addAll(GATHER_MS);
      this.#noteLatest(predicate);
    });
    this.#feed.onPolicyChange(() => {
      encClusters.addAll();
      agreements.addAll();
      workloads.addAll();
      policyExceptions.addAll();
      for (const { controller, refusals } of [bisoPolicies, trafficRules]) for (const key of refusals.keys()) controller.queue.add(key);
      waiting.somethingChanged();
      this.#watch.policies();
    });
  }

  #applied({ operationType, code, object, details }: ReceiptPredicate): void {
    const { encClusters, nodes, waiting, partChanged } = this.#controllers;
    switch (operationType) {
      case 'node.commit':
      case 'node.remove':
        nodes.queue.add(object!.name);
        this.#watch.node(object!.name);
        return this.#nodesChanged();
      case 'node.report':
        nodes.queue.add(object!.name);
        this.#watch.nodeReported(object!.name);
        return this.#nodesChanged();
      case 'placement.transition':
        return this.#transitioned(code, this.#running.get(object?.uid ?? ''));
      case 'placement.request':
        waiting.podPlaced();
        // One that the copy of the cluster does not have yet is not gone: it is looked at when it comes.
        for (const { podUid } of groupOf(details)) if (this.#running.get(podUid)) this.#controllers.scheduler.queue.add(podUid);
        return partChanged(this.#running.get(object?.uid ?? ''));
      case 'workload.remove':
        for (const key of encClusters.refusals.keys()) encClusters.refusals.forget(key);
        return encClusters.addAll();
    }
  }

  /** A policy or rule that the ledger has no more would go on saying that it is in force. */
  #memberChanged({ object: named, details }: ReceiptPredicate): void {
    if (named?.kind !== 'BisoPolicy' && named?.kind !== 'TrafficRule') return;
    const kind = named.kind === 'BisoPolicy' ? 'bisoPolicies' : 'trafficRules';
    const object = this.#informers[kind].get(named.name);
    if (!object || object.metadata.deletionTimestamp !== undefined) return;
    const isItsOwn = named.uid === object.metadata.uid && hashOfJson(object.spec) === (details as { hash?: string } | null)?.hash;
    if (!isItsOwn) this.#controllers[kind].controller.queue.add(named.name);
  }

  #transitioned(to: string, pod: Pod | undefined): void {
    const { waiting, scheduler, partChanged } = this.#controllers;
    waiting.somethingChanged();
    // It does not go on running, whoever reported that.
    if (to === 'Failed' && pod && !isOver(pod)) scheduler.queue.add(pod.metadata.uid);
    partChanged(pod);
  }

  /** Votes, filings and decisions change what a Proposal or Dispute shows; so does its parties' notice, or its end, of an Agreement. */
  #noteLatest(predicate: ReceiptPredicate): void {
    const { agreements, receipts, agreementReceipts } = this.#controllers;
    const agreement = predicate.operationType === 'reconcile.report' ? undefined : agreementReceipts.note(predicate);
    if (agreement !== undefined) agreements.controller.queue.add(agreement);
    this.#addInstructed(receipts.note(predicate));
  }

  #addInstructed(id: string | undefined): void {
    if (id === undefined) return;
    const { proposals, disputes } = this.#controllers;
    for (const object of this.#informers.proposals.list()) if (object.status?.proposalId === id) proposals.controller.queue.add(keyOf(object));
    for (const object of this.#informers.disputes.list()) if (object.status?.caseId === id) disputes.controller.queue.add(keyOf(object));
  }

  /** Nodes that certified pods run on; a simulated one has no kubelet to ask. */
  #nodesOfOurs(): Set<string> {
    const nodes = new Set<string>();
    for (const { spec } of this.#running.all()) if (spec.schedulerName === SCHEDULER_NAME && spec.nodeName !== undefined) nodes.add(spec.nodeName);
    return nodes;
  }

  /** Its pods are placed again, or waiting ones may go there. */
  #nodeLostOrBack(node: string): void {
    for (const { metadata, spec } of this.#informers.pods.list()) {
      if (spec.schedulerName === SCHEDULER_NAME && (!spec.nodeName || spec.nodeName === node)) this.#controllers.scheduler.queue.add(metadata.uid);
    }
    this.#nodesChanged();
  }

  #declareSilent(): void {
    const isReady = (name: string) => {
      const node = this.#informers.nodes.get(name);
      return node !== undefined && reportOf(node).ready;
    };
    const now = this.options.client.head().timestamp;
    this.options.metrics.unheardNodes.set(this.#lostNodes.unheard(now).filter(isReady).length);
    for (const name of this.#lostNodes.toBeDeclared(isReady)) {
      if (this.#declaring.has(name)) continue;
      this.#declaring.add(name);
      this.#chain
        .send('node.lost', { name, reason: '' })
        .then(
          ({ code, reason }) => this.options.logger.warn(reason, { code, node: name }),
          (error: unknown) => this.options.logger.warn(`declaring node ${name} lost: ${describeError(error).message}`, { node: name }),
        )
        .finally(() => this.#declaring.delete(name));
    }
  }

  #nodesChanged(): void {
    this.#controllers.waiting.somethingChanged();
    this.#controllers.encClusters.addAll(GATHER_MS);
  }

  /** Pods that went while nobody watched are released. */
  async #sweep(): Promise<void> {
    const { client, logger, books, nodeAccounts } = this.options;
    try {
      const clusters = new Set(this.#informers.encClusters.list().map(({ metadata }) => metadata.name));
      const isOrphan = await orphans({ client, decisions: books.decisions, admissions: books.admissions.all(), nodeAccounts });
      const missing = gonePods({ admissions: books.admissions.all(), clusters, isOrphan, exists: (uid) => this.#running.get(uid) !== undefined, now: client.head().timestamp });
      const gone = await confirmedGone(this.options.api, missing);
      for (const uid of gone) this.#controllers.scheduler.queue.add(uid);
      if (gone.length > 0) logger.info('pods are gone that the ledger still counts', { pods: gone.length });
    } catch (error) {
      const { code, message } = describeError(error);
      logger.warn(`looking for gone pods: ${message}`, { code });
    }
  }
}
