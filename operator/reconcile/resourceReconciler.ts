// One pass over a custom resource: gather → decide → apply → report → status. A quiet pass says why and leaves no receipt (docs/adr/0004).
import { boundedCache } from '../../api/boundedCache.js';
import { setConditions, stalled, STALLED, type ConditionInput } from '../../api/conditions.js';
import type { Condition, ReceiptReference, Resource } from '../../api/index.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import type { Journal, Page } from '../journal/journal.js';
import { ledgerGeneration } from '../ledger/ledgerGeneration.js';
import type { RefusalMemory, Refused } from '../ledger/refusalMemory.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { EventInput, EventRecorder } from '../runtime/eventRecorder.js';
import type { DescribedError } from '../../kube/describeError.js';
import type { Informer } from '../../kube/informer.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import { StatusWriter } from '../runtime/statusWriter.js';
import { carryOut, type ChildVersion, type Hands } from './carryOut.js';
import { childDeed } from './childDeed.js';
import type { Outcome, Plan } from './plan.js';
import { REFUSAL_STANDS_MS } from './registration.js';

export interface CommonStatus {
  observedGeneration?: number;
  latestReceipt?: ReceiptReference;
  conditions?: Condition[];
}
/** What a kind decides of its status; times, observedGeneration and latestReceipt are added. */
export type StatusPart<R extends Resource> = Omit<NonNullable<R['status']>, keyof CommonStatus> & { conditions: ConditionInput[] };

export interface Urgent {
  light?: string;
  conditions: ConditionInput[];
}
const NOTHING_URGENT: Urgent = { conditions: [] };

/** What is particular to one kind. `plan` and `status` are pure. */
export interface ResourceKind<R extends Resource, Seen> {
  kind: R['kind'];
  /** Reads everything a decision needs; of a ledger state at least `minHeight` high. */
  gather(object: R, refused: (policyHeight: number) => Refused | undefined, minHeight?: number): Promise<Seen & { policyHeight: number }>;
  plan(seen: Seen): Plan;
  status(seen: Seen, present: NonNullable<R['status']>): StatusPart<R>;
  /** What its status says besides when a pass failed. */
  failure?(present: Partial<NonNullable<R['status']>>, message: string, object: R): Partial<NonNullable<R['status']>>;
  /** What its status says also when the steps of a pass fail, which whoever edits its children can bring about. */
  urgent?(seen: Seen): Urgent;
  /** A receipt of what happened to it on the chain, which may be newer than that of the last pass. */
  latestReceipt?(seen: Seen): ReceiptReference | undefined;
  /** Keeps what was learnt from applying children. */
  applied?(object: R, outcome: Outcome): void;
}

interface Memory {
  /** Last generation that has a receipt. */
  reported: number;
  receipt: ReceiptReference | undefined;
  failure: string | undefined;
  /** Generation that the last pass was about. */
  tried?: number;
  /** Of the last pass, while that has not written its status. */
  urgent?: Urgent | undefined;
  lastApplied?: ChildVersion;
}

interface Pass {
  policyHeight: number;
  /** Its generation has no receipt yet. */
  isNew: boolean;
  page: Page;
}

const CHAIN_IS_AWAY = ['Unreachable', 'Timeout', 'Expired', 'Unverified', 'NotStarted', 'Stopped', 'NoKey'];
/** The API server does not take what the spec says. */
const FAULTS_OF_SPEC = ['Invalid', 'InvalidField', 'UnknownField'];
const CONFLICTS_SHOWN_FROM = 3;
const REASON_BYTES = 1_024;
const ACTION_BYTES = 512;
/** The ledger takes no more in a report; a Proposal can have 100 votes. */
const MOST_ACTIONS = 64;

/** Kubernetes quotes whole templates in its refusals, and takes no status with so much. The cure is at the end. */
const shortened = (message: string): string => (message.length <= 1_000 ? message : cutText(message, 700) + cutText(message.slice(-250), 1_000));

const isReadyAt = (generation: number | undefined, { observedGeneration, conditions = [] }: CommonStatus): boolean =>
  observedGeneration === generation && conditions.some(({ type, status }) => type === 'Ready' && status === 'True');

/** A change of the policy set calls for a pass only over what was refused by then. */
const afterRefusal = ({ againMs = REFUSAL_STANDS_MS }: Plan, policiesChanged: boolean): PassResult => ({ againMs: policiesChanged ? 0 : againMs });

export class ResourceReconciler<R extends Resource, Seen> implements Reconciler {
  readonly #memory = boundedCache<Memory>(20_000);
  /** Uids of those whose release has a receipt: only the finalizer is left, or a copy that the watch has yet to take away. */
  readonly #released = boundedCache<true>(5_000);
  readonly #writer: StatusWriter;
  readonly #resource;

