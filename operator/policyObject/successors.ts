// Who renames a policy makes the new one and deletes the old one at once, and their passes race. The removal waits, so that one of them is always in force.
import { boundedCache } from '../../api/boundedCache.js';
import type { PolicyObject } from './gather.js';

/** One whose passes fail keeps no other in force for good. */
const LONGEST_MS = 60_000;

const isAnswered = ({ metadata, status }: PolicyObject, generation = 0): boolean => metadata.deletionTimestamp !== undefined || (status?.observedGeneration ?? 0) >= generation;
const lightOf = (object: PolicyObject) => (object.kind === 'TrafficRule' ? object.spec.light : undefined);

/** A rule that lets through waits only for new ones that may take its place: else it would outlast the edit of a rule that overrode it. An exception goes at once. */
function mayWait(object: PolicyObject, other: PolicyObject): boolean {
  const light = lightOf(object);
  const isNew = !isAnswered(other, 1);
  if (light === 'Green') return isNew && other.kind === 'TrafficRule' && other.spec.light !== 'Red';
  if (light === 'Yellow') return isNew;
  return light === 'Red' || object.kind === 'BisoPolicy';
}

export class Successors {
  /** By uid of one that is deleted: the generations that were pending when that was first seen, by uid. */
  readonly #awaited = boundedCache<{ until: number; generations: Map<string | undefined, number | undefined> }>(5_000);

  constructor(private readonly rulesAndPolicies: () => PolicyObject[]) {}

  /** For an object that is being deleted: kind and name of another that the ledger has not answered yet, if it is to wait for that. */
  awaitedBy(object: PolicyObject): string | undefined {
    const { uid = '', deletionTimestamp } = object.metadata;
    if (deletionTimestamp === undefined) return undefined;
    const all = this.rulesAndPolicies();
    if (!this.#awaited.has(uid)) {
      const pending = all.filter((other) => !isAnswered(other, other.metadata.generation) && mayWait(object, other));
      this.#awaited.set(uid, { until: performance.now() + LONGEST_MS, generations: new Map(pending.map(({ metadata }) => [metadata.uid, metadata.generation])) });
    }
    const { until, generations } = this.#awaited.get(uid)!;
    const awaited = performance.now() < until ? all.find((other) => !isAnswered(other, generations.get(other.metadata.uid))) : undefined;
    return awaited && `${awaited.kind} ${awaited.metadata.name}`;
  }
}
