// Who serves what, as the chain decided: kept from finalised blocks, each decision read with its proof.
import { boundedCache } from '../../api/boundedCache.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type FinalisedBlock, type LoadBalancingDecision, type NodeRecord } from '../../chain/types.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import { isLeftOut } from '../ledger/isLeftOut.js';
import { isOfCluster, type NodeAccounts } from '../ledger/nodeAccounts.js';
import { describeError } from '../../kube/describeError.js';
import type { Logger } from '../runtime/logger.js';
import { WorkQueue } from '../runtime/workQueue.js';

export interface Target {
  url: string;
  nodeId: string;
  /** Per mille of the calls. */
  weight: number;
}
export interface Resolved {
  serviceId: string;
  /** Heaviest first. */
  targets: Target[];
  /** Block that decided it. */
  height: number;
}

export function resolvedOf({ serviceId, routingWeights, performanceMetrics, height }: LoadBalancingDecision): Resolved {
  const targets = Object.entries(routingWeights).map(([url, weight]): Target => ({ url, weight, nodeId: performanceMetrics[url]?.nodeId ?? '' }));
  return { serviceId, height, targets: targets.toSorted((a, b) => b.weight - a.weight || (a.url < b.url ? -1 : 1)) };
}

/** Of the nodes that serve, those of these accounts. */
export async function nodesOf(accounts: NodeAccounts, { targets, height }: Resolved, client: Pick<ChainClient, 'getState'>): Promise<ReadonlySet<string>> {
  const names = new Set(targets.map(({ nodeId }) => nodeId));
  if (!accounts) return names;
  const nodes = await Promise.all([...names].map((name) => client.getState<NodeRecord>(stateKeys.node(name), { minHeight: height })));
  return new Set(nodes.flatMap(({ value }) => (value && isOfCluster(value, accounts) ? value.name : [])));
}

const BALANCING = /^(endpoint\.|node\.remove$)/;

/** In place of a service's id: those that are not known yet, which only a list shows. */
export const OTHERS = '*';

/** Services whose sharing a block changed; all that are `known`, and OTHERS, where a receipt has no room to name them. */
export function changedBy({ statements }: FinalisedBlock, known: Iterable<string> = []): string[] {
  const changed = new Set<string>();
  for (const text of statements) {
    if (!text.includes('"balanced"') && !text.includes('"leftOut"')) continue;
    const predicate = predicateIn(text);
    if (predicate.outcome !== 'applied' || !BALANCING.test(predicate.operationType)) continue;
    for (const serviceId of isLeftOut(predicate.details) ? [...known, OTHERS] : ((predicate.details as { balanced?: string[] } | undefined)?.balanced ?? [])) changed.add(serviceId);
  }
  return [...changed];
}

const AGAIN_MS = 1_000;

export class ServiceTable {
  readonly #services = new Map<string, Resolved>();
  /** Heights at which services were proved to have no decision any more, against older answers that are still under way. */
  readonly #goneAt = boundedCache<number>(10_000);
  /** What blocks have changed; each is read once at a time. */
  readonly #changed = new WorkQueue({ baseMs: AGAIN_MS, maxMs: AGAIN_MS, random: Math.random });
  /** Of the last block. */
  #height = 0;
  #unsubscribe: (() => void) | undefined;
  #synced = false;
  #stopped = false;

  constructor(
    private readonly client: ChainClient,
    private readonly logger: Logger,
    private readonly onChange: (resolved: Resolved) => void = () => undefined,
    /** Whose endpoints are told of. */
    private readonly accounts?: NodeAccounts,
  ) {}

  /** Whether every service is known. */
  get synced(): boolean {
    return this.#synced;
  }
  get(serviceId: string): Resolved | undefined {
    return this.#services.get(serviceId);
  }
  list(): Resolved[] {
    return [...this.#services.values()];
  }

  /** Can be called again where it failed. */
  async start(): Promise<void> {
    if (!this.#unsubscribe) {
      this.#unsubscribe = this.client.onBlock((block) => {
        this.#height = block.header.height;
        for (const serviceId of changedBy(block, this.#services.keys())) this.#changed.add(serviceId);
      });
      void this.#follow();
    }
    for (const { value } of await this.#list()) await this.#take(resolvedOf(value));
    this.#synced = true;
  }
  stop(): void {
    this.#stopped = true;
    this.#unsubscribe?.();
    this.#changed.close();
  }

  /** No service waits for another. */
  async #follow(): Promise<void> {
    for (let serviceId; (serviceId = await this.#changed.take()) !== undefined; ) void this.#catchUp(serviceId, this.#height);
  }

  async #catchUp(serviceId: string, height: number): Promise<void> {
    try {
      await (serviceId === OTHERS ? this.#findOthers() : this.#read(serviceId, height));
    } catch (error) {
      if (this.#stopped) return;
      const { code, message } = describeError(error);
      this.logger.warn(`service ${serviceId}: ${message}`, { code, height });
      this.#changed.addAfter(serviceId, AGAIN_MS);
    } finally {
      this.#changed.done(serviceId);
    }
  }

  /** As of the client's head or later. */
  #list(): Promise<{ value: LoadBalancingDecision }[]> {
    return this.client.listState<LoadBalancingDecision>(stateKeys.balancing(''));
  }

  /** Each is read by itself, so that none waits for another's nodes. */
  async #findOthers(): Promise<void> {
    for (const { value } of await this.#list()) if (!this.#isKnownAt(value.serviceId, value.height)) this.#changed.add(value.serviceId);
  }

  async #read(serviceId: string, minHeight: number): Promise<void> {
    const { value, height } = await this.client.getState<LoadBalancingDecision>(stateKeys.balancing(serviceId), { minHeight });
    if (value) await this.#take(resolvedOf(value));
    else this.#forget(serviceId, height);
  }

  /** Answers may overtake one another. */
  async #take(all: Resolved): Promise<void> {
    const nodes = await nodesOf(this.accounts, all, this.client);
    const resolved = { ...all, targets: all.targets.filter(({ nodeId }) => nodes.has(nodeId)) };
    if (this.#isKnownAt(resolved.serviceId, resolved.height)) return;
    this.#services.set(resolved.serviceId, resolved);
    this.onChange(resolved);
  }

  #forget(serviceId: string, height: number): void {
    if (this.#isKnownAt(serviceId, height)) return;
    this.#goneAt.set(serviceId, height);
    if (this.#services.delete(serviceId)) this.onChange({ serviceId, targets: [], height });
  }

  #isKnownAt(serviceId: string, height: number): boolean {
    return (this.#services.get(serviceId)?.height ?? this.#goneAt.get(serviceId) ?? -1) >= height;
  }
}
