// What the operator does to the cluster gets its receipt, whenever it dies: each deed is written down before it is done, and struck out when validators have its report (docs/adr/0028).
import { randomUUID } from 'node:crypto';
import { Gate } from '../../api/gate.js';
import { ChainError } from '../../chain/client/chainError.js';
import { PASSING } from '../../chain/client/submitter.js';
import type { ChainClient, FinalisedResult } from '../../chain/client/types.js';
import { describeError } from '../../kube/describeError.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import { RESOURCES, within, type KubeObject } from '../../kube/kubeObject.js';
import type { Statement } from '../../receipts/types.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import type { Logger } from '../runtime/logger.js';
import { asKept, isLeft, reportOf, type Deed, type Report, type Trace } from './deed.js';
import type { JournalStore } from './journalStore.js';

export interface JournalSources {
  api: Pick<KubeApi, 'get'>;
  client: Pick<ChainClient, 'receiptsFor'>;
  chain: Pick<ChainWriter, 'send'>;
  logger: Logger;
  /** Without one, what is owed ends with the process. */
  store?: Pick<JournalStore, 'put' | 'remove' | 'read' | 'flush'> | undefined;
}

export interface Doable extends Deed {
  /** Resolves with false when there was nothing to do after all. */
  do(): Promise<boolean>;
}

export interface Outcome<D> {
  done: D[];
  /** Why others failed. */
  faults: Map<D, unknown>;
  /** Of what is done, if anything is. Rejects with ChainError; where validators have not taken the report, it is sent until they do. */
  receipt: Promise<FinalisedResult> | undefined;
}

/** Deeds that may have been done, or the report of those that were. Its key is the operation id of the receipt. */
type Entry = { deeds: Deed[] } | { report: Report };

const AGAIN_MS = 10_000;
const AT_ONCE = 16;
/** Of an object's receipts, the latest: among them is the one that a former leader had no time to strike out. */
const LOOKED_BACK = 32;

/** Any other answer, or none, leaves open whether the API server did it. */
const isDeclined = (error: unknown): boolean => error instanceof KubeError && error.status >= 400 && error.status < 500;
/** After a timeout it will come into a block, and what is refused for good is refused again. */
const isSettled = (error: unknown): boolean => error instanceof ChainError && (error.code === 'Timeout' || (error.code === 'Refused' && !PASSING.has(error.details.refusal?.code ?? '')));
const sameness = ({ object, action }: Deed): string => JSON.stringify([object, action]);

export class Journal {
  /** Keys of the entries that a pass is busy with. */
  readonly #busy = new Set<string>();
  /** The others. */
  readonly #owed = new Map<string, Entry>();
  /** Keys of those with one deed that got no clear answer: the pass is tried again, and its deed takes that one's place. */
  readonly #unsure = new Map<string, string>();
  readonly #rounds = new Gate(1);
  #again: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(private readonly sources: JournalSources) {}

  /** In their order, each whatever became of the others. Never rejects. */
  async carryOut<D extends Doable>(deeds: readonly D[]): Promise<Outcome<D>> {
    const outcome: Outcome<D> = { done: [], faults: new Map(), receipt: undefined };
    if (deeds.length === 0) return outcome;
    const id = randomUUID();
    this.#busy.add(id);
    await this.sources.store?.put(id, { deeds: deeds.map(asKept) } satisfies Entry);
    for (const deed of deeds) await this.#try(deed, outcome);
    if (outcome.done.length === 0) this.#strike(id);
    else outcome.receipt = this.#tell(id, reportOf(outcome.done));
    // The caller may fail before it waits for that.
    outcome.receipt?.catch(() => undefined);
    return outcome;
  }

