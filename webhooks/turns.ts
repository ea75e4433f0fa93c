// Who is decided about first when more come at once than two cores can answer: what was let in is bound before more is let in, or pods that wait to be bound pile up.
import type { FinalisedBlock } from '../chain/types.js';
import { predicateIn } from '../receipts/predicateIn.js';
import type { AdmissionRequest } from './admission/review.js';
import type { Answered } from './answer.js';

/** As many as the operator binds at a time (operator/scheduler): while it does, nothing new is begun. */
const AT_ONCE = 24;
/** Let in and not bound: enough for blocks with many placements, and bound within some two seconds. */
const UNBOUND_AT_MOST = 64;
/** Then it is its turn whatever else goes on: the API server waits for so long, and no answer says less than a refusal. A pod that others have overtaken is not waited for any longer either. */
const PATIENCE_MS = 3_000;
/** Of those that are not bound, as while the operator is away. */
const REMEMBERED = 10_000;

type Request = Pick<AdmissionRequest, 'operation' | 'resource' | 'subResource' | 'namespace' | 'object' | 'dryRun'>;

/** Brings a new pod, which can wait; all else is about something that is there. */
export const bringsPod = ({ operation, resource, subResource }: Pick<Request, 'operation' | 'resource' | 'subResource'>): boolean =>
  operation === 'CREATE' && resource.group === '' && resource.resource === 'pods' && subResource === '';

/** Nobody binds it before its gates are lifted, which may be never: were it waited for, whoever makes many of them would hold up everybody's pods. */
const isGated = ({ object }: Request): boolean => ((object?.spec?.['schedulingGates'] as unknown[] | undefined)?.length ?? 0) > 0;

/** Of the pod: a Binding has that of the pod which it binds. */
const uidOf = ({ object }: Request): string => object?.metadata?.uid ?? '';

/** What brings a pod waits, in the order in which it came, until there is room; nothing else waits. */
export class Turns {
  readonly #waiting: (() => void)[] = [];
  #inside = 0;
  /** Uids of pods that were let in here, in that order, and when; ms. */
  readonly #unbound = new Map<string, number>();
  /** Runs from the last binding on while any pod waits for one. */
  #standstill: NodeJS.Timeout | undefined;
  /** Whether what is let in gets bound at present; while nobody binds, as when the operator is away, nobody is waited for. */
  #isBound = true;

  /** `holdsNobodyUp`: of a namespace. There the API server waits no longer than others would here, and then lets pass without a receipt; and another scheduler binds. */
  constructor(
    private readonly holdsNobodyUp: (namespace: string) => boolean,
    private readonly room = { atOnce: AT_ONCE, unbound: UNBOUND_AT_MOST, patienceMs: PATIENCE_MS },
  ) {}

  /** Resolves or rejects as `work` does. */
  async through<T extends Pick<Answered, 'decision'>>(request: Request, work: () => Promise<T>): Promise<T> {
    const isPod = bringsPod(request) && !this.holdsNobodyUp(request.namespace);
    if (isPod && (this.#waiting.length > 0 || !this.#hasRoom())) await this.#turn();
    else this.#inside += 1;
    try {
      const answered = await work();
      // Whom nothing enforces, another scheduler binds.
      if (isPod && answered.decision === 'allowed' && !request.dryRun && !isGated(request)) this.#letIn(uidOf(request));
      return answered;
    } finally {
      if (request.subResource === 'binding') this.#bound(uidOf(request));
      this.#inside -= 1;
      this.#next();
    }
  }

  /** To be called with every block: any replica may have been asked about a binding, and a pod that finds no node is not waited for. */
  note({ statements }: Pick<FinalisedBlock, 'statements'>): void {
    if (this.#unbound.size === 0) return;
    for (const statement of statements) {
      if (!statement.includes('"kind":"Binding"') && !statement.includes('"operationType":"placement.request"')) continue;
      const { object, code } = predicateIn(statement);
      if (code !== 'Placed') this.#bound(object?.uid ?? '');
    }
    this.#next();
  }

  #hasRoom(): boolean {
    return this.#inside < this.room.atOnce && (!this.#isBound || this.#unbound.size < this.room.unbound);
  }

  #next(): void {
    if (this.#hasRoom()) this.#waiting[0]?.();
  }

  #letIn(uid: string): void {
    this.#unbound.set(uid, performance.now());
    if (this.#unbound.size > REMEMBERED) this.#unbound.delete(this.#unbound.keys().next().value!);
    this.#awaitBinding();
  }

  /** Or found to have no node: somebody sees to the pods. Those that came before it and are late wait for something else, as for a volume; age alone says that binding is slow. */
  #bound(uid: string): void {
    const letIn = this.#unbound.get(uid) ?? -Infinity;
    const late = performance.now() - this.room.patienceMs;
    for (const [other, at] of this.#unbound) {
      if (at >= letIn || at > late) break;
      this.#unbound.delete(other);
    }
    this.#unbound.delete(uid);
    this.#isBound = true;
    clearTimeout(this.#standstill);
    this.#standstill = undefined;
    this.#awaitBinding();
  }

  #awaitBinding(): void {
    if (this.#unbound.size === 0) return;
    const giveUp = (): void => {
      this.#isBound = false;
      this.#next();
    };
    this.#standstill ??= setTimeout(giveUp, this.room.patienceMs).unref();
  }

  /** Resolves inside. */
  #turn(): Promise<void> {
    return new Promise((resolve) => {
      const go = (): void => {
        clearTimeout(timer);
        this.#inside += 1;
        this.#waiting.splice(this.#waiting.indexOf(go), 1);
        resolve();
      };
      const timer = setTimeout(go, this.room.patienceMs);
      this.#waiting.push(go);
    });
  }
}