  constructor(
    private readonly kind: ResourceKind<R, Seen>,
    private readonly informer: Informer<R>,
    private readonly hands: Hands & { journal: Pick<Journal, 'during'> },
    private readonly refusals: RefusalMemory,
    private readonly events: EventRecorder,
  ) {
    this.#resource = RESOURCES[kind.kind];
    this.#writer = new StatusWriter(hands.api, this.#resource);
  }

  get name(): string {
    return this.kind.kind;
  }

  /** Changes that call for a pass: not those of our own status writes. */
  callsForPass(old: R, object: R): boolean {
    const a = old.metadata;
    const b = object.metadata;
    return (
      a.generation !== b.generation ||
      ledgerGeneration(a) !== ledgerGeneration(b) ||
      a.deletionTimestamp !== b.deletionTimestamp ||
      a.finalizers?.join() !== b.finalizers?.join() ||
      this.#writer.isForeign(object)
    );
  }

  async reconcile(key: string): Promise<PassResult> {
    const object = this.informer.get(key);
    if (!object) {
      this.refusals.forget(key);
      return { quiet: 'the object is gone' };
    }
    const generation = object.metadata.generation ?? 0;
    // A restored etcd brings it back with its uid.
    if (object.metadata.deletionTimestamp === undefined) this.#released.delete(object.metadata.uid ?? '');
    const memory = this.#memoryOf(object);
    memory.tried = generation;
    memory.urgent = undefined;
    const refused = (policyHeight: number) => this.refusals.standing(key, object.metadata, policyHeight);
    const seen = await this.kind.gather(object, refused);
    const plan = this.kind.plan(seen);
    const again = plan.againMs === undefined ? {} : { againMs: plan.againMs };
    const isNew = object.status?.observedGeneration !== generation && memory.reported !== generation;
    if (plan.steps.length === 0 && !isNew) {
      await this.#writeStatus(object, seen);
      return { quiet: plan.why, ...again };
    }

    const { policyHeight } = seen;
    memory.urgent = this.kind.urgent?.(seen);
    const { outcome, receipt } = await this.hands.journal.during((page) => this.#act(key, object, plan, { policyHeight, isNew, page }));
    memory.urgent = undefined;
    if (outcome.released) return { ...this.#forget(key, object), ...again };
    const after = await this.kind.gather(object, refused, outcome.results.at(-1)?.height);
    await this.#writeStatus(object, after);
    if (!receipt) return { quiet: 'everything was as wanted', ...again };
    await this.#tell(object, outcome);
    return { receiptId: receipt.id, ...(outcome.refused ? afterRefusal(plan, after.policyHeight !== policyHeight) : again) };
  }

  async #act(key: string, object: R, plan: Plan, { policyHeight, isNew, page }: Pass): Promise<{ outcome: Outcome; receipt?: ReceiptReference }> {
    const { uid = '' } = object.metadata;
    // Its removal would have another receipt at each try, and that of an exception would take another's with it.
    const isReleased = this.#released.get(uid) === true;
    const steps = isReleased ? plan.steps.filter((step) => step.do !== 'transaction') : plan.steps;
    const outcome = await carryOut(
      { ...this.hands, lastApplied: this.#memoryOf(object).lastApplied, beforeChild: (step) => page.write(childDeed(object, step)) },
      this.#resource,
      object,
      steps,
      async ({ actions }) => {
        if (!isReleased) await this.#report(object, 'applied', 'released', { actions, page });
        this.#released.set(uid, true);
      },
    );
    for (const { metadata } of outcome.applied) this.#memoryOf(object).lastApplied = { uid: metadata.uid, generation: metadata.generation };
    this.kind.applied?.(object, outcome);
    if (outcome.released) return { outcome };
    this.#remember(key, object, policyHeight, outcome);
    const { refused, actions } = outcome;
    if (!isNew && !refused && actions.length === 0) return { outcome };
    const settled = plan.steps.length === 0 ? plan.why : 'the ledger and the cluster are as the spec says';
    const reason = refused ? `${refused.code}: ${refused.reason}` : settled;
    return { outcome, receipt: await this.#report(object, refused ? 'failed' : 'applied', reason, { actions, page }) };
  }

  #remember(key: string, { metadata }: R, policyHeight: number, { refused, results }: Outcome): void {
    if (refused) this.refusals.remember(key, { uid: metadata.uid, generation: ledgerGeneration(metadata), policyHeight, code: refused.code, reason: refused.reason });
    else if (results.length > 0) this.refusals.forget(key);
  }

  async showFailure(key: string, { code, message: whole, discreet }: DescribedError, failures: number): Promise<void> {
    const message = shortened(whole);
    const object = this.informer.get(key);
    if (!object || (code === 'Conflict' && failures < CONFLICTS_SHOWN_FROM)) return;
    const { generation } = object.metadata;
    const memory = this.#memoryOf(object);
    // It was changed meanwhile, perhaps for the better.
    if ((memory.tried ?? generation) !== generation) return;
    const failed: ConditionInput = { type: 'Synced', status: 'False', reason: code, message };
    const present = this.#present(object);
    const stalls = FAULTS_OF_SPEC.includes(code) && !isReadyAt(generation, present);
    const { conditions: urgent, ...fields } = memory.urgent ?? NOTHING_URGENT;
    await this.#writer.write(object, {
      ...present,
      ...fields,
      // Whoever waits reads no condition of a generation that is not observed.
      ...(stalls ? { observedGeneration: generation } : {}),
      ...this.kind.failure?.(present as Partial<NonNullable<R['status']>>, message, object),
      conditions: setConditions(present.conditions ?? [], [failed, ...(stalls ? stalled({ reason: code, message }) : []), ...urgent], generation, new Date().toISOString()),
    });
    await this.events.record(object, { type: 'Warning', reason: code, note: message, action: 'Reconcile' });
    const failure = `${generation}/${code}`;
    if (memory.failure === failure || CHAIN_IS_AWAY.includes(code)) return;
    await this.#report(object, 'failed', `${code}: ${discreet ?? message}`, { actions: [] });
    memory.failure = failure;
  }

