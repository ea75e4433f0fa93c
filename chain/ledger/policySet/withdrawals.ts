// An approver takes back its approval of a PolicyException: it leaves what is in force, and no file brings it back (ADR 39).
import type { PolicyExceptionSpec } from '../../../api/index.js';
import { leftWithout } from '../../../policy/missingApprovals.js';
import type { PolicySet } from '../../../policy/types.js';
import { isWithdrawal } from '../../client/withdrawals.js';
import { stateKeys, type PolicySetPointer } from '../../types.js';
import { Refusal } from '../ledgerError.js';
import { applied, type Effect, type Operation, type OperationTable } from '../operation.js';
import type { Overlay } from '../state.js';
import { findMember, policySetAt, putMember, removeMember } from './policySet.js';

/** Kept for good: an approval may be signed for any date. */
interface WithdrawalRecord {
  receiptId: string;
}
const keyOf = (name: string, publicKey: string): string => `withdrawn/${name}/${publicKey}`;

/** Throws Refusal 'Withdrawn'. */
export function mustNotBeWithdrawn(state: Overlay, name: string, { approvals }: PolicyExceptionSpec): void {
  for (const [index, { publicKey }] of approvals.entries()) {
    const record = state.read<WithdrawalRecord>(keyOf(name, publicKey));
    if (!record) continue;
    const kept = findMember(state, 'PolicyException', name) ? '. What is in force under this name counts without it' : '';
    throw new Refusal('Withdrawn', `spec.approvals[${index}] of PolicyException ${name} was withdrawn (receipt ${record.receiptId}); leave it out, or have an exception of another name approved${kept}`);
  }
}

function isApprover({ clusters, policies, rules }: PolicySet, publicKey: string): boolean {
  const approvals = [...clusters.map(({ spec }) => spec.breakGlass), ...[...policies, ...rules].map(({ spec }) => spec.exceptionApproval)];
  return approvals.some((approval) => approval?.approvers.some((approver) => approver.publicKey === publicKey));
}

function withdraw({ id, payload, roles, state, block }: Operation<'exception.withdraw'>): Effect {
  const { name, publicKey } = payload;
  const { chainId } = block.genesis;
  if (!isWithdrawal(chainId, name, payload)) throw new Refusal('BadWithdrawal', `signature is not by ${publicKey} for the name ${name} on chain "${chainId}"; sign it again (kubectl enc exception withdraw)`);
  const known = state.read<WithdrawalRecord>(keyOf(name, publicKey));
  if (known) return applied('Unchanged', `${publicKey} had withdrawn its approval of PolicyException ${name} already (receipt ${known.receiptId})`);
  // With what this block has changed so far: an exception that it has just put is not to slip through.
  const set = policySetAt(state, state.read<PolicySetPointer>(stateKeys.currentPolicySet)!.policyHeight)!;
  const held = set.exceptions?.find((one) => one.name === name && one.spec.approvals.some((given) => given.publicKey === publicKey));
  // Or any account could have records kept for keys that it makes up.
  if (!held && !roles.includes('operator') && !isApprover(set, publicKey))
    throw new Refusal('NotApprover', `no policy, rule or EncCluster in force names ${publicKey} as an approver; use the key that signed the exception`);
  state.write(keyOf(name, publicKey), { receiptId: id } satisfies WithdrawalRecord);
  const done = `${publicKey} approves no PolicyException ${name} any more`;
  if (!held) return applied('ApprovalWithdrawn', `${done}; none in force had its signature`, { publicKey });
  const member = findMember(state, 'PolicyException', name)!;
  const left = leftWithout(set, held.spec, [payload]);
  if (left) putMember(state, block, member, left);
  else removeMember(state, block, member);
  const details = { publicKey, ended: !left, policyHeight: block.height };
  return applied('ApprovalWithdrawn', `${done}; ${left ? 'it stays in force where the other approvals are enough' : 'it has ended'}`, details);
}

export const withdrawalOperations: OperationTable<'exception.withdraw'> = {
  'exception.withdraw': { roles: 'anybody', object: ({ name }, state) => ({ kind: 'PolicyException', namespace: '', name, uid: findMember(state, 'PolicyException', name)?.uid ?? '' }), execute: withdraw },
};
