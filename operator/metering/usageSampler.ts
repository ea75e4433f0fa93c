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
/** Of a node that does not answer: its kubelet may be restarting, a simulated one has none. For so long, what runs there is not seen when it is back. */
const RETRY = { baseMs: EVERY_MS, maxMs: 2 * 60_000 };
/** Fewer failures in a row are as likely the API server's. */
const SILENT_FROM = 3;
/** Samples from one of all nodes to the next. */
const ALL_EVERY = 10;
const AT_ONCE = 4;
const KEPT = 50_000;
/** In bytes; a thousand pods take half of it. Whatever else a kubelet sends would end the operator. */
const LONGEST_SUMMARY = 8 * 1024 * 1024;

/** None waits for another: a node that is down lets each request run into its timeout. */
type Lane = 'answering' | 'silent' | 'operations';

export interface SamplerSources {
  api: Pick<KubeApi, 'get' | 'lines'>;
  logger: Logger;
  /** How many kubelets have not answered several times in a row. */
  silent: (nodes: number) => void;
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
  readonly #busy = new Set<Lane>();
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
    this.sources.silent(0);
  }

  /** What was measured of a pod, by its uid; undefined: nothing was. */
  of(uid: string): ResourceUsage | undefined {
    return this.#usage.get(uid);
  }

  /** Never rejects. */
  async sample(): Promise<void> {
    const there = new Set(this.sources.allNodes());
    for (const node of this.#silent.keys()) if (!there.has(node)) this.#silent.delete(node);
    this.sources.silent([...this.#silent.values()].filter(({ failures }) => failures >= SILENT_FROM).length);
    const answering = () => this.#answering(this.#samples++ % ALL_EVERY === 0 ? there : this.sources.nodes(), there);
    const due = () => [...this.#silent].filter(([, { until }]) => until <= this.now()).map(([node]) => node);
    await Promise.all([this.#inLane('answering', answering, (node) => this.#ask(node)), this.#inLane('silent', due, (node) => this.#ask(node))]);
  }

  /** Never rejects. */
  sampleOperations(): Promise<void> {
    return this.#inLane('operations', () => this.#answering(this.sources.nodes(), new Set(this.sources.allNodes())), (node) => this.#askOperations(node));
  }

  #answering(nodes: Iterable<string>, there: ReadonlySet<string>): string[] {
    return [...nodes].filter((node) => there.has(node) && !this.#silent.has(node));
  }

  /** Nothing, while the last round of that lane goes on. */
  async #inLane(lane: Lane, nodes: () => string[], ask: (node: string) => Promise<void>): Promise<void> {
    if (this.#busy.has(lane)) return;
    this.#busy.add(lane);
    await askEach(nodes(), ask);
    this.#busy.delete(lane);
  }

  async #ask(node: string): Promise<void> {
    try {
      const summary = await this.sources.api.get<StatsSummary>(proxyTo(node, 'stats/summary'), {}, LONGEST_SUMMARY);
      if ((this.#silent.get(node)?.failures ?? 0) >= SILENT_FROM) this.sources.logger.info(`the kubelet of node ${node} answers again`);
      this.#silent.delete(node);
      this.sources.seen(node, summary);
      this.#remember(node, usageIn(summary));
    } catch (error) {
      const { code, message } = describeError(error);
      const failures = (this.#silent.get(node)?.failures ?? 0) + 1;
      this.#silent.set(node, { until: this.now() + backoffMs(failures, { ...RETRY, random: this.random }), failures });
      this.sources.logger[failures === SILENT_FROM ? 'warn' : 'debug'](`the kubelet of node ${node} does not say what runs there, so no usage is measured and no hidden pod is found: ${message}`, { code });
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
