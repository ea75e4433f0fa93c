// Objects of one name under several uids: a former one whose registration lands late, or one of another cluster on the same chain.
// An object takes the place of each once, and yields to one that comes back; else two clusters would put their texts in force by turns, without end.
import { boundedCache } from '../../api/boundedCache.js';
import type { PolicySetMember } from '../../chain/types.js';
import type { KubeObject } from '../../kube/kubeObject.js';
import { ledgerGeneration } from '../ledger/ledgerGeneration.js';
import type { Refused } from '../ledger/refusalMemory.js';
import type { Outcome } from './plan.js';

const REMEMBERED = 10_000;

interface Seen {
  object: KubeObject;
  /** Of its kind and name, whatever its uid. */
  member: PolicySetMember | undefined;
  /** That is not of this object, and a vote has put it. */
  isOfVote?: boolean;
  policyHeight: number;
}

/** A member with the object's text is as good as its own. */
export const asOwn = (member: PolicySetMember, { metadata }: KubeObject): PolicySetMember => ({ ...member, uid: metadata.uid ?? '', generation: ledgerGeneration(metadata) });

/** Of an object that yields to another text. */
export function nameTaken({ object: { kind, metadata }, member, policyHeight }: Seen): Refused {
  const cure = 'If that is of another cluster on this chain, rename one of them; if not, restart the operator, and see whether its key is abused (docs/operations/lost-keys.md)';
  return { generation: ledgerGeneration(metadata), policyHeight, code: 'NameTaken', reason: `another ${kind} ${metadata.name}, with uid ${member?.uid} and another spec, was put in force again in place of this one. ${cure}` };
}

export class Rivals {
  /** By uid: the versions of the object and of the other that was in its place when it was last looked at. */
  readonly #met = boundedCache<string>(REMEMBERED);
  /** By such a pair: the height at which the object took the other's place. */
  readonly #displaced = boundedCache<number>(REMEMBERED);
  /** By the uids of both: the generation of the object that has yielded, whatever becomes of the other. */
  readonly #yielded = boundedCache<number>(REMEMBERED);

  /** With what is seen before each pass. Whether the member is of another object, to which this one yields. */
  yields({ object: { metadata }, member, isOfVote, policyHeight }: Seen): boolean {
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

  applied({ metadata: { uid = '' } }: KubeObject, { results }: Outcome): void {
    const [pair, put] = [this.#met.get(uid), results[0]];
    if (pair !== undefined && put?.outcome === 'applied') this.#displaced.set(pair, put.height);
  }
}
