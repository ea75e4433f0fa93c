// Whether a PolicyException ends in time: the ledger refuses one that does not, and who signs, tests or applies it is told before.
import { DAY_MS, MINUTE_MS } from '../api/durations.js';
import type { PolicyExceptionSpec } from '../api/index.js';

const LONGEST_MS = 366 * DAY_MS;

/** At `time`, in ms. `maxMinutes`: of a break-glass, what its cluster allows, where that is known. Validators record these texts. */
export function timeFault(name: string, { expiresAt, breakGlass }: PolicyExceptionSpec, time: number, maxMinutes = Infinity): { code: 'Expired' | 'TooLong'; message: string } | undefined {
  const left = Date.parse(expiresAt) - time;
  const at = `spec.expiresAt ${expiresAt} of PolicyException ${name}`;
  if (!(left > 0)) return { code: 'Expired', message: `${at} is past; give it a later one and have it signed again` };
  if (!breakGlass) return left > LONGEST_MS ? { code: 'TooLong', message: `${at} is more than 366 days ahead; let it end earlier and renew it` } : undefined;
  if (left > maxMinutes * MINUTE_MS)
    return { code: 'TooLong', message: `${at} is more than ${maxMinutes} minutes ahead, the most that EncCluster ${breakGlass.cluster} allows; let it end earlier and have it signed again when it must last` };
  return undefined;
}
