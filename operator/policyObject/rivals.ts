// Objects of one name under several uids: a former one whose registration lands late, or one of another cluster on the same chain.
// An object takes the place of each once, and yields to one that comes back; else two clusters would put their texts in force by turns, without end.
import { boundedCache } from '../../api/boundedCache.js';
import { ledgerGeneration } from '../ledger/ledgerGeneration.js';
import type { Outcome } from '../reconcile/plan.js';
import type { PolicyObject, SeenPolicyObject } from './gather.js';

const REMEMBERED = 10_000;

export class Rivals {
  /** By uid: the versions of the object and of the other that was in its place when it was last looked at. */
  readonly #met = boundedCache<string>(REMEMBERED);
  /** By such a pair: the height at which the object took the other's place. */
  readonly #displaced = boundedCache<number>(REMEMBERED);
  /** By the uids of both: the generation of the object that has yielded, whatever becomes of the other. */
  readonly #yielded = boundedCache<number>(REMEMBERED);

  /** With what is seen before each pass. Whether the member is of another object, to which this one yields. */
  yields({ object: { metadata }, member, isOfVote, policyHeight }: SeenPolicyObject): boolean {
    const { uid = '', deletionTimestamp } = metadata;
    this.#met.delete(uid);
    if (!member || member.uid === uid || isOfVote) return false;
    const [both, generation] = [`${uid} ${member.uid}`, ledgerGeneration(metadata)];
    // Its deletion is a generation of its own.
    if (deletionTimestamp !== undefined) return this.#yielded.has(both);
    const pair = `${both} ${generation} ${member.generation}`;
    this.#met.set(uid, pair);
    if (policyHeight >= (this.#displaced.get(pair) ?? Infinity)) this.#yielded.set(both, generation);
    return this.#yielded.get(both) === generation;
  }

  applied({ metadata: { uid = '' } }: PolicyObject, { results }: Outcome): void {
    const [pair, put] = [this.#met.get(uid), results[0]];
    if (pair !== undefined && put?.outcome === 'applied') this.#displaced.set(pair, put.height);
  }
}
