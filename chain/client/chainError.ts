// Why the verifying client could not do what was asked: a code, the sentence for a person, and what the validators said.
import type { TransactionResult } from '../types.js';

export type ChainErrorCode =
  /** Fewer than f+1 validators answered. */
  | 'Unreachable'
  /** Validators refused the transaction; `refusal` has their code and reason. */
  | 'Refused'
  /** Not within the time given; a submitted transaction may still be executed. */
  | 'Timeout'
  /** The transaction's last height passed without it: it will never be executed. */
  | 'Expired'
  /** No answer was borne out by a certificate, a proof or a signature. */
  | 'Unverified'
  /** f+1 validators say that there is none. */
  | 'NotFound'
  /** f+1 validators say that they keep it no more. */
  | 'Pruned'
  /** More than a client keeps in memory at once; the message says what part to ask for. */
  | 'TooLong'
  | 'NoKey'
  | 'NotStarted'
  | 'Stopped'
  | 'BadKeyFile'
  | 'BadConfiguration';

export type Refusal = { code: string; message: string; field?: string };

export interface ChainErrorDetails {
  /** What most of those said that refused. */
  refusal?: Refusal;
  /** Id of a transaction that some validators have stored, too few, or may have: it may be executed all the same. */
  stored?: string;
  /** With `Timeout` of a transaction that validators have: how it ends after all. Rejects with 'Expired' or 'Stopped'. */
  result?: Promise<TransactionResult>;
  /** With `Pruned`: every endpoint says so, and none of them is an archive that is only away. */
  isUnanimous?: boolean;
  /** Endpoints that did not answer, or not with anything usable, and why. */
  faults?: { endpoint: string; fault: string }[];
}

export class ChainError extends Error {
  override readonly name = 'ChainError';
  constructor(
    readonly code: ChainErrorCode,
    message: string,
    readonly details: ChainErrorDetails = {},
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** The validators' own code where more than f refused; that of fewer may be made up. */
export const reasonCodeOf = ({ code, details }: ChainError): string => (code === 'Refused' && details.refusal?.code) || code;

/** The endpoints have dropped what was asked for, or began after it. */
export const isPruned = (error: unknown): error is ChainError => error instanceof ChainError && error.code === 'Pruned';
