// One leader at a time by a Lease, as client-go does it: a lease counts as over when its record has not changed for its duration on our own clock,
// or, sooner, when its holder's process is gone. A leader that is slow to renew it asks for a longer one.
import { settlesWithin } from '../../api/settlesWithin.js';
import { describeError } from '../../kube/describeError.js';
import { microTime } from '../../kube/microTime.js';
import type { HolderState, HolderWatch } from './holderWatch.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { ifThere, isKubeError, KubeError } from '../../kube/kubeError.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import type { Logger } from './logger.js';

export interface Lease extends KubeObject {
  spec: { holderIdentity?: string; leaseDurationSeconds?: number; acquireTime?: string; renewTime?: string; leaseTransitions?: number };
}

/** On a lease: host:port where its holder listens for as long as it lives. */
export const HOLDER_ADDRESS = 'enc.metanode.io/holder-address';

/** After a try that was late or failed, so long the lease is written for so many times its duration: a busy leader that lost it would leave the next one busier still. */
const STRAINED = { forMs: 60_000, times: 3 };
const GIVE_BACK_TRIES = 3;

export interface LeaseOptions {
  namespace: string;
  name: string;
  identity: string;
  /** host:port where this process listens for as long as it lives. */
  address?: string;
  /** Others wait this long after the last renewal that they saw. */
  durationMs: number;
  /** The leader gives up when it could not renew for this long; less than durationMs. */
  renewDeadlineMs: number;
  /** Between two looks at a lease whose holder does not answer, and after a renewal that failed. */
  retryMs: number;
  /** Between two renewals by the leader. */
  renewMs: number;
}

/** What is known of the lease: its record, and when (on our clock) it was last seen to change. */
export interface Observation {
  lease: Lease | undefined;
  changedAt: number;
}
export type LeaseStep = 'create' | 'take' | 'renew' | 'wait';

export function decideLease({ lease, changedAt }: Observation, identity: string, now: number, holder: HolderState = 'unknown'): LeaseStep {
  if (!lease) return 'create';
  const { holderIdentity, leaseDurationSeconds = 0 } = lease.spec;
  if (holderIdentity === identity) return 'renew';
  if (!holderIdentity || holder === 'gone') return 'take';
  return now >= changedAt + leaseDurationSeconds * 1000 ? 'take' : 'wait';
}

export function nextLease(old: Lease | undefined, { name, namespace, identity, address, durationMs }: LeaseOptions, time: string): Lease {
  const mine = old?.spec.holderIdentity === identity;
  const { [HOLDER_ADDRESS]: _others, ...annotations } = old?.metadata.annotations ?? {};
  return {
    apiVersion: RESOURCES.Lease.apiVersion,
    kind: RESOURCES.Lease.kind,
    metadata: { name, namespace, ...old?.metadata, annotations: address === undefined ? annotations : { ...annotations, [HOLDER_ADDRESS]: address } },
    spec: {
      holderIdentity: identity,
      leaseDurationSeconds: Math.ceil(durationMs / 1000),
      acquireTime: mine ? (old.spec.acquireTime ?? time) : time,
      renewTime: time,
      leaseTransitions: old ? (old.spec.leaseTransitions ?? 0) + (mine ? 0 : 1) : 0,
    },
  };
}

export class LeaderElection {
  #observed: Observation = { lease: undefined, changedAt: 0 };
  /** A connection to the holder's process is open. */
  #holderAnswers = false;
  #restsOnHolder = false;
  #strainedUntil = -Infinity;
  /** When the lease was last asked for with success, and until when nobody else takes it, by what was written into it. */
  #held = { since: 0, until: 0 };
  #stopped = false;
  #wake: (() => void) | undefined;
  #leading: Promise<void> | undefined;
  /** Resolves when the last write is answered or has failed. */
  #written: Promise<unknown> | undefined;

  constructor(
    private readonly api: KubeApi,
    private readonly options: LeaseOptions,
    private readonly logger: Logger,
    private readonly now: () => number = () => performance.now(),
    private readonly holders?: Pick<HolderWatch, 'look'>,
  ) {}

