// The agent's heartbeat: looks at each node's kubelet, signs a beat for those that are there, and gives up at once those that are not.
import { settlesWithin } from '../../api/settlesWithin.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import { describeError } from '../../kube/describeError.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import type { KubeList, KubeObject } from '../../kube/kubeObject.js';
import type { Logger } from '../runtime/logger.js';
import type { NodePlace } from './config.js';
import { HealthBook } from './healthBook.js';

const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const LOOK_MS = 2_000;
const PROBE_MS = 1_500;
/** Looks between two reads of the leases, and between two beats: each beat is a transaction that all validators execute and keep. */
const EVERY = { leases: 2, beat: 3 };
/** What one transaction takes. */
const MAX_NODES = 1_000;

type Lease = KubeObject & { spec?: { renewTime?: string; leaseDurationSeconds?: number } };

export interface HeartbeatSources {
  api: KubeApi;
  chain: ChainWriter;
  logger: Logger;
  places: readonly NodePlace[];
  /** Committed with the ledger, which knows no others. */
  committed: () => readonly string[];
  /** Reads which they are: the ledger knows one of them no more. */
  learn: () => Promise<void>;
}

export class Heartbeats {
  readonly #book = new HealthBook();
  readonly #givenUp = new Set<string>();
  /** Committed at the last look. */
  #before: readonly string[] = [];
  #timer: NodeJS.Timeout | undefined;
  #looks = 0;
  /** The beat of this round came to nothing. The next round's would be later than the ledger waits for one, so it is repeated at the next look, once. */
  #repeat = false;

  constructor(private readonly sources: HeartbeatSources) {}

  start(): void {
    this.#timer = setInterval(() => void this.#look(), LOOK_MS);
  }
  stop(): void {
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    this.#looks += 1;
    const isTime = (every: number) => this.#looks % every === 0;
    const beats = isTime(EVERY.beat) || this.#repeat;
    this.#repeat = false;
    try {
      // The beat does not wait for an API server that is slow, or away: the ledger would not either.
      await Promise.all([this.#probe(), isTime(EVERY.leases) && settlesWithin(this.#readLeases().catch((error: unknown) => this.#failed(error)), PROBE_MS)]);
      const committed = this.sources.committed();
      this.#forgetAllBut(committed);
      const health = (name: string) => this.#book.of(name, performance.now());
      const alive = committed.filter((name) => health(name) === 'alive');
      await Promise.all([...committed.filter((name) => health(name) === 'gone').map((name) => this.#giveUp(name)), beats ? this.#beat(alive, isTime(EVERY.beat)) : undefined]);
    } catch (error) {
      this.#failed(error);
    }
  }

  #failed(error: unknown): void {
    const { code, message } = describeError(error);
    this.sources.logger.warn(`heartbeat: ${message}`, { code });
  }

  #forgetAllBut(committed: readonly string[]): void {
    const now = new Set(committed);
    for (const name of this.#before.filter((one) => !now.has(one))) {
      this.#book.forget(name);
      this.#givenUp.delete(name);
    }
    this.#before = committed;
  }

  async #probe(): Promise<void> {
    const answers = async ({ name, healthUrl }: NodePlace): Promise<void> => {
      if (healthUrl === undefined) return;
      const ok = await fetch(healthUrl, { signal: AbortSignal.timeout(PROBE_MS) }).then((answer) => answer.ok, () => false);
      this.#book.answered(name, ok, performance.now());
    };
    await Promise.all(this.sources.places.map(answers));
  }

  async #readLeases(): Promise<void> {
    const { places, committed } = this.sources;
    const byLease = new Set([...places.map(({ name }) => name), ...committed()]);
    for (const { name, healthUrl } of places) if (healthUrl !== undefined) byLease.delete(name);
    if (byLease.size === 0) return;
    const asked = performance.now();
    const { items } = await this.sources.api.get<KubeList<Lease>>(LEASES, { resourceVersion: 0 }).catch((error: unknown) => {
      this.#book.unread();
      throw error;
    });
    const renewals = items.filter(({ metadata }) => byLease.has(metadata.name)).map(({ metadata, spec }) => [metadata.name, spec?.renewTime ?? '', spec?.leaseDurationSeconds] as const);
    this.#book.leases(renewals, performance.now(), asked);
  }

  /** All at once: whoever is named later is silent while others are heard, and its pods would be removed. */
  async #beat(alive: readonly string[], mayRepeat: boolean): Promise<void> {
    const parts = Array.from({ length: Math.ceil(alive.length / MAX_NODES) }, (_, index) => alive.slice(index * MAX_NODES, (index + 1) * MAX_NODES));
    const heard = await Promise.allSettled(parts.map((nodes) => this.#beatOf(nodes)));
    if (heard.some((one) => one.status === 'rejected' || !one.value)) this.#repeat = mayRepeat;
    for (const one of heard) if (one.status === 'rejected') throw one.reason;
  }

  /** False when the ledger refused it. */
  async #beatOf(nodes: string[]): Promise<boolean> {
    const { outcome, code, reason } = await this.sources.chain.send('node.beat', { nodes });
    if (outcome === 'applied') for (const name of nodes) this.#givenUp.delete(name);
    else {
      this.sources.logger.warn(`beat of ${nodes.length} nodes: ${reason}`, { code });
      await this.sources.learn();
    }
    return outcome === 'applied';
  }

  async #giveUp(name: string): Promise<void> {
    if (this.#givenUp.has(name)) return;
    this.#givenUp.add(name);
    try {
      const { code, reason, transactionId } = await this.sources.chain.send('node.lost', { name, reason: 'its kubelet does not answer' });
      if (code === 'Stale') this.#givenUp.delete(name);
      this.sources.logger.warn(reason, { node: name, receiptId: transactionId });
    } catch (error) {
      this.#givenUp.delete(name);
      throw error;
    }
  }
}
