// Transactions that wait for a block: deduplicated by id, limited in all and per sender, given out in turns, so that nobody's many keep others' few waiting.
import { VERDICT_WINDOW_MS } from '../types.js';
import { MEMPOOL_LIMITS, PERISHABLE_LIMITS, Room, type NoRoom } from './mempoolRoom.js';

export interface Waiting {
  id: string;
  raw: string;
  /** RFC 9162 leaf hash of `raw`, hex: how blocks on links name it. */
  leaf: string;
  sender: string;
  /** Its sender is an account such as anybody can open, any number of them: all these have one turn between them, and none of the room that is kept free. */
  isStranger?: boolean;
  /** Of the object, if it is a verdict: a webhook sends those of all tenants, who take turns within its own. */
  namespace?: string | undefined;
  /** It grows stale by waiting (chain/patience.ts). */
  isPerishable?: boolean;
  validUntil: number;
  /** Nobody waits for it to be in a block (chain/patience.ts). */
  patient: boolean;
  /** Patient, and it waits for whatever block comes next. */
  unhurried?: boolean;
  /** Uids of the pod that it lets in, and of the pod that it places and that must have been let in before (chain/patience.ts). */
  letsIn?: string | undefined;
  places?: string | undefined;
  /** When it came, by performance.now(). */
  since: number;
  bytes: number;
  /** In this validator's log, because a client gave it here; not only told by another validator. */
  own: boolean;
  /** Resolves when it is in the log, if it is own. */
  durable: Promise<void>;
}
export type AddOutcome = 'added' | 'known' | NoRoom;

/** What each sender may add to a block before it is the next one's turn. */
const TURN_BYTES = 4_096;
/** By turns alone, the verdicts of a namespace with many would wait until they are stale. */
const OVERDUE_MS = VERDICT_WINDOW_MS / 2;

/** What waits of one sender, the oldest first. */
interface Queue {
  waiting: Map<string, Waiting>;
  isStranger: boolean;
}

/** Deficit round robin, by bytes. */
function* turnsOf(all: readonly Iterator<Waiting, undefined>[]): Generator<Waiting, undefined> {
  let lanes = all.map((waiting) => ({ waiting, taken: 0 }));
  for (let turn = TURN_BYTES; lanes.length > 0; turn += TURN_BYTES) {
    for (const lane of lanes) {
      while (lane.taken < turn) {
        const { value: entry } = lane.waiting.next();
        lane.taken += entry?.bytes ?? Infinity;
        if (entry) yield entry;
      }
    }
    lanes = lanes.filter(({ taken }) => taken < Infinity);
  }
}

/** Of one sender: what is overdue, the oldest first, and then each namespace in turn. */
function* byNamespace({ waiting }: Queue, now: number): Generator<Waiting, undefined> {
  const lanes = new Map<string | undefined, Waiting[]>();
  for (const entry of waiting.values()) {
    const lane = lanes.get(entry.namespace);
    if (now - entry.since > OVERDUE_MS) yield entry;
    else if (lane) lane.push(entry);
    else lanes.set(entry.namespace, [entry]);
  }
  yield* turnsOf([...lanes.values()].map((lane) => lane.values()));
}

export class Mempool {
  readonly #waiting = new Map<string, Waiting>();
  readonly #byLeaf = new Map<string, Waiting>();
  readonly #queues = new Map<string, Queue>();
  readonly #letIn = new Set<string>();
  readonly #placing = new Set<Waiting>();
  readonly #room: Room;
  readonly #perishables: Room;
  #urgent = 0;

  constructor(limits = MEMPOOL_LIMITS, ofPerishables = PERISHABLE_LIMITS) {
    this.#room = new Room(limits);
    this.#perishables = new Room(ofPerishables);
  }

  get size(): number {
    return this.#waiting.size;
  }
  get bytes(): number {
    return this.#room.bytes;
  }

  /** How many wait for a block as soon as there can be one. */
  get urgent(): number {
    return this.#urgent;
  }

  get(id: string): Waiting | undefined {
    return this.#waiting.get(id);
  }

