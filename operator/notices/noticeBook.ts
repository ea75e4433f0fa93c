// Which notices the flows of each namespace call for, since when, and which were taken. It holds no more than what runs calls for.
import type { Notice } from './notice.js';

/** For so long a flow may go on of which its recipient has not been told. */
export const TOLD_WITHIN_MS = 10 * 60_000;

export interface Owed {
  notice: Notice;
  /** ms since the epoch; 0 when it was taken. */
  since: number;
  /** When it was first called for; `since` may be that of one before it. */
  first: number;
  /** How often it was refused. */
  refused: number;
}

const isLate = ({ since }: Owed, now: number): boolean => since > 0 && now >= since + TOLD_WITHIN_MS;

/** What the NetworkPolicy of a class and region of data has to know of its notices. */
export interface Told {
  late: readonly Notice[];
  /** For whoever leads next. */
  written: string;
}

/** When the next one is late, ms since the epoch. */
export function nextLate(owed: readonly Owed[], now: number): number | undefined {
  const next = owed.filter((one) => one.since > 0 && !isLate(one, now)).reduce((least, { since }) => Math.min(least, since + TOLD_WITHIN_MS), Infinity);
  return next === Infinity ? undefined : next;
}

/** An annotation's size is limited; what is not in it is told again by the next leader. */
const WRITTEN = 4_000;

/** Undefined where there is nobody to tell. */
export function toldOf(owed: readonly Owed[], now: number): Told | undefined {
  if (owed.length === 0) return undefined;
  const entries = owed.slice(0, WRITTEN).map(({ notice, since, first }) => [notice.key, since === 0 ? 0 : first] as const);
  return { late: owed.filter((one) => isLate(one, now)).map(({ notice }) => notice), written: JSON.stringify(Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)))) };
}

/** Anybody may have written it. */
export function readOwed(text: string | undefined): ReadonlyMap<string, number> {
  try {
    const entries = Object.entries(JSON.parse(text ?? '{}') as Record<string, unknown>);
    return new Map(entries.filter((entry): entry is [string, number] => typeof entry[1] === 'number' && entry[1] >= 0));
  } catch {
    return new Map();
  }
}

const flowOf = ({ to, rule, classification, sourceRegion, destinationRegion }: Notice): string => JSON.stringify([to, rule, classification, sourceRegion, destinationRegion]);

/** What goes untold leaves its time to those of its flow that wait: else a new name for the pod, or for its owner, would gain ten minutes again and again. */
function handOnTimes(before: ReadonlyMap<string, Owed>, owed: ReadonlyMap<string, Owed>): void {
  const oldest = new Map<string, number>();
  for (const [key, { notice, since }] of before) if (since > 0 && !owed.has(key)) oldest.set(flowOf(notice), Math.min(since, oldest.get(flowOf(notice)) ?? since));
  if (oldest.size > 0) for (const one of owed.values()) one.since = Math.min(one.since, oldest.get(flowOf(one.notice)) ?? Infinity);
}

export class NoticeBook {
  /** By namespace, then by key. */
  readonly #owed = new Map<string, Map<string, Owed>>();

  /** `before`: as another leader left it, asked for where nothing is known of the namespace. */
  want(namespace: string, notices: readonly Notice[], now: number, before: () => ReadonlyMap<string, number>): Owed[] {
    const known = this.#owed.get(namespace);
    if (notices.length === 0) {
      this.#owed.delete(namespace);
      return [];
    }
    const left = known ? undefined : before();
    const sinceOf = ({ key }: Notice) => known?.get(key)?.since ?? Math.min(left?.get(key) ?? now, now);
    const owed = new Map<string, Owed>();
    for (const notice of notices) {
      const other = owed.get(notice.key)?.notice.sender;
      if (!other || notice.sender.admitted < other.admitted) owed.set(notice.key, { notice, since: sinceOf(notice), first: known?.get(notice.key)?.first ?? sinceOf(notice), refused: known?.get(notice.key)?.refused ?? 0 });
    }
    if (known) handOnTimes(known, owed);
    this.#owed.set(namespace, owed);
    return [...owed.values()];
  }

  /** What this recipient is still to be told, so many at most; namespaces take turns, and what it has refused comes last. */
  waitingFor(to: string, limit: number): Notice[] {
    const waiting = [...this.#owed.values()].flatMap((owed) => [...owed.values()].filter(({ notice, since }) => since > 0 && notice.to === to).map((one, turn) => ({ ...one, turn })));
    return waiting
      .toSorted((a, b) => a.refused - b.refused || a.turn - b.turn)
      .slice(0, limit)
      .map(({ notice }) => notice);
  }

  taken(notice: Notice): void {
    this.#change(notice, () => ({ since: 0 }));
    const flow = flowOf(notice);
    // Its recipient knows of the flow now, and the others have their own ten minutes.
    for (const one of this.#owed.get(notice.sender.namespace)?.values() ?? []) if (one.since > 0 && one.since < one.first && flowOf(one.notice) === flow) one.since = one.first;
  }

  refused(notice: Notice): void {
    this.#change(notice, ({ refused }) => ({ refused: refused + 1 }));
  }

  #change({ key, sender }: Notice, change: (owed: Owed) => Partial<Owed>): void {
    const owed = this.#owed.get(sender.namespace);
    const one = owed?.get(key);
    // Nothing may call for it any more.
    if (one) owed!.set(key, { ...one, ...change(one) });
  }
}
