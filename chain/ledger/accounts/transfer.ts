// Balance goes from one account to another: how whoever joined later comes to what its fees and deposits cost. Since protocol version 2.
import { formatAmount } from '../../../api/amounts.js';
import { settleFees } from '../fees/metering.js';
import { Refusal } from '../ledgerError.js';
import { applied, type Effect, type Operation, type OperationTable } from '../operation.js';
import { mustNotBeReplaced } from './heirOf.js';
import { accountOf, move } from './money.js';

function transfer({ payload: { account, amount }, body: { sender }, state, block }: Operation<'account.transfer'>): Effect {
  if (account === sender) throw new Refusal('InvalidAmount', `account ${account} is the sender; name another one`);
  mustNotBeReplaced(state, 'account', account);
  const { name } = accountOf(state, account);
  move(state, { balance: sender }, { balance: account }, amount);
  // Whose pods wait because it owes fees needs no more than this.
  settleFees(state, block, account);
  return applied('Transferred', `${formatAmount(amount)} go from account ${accountOf(state, sender).name} to account ${name}`, { account, amount });
}

export const transferOperations: OperationTable<'account.transfer'> = {
  'account.transfer': { roles: 'anybody', object: ({ account }) => ({ kind: 'Account', namespace: '', name: account, uid: '' }), execute: transfer },
};
