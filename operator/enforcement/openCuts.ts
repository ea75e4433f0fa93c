// In which namespaces the NetworkPolicy that cuts pods off cannot be relied on: its tenant opens it again and again, or keeps it from being written. Times are in ms; what is counted expires by this process's own clock.
import { boundedCache } from '../../api/boundedCache.js';

/** Namespaces go, and nobody tells of that here. */
const REMEMBERED = 20_000;
/** Whoever opens a cut more often within a minute keeps it open, however soon it is put right. */
const REOPENED_AT_MOST = 2;
/** So does whoever keeps it from being as wanted for so long in all, as by filling a quota or by writing it without pause. */
const UNWRITTEN = { atMostMs: 20_000, withinMs: 600_000 };
const LOOK_EVERY_MS = 2_000;

export class OpenCuts {
  /** How often it was put right since the first time in a minute. */
  readonly #reopened = boundedCache<number>(REMEMBERED, { ttl: 60_000, noUpdateTTL: true });
  /** For how long it could not be written before, and since when it cannot be now. */
  readonly #unwritten = boundedCache<{ ms: number; since?: number | undefined }>(REMEMBERED, { ttl: UNWRITTEN.withinMs, noUpdateTTL: true });
  readonly #timers = new Map<string, NodeJS.Timeout>();

  isKeptOpen(namespace: string): boolean {
    return (this.#reopened.get(namespace) ?? 0) > REOPENED_AT_MOST;
  }

  mended(namespace: string): void {
    this.#reopened.set(namespace, (this.#reopened.get(namespace) ?? 0) + 1);
  }

  /** It is seen to be open, or the API server did not take it, for what it is or by a rule of its namespace. True when that is once too often. */
  failed(namespace: string, now: number): boolean {
    const { ms = 0, since = now } = this.#unwritten.get(namespace) ?? {};
    this.#unwritten.set(namespace, { ms, since });
    if (ms + now - since < UNWRITTEN.atMostMs || this.isKeptOpen(namespace)) return false;
    this.#reopened.set(namespace, Infinity);
    return true;
  }

  /** It is as wanted, or none is wanted. */
  settled(namespace: string, now: number): void {
    clearTimeout(this.#timers.get(namespace));
    this.#timers.delete(namespace);
    const { ms = 0, since } = this.#unwritten.get(namespace) ?? {};
    if (since !== undefined) this.#unwritten.set(namespace, { ms: ms + now - since });
  }

  /** Calls `look` soon, unless it is settled or kept open by then: one edit can stall all writes that follow, and nothing else would tell. */
  lookAgain(namespace: string, look: () => void): void {
    if (this.#timers.has(namespace) || this.isKeptOpen(namespace)) return;
    this.#timers.set(namespace, setTimeout(() => this.#timers.delete(namespace) && look(), LOOK_EVERY_MS).unref());
  }
}
