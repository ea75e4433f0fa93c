// How much of this process's time the messages of one peer may take: one that sends without end would leave nothing for the others.

/** Of the time that passes. */
const SHARE = 0.25;
/** What may be taken at once, as while a validator catches up. */
const BURST_MS = 1_000;
/** No piece of work takes longer: a process that stood still meanwhile does not hold it against the peer. */
const LONGEST_MS = 250;

export class TimeShare {
  #taken = 0;
  #at = 0;

  /** Work took from `began` to `now`, in ms; returns for how long nothing more is to be read. */
  took(began: number, now: number): number {
    const work = Math.min(now - began, LONGEST_MS);
    // Nor does the rest of that time count for it: very long work would earn more than it costs.
    this.#taken = Math.max(0, this.#taken - (began - this.#at + work) * SHARE) + work;
    this.#at = now;
    return Math.max(0, (this.#taken - BURST_MS) / SHARE);
  }
}
