// Whether a relay is given blocks fast enough: whoever doles them out is never silent, and the others drop old blocks meanwhile.

/** Heights at one moment. */
export interface Look {
  own: number;
  others: number;
}

/** Of two looks, between which an honest source has had time to give all that it had: 'slow' is behind, and gets no more than twice what the chain makes. */
export function keepingUp(before: Look | undefined, now: Look | undefined): 'in step' | 'catching up' | 'slow' {
  if (!before || !now || now.own >= Math.min(before.others, now.others)) return 'in step';
  return now.own - before.own > 2 * Math.max(0, now.others - before.others) ? 'catching up' : 'slow';
}