  /** Resolves when this process leads, or after release(); `onLost` is called once if it later cannot renew in time. Rejects never: it tries for ever. */
  async acquire(onLost: (why: string) => void): Promise<void> {
    this.#stopped = false;
    while (!this.#stopped && !(await this.#triedUntil(Infinity, this.now()))) await this.#standBy();
    if (!this.#stopped) this.#leading = this.#keep(onLost);
  }

  /** Whether nobody else can have taken it by now, as far as this machine's clock tells. */
  get isHeld(): boolean {
    return this.#mine && this.now() < this.#held.until;
  }

  /** Ms within which those that stand by see a lease that was given back. */
  get seenWithinMs(): number {
    return this.options.renewMs + 2 * this.options.retryMs;
  }

  /** Stops renewing; a leader gives the lease back, so that the next one need not wait. */
  async release(): Promise<void> {
    this.#stopped = true;
    this.#wake?.();
    await this.#leading;
    const given = this.#giveBack().catch((error: unknown) => {
      this.logger.warn(`the lease was not given back: ${describeError(error).message}`, { code: describeError(error).code });
    });
    // Without an answer for longer than that, it is over anyway.
    await settlesWithin(given, this.options.durationMs);
  }

  /** A write that is under way can make the lease ours, or change its version before it is given back. */
  async #giveBack(): Promise<void> {
    if (!this.#mine) await this.#written;
    // An answer can come so late that the lease is that of the next turn.
    for (let tries = GIVE_BACK_TRIES; this.#stopped && this.#mine; tries -= 1) {
      const lease = this.#observed.lease!;
      try {
        await this.api.replace(this.#path, { ...lease, spec: { ...lease.spec, holderIdentity: '', leaseDurationSeconds: 1, renewTime: microTime() } });
        return;
      } catch (error) {
        if (tries === 1 || !isKubeError(error, 'Conflict')) throw error;
        await this.#observe();
      }
    }
  }

  get #mine(): boolean {
    return this.#observed.lease?.spec.holderIdentity === this.options.identity;
  }

