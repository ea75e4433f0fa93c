// Whether a relay is given blocks fast enough: whoever doles them out is never silent, and the others drop old blocks meanwhile.

/** Heights at one moment. */
export interface Look {
  own: number;
  /** What f+1 of the others say at least, as far as so many answer. With few, a faulty one can lower it. */
  sure: number;
  /** A faulty one can raise it. */
  highest: number;
}

/**
 * Of two looks, between which an honest source has had time to give all that it had. `isSlow`: behind, and it gets no more than
 * twice what the chain makes; by either figure, for a lie then costs only a new connection.
 */
export function keepingUp(before: Look | undefined, now: Look | undefined): { isBehind: boolean; isSlow: boolean } {
  if (!before || !now) return { isBehind: false, isSlow: false };
  const isBehindBy = (figure: keyof Look) => now.own < Math.min(before[figure], now[figure]);
  const isSlowBy = (figure: keyof Look) => isBehindBy(figure) && now.own - before.own <= 2 * Math.max(0, now[figure] - before[figure]);
  return { isBehind: isBehindBy('sure'), isSlow: isSlowBy('sure') || isSlowBy('highest') };
}

/**
 * Whether a relay that gets no blocks has the last one: `enough` (f+1) of its sources have the same height, so that the rest are no quorum.
 * One alone may be cut off itself, as a relay says that is not up to date.
 */
export const isUpToDate = (own: number, sources: readonly { height: number; upToDate?: boolean }[], enough: number): boolean =>
  sources.filter(({ height, upToDate }) => height === own && upToDate !== false).length >= enough;
