// Makes the operator's controllers: one for each custom resource, one for Nodes, one that schedules.
import type { BisoPolicy, PolicyException, Resource, TrafficRule } from '../api/index.js';
import { agreementKind } from './agreement/agreementKind.js';
import { encClusterKind } from './encCluster/encClusterKind.js';
import { podUnder } from './encCluster/podUnder.js';
import type { ValidatorWatch } from './encCluster/validatorWatch.js';
import type { AdmissionBook } from './enforcement/admissionBook.js';
import type { ClusterDns } from './enforcement/clusterDns.js';
import { EnforcementReconciler } from './enforcement/enforcementReconciler.js';
import { networkPauseMs } from './enforcement/enforcementWatch.js';
import { NamespaceReconciler } from './enforcement/namespaceReconciler.js';
import { NetworkGate } from './enforcement/networkGate.js';
import { NetworkReconciler } from './enforcement/networkReconciler.js';
import type { NodeRegions } from './enforcement/nodeRegions.js';
import { openersNow } from './enforcement/openedFlows.js';
import { conditionDue, ReadinessGateReconciler } from './enforcement/readinessGate.js';
import { ReportReconciler } from './enforcement/reportReconciler.js';
import type { RunningPods } from './enforcement/runningPods.js';
import { subjectKeyOf, subjectKeyOfWorkload } from './enforcement/subjectKey.js';
import { disputeParts } from './instructed/disputeParts.js';
import { instructedKind } from './instructed/instructedKind.js';
import { LatestReceipts } from './ledger/latestReceipts.js';
import { proposalParts } from './instructed/proposalParts.js';
import { workloadKeyOf, type Informers } from './informers.js';
import type { Journal } from './journal/journal.js';
import type { ChainWriter } from './ledger/chainWriter.js';
import type { LostNodes } from './node/lostNodes.js';
import type { DecisionBook } from './ledger/decisionBook.js';
import type { NodeAccounts } from './ledger/nodeAccounts.js';
import { isAsking } from './mesh/askedOf.js';
import { serviceOfSlice } from './mesh/endpointSlices.js';
import { ServiceReconciler } from './mesh/serviceReconciler.js';
import { PolicySetReader } from './ledger/policySetReader.js';
import { RefusalMemory } from './ledger/refusalMemory.js';
import { isOthers } from './node/heldByOthers.js';
import { NodeReconciler } from './node/nodeReconciler.js';
import { NoticeBook } from './notices/noticeBook.js';
import { NoticeReconciler } from './notices/noticeReconciler.js';
import { postEvent } from './notices/postEvent.js';
import { placeNames } from './node/placeLabels.js';
import { policyObjectKind } from './policyObject/policyObjectKind.js';
import type { Resolved } from './resolver/serviceTable.js';
import { REFUSAL_STANDS_MS } from './reconcile/registration.js';
import { ResourceReconciler, type ResourceKind } from './reconcile/resourceReconciler.js';
import { Controller } from './runtime/controller.js';
import type { EventRecorder } from './runtime/eventRecorder.js';
import type { Informer } from '../kube/informer.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { keyOf, type KubeObject, type Pod } from '../kube/kubeObject.js';
import type { Logger } from './runtime/logger.js';
import type { OperatorMetrics } from './runtime/metrics.js';
import { flowOf } from './scheduler/flowOf.js';
import { NodeRoom } from './scheduler/nodeRoom.js';
import { PodShow } from './scheduler/podShow.js';
import { largestVolume } from './scheduler/storageCapacity.js';
import { SchedulerReconciler } from './scheduler/schedulerReconciler.js';
import { WaitingPods } from './scheduler/waitingPods.js';
import { AppliedChildren, GoneJobs } from './workload/gather.js';
import { workloadKind } from './workload/workloadKind.js';
import type { ChainClient } from '../chain/client/types.js';
import { pinCure } from '../policy/placement/pinCure.js';
import { enforcingCluster } from '../policy/enforcingCluster.js';
import { podFactsFrom } from '../policy/pod/podFacts.js';
import type { ResourceUsage } from '../receipts/types.js';

