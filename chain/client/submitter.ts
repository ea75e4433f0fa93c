// Submits transactions: signed, sent to the validators, done when f+1 of them have provably taken it.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ShapeError } from '../../receipts/shape.js';
import { isFollowed, isPatient } from '../patience.js';
import { MAX_VALIDITY, type Acknowledgement, type Payloads, type TransactionBody, type TransactionType } from '../types.js';
import { verifyAcknowledgement } from './acknowledgement.js';
import type { Validators } from './askValidators.js';
import { BatchSigner, FEW } from './batchSigner.js';
import { idOfSent } from './buildTransaction.js';
import { ChainError, type Refusal } from './chainError.js';
import type { Endpoint } from './endpointPool.js';
import { faultOf } from './faults.js';
import type { HeaderChain } from './headerChain.js';
import type { AccountKey } from './keyFile.js';
import { UnknownSetError } from './knownSets.js';
import { withTimeout, type PendingResults } from './pendingResults.js';
import { mayYetAgree, PASSING, reasonOfMost } from './refusals.js';
import type { Timing } from './timing.js';
import { outgoing, TransactionSender, type Outgoing, type SubmissionOutcome } from './transactionSender.js';
import type { Submission, SubmitOptions } from './types.js';

/** Some below the most that is allowed, for a validator may be some blocks behind. */
const VALIDITY = MAX_VALIDITY - 100;
const ATTEMPTS = 3;
const FIRST_PAUSE_MS = 60;
/** Given, because an exception with its stack is made where no reason is. */
const DECIDED = 'decided';
/** Of what those that are asked first take as a rule; then the others are asked too. */
const HEDGE_TIMES = 3;

type Answer = { acknowledgement: Acknowledgement; by: string } | { refusal: Refusal } | { fault: string };

interface Member {
  endpoint: Endpoint;
  sender: TransactionSender;
}

interface Collecting {
  /** All, the quickest first. */
  members: readonly Member[];
  /** By the latest set, which an answer can make known. */
  needed: () => number;
  /** So many refusals may be lies. */
  faulty: () => number;
  patient: boolean;
  timeoutMs: number;
  othersWithinMs: number;
}

export class Submitter {
  readonly #senders: ReadonlyMap<Endpoint, Member>;
  readonly #signer: BatchSigner | undefined;
  /** Submissions that somebody waits for: until f+1 validators acknowledged what is patient, until its block for all else. */
  #underWay = 0;

  constructor(
    private readonly chain: HeaderChain,
    private readonly validators: Validators,
    private readonly results: PendingResults,
    private readonly timing: Timing,
    private readonly key: AccountKey | undefined,
  ) {
    this.#signer = key && new BatchSigner(key.privateKey, { mostMs: timing.gatherMs, underWay: () => this.#underWay });
    this.#senders = new Map(validators.pool.endpoints.map((endpoint) => [endpoint, { endpoint, sender: new TransactionSender(endpoint, timing) }]));
  }

