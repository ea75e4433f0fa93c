// What a decision does to the parties: held while an appeal is possible, carried out for good when none is, and taken back when a higher tier overturns it (agreement 9.2, 10.1).
import type { AgreementSpec } from '../../../api/index.js';
import { sha256OfJson } from '../../../crypto/canonicalJson.js';
import type { CaseRecord } from '../../courtTypes.js';
import { stateKeys, type AgreementRecord } from '../../types.js';
import { heirOf } from '../accounts/heirOf.js';
import { accountOf, move, type Purse } from '../accounts/money.js';
import { schedule } from '../due/due.js';
import { protocolAt } from '../protocol/protocol.js';
import { liableStake, seize } from '../staking/liability.js';
import { Refusal } from '../ledgerError.js';
import { annulProposal, letProposalGoOn, stayProposal } from '../governance/annulment.js';
import { isRemoved, recordRemoval, takeBackRemoval } from '../governance/removals.js';
import type { BlockContext } from '../operation.js';
import { currentMembers, putMember, specAt } from '../policySet/policySet.js';
import { finaliseSlash, reverseSlash, slashOf } from '../slashing/slash.js';
import type { Overlay } from '../state.js';
import { enactChange } from '../validators/validatorOperations.js';
import { latestSet } from '../validators/validatorSets.js';
import { NETWORK } from './liabilityCap.js';

const VALIDATOR = 'validator/';
export const LEAVE_DUE = 'leave';
/** µBPI, of some hundred operations. */
const APPEAL_FEES = 10_000;

/** At the decision: sets aside what was awarded, and removes a node at once. Returns the case with what is held. */
export function enforceForNow(state: Overlay, block: BlockContext, record: CaseRecord): CaseRecord {
  const upheld = isUpheld(record);
  if (record.remedy === 'RemoveNode') {
    const isNew = protocolAt(state, block.height) >= 2;
    if (!upheld || isBaseless(state, record) || (isNew && isOfAnother(state, record))) takeBack(state, record, isNew ? causeOf(record) : undefined);
    else if (isNew ? !isRepeated(record) : !isRemoved(state, record.subject)) removeNow(state, block, record);
  }
  if (record.remedy === 'AnnulProposal') (upheld ? stayProposal : letProposalGoOn)(state, block, proposalIdOf(record), record.id);
  return record.remedy === 'Compensation' ? holdAward(state, block, record, upheld ? record.decisions.at(-1)!.award : 0) : record;
}

/** Only a vote brings a validator back: since version 2 it stays in the set while the first panel alone wants it out, and that can be appealed. */
function removeNow(state: Overlay, block: BlockContext, record: CaseRecord): void {
  recordRemoval(state, block, record.subject, { by: causeOf(record), owner: record.respondent, sued: { keyHash: record.keyHash } });
  const mayLeave = record.decisions.at(-1)!.tier !== 1 || protocolAt(state, block.height) < 2;
  if (mayLeave && record.subject.startsWith(VALIDATOR)) leaveSet(state, block, record.subject.slice(VALIDATOR.length), record.id);
}

/**
 * A validator leaves the set where those who stay can go on without it; it comes back by a vote alone. Since version 2 this waits for a change that is
 * under way: of two that offended together, the second stayed.
 */
function leaveSet(state: Overlay, block: BlockContext, validator: string, caseId: string): void {
  const fork = state.fork();
  try {
    enactChange(fork, block, caseId, { add: [], remove: [validator] });
    state.adopt(fork);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    if (error.code === 'ChangePending' && protocolAt(state, block.height) >= 2) schedule(state, { height: latestSet(state).since }, LEAVE_DUE, `${validator}.${caseId}`);
  }
}

/** `id` = validator.case */
export function leaveWhenDue(state: Overlay, block: BlockContext, id: string): void {
  const [validator, caseId] = id.split('.') as [string, string];
  if (isRemoved(state, VALIDATOR + validator)) leaveSet(state, block, validator, caseId);
}

/** µBPI that the court takes of a balance at most: since version 2 it leaves the fees of an appeal, whose deposit what it holds can pay. */
export const seizableBalance = (state: Overlay, block: BlockContext, account: string): number =>
  Math.max(0, accountOf(state, account).balance - (protocolAt(state, block.height) < 2 ? 0 : APPEAL_FEES));

/** From the respondent's balance, then from its stake, on its way out or not (since version 2, or whoever is sued would only have to unbond it); the network's from the insurance fund. Never more than it has. What an earlier tier held too much goes back where it came from (since version 2, or a friend's lawsuit would release stake early). */
function holdAward(state: Overlay, block: BlockContext, record: CaseRecord, award: number): CaseRecord {
  const { respondent, held } = record;
  const purse: Purse = respondent === NETWORK ? { pool: 'insurance' } : { balance: respondent };
  const heldStake = Math.min(record.heldStake ?? 0, held);
  if (award <= held) {
    const toStake = Math.min(heldStake, held - award);
    move(state, 'escrow', { stake: respondent }, toStake);
    move(state, 'escrow', purse, held - award - toStake);
    return { ...record, held: award, ...(toStake > 0 ? { heldStake: heldStake - toStake } : {}) };
  }
  if (respondent === NETWORK) {
    // Within its cap, which is what the fund has.
    move(state, purse, 'escrow', award - held);
    return { ...record, held: award };
  }
  const isNew = protocolAt(state, block.height) >= 2;
  const fromBalance = Math.min(seizableBalance(state, block, respondent), award - held);
  const fromStake = Math.min(isNew ? liableStake(state, respondent) : accountOf(state, respondent).stake, award - held - fromBalance);
  move(state, purse, 'escrow', fromBalance);
  seize(state, respondent, fromStake);
  return { ...record, held: held + fromBalance + fromStake, ...(isNew ? { heldStake: heldStake + fromStake } : {}) };
}

