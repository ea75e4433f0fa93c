// What the operator does to the cluster gets its receipt, whenever it dies: each deed is written down before it is done, and struck out when validators have its report (docs/adr/0028).
import { randomUUID } from 'node:crypto';
import { boundedCache } from '../../api/boundedCache.js';
import { Gate } from '../../api/gate.js';
import { settlesWithin } from '../../api/settlesWithin.js';
import { ChainError } from '../../chain/client/chainError.js';
import { operationsOn, wasUnpaid } from '../../chain/client/hasReceipt.js';
import { isRefusedForGood } from '../../chain/client/refusals.js';
import type { ChainClient, FinalisedResult } from '../../chain/client/types.js';
import { describeError } from '../../kube/describeError.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isDeclined, isDeclinedForGood } from '../../kube/kubeError.js';
import { objectNamed } from '../../kube/objectNamed.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import type { Logger } from '../runtime/logger.js';
import { asKept, asLate, isLeft, MOST_ACTIONS, reportOf, type Deed, type Report } from './deed.js';
import type { JournalStore } from './journalStore.js';

export interface JournalSources {
  api: Pick<KubeApi, 'get'>;
  client: Pick<ChainClient, 'receiptsFor'>;
  chain: Pick<ChainWriter, 'send'>;
  logger: Logger;
  /** Without one, what is owed ends with the process. */
  store?: Pick<JournalStore, 'put' | 'remove' | 'read' | 'close'> | undefined;
}

export interface Doable extends Deed {
  /** Its object, as it was when this was decided: it may show what an earlier deed has left whose answer was lost. */
  seen?: KubeObject;
  /** Resolves with false when there was nothing to do after all. */
  do(): Promise<boolean>;
}

export interface Outcome<D> {
  done: D[];
  /** Why others failed. */
  faults: Map<D, unknown>;
  /** Of what is done, if anything is; the last, where one does not hold all. Rejects with ChainError; where validators have not taken the report, it is sent until they do. */
  receipt: Promise<FinalisedResult> | undefined;
}

/** What one pass has of the journal. */
export interface Page {
  /** Just before it is done. If the pass then fails before it tells, the deed is looked for by its trace. */
  write(deed: Deed): Promise<void>;
  /** Rejects as `Outcome.receipt` does; only the report of a deed is sent again. */
  tell(report: Report): Promise<FinalisedResult>;
}

/** Deeds that may have been done, or the report of those that were. Its key is the operation id of the receipt. */
type Entry = { deeds: Deed[] } | { report: Report };

const AGAIN_MS = 10_000;
const LANDS_WITHIN_MS = 9_000;
const AT_ONCE = 16;
/** Neither enforcement nor a new leader waits longer for the journal: whoever makes it slow keeps nothing from being done. */
const WAIT_MS = 2_000;
/** Longer than between two readings of the journal. */
const REMEMBERED_MS = 10 * 60_000;

/** After a timeout validators have it, and what is refused for good is refused again. */
const isSettled = (error: unknown): boolean => (error instanceof ChainError && error.code === 'Timeout') || isRefusedForGood(error);
const whatOf = ({ trace: { kind, namespace, name } }: Deed): string => `${kind} ${namespace}/${name}`;
const sameness = ({ trace: { kind, namespace, name, uid, has } }: Deed): string => JSON.stringify([kind, namespace, name, uid, has]);

export class Journal {
  /** Keys of the entries that a pass is busy with. */
  readonly #busy = new Set<string>();
  /** The others. */
  readonly #owed = new Map<string, Entry>();
  /** Those of them with a report that the next leader will not find. */
  readonly #unstored = new Set<string>();
  /** Those of one deed whose trace was there at once. */
  readonly #seenDone = new Map<string, Deed>();
  /** Those whose answer was lost: a round may come at any moment, while the API server is still at them. */
  readonly #landsUntil = new Map<string, number>();
  /** By trace, the entry that answers for it: a deed that is tried again leaves the same as the try before. */
  readonly #latest = boundedCache<string>(10_000, { ttl: REMEMBERED_MS });
  readonly #rounds = new Gate(1);
  #again: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(private readonly sources: JournalSources) {}

