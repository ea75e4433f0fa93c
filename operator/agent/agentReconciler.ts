// Commits nodes to the ledger under the account that answers for them, again when what they can give changes, and removes those that left the cluster: gather → decide → apply.
import { ChainError } from '../../chain/client/chainError.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type EndpointRecord, type NodeCommitment, type NodeRecord, type Payloads } from '../../chain/types.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { ifThere } from '../../kube/kubeError.js';
import { RESOURCES, type Node } from '../../kube/kubeObject.js';
import { CommitmentRefused } from './commitmentRefused.js';
import { LateCommitments } from './lateCommitments.js';

/** What is to be committed of a node, signed by its key; or why nothing is. Throws CommitmentRefused. */
export type CommitmentSource = (name: string, node: Node | undefined, record: NodeRecord | undefined) => Promise<({ commitment: NodeCommitment } | { quiet: string }) & { againMs?: number }>;

export interface AgentSources {
  api: Pick<KubeApi, 'get'>;
  client: ChainClient;
  chain: ChainWriter;
  events: EventRecorder;
  node: (name: string) => Node | undefined;
  commitments: CommitmentSource;
  /** Has the node of this name looked at again. */
  wake?: (name: string) => void;
  /** Public key of the account. */
  account: string;
}

/** Pods and endpoints go by themselves, after their node. */
const LOOK_AGAIN_MS = 10_000;
/** A new node waits for that. */
const REPLACED_MS = 2_000;
/** By it an agent that has begun since knows, too. */
const REPLACED = 'another Node has taken its name';

export class AgentReconciler implements Reconciler {
  readonly name = 'NodeAgent';
  /** Nodes of the account that the ledger holds as they are. */
  readonly committed = new Set<string>();
  /** By name, the uid of the Node that the ledger's record is about; undefined where that was gone before it was seen. */
  readonly #uids = new Map<string, string | undefined>();
  readonly #late: LateCommitments;

  constructor(private readonly sources: AgentSources) {
    this.#late = new LateCommitments(sources.client, (name) => sources.wake?.(name));
  }

  /**
   * Reads which they are, all at once: a beat names them, and whoever is left out of it is silent while others are heard, so its pods would be removed.
   * Returns the names of all nodes that the ledger has.
   */
  async learn(): Promise<string[]> {
    const { account, client } = this.sources;
    const records = (await client.listState<NodeRecord>(stateKeys.node(''))).map(({ value }) => value);
    this.committed.clear();
    for (const { name, operator, lost } of records) if (operator === account && lost !== REPLACED) this.committed.add(name);
    return records.map(({ name }) => name);
  }

  async reconcile(name: string): Promise<PassResult> {
    const { client, chain, node, commitments } = this.sources;
    const { value: record } = await client.getState<NodeRecord>(stateKeys.node(name));
    const present = node(name);
    this.#learnUid(name, record);
    if (!present) return this.#leave(name, record);
    if (this.#isAnother(present, record)) return this.#replace(present, record!);
    const decision = await commitments(name, present, record);
    if ('quiet' in decision) {
      // A beat that names somebody else's node is refused, with all others that are in it.
      if (record?.operator === this.sources.account) this.committed.add(name);
      else this.committed.delete(name);
      return decision;
    }
    const { outcome, code, reason, transactionId } = await this.#late.sending(decision.commitment, present.metadata.uid, () => chain.send('node.commit', decision.commitment));
    if (outcome !== 'applied') throw new CommitmentRefused(code, reason);
    this.committed.add(name);
    await this.sources.events.record(present, { type: 'Normal', reason: code, note: `${reason} (receipt ${transactionId})`, action: 'Commit' });
    return { receiptId: transactionId, ...(decision.againMs === undefined ? {} : { againMs: decision.againMs }) };
  }

  #learnUid(name: string, record: NodeRecord | undefined): void {
    if (record?.operator !== this.sources.account) return void this.#uids.delete(name);
    const uid = this.#late.nodeOf(record.commitment);
    if (uid !== undefined) this.#uids.set(name, uid);
  }

