// Decides whether the chain is halted and who is missing: pure, asked once a second and by the API.
import type { Halt } from './api/context.js';
import type { Moment } from './moment.js';

export interface Heard {
  index: number;
  address: string;
  connected: boolean;
  /** When the link went down, or was last heard; ms since the epoch. */
  lastHeardAt: number | undefined;
  since: number;
  /** How long the link has been up, or down. */
  agoMs: number;
}
/** This validator has voted to change the round, and no quorum has. */
export interface AwaitedVotes {
  since: Pick<Moment, 'at' | 'agoMs'>;
  /** Indices of the members that have not voted in a round that every correct one gets to. */
  from: number[];
}
export interface HaltInput {
  blockTimeMs: number;
  /** When the head was committed here, or this validator started, whichever is later. */
  progress: Pick<Moment, 'at' | 'agoMs'>;
  /** For so long blocks may be held back on their way here. */
  holdMs?: number | undefined;
  peers: Heard[];
  votes?: (AwaitedVotes & { quorum: number; baseTimeoutMs: number }) | undefined;
}

const LEAST_PATIENCE_MS = 10_000;

/** No block for so long means halted. */
export function patienceMs(blockTimeMs: number): number {
  return Math.max(3 * blockTimeMs, LEAST_PATIENCE_MS);
}

/** `missing` are those without a link, each since it was heard last, and the silent. */
export function haltOf(input: HaltInput): Halt | null {
  const { blockTimeMs, progress, holdMs = 0, peers } = input;
  if (progress.agoMs <= patienceMs(blockTimeMs) + holdMs) return null;
  const gone = peers.filter(({ connected }) => !connected).map(({ index, address, lastHeardAt, since }) => ({ index, address, since: Math.min(lastHeardAt ?? since, since) }));
  return { since: progress.at, missing: [...gone, ...silentOf(input)].sort((a, b) => a.index - b.index) };
}

/** Those that have had a link and a reason to vote for longer than a correct one needs to leave round 0: a block time and a timeout. */
function silentOf({ blockTimeMs, peers, votes }: HaltInput): Halt['missing'] {
  if (!votes) return [];
  const graceMs = patienceMs(blockTimeMs) / 2 + votes.baseTimeoutMs;
  const linked = peers.filter(({ connected, agoMs }) => connected && agoMs > graceMs);
  // A correct one that was started anew does not vote until it has heard a quorum.
  if (votes.since.agoMs <= graceMs || linked.length + 1 < votes.quorum) return [];
  return linked.filter(({ index }) => votes.from.includes(index)).map(({ index, address }) => ({ index, address, since: votes.since.at, silent: true }));
}

export function describeAbsence({ since, silent }: Pick<Halt['missing'][number], 'since' | 'silent'>): string {
  return `${silent ? 'connected, but no vote' : 'not heard'} since ${new Date(since).toISOString()}`;
}

/** One line for the log and the terminal. */
export function describeHalt({ since, missing }: Halt): string {
  const at = new Date(since).toISOString();
  if (missing.length === 0) return `no block since ${at}, although every validator is connected`;
  const who = missing.map((one) => `${one.address} (${describeAbsence(one)})`);
  return `no block since ${at}: missing ${who.join(', ')}`;
}