  /** In their order. Never rejects. */
  async carryOut<D extends Doable>(deeds: readonly D[], how: 'each by itself' | 'until one fails' = 'each by itself'): Promise<Outcome<D>> {
    const outcome: Outcome<D> = { done: [], faults: new Map(), receipt: undefined };
    const goesOn = () => how === 'each by itself' || outcome.faults.size === 0;
    for (let from = 0; from < deeds.length && goesOn(); from += MOST_ACTIONS) {
      const [id, some, before] = [randomUUID(), deeds.slice(from, from + MOST_ACTIONS), outcome.done.length];
      this.#busy.add(id);
      await settlesWithin(this.#put(id, { deeds: asKept(some) }), WAIT_MS);
      for (const deed of some) if (goesOn()) await this.#try(id, deed, outcome);
      if (outcome.done.length === before) this.#strike(id);
      else outcome.receipt = Promise.all([outcome.receipt, this.#tell(id, reportOf(outcome.done.slice(before)))]).then(([, last]) => last);
      // The caller may fail before it waits for that.
      outcome.receipt?.catch(() => undefined);
    }
    return outcome;
  }

  /** What was only seen, not done. Rejects as `Outcome.receipt` does. */
  tell(report: Report): Promise<FinalisedResult> {
    const id = randomUUID();
    this.#busy.add(id);
    return this.#tell(id, report);
  }

  /** For a pass that has one deed at most, as its last write to the API server, and tells of it among other things. Settles as the pass does. */
  async during<T>(pass: (page: Page) => Promise<T>): Promise<T> {
    const id = randomUUID();
    let untold: { deed: Deed; end: (isDone: boolean) => void } | undefined;
    const page: Page = {
      write: async (deed) => {
        this.#busy.add(id);
        await settlesWithin(this.#put(id, { deeds: asKept([deed]) }), WAIT_MS);
        untold = { deed, end: this.#answerFor(id, deed) };
      },
      tell: (report) => {
        if (!untold) return this.sources.chain.send('reconcile.report', report);
        // What was gone already may have gone by an earlier try.
        untold.end(untold.deed.trace.has !== 'gone' || report.actions.includes(untold.deed.action));
        untold = undefined;
        return this.#tell(id, report);
      },
    };
    try {
      return await pass(page);
    } catch (error) {
      if (untold && !isDeclined(error)) {
        this.#busy.delete(id);
        this.#doubt(untold.deed, id);
        untold = undefined;
      }
      throw error;
    } finally {
      untold?.end(false);
      if (untold) this.#strike(id);
    }
  }

  /**
   * Takes over what other leaders have left. Resolves when the cluster was looked at for it, which has to be before passes change it; reports follow.
   * Never rejects: what fails is tried again.
   */
  async resume(): Promise<void> {
    const looking = this.#rounds.through(async () => {
      if (this.#stopped) return;
      await this.#adopt().catch((error: unknown) => this.#failed(error));
      await this.#each((id, entry) => ('deeds' in entry ? this.#look(id, entry) : undefined));
    });
    void this.#rounds.through(() => this.#tellOwed());
    await settlesWithin(looking, WAIT_MS);
  }

  /** What is owed is the next leader's, but for reports that it will not find: these are sent as before. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.sources.store?.close();
  }

  async #try<D extends Doable>(id: string, deed: D, { done, faults }: Outcome<D>): Promise<void> {
    if (deed.seen) this.#findTraces(deed, deed.seen);
    const end = this.#answerFor(id, deed);
    try {
      if (await deed.do()) done.push(deed);
    } catch (error) {
      faults.set(deed, error);
      if (!isDeclined(error)) return this.#doubt(deed);
    }
    end(done.at(-1) === deed);
  }

  /** Before `next` wipes them out. */
  #findTraces(next: Deed, seen: KubeObject): void {
    for (const [id, entry] of this.#owed) {
      const [deed, ...others] = 'deeds' in entry ? entry.deeds : [];
      if (deed && others.length === 0 && whatOf(deed) === whatOf(next) && isLeft(deed.trace, seen)) this.#seenDone.set(id, deed);
    }
  }

  /** Returns what to call when it is known whether it was done. */
  #answerFor(id: string, deed: Deed): (isDone: boolean) => void {
    const same = sameness(deed);
    this.#tellSeenBefore(deed);
    const before = this.#latest.get(same);
    this.#latest.set(same, id);
    return (isDone) => {
      if (isDone) this.#dropTries(same);
      else if (before === undefined) this.#latest.delete(same);
      else this.#latest.set(same, before);
    };
  }

  /** What was seen done to the same object, and is not tried again by this deed: its receipt comes first. */
  #tellSeenBefore(next: Deed): void {
    for (const [id, deed] of this.#seenDone) {
      if (whatOf(deed) !== whatOf(next) || sameness(deed) === sameness(next) || this.#latest.get(sameness(deed)) !== id) continue;
      this.#seenDone.delete(id);
      this.#owed.delete(id);
      this.#busy.add(id);
      this.#tell(id, reportOf([deed], true)).catch((error: unknown) => this.#failed(error));
    }
  }

  /** The next leader would find their trace, and tell the deed again. */
  #dropTries(same: string): void {
    for (const [id, entry] of this.#owed) if ('deeds' in entry && entry.deeds.every((deed) => sameness(deed) === same)) this.#strike(id);
  }

  /** The API server may have done it, or may yet. It is looked at once as well: the next pass may undo it. */
  #doubt(deed: Deed, id: string = randomUUID()): void {
    this.#latest.set(sameness(deed), id);
    this.#landsUntil.set(id, performance.now() + LANDS_WITHIN_MS);
    this.#owe(id, { deeds: asKept([deed]) });
    this.#later();
    this.#isLeft(deed).then((isDone) => isDone && this.#owed.has(id) && this.#seenDone.set(id, deed), () => undefined);
  }

  async #tell(id: string, report: Report): Promise<FinalisedResult> {
    try {
      const result = await this.sources.chain.send('reconcile.report', report, { operationId: id });
      if (wasUnpaid(result)) throw new ChainError('Refused', `its block refused the report: ${result.reason}`, { refusal: { code: result.code, message: result.reason } });
      this.#strike(id);
      return result;
    } catch (error) {
      if (isSettled(error)) {
        this.#strike(id);
        this.#follow(id, report, error as ChainError);
      } else {
        if (this.#busy.delete(id)) this.#owe(id, { report });
        this.#later();
      }
      throw error;
    }
  }

  /** It is owed again if no block takes it after all. Until then it is not in the store: a long halt would fill that, and each new leader send all once more. */
  #follow(id: string, report: Report, { details }: ChainError): void {
    void details.result?.then(wasUnpaid, ({ code }: ChainError) => code === 'Expired').then((isLost) => {
      if (!isLost) return;
      this.#owe(id, { report });
      this.#later();
    });
  }

