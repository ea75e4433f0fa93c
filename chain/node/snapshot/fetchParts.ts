// Fetches the missing parts of one snapshot from several peers at once: each is checked as it comes, and what one does not give comes from another.
import { reasonOf } from '../../../api/reasonOf.js';
import { settlesWithin } from '../../../api/settlesWithin.js';
import { NodeError } from '../nodeError.js';
import type { IncomingSnapshot } from './incomingSnapshot.js';
import { PartSources, type Alone } from './partSources.js';
import { wholePart } from './pieces.js';
import { ANSWER_WITHIN_MS, type SnapshotSource } from './snapshotSource.js';

export interface PartsOptions {
  sources: readonly SnapshotSource[];
  alone?: Alone;
  /** The peer sent what is wrong. */
  refused(source: SnapshotSource, reason: string): void;
  stopped: AbortSignal;
}

/** 'Unknown': nobody has this snapshot any more, or fewer than the `rivals` who offer another. Rejects with a fault of this machine, such as a full disk. */
export async function fetchParts(incoming: IncomingSnapshot, { sources, refused, stopped, alone }: PartsOptions, rivals = 1): Promise<'Complete' | 'Interrupted' | 'Unknown'> {
  const peers = new PartSources(sources, rivals, alone);
  const writing = new Map<number, Promise<void>>();
  const faults: unknown[] = [];
  let isOver = false;
  const isAsked = (source: SnapshotSource): boolean => !stopped.aborted && faults.length === 0 && peers.isAsked(source);
  const isWanted = (index: number): boolean => !isOver && incoming.missing.has(index) && !writing.has(index);

  const fetchOne = async (source: SnapshotSource, index: number): Promise<void> => {
    let value: unknown;
    try {
      value = await wholePart((from) => (isWanted(index) && !stopped.aborted ? source.part(incoming.height, incoming.manifest.depth, index, from) : Promise.reject(new Error('it is not needed any more'))));
    } catch {
      if (isWanted(index)) peers.answered(source, 'Failed');
      return;
    }
    if (!isWanted(index)) return;
    if (value === undefined) return peers.answered(source, 'LacksIt');
    try {
      const written = incoming.take(index, value).finally(() => writing.delete(index));
      writing.set(index, written);
      await written;
      peers.answered(source, 'Delivered');
    } catch (error) {
      if (!(error instanceof NodeError) || error.code !== 'BadSnapshot') throw error;
      peers.answered(source, 'Wrong');
      refused(source, reasonOf(error));
    }
  };
  const work = async (source: SnapshotSource, queue: number[]): Promise<void> => {
    while (isAsked(source) && queue.length > 0) {
      const index = queue.shift()!;
      if (!peers.assign(source, index)) continue;
      await fetchOne(source, index).catch((fault: unknown) => faults.push(fault));
      peers.release(source);
    }
  };

  const working = new Map<SnapshotSource, Promise<void>>();
  while (incoming.missing.size > 0 && sources.some(isAsked)) {
    const queue = [...incoming.missing];
    for (const source of sources.filter((one) => isAsked(one) && !working.has(one))) working.set(source, work(source, queue).finally(() => working.delete(source)));
    if (working.size > 0) await Promise.race(working.values());
    // Then its part is asked of another as well: who gives one in pieces decides how long that takes.
    if (incoming.missing.size > 0) await settlesWithin(Promise.all(working.values()), ANSWER_WITHIN_MS);
    await Promise.allSettled(writing.values());
  }
  isOver = true;
  await Promise.allSettled(writing.values());
  if (faults.length > 0) throw faults[0];
  if (incoming.missing.size === 0) return 'Complete';
  return peers.isUnknown ? 'Unknown' : 'Interrupted';
}
