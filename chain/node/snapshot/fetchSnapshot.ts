// Chooses the snapshot to fetch, of those that peers offer and the one that was begun, and fetches it.
import type { BlockHeader } from '../../../receipts/types.js';
import type { Genesis } from '../../types.js';
import { NodeError } from '../nodeError.js';
import type { KnownSet } from '../trustedChanges.js';
import { fetchParts, type PartsOptions } from './fetchParts.js';
import { discardIncoming, IncomingSnapshot } from './incomingSnapshot.js';
import { verifyManifest, type SnapshotManifest } from './manifest.js';
import type { SnapshotSource } from './snapshotSource.js';

export interface FetchOptions extends PartsOptions {
  genesis: Genesis;
  /** Where there is a chain already. */
  known?: KnownSet;
  /** Of what comes in. */
  directory: string;
  /** A snapshot of a lower height is of no use. */
  above: number;
  /** Nor is one of a greater height. */
  to?: number;
  /** For who knows the chain at that height by other means: former validators can sign a snapshot of another. */
  isOfChain?(header: BlockHeader): Promise<boolean>;
  /** A peer did not say whether it has one. */
  unanswered?(): void;
  /** Peers have this one, and parts of it did not come. */
  unfinished?(incoming: IncomingSnapshot): void;
}

/** A snapshot of which nothing is missing; undefined when the peers have none, or stopped giving it: what came is kept for the next time. */
export async function fetchSnapshot(options: FetchOptions): Promise<IncomingSnapshot | undefined> {
  const { directory, genesis, known, above } = options;
  const left = await IncomingSnapshot.resume(directory, genesis, known);
  const other = await bestManifest(options, left?.manifest);
  let isOver = left !== undefined && left.height <= above;
  if (left && !isOver) {
    const before = left.missing.size;
    const outcome = await partsOf(left, options, other?.by);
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
  return (await partsOf(incoming, { ...options, sources: other.honest })) === 'Complete' ? incoming : undefined;
}

async function partsOf(incoming: IncomingSnapshot, options: FetchOptions, rivals?: number): ReturnType<typeof fetchParts> {
  const outcome = await fetchParts(incoming, options, rivals);
  if (outcome === 'Interrupted') options.unfinished?.(incoming);
  return outcome;
}

/** With its steps: former validators can sign others that lead to the same block. */
const keyOf = ({ header, depth, steps }: SnapshotManifest): string => [header.height, depth, ...steps.map(({ certificate }) => certificate.blockHash)].join('/');

/** That most have, of these the newest; undefined where that is the one `begun`. */
async function bestManifest({ genesis, known, sources, above, to = Infinity, isOfChain, refused, unanswered }: FetchOptions, begun?: SnapshotManifest): Promise<{ manifest: SnapshotManifest; by: number; honest: SnapshotSource[] } | undefined> {
  const offers = new Map<string, { manifest: SnapshotManifest; by: number }>();
  const honest: SnapshotSource[] = [];
  const ask = async (source: SnapshotSource): Promise<void> => {
    const value = await source.manifest().catch(() => void unanswered?.());
    if (value === undefined) return;
    try {
      const manifest = verifyManifest(genesis, value, known);
      honest.push(source);
      const { header } = manifest;
      if (header.height <= above || header.height > to || (isOfChain && !(await isOfChain(header)))) return;
      const key = keyOf(manifest);
      offers.set(key, { manifest, by: (offers.get(key)?.by ?? 0) + 1 });
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      refused(source, error.message);
    }
  };
  await Promise.all(sources.map(ask));
  const [best] = [...offers.values()].sort((a, b) => b.by - a.by || b.manifest.header.height - a.manifest.header.height);
  return best && keyOf(best.manifest) !== (begun && keyOf(begun)) ? { ...best, honest } : undefined;
}
