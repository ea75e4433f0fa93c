// Asks validators until one gives an answer that verifies: the best first, the next when one fails, lies or is slow.
import { setTimeout as sleep } from 'node:timers/promises';
import { Gate } from '../../api/gate.js';
import { faulty } from '../../receipts/quorum.js';
import { whenLate } from '../inflow.js';
import { vouchedSteps } from './agreedSteps.js';
import { stepsAnswer, STEPS_PATH } from './answers.js';
import { ChainError } from './chainError.js';
import type { ClientLogger } from './clientLogger.js';
import type { Endpoint, EndpointPool } from './endpointPool.js';
import { ABSENT, BehindError, bodyOf, failureOf, faultOf, mayYetAnswer, type Fault } from './faults.js';
import { UnknownSetError, type KnownSets } from './knownSets.js';
import type { Timing } from './timing.js';
import { Line, reasonIn, TransportError, type AnswerSize, type Inflow } from './transport.js';

export interface Question<T> {
  path: string;
  /** Checks the answer and returns what it proves; throws ChainError 'Unverified', ShapeError or BehindError. */
  read: (body: unknown) => T;
  timeoutMs: number;
  /** Of an answer that takes long to gather: how long one request is waited for, also beyond `timeoutMs`. */
  requestMs?: number;
  /** The answer may have megabytes: while they arrive nobody else is asked, and the time is longer (inflow.ts). */
  isLarge?: true;
  most?: AnswerSize;
  /** Only who would know says that there is none: then it does not matter that others cannot tell. */
  isDenialSure?: true;
}

const MAX_PAUSE_MS = 500;
/** Of reads that are late because the client asks for much, each would be asked of all validators, and be later still (as Envoy's retry budget). */
const HEDGES_AT_ONCE = 8;
/** Round trips until a large answer begins, over a new connection: a second copy would take half of the line to its end. */
const FIRST_BYTE = 3;

const answersIn = (faults: readonly Fault[]): number => faults.filter(({ kind }) => kind !== 'unreachable').length;

export class Validators {
  readonly #hedges = new Gate(HEDGES_AT_ONCE);
  readonly #line = new Line();
  readonly #learning = new Map<Endpoint, Promise<void>>();

  constructor(
    readonly pool: EndpointPool,
    private readonly sets: KnownSets,
    private readonly timing: Timing,
    private readonly logger: ClientLogger,
    readonly stopped: AbortSignal,
  ) {}

  /** f of the latest set. */
  get faulty(): number {
    return faulty(this.sets.latest.validators.length);
  }

  /** How many answers hold at least one of an honest validator, as far as so many are configured. */
  get enough(): number {
    return Math.min(this.faulty + 1, this.pool.endpoints.length);
  }

  /** The first verified answer. Throws ChainError Unreachable, Unverified, Timeout (all behind), NotFound, Pruned or Stopped. */
  async ask<T>(question: Question<T>): Promise<T> {
    return (await this.askSeveral(question, 1))[0]!;
  }

  /** The first verified answers of `enough` validators. Throws as `ask`. */
  async askSeveral<T>(question: Question<T>, enough: number): Promise<T[]> {
    const deadline = performance.now() + question.timeoutMs;
    let told: Fault[] = [];
    for (let pause = this.timing.retryMs; ; pause = Math.min(MAX_PAUSE_MS, 2 * pause)) {
      if (this.stopped.aborted) throw new ChainError('Stopped', 'the client was stopped');
      const { answers, faults } = await this.#askOnce(question, deadline, enough);
      if (answers.length === enough) return answers;
      // The last round may end for want of time; what validators said before that tells more.
      if (told.length === 0 || answersIn(faults) >= Math.max(1, answersIn(told))) told = faults;
      const missing = faults.filter(({ kind }) => ABSENT.includes(kind)).length;
      if (missing > this.faulty && !mayYetAnswer(faults, question.isLarge)) throw this.failure(question, faults, enough);
      if (performance.now() + pause >= deadline) throw this.failure(question, told, enough);
      await sleep(pause);
    }
  }

