// Tells controllers what finalised blocks changed: each receipt's predicate in order, and that the policy set is another one.
import type { ChainClient } from '../../chain/client/types.js';
import type { FinalisedBlock } from '../../chain/types.js';
import type { PolicySet } from '../../policy/types.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { ReceiptPredicate } from '../../receipts/types.js';
import type { Logger } from '../runtime/logger.js';

export type ReceiptListener = (predicate: ReceiptPredicate) => void;

export class ChainFeed {
  readonly #receipts: ReceiptListener[] = [];
  readonly #blocks: ((block: FinalisedBlock) => void)[] = [];
  readonly #policies: (() => void)[] = [];
  readonly #unsubscribe: (() => void)[] = [];

  constructor(
    private readonly client: ChainClient,
    private readonly logger: Logger,
  ) {}

  onReceipt(listener: ReceiptListener): void {
    this.#receipts.push(listener);
  }
  onBlock(listener: (block: FinalisedBlock) => void): void {
    this.#blocks.push(listener);
  }
  onPolicyChange(listener: () => void): void {
    this.#policies.push(listener);
  }

  /**
   * Every block after the client's head, as it comes: what the ledger decides is never known here before what led to it. Those that come while `first` reads what
   * there was follow when it is done. The client must have been started.
   */
  async start(first: () => Promise<void>): Promise<void> {
    let held: FinalisedBlock[] | undefined = [];
    this.#unsubscribe.push(this.client.onBlock((block) => (held ? held.push(block) : this.#block(block))), this.client.onPolicySet((set) => this.#policySet(set)));
    await first();
    for (const block of held) this.#block(block);
    held = undefined;
  }
  /** Every block from a past one on, in order, and so the new ones late until the past ones are read. Only the new ones where the validators have dropped those. */
  since(fromHeight: number, listener: (block: FinalisedBlock) => void): void {
    this.#unsubscribe.push(this.client.onBlock(listener, fromHeight, () => this.#unsubscribe.push(this.client.onBlock(listener))));
  }
  stop(): void {
    for (const unsubscribe of this.#unsubscribe.splice(0)) unsubscribe();
  }

  #block(block: FinalisedBlock): void {
    for (const listener of this.#blocks) listener(block);
    for (const predicate of block.statements.map(predicateIn)) for (const listener of this.#receipts) listener(predicate);
  }

  #policySet({ policyHeight }: PolicySet): void {
    this.logger.debug('the policy set changed', { policyHeight });
    for (const listener of this.#policies) listener();
  }
}
