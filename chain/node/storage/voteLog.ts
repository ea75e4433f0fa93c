// The write-ahead log of this validator's votes: a vote is durable here before it leaves, so that no restart ever contradicts one.
import { reasonOf } from '../../../api/reasonOf.js';
import { fromUtf8, utf8 } from '../../../crypto/encoding.js';
import { NodeError } from '../nodeError.js';
import { AppendLog } from './appendLog.js';
import type { Disk } from './durableFile.js';

const REWRITE_ABOVE_BYTES = 8 * 1024 * 1024;
/** No backup: it is older than the last vote. */
const CURE = 'without it this validator could contradict what it has signed, so move its data directory away and join anew with a new key';

/** One line: the vote, and how many were cast up to it; without a vote, the count alone, and the height below which votes were dropped. */
type Line<T> = { count: number } & ({ record: T } | { record?: undefined; since?: number });

/** Records of heights already final are dropped when the file has grown; `T` is the core's record of one vote. */
export class VoteLog<T extends { height: number }> {
  #durable: number;
  private constructor(
    private readonly log: AppendLog,
    private records: T[],
    private count: number,
    private complete: number,
    private readonly rewriteAbove: number,
  ) {
    this.#durable = count;
  }

  /** `known`: votes that the block store says were durable. Throws NodeError 'CorruptLog', or 'RolledBack' having changed nothing. */
  static async open<T extends { height: number }>(file: string, options: { disk?: Disk; rewriteAbove?: number; allocate?: number; known?: number } = {}): Promise<VoteLog<T>> {
    const check = (found: readonly Uint8Array[]) => refuseRolledBack(file, found.length === 0 ? 0 : decode(file, found.length - 1, found.at(-1)!).count, options.known ?? 0);
    const { log, payloads } = await AppendLog.open(file, { ...options, cure: CURE, check });
    const lines = payloads.map((payload, i) => decode<T>(file, i, payload));
    const records = lines.flatMap(({ record }) => (record ? [record] : []));
    const since = Math.max(0, ...lines.flatMap((line) => ('since' in line ? [line.since!] : [])));
    return new VoteLog(log, records, lines.at(-1)?.count ?? 0, since, options.rewriteAbove ?? REWRITE_ABOVE_BYTES);
  }

  /** Votes that are durable, of all runs; it never goes back. */
  get cast(): number {
    return this.#durable;
  }

  /** Whatever was voted at this height and above is here. What was voted below is forgotten: who begins there again, with an empty block store, could contradict it. */
  get since(): number {
    return this.complete;
  }

  /** Votes of this height and above, in the order in which they were cast. */
  from(height: number): T[] {
    return this.records.filter((record) => record.height >= height);
  }

  /** Resolves when the vote is durable. */
  async append(record: T): Promise<void> {
    this.records.push(record);
    const count = ++this.count;
    await this.log.append(encode({ count, record }));
    this.#durable = Math.max(this.#durable, count);
  }

  /** Tells that everything below `height` is final. */
  async finalised(height: number): Promise<void> {
    this.records = this.from(height);
    if (this.log.size <= this.rewriteAbove) return;
    this.complete = Math.max(this.complete, height);
    await this.log.rewrite(() => [...this.records.map((record) => encode({ count: this.count, record })), encode({ count: this.count, since: this.complete })]);
  }

  close(): Promise<void> {
    return this.log.close();
  }
}

function refuseRolledBack(file: string, cast: number, known: number): void {
  if (cast >= known) return;
  throw new NodeError(
    'RolledBack',
    `${file} holds ${cast} of the ${known} votes that this validator has cast: an older copy was put back, or it was removed, and voting on would contradict what it signed; ` +
      'put the present file back, or move the data directory away and join anew with a new key',
  );
}

function encode<T>(line: Line<T>): Uint8Array {
  return utf8(JSON.stringify(line));
}

function decode<T>(file: string, index: number, payload: Uint8Array): Line<T> {
  try {
    const value = JSON.parse(fromUtf8(payload)) as Line<T> | T;
    // Lines written before votes were counted are the vote itself.
    return 'count' in (value as object) ? (value as Line<T>) : { count: index + 1, record: value as T };
  } catch (cause) {
    throw new NodeError('CorruptLog', `${file}: record ${index} is no JSON: ${reasonOf(cause)}`, { cause });
  }
}