export interface Parts {
  api: KubeApi;
  client: ChainClient;
  chain: ChainWriter;
  journal: Journal;
  informers: Informers;
  decisions: DecisionBook;
  validators: ValidatorWatch;
  events: EventRecorder;
  logger: Logger;
  metrics: OperatorMetrics;
  /** By uid. */
  pod: (uid: string) => Pod | undefined;
  running: RunningPods;
  admissions: AdmissionBook;
  regions: NodeRegions;
  lostNodes: LostNodes;
  usage: (uid: string) => ResourceUsage | undefined;
  /** How the chain shares a service's calls. */
  decided: (serviceId: string) => Resolved | undefined;
  nodeAccounts: NodeAccounts;
  /** Who answers pods that ask for names. */
  dns?: ClusterDns | undefined;
  /** What time it is for the validators, ms since the epoch. */
  now: () => number;
}

/** A report is read by people: what changes meanwhile is in the same one. */
export const REPORT_AFTER_MS = 1_000;
/** A Workload's status and report name its pods, and change with each: written every time, they would take most of the API server's time. */
const SHOWN_AFTER_MS = { each: 50, most: 5_000 };
/** Each of the scheduler's has one placement under way. Without a limit, busy validators answer too late, and everything is asked twice. Those of nodes, enforcement and networks mostly wait for receipts: few would have a block made for each handful, and a cordon wait behind all other nodes. */
export const WORKERS = { resource: 4, workload: 8, node: 48, scheduler: 256, enforcement: 48, networks: 32, notices: 16 };
/** Whoever takes no notices is asked again after seconds, then after minutes. */
const NOTICE_BACKOFF = { baseMs: 1_000, maxMs: 60_000 };
/** What was taken meanwhile is written down together. */
const TAKEN_AFTER_MS = 1_000;
/** Kubernetes binds a volume first, and then its claim. */
const CLAIM_FOLLOWS_MS = 1_000;
/** Placement is quick or not yet: a pod whose verdict is about to be final is tried again within milliseconds. */
const SCHEDULER_BACKOFF = { baseMs: 50, maxMs: 30_000 };

