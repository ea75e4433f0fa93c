// How much stake stands behind an account and each of its nodes, on its way out or not (agreement 4.1, 10.2: staked amount per node).
import type { CaseRecord } from '../../courtTypes.js';
import type { UnbondingRecord } from '../../economyTypes.js';
import { stateKeys } from '../../types.js';
import { accountOf, move } from '../accounts/money.js';
import { awaited } from '../due/due.js';
import { allNodes, stakeForNode } from '../nodes/nodeOperations.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { isValidatorAccount } from './validatorsInForce.js';

export const unbondingKey = (account: string, id: string): string => `unbonding/${account}/${id}`;

/** The earliest release first. */
export function unbondingOf(state: Overlay, account: string): readonly UnbondingRecord[] {
  return state.records<UnbondingRecord>(unbondingKey(account, '')).toSorted((a, b) => a.releaseAt - b.releaseAt);
}

/** µBPI that a penalty can still reach. */
export function liableStake(state: Overlay, account: string): number {
  return unbondingOf(state, account).reduce((sum, { amount }) => sum + amount, accountOf(state, account).stake);
}

/** Cases for money that are open: since version 2 stake that leaves answers for them until they are closed. */
export function openClaims(state: Overlay, { height }: BlockContext): readonly CaseRecord[] {
  const cases = protocolAt(state, height) < 2 ? [] : awaited(state, 'case').map((id) => state.read<CaseRecord>(stateKeys.case(id))!);
  return cases.filter(({ amount }) => amount > 0);
}

/** Nodes that the account has committed, and one more when it is a validator, or since version 2 is about to be one. */
export function nodesBehind(state: Overlay, block: BlockContext, account: string): number {
  const committed = allNodes(state).filter(({ operator }) => operator === account).length;
  return committed + (isValidatorAccount(state, block, account) ? 1 : 0);
}

/** µBPI that so many nodes of the account need. Since version 2 what clusters demand counts as it does for a new node, or it could be withdrawn the day after. */
export function stakeNeeded(state: Overlay, block: BlockContext, account: string, nodes: number): number {
  const hasNodes = protocolAt(state, block.height) >= 2 && allNodes(state).some(({ operator }) => operator === account);
  return nodes * (hasNodes ? stakeForNode(block) : block.parameters.minimumStake);
}

/** Takes into escrow: from the stake first, then from what is on its way out, the latest first. Amount ≤ liableStake. */
export function seize(state: Overlay, account: string, amount: number): void {
  const fromStake = Math.min(amount, accountOf(state, account).stake);
  move(state, { stake: account }, 'escrow', fromStake);
  let left = amount - fromStake;
  for (const entry of unbondingOf(state, account).toReversed()) {
    if (left === 0) return;
    const taken = Math.min(left, entry.amount);
    left -= taken;
    // It is in escrow already: only its claim on it becomes smaller.
    state.write(unbondingKey(account, entry.id), { ...entry, amount: entry.amount - taken } satisfies UnbondingRecord);
  }
}
