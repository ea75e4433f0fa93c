// The region of each node as its commitment attests it, never as its label claims; read with its proof once, and again when the ledger says it changed.
import { boundedCache } from '../../api/boundedCache.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type NodeRecord } from '../../chain/types.js';

/** One reading of a node does for all the pods on it. */
const READ_MS = 10_000;

interface Answers<T> {
  get(node: string): Promise<T> | undefined;
  set(node: string, answer: Promise<T>): unknown;
  delete(node: string): boolean;
}

/** What was answered before; a question that failed is asked again. */
function remembered<T>(answers: Answers<T>, node: string, ask: () => Promise<T>): Promise<T> {
  const known = answers.get(node);
  if (known) return known;
  const answer = ask();
  answers.set(node, answer);
  answer.catch(() => answers.delete(node));
  return answer;
}

export class NodeRegions {
  readonly #regions = new Map<string, Promise<string | undefined>>();
  readonly #records = boundedCache<Promise<NodeRecord | undefined>>(10_000, { ttl: READ_MS });

  constructor(private readonly client: Pick<ChainClient, 'getState'>) {}

  /** undefined: nobody has committed such a node. */
  of(node: string): Promise<string | undefined> {
    return remembered(this.#regions, node, async () => (await this.record(node))?.region);
  }

  /** With its labels. */
  record(node: string): Promise<NodeRecord | undefined> {
    return remembered(this.#records, node, async () => (await this.client.getState<NodeRecord>(stateKeys.node(node))).value);
  }

  /** Its labels may have changed; its region has not. */
  reported(node: string): void {
    this.#records.delete(node);
  }

  forget(node: string): void {
    this.#regions.delete(node);
    this.#records.delete(node);
  }
}
