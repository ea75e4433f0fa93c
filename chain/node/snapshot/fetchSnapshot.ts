// Fetches a snapshot from several peers at once: everything is checked as it comes, who sends what is wrong is not asked again, and its part comes from another.
import { settlesWithin } from '../../../api/settlesWithin.js';
import type { Genesis } from '../../types.js';
import { NodeError, reasonOf } from '../nodeError.js';
import type { KnownSet } from '../trustedChanges.js';
import { discardIncoming, IncomingSnapshot } from './incomingSnapshot.js';
import { verifyManifest, type SnapshotManifest } from './manifest.js';
import { wholePart } from './pieces.js';

/** Requests in a row that one peer may leave unanswered. */
const MAX_FAILURES = 3;
/** The largest answer takes 8 s at 4 Mbit/s. */
export const ANSWER_WITHIN_MS = 10_000;

/** One peer. Both reject when it does not deliver; undefined = it has none, or not this one. */
export interface SnapshotSource {
  readonly name: string;
  manifest(): Promise<unknown>;
  /** `from`: only of a part that came in pieces. */
  part(height: number, depth: number, index: number, from?: number): Promise<unknown>;
}
export interface FetchOptions {
  genesis: Genesis;
  /** Where there is a chain already. */
  known?: KnownSet;
  /** Of what comes in. */
  directory: string;
  /** A snapshot of a lower height is of no use. */
  above: number;
  /** Nor is one of a greater height. */
  to?: number;
  sources: readonly SnapshotSource[];
  /** A snapshot that fewer than so many give is fetched only `until` then, by performance.now(): all of them may be faulty, and slow. */
  alone?: { fewerThan: number; until: number };
  /** The peer sent what is wrong. */
  refused(source: SnapshotSource, reason: string): void;
  /** A peer did not say whether it has one. */
  unanswered?(): void;
  stopped: AbortSignal;
}

/** A snapshot of which nothing is missing; undefined when the peers have none, or stopped giving it: what came is kept for the next time. */
export async function fetchSnapshot(options: FetchOptions): Promise<IncomingSnapshot | undefined> {
  const { directory, genesis, known, above } = options;
  const left = await IncomingSnapshot.resume(directory, genesis, known);
  const other = await bestManifest(options, left?.manifest);
  let isOver = left !== undefined && left.height <= above;
  if (left && !isOver) {
    const before = left.missing.size;
    const outcome = await fetchParts(left, options, other?.by);
    if (outcome === 'Complete') return left;
    // Of which nobody gives anything, one alone may have offered, and never meant to give: then there may be another.
    if (outcome === 'Interrupted' && (left.missing.size < before || options.stopped.aborted)) return undefined;
    isOver = outcome === 'Unknown';
  }
  if (!other) {
    if (left && isOver) await discardIncoming(directory);
    return undefined;
  }
  const incoming = await IncomingSnapshot.begin(directory, other.manifest);
  return (await fetchParts(incoming, { ...options, sources: other.honest })) === 'Complete' ? incoming : undefined;
}

/** With its steps: former validators can sign others that lead to the same block. */
const keyOf = ({ header, depth, steps }: SnapshotManifest): string => [header.height, depth, ...steps.map(({ certificate }) => certificate.blockHash)].join('/');

/** That most have, of these the newest; undefined where that is the one `begun`. */
async function bestManifest({ genesis, known, sources, above, to = Infinity, refused, unanswered }: FetchOptions, begun?: SnapshotManifest): Promise<{ manifest: SnapshotManifest; by: number; honest: SnapshotSource[] } | undefined> {
  const offers = new Map<string, { manifest: SnapshotManifest; by: number }>();
  const honest: SnapshotSource[] = [];
  const ask = async (source: SnapshotSource): Promise<void> => {
    const value = await source.manifest().catch(() => void unanswered?.());
    if (value === undefined) return;
    try {
      const manifest = verifyManifest(genesis, value, known);
      honest.push(source);
      const key = keyOf(manifest);
      if (manifest.header.height > above && manifest.header.height <= to) offers.set(key, { manifest, by: (offers.get(key)?.by ?? 0) + 1 });
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      refused(source, error.message);
    }
  };
  await Promise.all(sources.map(ask));
  const [best] = [...offers.values()].sort((a, b) => b.by - a.by || b.manifest.header.height - a.manifest.header.height);
  return best && keyOf(best.manifest) !== (begun && keyOf(begun)) ? { ...best, honest } : undefined;
}

