// What most validators say, of things that none of them can prove.

/** The first of those whose key most have; among these, the further keys decide in the same way. */
export function mostCommon<T>(items: readonly T[], ...keys: ((item: T) => string)[]): T | undefined {
  const [keyOf, ...further] = keys;
  if (!keyOf) return items[0];
  const alike = items.map((item) => items.filter((other) => keyOf(other) === keyOf(item)));
  return mostCommon(alike.toSorted((a, b) => b.length - a.length)[0] ?? [], ...further);
}