  #memoryOf({ metadata: { uid = '' } }: R): Memory {
    let memory = this.#memory.get(uid);
    if (!memory) this.#memory.set(uid, (memory = { reported: -1, receipt: undefined, failure: undefined }));
    return memory;
  }

  #forget(key: string, { metadata: { uid = '', finalizers = [] } }: R): PassResult {
    const receiptId = this.#memory.get(uid)?.receipt?.id;
    // One that others hold has another pass, for its status.
    if (finalizers.length <= 1) this.#memory.delete(uid);
    this.#writer.forget(uid);
    this.refusals.forget(key);
    return receiptId === undefined ? {} : { receiptId };
  }

  async #report({ kind, metadata, status }: R, outcome: 'applied' | 'failed', reason: string, { actions, page }: { actions: string[]; page?: Page }): Promise<ReceiptReference> {
    const { namespace = '', name, uid = '', generation = 0 } = metadata;
    const report = {
      object: { kind, namespace, name, uid },
      generation,
      outcome,
      reason: cutText(reason, REASON_BYTES),
      actions: actions.slice(0, MOST_ACTIONS).map((action) => cutText(action, ACTION_BYTES)),
    };
    const result = await (page ? page.tell(report) : this.hands.chain.send('reconcile.report', report));
    const memory = this.#memoryOf({ kind, metadata, status } as R);
    memory.receipt = { id: result.transactionId, height: result.height };
    memory.reported = generation;
    return memory.receipt;
  }

  /** As last written; the local copy may be older than that. */
  #present(object: R): CommonStatus {
    return this.#writer.lastWritten(object) ?? object.status ?? {};
  }

  async #writeStatus(object: R, seen: Seen): Promise<void> {
    const present = this.#present(object);
    const generation = object.metadata.generation;
    const { conditions: wanted, ...fields } = this.kind.status(seen, present as NonNullable<R['status']>);
    const inputs: ConditionInput[] = [
      ...wanted,
      { type: 'Synced', status: 'True', reason: 'Reconciled', message: 'the last pass did what it had to' },
    ];
    const kept = (present.conditions ?? []).filter(({ type }) => type !== STALLED || wanted.some((one) => one.type === type));
    const conditions = setConditions(kept, inputs, generation, new Date().toISOString());
    const own = this.#memoryOf(object).receipt ?? present.latestReceipt;
    const other = this.kind.latestReceipt?.(seen);
    const latestReceipt = other && other.height >= (own?.height ?? 0) ? other : own;
    await this.#writer.write(object, { ...fields, conditions, observedGeneration: generation, latestReceipt });
  }

  async #tell(object: R, { refused, results }: Outcome): Promise<void> {
    const changed = results.filter(({ outcome, code }) => outcome === 'applied' && code !== 'Unchanged');
    const events = [
      ...changed.map(({ code, reason, transactionId, height }): EventInput => ({
        type: 'Normal',
        reason: code,
        note: `${reason} (receipt ${transactionId}, height ${height})`,
        action: 'Reconcile',
      })),
      ...(refused
        ? [
            {
              type: 'Warning' as const,
              reason: refused.code,
              note: 'height' in refused ? `${refused.reason} (receipt ${refused.transactionId}, height ${refused.height})` : refused.reason,
              action: 'Reconcile',
            },
          ]
        : []),
    ];
    for (const event of events) await this.events.record(object, event);
  }
}
