// What is on the ledger about a BisoPolicy, TrafficRule or PolicyException.
import type { BisoPolicy, ExceptionWithdrawal, PolicyException, TrafficRule } from '../../api/index.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { isWithdrawal } from '../../chain/client/withdrawals.js';
import type { PolicySetMember } from '../../chain/types.js';
import { missingApprovals } from '../../policy/missingApprovals.js';
import { protocolOf, type PolicySet } from '../../policy/types.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import type { Refused } from '../ledger/refusalMemory.js';

export type PolicyObject = BisoPolicy | TrafficRule | PolicyException;

export interface SeenPolicyObject<R extends PolicyObject = PolicyObject> {
  object: R;
  /** Of its spec. */
  hash: string;
  /** The member of this kind and name in the current policy set, whatever its uid. */
  member: PolicySetMember | undefined;
  /** The member is not of this object, and a vote has put it. */
  isOfVote?: boolean;
  /** The member is of another object, and has been put again since this one took its place. */
  yields?: boolean;
  /** It is being deleted, and this one (`kind name`), which may be to take its place, is not on the ledger yet. */
  awaits?: string | undefined;
  policyHeight: number;
  /** The ledger refused this generation and would do so again. */
  refused: Refused | undefined;
  /** Of a PolicyException: ms until it ends, 0 or less when it has. */
  leftMs?: number;
  /** The same of the member, which may be of an older spec. */
  memberLeftMs?: number;
  /** Of a PolicyException: for which targets it does nothing as they are now, and why. */
  unapproved?: string[];
  /** Of a PolicyException: those that the ledger takes, and does not have yet. Any other would keep it from being deleted. */
  withdrawals?: ExceptionWithdrawal[];
}

export interface PolicyObjectSources {
  chainId: string;
  policies: PolicySetReader;
  /** What time it is for the validators, ms since the epoch. */
  now: () => number;
  policySet: () => PolicySet;
}

async function withdrawalsOf({ chainId, policies, policySet }: PolicyObjectSources, { metadata: { name }, spec }: PolicyException): Promise<ExceptionWithdrawal[]> {
  const taken = (spec.withdrawals ?? []).filter((one) => protocolOf(policySet()) >= 2 && isWithdrawal(chainId, name, one));
  const known = await Promise.all(taken.map(({ publicKey }) => policies.hasWithdrawn(publicKey, name)));
  return taken.filter((_, index) => !known[index]);
}

function ofException({ metadata, spec }: PolicyException, set: PolicySet, now: number): Pick<SeenPolicyObject, 'leftMs' | 'memberLeftMs' | 'unapproved'> {
  const held = set.exceptions?.find(({ name }) => name === metadata.name);
  return { leftMs: Date.parse(spec.expiresAt) - now, ...(held ? { memberLeftMs: Date.parse(held.spec.expiresAt) - now } : {}), unapproved: missingApprovals(set, spec, 'this exception does nothing there') };
}

export async function gather<R extends PolicyObject>(
  sources: PolicyObjectSources,
  object: R,
  refused: (policyHeight: number) => Refused | undefined,
  minHeight?: number,
): Promise<SeenPolicyObject<R>> {
  const { policies, now, policySet } = sources;
  const { member, policyHeight } = await policies.member(object.kind, object.metadata.name, minHeight);
  const left = object.kind === 'PolicyException' ? { withdrawals: await withdrawalsOf(sources, object), ...ofException(object, policySet(), now()) } : {};
  const isOfVote = member !== undefined && member.uid !== object.metadata.uid && (await policies.isGoverned(member));
  return { object, hash: hashOfJson(object.spec), member, isOfVote, policyHeight, refused: refused(policyHeight), ...left };
}
