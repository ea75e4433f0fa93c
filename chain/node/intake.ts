// How transactions come in: checked, kept durable, acknowledged with a signature, and told to the validators that propose next.
import { performance } from 'node:perf_hooks';
import { setImmediate as othersDone } from 'node:timers/promises';
import { hasLongName, LONG_NAME_FAULT } from '../../api/parseAnswer.js';
import { signEd25519 } from '../../crypto/ed25519.js';
import { toHex } from '../../crypto/encoding.js';
import { sha256Hex } from '../../crypto/hash.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import { makeBatch } from '../batchSignature.js';
import { REFUSAL_BYTES } from '../client/answers.js';
import { acknowledgementMessage, acknowledgementsMessage } from '../signedMessages.js';
import { isPatient, isPerishable, isUnhurried, namespaceJudged, podLetIn, podPlaced } from '../patience.js';
import { checkTransaction, type CheckContext } from '../ledger/checkTransaction.js';
import { LedgerError } from '../ledger/ledgerError.js';
import { agreedParameters } from '../ledger/parameters/parameters.js';
import { protocolAt } from '../ledger/protocol/protocol.js';
import { Overlay, recordAt } from '../ledger/state.js';
import { idOfText, parseTransaction } from '../ledger/transaction.js';
import type { ReadTransaction } from '../ledger/transactionReader.js';
import { stateKeys, type AccountRecord, type Acknowledgement, type Payloads } from '../types.js';
import type { Refusal } from './api/context.js';
import type { ChainState } from './chainState.js';
import type { Mempool, Waiting } from './mempool.js';
import type { Pace } from './pace.js';
import { RateLimits } from './rateLimits.js';
import { SlowRequests } from './slowRequests.js';
import type { MempoolLog } from './storage/mempoolLog.js';
import { TURN_MS } from './turnMs.js';

/** Characters that wait to be read, of one validator or of all clients together; an answer to what was asked for has less. */
const MAX_UNREAD = 16 * 1024 * 1024;
/** Beside its own, of each transaction that waits: a short one takes as much in memory. */
const ENTRY_CHARACTERS = 128;
const spaceOf = (transactions: readonly string[]): number => transactions.reduce((sum, { length }) => sum + length + ENTRY_CHARACTERS, 0);

/** Of reading one request. Megabytes of nested lists take seconds, which votes must not wait for. */
const LONGEST_PIECE_MS = 5 * TURN_MS;

/** What one validator sent. */
interface Unread {
  transactions: string[];
  characters: number;
}

export class Intake {
  readonly #unread = new Map<number, Unread>();
  #reading: Promise<void> | undefined;
  readonly #slow = new SlowRequests(MAX_UNREAD);
  readonly #rates = new RateLimits();

  constructor(
    private readonly chain: ChainState,
    private readonly pool: Mempool,
    private readonly log: MempoolLog,
    /** `index` in the set of the next height; null when this node is no member. */
    private readonly signer: { index: () => number | null; privateKey: string },
    /** `refused`: a client's transaction was. */
    private readonly pace: Pick<Pace, 'added' | 'accepted'> & { refused?(raw: string, code: string): void },
  ) {}

  /** From a client: resolves when all that were taken are in the log. Rejects with NodeError 'StorageFailed', or ApiError 'Busy' when some may have been taken. */
  async submit(transactions: string[]): Promise<{ acknowledgements: Acknowledgement[]; refusals: Refusal[] }> {
    // One signature is checked sooner than another thread is woken up for it.
    const alone = transactions.length === 1;
    const answering: Promise<string | Refusal>[] = [];
    let began = performance.now();
    for (const raw of transactions) {
      if (performance.now() - began > LONGEST_PIECE_MS) {
        await this.#slow.nextTurn(spaceOf(transactions));
        began = performance.now();
      }
      const answer = this.#submitOne(raw, alone);
      // It may fail before it is waited for.
      answer.catch(() => undefined);
      answering.push(answer);
    }
    const answers = await Promise.all(answering);
    const index = this.signer.index();
    const taken = answers.filter((answer) => typeof answer === 'string');
    const refusals = answers.filter((answer) => typeof answer !== 'string');
    if (index === null) return { acknowledgements: [], refusals: [...refusals, ...taken.map(notAValidator)] };
    const acknowledged = new Map(this.#acknowledge(index, [...new Set(taken)]).map((one) => [one.transactionId, one]));
    return { acknowledgements: taken.map((id) => acknowledged.get(id)!), refusals };
  }

  /** From another validator, which vouches for nothing: what is wrong or does not fit is dropped, and what comes sooner than it can be read. Resolves when all is read. */
  gossiped(from: number, transactions: string[]): Promise<void> {
    const unread = this.#unread.get(from) ?? { transactions: [], characters: 0 };
    const characters = spaceOf(transactions);
    if (unread.characters + characters <= MAX_UNREAD) {
      unread.characters += characters;
      for (const raw of transactions) unread.transactions.push(raw);
      this.#unread.set(from, unread);
    }
    return (this.#reading ??= this.#readAll().finally(() => (this.#reading = undefined)));
  }

  /** Some of each validator's in turn. */
  async #readAll(): Promise<void> {
    while (this.#unread.size > 0) {
      for (const [from, unread] of this.#unread) {
        await this.#readSome(unread);
        if (unread.transactions.length === 0) this.#unread.delete(from);
        this.pace.added();
        await othersDone();
      }
    }
  }

  async #readSome(unread: Unread): Promise<void> {
    let read = 0;
    try {
      for (const began = performance.now(); read < unread.transactions.length && performance.now() - began < TURN_MS; ) await this.#hear(unread.transactions[read++]!);
    } finally {
      unread.characters -= spaceOf(unread.transactions.splice(0, read));
    }
  }