  /** What one validator answers, verified. Its health is kept up to date. */
  async askOne<T>(endpoint: Endpoint, { path, read, timeoutMs, requestMs, most }: Question<T>, signal?: AbortSignal, inflow?: Inflow): Promise<T> {
    const began = performance.now();
    try {
      const body = bodyOf(await endpoint.transport.request({ path, timeoutMs: requestMs ?? Math.min(timeoutMs, this.timing.requestMs), signal, inflow, most }));
      const value = await this.readWithSets(endpoint, () => read(body), signal);
      endpoint.answered(performance.now() - began);
      return value;
    } catch (error) {
      // Or who says slowly that it has nothing would stay the first.
      if (['missing', 'behind'].includes(faultOf(endpoint, error).kind)) endpoint.answered(performance.now() - began);
      this.note(endpoint, path, error, signal);
      throw error;
    }
  }

  /** The steps that lead on from the latest known set, as this validator shows them: it takes a quorum of that set to make one up. Throws. */
  async learnSets(endpoint: Endpoint, signal?: AbortSignal): Promise<void> {
    const answer = await endpoint.transport.request({ path: STEPS_PATH, timeoutMs: this.timing.requestMs, signal });
    if (answer.status !== 200) throw new TransportError('BadAnswer', `status ${answer.status}: ${reasonIn(answer.body)}`);
    const { steps } = stepsAnswer(answer.body, 'steps');
    this.sets.learn(steps);
    if (this.sets.missed(steps).length === 0) return;
    // It is not this one's fault if too few others answer.
    const vouched = await vouchedSteps(this, this.sets, { timeoutMs: this.timing.requestMs, graceMs: 0 }).catch((cause: unknown) => {
      throw new BehindError('it tells of earlier changes of the validator set, which too few others confirm so far', { cause });
    });
    this.sets.fillGaps(vouched);
  }

