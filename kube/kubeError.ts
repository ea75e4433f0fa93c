// What the API server answered when it did not do what was asked; `code` is the Status reason, as NotFound or Conflict.
import { TooManyValues } from '../api/parseAnswer.js';

interface Status {
  reason?: string;
  message?: string;
  code?: number;
}

export class KubeError extends Error {
  constructor(
    readonly code: string,
    /** HTTP status; 0 when there was no answer. */
    readonly status: number,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.name = 'KubeError';
  }

  static fromAnswer(what: string, status: number, body: string): KubeError {
    let parsed: Status = {};
    try {
      parsed = JSON.parse(body) as Status;
    } catch {
      parsed = { message: body.slice(0, 300) };
    }
    return new KubeError(parsed.reason || `Http${status}`, status, `${what}: ${parsed.message || `HTTP ${status}`}`);
  }
}

const FIELD = /\bspec(?:\.[A-Za-z]+(?:\[\d+\])?)+/g;
const MOST_FIELDS = 8;

/** For a receipt, which every party reads for ever: the API server quotes what it refuses, passwords in variables and arguments too. */
export function withoutValues(message: string): string {
  const fields = [...new Set(message.match(FIELD))].slice(0, MOST_FIELDS);
  return `the API server did not do what was asked${fields.length === 0 ? '' : ` about ${fields.join(', ')}`}`;
}

/** By HTTP status. */
export const isStatus = (error: unknown, status: number): boolean => error instanceof KubeError && error.status === status;
/** etcd takes no object of more than 1.5 MiB, which the API server passes on in etcd's words, as a fault of its own. */
export const isTooLarge = (error: unknown): boolean => error instanceof KubeError && error.status === 500 && /request is too large|larger than max/.test(error.message);
/** The answer has more than who asked would take. */
export const isTooLong = (error: unknown): boolean => error instanceof TooManyValues || isKubeError(error, 'TooLong');
/** An object cannot be put into JSON. Where a part of the answer was sent already, the API server adds its complaint to that. */
export const isUnreadable = (error: unknown): boolean => (error instanceof SyntaxError && !isTooLong(error)) || (error instanceof KubeError && error.status === 500 && error.message.includes('error calling MarshalJSON'));
/** It was not done, and asking again soon will not help. Any other failure may pass, and may have been done all the same. */
export const isDeclined = (error: unknown): boolean => error instanceof KubeError && error.status >= 400 && error.status < 500 && error.status !== 429;
/** Nor will asking later: a token that is refused is about to be read anew. */
export const isDeclinedForGood = (error: unknown): boolean => isDeclined(error) && !isStatus(error, 401);
/** Each at the beginning of what the API server said, where no tenant's words are. One that has just started knows no roles yet. */
const OF_ITSELF = /^\S+ \S+: (etcdserver: |rpc error: |context deadline exceeded|\S+ "[^"]*" is forbidden: (User "[^"]*" cannot |not yet ready to handle request))/;
/** For what the object is or has, or by a rule or a quota of its namespace; not for the state that the API server, etcd or the asker's account are in. */
export const isOfObject = (error: unknown): error is KubeError =>
  error instanceof KubeError && (isTooLarge(error) || ((isDeclinedForGood(error) || error.status === 500) && !OF_ITSELF.test(error.message)));
export const isKubeError = (error: unknown, ...codes: string[]): error is KubeError => error instanceof KubeError && codes.includes(error.code);

/** Undefined where the API server itself says that there is none: a gateway before it has a 404 too. */
export const ifThere = <T>(asked: Promise<T>): Promise<T | undefined> => asked.catch((error: unknown) => (isKubeError(error, 'NotFound') ? undefined : Promise.reject(error)));
