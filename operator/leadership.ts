// Leads while this process holds the lease, and stands by again when it lost it: a process that ended instead would be started again later each time.
import { setTimeout as sleep } from 'node:timers/promises';
import { untilReached } from '../chain/client/untilReached.js';
import { behind, createInformers, informersLost, notSynced, stopInformers, type Informers } from './informers.js';
import { chainLost } from './ledger/chainLost.js';
import { PodBooks } from './ledger/podBooks.js';
import { Operator, type OperatorOptions } from './operator.js';
import { describeError } from '../kube/describeError.js';
import type { KubeApi } from '../kube/kubeApi.js';
import type { LeaderElection } from './runtime/leaderElection.js';

/** Passes in flight that take longer are taken up again by the next leader. Also without the lease, they hear what came of their writes. */
const GRACE_MS = 5_000;

/** `api` is for the copies of the cluster, which all turns share. */
export interface LeadershipOptions extends Omit<OperatorOptions, 'informers' | 'books' | 'mayWrite'> {
  /** Another connection for all else that a leader asks for: closed after its turn, and with requests enough to keep everybody else waiting. */
  connect: (mayWrite: () => boolean) => KubeApi;
}

export class Leadership {
  #operator: Operator | undefined;
  readonly #informers: Informers;
  readonly #books: PodBooks;
  readonly #stopped = new AbortController();
  #running: Promise<void> | undefined;
  #endTurn: () => void = () => undefined;
  /** Why this process could not lead when it last tried. */
  #fault: string | undefined;

  constructor(
    private readonly election: LeaderElection,
    private readonly options: LeadershipOptions,
    private readonly makeOperator: (options: OperatorOptions) => Operator = (options) => new Operator(options),
    private readonly graceMs = GRACE_MS,
  ) {
    const { api, client, logger, metrics } = options;
    this.#informers = createInformers(api, logger, metrics);
    this.#books = new PodBooks(client, logger);
  }

  /** Undefined when it leads or can take over at once: with complete copies of the cluster and of the ledger's pods. */
  notReady(): string | undefined {
    return this.#fault ?? notSynced(this.#informers) ?? behind(this.#informers) ?? (this.#books.synced ? undefined : 'not synced: the pods of the ledger');
  }

  /** Resolves after stop(). */
  run(): Promise<void> {
    return (this.#running ??= this.#takeTurns());
  }

  /** Resolves when the passes in flight are over and the lease is given back, or its grace is. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#endTurn();
    if (!this.#operator) await this.election.release();
    await this.#running;
  }

  async #takeTurns(): Promise<void> {
    // They are there when the lease comes, and an API server in trouble is not asked for everything again at each turn.
    for (const informer of this.#informers.all) void informer.start();
    void this.#readBooks();
    while (!this.#stopped.signal.aborted) await this.#takeTurn();
    await Promise.race([stopInformers(this.#informers), sleep(this.graceMs)]);
  }

  #readBooks(): Promise<void> {
    const tell = (error: unknown) => {
      const { code, message } = describeError(error);
      this.options.logger.warn(`listing the pods of the ledger: ${message}`, { code });
    };
    return untilReached(() => this.#books.start(), { isFinal: () => false, tell, signal: this.#stopped.signal });
  }

  async #takeTurn(): Promise<void> {
    const { logger, identity } = this.options;
    const over = new Promise<void>((resolve) => (this.#endTurn = resolve));
    logger.info('waiting for the lease', { identity });
    // Whoever has it for so long leads: this one is as ready as any that stands by.
    const anotherLeads = setTimeout(() => (this.#fault = undefined), 3 * this.graceMs);
    await this.election.acquire((why) => {
      logger.error(`lost the lease: ${why}`, { code: 'LeaseLost', identity });
      this.#endTurn();
    });
    clearTimeout(anotherLeads);
    if (!this.#stopped.signal.aborted) await this.#lead(over);
  }

  /** Until `over`, or until it cannot. */
  async #lead(over: Promise<void>): Promise<void> {
    const { client, logger, metrics, identity, connect } = this.options;
    // A process that was paused wakes in the middle of its passes, before it can have heard that another leads.
    const mayWrite = (): boolean => this.#operator === operator && this.election.isHeld;
    const api = connect(mayWrite);
    const operator = (this.#operator = this.makeOperator({ ...this.options, api, mayWrite, informers: this.#informers, books: this.#books }));
    const turn = new AbortController();
    const starting = operator.start();
    const leading = starting.then(() => {
      if (!turn.signal.aborted) metrics.leader.set(1);
      this.#fault = undefined;
      logger.info('leading', { identity, chainId: client.chainId, height: client.head().height });
      return over;
    });
    // Another may reach the validators, or hear from the API server.
    const lost = [starting.then(() => chainLost(client, () => operator.isUnanswered, turn.signal)), informersLost(this.#informers, turn.signal)];
    await Promise.race([over, leading, ...lost]).catch((error: unknown) => this.#cannot(error));
    turn.abort();
    await Promise.race([operator.stop(), sleep(this.graceMs)]);
    // What has not ended waits for the API server, or for a block: it changes nothing in the cluster any more.
    api.close();
    // It may have been starting still, and begun something after that, whatever came of it.
    void starting.catch(() => undefined).then(() => operator.stop());
    metrics.leader.set(0);
    this.#operator = undefined;
    await this.election.release();
    // Another may do better.
    if (this.#fault === undefined) return;
    do await sleep(this.election.seenWithinMs);
    while (behind(this.#informers) !== undefined && !this.#stopped.signal.aborted);
  }

  #cannot(error: unknown): void {
    const { code, message, stack } = describeError(error);
    this.#fault = `could not lead: ${message}`;
    this.options.logger.error(this.#fault, { code, stack });
  }
}
