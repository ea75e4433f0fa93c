// Objects of one name under several uids: a former one whose registration lands late, or one of another cluster on the same chain.
// An object takes the place of each of them once; else two clusters would put their texts in force by turns, without end.
import { boundedCache } from '../../api/boundedCache.js';
import { ledgerGeneration } from '../ledger/ledgerGeneration.js';
import type { Outcome } from '../reconcile/plan.js';
import type { PolicyObject, SeenPolicyObject } from './gather.js';

const REMEMBERED = 10_000;

const versionOf = ({ metadata }: PolicyObject): string => `${metadata.uid}/${ledgerGeneration(metadata)}`;

export class Rivals {
  /** By version of an object: the pair of that and of the other's which was in its place when it was last looked at. */
  readonly #met = boundedCache<string>(REMEMBERED);
  /** By such a pair: the height at which the object took the other's place. */
  readonly #displaced = boundedCache<number>(REMEMBERED);

  /** With what is seen before each pass. Whether the member is another's whose place the object has taken before. */
  isBack({ object, member, isOfVote, policyHeight }: SeenPolicyObject): boolean {
    const version = versionOf(object);
    this.#met.delete(version);
    if (!member || member.uid === object.metadata.uid || isOfVote || object.metadata.deletionTimestamp !== undefined) return false;
    const pair = `${version} ${member.uid}/${member.generation}`;
    this.#met.set(version, pair);
    return policyHeight >= (this.#displaced.get(pair) ?? Infinity);
  }

  applied(object: PolicyObject, { results }: Outcome): void {
    const [pair, put] = [this.#met.get(versionOf(object)), results.find(({ outcome }) => outcome === 'applied')];
    if (pair !== undefined && put) this.#displaced.set(pair, put.height);
  }
}
