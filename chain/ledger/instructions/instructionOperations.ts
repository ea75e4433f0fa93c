// Carries out what a party has signed and somebody else brings: as if the party had sent it, once, and in the order it was signed in (agreement 5.2, 9; resources Proposal and Dispute).
import { instructionId, instructionSubject, isSignedBySigner } from '../../client/instructions.js';
import { governanceKeys } from '../../governanceTypes.js';
import { instructionKey, type InstructionType, type SignedInstruction } from '../../instructionTypes.js';
import { accountOf } from '../accounts/money.js';
import { caseOf } from '../court/caseLife.js';
import { courtOperations } from '../court/caseOperations.js';
import { proposalOperations } from '../governance/proposalOperations.js';
import { Refusal } from '../ledgerError.js';
import type { Effect, Operation, OperationKind, OperationTable } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { isValidatorInForce } from '../staking/validatorsInForce.js';
import type { Overlay } from '../state.js';
import { LEDGER_ACTOR } from '../systemEvent.js';

/** All of them are for anybody with an account. */
const kinds = { ...proposalOperations, ...courtOperations };
const kindOf = (type: InstructionType) => kinds[type] as unknown as OperationKind<InstructionType>;

const lastSerial = (state: Overlay, key: string): number => state.read<{ serial: number }>(key)?.serial ?? 0;

/** A serial is the time of signing. An appeal that was too early, or never carried because the party or another one had sent its own, is none against a later decision. */
function mustBeOfThisTier(state: Overlay, instruction: SignedInstruction): void {
  if (instruction.type !== 'case.appeal') return;
  const { id, decisions } = caseOf(state, instruction.payload.caseId);
  const last = decisions.at(-1);
  if (last && instruction.serial < last.time)
    throw new Refusal('Stale', `serial ${instruction.serial}: this appeal was signed before tier ${last.tier} decided case ${id}, at ${last.time} ms since the epoch; sign anew to appeal against that`);
}

/** Since version 2 it ends what the validator has signed about the proposal until now, which anybody could carry afterwards. */
function voteItself(operation: Operation<'proposal.vote'>): Effect {
  const { payload, body, state, block } = operation;
  const key = instructionKey(payload.proposal, body.sender);
  if (protocolAt(state, block.height) < 2) return kinds['proposal.vote'].execute(operation);
  state.write(key, { serial: Math.max(lastSerial(state, key), block.timestamp) });
  // Votes are signed under a proposal that is only a file yet, too. Not thrown, so that the serial stays written.
  if (state.get(governanceKeys.proposal(payload.proposal)) === undefined && isValidatorInForce(state, block, body.sender))
    return { outcome: 'refused', code: 'UnknownProposal', reason: `proposal ${payload.proposal} is not on the ledger; votes on it that this validator signed before this block's time will not count` };
  return kinds['proposal.vote'].execute(operation);
}

function carry({ payload: instruction, body, state, block }: Operation<'instruction.carry'>): Effect {
  const { chainId } = block.genesis;
  const { type, payload, signer, serial } = instruction;
  const isNew = protocolAt(state, block.height) >= 2;
  // Anybody can sign for the ledger's key (validity.ts).
  if (!isSignedBySigner(chainId, instruction) || (isNew && signer === LEDGER_ACTOR))
    throw new Refusal('BadInstruction', `signature is not by ${signer} over this ${type} on chain "${chainId}"; sign it again (kubectl enc proposal | dispute)`);
  const { roles } = accountOf(state, signer);
  const key = instructionKey(instructionSubject(chainId, instruction), signer);
  const last = lastSerial(state, key);
  if (serial <= last) throw new Refusal('Stale', `serial ${serial}: instruction ${last} of account ${signer} about this was carried out; sign anew for another`);
  if (isNew) mustBeOfThisTier(state, instruction);
  state.write(key, { serial });
  const id = instructionId(chainId, instruction);
  const effect = kindOf(type).execute({ id, body: { ...body, type, sender: signer, payload }, payload, roles, state, block });
  // By which the receipt belongs to the signer's history, too.
  return isNew ? { ...effect, details: { ...(effect.details as object | undefined), signer } } : effect;
}

export const instructionOperations: OperationTable<'instruction.carry' | 'proposal.vote'> = {
  'proposal.vote': { ...kinds['proposal.vote'], execute: voteItself },
  'instruction.carry': {
    roles: 'anybody',
    object: ({ type, payload, signer }: SignedInstruction, state) => kindOf(type).object(payload, state, signer),
    execute: carry,
  },
};
