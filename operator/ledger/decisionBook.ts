// The certified placement of each pod with its receipt: from blocks as they come, else read from the ledger with its proof.
import type { WorkloadDecision } from '../../api/index.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type SchedulingDecision } from '../../chain/types.js';
import type { ReceiptPredicate, Statement } from '../../receipts/types.js';
import { describeError } from '../../kube/describeError.js';
import { boundedCache } from '../runtime/boundedCache.js';
import type { Logger } from '../runtime/logger.js';
import type { Pod } from '../../kube/kubeObject.js';

interface Placed {
  node: string;
  height: number;
  /** Undefined: nobody has asked for it yet. */
  receiptId: string | undefined;
}

/** After these a pod has no placement: one that was released may come back, with its cluster's restored backup, and one that could not get to its node waits for another. */
const WITHOUT: readonly string[] = ['Released', 'Waiting', 'RefusedByPolicy'];

export class DecisionBook {
  readonly #placed = boundedCache<Placed>(50_000);

  constructor(
    private readonly client: ChainClient,
    private readonly logger: Logger,
  ) {}

  /** To be called with every receipt of the blocks. */
  note({ operationType, code, object, details, blockHeight, receiptId }: ReceiptPredicate): void {
    if (!operationType.startsWith('placement.') || !object?.uid) return;
    if (WITHOUT.includes(code)) this.#placed.delete(object.uid);
    if (operationType !== 'placement.request' || code !== 'Placed') return;
    const { node } = details as { node: string };
    this.#placed.set(object.uid, { node, height: blockHeight, receiptId });
  }

  /** Where a certified decision put it. */
  async nodeOf(pod: Pod): Promise<string | undefined> {
    return (await this.#placement(pod))?.node;
  }

  /** With its receipt, for people to see. To find that, the history of the pod's name is read and verified, so it is taken from what was `shown` of the same decision. */
  async of(pod: Pod, shown?: WorkloadDecision): Promise<WorkloadDecision | undefined> {
    const { name, namespace, uid } = pod.metadata;
    const placed = await this.#placement(pod);
    if (!placed) return undefined;
    const { node, height } = placed;
    placed.receiptId ??= (shown?.height === height && shown.receiptId) || (await this.#receipt(namespace, name, height));
    return { pod: name, uid, node, height, receiptId: placed.receiptId ?? '' };
  }

  /** A pod that is not bound yet has one only when it came with a block. */
  async #placement({ metadata: { uid }, spec }: Pod): Promise<Placed | undefined> {
    const known = this.#placed.get(uid);
    if (known || !spec.nodeName) return known;
    const { value: decision } = await this.client.getState<SchedulingDecision>(stateKeys.decision(uid));
    if (!decision) return undefined;
    const placed = { node: decision.targetNode, height: decision.height, receiptId: undefined };
    this.#placed.set(uid, placed);
    return placed;
  }

  /** '' when the validators have dropped it; undefined while they do not answer. */
  async #receipt(namespace: string, name: string, height: number): Promise<string | undefined> {
    try {
      const bundles = await this.client.receiptsFor({ kind: 'Pod', namespace, name });
      const predicates = bundles.map(({ envelope }) => (JSON.parse(Buffer.from(envelope.payload, 'base64').toString('utf8')) as Statement).predicate);
      return predicates.find(({ operationType, blockHeight }) => operationType === 'placement.request' && blockHeight === height)?.receiptId ?? '';
    } catch (error) {
      const { code, message } = describeError(error);
      this.logger.debug(`receipts of pod ${namespace}/${name}: ${message}`, { code });
      return undefined;
    }
  }
}
