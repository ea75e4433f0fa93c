// Who is still asked for the parts of one snapshot, and for which part.
import type { SnapshotSource } from './snapshotSource.js';

/** Requests in a row that one peer may leave unanswered. */
const MAX_FAILURES = 3;

/** A snapshot that fewer than so many give is fetched only `until` then, by performance.now(): all of them may be faulty, and slow. */
export interface Alone {
  fewerThan: number;
  until: number;
}

interface Standing {
  failures: number;
  /** It said that it does not have this snapshot. */
  lacksIt: boolean;
  /** The part that it is asked for now. */
  part?: number;
  /** Parts that it was asked for while another was. */
  helpedWith: Set<number>;
}

export class PartSources {
  readonly #standings: Map<SnapshotSource, Standing>;

  /** `rivals`: how many offer another snapshot. */
  constructor(
    sources: readonly SnapshotSource[],
    private readonly rivals: number,
    private readonly alone?: Alone,
  ) {
    this.#standings = new Map(sources.map((source) => [source, { failures: 0, lacksIt: false, helpedWith: new Set() }]));
  }

  /** Nobody has this snapshot any more, or fewer than offer another: one alone can give its own as slowly as it likes. */
  get isUnknown(): boolean {
    return this.#standings.size > 0 && this.#count(({ lacksIt }) => !lacksIt) < this.rivals;
  }

  isAsked(source: SnapshotSource): boolean {
    const isLate = this.alone !== undefined && performance.now() > this.alone.until && this.#count(gives) < this.alone.fewerThan;
    return !this.isUnknown && !isLate && gives(this.#of(source));
  }

  /** Whether `source` is asked for `part`, until `release`. Beside one other at most, and that once: on a narrow line, honest ones make each other late. */
  assign(source: SnapshotSource, part: number): boolean {
    const standing = this.#of(source);
    const others = this.#count((other) => other.part === part);
    if (others > 1 || (others === 1 && standing.helpedWith.has(part))) return false;
    if (others === 1) standing.helpedWith.add(part);
    standing.part = part;
    return true;
  }

  release(source: SnapshotSource): void {
    delete this.#of(source).part;
  }

  answered(source: SnapshotSource, how: 'Delivered' | 'Failed' | 'Wrong' | 'LacksIt'): void {
    const standing = this.#of(source);
    if (how === 'LacksIt') standing.lacksIt = true;
    else standing.failures = { Delivered: 0, Failed: standing.failures + 1, Wrong: MAX_FAILURES }[how];
  }

  #of(source: SnapshotSource): Standing {
    return this.#standings.get(source)!;
  }

  #count(is: (standing: Standing) => boolean): number {
    return [...this.#standings.values()].filter(is).length;
  }
}

const gives = ({ lacksIt, failures }: Standing): boolean => !lacksIt && failures < MAX_FAILURES;