  get #path(): string {
    return RESOURCES.Lease.path(this.options.name, this.options.namespace);
  }

  async #keep(onLost: (why: string) => void): Promise<void> {
    const { retryMs, renewMs } = this.options;
    let pauseMs = renewMs;
    while (!this.#stopped) {
      const due = this.now() + pauseMs;
      await this.#pause(pauseMs);
      if (this.#stopped) return;
      const renewed = await this.#triedUntil(this.#held.until, due);
      pauseMs = renewed ? renewMs : retryMs;
      if (renewed) continue;
      const { since, until } = this.#held;
      if (this.#observed.lease && !this.#mine) return onLost(`${this.#observed.lease.spec.holderIdentity} holds the lease`);
      if (this.now() >= until) return onLost(`the lease could not be renewed for ${Math.round(until - since)} ms`);
    }
  }

  /** Ms until the lease that was seen last is over. */
  get #leaseLasts(): number {
    const { lease, changedAt } = this.#observed;
    return changedAt + (lease?.spec.leaseDurationSeconds ?? 0) * 1000 - this.now();
  }

  /** Until the next look. While the holder answers, its renewals are watched; but a connection stays open to a machine that lost its power. */
  async #standBy(): Promise<void> {
    const { renewMs, retryMs } = this.options;
    const pause = (ms: number) => (this.#stopped ? undefined : this.#pause(this.#leaseLasts > 0 ? Math.min(this.#leaseLasts, ms) : retryMs));
    this.#restsOnHolder = this.#holderAnswers;
    if (this.#restsOnHolder && !(await this.#watchedRenewals()) && this.#holderAnswers) await pause(renewMs);
    this.#restsOnHolder = false;
    if (!this.#holderAnswers) await pause(retryMs);
  }

  /** Resolves when the lease is over, when anything but a renewal happens to it, or when woken; false where it cannot be watched, or the watch ends. Nothing is decided by it: a look follows. */
  async #watchedRenewals(): Promise<boolean> {
    const { lease } = this.#observed;
    if (!lease || this.#stopped || this.#leaseLasts <= 0) return false;
    const over = new AbortController();
    const end = (this.#wake = () => over.abort());
    let timer = setTimeout(end, Math.ceil(this.#leaseLasts));
    const onLine = (line: unknown): void => {
      const { type, object } = line as { type: string; object: Lease };
      // A watch that fails at once is not to be begun again at once.
      if (type === 'ERROR') throw new KubeError('WatchError', 0, 'the watch of the lease reported an error');
      if (over.signal.aborted || type !== 'MODIFIED' || object.spec.holderIdentity !== lease.spec.holderIdentity) return end();
      this.#observed = { lease: object, changedAt: this.now() };
      clearTimeout(timer);
      timer = setTimeout(end, Math.ceil(this.#leaseLasts));
    };
    const query = { fieldSelector: `metadata.name=${this.options.name}`, resourceVersion: lease.metadata.resourceVersion };
    await this.api.watch(this.#collection, query, onLine, over.signal).catch(() => undefined);
    clearTimeout(timer);
    return over.signal.aborted;
  }

  #connectionEnded(): void {
    this.#holderAnswers = false;
    if (this.#restsOnHolder) this.#wake?.();
  }

  /** No answer by `latest` is none: a request may hang for longer than others wait before they take the lease. `due`: when the try should have begun. */
  async #triedUntil(latest: number, due: number): Promise<boolean> {
    const { durationMs, renewDeadlineMs, renewMs } = this.options;
    const noteIfLate = () => this.now() - due > renewMs / 2 && this.#strain();
    noteIfLate();
    const times = this.now() < this.#strainedUntil ? STRAINED.times : 1;
    // From before it is asked for, and so before others can have seen it. A shorter one counts at once: it may be written though no answer comes.
    const since = this.now();
    const until = since + times * renewDeadlineMs;
    this.#held.until = Math.min(latest, until);
    const tooLate = this.#pause(this.#held.until - since).then(() => false);
    const tried = await Promise.race([this.#tried(times * durationMs), tooLate]);
    this.#wake?.();
    noteIfLate();
    if (tried) this.#held = { since, until };
    return tried;
  }

  #strain(): void {
    this.#strainedUntil = this.now() + STRAINED.forMs;
  }

  /** True when the lease is ours now. */
  async #tried(durationMs: number): Promise<boolean> {
    try {
      const step = await this.#decide();
      if (step === 'wait' || this.#stopped) return false;
      const writing = this.#write(step, nextLease(this.#observed.lease, { ...this.options, durationMs }, microTime()));
      this.#written = writing.catch(() => undefined);
      await writing;
      return true;
    } catch (error) {
      const { code, message } = describeError(error);
      if (isKubeError(error, 'Conflict', 'NotFound')) await this.#observe().catch(() => undefined);
      if (isKubeError(error, 'Conflict', 'AlreadyExists')) return false;
      this.logger.warn(`lease ${this.options.name}: ${message}`, { code });
      this.#strain();
      return false;
    }
  }

  async #write(step: LeaseStep, wanted: Lease): Promise<void> {
    const lease = step === 'create' ? await this.api.create<Lease>(this.#collection, wanted) : await this.api.replace<Lease>(this.#path, wanted);
    this.#observed = { lease, changedAt: this.now() };
  }

  async #decide(): Promise<LeaseStep> {
    // Who holds it needs no look at it first: if somebody changed it, the write is refused.
    if (this.#mine) return 'renew';
    const known = this.#observed.lease?.spec.holderIdentity;
    const holder = await this.#lookAtHolder();
    await this.#observe();
    const same = this.#observed.lease?.spec.holderIdentity === known;
    return decideLease(this.#observed, this.options.identity, this.now(), same ? holder : await this.#lookAtHolder());
  }

  async #lookAtHolder(): Promise<HolderState> {
    const { metadata, spec } = this.#observed.lease ?? {};
    const address = metadata?.annotations?.[HOLDER_ADDRESS];
    const holder = (address && spec?.holderIdentity && (await this.holders?.look(spec.holderIdentity, address, () => this.#connectionEnded()))) || 'unknown';
    this.#holderAnswers = holder === 'there';
    return holder;
  }

  get #collection(): string {
    return this.#path.slice(0, this.#path.lastIndexOf('/'));
  }

  async #observe(): Promise<void> {
    const lease = await ifThere(this.api.get<Lease>(this.#path));
    if (lease?.metadata.resourceVersion !== this.#observed.lease?.metadata.resourceVersion || !lease)
      this.#observed = { lease, changedAt: this.now() };
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, Math.max(0, ms));
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