  async submit<T extends TransactionType>(type: T, payload: Payloads[T], options: SubmitOptions = {}): Promise<Submission> {
    if (!this.key || !this.#signer) throw new ChainError('NoKey', `${type} cannot be submitted: the client has no key; create it with one`);
    const { operationId = randomUUID(), timeoutMs = this.timing.callMs, untilFinal = false } = options;
    const needed = () => (untilFinal ? this.validators.enough : this.validators.faulty + 1);
    const validUntil = this.chain.head.height + VALIDITY;
    const body: TransactionBody<T> = { chainId: this.chain.chainId, type, operationId, sender: this.key.publicKey, validUntil, payload };
    const { id, raw } = await this.#signer.sign(body as TransactionBody);
    const result = this.results.expect(id, validUntil);
    this.#underWay += 1;
    const signer = this.#signer;
    const over = (): void => {
      this.#underWay -= 1;
      if (this.#underWay === 0) signer.release();
    };
    const patient = isPatient(type, payload);
    if (!patient) result.then(over, over);
    try {
      const members = this.validators.pool.ordered(performance.now()).map((endpoint) => this.#senders.get(endpoint)!);
      const acknowledgements = await this.#collect(type, outgoing(id, raw), { members, needed, faulty: () => this.validators.faulty, patient, timeoutMs, othersWithinMs: isFollowed(type, payload) ? this.#soonMs() : this.timing.laterMs });
      return { receiptId: id, operationId, acknowledgements, finalised: (ms = this.timing.finalityMs) => withTimeout(result, id, ms) };
    } catch (error) {
      this.results.drop(id);
      if (!patient) over();
      throw error;
    } finally {
      if (patient) over();
    }
  }

  /** What another has signed, to all. Where fewer than f+1 validators are configured, all of these are believed. */
  handOn(type: TransactionType, raw: string): Promise<Acknowledgement[]> {
    const needed = () => this.validators.enough;
    // In requests of its own: it may be a stranger's, made to spoil the answer about others.
    const members = this.validators.pool.endpoints.map((endpoint) => ({ endpoint, sender: new TransactionSender(endpoint, this.timing) }));
    return this.#collect(type, outgoing(idOfSent(raw), raw), { members, needed, faulty: () => needed() - 1, patient: false, timeoutMs: this.timing.callMs, othersWithinMs: 0 });
  }

  /** While little is under way, what follows a pod's admission is asked sooner than others would have joined it. */
  #soonMs(): number {
    return this.#underWay > FEW ? this.timing.soonMs : 0;
  }

  /**
   * `needed` acknowledgements of distinct validators: of f+1, at least one is of an honest one. All are asked at once; what is patient goes
   * to the f+1 quickest first, to the others when one of these is slow or says no, and else to them later, many in one request.
   */
  #collect(type: TransactionType, transaction: Outgoing, { members: all, needed, faulty, patient, timeoutMs, othersWithinMs }: Collecting): Promise<Acknowledgement[]> {
    /** By the validators' keys: their places in the set shift when it changes. */
    const acknowledged = new Map<string, Acknowledgement>();
    const refusals: Refusal[] = [];
    const order = [...all];
    const others = patient ? order.splice(needed()) : [];
    const silent = new Map<string, string | undefined>([...this.#senders.values()].map(({ endpoint }) => [endpoint.url, undefined]));
    const decided = new AbortController();
    return new Promise<Acknowledgement[]>((resolve, reject) => {
      let pending = this.#senders.size;
      const fail = (unheard: string): void =>
        reject(failure(type, transaction.id, { acknowledged: acknowledged.size, needed: needed(), refusals, faults: [...silent].map(([endpoint, fault = unheard]) => ({ endpoint, fault })), faulty: faulty() }));
      const timer = setTimeout(() => fail(`no answer within ${timeoutMs} ms`), timeoutMs);
      const ask = (members: Member[]): void => {
        for (const member of members) void this.#persuade(member, transaction, decided.signal).then((answer) => count(member.endpoint.url, answer));
      };
      const askOthers = (): void => ask(others.splice(0));
      const hedge = others.length === 0 ? undefined : setTimeout(askOthers, Math.max(this.timing.firstMs, HEDGE_TIMES * Math.max(...order.map(({ endpoint }) => endpoint.latencyMs))));
      decided.signal.addEventListener('abort', () => {
        clearTimeout(timer);
        clearTimeout(hedge);
        for (const { sender } of others.splice(0)) sender.sendLater(transaction, othersWithinMs);
      });
      const count = (url: string, answer: Answer): void => {
        pending -= 1;
        if ('fault' in answer) silent.set(url, answer.fault);
        else silent.delete(url);
        if ('acknowledgement' in answer) acknowledged.set(answer.by, answer.acknowledgement);
        for (const by of acknowledged.keys()) if (!this.#isMember(by)) acknowledged.delete(by);
        if (!('acknowledgement' in answer) || acknowledged.size + pending - others.length < needed()) askOthers();
        if ('refusal' in answer) refusals.push(answer.refusal);
        if (acknowledged.size >= needed()) resolve([...acknowledged.values()]);
        else if (acknowledged.size + pending < needed() && !mayYetAgree(refusals, pending, faulty())) fail('not waited for');
      };
      ask(order);
    }).finally(() => decided.abort(DECIDED));
  }

  async #persuade(member: Member, transaction: Outgoing, decided: AbortSignal): Promise<Answer> {
    for (let attempt = 1; ; attempt++) {
      const answer = await this.#ask(member, transaction, decided);
      const passing = 'fault' in answer || ('refusal' in answer && PASSING.has(answer.refusal.code));
      if (!passing || attempt === ATTEMPTS || decided.aborted) return answer;
      await sleep(FIRST_PAUSE_MS * 3 ** (attempt - 1));
      if (decided.aborted) return answer;
    }
  }

  async #ask({ endpoint, sender }: Member, transaction: Outgoing, decided: AbortSignal): Promise<Answer> {
    try {
      const outcome = await sender.send(transaction);
      // One too many is not worth the 0.1 ms that its signature takes to check.
      return decided.aborted ? { fault: 'late' } : await this.validators.readWithSets(endpoint, () => this.#read(outcome));
    } catch (error) {
      this.validators.note(endpoint, 'POST /v1/transactions', error);
      return { fault: `${error instanceof ShapeError ? 'an answer of the wrong form: ' : ''}${faultOf(endpoint, error).fault}` };
    }
  }

  #read(outcome: SubmissionOutcome): Answer {
    if (outcome.kind === 'refused') return { refusal: outcome.refusal };
    const { acknowledgement } = outcome;
    const set = this.chain.sets.recent.find((recent) => verifyAcknowledgement(this.chain.chainId, recent, acknowledgement));
    // Validators name their place in the next set from the last block of the former on, of which no block has told yet.
    if (!set) throw new UnknownSetError('Unverified', `an acknowledgement that validator ${acknowledgement.validator} did not sign`);
    const by = set.validators[acknowledgement.validator]!.ed25519PublicKey;
    return this.#isMember(by) ? { acknowledgement, by } : { fault: 'it is no validator any more' };
  }

  /** The promise of another binds nobody any more, and those that were voted out may have been for a reason. */
  #isMember(key: string): boolean {
    return this.chain.sets.latest.validators.some(({ ed25519PublicKey }) => ed25519PublicKey === key);
  }
}

interface Count {
  acknowledged: number;
  needed: number;
  refusals: Refusal[];
  faults: { endpoint: string; fault: string }[];
  faulty: number;
}

/** More than f refusals hold one of an honest validator; what fewer say may be a lie. */
function failure(type: string, id: string, { acknowledged, needed, refusals, faults, faulty }: Count): ChainError {
  const refusal = reasonOfMost(refusals, faulty);
  // Each counts rates by itself: one that has not answered yet may take it.
  if (refusal && refusals.length > faulty)
    return new ChainError('Refused', `validators refused ${type}: ${refusal.code}: ${refusal.message}`, { refusal, ...(refusal.code === 'RateLimited' ? { stored: id } : {}), faults });
  const silentOnes = faults.map(({ endpoint, fault }) => `${endpoint} (${fault})`).join(', ');
  const also = refusal ? `; refused by ${refusals.length}: ${refusal.code}: ${refusal.message}` : '';
  return new ChainError(
    'Unreachable',
    `${type} was acknowledged by ${acknowledged} validators, ${needed} are needed; without a usable answer: ${silentOnes || 'none'}${also}`,
    { ...(refusal ? { refusal } : {}), stored: id, faults },
  );
}