  async #adopt(): Promise<void> {
    const entries = await this.sources.store?.read((id) => this.#busy.has(id) || this.#owed.has(id));
    for (const [id, entry] of entries ?? []) this.#owed.set(id, entry as Entry);
  }

  async #look(id: string, entry: { deeds: Deed[] }): Promise<void> {
    const done: Deed[] = [];
    const mayLand = performance.now() < (this.#landsUntil.get(id) ?? 0);
    const isOurs = (deed: Deed) => (this.#latest.get(sameness(deed)) ?? id) === id;
    for (const deed of entry.deeds) if (isOurs(deed) && (this.#seenDone.has(id) || (await this.#isLeft(deed))) && isOurs(deed)) done.push(deed);
    // The next deed has had it told meanwhile.
    if (this.#owed.get(id) !== entry) return;
    this.#seenDone.delete(id);
    if (done.length > 0) this.#owe(id, { report: reportOf(done, true) });
    else if (mayLand) this.#later();
    else this.#strike(id);
  }

  /** The copy of the cluster may be behind. */
  async #isLeft({ trace }: Deed): Promise<boolean> {
    return isLeft(trace, await objectNamed(this.sources.api, RESOURCES[trace.kind], trace));
  }

  /** Until validators refuse the operator, as they would for all the rest. */
  #tellOwed(): Promise<void> {
    const { client, logger } = this.sources;
    const told = new Map<string, Promise<Set<string>>>();
    let isRefused = false;
    return this.#each(async (id, entry) => {
      if (!('report' in entry) || isRefused) return;
      const { object, actions } = entry.report;
      const of = JSON.stringify(object);
      if (!told.has(of)) told.set(of, operationsOn(client, object));
      if ((await told.get(of)!).has(id)) return this.#strike(id);
      try {
        const { transactionId } = await this.#tell(id, asLate(entry.report));
        logger.info(`reported afterwards: ${actions.join('; ')}`, { receiptId: transactionId });
      } catch (error) {
        isRefused ||= error instanceof ChainError && error.code === 'Refused' && !isSettled(error);
        throw error;
      }
    });
  }

  async #each(work: (id: string, entry: Entry) => Promise<void> | undefined): Promise<void> {
    const gate = new Gate(AT_ONCE);
    const results = await Promise.allSettled([...this.#owed].map(([id, entry]) => gate.through(async () => (this.#stopped && !this.#unstored.has(id) ? undefined : work(id, entry)))));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure) this.#failed(failure.reason);
  }

  #owe(id: string, entry: Entry): void {
    this.#owed.set(id, entry);
    if ('report' in entry) this.#unstored.add(id);
    void this.#put(id, entry).then((isStored) => isStored && 'report' in entry && this.#unstored.delete(id));
  }

  async #put(id: string, entry: Entry): Promise<boolean> {
    return (await this.sources.store?.put(id, entry)) ?? false;
  }

  #strike(id: string): void {
    this.#busy.delete(id);
    this.#owed.delete(id);
    this.#unstored.delete(id);
    this.#seenDone.delete(id);
    this.#landsUntil.delete(id);
    this.sources.store?.remove(id);
  }

  #failed(error: unknown): void {
    const { code, message } = describeError(error);
    this.sources.logger.warn(`receipts that are owed: ${message}`, { code, owed: this.#owed.size });
    if (!isDeclinedForGood(error)) this.#later();
  }

  #later(): void {
    if (this.#stopped && this.#unstored.size === 0) return;
    // Not while a round is still under way, which takes long without validators.
    const again = () => void this.#rounds.through(() => Promise.resolve((this.#again = undefined))).then(() => this.resume());
    this.#again ??= setTimeout(again, AGAIN_MS).unref();
  }
}
