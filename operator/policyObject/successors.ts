// Who renames a policy makes the new one and deletes the old one at once, and their passes race. The removal waits, so that one of them is always in force.
import { boundedCache } from '../../api/boundedCache.js';
import type { PolicyObject } from './gather.js';

/** One whose passes fail keeps no other in force for good. */
const LONGEST_MS = 60_000;

const isPending = ({ metadata, status }: PolicyObject): boolean => metadata.deletionTimestamp === undefined && status?.observedGeneration !== metadata.generation;

export class Successors {
  /** By uid, when its removal first had to wait. */
  readonly #since = boundedCache<number>(5_000);

  /** `all`: those of one kind. */
  constructor(private readonly all: () => Iterable<PolicyObject>) {}

  /** For an object that is being deleted: the name of another that the ledger has not answered yet, if it is to wait for that. An exception is taken back at once. */
  awaitedBy({ kind, metadata: { uid = '', deletionTimestamp } }: PolicyObject): string | undefined {
    if (deletionTimestamp === undefined || kind === 'PolicyException') return undefined;
    const pending = [...this.all()].find(isPending);
    if (!pending) return undefined;
    const since = this.#since.get(uid) ?? performance.now();
    this.#since.set(uid, since);
    return performance.now() - since < LONGEST_MS ? pending.metadata.name : undefined;
  }
}
