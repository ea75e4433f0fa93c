// The parsed records of a prefix, or those of one namespace among them, kept up to date without being read again. A listing never changes: each change gives another.
import { lowerBound } from './sortedKeys.js';

export interface Scope {
  prefix: string;
  /** Only records whose member `namespace` is this. */
  namespace?: string | undefined;
}
/** In key order. */
export interface Listing {
  scope: Scope;
  keys: readonly string[];
  values: readonly unknown[];
}

export const nameOf = ({ prefix, namespace }: Scope): string => (namespace === undefined ? prefix : `${prefix}\0${namespace}`);

const belongs = ({ namespace }: Scope, value: unknown): boolean => value !== undefined && (namespace === undefined || (value as { namespace?: unknown }).namespace === namespace);

/** `scope` has the prefix of `whole`. */
export function narrowed(whole: Pick<Listing, 'keys' | 'values'>, scope: Scope): Listing {
  const keys: string[] = [];
  const values: unknown[] = [];
  whole.values.forEach((value, at) => {
    if (!belongs(scope, value)) return;
    keys.push(whole.keys[at]!);
    values.push(value);
  });
  return { scope, keys, values };
}

/** With one record of its prefix written, or removed by undefined. */
export function patched(listing: Listing, key: string, value: unknown): Listing {
  const { scope, keys, values } = listing;
  const at = lowerBound(keys, key);
  const isPresent = keys[at] === key;
  if (!belongs(scope, value)) return isPresent ? { scope, keys: keys.toSpliced(at, 1), values: values.toSpliced(at, 1) } : listing;
  if (isPresent) return { scope, keys, values: values.with(at, value) };
  return { scope, keys: keys.toSpliced(at, 0, key), values: values.toSpliced(at, 0, value) };
}

/** The same with many, each key once and in order; in proportion to its length, however many they are. Values that did not change stay the same objects, so that what was worked out of them stands. */
export function merged(listing: Listing, changes: readonly (readonly [key: string, value: unknown])[]): Listing {
  const { scope } = listing;
  const keys: string[] = [];
  const values: unknown[] = [];
  let next = 0;
  const keepUpTo = (end: number): void => {
    for (; next < end; next++) {
      keys.push(listing.keys[next]!);
      values.push(listing.values[next]);
    }
  };
  for (const [key, value] of changes) {
    const at = lowerBound(listing.keys, key);
    const [isPresent, isWanted] = [listing.keys[at] === key, belongs(scope, value)];
    if (!isPresent && !isWanted) continue;
    keepUpTo(at);
    if (isPresent) next += 1;
    if (!isWanted) continue;
    keys.push(key);
    values.push(value);
  }
  if (next === 0 && keys.length === 0) return listing;
  keepUpTo(listing.keys.length);
  return { scope, keys, values };
}
