// Why validators refuse a transaction: which reasons pass, and which of several is believed.
import { ChainError, type Refusal } from './chainError.js';
import { mostCommon } from './mostCommon.js';

/** Refusals that pass by themselves: the validator has yet to see the block that the verdict rests on, or its pool to shrink. */
export const PASSING: ReadonlySet<string> = new Set(['UnknownPolicyHeight', 'TooFarAhead', 'MempoolFull', 'MempoolSenderFull', 'UnknownSender']);
/** Said of the validator, not of the transaction. */
export const OF_ITSELF: ReadonlySet<string> = new Set(['Internal', 'NotAValidator', 'MempoolFull', 'TooFarAhead', 'Busy', 'RateLimited']);
/** Said of the payload, whoever sends it: no block takes that. */
export const OF_ITS_FORM: ReadonlySet<string> = new Set(['Malformed', 'TooLarge', 'TooNew']);
const POLICY_RACE: ReadonlySet<string> = new Set(['VerdictMismatch', 'UnknownPolicyHeight', 'StalePolicyHeight']);
/** These end when it is made anew, or its sender has funds or its role again. */
const CURABLE: ReadonlySet<string> = new Set([...POLICY_RACE, 'Expired', 'InsufficientFunds', 'NotPermitted']);

const passes = (refusal?: Refusal): boolean => refusal !== undefined && (PASSING.has(refusal.code) || OF_ITSELF.has(refusal.code));

/** To make it anew and send it again is of no use. A faulty validator can choose among the other reasons. */
export const isRefusedForGood = (error: unknown): boolean =>
  error instanceof ChainError && error.code === 'Refused' && !passes(error.details.refusal) && !CURABLE.has(error.details.refusal?.code ?? '');

/** What to do where validators refuse the account of a program, such as `this webhook`, that needs the role `webhook`; undefined for other errors. */
export function cureForAccount({ details: { refusal } }: ChainError, program: string): string | undefined {
  if (refusal?.code === 'InsufficientFunds') return `the account of ${program} needs a balance (docs/operations/runbooks/account-low.md)`;
  return refusal?.code === 'NotPermitted' ? `${program} needs a key with the role webhook (docs/operations/lost-keys.md)` : undefined;
}

/** Validators refuse a verdict because their policies moved on meanwhile. */
export const isPolicyRace = (error: unknown): boolean => error instanceof ChainError && error.code === 'Refused' && POLICY_RACE.has(error.details.refusal?.code ?? '');

/** One that passes, where at most f give another: by that, which may be a lie, the sender would give up. */
export function reasonOfMost(refusals: readonly Refusal[], faulty: number): Refusal | undefined {
  const passing = refusals.filter(passes);
  const counted = passing.length > 0 && refusals.length - passing.length <= faulty ? passing : refusals;
  return mostCommon(counted, ({ code }) => code, ({ message }) => message);
}

/** Refusals differ, and those who have not answered can still make more than f of one reason. */
export function mayYetAgree(refusals: readonly Refusal[], pending: number, faulty: number): boolean {
  const { code } = reasonOfMost(refusals, faulty) ?? {};
  const alike = refusals.filter((other) => other.code === code).length;
  return alike < refusals.length && alike <= faulty && alike + pending > faulty;
}
