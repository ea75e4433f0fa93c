// Executes one valid transaction: takes the fee, asks for the role, runs the operation on a fork, and says what came of it.
import { stateKeys, type AccountRecord, type ObjectReference, type Role, type TransactionResult, type TransactionType } from '../types.js';
import { mustHaveRole } from './accounts/mustHaveRole.js';
import { mustAfford, payFee } from './fees/fees.js';
import { Refusal } from './ledgerError.js';
import { mustBeRecent } from './mustBeRecent.js';
import type { BlockContext, Effect, Operation, OperationKind } from './operation.js';
import { operationKind } from './operations.js';
import { withChangedMembers } from './policySet/changedMembers.js';
import { protocolAt } from './protocol/protocol.js';
import type { Overlay } from './state.js';
import type { ReadTransaction } from './transactionReader.js';

export interface Execution {
  result: TransactionResult;
  /** An error that no rule foresees; its receipt says 'InternalError'. For the log: it is a fault of this program. */
  fault?: unknown;
}

/** Whose tries belong to an object's history also when they are refused. */
const WITNESSES: readonly Role[] = ['operator', 'webhook', 'node-operator'];

/** The sender must have an account. A refused operation changes nothing but the account that paid for its receipt. */
export function executeOperation(state: Overlay, block: BlockContext, { id, transaction }: ReadTransaction): Execution {
  const { body } = transaction;
  const kind = operationKind(body.type);
  const account = state.read<AccountRecord>(stateKeys.account(body.sender))!;
  const object = kind.object(body.payload, state, body.sender);
  const operation = { id, body, payload: body.payload, roles: account.roles, block };
  const { effect, fault } = settle(state, kind, operation, account, object);
  // Since version 2: anybody could otherwise name objects that there are not, and every validator remember them for good.
  const isWitnessed = (effect.outcome === 'applied' && effect.code !== 'Absent') || effect.outcome === 'allowed' || WITNESSES.some((role) => account.roles.includes(role));
  const isAbout = (isWitnessed && !kind.isHeartbeat) || protocolAt(state, block.height) < 2;
  return { result: { transactionId: id, ...effect, ...(isAbout ? { object } : {}) }, ...(fault === undefined ? {} : { fault }) };
}

function settle(
  state: Overlay,
  kind: OperationKind<TransactionType>,
  operation: Omit<Operation, 'state'>,
  account: AccountRecord,
  object: ObjectReference | undefined,
): { effect: Effect; fault?: unknown } {
  const { body, block } = operation;
  const fork = state.fork();
  try {
    payFee(state, body.sender, 'receipts', block.parameters.receiptFee);
    mustHaveRole(account, kind.roles, body.type);
    mustAfford(fork.read<AccountRecord>(stateKeys.account(body.sender))!, kind.fee?.(block.parameters) ?? 0);
    mustBeRecent(fork, block, body);
    const effect = withChangedMembers(kind.execute({ state: fork, ...operation }), object, { state, fork }, block);
    if (protocolAt(state, block.height) >= 2) fork.mustBeWritable();
    state.adopt(fork);
    return { effect };
  } catch (fault) {
    if (fault instanceof Refusal) return { effect: { outcome: 'refused', code: fault.code, reason: fault.message } };
    // Its text may differ between versions of the runtime, so it stays out of the receipt.
    return { effect: { outcome: 'failed', code: 'InternalError', reason: 'the ledger could not execute this operation' }, fault };
  }
}
