// What came of asking a validator where no answer did, and the one error that such faults of several make.
import { reasonOf } from '../../api/reasonOf.js';
import { ChainError } from './chainError.js';
import { GONE, reasonIn, TransportError, type Answer } from './transport.js';

/** A truthful answer that does not help yet: the validator is behind. Thrown by `read` functions. */
export class BehindError extends Error {
  override readonly name = 'BehindError';
}

class MissingError extends Error {}

type FaultKind = 'unreachable' | 'unverified' | 'behind' | 'missing' | 'gone';
export interface Fault {
  endpoint: string;
  kind: FaultKind;
  fault: string;
  /** Unreachable for a moment only, by its own word. */
  isBusy?: true;
}

/** Characters: an error may quote what a validator sent. */
const LONGEST_FAULT = 1_000;

/** The body of a success; throws what `faultOf` tells apart. */
export function bodyOf({ status, body }: Answer): unknown {
  if (status === 404) throw new MissingError(reasonIn(body));
  if (status === 200) return body;
  const isBusy = (body as { error?: { code?: unknown } } | null)?.error?.code === 'Busy';
  throw new TransportError(status === GONE ? 'Gone' : isBusy ? 'Busy' : 'BadAnswer', `status ${status}: ${reasonIn(body)}`);
}

export function faultOf({ url }: { url: string }, error: unknown): Fault {
  // A copy: a slice would keep the whole text in memory.
  const fault = Buffer.from(reasonOf(error).slice(0, LONGEST_FAULT)).toString();
  return { endpoint: url, kind: kindOf(error), fault, ...(error instanceof TransportError && error.code === 'Busy' && { isBusy: true }) };
}

function kindOf(error: unknown): FaultKind {
  if (error instanceof BehindError) return 'behind';
  if (error instanceof MissingError) return 'missing';
  if (error instanceof TransportError && error.code === 'Gone') return 'gone';
  return error instanceof TransportError ? 'unreachable' : 'unverified';
}

export const ABSENT: readonly FaultKind[] = ['gone', 'missing'];

/** One that is behind may be the archive; so may one that is busy, where others have dropped something large. */
export function mayYetAnswer(faults: readonly Fault[], isLarge = false): boolean {
  const waitsForBusy = isLarge && faults.some(({ kind }) => kind === 'gone');
  return faults.some(({ kind, isBusy }) => kind === 'behind' || (isBusy && waitsForBusy));
}

interface Asked {
  /** Answers that were needed. */
  enough: number;
  /** f. */
  faulty: number;
  /** So many hold an honest one, as far as so many are configured. */
  believed: number;
}

/** That there is none, or none any more, stands where more than f say so and at most f say anything else; it counts for nothing where fewer than `believed` do. */
function kindsThatCount(faults: readonly Fault[], { faulty, believed }: Asked): Set<FaultKind> {
  const kinds = faults.map(({ kind }) => kind).filter((kind): boolean => kind !== 'unreachable');
  const prevails = (kind: FaultKind): boolean => {
    const saySo = kinds.filter((other) => other === kind).length;
    return saySo > faulty && kinds.length - saySo <= faulty;
  };
  const absent = ABSENT.find(prevails);
  const others = kinds.filter((kind) => !ABSENT.includes(kind));
  return new Set(absent ? [absent] : kinds.length - others.length < believed ? others : kinds);
}

/** What several say, once. */
function saidIn(faults: readonly Fault[]): string {
  const sayers = (text: string) => faults.flatMap(({ endpoint, fault }) => (fault === text ? [endpoint] : []));
  return [...new Set(faults.map(({ fault }) => fault))].map((text) => `${sayers(text).join(', ')}: ${text}`).join('; ');
}

export function failureOf({ path, timeoutMs, isDenialSure }: { path: string; timeoutMs: number; isDenialSure?: true }, faults: readonly Fault[], asked: Asked): ChainError {
  const isDenied = isDenialSure && faults.filter(({ kind }) => kind === 'missing').length > asked.faulty;
  const [{ enough }, kinds] = [asked, kindsThatCount(isDenied ? faults.filter(({ kind }) => kind !== 'gone') : faults, asked)];
  const said = saidIn(faults);
  const what = path.split('?')[0];
  const who = enough === 1 ? 'no validator' : `fewer than ${enough} validators`;
  const details = (of = faults) => ({ faults: of.map(({ endpoint, fault }) => ({ endpoint, fault })) });
  if (kinds.has('unverified')) return new ChainError('Unverified', `${who} gave an answer to ${what} that verifies (${said})`, details());
  if (kinds.has('behind')) return new ChainError('Timeout', `${who} ${enough === 1 ? 'was' : 'were'} far enough within ${timeoutMs} ms for ${what} (${said})`, details());
  if (kinds.has('gone')) return new ChainError('Pruned', said, { ...details(), isUnanimous: faults.every(({ kind }) => kind === 'gone') });
  if (kinds.has('missing')) return new ChainError('NotFound', said, details(faults.filter(({ kind }) => kind === 'missing')));
  return new ChainError('Unreachable', `${who} answered ${what} (${said})`, details());
}