  byLeaf(leaf: string): Waiting | undefined {
    return this.#byLeaf.get(leaf);
  }

  countOf(sender: string): number {
    return this.#queues.get(sender)?.waiting.size ?? 0;
  }

  /** Whether one more from this sender would be taken; 'known' when it waits already. */
  room(entry: Pick<Waiting, 'id' | 'sender' | 'bytes' | 'isStranger' | 'isPerishable'>): Exclude<AddOutcome, 'added'> | undefined {
    if (this.#waiting.has(entry.id)) return 'known';
    return this.#room.obstacle(entry) ?? (entry.isPerishable ? this.#perishables.obstacle(entry) : undefined);
  }

  #count(entry: Waiting, change: 1 | -1): void {
    this.#room.count(entry, change);
    if (entry.isPerishable) this.#perishables.count(entry, change);
    if (!entry.patient) this.#urgent += change;
  }

  /** `isPromised`: it was acknowledged when there was room for it, which others may have taken first since. */
  add(entry: Waiting, isPromised = false): AddOutcome {
    const obstacle = this.room(entry);
    if (obstacle === 'known' || (obstacle && !isPromised)) return obstacle;
    this.#waiting.set(entry.id, entry);
    this.#byLeaf.set(entry.leaf, entry);
    const queue = this.#queues.get(entry.sender) ?? { waiting: new Map<string, Waiting>(), isStranger: entry.isStranger === true };
    this.#queues.set(entry.sender, queue);
    queue.waiting.set(entry.id, entry);
    this.#count(entry, 1);
    if (entry.letsIn !== undefined) this.#letIn.add(entry.letsIn);
    if (entry.places !== undefined) this.#placing.add(entry);
    return 'added';
  }

  remove(id: string): void {
    const entry = this.#waiting.get(id);
    if (!entry) return;
    this.#waiting.delete(id);
    this.#byLeaf.delete(entry.leaf);
    this.#count(entry, -1);
    if (entry.letsIn !== undefined) this.#letIn.delete(entry.letsIn);
    this.#placing.delete(entry);
    const queue = this.#queues.get(entry.sender)!;
    queue.waiting.delete(id);
    this.#queues.delete(entry.sender);
    // Last in turn, who had one now: what of the others did not fit this block comes first in the next.
    if (queue.waiting.size > 0) this.#queues.set(entry.sender, queue);
  }

  /** Drops those that can no longer be executed at `height`. */
  expire(height: number): Waiting[] {
    const expired = [...this.#waiting.values()].filter(({ validUntil }) => validUntil < height);
    for (const { id } of expired) this.remove(id);
    return expired;
  }

  /** As many as fit, of all senders in turn, and so of each one's namespaces, the oldest first; they stay until they are removed. One that does not fit the rest of the block ends the selection. */
  inTurns({ transactions, bytes }: { transactions: number; bytes: number }, now = performance.now()): Waiting[] {
    const chosen: Waiting[] = [];
    let left = bytes;
    const queues = [...this.#queues.values()];
    const strangers = queues.filter(({ isStranger }) => isStranger);
    const lanes = queues.filter((queue) => !queue.isStranger || queue === strangers[0]);
    for (const entry of turnsOf(lanes.map((queue) => (queue.isStranger ? turnsOf(strangers.map((one) => one.waiting.values())) : byNamespace(queue, now))))) {
      left -= entry.bytes;
      if (chosen.length === transactions || left < 0) break;
      chosen.push(entry);
    }
    return chosen;
  }

  /** Whether a pod's placement came at `since` or later and nothing that waits here lets the pod in; `isLetIn`: the chain has. */
  lacksVerdict(since: number, isLetIn: (podUid: string) => boolean): boolean {
    for (const { places, since: came } of this.#placing) if (came >= since && !this.#letIn.has(places!) && !isLetIn(places!)) return true;
    return false;
  }

  /** Oldest first. */
  all(): Iterable<Waiting> {
    return this.#waiting.values();
  }

  /** Those that clients gave to this validator itself. */
  own(): Waiting[] {
    return [...this.#waiting.values()].filter(({ own }) => own);
  }
}
