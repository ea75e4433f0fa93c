// Fetches final blocks from other validators when this one is behind, one request at a time, another validator when one does not deliver.
import { reasonOf } from '../../../api/reasonOf.js';
import { whenLate } from '../../inflow.js';
import { NodeError } from '../nodeError.js';
import type { SyncBlock } from '../peerMessages.js';
import { OthersHeights } from './othersHeights.js';

const BLOCKS_PER_REQUEST = 64;
/** How long an answer is waited for before another validator is asked: the chain may stand still until this one votes again. Large ones take longer: see `#patienceMs`. */
const ANSWER_MS = { least: 500, most: 5_000 };
/** A link that is lost after so long without an answer was no help: one that comes and goes would be waited for again and again. */
const LATE_MS = 1_000;
/** A validator that is one block behind usually commits it itself in a moment. */
const PATIENCE_MS = 400;
const EXCLUDED_MS = 60_000;
/** Blocks; the core keeps nothing of a height that is so far ahead. */
const FAR = 8;

export interface SyncHooks {
  height(): number;
  /** f: how many peers may lie. */
  faulty(): number;
  /** A snapshot has the line: nothing more is asked for until a peer is heard of after that. */
  isPaused(): boolean;
  /** Asks the peer for blocks; false when there is no link. */
  request(peer: number, from: number, limit: number): boolean;
  /** Bytes that have come of the message that the peer is sending. */
  arrived(peer: number): number;
  /** Verifies, executes and commits; false when the block was committed meanwhile. Throws when it is not what a final block must be, and any NodeError but 'BadBlock' when it is this validator that cannot go on. */
  apply(block: SyncBlock): Promise<boolean>;
  /** Catching up began or ended. */
  changed(syncing: boolean): void;
  refused(peer: number, reason: string): void;
}

interface Peer {
  height: number;
  /** It said so itself; otherwise votes only suggest it. */
  claimed: boolean;
  excludedUntil: number;
  /** Excluded for no more than that. */
  wasSilent: boolean;
  /** It was slower than others may be: until then it is asked where nobody else can be. */
  lateUntil: number;
  /** Counts up with each request. */
  asked: number;
  /** An answer may still come. */
  owes: boolean;
}

export class BlockSync {
  readonly others = new OthersHeights();
  readonly #peers = new Map<number, Peer>();
  #requests = 0;
  #asked: { peer: number; from: number; at: number; callOff: () => void } | undefined;
  #applying = false;
  #waiting: NodeJS.Timeout | undefined;
  /** Three times what the last answer took; twice as long after each that did not come. */
  #patienceMs = ANSWER_MS.least;
  /** Blocks that are asked for. A link that is lost takes the whole answer with it: then fewer, until answers come. */
  #limit = BLOCKS_PER_REQUEST;
  #syncing = false;
  #stopped = false;

  constructor(private readonly hooks: SyncHooks) {}

