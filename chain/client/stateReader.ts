// Reads the ledger's state: every value, or its absence, is proved under the state root of a certified header.
import { sha256Hex } from '../../crypto/hash.js';
import { canonicalJson } from '../../crypto/canonicalJson.js';
import { verifyStateProof } from '../../crypto/stateProof.js';
import { parseJson } from '../../crypto/parseJson.js';
import { LARGE_PAGE } from '../inflow.js';
import { ONE_RECORD, stateAnswer, stateListAnswer, type CertifiedHeader, type StateListAnswer } from './answers.js';
import type { Question, Validators } from './askValidators.js';
import { BehindError } from './faults.js';
import { unverified, type HeaderChain } from './headerChain.js';
import type { StateOptions, VerifiedState } from './types.js';

type ReadOptions = StateOptions & { timeoutMs: number };

/** Entries that a validator proves in well under `hedgeMs`: a page that takes longer is asked of the others too. */
const PAGE = 250;

/** By key, as of the latest block that proved it. */
type Found = Map<string, { value: string; height: number }>;

/** Every page counts as far as the shortest: one validator could have a list take as many as it has entries. */
function mustBeFull({ entries, more }: StateListAnswer): void {
  if (more && entries.length < PAGE && entries.reduce((sum, { value }) => sum + value.length, 0) < LARGE_PAGE)
    throw unverified(`a page of ${entries.length} entries was answered where there are more, and ${PAGE} were asked for`);
}

export class VerifyingStateReader {
  #known = 0;

  constructor(
    private readonly validators: Validators,
    private readonly chain: HeaderChain,
  ) {}

  /** This block is final, though it may not have come here: one validator could keep it back, and answer as of before it. */
  knowsOf(height: number): void {
    this.#known = Math.max(this.#known, height);
  }

  /** Never older than the verified head when it is asked, nor than `minHeight`. */
  async get<T>(key: string, { minHeight = 0, timeoutMs, confirm }: ReadOptions): Promise<VerifiedState<T>> {
    const floor = this.#floor(minHeight);
    const question: Question<VerifiedState<T>> = {
      path: `/v1/state?key=${encodeURIComponent(key)}`,
      timeoutMs,
      most: ONE_RECORD,
      read: (body) => {
        const answer = stateAnswer(body, 'answer');
        this.#mustProve(answer, floor);
        const value = answer.value ?? undefined;
        if (!verifyStateProof(answer.header.stateRoot, key, value, answer.proof))
          throw unverified(`the proof of ${key} does not lead to the state root of block ${answer.header.height}`);
        return { value: value === undefined ? undefined : (parseJson(value) as T), height: answer.header.height };
      },
    };
    const deadline = performance.now() + timeoutMs;
    const first = confirm === 'always' ? undefined : await this.validators.ask(question);
    if (first && (first.value !== undefined || confirm === undefined)) return first;
    const answers = await this.validators.askSeveral({ ...question, timeoutMs: Math.ceil(deadline - performance.now()) }, this.validators.enough);
    return answers.reduce((latest, one) => (one.height > latest.height ? one : latest));
  }

  /**
   * Each entry is proved, and f+1 validators are asked (or all that were configured, where those are fewer): an honest one leaves none out. Long lists come in
   * pages, each as of the head when it is read; what is not wanted goes with its page.
   */
  async list<T>(
    prefix: string,
    { minHeight = 0, timeoutMs }: ReadOptions,
    isWanted: (value: T, key: string) => boolean = () => true,
  ): Promise<{ key: string; value: T }[]> {
    const floor = this.#floor(minHeight);
    const listed: { key: string; value: T }[] = [];
    let after: string | undefined;
    do {
      const found: Found = new Map();
      const range = { prefix, after, floor };
      const path = `/v1/state-list?prefix=${encodeURIComponent(prefix)}&limit=${PAGE}${after === undefined ? '' : `&after=${encodeURIComponent(after)}`}`;
      const read = (body: unknown) => this.#readPage(stateListAnswer(body, 'answer'), range, found);
      const ends = await this.validators.askSeveral({ path, timeoutMs, read, isLarge: true }, this.validators.enough);
      // As far as all of them came.
      after = ends.filter((end) => end !== undefined).toSorted()[0];
      for (const key of [...found.keys()].toSorted()) {
        if (after !== undefined && key > after) break;
        const value = parseJson(found.get(key)!.value) as T;
        if (isWanted(value, key)) listed.push({ key, value });
      }
    } while (after !== undefined);
    return listed;
  }

  /** An object by the hash of its canonical JSON. */
  object(hash: string, timeoutMs: number): Promise<unknown> {
    return this.validators.ask({
      path: `/v1/objects/${hash}`,
      timeoutMs,
      read: (body) => {
        const text = canonicalJson(body);
        if (sha256Hex(text) !== hash) throw unverified(`the object that was answered does not have the hash ${hash}`);
        // As the ledger reads it: the hash says nothing of the order of members, which shows in verdicts.
        return parseJson(text);
      },
    });
  }

  /** Adds what it proves to `found`; the key after which there is more. What another validator has proved already is not proved again. */
  #readPage(page: StateListAnswer, { prefix, after, floor }: { prefix: string; after: string | undefined; floor: number }, found: Found): string | undefined {
    this.#mustProve(page, floor);
    const { height, stateRoot } = page.header;
    mustBeFull(page);
    let previous = after ?? '';
    for (const { key, value, proof } of page.entries) {
      if (!key.startsWith(prefix) || (key <= previous && previous !== ''))
        throw unverified(`the key ${key} does not belong after ${previous || prefix}`);
      previous = key;
      const known = found.get(key);
      if (known?.value === value) continue;
      if (!verifyStateProof(stateRoot, key, value, proof)) throw unverified(`the proof of ${key} does not lead to the state root of block ${height}`);
      if (!known || known.height < height) found.set(key, { value, height });
    }
    return page.more ? page.entries.at(-1)?.key : undefined;
  }

  #floor(minHeight: number): number {
    return Math.max(minHeight, this.#known, this.chain.started ? this.chain.head.height : 0);
  }

  #mustProve(answer: CertifiedHeader, floor: number): void {
    this.chain.prove(answer);
    if (answer.header.height < floor) throw new BehindError(`at height ${answer.header.height}, ${floor} is needed`);
  }
}
