// An account goes on under another key, because the old one is lost: with what it has, and with what it answers for.
import type { CaseRecord } from '../../courtTypes.js';
import type { SlashRecord } from '../../economyTypes.js';
import { stateKeys, type AccountRecord, type NodeRecord } from '../../types.js';
import { arbitratorOf, giveBondBack } from '../court/arbitrators.js';
import { awaited } from '../due/due.js';
import { closeMesh } from '../fees/feeOperations.js';
import { allNodes } from '../nodes/nodeOperations.js';
import type { BlockContext } from '../operation.js';
import { meterOf, nodeParticipant, writeMeter } from '../rewards/participants.js';
import { passOnUnbonding } from '../staking/stakingOperations.js';
import type { Overlay } from '../state.js';
import { successorKey } from './heirOf.js';
import { accountOf, move } from './money.js';

interface Succession {
  from: string;
  to: string;
}

export function takeOver(state: Overlay, block: BlockContext, { from, to }: Succession): void {
  // A key that comes back has no successor any more, so that they never go round.
  state.remove(successorKey(to));
  state.write(successorKey(from), { to });
  const { name, balance, stake } = accountOf(state, from);
  if (state.get(stateKeys.account(to)) === undefined) state.write(stateKeys.account(to), { name, roles: [], balance: 0, stake: 0 } satisfies AccountRecord);
  endWhatNeedsTheKey(state, block, from);
  move(state, { balance: from }, { balance: to }, balance);
  move(state, { stake: from }, { stake: to }, stake);
  state.write(stateKeys.account(from), { name, roles: [], balance: 0, stake: 0 } satisfies AccountRecord);
  for (const node of allNodes(state)) if (node.operator === from) passOnNode(state, node, to);
  passOnUnbonding(state, from, to);
  for (const id of awaited(state, 'slash')) passOnSlash(state, `slash/${id}`, { from, to });
  for (const id of awaited(state, 'case')) passOnCase(state, stateKeys.case(id), { from, to });
}

/** Only its owner could ask for what it has set aside there. What is still used is paid later. */
function endWhatNeedsTheKey(state: Overlay, block: BlockContext, account: string): void {
  const arbitrator = arbitratorOf(state, account);
  if (arbitrator?.seats === 0) giveBondBack(state, arbitrator);
  closeMesh(state, block, account);
}

/** With what it has earned, which weighs its owner's share at the cluster's end. */
function passOnNode(state: Overlay, node: NodeRecord, to: string): void {
  state.write(stateKeys.node(node.name), { ...node, operator: to } satisfies NodeRecord);
  const meter = meterOf(state, nodeParticipant(node.name));
  if (meter?.account === node.operator) writeMeter(state, { ...meter, account: to });
}

function passOnSlash(state: Overlay, key: string, { from, to }: Succession): void {
  const slash = state.read<SlashRecord>(key);
  if (slash?.account === from) state.write(key, { ...slash, account: to } satisfies SlashRecord);
}

/** The new key can appeal, and what it has answers for the award: a lost key ends no lawsuit. */
function passOnCase(state: Overlay, key: string, { from, to }: Succession): void {
  const record = state.read<CaseRecord>(key)!;
  const { claimant, respondent, deposits, subject } = record;
  const heir = (account: string) => (account === from ? to : account);
  if (![claimant, respondent, ...deposits.map(({ account }) => account)].includes(from)) return;
  state.write(key, { ...record, claimant: heir(claimant), respondent: heir(respondent), deposits: deposits.map((one) => ({ ...one, account: heir(one.account) })) } satisfies CaseRecord);
  if (record.remedy === 'ReverseSlash') passOnSlash(state, subject, { from, to });
}
