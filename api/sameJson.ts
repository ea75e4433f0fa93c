// Whether two JSON values are the same. A member that is undefined counts as absent.

export const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;
export const own = (value: Record<string, unknown>, name: string) => (Object.hasOwn(value, name) ? value[name] : undefined);

/** True exactly when both have the same canonical JSON, at a fraction of its cost. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!isObject(a) || !isObject(b) || Array.isArray(a) !== Array.isArray(b)) return false;
  if (Array.isArray(a))
    return a.length === (b as unknown as unknown[]).length && a.every((item, i) => sameJson(item, (b as unknown as unknown[])[i]));
  for (const name of Object.keys(a)) if (!sameJson(a[name], own(b, name))) return false;
  for (const name of Object.keys(b)) if (b[name] !== undefined && own(a, name) === undefined) return false;
  return true;
}
