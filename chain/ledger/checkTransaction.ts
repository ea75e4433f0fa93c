// What a validator checks before it promises, durably and signed, that a transaction will be executed.
import { stateKeys, type AccountRecord, type Genesis, type Payloads } from '../types.js';
import { heirOf, isReplaced } from './accounts/heirOf.js';
import { mustHaveRole } from './accounts/mustHaveRole.js';
import { mustBeReproducible } from './admission/verdictRules.js';
import { mustBeReproducibleFlow } from './flows/flowOperations.js';
import { mustAfford } from './fees/fees.js';
import { LedgerError, Refusal } from './ledgerError.js';
import { operationKind } from './operations.js';
import { parametersIn } from './parameters/parameters.js';
import { judgedAt } from './policySet/judgedAt.js';
import { policyPointer, policySetAt } from './policySet/policySet.js';
import type { IsKnown } from './seen/seenTransactions.js';
import { Overlay, recordAt, type StateReader } from './state.js';
import type { ReadTransaction } from './transactionReader.js';
import { invalidity } from './validity.js';

export interface CheckContext {
  genesis: Genesis;
  /** Of the next block. */
  height: number;
  /** The validator's clock, ms since the epoch: what a verdict's time is compared with. */
  time: number;
  /** Of the last block, for what another validator has promised: it is as old as the next block finds it, which is without a halt. */
  previousTimestamp?: number;
  isKnown: IsKnown;
  /** Transactions of its sender that wait for a block already: their receipts are paid first. */
  waiting?: number;
}

/**
 * Why it may not be acknowledged; undefined when it may. That its operation is then applied is not promised, for that is decided by the
 * state of its block; but a verdict that does not follow from its inputs is not even acknowledged.
 */
export function checkTransaction(reader: StateReader, read: ReadTransaction, context: CheckContext): LedgerError | undefined {
  const { genesis, height, isKnown } = context;
  const invalid = invalidity(read, { reader, chainId: genesis.chainId, height, isKnown });
  if (invalid) return invalid;
  try {
    mustBeTaken(reader, read, context);
    return undefined;
  } catch (cause) {
    if (cause instanceof Refusal) return new LedgerError(cause.code, cause.message, undefined, { cause });
    return new LedgerError('InternalError', `transaction ${read.id} could not be checked`, undefined, { cause });
  }
}

function mustBeTaken(reader: StateReader, { transaction: { body } }: ReadTransaction, { genesis, time, previousTimestamp, waiting = 0 }: CheckContext): void {
  const account = recordAt<AccountRecord>(reader, stateKeys.account(body.sender))!;
  const { roles, fee } = operationKind(body.type);
  const state = new Overlay(reader);
  // Such a key has neither roles nor funds, and can get none.
  if (account.roles.length === 0 && isReplaced(state, body.sender)) throw new Refusal('NotPermitted', `a vote has replaced key ${body.sender}; sign with its new key, ${heirOf(state, body.sender)}`);
  mustHaveRole(account, roles, body.type);
  const parameters = parametersIn(state, genesis);
  mustAfford(account, (waiting + 1) * parameters.receiptFee + (fee?.(parameters) ?? 0));
  if (body.type !== 'admission.verdict' && body.type !== 'flow.decision') return;
  const pointer = policyPointer(reader);
  const policy = { pointer, set: policySetAt(reader, pointer.policyHeight)! };
  const given = (body.type === 'flow.decision' ? (body.payload as Payloads['flow.decision']).request : (body.payload as Payloads['admission.verdict']).facts).time;
  const from = previousTimestamp === undefined ? time : Math.min(time, judgedAt(state, { genesis, previousTimestamp }, given));
  const context = { reader, policy, span: { from, to: time } };
  if (body.type === 'flow.decision') mustBeReproducibleFlow(context, body.payload as never);
  else mustBeReproducible(context, body.payload as never);
}
