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
  const ends = changes.map((step) => step.header);
  const earlier = ends.filter(({ height }) => height < header.height);
  if (!verdict.ok) {
    const last = verdict.code === 'WrongValidators' && earlier.findLast(({ validatorsHash }) => validatorsHash === header.validatorsHash);
    return last ? former(`block ${header.height} names validators whose last block was ${last.height}`) : verdict;
  }
  const [before, last] = [earlier.at(-1), ends[earlier.length]];
  if (last && header.timestamp > last.timestamp) return former(`block ${header.height} is dated after the last block of its validators, ${last.height}`);
  if (before && header.timestamp <= before.timestamp) return former(`block ${header.height} is dated before its validators began, after block ${before.height}`);
  return { ...verdict, set };
}

const former = (message: string): TrustVerdict => ({ ok: false, code: 'FormerValidators', message });