  /** The stake behind it is free for another then: a cluster whose nodes come and go would run out of it. */
  async #leave(name: string, record: NodeRecord | undefined): Promise<PassResult> {
    const { account } = this.sources;
    if (record?.operator !== account) return { quiet: 'the node is not in the cluster' };
    // It went before this agent began: whichever Node takes the name is another.
    if (!this.#uids.has(name) && (await this.#isGone(name))) this.#uids.set(name, undefined);
    // Left behind, an endpoint would be of no node, and the next pod with its address would get no calls.
    if (record.allocated.pods > 0 || (await this.#endpointsOn(name)).length > 0) {
      this.committed.add(name);
      return { quiet: 'the node has left the cluster; what ran there is still on the ledger', againMs: LOOK_AGAIN_MS };
    }
    if (!(await this.#isGone(name))) return { quiet: 'the node is there, and will be told of', againMs: LOOK_AGAIN_MS };
    return this.#send('node.remove', { name });
  }

  async #endpointsOn(name: string): Promise<EndpointRecord[]> {
    return (await this.sources.client.listState<EndpointRecord>('endpoint/', ({ nodeId }) => nodeId === name)).map(({ value }) => value);
  }

  #isAnother({ metadata: { name, uid } }: Node, record: NodeRecord | undefined): boolean {
    if (!this.#uids.has(name)) this.#uids.set(name, uid);
    return this.#uids.get(name) !== uid || (record?.operator === this.sources.account && record.lost === REPLACED);
  }

  /** Another machine may have taken the name: it inherits neither the region nor the TPM quote, and is committed as any new one. */
  async #replace(node: Node, { name, lost, allocated }: NodeRecord): Promise<PassResult> {
    const { chain, events } = this.sources;
    const again = { againMs: REPLACED_MS };
    if (lost === undefined) return { ...(await this.#send('node.lost', { name, reason: REPLACED })), ...again };
    this.committed.delete(name);
    if (allocated.pods > 0) {
      const note = 'it is committed when the pods are gone that were placed on the former Node of its name';
      await events.record(node, { type: 'Warning', reason: 'NameInUse', note, action: 'Commit' });
      return { quiet: note, ...again };
    }
    // Pods that the chain did not place may stay, and their endpoints with them.
    await Promise.all((await this.#endpointsOn(name)).map(({ serviceId, endpointUrl }) => chain.send('endpoint.remove', { serviceId, endpointUrl })));
    return { ...(await this.#send('node.remove', { name })), ...again };
  }

  /** It is spoken for no more. */
  async #send<T extends 'node.remove' | 'node.lost'>(type: T, payload: Payloads[T]): Promise<{ receiptId: string }> {
    this.committed.delete(payload.name);
    const wake = () => this.sources.wake?.(payload.name);
    const { outcome, code, reason, transactionId } = await this.sources.chain.send(type, payload).catch((error: unknown) => {
      // After a halt it is stale, and until the next try the node would get pods as the former of its name.
      if (error instanceof ChainError) void error.details.result?.then(wake, wake);
      throw error;
    });
    if (outcome !== 'applied') throw new CommitmentRefused(code, reason);
    if (type === 'node.remove') this.#uids.delete(payload.name);
    return { receiptId: transactionId };
  }

  /** A copy of the cluster may be behind. */
  async #isGone(name: string): Promise<boolean> {
    return (await ifThere(this.sources.api.get(RESOURCES.Node.path(name)))) === undefined;
  }

  async showFailure(name: string, { code, message }: { code: string; message: string }): Promise<void> {
    const node = this.sources.node(name);
    const cure = code === 'InsufficientStake' ? `; add to it with "bpci stake bond --account ${this.sources.account}" (docs/operations/runbooks/account-low.md)` : '';
    if (node) await this.sources.events.record(node, { type: 'Warning', reason: code, note: message + cure, action: 'Commit' });
  }
}
