// The policy set in force, assembled from proved records and objects named by hash, and read again when a block may have changed it (ADR 2).
import { setTimeout as sleep } from 'node:timers/promises';
import type { PolicySet } from '../../policy/types.js';
import type { BlockHeader } from '../../receipts/types.js';
import { stateKeys, type FinalisedBlock, type PolicySetPointer, type PolicySetRecord } from '../types.js';
import { assemblePolicySet } from './assemblePolicySet.js';
import { ChainError } from './chainError.js';
import type { ClientLogger } from './clientLogger.js';
import type { VerifyingStateReader } from './stateReader.js';
import type { Timing } from './timing.js';

/** A vote or a ballot may be the one that decides. */
const CHANGING = /"type":"(?:cluster\.|agreement\.|policy\.|rule\.|exception\.|proposal\.vote|case\.reveal|instruction\.carry)/;

/** Objects that are asked for at a time: one that waited for a connection would use up its time meanwhile. */
const AT_ONCE = 16;

/** Whether the set may be another after this block: it has a transaction that changes sets, something happened by itself (a vote's timelock or a case ended), or an agreement ran out. */
export function mayChangePolicySet({ header, transactions, statements }: FinalisedBlock, { agreements }: PolicySet): boolean {
  return (
    statements.length > transactions.length ||
    agreements.some(({ state, spec }) => state === 'InForce' && Date.parse(spec.terms.validUntil) <= header.timestamp) ||
    transactions.some((raw) => CHANGING.test(raw))
  );
}

export class PolicySetFollower {
  #set: PolicySet | undefined;
  #objects = new Map<string, object>();
  /** The height the next reading must be of; 0 when none is due. */
  #due = 0;
  /** Of the latest block. */
  #head: BlockHeader | undefined;
  #lastSure: BlockHeader | undefined;
  #reading: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;
  readonly #listeners = new Set<(set: PolicySet) => void>();

  constructor(
    private readonly reader: VerifyingStateReader,
    private readonly timing: Timing,
    private readonly logger: ClientLogger,
  ) {}

  /** Throws ChainError 'NotStarted'. */
  get current(): PolicySet {
    if (!this.#set) throw new ChainError('NotStarted', 'the policies in force are not known yet; try again in a moment');
    return this.#set;
  }

  async start(head: BlockHeader): Promise<void> {
    await this.#read(head.height);
    this.#head = head;
    this.#timer = setInterval(() => this.refresh(1), this.timing.policyMs);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    clearInterval(this.#timer);
    await this.#reading;
  }

  /** Returns the unsubscribe function. A listener's error is logged. */
  onChange(listener: (set: PolicySet) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  blockFinal(block: FinalisedBlock): void {
    const before = this.#head;
    this.#head = block.header;
    if (!this.#set || !mayChangePolicySet(block, this.#set)) return;
    this.#lastSure ??= before;
    this.refresh(block.header.height);
  }

  /** While a block may have changed the set, and that is not read yet: the latest of which `current` is known to be the set. */
  get lastSure(): BlockHeader | undefined {
    return this.#lastSure;
  }

  /** Whether a reading that was asked for is not over yet. */
  get isDue(): boolean {
    return this.#due > 0;
  }

  refresh(minHeight: number): void {
    this.#due = Math.max(this.#due, minHeight);
    this.#reading ??= this.#readDue().finally(() => (this.#reading = undefined));
  }

  async #readDue(): Promise<void> {
    for (let pause = this.timing.retryMs; this.#due > 0 && !this.#stopped;) {
      const [due, head] = [this.#due, this.#head];
      try {
        await this.#read(due);
        if (this.#due === due) this.#due = 0;
        this.#lastSure &&= this.isDue ? head : undefined;
        pause = this.timing.retryMs;
      } catch (error) {
        this.logger.warn('the policy set could not be read; the one before stays', {
          code: (error as ChainError).code,
          height: due,
          fault: (error as Error).message,
        });
        await sleep((pause = Math.min(2_000, 2 * pause)));
      }
    }
  }

  async #read(minHeight: number): Promise<void> {
    const options = { minHeight, timeoutMs: this.timing.callMs };
    const pointer = await this.#record<PolicySetPointer>(stateKeys.currentPolicySet, options);
    const { policyHeight } = pointer;
    if (this.#set && policyHeight <= this.#set.policyHeight) return;
    const record = await this.#record<PolicySetRecord>(stateKeys.policySet(policyHeight), options);
    const objects = await this.#objectsOf(record);
    this.#set = assemblePolicySet(record, (hash) => objects.get(hash)!);
    this.logger.info('policy set', { policyHeight, members: record.members.length });
    for (const listener of this.#listeners) {
      try {
        listener(this.#set);
      } catch (error) {
        this.logger.error('a policy set listener failed', { code: 'ListenerFailed', policyHeight, fault: (error as Error).stack });
      }
    }
  }

  async #record<T>(key: string, options: { minHeight: number; timeoutMs: number }): Promise<T> {
    const { value, height } = await this.reader.get<T>(key, options);
    if (value === undefined)
      throw new ChainError('NotFound', `block ${height} proves that there is no record ${key}; is the genesis that of this chain?`);
    return value;
  }

  /** What was read before a failure is kept for the next try. */
  async #objectsOf({ members }: PolicySetRecord): Promise<Map<string, object>> {
    const objects = (this.#objects = new Map(members.flatMap(({ hash }) => (this.#objects.has(hash) ? [[hash, this.#objects.get(hash)!]] : []))));
    const missing = [...new Set(members.map(({ hash }) => hash))].filter((hash) => !objects.has(hash));
    const readOn = async () => {
      for (let hash; (hash = missing.pop());) objects.set(hash, (await this.reader.object(hash, this.timing.callMs)) as object);
    };
    const reading = Array.from({ length: AT_ONCE }, readOn);
    await Promise.all(reading).finally(() => {
      missing.length = 0;
      return Promise.allSettled(reading);
    });
    return objects;
  }
}
