// Keeps a Node's labels to its commitment, and reports it to the ledger when its readiness, labels or taints change: gather → decide → apply.
import { boundedCache } from '../../api/boundedCache.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type NodeRecord } from '../../chain/types.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import { LedgerVersion } from '../ledger/ledgerVersion.js';
import { isOfCluster, type NodeAccounts } from '../ledger/nodeAccounts.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, type Node, type Pod } from '../../kube/kubeObject.js';
import { closes, decide, type NodeDecision, type NodeReport } from './decide.js';
import { doubtOf } from './doubtOf.js';
import { labelsToMend, whyTakenOff } from './placeLabels.js';
import { removeStartupTaint } from './startupTaint.js';

class NodeReportRefused extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

export interface NodeSources {
  api: Pick<KubeApi, 'patch'>;
  client: Pick<ChainClient, 'getState'>;
  chain: Pick<ChainWriter, 'send'>;
  events: Pick<EventRecorder, 'record'>;
  node: (name: string) => Node | undefined;
  /** Those that the chain did not place there. */
  podsOn: (node: string) => Pod[];
  nodeAccounts: NodeAccounts;
}

/** Nobody tells when a vote has changed the rules; and events are kept for an hour. */
const LOOK_AGAIN_MS = 10 * 60_000;
/** Where pods of others come and go all the time, what they hold is reported no more often: each report leaves receipts. */
const APART_MS = 60_000;
/** Reports within that time. A kubelet may change its node's labels without end, at the cost of the account and of everybody's place in blocks. */
const MOST_REPORTS = 12;
/** For the watch to tell of a node that has changed. */
const CHANGED_MS = 500;

/** On the ledger, after the pass; `record` is from before it. */
function isKnownReady(record: NodeRecord | undefined, decision: NodeDecision, { receiptId }: PassResult): boolean {
  if ('quiet' in decision) return record?.ready === true;
  return decision.report.ready && (receiptId !== undefined || record!.ready);
}

export class NodeReconciler implements Reconciler {
  readonly name = 'Node';
  readonly #version: LedgerVersion;
  /** Nodes of which only that was reported, a moment ago. */
  readonly #toldOfOthers = boundedCache<true>(10_000, { ttl: APART_MS });
  /** How often each node was reported, since the first time. */
  readonly #reports = boundedCache<number>(10_000, { ttl: APART_MS, noUpdateTTL: true });

  constructor(private readonly sources: NodeSources) {
    this.#version = new LedgerVersion(sources.client);
  }

  async reconcile(name: string): Promise<PassResult> {
    const { client, events, podsOn, nodeAccounts } = this.sources;
    const present = this.sources.node(name);
    const { value: record } = await client.getState<NodeRecord>(stateKeys.node(name));
    if (!present && record && !isOfCluster(record, nodeAccounts)) return { quiet: 'the node is of another cluster' };
    const doubt = present && record && doubtOf(present, record, nodeAccounts);
    if (doubt) await events.record(present, { type: 'Warning', reason: doubt.code, note: doubt.message, action: 'Report' });
    // The ledger hears of a node also where nobody may label it.
    const { node, fault } = doubt ? { node: present, fault: undefined } : await this.#label(present, record);
    // Only since version 2 a report says what others hold of a node.
    const takesOthers = await this.#version.isSecond();
    const decision = decide(name, node, record, { isDoubted: doubt !== undefined, ...(takesOthers ? { pods: podsOn(name) } : {}) });
    const result = 'quiet' in decision ? decision : await this.#report(node, decision, record!);
    if (fault) throw fault;
    if (!(await this.#open(node, isKnownReady(record, decision, result)))) return { ...result, againMs: CHANGED_MS };
    return doubt || (record && !takesOthers) ? { againMs: LOOK_AGAIN_MS, ...result } : result;
  }

  /** The next pass tells what others hold of the node, however shortly ago that was told. */
  hurry(name: string): void {
    this.#toldOfOthers.delete(name);
  }

  /** Before it is reported: a pod that is placed by these labels is asked for them by the kubelet. */
  async #label(node: Node | undefined, record: NodeRecord | undefined): Promise<{ node: Node | undefined; fault?: Error }> {
    const labels = node && labelsToMend(node.metadata.labels ?? {}, record);
    if (!labels) return { node };
    const { name, uid } = node.metadata;
    for (const note of whyTakenOff(labels)) await this.sources.events.record(node, { type: 'Warning', reason: 'LabelTakenOff', note, action: 'Report' });
    try {
      return { node: await this.sources.api.patch<Node>(RESOURCES.Node.path(name), 'application/merge-patch+json', { metadata: { uid, labels } }) };
    } catch (error) {
      if (isKubeError(error, 'NotFound')) return { node };
      return { node, fault: error as Error };
    }
  }

  /** False when it has to be tried again. */
  async #open(node: Node | undefined, isReady: boolean): Promise<boolean> {
    return !node || !isReady || removeStartupTaint(this.sources.api, node);
  }

  async #report(node: Node | undefined, { report, canWait }: { report: NodeReport; canWait: boolean }, record: NodeRecord): Promise<PassResult> {
    const { name } = report;
    const waitMs = canWait ? this.#toldOfOthers.getRemainingTTL(name) : 0;
    if (waitMs > 0) return { quiet: 'what others hold of it was told a moment ago', againMs: waitMs };
    const reports = () => this.#reports.get(name) ?? 0;
    if (reports() >= MOST_REPORTS && !closes(record, report)) return { quiet: 'it changes all the time', againMs: this.#reports.getRemainingTTL(name) };
    const { chain } = this.sources;
    const { outcome, code, reason, transactionId } = await chain.send('node.report', report);
    this.#reports.set(name, reports() + 1);
    if (outcome !== 'applied') throw new NodeReportRefused(code, reason);
    if (canWait) this.#toldOfOthers.set(report.name, true);
    await chain.send('reconcile.report', {
      object: { kind: 'Node', namespace: '', name: report.name, uid: node?.metadata.uid ?? '' },
      generation: 0,
      outcome: 'applied',
      reason,
      actions: [`node.report: ${code}`],
    });
    return { receiptId: transactionId };
  }

  async showFailure(name: string, { code, message }: { code: string; message: string }): Promise<void> {
    const node = this.sources.node(name);
    if (node) await this.sources.events.record(node, { type: 'Warning', reason: code, note: message, action: 'Report' });
  }
}
