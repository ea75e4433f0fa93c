// What of a pod its admission verdict binds to: the whole spec but the node, which only a certified decision may set, and what may change while the pod waits.
import { withNumbersAsText } from '../../api/withNumbersAsText.js';
import type { PodLike } from './podLike.js';

/** They grant nothing: scheduling gates are lifted between admission and placement, and the time that a pod may run can be shortened at any time. */
const CHANGING = ['schedulingGates', 'activeDeadlineSeconds'];

/**
 * Plain JSON to be hashed with canonical JSON; of JSON as the API server sends it, not of a client library's objects, which drop
 * fields they do not know. Numbers that are not whole (none in today's API) are written as text.
 */
export function podSpecSubject({ spec = {} }: PodLike, changing: readonly string[] = CHANGING): unknown {
  const rest = Object.fromEntries(Object.entries(spec).filter(([field]) => field !== 'nodeName' && !changing.includes(field)));
  return withNumbersAsText(rest);
}
