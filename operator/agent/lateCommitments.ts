// Commitments that were sent and not answered, as in a halt: a block may still take one, when its Node is another or gone.
import type { ChainClient } from '../../chain/client/types.js';
import { MAX_VALIDITY, type FinalisedBlock, type NodeCommitment } from '../../chain/types.js';

interface Unanswered {
  name: string;
  /** Of the Node that it was last sent for. */
  uid: string | undefined;
  /** No later block takes it. */
  untilHeight: number;
}

export class LateCommitments {
  /** By signature. */
  readonly #unanswered = new Map<string, Unanswered>();
  /** Blocks are looked through only while there is any. */
  #unsubscribe: (() => void) | undefined;

  constructor(
    private readonly client: Pick<ChainClient, 'head' | 'onBlock'>,
    /** A block has one for the node of this name. */
    private readonly landed: (name: string) => void,
  ) {}

  /** Settles as `send` does. */
  async sending<T>({ name, commitmentSignature }: NodeCommitment, uid: string | undefined, send: () => Promise<T>): Promise<T> {
    const same = this.#unanswered.get(commitmentSignature);
    if (same) same.uid = uid;
    try {
      return await send();
    } catch (error) {
      this.#unanswered.set(commitmentSignature, { name, uid, untilHeight: this.client.head().height + MAX_VALIDITY });
      this.#unsubscribe ??= this.client.onBlock((block) => this.#look(block));
      throw error;
    }
  }

  /** Uid of the Node that it is about, where it is one of them. */
  nodeOf({ commitmentSignature }: NodeCommitment): string | undefined {
    return this.#unanswered.get(commitmentSignature)?.uid;
  }

  #look({ header, transactions }: FinalisedBlock): void {
    const commits = transactions.filter((raw) => raw.includes('"type":"node.commit"'));
    for (const [signature, { name, untilHeight }] of this.#unanswered) {
      if (commits.some((raw) => raw.includes(signature))) this.landed(name);
      else if (header.height > untilHeight) this.#unanswered.delete(signature);
    }
    if (this.#unanswered.size > 0) return;
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
  }
}
