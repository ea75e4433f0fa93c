// A moment that is both shown and waited from.

/** Now. A clock that is set afterwards changes nothing of it. */
export class Moment {
  /** To be shown; ms since the epoch. */
  readonly at = Date.now();
  readonly #steady = performance.now();

  get agoMs(): number {
    return performance.now() - this.#steady;
  }
}
