// A peer that a snapshot can be asked of, over a link or over HTTP.

/** The largest answer takes 8 s at 4 Mbit/s. */
export const ANSWER_WITHIN_MS = 10_000;
/** Answers of several peers share this node's line: six of the largest, at 4 Mbit/s. */
export const NARROW_LINE_MS = 5 * ANSWER_WITHIN_MS;

/** How long a part is waited for, when those of `late` peers have not come in time. If they are more than can be faulty, it is the line. */
export const partWithinMs = (late: number, faulty: number): number => (late > faulty ? NARROW_LINE_MS : ANSWER_WITHIN_MS);

/** Both reject when it does not deliver; undefined = it has none, or not this one. */
export interface SnapshotSource {
  readonly name: string;
  manifest(): Promise<unknown>;
  /** `from`: only of a part that came in pieces. */
  part(height: number, depth: number, index: number, from?: number): Promise<unknown>;
}
