// Fetches a snapshot from several peers at once: everything is checked as it comes, who sends what is wrong is not asked again, and its part comes from another.
import type { Genesis } from '../../types.js';
import { NodeError, reasonOf } from '../nodeError.js';
import type { KnownSet } from '../trustedChanges.js';
import { discardIncoming, IncomingSnapshot } from './incomingSnapshot.js';
import { verifyManifest, type SnapshotManifest } from './manifest.js';

/** Requests that one peer may leave unanswered. */
const MAX_FAILURES = 3;

/** One peer. Both reject when it does not deliver; undefined = it has none, or not this one. */
export interface SnapshotSource {
  readonly name: string;
  manifest(): Promise<unknown>;
  part(height: number, depth: number, index: number): Promise<unknown>;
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
  /** The peer sent what is wrong. */
  refused(source: SnapshotSource, reason: string): void;
  stopped: AbortSignal;
}

/** A snapshot of which nothing is missing; undefined when the peers have none, or stopped giving it: what came is kept for the next time. */
export async function fetchSnapshot(options: FetchOptions): Promise<IncomingSnapshot | undefined> {
  const { directory, genesis, known, above } = options;
  const left = await IncomingSnapshot.resume(directory, genesis, known);
  let isOver = left !== undefined && left.height <= above;
  if (left && !isOver) {
    const before = left.missing.size;
    const outcome = await fetchParts(left, options);
    if (outcome === 'Complete') return left;
    // Of which nobody gives anything, one alone may have offered, and never meant to give: then there may be another.
    if (outcome === 'Interrupted' && (left.missing.size < before || options.stopped.aborted)) return undefined;
    isOver = outcome === 'Unknown';
  }
  const offered = await bestManifest(options);
  if (!offered || (left && keyOf(offered.manifest) === keyOf(left.manifest))) {
    if (left && isOver) await discardIncoming(directory);
    return undefined;
  }
  const incoming = await IncomingSnapshot.begin(directory, offered.manifest);
  return (await fetchParts(incoming, { ...options, sources: offered.honest })) === 'Complete' ? incoming : undefined;
}

/** With its steps: former validators can sign others that lead to the same block. */
const keyOf = ({ header, depth, steps }: SnapshotManifest): string => [header.height, depth, ...steps.map(({ certificate }) => certificate.blockHash)].join('/');

/** That most have, of these the newest. */
async function bestManifest({ genesis, known, sources, above, to = Infinity, refused }: FetchOptions): Promise<{ manifest: SnapshotManifest; honest: SnapshotSource[] } | undefined> {
  const offers = new Map<string, { manifest: SnapshotManifest; by: number }>();
  const honest: SnapshotSource[] = [];
  const ask = async (source: SnapshotSource): Promise<void> => {
    const value = await source.manifest().catch(() => undefined);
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
  return best && { manifest: best.manifest, honest };
}

/** 'Unknown': nobody has this snapshot any more. */
async function fetchParts(incoming: IncomingSnapshot, { sources, refused, stopped }: FetchOptions): Promise<'Complete' | 'Interrupted' | 'Unknown'> {
  const { manifest } = incoming;
  const failures = new Map<SnapshotSource, number>();
  const unknown = new Set<SnapshotSource>();
  const isAsked = (source: SnapshotSource): boolean => !stopped.aborted && !unknown.has(source) && (failures.get(source) ?? 0) < MAX_FAILURES;
  const fetchOne = async (source: SnapshotSource, index: number): Promise<void> => {
    let value: unknown;
    try {
      value = await source.part(incoming.height, manifest.depth, index);
    } catch {
      return void failures.set(source, (failures.get(source) ?? 0) + 1);
    }
    if (value === undefined) return void unknown.add(source);
    try {
      await incoming.take(index, value);
    } catch (error) {
      if (!(error instanceof NodeError) || error.code !== 'BadSnapshot') throw error;
      failures.set(source, MAX_FAILURES);
      refused(source, reasonOf(error));
    }
  };
  while (incoming.missing.size > 0 && sources.some(isAsked)) {
    const queue = [...incoming.missing];
    const work = async (source: SnapshotSource): Promise<void> => {
      while (isAsked(source)) {
        const index = queue.shift();
        if (index === undefined) return;
        await fetchOne(source, index);
      }
    };
    await Promise.all(sources.filter(isAsked).map(work));
  }
  if (incoming.missing.size === 0) return 'Complete';
  return sources.length > 0 && sources.every((source) => unknown.has(source)) ? 'Unknown' : 'Interrupted';
}