  async #hear(raw: string): Promise<void> {
    if (hasLongName(raw)) return;
    const read = await this.chain.reader.readAsync(raw);
    if (read instanceof LedgerError || this.chain.isKnown(read.id) || this.pool.get(read.id) || this.#checkPromised(read)) return;
    this.pool.add(this.#entry(read, false, Promise.resolve()));
  }

  /** What an earlier run had acknowledged. Resolves with how many are waiting again. */
  async restore(transactions: string[]): Promise<number> {
    for (const raw of transactions) {
      // Nearly all are in blocks: to check them again would take most of a start.
      if (this.chain.isKnown(idOfText(raw))) continue;
      const read = await this.chain.reader.readAsync(raw);
      if (read instanceof LedgerError || read.transaction.body.validUntil <= this.chain.height) continue;
      this.pool.add(this.#entry(read, true, Promise.resolve()), true);
    }
    return this.pool.size;
  }

  /** Of what was acknowledged here, oldest first, what another validator would take now. The rest is dropped as it is come to: it would be fetched again and again, in place of these. */
  *stillTaken(dropped: (id: string, reason: string) => void): Generator<Waiting> {
    for (const waiting of this.pool.own()) {
      const read = this.chain.reader.read(waiting.raw);
      const fault = read instanceof LedgerError ? read : this.#checkPromised(read);
      if (fault) {
        this.pool.remove(waiting.id);
        dropped(waiting.id, fault.message);
      } else yield waiting;
    }
  }

  /** The id once it is durable, or why it is not taken. */
  async #submitOne(raw: string, alone: boolean): Promise<string | Refusal> {
    if (this.signer.index() === null) return notAValidator(idOf(raw));
    if (hasLongName(raw)) return { transactionId: sha256Hex(raw), code: 'TooLarge', message: LONG_NAME_FAULT };
    const read = alone ? this.chain.reader.read(raw) : await this.chain.reader.readAsync(raw);
    if (read instanceof LedgerError) return refusal(read.code === 'BadSignature' ? idOfText(raw) : sha256Hex(raw), read);
    if (this.chain.isKnown(read.id)) return read.id;
    const waiting = this.pool.get(read.id) ?? this.#take(read);
    if (!('durable' in waiting)) return waiting;
    if (!waiting.own) {
      // It was taken by the time of the chain; a promise goes by the clock.
      const fault = waiting.isPerishable ? this.#check(read) : undefined;
      if (fault) return refusal(read.id, fault);
      waiting.own = true;
      waiting.durable = this.log.append(raw);
    }
    await waiting.durable;
    return read.id;
  }

  #take(read: ReadTransaction): Waiting | Refusal {
    const { sender, type } = read.transaction.body;
    const fault = this.#check(read, { waiting: this.pool.countOf(sender) });
    if (fault) {
      this.pace.refused?.(read.raw, fault.code);
      return refusal(read.id, fault);
    }
    const full = this.pool.room({ id: read.id, sender, bytes: Buffer.byteLength(read.raw), isStranger: this.#isStranger(sender), isPerishable: isPerishable(type) });
    if (full) {
      const message = full === 'Full' ? 'the mempool is full; try again when blocks have made room' : `account ${sender} has too many transactions waiting; try again in a moment`;
      return { transactionId: read.id, code: `Mempool${full}`, message };
    }
    const waitMs = this.#waitOf(read);
    if (waitMs > 0) return { transactionId: read.id, code: 'RateLimited', message: `account ${sender} has sent as much as a validator takes of it; try again in ${Math.ceil(waitMs / 60_000)} min` };
    const entry = this.#entry(read, true, this.log.append(read.raw));
    entry.durable.catch(() => undefined);
    this.pool.add(entry);
    this.pace.accepted(entry);
    this.pace.added();
    return entry;
  }

  /** What a validator passes on, it may have promised: neither what else waits of its sender counts against it, nor a halt. */
  #checkPromised(read: ReadTransaction): LedgerError | undefined {
    return this.#check(read, { previousTimestamp: this.chain.header.timestamp });
  }

  #check(read: ReadTransaction, more: Pick<CheckContext, 'waiting' | 'previousTimestamp'> = {}): LedgerError | undefined {
    const { genesis, state, height, isKnown } = this.chain;
    return checkTransaction(state, read, { genesis, height: height + 1, time: Date.now(), isKnown, ...more });
  }