/** 'Unknown': nobody has this snapshot any more, or fewer than the `rivals` who offer another: one alone can give its own as slowly as it likes. */
async function fetchParts(incoming: IncomingSnapshot, { sources, refused, stopped, alone }: FetchOptions, rivals = 1): Promise<'Complete' | 'Interrupted' | 'Unknown'> {
  const { manifest } = incoming;
  const failures = new Map<SnapshotSource, number>();
  const unknown = new Set<SnapshotSource>();
  const isUnknown = (): boolean => sources.length > 0 && sources.length - unknown.size < rivals;
  const gives = (source: SnapshotSource): boolean => !unknown.has(source) && (failures.get(source) ?? 0) < MAX_FAILURES;
  const isLate = (): boolean => alone !== undefined && performance.now() > alone.until && sources.filter(gives).length < alone.fewerThan;
  const isAsked = (source: SnapshotSource): boolean => !stopped.aborted && faults.length === 0 && !isUnknown() && !isLate() && gives(source);
  /** Parts that are being written. */
  const taking = new Map<number, Promise<void>>();
  /** Of this machine, such as a full disk. */
  const faults: unknown[] = [];
  let isOver = false;
  const isWanted = (index: number): boolean => !isOver && incoming.missing.has(index) && !taking.has(index);
  const fetchOne = async (source: SnapshotSource, index: number): Promise<void> => {
    let value: unknown;
    try {
      value = await wholePart((from) => (isWanted(index) && !stopped.aborted ? source.part(incoming.height, manifest.depth, index, from) : Promise.reject(new Error('it is not needed any more'))));
    } catch {
      if (isWanted(index)) failures.set(source, (failures.get(source) ?? 0) + 1);
      return;
    }
    if (!isWanted(index)) return;
    if (value === undefined) return void unknown.add(source);
    try {
      const taken = incoming.take(index, value).finally(() => taking.delete(index));
      taking.set(index, taken);
      await taken;
      failures.delete(source);
    } catch (error) {
      if (!(error instanceof NodeError) || error.code !== 'BadSnapshot') throw error;
      failures.set(source, MAX_FAILURES);
      refused(source, reasonOf(error));
    }
  };
  const underWay: number[] = [];
  const askedBeside = new Set<string>();
  /** Beside one other at most, and once for each source: on a narrow line, honest ones make each other late. */
  const takesOn = ({ name }: SnapshotSource, index: number): boolean => {
    const [others, key] = [underWay.filter((one) => one === index).length, `${index} ${name}`];
    if (others > 1 || (others === 1 && askedBeside.has(key))) return false;
    if (others === 1) askedBeside.add(key);
    underWay.push(index);
    return true;
  };
  const work = async (source: SnapshotSource, queue: number[]): Promise<void> => {
    while (isAsked(source) && queue.length > 0) {
      const index = queue.shift()!;
      if (!takesOn(source, index)) continue;
      await fetchOne(source, index).catch((fault: unknown) => faults.push(fault));
      underWay.splice(underWay.indexOf(index), 1);
    }
  };
  const busy = new Map<SnapshotSource, Promise<void>>();
  while (incoming.missing.size > 0 && sources.some(isAsked)) {
    const queue = [...incoming.missing];
    for (const source of sources.filter((one) => isAsked(one) && !busy.has(one))) busy.set(source, work(source, queue).finally(() => busy.delete(source)));
    if (busy.size > 0) await Promise.race(busy.values());
    // Then its part is asked of another as well: who gives one in pieces decides how long that takes.
    if (incoming.missing.size > 0) await settlesWithin(Promise.all(busy.values()), ANSWER_WITHIN_MS);
    await Promise.allSettled(taking.values());
  }
  isOver = true;
  await Promise.allSettled(taking.values());
  if (faults.length > 0) throw faults[0];
  if (incoming.missing.size === 0) return 'Complete';
  return isUnknown() ? 'Unknown' : 'Interrupted';
}
