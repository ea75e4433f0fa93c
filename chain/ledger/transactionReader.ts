// Parses and verifies raw transactions once: between mempool, proposal and block each is seen several times.
import { LRUCache } from 'lru-cache';
import { hasLongName } from '../../api/parseAnswer.js';
import { weightOfJson } from '../../api/weightOfJson.js';
import { verifyEd25519, verifyEd25519Async } from '../../crypto/ed25519.js';
import { fromHex, toHex } from '../../crypto/encoding.js';
import { keyOfText } from '../../crypto/keyOfText.js';
import { transactionMessage } from '../signedMessages.js';
import type { SignedTransaction } from '../types.js';
import { LedgerError } from './ledgerError.js';
import { leafHashOfText } from '../../receipts/merkle/treeHash.js';
import { idOfText, parseTransaction, signedMessage } from './transaction.js';

export interface ReadTransaction {
  raw: string;
  id: string;
  transaction: SignedTransaction;
  /** RFC 9162 leaf hash of `raw`: its leaf under a header's transactionsRoot. */
  leaf: Uint8Array;
}
const DEFAULT_CACHE_CHARACTERS = 32 * 1024 * 1024;
const ENTRY_OVERHEAD = 512;
/** Signatures over batches; each stands for many transactions. */
const KEPT_BATCHES = 4_096;

/** A memory of pure results: dropping it changes no answer. Read transactions are shared, so they must not be changed. */
export class TransactionReader {
  /** Good ones only: an Error keeps alive whatever its stack knew, such as the whole request. */
  readonly #known: LRUCache<string, ReadTransaction>;
  /** By signer, signature and signed message. */
  readonly #batches = new LRUCache<string, boolean>({ max: KEPT_BATCHES });

  /** `maxCharacters` = how many characters of raw transactions are kept as read. */
  constructor(maxCharacters = DEFAULT_CACHE_CHARACTERS) {
    this.#known = new LRUCache({ maxSize: maxCharacters, sizeCalculation: ({ raw }) => weightOfJson(raw) + ENTRY_OVERHEAD });
  }

  /** The transaction if its shape and signature are good. */
  read(raw: string): ReadTransaction | LedgerError {
    return this.#recall(raw) ?? this.#remember(raw, (read) => this.#verify(read));
  }

  /** The same with the signature checked on the thread pool; `read` then has a good one in memory. */
  async readAsync(raw: string): Promise<ReadTransaction | LedgerError> {
    const known = this.#recall(raw);
    if (known) return known;
    const parsed = parse(raw);
    if (parsed instanceof LedgerError) return parsed;
    const good = await this.#verifyAsync(parsed);
    return this.#remember(raw, () => good, parsed);
  }

  /** RFC 9162 leaf hash, from memory where it was read. */
  leafOf(raw: string): Uint8Array {
    return this.#recall(raw)?.leaf ?? leafHashOfText(raw);
  }

  /** Gives the memory back. */
  forget(): void {
    this.#known.clear();
  }

  #recall(raw: string): ReadTransaction | undefined {
    const known = this.#known.get(keyOfText(raw));
    return known?.raw === raw ? known : undefined;
  }

  /** One signature over a batch is checked once for all that are in it. */
  #verify({ id, transaction }: ReadTransaction): boolean {
    const message = signedMessage(transaction, id);
    if (message === undefined) return false;
    const { body, signature, batch } = transaction;
    const check = () => verifyEd25519(body.sender, message, fromHex(signature, 64));
    if (batch === undefined) return check();
    const key = `${body.sender}${signature}${toHex(message)}`;
    const known = this.#batches.get(key) ?? check();
    this.#batches.set(key, known);
    return known;
  }

  /** A batch's signature is not worth the way to another thread: it is one of many. */
  async #verifyAsync(read: ReadTransaction): Promise<boolean> {
    const { body, signature, batch } = read.transaction;
    return batch === undefined ? verifyEd25519Async(body.sender, transactionMessage(read.id), fromHex(signature, 64)) : this.#verify(read);
  }

  #remember(
    raw: string,
    verified: (read: ReadTransaction) => boolean,
    parsed: ReadTransaction | LedgerError = parse(raw),
  ): ReadTransaction | LedgerError {
    if (parsed instanceof LedgerError) return parsed;
    if (!verified(parsed)) return badSignature(parsed);
    if (!hasLongName(raw)) this.#known.set(keyOfText(raw), parsed);
    return parsed;
  }
}

function parse(raw: string): ReadTransaction | LedgerError {
  const transaction = parseTransaction(raw);
  return transaction instanceof LedgerError ? transaction : { raw, id: idOfText(raw), transaction, leaf: leafHashOfText(raw) };
}

function badSignature({ id, transaction: { body } }: ReadTransaction): LedgerError {
  return new LedgerError('BadSignature', `the signature over transaction ${id} is not by its sender ${body.sender}`, 'signature');
}
