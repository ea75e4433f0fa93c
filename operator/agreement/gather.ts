// What is on the ledger about an Agreement: its member of the policy set, and the record of its terms.
import type { Agreement, AgreementSpec } from '../../api/index.js';
import { agreementHash } from '../../chain/client/agreementSignatures.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type AgreementRecord, type PolicySetMember } from '../../chain/types.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import type { Refused } from '../ledger/refusalMemory.js';

export interface SeenAgreement {
  object: Agreement;
  hash: string;
  /** Of its name, whatever its uid and terms. */
  member: PolicySetMember | undefined;
  /** That member has other terms: whoever deploys an agreement says which name and uid it has. */
  otherTerms: boolean;
  /** Of these terms, under whatever name they were deployed. */
  record: AgreementRecord | undefined;
  policyHeight: number;
  refused: Refused | undefined;
  /** ms until its terms begin to hold, 0 or less when they have. */
  beginsInMs: number;
  /** The same of their end. */
  endsInMs: number;
}

export interface AgreementSources {
  client: ChainClient;
  policies: PolicySetReader;
  /** What time it is for the validators, ms since the epoch. */
  now: () => number;
}

/** A member's own hash is over the signatures, too, which may be in another order. */
async function hashOfTerms(client: ChainClient, member: PolicySetMember, minHeight: number): Promise<string | undefined> {
  const { value: spec } = await client.getState<AgreementSpec>(stateKeys.object(member.hash), { minHeight });
  return spec && agreementHash(spec);
}

export async function gather(
  { client, policies, now }: AgreementSources,
  object: Agreement,
  refused: (policyHeight: number) => Refused | undefined,
  minHeight?: number,
): Promise<SeenAgreement> {
  const hash = agreementHash(object.spec);
  const { member, policyHeight } = await policies.member('Agreement', object.metadata.name, minHeight);
  const { value: record } = await client.getState<AgreementRecord>(stateKeys.agreement(hash), minHeight === undefined ? {} : { minHeight });
  const otherTerms = member !== undefined && member.hash !== hashOfJson(object.spec) && (await hashOfTerms(client, member, policyHeight)) !== hash;
  const { validFrom, validUntil } = object.spec.terms;
  return { object, hash, member, otherTerms, record, policyHeight, refused: refused(policyHeight), beginsInMs: Date.parse(validFrom) - now(), endsInMs: Date.parse(validUntil) - now() };
}
