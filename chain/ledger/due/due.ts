// What is to happen at a block time or height: index records in order of it, so that a block looks at nothing that is not due.
import type { Overlay } from '../state.js';
import { haltedMs } from './halts.js';

/** `at`: ms of block time; `height`: a block's. */
export type DueAt = { at: number } | { height: number };
export interface DueItem {
  key: string;
  moment: DueAt;
  kind: string;
  /** Of the record it is about; no slashes. */
  id: string;
}

const TIMES = 'due/t/';
const HEIGHTS = 'due/h/';
const DIGITS = 16;

function dueKey(moment: DueAt, kind: string, id: string): string {
  const [prefix, value] = 'at' in moment ? [TIMES, moment.at] : [HEIGHTS, moment.height];
  return `${prefix}${String(value).padStart(DIGITS, '0')}/${kind}/${id}`;
}

export function schedule(state: Overlay, moment: DueAt, kind: string, id: string): void {
  const halted = 'at' in moment ? haltedMs(state) : 0;
  state.write(dueKey(moment, kind, id), halted > 0 ? { haltedMs: halted } : {});
}

/** How long the chain has stood still since this was scheduled, ms. */
export function haltedSince(state: Overlay, moment: DueAt, kind: string, id: string): number {
  const scheduled = state.read<{ haltedMs?: number }>(dueKey(moment, kind, id));
  return scheduled ? haltedMs(state) - (scheduled.haltedMs ?? 0) : 0;
}

/** When a deadline that is shown as `at` ends: after a halt, more can be due than one block postpones. */
export const endOf = (state: Overlay, at: number, kind: string, id: string): number => at + haltedSince(state, { at }, kind, id);

export function unschedule(state: Overlay, moment: DueAt, kind: string, id: string): void {
  const key = dueKey(moment, kind, id);
  if (state.get(key) !== undefined) state.remove(key);
}

/** The first `limit` that are due, heights before times, each in order; what is left is due at the next block. */
export function dueItems(state: Overlay, { height, timestamp }: { height: number; timestamp: number }, limit: number): DueItem[] {
  const found: DueItem[] = [];
  for (const [prefix, now] of [
    [HEIGHTS, height],
    [TIMES, timestamp],
  ] as const) {
    for (const [key] of state.list(prefix)) {
      const [moment, kind, id] = key.slice(prefix.length).split('/') as [string, string, string];
      if (Number(moment) > now || found.length >= limit) break;
      found.push({ key, moment: prefix === TIMES ? { at: Number(moment) } : { height: Number(moment) }, kind, id });
    }
  }
  return found;
}

/** Ids of what is yet to come of a kind at a block time, the earliest first. */
export function awaited(state: Overlay, kind: string): string[] {
  return [...state.list(TIMES)].flatMap(([key]) => {
    const [, of, id] = key.slice(TIMES.length).split('/') as [string, string, string];
    return of === kind ? [id] : [];
  });
}
