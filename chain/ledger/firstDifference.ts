// Where two JSON values first differ, for messages that say so. A member that is undefined counts as absent.
import { isObject, own, sameJson } from '../../api/sameJson.js';

/** Path of the first member, in order of names, in which two JSON values differ. */
export function firstDifference(given: unknown, wanted: unknown, path: string): string | undefined {
  if (sameJson(given, wanted)) return undefined;
  if (!isObject(given) || !isObject(wanted) || Array.isArray(given) !== Array.isArray(wanted)) return path;
  const list = Array.isArray(wanted);
  const names = [...new Set([...Object.keys(wanted), ...Object.keys(given)])];
  const name = (list ? names : names.sort()).find((member) => !sameJson(own(given, member), own(wanted, member)))!;
  return firstDifference(own(given, name), own(wanted, name), list ? `${path}[${name}]` : `${path}.${name}`);
}
