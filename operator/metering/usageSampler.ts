// Asks the kubelets what runs and what it uses, through the API server's node proxy: for the receipt of a pod's end, and for what runs past the API server.
import { boundedCache } from '../../api/boundedCache.js';
import type { ResourceUsage } from '../../receipts/types.js';
import { backoffMs } from '../../kube/backoff.js';
import { describeError } from '../../kube/describeError.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import type { Logger } from '../runtime/logger.js';
import { laterUsage, usageIn, type StatsSummary } from './podUsage.js';
import { countsOperations, storageOperationsIn } from './storageOperations.js';

/** A kubelet's own figures are that old. */
const EVERY_MS = 15_000;
/** Storage operations are among a kubelet's metrics, which are megabytes where it runs hundreds of pods. */
const OPERATIONS_EVERY_MS = 60_000;
/** Of a node that does not answer: its kubelet may be restarting, a simulated one has none. */
const RETRY = { baseMs: EVERY_MS, maxMs: 30 * 60_000 };
/** Samples from one of all nodes to the next. */
const ALL_EVERY = 10;
const AT_ONCE = 4;
const KEPT = 50_000;
/** In bytes; a thousand pods take half of it. Whatever else a kubelet sends would end the operator. */
const LONGEST_SUMMARY = 8 * 1024 * 1024;

export interface SamplerSources {
  api: Pick<KubeApi, 'get' | 'lines'>;
  logger: Logger;
  /** To be asked each time, as those on which pods of ours run; the others of `allNodes` seldom. One that has left the cluster is not asked. */
  nodes: () => Iterable<string>;
  allNodes: () => Iterable<string>;
  /** Whether a pod runs on a node: no other kubelet is believed what it says of the pod. */
  runs: (node: string, uid: string) => boolean;
  /** What a node's kubelet says that runs there. */
  seen: (node: string, summary: StatsSummary) => void;
}

/** A few at a time; empties the list. */
async function askEach(waiting: string[], ask: (node: string) => Promise<void>): Promise<void> {
  const worker = async (): Promise<void> => {
    for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) await ask(node);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
}

const proxyTo = (node: string, path: string): string => `/api/v1/nodes/${encodeURIComponent(node)}/proxy/${path}`;

export class UsageSampler {
  readonly #usage = boundedCache<ResourceUsage>(KEPT);
  readonly #silent = new Map<string, { until: number; failures: number }>();
  #timers: NodeJS.Timeout[] = [];
  #sampling = false;
  #samplingOperations = false;
  #samples = 0;

  constructor(
    private readonly sources: SamplerSources,
    private readonly now: () => number = () => performance.now(),
    private readonly random: () => number = Math.random,
  ) {}

  start(): void {
    this.#timers = [setInterval(() => void this.sample(), EVERY_MS), setInterval(() => void this.sampleOperations(), OPERATIONS_EVERY_MS)];
  }
  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
  }

  /** What was measured of a pod, by its uid; undefined: nothing was. */
  of(uid: string): ResourceUsage | undefined {
    return this.#usage.get(uid);
  }

  /** Never rejects. */
  async sample(): Promise<void> {
    if (this.#sampling) return;
    this.#sampling = true;
    const there = new Set(this.sources.allNodes());
    for (const node of this.#silent.keys()) if (!there.has(node)) this.#silent.delete(node);
    const nodes = this.#samples++ % ALL_EVERY === 0 ? there : this.sources.nodes();
    await askEach([...nodes].filter((node) => there.has(node) && (this.#silent.get(node)?.until ?? 0) <= this.now()), (node) => this.#ask(node));
    this.#sampling = false;
  }

  /** Apart from the other figures, which wait for none of this. Never rejects. */
  async sampleOperations(): Promise<void> {
    if (this.#samplingOperations) return;
    this.#samplingOperations = true;
    const there = new Set(this.sources.allNodes());
    await askEach([...this.sources.nodes()].filter((node) => there.has(node) && !this.#silent.has(node)), (node) => this.#askOperations(node));
    this.#samplingOperations = false;
  }

  async #ask(node: string): Promise<void> {
    try {
      const summary = await this.sources.api.get<StatsSummary>(proxyTo(node, 'stats/summary'), {}, LONGEST_SUMMARY);
      this.#silent.delete(node);
      this.sources.seen(node, summary);
      this.#remember(node, usageIn(summary));
    } catch (error) {
      const { code, message } = describeError(error);
      const failures = (this.#silent.get(node)?.failures ?? 0) + 1;
      this.#silent.set(node, { until: this.now() + backoffMs(failures, { ...RETRY, random: this.random }), failures });
      this.sources.logger.debug(`node ${node} tells no usage: ${message}`, { code });
    }
  }

  async #askOperations(node: string): Promise<void> {
    try {
      this.#remember(node, storageOperationsIn(await this.sources.api.lines(proxyTo(node, 'metrics/cadvisor'), countsOperations)));
    } catch (error) {
      const { code, message } = describeError(error);
      this.sources.logger.debug(`node ${node} tells no storage operations: ${message}`, { code });
    }
  }

  #remember(node: string, pods: Map<string, ResourceUsage>): void {
    for (const [uid, usage] of pods) if (this.sources.runs(node, uid)) this.#usage.set(uid, laterUsage(this.#usage.get(uid), usage));
  }
}
