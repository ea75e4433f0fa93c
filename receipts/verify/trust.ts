// What an offline verifier trusts, and which validators it therefore takes a header's certificate from (ADR 27).
import { verifyCertificate, type CertificateFaultCode } from '../certificates.js';
import { followSteps } from '../setSteps.js';
import type { BlockHeader, Certificate, SetStep, ValidatorSet } from '../types.js';

/** From a source that the verifier trusts. */
export interface Trust {
  chainId: string;
  /** Of the receipt's height or, with steps that lead there, of any earlier one; it has passed checkValidatorSet. */
  validatorSet: ValidatorSet;
  /** All steps from that set on, up to some time, in order. Without them, a quorum of any former set can certify whatever it likes, with the keys that it kept. */
  changes?: readonly SetStep[];
}

export type TrustFaultCode = CertificateFaultCode | 'FormerValidators';
type TrustedSets = ReturnType<typeof followSteps>;
export type TrustVerdict = { ok: true; set: ValidatorSet; signers: number[] } | { ok: false; code: TrustFaultCode; message: string };

/** `shown`: steps of the file that is verified. They count only after the trusted ones. */
export const trustedSets = ({ chainId, validatorSet, changes = [] }: Trust, shown: readonly SetStep[]): TrustedSets => followSteps(chainId, validatorSet, [...changes, ...shown]);

/** Whether a quorum of the set of its height certified the header, and its time is of that set's term. */
export function verifyTrusted({ chainId, changes = [] }: Trust, sets: TrustedSets['sets'], header: BlockHeader, certificate: Certificate): TrustVerdict {
  const { set } = sets.findLast(({ since }) => since <= header.height)!;
  const verdict = verifyCertificate(chainId, set, header, certificate);
  if (!verdict.ok) {
    const last = verdict.code === 'WrongValidators' && changes.findLast(({ header: { height, validatorsHash } }) => height < header.height && validatorsHash === header.validatorsHash);
    return last ? former(`block ${header.height} names validators whose last block was ${last.header.height}`) : verdict;
  }
  const fault = outOfTerm(changes, header);
  return fault === undefined ? { ...verdict, set } : former(fault);
}

/** Why the header's time is not of the term of the set that these changes, in order, give its height; undefined where it is. */
export function outOfTerm(changes: readonly SetStep[], { height, timestamp }: BlockHeader): string | undefined {
  const earlier = changes.findLastIndex(({ header }) => header.height < height);
  const [before, last] = [changes[earlier]?.header, changes[earlier + 1]?.header];
  if (last && timestamp > last.timestamp) return `block ${height} is dated after the last block of its validators, ${last.height}`;
  if (before && timestamp <= before.timestamp) return `block ${height} is dated before its validators began, after block ${before.height}`;
  return undefined;
}

const former = (message: string): TrustVerdict => ({ ok: false, code: 'FormerValidators', message });
