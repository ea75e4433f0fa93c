// The worker loop of every controller: keys from a rate-limited queue, success forgets, an error requeues.
import { describeError } from '../../kube/describeError.js';
import { KubeError } from '../../kube/kubeError.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import type { Logger } from './logger.js';
import type { OperatorMetrics } from './metrics.js';
import { TimeSlices } from './timeSlices.js';
import { WorkQueue, type QueueOptions, type Timers } from './workQueue.js';

/** What a pass did, or why it did nothing; `againMs` asks for another pass later. */
export interface PassResult {
  /** Receipt of the pass; none for a quiet one (docs/adr/0004), or where it is still to come. */
  receiptId?: string;
  quiet?: string;
  againMs?: number;
}

export interface Reconciler {
  readonly name: string;
  /** One pass over the object with this key; level-triggered: it looks at what is, not at what happened. */
  reconcile(key: string): Promise<PassResult>;
  /** Shows a failed pass to the user, as a condition and an event. */
  showFailure(key: string, error: { code: string; message: string }, failures: number): Promise<void>;
}

export interface ControllerOptions extends Partial<QueueOptions> {
  workers: number;
  timers?: Timers;
  /** For the log, where keys are uids: `namespace/name`. */
  nameOf?: (key: string) => string | undefined;
}

const BASE_MS = 100;
const MAX_MS = 60_000;
/** What an API server that is busy, or just starting, asks for (Retry-After). */
const BUSY_MS = 1_000;
/** Failures that say nothing of the object. */
const LOGGED_FROM = 3;
/** It may quote a tenant's object, and goes into the log at every try. */
const MAX_MESSAGE_BYTES = 8 * 1024;

export class Controller {
  readonly queue: WorkQueue;
  readonly #slices = new TimeSlices();
  #workers: Promise<void>[] = [];

  constructor(
    private readonly reconciler: Reconciler,
    private readonly logger: Logger,
    private readonly metrics: OperatorMetrics,
    private readonly options: ControllerOptions,
  ) {
    const queue = (this.queue = new WorkQueue({ baseMs: BASE_MS, maxMs: MAX_MS, random: Math.random, ...options }, options.timers));
    // The metrics outlast the controller, and would keep all that it knows.
    metrics.watchQueue(reconciler.name, () => queue.length);
  }

  start(): void {
    this.#workers = Array.from({ length: this.options.workers }, () => this.#work());
  }

  /** Resolves when the passes in flight are over. */
  async stop(): Promise<void> {
    this.queue.close();
    await Promise.all(this.#workers);
  }

  async #work(): Promise<void> {
    for (let key = await this.queue.take(); key !== undefined; key = await this.queue.take()) {
      await this.#slices.run(() => this.#pass(key));
      this.queue.done(key);
    }
  }

  async #pass(key: string): Promise<void> {
    const { name } = this.reconciler;
    const stopTimer = this.metrics.passSeconds.startTimer({ controller: name });
    // Now, for the pass may delete it.
    const about = { controller: name, key, object: this.options.nameOf?.(key) };
    try {
      const { receiptId, quiet, againMs } = await this.reconciler.reconcile(key);
      this.queue.forget(key);
      if (againMs !== undefined) this.queue.addAfter(key, againMs);
      if (quiet === undefined) this.logger.info('reconciled', { ...about, receiptId });
      else this.logger.debug(`quiet: ${quiet}`, about);
      this.metrics.passes.inc({ controller: name, result: quiet === undefined ? 'acted' : 'quiet' });
    } catch (error) {
      await this.#failed(about, error);
    } finally {
      stopTimer();
    }
  }

  async #failed(about: { controller: string; key: string }, cause: unknown): Promise<void> {
    const { controller: name, key } = about;
    const described = describeError(cause);
    const error = { ...described, message: cutText(described.message, MAX_MESSAGE_BYTES) };
    const isBusy = cause instanceof KubeError && cause.status === 429;
    this.queue.addRateLimited(key, isBusy ? BUSY_MS : 0);
    const failures = this.queue.failures(key);
    this.metrics.passes.inc({ controller: name, result: error.code });
    // A conflict only says that the object has changed since it was read.
    const level = (isBusy || error.code === 'Conflict') && failures < LOGGED_FROM ? 'debug' : 'warn';
    this.logger[level](`pass failed: ${error.message}`, { ...about, code: error.code, failures, stack: error.stack && cutText(error.stack, MAX_MESSAGE_BYTES) });
    // To show it would be two more requests.
    if (isBusy && failures < LOGGED_FROM) return;
    try {
      await this.reconciler.showFailure(key, error, failures);
    } catch (second) {
      const { code, message } = describeError(second);
      this.logger.warn(`the failure could not be shown: ${message}`, { ...about, code });
    }
  }
}
