// What was taken of one node or validator within the running windows, and for which kinds: nobody is punished twice for one kind in one window (agreement 4.3, 10.2).
import { OFFENCES, type Offence } from '../../economyTypes.js';
import { heirOf } from '../accounts/heirOf.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

/** A node's name can go to another account, which does not answer for the one before. */
export interface Suspect {
  subject: string;
  account: string;
}
interface Window {
  /** Until when (ms) its kind is not punished again. */
  until: number;
  slash: string;
  amount: number;
}
interface Liability {
  windows: Partial<Record<Offence, Window>>;
  /** Stake per node when the first of the running windows began, or since then where that is more: the cap of 10.2. */
  base: number;
  /** Since version 2; in version 1 it is of whoever has the name. */
  account?: string;
}
/** With those of other accounts that had the name. */
type LiabilityRecord = Liability & { others?: Liability[] };
const NOTHING: LiabilityRecord = { windows: {}, base: 0 };
const liabilityKey = (subject: string) => `liability/${subject}`;

function liabilitiesOf(state: Overlay, subject: string): Liability[] {
  const { others = [], ...last } = state.read<LiabilityRecord>(liabilityKey(subject)) ?? NOTHING;
  return [last, ...others];
}

function write(state: Overlay, subject: string, last: Liability, others: Liability[]): void {
  state.write(liabilityKey(subject), { ...last, ...(others.length === 0 ? {} : { others }) } satisfies LiabilityRecord);
}

const ownOf = (state: Overlay, all: Liability[], account: string): Liability =>
  all.find((one) => one.account === undefined || heirOf(state, one.account) === heirOf(state, account)) ?? NOTHING;
const openKinds = ({ windows }: Liability, timestamp: number): Offence[] => OFFENCES.filter((kind) => (windows[kind]?.until ?? 0) > timestamp);

/** Windows that are open at a time: their kinds, what they took together (µBPI), and the base of the cap; 0 when none is. */
export function openWindows(state: Overlay, { subject, account }: Suspect, timestamp: number): { kinds: Offence[]; taken: number; base: number } {
  const own = ownOf(state, liabilitiesOf(state, subject), account);
  const kinds = openKinds(own, timestamp);
  return { kinds, taken: kinds.reduce((sum, kind) => sum + own.windows[kind]!.amount, 0), base: kinds.length === 0 ? 0 : own.base };
}

/** Those that have ended are forgotten with it. */
export function openWindow(state: Overlay, { height, timestamp }: BlockContext, { subject, account, offence }: Suspect & { offence: Offence }, window: Window, base: number): void {
  const all = liabilitiesOf(state, subject);
  const own = ownOf(state, all, account);
  const running = Object.fromEntries(openKinds(own, timestamp).map((kind) => [kind, own.windows[kind]]));
  const others = all.filter((one) => one !== own && openKinds(one, timestamp).length > 0);
  write(state, subject, { windows: { ...running, [offence]: window }, base, ...(protocolAt(state, height) >= 2 ? { account } : {}) }, others);
}

/** What was no offence leaves no suspicion and does not count towards the cap. */
export function closeWindow(state: Overlay, subject: string, offence: Offence, slash: string): void {
  const all = liabilitiesOf(state, subject);
  const own = all.find(({ windows }) => windows[offence]?.slash === slash);
  if (!own) return;
  const { [offence]: _closed, ...windows } = own.windows;
  write(state, subject, { ...own, windows }, all.filter((one) => one !== own));
}

/** Version 1 did not write whose they are: `accountOf` a slash tells. */
export function renewLiabilities(state: Overlay, accountOf: (slash: string) => string): void {
  for (const [key] of [...state.list(liabilityKey(''))]) {
    const record = state.read<LiabilityRecord>(key)!;
    const [last] = OFFENCES.flatMap((kind) => record.windows[kind] ?? []).toSorted((a, b) => b.until - a.until);
    if (last) state.write(key, { ...record, account: accountOf(last.slash) } satisfies LiabilityRecord);
  }
}

/** Whether an offence of it is within its window, ms of block time. */
export const isSuspect = (state: Overlay, suspect: Suspect, timestamp: number): boolean => openWindows(state, suspect, timestamp).kinds.length > 0;
