// Leads the calls of each Service that asks for it where the chain decided, by EndpointSlices: gather → decide → apply. Keys are namespace/name.
import { boundedCache } from '../../api/boundedCache.js';
import { COMMITTED_LABELS, SLICE_MARK } from '../../api/labels.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import type { ChainClient, FinalisedResult } from '../../chain/client/types.js';
import type { Doable, Journal } from '../journal/journal.js';
import { ReceiptWait } from '../journal/receiptWait.js';
import type { NodeAccounts } from '../ledger/nodeAccounts.js';
import { nodesOf, type Resolved } from '../resolver/serviceTable.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import { describeError } from '../../kube/describeError.js';
import type { Informer } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, type Node, type Pod, type Service } from '../../kube/kubeObject.js';
import { serverSideApply } from '../../kube/serverSideApply.js';
import { askedOf, type Fault } from './askedOf.js';
import { decide, type MeshDecision } from './decide.js';
import { changedSlices, slicesOf, type EndpointSlice } from './endpointSlices.js';
import { OthersSlices } from './othersSlices.js';

export interface ServiceSources {
  api: KubeApi;
  journal: Pick<Journal, 'carryOut'>;
  events: Pick<EventRecorder, 'record'>;
  services: Pick<Informer<Service>, 'get'>;
  /** Those that the operator made, by the Service that they are of. */
  endpointSlices: Pick<Informer<EndpointSlice>, 'byIndex'>;
  nodes: Pick<Informer<Node>, 'get'>;
  podsIn: (namespace: string) => Pod[];
  decided: (serviceId: string) => Resolved | undefined;
  client: Pick<ChainClient, 'getState'>;
  /** Whose endpoints count that are no pods. */
  nodeAccounts: NodeAccounts;
}

/** Kubernetes keeps events for an hour: what is still wrong then is told again. */
const TOLD_MS = 10 * 60_000;
const TELL_AGAIN_MS = 30 * 60_000;

function reasonOf({ targets }: MeshDecision, decided: Resolved | undefined): string {
  const served = [...new Set(targets.map(({ pod, address }) => pod?.name ?? address))];
  return `calls go to ${served.length > 0 ? served.join(', ') : 'nobody'}${decided === undefined ? '' : `, as block ${decided.height} decided`}`.slice(0, 1_000);
}

export class ServiceReconciler implements Reconciler {
  readonly name = 'Service';
  /** What was last told of a Service, by its uid: the same is not told at every pass. */
  readonly #told = boundedCache<string>(10_000, { ttl: TOLD_MS });
  readonly #others: OthersSlices;
  /** A pod that goes loses its calls also while the chain stands still. */
  readonly #wait = new ReceiptWait(256);

  constructor(private readonly sources: ServiceSources) {
    this.#others = new OthersSlices(sources.api);
  }

  async reconcile(key: string): Promise<PassResult> {
    const { journal, services, endpointSlices, nodes, podsIn } = this.sources;
    const service = services.get(key);
    if (!service) return { quiet: 'it is gone, and its EndpointSlices with it' };
    const present = endpointSlices.byIndex(key);
    const isCommitted = (node: string) => nodes.get(node)?.metadata.labels?.[COMMITTED_LABELS.region] !== undefined;
    const decided = this.sources.decided(key);
    const believed = await this.#believed(service, decided);
    const decision = decide({ service, pods: podsIn(service.metadata.namespace), decided, believed, present, isCommitted, now: Date.now() });
    const changes = changedSlices(slicesOf(service, decision.targets), present);
    const reason = changes.length > 0 ? reasonOf(decision, decided) : '';
    // No slice is emptied before those in its place are there.
    const { faults, receipt } = await journal.carryOut(changes.map((slice) => this.#deedOf(service, slice, present, reason)), 'until one fails');
    // Before a fault ends the pass: the next ones may each write as well.
    const result = receipt ? await this.#shared(key, service, faults.size === 0 ? reason : undefined, receipt) : { quiet: 'its calls go where the chain decided' };
    for (const fault of faults.values()) throw fault;
    const wrong = [...decision.faults, ...(await this.#others.faultsOf(service))];
    await this.#tell(service, wrong);
    const againMs = decision.againMs ?? (wrong.length > 0 ? TELL_AGAIN_MS : undefined);
    return againMs === undefined ? result : { ...result, againMs };
  }

  /** The event comes with the receipt, which may be after the pass; none without a `reason`. */
  async #shared(key: string, service: Service, reason: string | undefined, receipt: Promise<FinalisedResult>): Promise<PassResult> {
    const told = receipt.then(async ({ transactionId: receiptId }) => {
      if (reason !== undefined) await this.sources.events.record(service, { type: 'Normal', reason: 'CallsShared', note: `${reason} (receipt ${receiptId})`, action: 'ShareCalls' });
      return { receiptId };
    });
    return (await this.#wait.for(key, told, (error) => this.showFailure(key, describeError(error)))) ?? {};
  }

  /** What pods serve, the operator sees itself. */
  async #believed(service: Service, decided: Resolved | undefined): Promise<ReadonlySet<string>> {
    const { client, nodeAccounts } = this.sources;
    const asked = askedOf(service);
    return decided && asked && 'ledger' in asked ? nodesOf(nodeAccounts, decided, client) : new Set();
  }

  async #tell(service: Service, faults: readonly Fault[]): Promise<void> {
    const { uid } = service.metadata;
    // They quote the Service, and this outlasts it.
    const hash = faults.length === 0 ? '' : hashOfJson(JSON.stringify(faults));
    if (hash === (this.#told.get(uid) ?? '')) return;
    this.#told.set(uid, hash);
    for (const { code, message } of faults) await this.sources.events.record(service, { type: 'Warning', reason: code, note: message, action: 'ShareCalls' });
  }

  #deedOf({ metadata: { name, namespace, uid } }: Service, slice: EndpointSlice, present: readonly EndpointSlice[], reason: string): Doable {
    const { metadata, endpoints, ports } = slice;
    // Tells this write from the one before and the next: its endpoints would fill the journal.
    const annotations = { [SLICE_MARK]: hashOfJson(JSON.stringify([uid, endpoints, ports])).slice(0, 16) };
    const before = present.filter((one) => one.metadata.name === metadata.name);
    return {
      object: { kind: 'Service', namespace, name, uid },
      reason,
      action: `EndpointSlice ${metadata.name}: ${(endpoints ?? []).flatMap(({ addresses }) => addresses).join(', ') || 'empty'}`,
      trace: { kind: 'EndpointSlice', namespace, name: metadata.name, unlessAt: before.flatMap((one) => one.metadata.resourceVersion ?? []), has: { metadata: { annotations } } },
      do: () => serverSideApply(this.sources.api, RESOURCES.EndpointSlice, { ...slice, metadata: { ...metadata, annotations } }).then(() => true),
    };
  }

  async showFailure(key: string, { code, message }: { code: string; message: string }): Promise<void> {
    const service = this.sources.services.get(key);
    if (service) await this.sources.events.record(service, { type: 'Warning', reason: code, note: message, action: 'ShareCalls' });
  }
}
