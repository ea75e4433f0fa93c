// Remembers what was read of the state at the head, parsed, from one block to the next: most operations ask for the same few records.
import { LRUCache } from 'lru-cache';
import { parseJson } from '../../crypto/parseJson.js';
import { weightOfJson } from '../../api/weightOfJson.js';
import { stateKeys } from '../types.js';
import { merged, nameOf, narrowed, type Listing, type Scope } from './listing.js';
import type { StateReader } from './state.js';

/** Then all is forgotten. */
const MAX_RECORDS = 4_096;
const MAX_CHARACTERS = 8 * 2 ** 20;
/** Longer listings are not kept: they would hold most of the state in memory. */
const MAX_LISTED = 4_096;
/** But for what placement asks for: in a large cluster each block would read tens of thousands of records again. */
const ALWAYS_KEPT: readonly string[] = [stateKeys.node(''), stateKeys.placed(''), stateKeys.repelling('')];
/** Those asked for last: every block looks at each of them, and each namespace and group of pods has one of its own. */
const MAX_LISTINGS = 256;

interface Known {
  text: string | undefined;
  weight: number;
  /** What the text says; absent until it is asked for. It is parsed from the text even where the value that was written is at hand, so that a program that has just started sees the same. */
  value?: unknown;
}

export class CachedState implements StateReader {
  readonly #known = new Map<string, Known>();
  /** Weights of the texts in #known. */
  #characters = 0;
  readonly #listings = new LRUCache<string, Listing>({ max: MAX_LISTINGS });
  /** By prefix, from when they were first asked for. */
  readonly #alwaysKept = new Map<string, Listing>();

  constructor(private readonly base: StateReader) {}

  get(key: string): string | undefined {
    return this.#record(key).text;
  }

  list(prefix: string): Iterable<[key: string, value: string]> {
    return this.base.list(prefix);
  }

  value(key: string): unknown {
    const known = this.#record(key);
    if (known.text === undefined) return undefined;
    return (known.value ??= parseJson(known.text));
  }

  listing(scope: Scope): Listing {
    const { prefix, namespace } = scope;
    const isAlwaysKept = ALWAYS_KEPT.includes(prefix);
    const kept = isAlwaysKept && namespace === undefined ? this.#alwaysKept : this.#listings;
    const known = kept.get(nameOf(scope));
    if (known) return known;
    const listing = namespace === undefined ? this.#read(prefix) : narrowed(this.listing({ prefix }), scope);
    if (isAlwaysKept || listing.keys.length <= MAX_LISTED) kept.set(nameOf(scope), listing);
    return listing;
  }

  /** The state below has changed by a block; each key once. */
  changed(changes: readonly [key: string, value: string | undefined][]): void {
    for (const [key, text] of changes) if (this.#known.has(key)) this.#remember(key, text);
    const byPrefix = new Map<string, [string, unknown][]>();
    for (const kept of [this.#alwaysKept, this.#listings]) {
      // The oldest first: what is put anew counts as asked for.
      for (const [name, listing] of [...kept.entries()].reverse()) {
        const { prefix } = listing.scope;
        if (!byPrefix.has(prefix)) byPrefix.set(prefix, parsedInOrder(changes.filter(([key]) => key.startsWith(prefix))));
        const after = merged(listing, byPrefix.get(prefix)!);
        if (after !== listing) kept.set(name, after);
      }
    }
  }

  #read(prefix: string): Listing {
    const entries = [...this.base.list(prefix)];
    return { scope: { prefix }, keys: entries.map(([key]) => key), values: entries.map(([, text]) => parseJson(text)) };
  }

  #record(key: string): Known {
    return this.#known.get(key) ?? this.#remember(key, this.base.get(key));
  }

  #remember(key: string, text: string | undefined): Known {
    const known: Known = { text, weight: weightOfJson(text ?? '') };
    this.#characters += known.weight - (this.#known.get(key)?.weight ?? 0);
    if (this.#known.size >= MAX_RECORDS || this.#characters > MAX_CHARACTERS) {
      this.#known.clear();
      this.#characters = known.weight;
    }
    this.#known.set(key, known);
    return known;
  }
}

const parsedInOrder = (changes: readonly [key: string, value: string | undefined][]): [string, unknown][] =>
  changes.map(([key, text]): [string, unknown] => [key, text === undefined ? undefined : parseJson(text)]).sort(([a], [b]) => (a < b ? -1 : 1));
