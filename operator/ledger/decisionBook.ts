// The certified placement of each pod with its receipt: from one listing and from blocks as they come, else read from the ledger with its proof.
import type { WorkloadDecision } from '../../api/index.js';
import { predicateOf } from '../../chain/client/predicateOf.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type FinalisedBlock, type SchedulingDecision } from '../../chain/types.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { ReceiptPredicate } from '../../receipts/types.js';
import { describeError } from '../../kube/describeError.js';
import type { Logger } from '../runtime/logger.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { Followed } from '../scheduler/decide.js';
import { RecordCopy } from './recordCopy.js';

interface Placed {
  node: string;
  height: number;
  /** Absent where it was read by itself: a block may have changed it while the answer was on its way. */
  state?: SchedulingDecision['state'];
  /** Absent while nobody has asked for it. */
  receiptId?: string | undefined;
  /** Absent while nobody has asked: receipts do not tell. */
  openedByGlass?: readonly string[];
}

const NONE: readonly string[] = [];
const PLACEMENT = '"operationType":"placement.';
/** After these a pod has no placement: one that was released may come back, with its cluster's restored backup, and one that could not get to its node waits for another. */
const WITHOUT: readonly string[] = ['Released', 'Waiting', 'RefusedByPolicy'];

/** Members of a pod group that one request placed; of a large one, the receipt leaves the nodes out. */
export function groupOf(details: unknown): { podUid: string; node?: string }[] {
  return (details as { group?: { podUid: string; node?: string }[] } | undefined)?.group ?? [];
}

export class DecisionBook {
  /** By pod uid. */
  readonly #placed: RecordCopy<SchedulingDecision, Placed>;

  constructor(
    private readonly client: ChainClient,
    private readonly logger: Logger,
  ) {
    this.#placed = new RecordCopy(client, stateKeys.decision(''), ({ targetNode: node, height, state, openedByGlass = NONE }) => ({ node, height, state, openedByGlass }));
  }

  /** Everything the ledger has, in one listing; once. */
  load(): Promise<void> {
    return this.#placed.load();
  }

  /** To be called with every block. */
  note({ statements }: Pick<FinalisedBlock, 'statements'>): void {
    for (const text of statements) if (text.includes(PLACEMENT)) this.#noteReceipt(predicateIn(text));
  }

  #noteReceipt({ operationType, code, object, details, blockHeight: height, receiptId }: ReceiptPredicate): void {
    if (!operationType.startsWith('placement.') || !object?.uid) return;
    const { uid } = object;
    const { node, to } = (details ?? {}) as { node?: string; to?: SchedulingDecision['state'] };
    if (WITHOUT.includes(code)) this.#placed.set(uid, undefined);
    else if (operationType === 'placement.request' && code === 'Placed') {
      for (const member of groupOf(details)) this.#placed.set(member.podUid, member.node === undefined ? undefined : { node: member.node, height, state: 'Scheduled' });
      this.#placed.set(uid, { node: node!, height, state: 'Scheduled', receiptId });
    } else if (operationType === 'placement.transition' && code === to) {
      const placed = this.#placed.get(uid);
      this.#placed.set(uid, placed && { ...placed, state: to });
    }
  }

  /** As of the last block, where that is known without asking anybody. */
  known(uid: string): Followed | undefined {
    const placed = this.#placed.get(uid);
    return placed?.state && { targetNode: placed.node, height: placed.height, state: placed.state };
  }

  /** Where a certified decision put it. */
  async nodeOf(pod: Pod): Promise<string | undefined> {
    return (await this.#placement(pod))?.node;
  }

  /** The policies that a break-glass opened for its placement. */
  async openedByGlass(pod: Pod): Promise<readonly string[]> {
    const placed = await this.#placement(pod);
    if (!placed) return NONE;
    const read = () => this.client.getState<SchedulingDecision>(stateKeys.decision(pod.metadata.uid), { minHeight: placed.height });
    return (placed.openedByGlass ??= (await read()).value?.openedByGlass ?? NONE);
  }

  /**
   * Of those of the pods that have one, newest first, for people to see; the first `withReceipts` with their receipts. To find one, the history of the pod's name is read
   * and verified, so it is taken from what was `shown` of the same decision.
   */
  async of(pods: readonly Pod[], shown: readonly WorkloadDecision[], withReceipts: number): Promise<WorkloadDecision[]> {
    const found = await Promise.all(pods.map(async (pod) => ({ pod, placed: await this.#placement(pod) })));
    const newestFirst = found.flatMap(({ pod, placed }) => (placed ? [{ pod, placed }] : [])).toSorted((a, b) => b.placed.height - a.placed.height);
    const decisions = newestFirst.map(async ({ pod, placed }, index): Promise<WorkloadDecision> => {
      const { name, namespace, uid } = pod.metadata;
      const { node, height } = placed;
      if (index < withReceipts) placed.receiptId ??= shown.find((one) => one.uid === uid && one.height === height)?.receiptId || (await this.#receipt(namespace, name, height));
      return { pod: name, uid, node, height, receiptId: placed.receiptId ?? '' };
    });
    return Promise.all(decisions);
  }

  /** A pod that is not bound yet has one only when it came with a block. */
  async #placement({ metadata: { uid }, spec }: Pod): Promise<Placed | undefined> {
    const known = this.#placed.get(uid);
    if (known || !spec.nodeName) return known;
    const { value: decision } = await this.client.getState<SchedulingDecision>(stateKeys.decision(uid));
    if (!decision) return undefined;
    const placed = { node: decision.targetNode, height: decision.height };
    if (!this.#placed.get(uid)) this.#placed.set(uid, placed);
    return placed;
  }

  /** '' when the validators have dropped it; undefined while they do not answer. */
  async #receipt(namespace: string, name: string, height: number): Promise<string | undefined> {
    try {
      const bundles = await this.client.receiptsFor({ kind: 'Pod', namespace, name });
      const predicates = bundles.map(predicateOf);
      return predicates.find(({ operationType, blockHeight }) => operationType === 'placement.request' && blockHeight === height)?.receiptId ?? '';
    } catch (error) {
      const { code, message } = describeError(error);
      this.logger.debug(`receipts of pod ${namespace}/${name}: ${message}`, { code });
      return undefined;
    }
  }
}