  /** For the many submissions that a change of the set finds under way. */
  #learnSetsOnce(endpoint: Endpoint): Promise<void> {
    const learning = this.#learning.get(endpoint) ?? this.learnSets(endpoint).finally(() => this.#learning.delete(endpoint));
    this.#learning.set(endpoint, learning);
    return learning;
  }

  /** What `read` returns; where it throws UnknownSetError, once more with the sets that this validator shows. */
  async readWithSets<T>(endpoint: Endpoint, read: () => T, signal?: AbortSignal): Promise<T> {
    try {
      return read();
    } catch (error) {
      const began = performance.now();
      if (!(error instanceof UnknownSetError) || !this.pool.isAskedForSteps(endpoint, began)) throw error;
      try {
        // What it cannot prove by steps is not believed, whatever kept it from it.
        await (signal ? this.learnSets(endpoint, signal) : this.#learnSetsOnce(endpoint)).catch((cause: unknown) => {
          throw signal?.aborted || cause instanceof BehindError ? cause : error;
        });
        return read();
      } catch (cause) {
        if (cause instanceof UnknownSetError) endpoint.showedNoSteps(began, performance.now());
        throw cause;
      }
    }
  }

  /** What every validator answers that answers verifiably in time, until the answers are enough, and a moment for the others. */
  async askAll<T>(question: Question<T>, areEnough: (answers: T[]) => boolean, graceMs: number): Promise<{ answers: T[]; faults: Fault[] }> {
    const answers: T[] = [];
    const faults: Fault[] = [];
    const done = new AbortController();
    const inflow = question.isLarge && this.#line.inflow();
    const asked = this.pool.ordered(performance.now()).map((endpoint) =>
      this.askOne(endpoint, question, done.signal, inflow).then(
        (value) => {
          answers.push(value);
          if (areEnough(answers)) setTimeout(() => done.abort(), graceMs).unref();
        },
        (error: unknown) => faults.push(faultOf(endpoint, error)),
      ),
    );
    await Promise.all(asked);
    return { answers, faults };
  }

  /** Hedged: the next one is asked when one fails, or has not answered for a while. */
  #askOnce<T>(question: Question<T>, deadline: number, enough: number): Promise<{ answers: T[]; faults: Fault[] }> {
    const order = this.pool.ordered(performance.now(), question.isLarge);
    const answers: T[] = [];
    const faults: Fault[] = [];
    const done = new AbortController();
    const inflow = question.isLarge && this.#line.inflow();
    /** Since when a large answer of each is waited for. */
    const open = new Map<Endpoint, number>();
    /** Of these, who has begun: one that is silent gains nothing from the bytes of others. */
    const sending = new Set<Endpoint>();
    const askedAgain = new Map<Endpoint, number>();
    const timesOf = (endpoint: Endpoint): number => askedAgain.get(endpoint) ?? 0;
    const arrived = inflow && (() => (sending.size > 0 ? inflow.arrived() : 0));
    const waited = (endpoint: Endpoint): void => {
      sending.delete(endpoint);
      endpoint.waitedFor(open.get(endpoint) ?? Infinity, performance.now());
      open.delete(endpoint);
    };
    return new Promise((resolve) => {
      let next = 0;
      let callOffHedge: (() => void) | undefined;
      const isOver = (): boolean => answers.length === enough || answers.length + faults.length === order.length;
      const finish = (): void => {
        callOffHedge?.();
        for (const endpoint of open.keys()) waited(endpoint);
        resolve({ answers, faults });
        done.abort();
      };
      /** Once at least, and until the deadline: another's bytes or silence can draw the round out past that. */
      const askAgain = (endpoint: Endpoint, fault: Fault): void => {
        if (done.signal.aborted || (timesOf(endpoint) > 0 && performance.now() > deadline)) return;
        askedAgain.set(endpoint, timesOf(endpoint) + 1);
        faults.splice(faults.indexOf(fault), 1);
        order.push(...order.splice(order.indexOf(endpoint), 1));
        next -= 1;
        askNext();
      };
      /** Calls `onward` when the one that it asks has answered or failed, or is late in its turn. */
      const askNext = (onward = (): void => undefined): void => {
        callOffHedge?.();
        const endpoint = isOver() ? undefined : order[next];
        if (!endpoint) return onward();
        next += 1;
        callOffHedge = whenLate(this.timing.hedgeMs + (inflow ? FIRST_BYTE * endpoint.latencyMs : 0), arrived, () => {
          onward();
          void this.#hedges.through(() => new Promise<void>(askNext));
        });
        const timeoutMs = Math.max(1, Math.ceil(deadline - performance.now()));
        if (inflow) open.set(endpoint, performance.now());
        const own = inflow && { ...inflow, count: (chunk: Buffer) => (sending.add(endpoint), inflow.count(chunk)) };
        this.askOne(endpoint, { ...question, timeoutMs }, done.signal, own).then(
          (answer) => {
            waited(endpoint);
            if (answers.length < enough) answers.push(answer);
            if (isOver()) finish();
          },
          (error: unknown) => {
            waited(endpoint);
            const fault = faultOf(endpoint, error);
            faults.push(fault);
            if (isOver()) return finish();
            if (inflow && fault.kind === 'behind') setTimeout(askAgain, this.timing.hedgeMs * 2 ** timesOf(endpoint), endpoint, fault).unref();
            askNext();
          },
        ).finally(onward);
      };
      for (let asked = 0; asked < enough; asked++) askNext();
    });
  }

  /** Remembers a failure; one that was called off says nothing. */
  note(endpoint: Endpoint, what: string, error: unknown, signal?: AbortSignal): void {
    const { kind, fault } = faultOf(endpoint, error);
    if (kind === 'unverified') {
      endpoint.lied(performance.now());
      this.logger.warn('a validator gave an answer that does not verify', {
        code: 'Unverified',
        endpoint: endpoint.url,
        what: what.split('?')[0],
        fault,
      });
    } else if (kind === 'unreachable' && !signal?.aborted) {
      endpoint.failed(performance.now());
      this.logger.debug('a validator did not answer', { code: 'Unreachable', endpoint: endpoint.url, what: what.split('?')[0], fault });
    }
  }

  failure(question: Pick<Question<unknown>, 'path' | 'timeoutMs' | 'isDenialSure'>, faults: Fault[], enough = 1): ChainError {
    return failureOf(question, faults, { enough, faulty: this.faulty, believed: this.enough });
  }
}
