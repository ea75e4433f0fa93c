// An approver takes back its approval of a PolicyException: it leaves what is in force, and no file brings it back (ADR 39).
import type { PolicyExceptionSpec } from '../../../api/index.js';
import { leftWithout } from '../../../policy/exceptions.js';
import type { PolicySet } from '../../../policy/types.js';
import { assemblePolicySet } from '../../client/assemblePolicySet.js';
import { isWithdrawal } from '../../client/withdrawals.js';
import { stateKeys } from '../../types.js';
import { Refusal } from '../ledgerError.js';
import { applied, type Effect, type Operation, type OperationKind, type OperationTable } from '../operation.js';
import { rememberForGood } from '../seen/removals.js';
import type { Overlay } from '../state.js';
import { currentMembers, findMember, putMember, removeMember, specAt } from './policySet.js';

/** Kept for good: an approval may be signed for any date. */
interface WithdrawalRecord {
  receiptId: string;
}
const recordOf = (state: Overlay, name: string, publicKey: string) => state.read<WithdrawalRecord>(stateKeys.withdrawal(name, publicKey));

/** Of an object whose exception a withdrawal has ended, until it is removed: its former texts may be wider, and signed by others. */
interface EndRecord {
  generation: number;
}
const endKey = (uid: string): string => `ended-exception/${uid}`;

/** Gives the words for the receipt. */
function record({ id, state, block }: Pick<Operation, 'id' | 'state' | 'block'>, name: string, publicKey: string): string {
  state.write(stateKeys.withdrawal(name, publicKey), { receiptId: id } satisfies WithdrawalRecord);
  return `${publicKey} approves no PolicyException ${name} on chain "${block.genesis.chainId}" any more`;
}

/** `put` refuses what was withdrawn, and what it takes has its own withdrawals count: so one edit replaces an approver without a gap. */
export const heedingWithdrawals = (put: OperationKind<'exception.put'>): OperationKind<'exception.put'> => ({
  ...put,
  execute(operation) {
    const { state, payload: { name, uid, generation, spec: { approvals, withdrawals = [] } } } = operation;
    for (const [index, { publicKey }] of approvals.entries()) {
      const known = recordOf(state, name, publicKey);
      const cure = 'leave it out, or have an exception of another name approved. If one of this name is in force, it counts without that approval';
      if (known) throw new Refusal('Withdrawn', `spec.approvals[${index}] of PolicyException ${name} was withdrawn (receipt ${known.receiptId}); ${cure}`);
    }
    const end = state.read<EndRecord>(endKey(uid));
    if (end && generation <= end.generation)
      throw new Refusal('RemovedSince', `a withdrawal ended PolicyException ${name} at generation ${end.generation}, and it does not come back with a backup; delete it, and create it anew if you want it`);
    const effect = put.execute(operation);
    const withdrawn = withdrawals.flatMap(({ publicKey }) => (recordOf(state, name, publicKey) ? [] : publicKey));
    if (withdrawn.length === 0) return effect;
    // A receipt cuts a long reason short.
    return { ...effect, reason: [effect.reason, ...withdrawn.map((publicKey) => record(operation, name, publicKey))].join('; '), details: { ...(effect.details as object), withdrawn } };
  },
});

/** What a withdrawal has ended is removed for good, as if it were still in force. */
export const heedingEnds = (remove: OperationKind<'exception.remove'>): OperationKind<'exception.remove'> => ({
  ...remove,
  execute(operation) {
    const { state, payload: { uid } } = operation;
    const effect = remove.execute(operation);
    if (state.get(endKey(uid)) === undefined) return effect;
    state.remove(endKey(uid));
    rememberForGood('PolicyException', operation);
    return effect;
  },
});

function isApprover({ clusters, policies, rules }: PolicySet, publicKey: string): boolean {
  const approvals = [...clusters.map(({ spec }) => spec.breakGlass), ...[...policies, ...rules].map(({ spec }) => spec.exceptionApproval)];
  return approvals.some((approval) => approval?.approvers.some((approver) => approver.publicKey === publicKey));
}

function withdraw(operation: Operation<'exception.withdraw'>): Effect {
  const { payload, roles, state, block } = operation;
  const { name, publicKey } = payload;
  const { chainId } = block.genesis;
  if (!isWithdrawal(chainId, name, payload)) throw new Refusal('BadWithdrawal', `signature is not by ${publicKey} for the name ${name} on chain "${chainId}"; sign it again (kubectl enc exception withdraw)`);
  const known = recordOf(state, name, publicKey);
  if (known) return applied('Unchanged', `${publicKey} had withdrawn its approval of PolicyException ${name} on chain "${chainId}" already (receipt ${known.receiptId})`);
  // Not the block's policy set: what this block has just put counts.
  const set = assemblePolicySet({ policyHeight: block.height, members: currentMembers(state).filter(({ kind }) => kind !== 'Agreement') }, (hash) => specAt(state, hash));
  const member = findMember(state, 'PolicyException', name);
  const held = member && specAt<PolicyExceptionSpec>(state, member.hash);
  if (!member || !held?.approvals.some((given) => given.publicKey === publicKey)) {
    // Or any account could have records kept for keys that it makes up.
    if (!roles.includes('operator') && !isApprover(set, publicKey))
      throw new Refusal('NotApprover', `no policy, rule or EncCluster in force names ${publicKey} as an approver, so nothing was withdrawn; if this is the key that signed, send it again once one does`);
    return applied('ApprovalWithdrawn', `${record(operation, name, publicKey)}; none in force had its signature`, { publicKey, wasInForce: false });
  }
  const left = leftWithout(set, held, [payload]);
  if (left) putMember(state, block, member, left);
  else {
    removeMember(state, block, member);
    state.write(endKey(member.uid), { generation: member.generation } satisfies EndRecord);
  }
  const details = { publicKey, wasInForce: true, ended: !left, policyHeight: block.height };
  return applied('ApprovalWithdrawn', `${record(operation, name, publicKey)}; ${left ? 'it stays in force where the other approvals are enough' : 'it has ended'}`, details);
}

export const withdrawalOperations: OperationTable<'exception.withdraw'> = {
  'exception.withdraw': { roles: 'anybody', object: ({ name }, state) => ({ kind: 'PolicyException', namespace: '', name, uid: findMember(state, 'PolicyException', name)?.uid ?? '' }), execute: withdraw },
};
