// A peer that a snapshot can be asked of, over a link or over HTTP.

/** The largest answer takes 8 s at 4 Mbit/s. */
export const ANSWER_WITHIN_MS = 10_000;

/** Both reject when it does not deliver; undefined = it has none, or not this one. */
export interface SnapshotSource {
  readonly name: string;
  manifest(): Promise<unknown>;
  /** `from`: only of a part that came in pieces. */
  part(height: number, depth: number, index: number, from?: number): Promise<unknown>;
}