export function createControllers(parts: Parts) {
  const { api, client, chain, informers, decisions, validators, events, logger, metrics } = parts;
  const policies = new PolicySetReader(client);
  const all: Controller[] = [];
  const begin = (controller: Controller) => {
    all.push(controller);
    return controller;
  };

  /** A custom resource's controller, fed by its informer. */
  function resource<R extends Resource, Seen>(informer: Informer<R>, kind: ResourceKind<R, Seen>, workers: number) {
    const refusals = new RefusalMemory(REFUSAL_STANDS_MS);
    const reconciler = new ResourceReconciler(kind, informer, { api, chain, journal: parts.journal }, refusals, events);
    const controller = begin(new Controller(reconciler, logger, metrics, { workers }));
    informer.onChange((change) => {
      if (change.type !== 'updated' || reconciler.callsForPass(change.old, change.object)) controller.queue.add(keyOf(change.object));
    });
    return { controller, refusals, addAll: (afterMs = 0) => informer.list().forEach((object) => controller.queue.addAfter(keyOf(object), afterMs)) };
  }

  const namespaceLabels = (name: string) => informers.namespaces.get(name)?.metadata.labels;
  const allNamespaces = () => informers.namespaces.list().map(({ metadata: { name, labels = {} } }) => ({ name, labels }));
  const clusterRef = (pod: KubeObject) => informers.workloads.get(workloadKeyOf(pod) ?? '')?.spec.clusterRef;
  const stillRuns = (cluster: string) => podUnder(cluster, { set: client.policySet(), running: parts.running, namespaceLabels, clusterRef });
  const encClusters = resource(informers.encClusters, encClusterKind({ client, policies, validators, stillRuns, namespaces: allNamespaces }), WORKERS.resource);
  const agreementReceipts = new LatestReceipts(['Agreement']);
  const agreements = resource(informers.agreements, agreementKind({ client, policies, now: parts.now }, agreementReceipts), WORKERS.resource);
  const policySources = { chainId: client.chainId, policies, now: parts.now, policySet: () => client.policySet() };
  const rulesAndPolicies = () => [...informers.bisoPolicies.list(), ...informers.trafficRules.list()];
  const bisoPolicies = resource(informers.bisoPolicies, policyObjectKind<BisoPolicy>('BisoPolicy', policySources, rulesAndPolicies), WORKERS.resource);
  const trafficRules = resource(informers.trafficRules, policyObjectKind<TrafficRule>('TrafficRule', policySources, rulesAndPolicies), WORKERS.resource);
  const policyExceptions = resource(informers.policyExceptions, policyObjectKind<PolicyException>('PolicyException', policySources, rulesAndPolicies), WORKERS.resource);
  const receipts = new LatestReceipts(['Proposal', 'Dispute']);
  const proposals = resource(informers.proposals, instructedKind(proposalParts, { client, latest: receipts }), WORKERS.resource);
  const disputes = resource(informers.disputes, instructedKind(disputeParts, { client, latest: receipts }), WORKERS.resource);
  const workloadSources = { client, ...informers, decisions, applied: new AppliedChildren(), goneJobs: new GoneJobs(), now: parts.now };
  informers.jobs.onChange(({ type, object }) => {
    if (type === 'deleted') workloadSources.goneJobs.remember(object);
  });
  const workloads = resource(informers.workloads, workloadKind(workloadSources), WORKERS.workload);
  const shownAfterMs = (key: string | undefined) => Math.min(SHOWN_AFTER_MS.most, SHOWN_AFTER_MS.each * (informers.workloads.get(key ?? '')?.spec.replicas ?? 0));
  const isEnforced = (name: string) => enforcingCluster(client.policySet(), { name, labels: namespaceLabels(name) ?? {} }) !== null;
  const isOthersHere = (pod: Pod) => isOthers(pod, isEnforced, (uid) => schedulerReconciler.hasOutlived(uid));
  const podsOn = (node: string) => parts.running.onNode(node).flatMap((uid) => parts.running.get(uid) ?? []);
  const node = (name: string) => informers.nodes.get(name);
  const nodeReconciler = new NodeReconciler({ ...parts, node, podsOn: (name) => podsOn(name).filter(isOthersHere) });
  const nodes = begin(new Controller(nodeReconciler, logger, metrics, { workers: WORKERS.node }));
  const reportNode = (name: string) => {
    nodeReconciler.hurry(name);
    nodes.queue.add(name);
  };

  const ofPods = {
    flowOf: (uid: string) => flowOf(parts.pod(uid)),
    nameOf(uid: string) {
      const { namespace, name } = parts.pod(uid)?.metadata ?? {};
      return name && `${namespace}/${name}`;
    },
  };
  const waiting = new WaitingPods({ addAfter: (key, ms) => scheduler.queue.addAfter(key, ms) }, () => client.head().height);
  informers.volumes.onChange(({ object }) => {
    if (object.status?.phase === 'Available') waiting.somethingChanged();
    if (object.status?.phase === 'Bound') setTimeout(() => waiting.somethingChanged(), CLAIM_FOLLOWS_MS).unref();
  });
  informers.capacities.onChange((change) => {
    if (change.type === 'added' || (change.type === 'updated' && largestVolume(change.object) > largestVolume(change.old))) waiting.somethingChanged();
  });
  const schedulerReconciler: SchedulerReconciler = new SchedulerReconciler({
    ...parts,
    show: new PodShow(api, events),
    podsIn: (namespace) => parts.running.inNamespace(namespace),
    placed: (uid) => decisions.known(uid),
    waiting,
    published: informers,
    room: new NodeRoom({ pod: parts.pod, node, podsOn, isOthers: isOthersHere, report: reportNode }),
    isEnforced,
    lost: parts.lostNodes.why,
    cure: (pod) => pinCure(podFactsFrom(pod), (part) => informers.nodes.list().map((one) => placeNames(one, part))),
    isNetworkReady: (pod) => networkReconciler.isReadyFor(pod),
  });
  const scheduler = begin(new Controller(schedulerReconciler, logger, metrics, { workers: WORKERS.scheduler, ...SCHEDULER_BACKOFF, ...ofPods }));

  const openers = () => openersNow({ ...informers, dns: parts.dns });
  const reports = begin(new Controller(new ReportReconciler(api, parts.running, informers.workloads, openers), logger, metrics, { workers: WORKERS.resource }));
  const report = (pod: Pod) => reports.queue.addAfter(subjectKeyOf(pod), Math.max(REPORT_AFTER_MS, shownAfterMs(workloadKeyOf(pod))));
  informers.workloads.onChange(({ type, object }) => {
    if (type === 'updated' && object.metadata.deletionTimestamp !== undefined) reports.queue.addAfter(subjectKeyOfWorkload(keyOf(object)), REPORT_AFTER_MS);
  });
  const namespaceReconciler = new NamespaceReconciler({ ...parts, namespaces: informers.namespaces });
  const namespaces = begin(new Controller(namespaceReconciler, logger, metrics, { workers: 1 }));
  informers.namespaces.onChange(({ type, object }) => {
    if (type === 'deleted') return namespaceReconciler.forget(object);
    namespaceReconciler.see(object);
    namespaces.queue.add(object.metadata.name);
  });
  const noticeBook = new NoticeBook();
  const noticeReconciler = new NoticeReconciler({ ...parts, ...informers, book: noticeBook, post: postEvent, taken: (namespace) => networks.queue.addAfter(namespace, TAKEN_AFTER_MS) });
  const notices = begin(new Controller(noticeReconciler, logger, metrics, { workers: WORKERS.notices, ...NOTICE_BACKOFF }));
  const tell = (to: string) => {
    // One that failed is due again already.
    if (notices.queue.failures(to) === 0) notices.queue.add(to);
  };
  const gate = new NetworkGate({ pass: (namespace) => networks.queue.addAfter(namespace, networkPauseMs(parts.running.countIn(namespace))), wake: (uid) => scheduler.queue.add(uid) });
  const keptOpen = (namespace: string) => {
    for (const { metadata } of parts.running.inNamespace(namespace)) enforcement.queue.add(metadata.uid);
  };
  const networkReconciler: NetworkReconciler = new NetworkReconciler({ ...parts, ...informers, namespaceLabels, gate, notices: noticeBook, tell, keptOpen });
  const networks = begin(new Controller(networkReconciler, logger, metrics, { workers: WORKERS.networks }));
  const allPolicies = [informers.networkPolicies, informers.othersNetworkPolicies];
  for (const some of allPolicies) some.onChange(({ object }) => networkReconciler.seen(object, true));
  const enforcementReconciler = new EnforcementReconciler({
    ...parts,
    node,
    namespaceLabels,
    networkPoliciesOf: (namespace) => (allPolicies.some((some) => some.whyUnread(namespace)) ? undefined : allPolicies.flatMap((some) => some.byIndex(namespace))),
    admittedIn: ({ name, labels }) => {
      namespaceReconciler.remember(name, labels);
      namespaces.queue.add(name);
    },
    cutOff: (namespace, label) => networkReconciler.cutOff(namespace, label),
    isKeptOpen: (namespace) => networkReconciler.isKeptOpen(namespace),
    found: report,
  });
  const services = begin(new Controller(new ServiceReconciler({ ...parts, ...informers, podsIn: (namespace) => parts.running.inNamespace(namespace) }), logger, metrics, { workers: WORKERS.resource }));
  informers.services.onChange((change) => {
    if (isAsking(change.object) || (change.type === 'updated' && isAsking(change.old))) services.queue.add(keyOf(change.object));
  });
  informers.endpointSlices.onChange(({ object }) => services.queue.add(serviceOfSlice(object)));
  const enforcement = begin(new Controller(enforcementReconciler, logger, metrics, { workers: WORKERS.enforcement, ...ofPods }));
  const gates = begin(new Controller(new ReadinessGateReconciler(api, parts.pod), logger, metrics, { workers: WORKERS.workload, ...ofPods }));
  informers.pods.onChange(({ type, object }) => {
    if (type !== 'deleted' && conditionDue(object)) gates.queue.add(object.metadata.uid);
  });

  return {
    all,
    /** What is known of a pod has changed: its PolicyReport is written soon. */
    report,
    openers,
    networks,
    enforcement,
    services,
    encClusters,
    agreements,
    bisoPolicies,
    trafficRules,
    policyExceptions,
    proposals,
    disputes,
    receipts,
    agreementReceipts,
    workloads,
    /** A pod or a child has changed: its Workload, if it has one, is looked at soon. */
    partChanged: (part: KubeObject | undefined): void => {
      const key = part && workloadKeyOf(part);
      if (key !== undefined) workloads.controller.queue.addAfter(key, shownAfterMs(key));
    },
    nodes,
    isOthers: isOthersHere,
    scheduler,
    /** A pod's verdict is in a block; after a halt that can be long after the scheduler has given up. */
    admitted: (uid: string): void => void (schedulerReconciler.awaitsVerdict(uid) && scheduler.queue.add(uid)),
    waiting,
  };
}
export type Controllers = ReturnType<typeof createControllers>;