  /**
   * Takes over what other leaders have left. Resolves when the cluster was looked at for it, which has to be before passes change it; reports follow.
   * Never rejects: what fails is tried again.
   */
  async resume(): Promise<void> {
    const looking = this.#rounds.through(async () => {
      await this.#adopt().catch((error: unknown) => this.#failed(error));
      await this.#each((id, entry) => ('deeds' in entry ? this.#look(id, entry.deeds) : undefined));
    });
    void this.#rounds.through(() => this.#each((id, entry) => ('report' in entry ? this.#tellOnce(id, entry.report) : undefined)));
    await looking;
  }

  /** What is owed is the next leader's. */
  async stop(): Promise<void> {
    this.#stopped = true;
    clearTimeout(this.#again);
    await this.sources.store?.flush();
  }

  async #try<D extends Doable>(deed: D, { done, faults }: Outcome<D>): Promise<void> {
    try {
      if (!(await deed.do())) return;
      this.#supersede(deed);
      done.push(deed);
    } catch (error) {
      faults.set(deed, error);
      if (isDeclined(error)) return;
      this.#supersede(deed);
      const id = randomUUID();
      this.#unsure.set(sameness(deed), id);
      this.#owe(id, { deeds: [asKept(deed)] });
      this.#later();
    }
  }

  #supersede(deed: Deed): void {
    const id = this.#unsure.get(sameness(deed));
    if (id !== undefined) this.#strike(id);
    this.#unsure.delete(sameness(deed));
  }

  async #tell(id: string, report: Report): Promise<FinalisedResult> {
    try {
      const result = await this.sources.chain.send('reconcile.report', report, { operationId: id });
      this.#strike(id);
      return result;
    } catch (error) {
      if (isSettled(error)) this.#strike(id);
      else {
        if (this.#busy.delete(id)) this.#owe(id, { report });
        this.#later();
      }
      throw error;
    }
  }

  async #adopt(): Promise<void> {
    for (const [id, entry] of (await this.sources.store?.read()) ?? []) if (!this.#busy.has(id) && !this.#owed.has(id)) this.#owed.set(id, entry as Entry);
  }

  async #look(id: string, deeds: readonly Deed[]): Promise<void> {
    const done: Deed[] = [];
    for (const deed of deeds) if (isLeft(deed.trace, await this.#live(deed.trace))) done.push(deed);
    // Superseded meanwhile.
    if (!this.#owed.has(id)) return;
    for (const deed of deeds) if (this.#unsure.get(sameness(deed)) === id) this.#unsure.delete(sameness(deed));
    if (done.length === 0) this.#strike(id);
    else this.#owe(id, { report: reportOf(done, true) });
  }

  /** By a list, which the operator may ask for of all that it changes; its copy of the cluster may be behind. */
  async #live({ kind, namespace = '', name }: Trace): Promise<KubeObject | undefined> {
    const { items } = await this.sources.api.get<{ items: KubeObject[] }>(within(namespace, RESOURCES[kind]).collection, { fieldSelector: `metadata.name=${name}` });
    return items[0];
  }

  async #tellOnce(id: string, report: Report): Promise<void> {
    const receipts = await this.sources.client.receiptsFor(report.object, LOOKED_BACK);
    const isTold = receipts.some(({ envelope }) => (JSON.parse(Buffer.from(envelope.payload, 'base64').toString('utf8')) as Statement).predicate.operationId === id);
    if (isTold) return this.#strike(id);
    const { transactionId } = await this.#tell(id, report);
    this.sources.logger.info(`reported afterwards: ${report.actions.join('; ')}`, { receiptId: transactionId });
  }

  async #each(work: (id: string, entry: Entry) => Promise<void> | undefined): Promise<void> {
    const gate = new Gate(AT_ONCE);
    const results = await Promise.allSettled([...this.#owed].map(([id, entry]) => gate.through(async () => (this.#stopped ? undefined : work(id, entry)))));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure) this.#failed(failure.reason);
  }

  #owe(id: string, entry: Entry): void {
    this.#owed.set(id, entry);
    void this.sources.store?.put(id, entry);
  }

  #strike(id: string): void {
    this.#busy.delete(id);
    this.#owed.delete(id);
    this.sources.store?.remove(id);
  }

  #failed(error: unknown): void {
    const { code, message } = describeError(error);
    this.sources.logger.warn(`receipts that are owed: ${message}`, { code, owed: this.#owed.size });
    if (!isDeclined(error)) this.#later();
  }

  #later(): void {
    if (this.#stopped) return;
    // Not while a round is still under way, which takes long without validators.
    const again = () => void this.#rounds.through(() => Promise.resolve((this.#again = undefined))).then(() => this.resume());
    this.#again ??= setTimeout(again, AGAIN_MS).unref();
  }
}