/** Since version 2 with what was missing: an appeal may have been paid from it. */
function payAward(state: Overlay, block: BlockContext, record: CaseRecord): Pick<CaseRecord, 'unpaid'> {
  const { award } = record.decisions.at(-1)!;
  const isNew = protocolAt(state, block.height) >= 2;
  const { held } = isNew ? holdAward(state, block, record, award) : record;
  move(state, 'escrow', record.claimant === NETWORK ? { pool: 'insurance' } : { balance: record.claimant }, held);
  return isNew && held < award ? { unpaid: award - held } : {};
}

/** When no appeal is possible any more. */
export function enforceForGood(state: Overlay, block: BlockContext, record: CaseRecord): CaseRecord {
  const upheld = isUpheld(record);
  switch (record.remedy) {
    case 'Compensation':
      return { ...record, ...payAward(state, block, record), held: 0 };
    case 'ReverseSlash': {
      const { id, state: stands } = slashOf(state, slashIdOf(record));
      if (stands === 'Appealed') (upheld ? () => reverse(state, id) : () => finaliseSlash(state, block, id))();
      break;
    }
    case 'TerminateAgreement':
      if (upheld) breachAgreement(state, block, record.subject.slice('agreement/'.length));
      break;
    case 'AnnulProposal':
      if (upheld) annulProposal(state, block, proposalIdOf(record), record.id);
      break;
    case 'RemoveNode':
      if (upheld && !isBaseless(state, record) && record.subject.startsWith(VALIDATOR) && !isOfAnother(state, record) && protocolAt(state, block.height) >= 2)
        schedule(state, { height: block.height + 1 }, LEAVE_DUE, `${record.subject.slice(VALIDATOR.length)}.${record.id}`);
      break;
  }
  return { ...record, held: 0 };
}

/** Version 1 opened a case for a validator's removal against anybody; the validator has no say in it. */
export const isOfAnother = (state: Overlay, { subject, respondent }: CaseRecord): boolean =>
  subject.startsWith(VALIDATOR) && heirOf(state, subject.slice(VALIDATOR.length)) !== heirOf(state, respondent);

/** The case by which the ledger removes who got that penalty. */
export const breachCaseId = (slashId: string): string => sha256OfJson({ breach: slashId });

/** → {}, of such a case whose penalty was reversed. */
const reversedKey = (caseId: string): string => `penalty-reversed/${caseId}`;

/** Its penalty was reversed, and no panel's decision for it stands: that of the first falls with an appeal. */
function isBaseless(state: Overlay, { id, decisions }: CaseRecord): boolean {
  const isByPanel = decisions.some((one) => one.for > 0 && (one.tier !== 1 || one === decisions.at(-1)));
  return !isByPanel && state.get(reversedKey(id)) !== undefined;
}

/** With the removal that rests on the penalty alone. Of one in version 1 it is not on record who else wants it. */
function reverse(state: Overlay, slashId: string): void {
  reverseSlash(state, slashId);
  const removal = state.read<CaseRecord>(stateKeys.case(breachCaseId(slashId)));
  if (!removal || protocolAt(state, removal.height) < 2) return;
  state.write(reversedKey(removal.id), {});
  if (isBaseless(state, removal)) takeBack(state, removal, causeOf(removal));
}

/** Only what this case did; in version 1 also what another wants that found it done. */
function takeBack(state: Overlay, record: CaseRecord, by: string | undefined): void {
  if (record.decisions.some(({ decision }) => decision === 'Upheld')) takeBackRemoval(state, record.subject, by);
}

/** Agreement 8.2, 11.1: an agreement that was broken is no ground for data to flow any more. */
function breachAgreement(state: Overlay, block: BlockContext, hash: string): void {
  const key = stateKeys.agreement(hash);
  const known = state.read<AgreementRecord>(key);
  if (known?.state !== 'InForce') return;
  state.write(key, { ...known, state: 'Breached' } satisfies AgreementRecord);
  const member = currentMembers(state).find(({ kind, name }) => kind === 'Agreement' && name === known.name);
  if (member) putMember(state, block, { ...member, state: 'Breached' }, specAt<AgreementSpec>(state, member.hash));
}

export const causeOf = ({ id }: CaseRecord) => `case ${id}`;
const isUpheld = ({ decisions }: CaseRecord) => decisions.at(-1)!.decision === 'Upheld';
/** An appeal found no panel, and what was upheld stands as it is. */
const isRepeated = ({ decisions }: CaseRecord) => decisions.at(-2)?.decision === 'Upheld' && decisions.at(-1)!.for === 0;
export const proposalIdOf = ({ subject }: Pick<CaseRecord, 'subject'>): string => subject.slice('proposal/'.length);
export const slashIdOf = ({ subject }: Pick<CaseRecord, 'subject'>): string => subject.slice('slash/'.length);
