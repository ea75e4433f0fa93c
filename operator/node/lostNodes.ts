// Which nodes are lost, and which have fallen silent and are to be declared lost: told from the finalised blocks' beats.
import { NODE_SILENT_MS, type FinalisedBlock, type NodeRecord, type SignedTransaction } from '../../chain/types.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { ReceiptPredicate } from '../../receipts/types.js';
import { isLeftOut } from '../ledger/isLeftOut.js';

/** Beyond the ledger's own limit, which counts up to the block before. */
const MARGIN_MS = 1_000;
/** An agent beats every 6 s for all of its nodes, in one transaction or a few. */
const ROUND_MS = 8_000;
/** That excuse one silence. Faulty proposers can make one up with their timestamps at each of their turns. */
const MOST_PAUSES = 3;

interface Beat {
  /** Block time, ms. */
  time: number;
  /** Public key of the account that sent it. */
  account: string;
}

type BeatBody = SignedTransaction<'node.beat'>['body'];

/** Anybody may send one for somebody else's nodes; the ledger refuses it. */
const beatsIn = ({ transactions, statements }: FinalisedBlock): BeatBody[] =>
  transactions.flatMap((raw, index) => {
    if (!raw.includes('"type":"node.beat"')) return [];
    const { body } = JSON.parse(raw) as SignedTransaction;
    return body.type === 'node.beat' && predicateIn(statements[index]!).outcome === 'applied' ? [body as BeatBody] : [];
  });

export class LostNodes {
  readonly #lost = new Map<string, string>();
  /** The last one of each node that beats. */
  readonly #beats = new Map<string, Beat>();
  /** By account: since when it beats without a break, and its last beat; block times, ms. */
  readonly #beating = new Map<string, { since: number; last: number }>();
  /** Height of what the ledger said at the beginning. */
  #begunAt = 0;
  /** Heights of the last block that block() and that pace() got. */
  #heardAt = 0;
  #pacedAt = 0;
  /** Time of the last block. */
  #last = 0;
  /** Times of the first blocks after the chain stood still, or since this looks; the newest first. */
  #resumed: number[] = [];

  constructor(private readonly blockTimeMs = 0) {}

  /** Why it is lost; undefined when it is not. */
  readonly why = (node: string): string | undefined => this.#lost.get(node);

  /** What the ledger says at the beginning, at `height` or later: a node may have fallen silent while no operator looked, as one that ran there. */
  begin(nodes: readonly NodeRecord[], beats: readonly { name: string; time: number }[], height: number): void {
    this.#begunAt = this.#heardAt = height;
    for (const { name, lost } of nodes) if (lost !== undefined) this.#lost.set(name, lost);
    const accounts = new Map(nodes.map(({ name, operator }) => [name, operator]));
    for (const { name, time } of beats) this.#beats.set(name, { time, account: accounts.get(name) ?? '' });
  }

  /** To be called with every block after the beginning, before its receipts. */
  block(block: FinalisedBlock): void {
    const { height, timestamp } = block.header;
    // What the ledger said at the beginning is newer. A node that was removed since would be silent for ever, and declared lost again each second.
    if (height <= this.#begunAt) return;
    this.#heardAt = height;
    for (const { sender, payload } of beatsIn(block))
      for (const name of payload.nodes) this.#beats.set(name, { time: Math.max(timestamp, this.#beats.get(name)?.time ?? 0), account: sender });
  }

  /** To be called with the blocks before the beginning and with all after it, in order: they tell whether the chain or an agent stood still. */
  pace(block: FinalisedBlock): void {
    const { height, timestamp } = block.header;
    this.#pacedAt = height;
    this.#runsAt(timestamp);
    for (const { sender } of beatsIn(block)) {
      const before = this.#beating.get(sender);
      this.#beating.set(sender, { since: before && timestamp - before.last <= NODE_SILENT_MS ? before.since : timestamp, last: timestamp });
    }
  }

  #runsAt(time: number): void {
    if (time - this.#last > this.blockTimeMs + NODE_SILENT_MS) this.#resumed = [time, ...this.#resumed.slice(0, MOST_PAUSES)];
    this.#last = time;
  }

  /** Names of nodes that were lost or came back by it. */
  receipt({ operationType, code, object, reason, details, blockHeight, timestamp }: ReceiptPredicate): string[] {
    // A node that was lost then may be back, and its pods would be removed.
    if (blockHeight <= this.#begunAt) return [];
    if (operationType === 'node.lost' && code === 'Lost') {
      this.#lost.set(object!.name, reason.replace(/^node \S+ is lost: /, '').replace(/; \d+ pods placed .*$/, ''));
      return [object!.name];
    }
    if (operationType === 'node.remove' && code === 'Removed') {
      this.#beats.delete(object!.name);
      return this.#lost.delete(object!.name) ? [object!.name] : [];
    }
    if (operationType !== 'node.beat' || code !== 'Heard') return [];
    const returned = isLeftOut(details) ? [...this.#lost.keys()].filter((name) => this.#beats.get(name)?.time === timestamp) : ((details as { returned?: string[] } | undefined)?.returned ?? []);
    for (const name of returned) this.#lost.delete(name);
    return returned;
  }

  /** Those that are silent as of the last block. While the chain stood still nobody could be heard, and all machines may have been paused: each has its time again. */
  toBeDeclared(isReady: (node: string) => boolean): string[] {
    if (this.#pacedAt < this.#heardAt) return [];
    const hasRun = this.#last - (this.#resumed[0] ?? 0) > NODE_SILENT_MS + MARGIN_MS;
    return this.silent(this.#last, isReady).filter((name) => hasRun || this.#beats.get(name)!.time < (this.#resumed[MOST_PAUSES] ?? 0));
  }

  /** Nodes that have beaten and do so no more, lost or not. */
  unheard(now: number): string[] {
    return [...this.#beats].filter(([, { time }]) => now - time > NODE_SILENT_MS + MARGIN_MS).map(([name]) => name);
  }

  /**
   * Nodes whose beats have ended, as of chain time `now`. One agent beats for all nodes of an account: while none of them is heard it is the agent that is away, as during an
   * upgrade, and they are there as long as the cluster says so. All their pods would be removed otherwise. One that is back has a round to name all of them.
   */
  silent(now: number, isReady: (node: string) => boolean = () => false): string[] {
    const latest = new Map<string, number>();
    for (const { time, account } of this.#beats.values()) latest.set(account, Math.max(time, latest.get(account) ?? 0));
    return this.unheard(now).filter((name) => {
      const { time, account } = this.#beats.get(name)!;
      return !this.#lost.has(name) && (latest.get(account)! - Math.max(time, this.#beating.get(account)?.since ?? 0) > ROUND_MS || !isReady(name));
    });
  }
}
