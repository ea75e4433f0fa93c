// Finds out that this replica has missed blocks. What is not its concern it lets through without asking a validator, by the policies that it saw last.
// From here, being cut off looks like validators that are down, when nothing changes and unenforced namespaces must go on: the API server tells the two apart.
import type { ChainClient } from '../chain/client/types.js';
import { describeError } from '../kube/describeError.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { RESOURCES, type KubeObject } from '../kube/kubeObject.js';
import { pagesOf } from '../kube/pagesOf.js';
import type { Logger } from './logger.js';

export const LOOK_EVERY_MS = 5_000;
/** Beyond the block time; more than blocks are held back for. */
const OVERDUE_MS = 10_000;
/** They say which requests are a concern. */
const KINDS = ['EncCluster', 'BisoPolicy', 'TrafficRule'] as const;

/** Only the operator writes a status. */
interface Registered extends KubeObject {
  status?: { latestReceipt?: { height: number } };
}

export interface MissedSources {
  api: Pick<KubeApi, 'get'>;
  client: Pick<ChainClient, 'policyHead'>;
  logger: Pick<Logger, 'warn'>;
  blockTimeMs: number;
  now: () => number;
}

export class MissedPolicies {
  #newest = { height: 0, object: '' };
  #seen = { height: 0, at: 0 };
  #isLooking = false;

  constructor(private readonly sources: MissedSources) {}

  /** What was missed, as a sentence; undefined when nothing is known to be. Only while blocks are overdue: a status can be of a former chain. */
  get fault(): string | undefined {
    const { height, object } = this.#newest;
    if (height === 0) return undefined;
    const own = this.sources.client.policyHead().height;
    return own < height && this.#isOverdue ? `this webhook replica knows the policies of block ${own}, and ${object} has a receipt in block ${height}` : undefined;
  }

  get #isOverdue(): boolean {
    const { client, blockTimeMs, now } = this.sources;
    const { height, timestamp } = client.policyHead();
    if (height !== this.#seen.height) this.#seen = { height, at: now() };
    // The block's time alone would not do with a clock that is behind, nor when it was seen with a validator that doles old ones out.
    return now() - Math.min(timestamp, this.#seen.at) > blockTimeMs + OVERDUE_MS;
  }

  /** Asks the API server only while blocks are overdue. Never rejects. */
  async look(): Promise<void> {
    if (this.#isLooking || this.fault !== undefined) return;
    this.#newest = { height: 0, object: '' };
    if (!this.#isOverdue) return;
    this.#isLooking = true;
    try {
      await this.#read();
      if (this.fault !== undefined) this.sources.logger.warn(`it is not ready until it reaches the validators again: ${this.fault}`, { code: 'MissedPolicies' });
    } catch (error) {
      const { code, message } = describeError(error);
      this.sources.logger.warn(`blocks are overdue, and whether policies have changed cannot be told: ${message}`, { code });
    } finally {
      this.#isLooking = false;
    }
  }

  async #read(): Promise<void> {
    for (const kind of KINDS) {
      for await (const { items } of pagesOf<Registered>(this.sources.api, RESOURCES[kind].collection)) {
        for (const { metadata, status: { latestReceipt: { height = 0 } = {} } = {} } of items) if (height > this.#newest.height) this.#newest = { height, object: `${kind} ${metadata.name}` };
      }
    }
  }
}
