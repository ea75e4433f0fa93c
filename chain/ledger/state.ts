// The ledger's records by key: what a block reads, and the copy-on-write layer that holds what it would change.
import { canonicalJson } from '../../crypto/canonicalJson.js';
import { parseJson } from '../../crypto/parseJson.js';
import { merged, nameOf, narrowed, patched, type Listing, type Scope } from './listing.js';

/** Values are canonical JSON. `list` yields the records whose key has the prefix, in key order. */
export interface StateReader {
  get(key: string): string | undefined;
  list(prefix: string): Iterable<[key: string, value: string]>;
  /** The same parsed, of a reader that keeps what it has parsed; the values are shared and must not be changed. */
  value?(key: string): unknown;
  listing?(scope: Scope): Listing;
}

/** A record as its text says it, parsed once where the reader keeps what it has parsed; not to be changed. */
export function recordAt<T>(reader: Pick<StateReader, 'get' | 'value'>, key: string): T | undefined {
  if (reader.value) return reader.value(key) as T | undefined;
  const text = reader.get(key);
  return text === undefined ? undefined : (parseJson(text) as T);
}

interface Change {
  /** undefined: the record is removed. */
  value: unknown;
  text?: string;
}

/**
 * Changes over a reader that stays as it is: dropped by forgetting it, or committed by applying `changes()`. Records that were
 * read or written are shared, so they must not be changed in place; make a new one and write it.
 */
export class Overlay implements StateReader {
  readonly #changes = new Map<string, Change>();
  readonly #parsed = new Map<string, unknown>();
  readonly #listings = new Map<string, Listing>();

  constructor(private readonly base: StateReader) {}

  get(key: string): string | undefined {
    const change = this.#changes.get(key);
    return change ? textOf(change) : this.base.get(key);
  }

  value(key: string): unknown {
    const change = this.#changes.get(key);
    if (!change) return recordAt(this.base, key);
    const text = textOf(change);
    return text === undefined ? undefined : parseJson(text);
  }

  *list(prefix: string): Iterable<[string, string]> {
    const written = this.#writtenKeys(prefix);
    let next = 0;
    for (const entry of this.base.list(prefix)) {
      for (; next < written.length && written[next]! < entry[0]; next++) yield* this.#entry(written[next]!);
      if (written[next] !== entry[0]) yield entry;
    }
    for (; next < written.length; next++) yield* this.#entry(written[next]!);
  }

  /** The record as a value. */
  read<T>(key: string): T | undefined {
    const change = this.#changes.get(key);
    if (change) return change.value as T | undefined;
    if (this.base instanceof Overlay) return this.base.read<T>(key);
    if (this.base.value) return this.base.value(key) as T | undefined;
    if (!this.#parsed.has(key)) {
      const text = this.base.get(key);
      this.#parsed.set(key, text === undefined ? undefined : parseJson(text));
    }
    return this.#parsed.get(key) as T | undefined;
  }

  /** The values of the records whose key has the prefix, in key order; with `namespace`, those that have it as a member. */
  records<T>(prefix: string, namespace?: string): readonly T[] {
    return this.#listing({ prefix, namespace }).values as readonly T[];
  }

  /** The same, parsed anew and not kept: for what is written all over next, each write of which would copy a listing, or of which there can be too much to keep. */
  recordsOnce<T>(prefix: string): T[] {
    return Array.from(this.list(prefix), ([, text]) => parseJson(text) as T);
  }

  write(key: string, value: object): void {
    this.#set(key, { value });
  }

  remove(key: string): void {
    this.#set(key, { value: undefined });
  }

  /** A layer over this one, for an operation that may yet be refused. */
  fork(): Overlay {
    return new Overlay(this);
  }

  /** Takes over a fork's changes. */
  adopt(fork: Overlay): void {
    for (const [key, change] of fork.#changes) this.#set(key, change);
  }

  /** Throws CanonicalJsonError now, and not at the end of the block, where it would fail all of that. */
  mustBeWritable(): void {
    for (const change of this.#changes.values()) textOf(change);
  }

  /** What differs from the reader below, as it was written: undefined removes. Each key once. */
  *changes(): Iterable<[key: string, value: string | undefined]> {
    for (const [key, change] of this.#changes) yield [key, textOf(change)];
  }

  /** In this layer. */
  hasWritten(key: string): boolean {
    return this.#changes.has(key);
  }

  changedKeys(): Iterable<string> {
    return this.#changes.keys();
  }

  #set(key: string, change: Change): void {
    this.#changes.set(key, change);
    for (const [name, listing] of this.#listings) {
      if (key.startsWith(listing.scope.prefix)) this.#listings.set(name, patched(listing, key, change.value));
    }
  }

  #listing(scope: Scope): Listing {
    const known = this.#listings.get(nameOf(scope));
    if (known) return known;
    const listing = this.#makeListing(scope);
    this.#listings.set(nameOf(scope), listing);
    return listing;
  }

  #makeListing(scope: Scope): Listing {
    const below = this.base instanceof Overlay ? this.base.#listing(scope) : this.base.listing?.(scope);
    if (below) return merged(below, this.#writtenKeys(scope.prefix).map((key) => [key, this.#changes.get(key)!.value]));
    const keys = [...this.list(scope.prefix)].map(([key]) => key);
    return narrowed({ keys, values: keys.map((key) => this.read(key)) }, scope);
  }

  #writtenKeys(prefix: string): string[] {
    return [...this.#changes.keys()].filter((key) => key.startsWith(prefix)).sort();
  }

  *#entry(key: string): Iterable<[string, string]> {
    const text = textOf(this.#changes.get(key)!);
    if (text !== undefined) yield [key, text];
  }
}

function textOf(change: Change): string | undefined {
  if (change.value === undefined) return undefined;
  return (change.text ??= canonicalJson(change.value));
}
