// What the court does to a vote that it finds irregular: stayed by the first decision, let go on when a higher tier says otherwise, annulled when nobody can appeal any more (agreement 9.1: governance disputes).
import type { ProposalContent } from '../../governanceTypes.js';
import { move } from '../accounts/money.js';
import { endOf, schedule, unschedule } from '../due/due.js';
import { Refusal } from '../ledgerError.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { withCause, withoutCause } from './causes.js';
import { canUndoParameters, changedLaterAt, isPending, resumeParameters, undoParameters } from './contents/parameterChange.js';
import { CLOSE_DUE, endProposal, EXECUTE_DUE, proposalOf, writeProposal } from './proposalLife.js';

/** Open ones, and changes of parameters that took effect within the appeal window or have yet to. Throws Refusal 'UnknownProposal', 'AlreadyEnded'. */
export function mustBeAnnullable(state: Overlay, { timestamp, parameters }: BlockContext, id: string): void {
  const { state: stands, content, executesAt } = proposalOf(state, id);
  if (stands === 'Voting' || stands === 'Passed') return;
  if (stands === 'Executed' && content.kind === 'EconomicParameter' && timestamp <= (changedLaterAt(state, id) ?? executesAt!) + parameters.appealWindowMs) {
    if (canUndoParameters(state, id)) return;
    throw new Refusal('AlreadyEnded', `proposal ${id} was carried out before protocol version 2, and what was before it is not on record: propose the way back`);
  }
  throw new Refusal('AlreadyEnded', `proposal ${id} is ${stands}; the court annuls open ones, and changes of parameters until their appeal window is over: propose the way back`);
}

/** Votes are still given and counted; nothing is carried out. In version 1 the first case alone stays it. */
export function stayProposal(state: Overlay, { height }: BlockContext, id: string, caseId: string): void {
  const record = proposalOf(state, id);
  if (record.stayedBy !== undefined && protocolAt(state, height) < 2) return;
  if (record.state === 'Voting' || record.state === 'Passed' || isPending(state, id)) writeProposal(state, { ...record, stayedBy: withCause(record.stayedBy, caseId) });
}

export function letProposalGoOn(state: Overlay, block: BlockContext, id: string, caseId: string): void {
  const { stayedBy, ...record } = proposalOf(state, id);
  const others = stayedBy && withoutCause(stayedBy, caseId);
  if (others === stayedBy) return;
  writeProposal(state, others ? { ...record, stayedBy: others } : record);
  // Its time came while it was stayed.
  if (!others && record.state === 'Passed' && endOf(state, record.executesAt!, EXECUTE_DUE, id) <= block.timestamp) schedule(state, { at: block.timestamp }, EXECUTE_DUE, id);
  if (!others && record.content.kind === 'EconomicParameter') resumeParameters(state, block, record.content, id);
}

export function annulProposal(state: Overlay, block: BlockContext, id: string, caseId: string): void {
  const record = proposalOf(state, id);
  const by = `annulled by case ${caseId}`;
  if (record.state === 'Voting' || record.state === 'Passed') {
    unschedule(state, { at: record.closesAt }, CLOSE_DUE, id);
    if (record.executesAt !== null) unschedule(state, { at: record.executesAt }, EXECUTE_DUE, id);
    move(state, 'escrow', { pool: 'insurance' }, record.deposit);
    endProposal(state, record, 'Annulled', by);
  } else if (record.state === 'Executed' && record.content.kind === 'EconomicParameter') {
    const undone = undoParameters(state, block, record.content satisfies ProposalContent<'EconomicParameter'>, id);
    endProposal(state, record, 'Annulled', `${by}: ${undone}`);
  }
}
