// Something that the operator does to an object in the cluster: what its receipt says, and by what another leader sees whether it was done. Pure.
import type { Payloads } from '../../chain/types.js';
import type { KubeObject, RESOURCES } from '../../kube/kubeObject.js';
import { cutText } from '../../receipts/write/buildStatement.js';

export type Report = Payloads['reconcile.report'];

/** What a deed leaves in the cluster. */
export interface Trace {
  kind: keyof typeof RESOURCES;
  namespace?: string | undefined;
  name: string;
  /** Absent where the deed may make the object. */
  uid?: string | undefined;
  /** While the object is at one of these resourceVersions, the deed has changed nothing. */
  unlessAt?: string[];
  /** The deletionTimestamp that it had before, of one whose removal is hastened. */
  wasDue?: string | undefined;
  /** What it has afterwards, with null for what it has not. */
  has: object | 'gone';
}

export interface Deed {
  /** What the receipt is about. */
  object: Report['object'];
  reason: string;
  action: string;
  trace: Trace;
}

const REASON_BYTES = 1_000;
const ACTION_BYTES = 500;
/** Of one receipt. */
export const MOST_ACTIONS = 16;
const FOUND = ' (found done afterwards)';
const LATE = ' (reported afterwards)';

const endingIn = (ending: string, reason: string): string => cutText(reason, REASON_BYTES - ending.length) + ending;

/** Of a report that is sent again: receipts of later deeds may have come before it. */
export const asLate = (report: Report): Report => ([FOUND, LATE].some((ending) => report.reason.endsWith(ending)) ? report : { ...report, reason: endingIn(LATE, report.reason) });

/** The API server leaves out empty lists, and adds defaults. */
function holds(live: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted)) {
    const items = (live ?? []) as unknown[];
    return items.length === wanted.length && wanted.every((item, index) => holds(items[index], item));
  }
  if (typeof wanted !== 'object' || wanted === null) return (live ?? null) === wanted;
  return Object.entries(wanted).every(([key, value]) => holds((live as Record<string, unknown> | undefined)?.[key], value));
}

/** `live`: the object of that name, as the API server has it now. */
export function isLeft({ uid, unlessAt = [], wasDue, has }: Trace, live: KubeObject | undefined): boolean {
  if (!live || (uid !== undefined && live.metadata.uid !== uid)) return has === 'gone';
  if (unlessAt.includes(live.metadata.resourceVersion ?? '')) return false;
  return has === 'gone' ? live.metadata.deletionTimestamp !== wasDue : holds(live, has);
}

/** No more than a receipt takes of them. */
export const asKept = (deeds: readonly Deed[]): Deed[] =>
  deeds.slice(0, MOST_ACTIONS).map(({ object, reason, action, trace }) => ({ object, reason: cutText(reason, REASON_BYTES), action: cutText(action, ACTION_BYTES), trace }));

/** One receipt for the deeds of a pass, at least one; it is about the object of the first. `isFound`: nobody saw them succeed, only their traces. */
export function reportOf(deeds: readonly Deed[], isFound = false): Report {
  const reason = [...new Set(deeds.map((deed) => deed.reason))].join('; ');
  return {
    object: deeds[0]!.object,
    generation: 0,
    outcome: 'applied',
    reason: endingIn(isFound ? FOUND : '', reason),
    actions: asKept(deeds).map(({ action }) => action),
  };
}
