// Keeps a namespace's cut while one of its pods is being labelled, and until the watch should have told of that label.
import { isDeclined } from '../../kube/kubeError.js';

/** By then the watch has told of a label that was written, or the API server is asked. */
const SEEN_WITHIN_MS = 10_000;
/** A patch that got no answer may be carried out until the API server gives it up. */
const LATE_MS = 60_000;

export class HeldCuts {
  /** By namespace; ms since the epoch. */
  readonly #until = new Map<string, number>();
  readonly #underWay = new Set<{ namespace: string }>();

  constructor(private readonly now: () => number) {}

  /** Settles as `cutting`. */
  async during<T>(namespace: string, cutting: () => Promise<T>): Promise<T> {
    const own = { namespace };
    this.#underWay.add(own);
    this.hold(namespace);
    try {
      return await cutting();
    } catch (error) {
      if (!isDeclined(error)) this.hold(namespace, LATE_MS);
      throw error;
    } finally {
      this.#underWay.delete(own);
      this.hold(namespace);
    }
  }

  hold(namespace: string, ms = SEEN_WITHIN_MS): void {
    this.#until.set(namespace, Math.max(this.#until.get(namespace) ?? 0, this.now() + ms));
  }

  /** When to review it, ms since the epoch. */
  until(namespace: string): number | undefined {
    return this.#until.get(namespace);
  }

  /** Also past its time, until it is reviewed: a slow pass does not remove a cut that was asked for meanwhile. */
  has(namespace: string): boolean {
    return this.#until.has(namespace);
  }

  /** At the beginning of a pass: lets it go if its time is over. */
  review(namespace: string): void {
    if ((this.#until.get(namespace) ?? Infinity) > this.now()) return;
    if ([...this.#underWay].some((one) => one.namespace === namespace)) this.hold(namespace);
    else this.#until.delete(namespace);
  }
}
