// Blocks that nobody waits for may be held back from a listener that asks for it, and sent together with a later one: at rest it wakes, and checks a certificate, once for several.
import { predicateIn } from '../receipts/predicateIn.js';
import { ROUTINE, UNHURRIED } from './patience.js';
import type { FinalisedBlock } from './types.js';

export interface Hold {
  /** A block is sent, with those before it, when its time is so much later than that of the last one sent; 0 = none is held. */
  ms: number;
  /** Blocks with beats of nodes are held too. */
  beats: boolean;
}

const MOST_SECONDS = 10;
/** Where no later block comes, held ones are sent so long after the time asked for is over. Less than a client's `quietMs`. */
export const HOLD_SLACK_MS = 2_500;

/** Headers of a request for the event stream. A preference (RFC 7240), because nodes of release 0.1.0 refuse a parameter that they do not know. */
export const preferHold = ({ ms, beats }: Hold): Record<string, string> => (ms > 0 ? { prefer: `hold=${ms / 1_000}${beats ? '; beats' : ''}` } : {});

/** What a Prefer header asks for; what is not understood is ignored (RFC 7240, section 2). */
export function holdIn(prefer = ''): Hold {
  const [, seconds = 0, beats] = /(?:^|,) *hold=(\d{1,6}(?:\.\d{1,3})?)( *; *beats)? *(?:[,;]|$)/i.exec(prefer) ?? [];
  return { ms: Math.min(Number(seconds), MOST_SECONDS) * 1_000, beats: beats !== undefined };
}

/** Whether it is empty, or holds only what validators report of themselves. A receipt is parsed only where its text suggests so, and then it is: a label could make it look alike. */
export function mayBeHeld({ statements }: Pick<FinalisedBlock, 'statements'>, { beats }: Pick<Hold, 'beats'> = { beats: false }): boolean {
  const isOf = (text: string) => (type: string) => text.includes(`"operationType":"${type}"`) && predicateIn(text).operationType === type;
  return statements.every((text) => (beats ? ROUTINE : UNHURRIED).some(isOf(text)));
}