  get syncing(): boolean {
    return this.#syncing;
  }
  /** What the others propose and announce now would take the line from the blocks, which bring it too. */
  get isFarBehind(): boolean {
    return this.#syncing && this.areAhead(FAR);
  }
  /** By more than so many blocks, an honest one among them. */
  areAhead(by = 0): boolean {
    return [...this.#peers.values()].filter(({ height, claimed }) => claimed && height > this.hooks.height() + by).length > this.hooks.faulty();
  }
  /** Highest block that a peer said it has; undefined when it said nothing in this run. */
  heightOf(peer: number): number | undefined {
    return this.#peers.get(peer)?.height;
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#waiting);
    this.#asked?.callOff();
  }

  /** A peer says that it has this block. */
  said(peer: number, height: number): void {
    this.others.said(peer, height);
    this.#note(peer, height, true);
  }
  /** The highest block that so many peers say they have, or all where fewer said anything yet. */
  heightSaidBy(peers: number): number {
    const claimed = [...this.#peers.values()].flatMap(({ height, claimed: said }) => (said ? [height] : []));
    return claimed.toSorted((a, b) => b - a).slice(0, peers).at(-1) ?? 0;
  }

  /** The same, and is asked for it when it is missing here. */
  learned(peer: number, height: number): void {
    this.said(peer, height);
    this.#consider(false);
  }

  /** Votes suggest that a peer has this block, or will in a moment, while it is missing here. */
  hinted(peer: number, height: number): void {
    this.#note(peer, height, false);
    this.#consider(true);
  }

  /** Votes have just decided this block, which never came here: a peer that gave one will have it in a moment, and is asked for it then. */
  awaited(peer: number, height: number): void {
    this.#note(peer, height, false);
    this.#consider(false);
  }

  #note(peer: number, height: number, claimed: boolean): void {
    const known = this.#peers.get(peer);
    if (!known) this.#peers.set(peer, { height, claimed, excludedUntil: 0, wasSilent: false, lateUntil: 0, asked: 0, owes: false });
    else if (height > known.height) Object.assign(known, { height, claimed });
    else if (height === known.height) known.claimed ||= claimed;
  }

  disconnected(peer: number): void {
    const known = this.#peers.get(peer);
    if (known) known.owes = false;
    if (this.#asked?.peer !== peer) return;
    this.#limit = Math.ceil(this.#limit / 4);
    this.#giveUp('the link was lost', performance.now() - this.#asked.at > LATE_MS);
  }

  /** Rejects with NodeError when this validator cannot go on, whoever sent the blocks. */
  async received(peer: number, blocks: SyncBlock[]): Promise<void> {
    if (this.#applying) return;
    if (this.#asked?.peer !== peer) return this.#receivedLate(peer, blocks);
    const { from, at } = this.#asked;
    const first = blocks[0]?.header.height ?? from;
    // It was asked before, and took longer than was waited for: the answer to this question comes after it.
    if (first < from) return;
    this.#stopWaiting();
    if (performance.now() - at > this.#patienceMs) this.#peers.get(peer)!.lateUntil = performance.now() + EXCLUDED_MS;
    Object.assign(this.#peers.get(peer)!, { owes: false, excludedUntil: 0 });
    this.#patienceMs = Math.min(ANSWER_MS.most, Math.max(ANSWER_MS.least, 3 * (performance.now() - at)));
    this.#limit = Math.min(BLOCKS_PER_REQUEST, 2 * this.#limit);
    if (blocks.length === 0) return this.#hasNone(peer);
    if (first > from) return this.#exclude(peer, `it sent block ${first} when it was asked for block ${from}`);
    await this.#apply(peer, blocks);
  }

  /** Over a slow link each answer may take longer than is waited for: it is of use as long as its blocks are missing here. */
  async #receivedLate(peer: number, blocks: SyncBlock[]): Promise<void> {
    const known = this.#peers.get(peer);
    if (!known?.owes || blocks[0]?.header.height !== this.hooks.height() + 1) return;
    Object.assign(known, { owes: false, excludedUntil: 0 });
    this.#stopWaiting();
    this.#patienceMs = ANSWER_MS.most;
    await this.#apply(peer, blocks);
  }

  #stopWaiting(): void {
    this.#asked?.callOff();
    this.#asked = undefined;
  }

  async #apply(peer: number, blocks: SyncBlock[]): Promise<void> {
    this.#applying = true;
    let wasBehind = false;
    try {
      for (const block of blocks) {
        if (this.#stopped) return;
        if (block.header.height <= this.hooks.height()) continue;
        // Not before: one that claims a height and has no block that is missing here would have every validator say that it is not ready.
        this.#set(true);
        wasBehind = (await this.hooks.apply(block)) || wasBehind;
      }
      if (!wasBehind) this.#set(false);
    } catch (error) {
      if (error instanceof NodeError && error.code !== 'BadBlock') throw error;
      this.#exclude(peer, reasonOf(error));
    } finally {
      this.#applying = false;
    }
    this.#consider(true);
  }

  /** Each in turn, at first who has most: one that claims much and sends a block every few seconds would keep this validator behind for ever. */
  #best(): { peer: number; height: number } | undefined {
    const now = performance.now();
    const isLate = ({ lateUntil }: Peer) => Number(lateUntil > now);
    const [best] = this.#usable(now).toSorted(([, a], [, b]) => isLate(a) - isLate(b) || a.asked - b.asked || b.height - a.height);
    return best && { peer: best[0], height: best[1].height };
  }

  /** Where all were silent and an honest one has more, the fault is this validator's network: they are asked on. */
  #usable(now: number): [number, Peer][] {
    const ahead = [...this.#peers].filter(([, { height }]) => height > this.hooks.height());
    const usable = ahead.filter(([, { excludedUntil }]) => excludedUntil <= now);
    return usable.length > 0 || ahead.length <= this.hooks.faulty() ? usable : ahead.filter(([, { wasSilent }]) => wasSilent);
  }

  #consider(urgent: boolean): void {
    if (this.#stopped || this.#asked || this.#applying || this.hooks.isPaused()) return;
    const best = this.#best();
    if (!best) return this.#set(false);
    if (urgent || this.#syncing || best.height > this.hooks.height() + 1) return this.#ask(best.peer);
    this.#waiting ??= setTimeout(() => {
      this.#waiting = undefined;
      const still = this.#best();
      if (still && !this.#asked && !this.#applying) this.#ask(still.peer);
    }, PATIENCE_MS);
  }

  #ask(peer: number): void {
    const from = this.hooks.height() + 1;
    if (!this.hooks.request(peer, from, this.#limit)) {
      this.#peers.delete(peer);
      return this.#consider(true);
    }
    Object.assign(this.#peers.get(peer)!, { asked: ++this.#requests, owes: true });
    // Only then, or one that claims to be ahead would buy time with anything whenever this validator misses a block.
    const arrived = () => (this.areAhead(FAR) ? this.hooks.arrived(peer) : 0);
    this.#asked = { peer, from, at: performance.now(), callOff: whenLate(this.#patienceMs, arrived, () => this.#late(peer)) };
  }

  #late(peer: number): void {
    if (this.#patienceMs >= ANSWER_MS.most) return this.#giveUp('it did not answer in time', true);
    this.#patienceMs = Math.min(ANSWER_MS.most, 2 * this.#patienceMs);
    const known = this.#peers.get(peer);
    if (known) known.lateUntil = performance.now() + EXCLUDED_MS;
    this.#asked = undefined;
    this.#consider(true);
  }

  #giveUp(reason: string, exclude: boolean): void {
    const asked = this.#asked;
    if (!asked) return;
    this.#stopWaiting();
    if (exclude) this.#exclude(asked.peer, reason, true);
    else {
      this.#peers.delete(asked.peer);
      this.#consider(true);
    }
  }

  #hasNone(peer: number): void {
    const known = this.#peers.get(peer);
    if (known?.claimed) return this.#exclude(peer, 'it sent no block although it claimed to have more');
    if (known) known.height = this.hooks.height();
    this.#consider(false);
  }

  #exclude(peer: number, reason: string, wasSilent = false): void {
    const known = this.#peers.get(peer);
    if (known) Object.assign(known, { excludedUntil: performance.now() + EXCLUDED_MS, wasSilent });
    this.hooks.refused(peer, reason);
    this.#consider(true);
  }

  #set(syncing: boolean): void {
    if (this.#syncing === syncing) return;
    this.#syncing = syncing;
    this.hooks.changed(syncing);
  }
}