  #entry({ id, raw, leaf, transaction: { body } }: ReadTransaction, own: boolean, durable: Promise<void>): Waiting {
    const { type, payload, sender, validUntil } = body;
    const unhurried = isUnhurried(type) && this.#mayWaitForEmptyBlock();
    const [letsIn, places, namespace] = [podLetIn(type, payload), podPlaced(type, payload), namespaceJudged(type, payload)];
    return { id, raw, leaf: toHex(leaf), sender, isStranger: this.#isStranger(sender), isPerishable: isPerishable(type), validUntil, patient: unhurried || isPatient(type, payload), unhurried, letsIn, places, namespace, since: performance.now(), bytes: Buffer.byteLength(raw), own, durable };
  }

  #mayWaitForEmptyBlock(): boolean {
    const { state, height, genesis } = this.chain;
    // A validator of 0.1.0 expects a block for everything, and would have left the round when that comes: it would lose its share of the seals.
    if (protocolAt(state, height + 1) < 2) return false;
    // A heartbeat is sent after the first block of a slot, and counts for the slot of the block that has it.
    return 2 * genesis.consensus.blockTimeMs < agreedParameters(new Overlay(state), genesis).heartbeatMs;
  }

  /** Whoever bonds for a key opens an account for it, with the role `validator` alone. */
  #isStranger(sender: string): boolean {
    const roles = this.#account(sender)?.roles ?? [];
    return roles.length === 1 && roles[0] === 'validator' && !isIn(this.chain.sets.slice(-2), sender);
  }

  /** 0 where it is within its sender's rate, and counted. The cluster's programs and the set's members have none. */
  #waitOf({ raw, transaction: { body } }: ReadTransaction): number {
    const { sender, type, payload } = body;
    const roles = this.#account(sender)?.roles ?? [];
    if (roles.some((role) => role !== 'party' && role !== 'validator') || isIn([this.chain.setAt(this.chain.height + 1), this.chain.sets.at(-1)!], sender)) return 0;
    const opensAccount = type === 'stake.bond' && !this.#account((payload as Payloads['stake.bond']).account);
    return this.#rates.take({ sender, isStranger: this.#isStranger(sender), makes: opensAccount ? 'account' : type === 'agreement.deploy' ? 'agreement' : 'receipt', bytes: Buffer.byteLength(raw) });
  }

  #account(key: string): AccountRecord | undefined {
    return recordAt<AccountRecord>(this.chain.state, stateKeys.account(key));
  }

  /** Of distinct transactions, with one signature. */
  #acknowledge(validator: number, ids: string[]): Acknowledgement[] {
    const { chainId } = this.chain.genesis;
    const { height } = this.chain;
    const sign = (message: Uint8Array) => toHex(signEd25519(this.signer.privateKey, message));
    if (ids.length < 2) return ids.map((id) => ({ transactionId: id, validator, height, signature: sign(acknowledgementMessage(chainId, id)) }));
    const { root, places } = makeBatch(ids);
    const signature = sign(acknowledgementsMessage(chainId, ids.length, root));
    return ids.map((id, index) => ({ transactionId: id, validator, height, signature, batch: places[index]! }));
  }
}

const isIn = (sets: ChainState['sets'], key: string): boolean => sets.some(({ set }) => set.validators.some(({ ed25519PublicKey }) => ed25519PublicKey === key));

function notAValidator(transactionId: string): Refusal {
  return { transactionId, code: 'NotAValidator', message: 'this node is no member of the validator set and can promise nothing; submit to its members' };
}

/** Both can quote a name of the sender's, and clients take no longer ones. */
function refusal(id: string, { code, message, field }: LedgerError): Refusal {
  return { transactionId: id, code, message: cutText(message, REFUSAL_BYTES.message), ...(field === undefined ? {} : { field: cutText(field, REFUSAL_BYTES.field) }) };
}

/** Its id where it has one, else the hash of what was sent. */
function idOf(raw: string): string {
  return parseTransaction(raw) instanceof LedgerError ? sha256Hex(raw) : idOfText(raw);
}
