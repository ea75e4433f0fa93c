// Whether a node is there, from what is seen of its kubelet: answers of its health address, or renewals of its lease. Pure: times are given.

export type Health = 'alive' | 'gone' | 'unknown';

/** A kubelet renews its lease every 10 s; one renewal may come late, a second not. */
const LEASE_STALE_MS = 15_000;
/** No lease is believed for longer, however late others are: Kubernetes' own lease duration. */
const LEASE_OVER_MS = 40_000;
/** Of a lease that states a longer duration, whose kubelet renews it less often, both limits are longer alike; so many times at most. */
const SLOWEST = 15;
/** Where many renewals come late it is the API server that is slow: a node is gone when its own is so much later than those of three quarters. */
const LATER_THAN_MOST = 1.7;
/** A lease that is gone for so long went with its node, and says nothing of how late others are. */
const FORGOTTEN_MS = 600_000;
/** Three probes in a row, 2 s apart, and the time they take: a busy machine misses one or two. */
const UNANSWERED_MS = 7_500;
/** An agent that was paused has made fewer in that time. */
const UNANSWERED_PROBES = 3;
/** Others answered those probes: else it may be the agent that reaches nobody. */
const MISSED_MS = 5_000;

interface Lease {
  /** When its renewal was seen. */
  at: number;
  renewTime: string;
  /** How many times longer than usual it is. */
  slowness: number;
  /** It was too late, and stays so whatever becomes of the others. */
  isOver?: true;
  /** It was given its time again after a pause that was long for it, and usual for who ended it. Once, or it would never be over among these. */
  wasSpared?: true;
}

const ageOf = ({ at, slowness }: Lease, now: number): number => (now - at) / slowness;

export class HealthBook {
  /** When the health address answered last. */
  readonly #answered = new Map<string, number>();
  /** How often it has not since. */
  readonly #missed = new Map<string, number>();
  /** Since when some have answered without a pause for all, and when one did last. */
  #heard = { since: 0, last: 0 };
  readonly #leases = new Map<string, Lease>();
  /** When the leases were asked for that were seen last. */
  #asked = -Infinity;
  /** When a renewal of any was seen last. */
  #renewed = 0;
  /** The API server did not answer since the last look at the leases. */
  #wasAway = false;
  /** The age of three quarters of the leases at the last looks: when most have been renewed after a delay, the others are still waiting. */
  #lateness: { at: number; ms: number }[] = [];

  /** The health address answered, or did not. What never answered says nothing. */
  answered(name: string, ok: boolean, now: number): void {
    this.#missed.set(name, ok ? 0 : (this.#missed.get(name) ?? 0) + 1);
    if (!ok) return;
    this.#heard = { since: now - this.#heard.last > UNANSWERED_MS ? now : this.#heard.since, last: now };
    this.#answered.set(name, now);
  }

  /** Of a node that has left: the next of its name is another, and its lease says nothing of how late others are. */
  forget(name: string): void {
    this.#answered.delete(name);
    this.#missed.delete(name);
    this.#leases.delete(name);
  }

  /** The leases could not be read. Kubelets may not have got to theirs either, and try again only after some seconds: each has its time again at the next look. */
  unread(): void {
    this.#wasAway = true;
  }

  /** All leases there are, by name with their renewal times and durations, as they were some time between `asked` and `now`; the doubt is in each one's favour. By change, not by its clock: the node's may be another one. */
  leases(renewals: Iterable<readonly [name: string, renewTime: string, durationSeconds?: number]>, now: number, asked = now): void {
    // It was overtaken.
    if (asked < this.#asked) return;
    this.#asked = asked;
    const there = new Map([...renewals].map(([name, renewTime, seconds = 0]) => [name, { renewTime, slowness: Math.min(SLOWEST, Math.max(1, (1_000 * seconds) / LEASE_OVER_MS)) }]));
    const renewed = [...there].filter(([name, { renewTime }]) => this.#leases.get(name)?.renewTime !== renewTime);
    // While none is renewed it is the cluster that cannot write them, as without etcd's quorum, and the pods of all nodes would be removed. Each has its time again then.
    if (this.#wasAway) this.#beginAnew(now);
    if (renewed.length > 0) this.#goOn(Math.min(...renewed.map(([, { slowness }]) => slowness)), now);
    for (const [name, lease] of renewed) this.#leases.set(name, { at: now, ...lease });
    for (const [name, { at }] of this.#leases) if (!there.has(name) && now - at > FORGOTTEN_MS) this.#leases.delete(name);
    const patienceMs = this.#patience(now);
    // Another was written while it was late already: else a pause for all may have begun.
    const wasPassed = (lease: Lease): boolean => ageOf(lease, this.#renewed) > LEASE_STALE_MS;
    for (const lease of this.#leases.values()) if (ageOf(lease, asked) > patienceMs && wasPassed(lease) && !this.#isStill(lease.slowness, now)) lease.isOver = true;
  }

  /** None was renewed for longer than one of this slowness may take. */
  #isStill(slowness: number, now: number): boolean {
    return now - this.#renewed > LEASE_STALE_MS * slowness;
  }

  /** Some were renewed, none of less `slowness`. Not by that of most: they may be the dead. */
  #goOn(slowness: number, now: number): void {
    if (this.#isStill(slowness, now)) this.#beginAnew(now);
    else for (const lease of this.#leases.values()) if (!lease.wasSpared && this.#isStill(lease.slowness, now)) Object.assign(lease, { at: now, wasSpared: true });
    this.#renewed = now;
  }

  #beginAnew(now: number): void {
    this.#wasAway = false;
    for (const lease of this.#leases.values()) if (!lease.isOver) lease.at = now;
  }

  /** How late a renewal may be, by how late those of others were lately. */
  #patience(now: number): number {
    const ages = [...this.#leases.values()].map((lease) => ageOf(lease, now)).sort((a, b) => a - b);
    this.#lateness = [...this.#lateness.filter(({ at }) => now - at < LEASE_STALE_MS), { at: now, ms: ages[Math.floor((ages.length - 1) * 0.75)] ?? 0 }];
    const most = Math.max(...this.#lateness.map(({ ms }) => ms));
    return Math.min(LEASE_OVER_MS, Math.max(LEASE_STALE_MS, LATER_THAN_MOST * most));
  }

  /** Where none of several answers, it is the agent that reaches none: the pods of all nodes would be removed. Each has its time again when some answer. */
  #isMissed(answered: number, now: number): boolean {
    const there = [...this.#answered.values()].filter((at) => now - at <= FORGOTTEN_MS);
    return there.length <= 1 || this.#heard.last - Math.max(answered, this.#heard.since) > MISSED_MS;
  }

  of(name: string, now: number): Health {
    const answered = this.#answered.get(name);
    if (answered !== undefined) return now - answered <= UNANSWERED_MS ? 'alive' : this.#missed.get(name)! >= UNANSWERED_PROBES && this.#isMissed(answered, now) ? 'gone' : 'unknown';
    const lease = this.#leases.get(name);
    if (!lease) return 'unknown';
    // As of the last look at the leases: what was not looked at is not held against a node.
    return lease.isOver ? 'gone' : 'alive';
  }
}
