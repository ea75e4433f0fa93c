// Blocks on links: header and the leaf hashes of their transactions, which other validators mostly have; what one lacks it fetches from who sent the block.
import { fromHex, toHex } from '../../crypto/encoding.js';
import { blockHeaderShape } from '../../receipts/chainShapes.js';
import { leafHashOfText, merkleRoot } from '../../receipts/merkle/treeHash.js';
import { faultOf, object } from '../../receipts/shape.js';
import { readMessage } from '../consensus/messageShapes.js';
import type { SignedMessage } from '../consensus/types.js';
import type { Block, Genesis } from '../types.js';
import type { Mempool } from './mempool.js';
import { encodePeerMessage } from './peerMessages.js';

/** A transaction that its sender handed to everybody may be on its way here: that is waited for before it is asked for. */
const PATIENCE_MS = 3;
/** Blocks that were sent, whose transactions others may still ask for. */
const KEPT_BLOCKS = 4;
/** Of one answer; a message may have 4 MiB, and JSON escapes what it carries. */
const MAX_ANSWER_CHARACTERS = 1_500_000;

const withoutBodies = object({ header: blockHeaderShape });

export interface CompactHooks {
  /** The message with its whole block. */
  complete(from: number, message: unknown): void;
  send(to: number, message: Uint8Array): void;
}
interface Incomplete {
  message: { block: Pick<Block, 'header'> };
  leaves: string[];
  bodies: Map<string, string>;
  /** Characters of them. */
  size: number;
  timer: NodeJS.Timeout | undefined;
}

export class CompactBlocks {
  /** By leaf hash, hex; the newest last. Apart from what others sent, so that none of them can push out what somebody is to fetch here. */
  #sent: ReadonlyMap<string, string>[] = [];
  /** The latest of each peer, which it may send again, or another in its place. */
  readonly #received = new Map<number, ReadonlyMap<string, string>>();
  /** The latest of each peer: a newer one means that it has gone on. */
  readonly #incomplete = new Map<number, Incomplete>();

  constructor(
    private readonly pool: Mempool,
    private readonly leafOf: (raw: string) => Uint8Array,
    private readonly hooks: CompactHooks,
    /** What is larger is no block, and not gathered. */
    private readonly limits: Pick<Genesis['consensus'], 'maxBlockBytes' | 'maxBlockTransactions'>,
  ) {}

  /** A message of the core as it goes over a link. */
  encode(message: SignedMessage<Block>): Uint8Array {
    if (!('block' in message) || message.block === null) return encodePeerMessage('consensus', { message });
    const { header, transactions } = message.block;
    const bodies = new Map(transactions.map((raw) => [toHex(this.leafOf(raw)), raw]));
    const others = this.#sent.filter((kept) => kept.size !== bodies.size || [...bodies.keys()].some((leaf) => !kept.has(leaf)));
    if (bodies.size > 0) this.#sent = [...others, bodies].slice(-KEPT_BLOCKS);
    return encodePeerMessage('compact', { message: { ...message, block: { header } }, leaves: [...bodies.keys()] });
  }

  /** The core checks the message; here only its form, for it is kept, and that the leaves are those of the header, so that nothing is fetched for a block that cannot be. */
  received(from: number, message: unknown, leaves: string[]): void {
    const wanted = new Set(leaves);
    if (leaves.length > this.limits.maxBlockTransactions || wanted.size < leaves.length) return;
    const sent = readMessage<Incomplete['message']['block']>(message);
    if (!sent || !('block' in sent) || sent.block === null || faultOf(withoutBodies, sent.block) !== undefined) return;
    if (sent.block.header.transactionsRoot !== toHex(merkleRoot(leaves.map((leaf) => fromHex(leaf))))) return;
    const before = this.#incomplete.get(from);
    clearTimeout(before?.timer);
    // Of the same block, perhaps: where it takes longer than a round to come, it would otherwise never be whole.
    const bodies = new Map([...(before?.bodies ?? [])].filter(([leaf]) => wanted.has(leaf)));
    const size = [...bodies.values()].reduce((sum, raw) => sum + raw.length, 0);
    const incomplete: Incomplete = { message: { ...sent, block: sent.block }, leaves, bodies, size, timer: undefined };
    this.#incomplete.set(from, incomplete);
    if (this.#finish(from, incomplete)) return;
    incomplete.timer = setTimeout(() => {
      if (!this.#finish(from, incomplete)) this.hooks.send(from, encodePeerMessage('getBodies', { leaves: this.#missing(incomplete) }));
    }, PATIENCE_MS);
  }

  /** What was asked for; anything else is forgotten. */
  bodies(from: number, transactions: string[]): void {
    const incomplete = this.#incomplete.get(from);
    if (!incomplete) return;
    const wanted = new Set(this.#missing(incomplete));
    const before = wanted.size;
    for (const raw of transactions) {
      const leaf = toHex(leafHashOfText(raw));
      if (!wanted.delete(leaf)) continue;
      incomplete.bodies.set(leaf, raw);
      incomplete.size += raw.length;
    }
    if (incomplete.size > this.limits.maxBlockBytes) return this.#forget(from);
    if (this.#finish(from, incomplete)) return;
    if (wanted.size < before) this.hooks.send(from, encodePeerMessage('getBodies', { leaves: [...wanted] }));
  }

  /** As many of the transactions as are here and fit a message. */
  answer(to: number, leaves: string[]): void {
    const transactions: string[] = [];
    let characters = 0;
    for (const leaf of leaves) {
      const raw = this.#find(leaf);
      if (raw === undefined) continue;
      characters += raw.length;
      if (transactions.length > 0 && characters > MAX_ANSWER_CHARACTERS) break;
      transactions.push(raw);
    }
    if (transactions.length > 0) this.hooks.send(to, encodePeerMessage('bodies', { transactions }));
  }

  gone(peer: number): void {
    this.#forget(peer);
    this.#received.delete(peer);
  }

  stop(): void {
    for (const peer of [...this.#incomplete.keys()]) this.gone(peer);
  }

  #forget(peer: number): void {
    clearTimeout(this.#incomplete.get(peer)?.timer);
    this.#incomplete.delete(peer);
  }

  /** False while transactions are missing. */
  #finish(from: number, incomplete: Incomplete): boolean {
    const transactions = incomplete.leaves.map((leaf) => incomplete.bodies.get(leaf) ?? this.#find(leaf));
    if (transactions.includes(undefined)) return false;
    this.#incomplete.delete(from);
    // Of what is here already, a few leaves name more than any message could carry.
    if (transactions.reduce((sum, raw) => sum + raw!.length, 0) > this.limits.maxBlockBytes) return true;
    this.#received.set(from, new Map(incomplete.leaves.map((leaf, index) => [leaf, transactions[index]!])));
    const { header } = incomplete.message.block;
    this.hooks.complete(from, { ...incomplete.message, block: { header, transactions } });
    return true;
  }

  #missing({ leaves, bodies }: Incomplete): string[] {
    return leaves.filter((leaf) => !bodies.has(leaf) && this.#find(leaf) === undefined);
  }

  #find(leaf: string): string | undefined {
    const waiting = this.pool.byLeaf(leaf);
    if (waiting !== undefined) return waiting.raw;
    for (const bodies of this.#sent) if (bodies.has(leaf)) return bodies.get(leaf);
    for (const bodies of this.#received.values()) if (bodies.has(leaf)) return bodies.get(leaf);
    return undefined;
  }
}
