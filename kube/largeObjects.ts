// Which large objects of one kind a local copy holds, and which it leaves out until their namespace has room for them (ADR 31).
import { excessOf, type Allowance } from './allowance.js';
import { keyOf, type KubeObject } from './kubeObject.js';

export interface Rationing<T> {
  /** One for all kinds of a process. */
  allowance: Allowance;
  /** What is held in place of an object that is left out, of ordinary size; nothing when absent. */
  outlineOf?: (object: T) => T;
  /** Such a one is held also where there is no room. */
  isNeeded?: (object: T) => boolean;
  /** Such a one gets no room while a list is read, for those that are needed may be yet to come. */
  canWait?: (object: T) => boolean;
  /** Bytes that are held elsewhere for its sake. */
  besides?: (object: T) => number;
}

export interface Large {
  namespace: string;
  name: string;
  uid: string;
  resourceVersion: string;
  /** Beyond an ordinary object's. */
  bytes: number;
  isHeld: boolean;
  /** `bytes` when it last found room. */
  granted: number;
}

/** So much an object that is held may grow without room, as a pod does by its status. */
const SLACK_BYTES = 16 * 1024;

const heldOf = (large: Large | undefined): number => (large?.isHeld ? large.bytes : 0);

export class LargeObjects<T extends KubeObject> {
  /** By key. */
  readonly #all = new Map<string, Large>();
  /** By namespace; no set is empty. */
  readonly #leftOut = new Map<string, Set<Large>>();

  /** `changed` is told when a namespace begins to have objects that are left out, and when it has none any more. */
  constructor(
    private readonly rationing: Rationing<T>,
    private readonly changed: (namespace: string) => void,
  ) {}

  /** What is to be held of this version of the object. `isKnown`: something is held of an earlier one. */
  admit(object: T, isKnown: boolean, isListed = false): T | undefined {
    const { outlineOf, besides } = this.rationing;
    const { namespace = '', name, uid = '', resourceVersion = '' } = object.metadata;
    const [key, bytes] = [keyOf(object), excessOf(object, besides?.(object))];
    const before = this.#all.get(key);
    const { granted, isHeld: wasHeld } = before ?? { granted: 0, isHeld: isKnown };
    const stays = wasHeld && bytes <= granted + SLACK_BYTES;
    const isHeld = bytes === 0 || stays || this.#takes(object, bytes - heldOf(before), isListed);
    this.#replace(key, bytes === 0 ? undefined : { namespace, name, uid, resourceVersion, bytes, isHeld, granted: stays ? Math.min(granted, bytes) : bytes });
    return isHeld ? object : outlineOf?.(object);
  }

  /** It is gone. */
  forget(key: string): void {
    this.#replace(key, undefined);
  }

  keys(): string[] {
    return [...this.#all.keys()];
  }

  /** The first of the namespace that is left out, or the one of that name if it is. */
  lackingIn(namespace: string, name?: string): Large | undefined {
    for (const large of this.#leftOut.get(namespace) ?? []) if ((name ?? large.name) === large.name) return large;
    return undefined;
  }

  leftOut(): Large[] {
    return [...this.#leftOut.values()].flatMap((some) => [...some]);
  }

  /** Whether this version is still left out, and need not be. */
  isDue(large: Large): boolean {
    return this.#leftOut.get(large.namespace)?.has(large) === true && this.rationing.allowance.hasRoom(large.namespace, large.bytes);
  }

  #takes(object: T, bytes: number, isListed: boolean): boolean {
    const { allowance, isNeeded, canWait } = this.rationing;
    if (isNeeded?.(object)) return true;
    return !(isListed && canWait?.(object)) && allowance.hasRoom(object.metadata.namespace ?? '', bytes);
  }

  #replace(key: string, large: Large | undefined): void {
    const before = this.#all.get(key);
    const { namespace } = large ?? before ?? {};
    if (namespace === undefined) return;
    if (large) this.#all.set(key, large);
    else this.#all.delete(key);
    this.rationing.allowance.take(namespace, heldOf(large) - heldOf(before));
    const lacking = this.#leftOut.get(namespace) ?? new Set<Large>();
    const wasLacking = lacking.size > 0;
    if (before) lacking.delete(before);
    if (large && !large.isHeld) lacking.add(large);
    if (lacking.size > 0) this.#leftOut.set(namespace, lacking);
    else this.#leftOut.delete(namespace);
    if (wasLacking !== lacking.size > 0) this.changed(namespace);
  }
}

/** For the log, and for whoever has the namespace. */
export const whyLeftOut = (kind: string, { namespace, name }: { namespace: string; name: string }): string =>
  `${kind} ${namespace}/${name} is left aside, for the large objects of its namespace take more memory than the operator has for them. Delete some or make them smaller, or have the operator given more (docs/limits.md#large-objects)`;
