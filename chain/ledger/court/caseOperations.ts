// Cases are opened with a deposit, heard by a drawn panel that commits to its ballots before it shows them, and appealed up to three times (agreement 9).
import { formatAmount } from '../../../api/amounts.js';
import type { AgreementSpec } from '../../../api/index.js';
import type { AgreementRecord, NodeRecord } from '../../types.js';
import { agreementHash } from '../../signedMessages.js';
import { stateKeys } from '../../types.js';
import { ballotCommitment } from '../../courtBallot.js';
import type { CaseRecord, PanelMember, Remedy } from '../../courtTypes.js';
import { isReplaced, mustNotBeReplaced } from '../accounts/heirOf.js';
import { accountOf, move } from '../accounts/money.js';
import { partiesNow } from '../agreements/partyNames.js';
import { endOf } from '../due/due.js';
import { mustBeAnnullable } from '../governance/annulment.js';
import { Refusal } from '../ledgerError.js';
import { applied, type BlockContext, type Effect, type Operation, type OperationTable } from '../operation.js';
import { findMember, specAt } from '../policySet/policySet.js';
import { protocolAt } from '../protocol/protocol.js';
import { accountBehind } from '../rewards/participants.js';
import { appealSlash, slashOf } from '../slashing/slash.js';
import { isValidatorInForce } from '../staking/validatorsInForce.js';
import type { Overlay } from '../state.js';
import { arbitratorOperations } from './arbitrators.js';
import { CASE_DUE, caseObject, caseOf, countBallots, enter, LAST_TIER, newCase, startReveal, writeCase } from './caseLife.js';
import { proposalIdOf, slashIdOf } from './enforcement.js';
import { fileEvidence } from './evidence.js';
import { capOf, NETWORK } from './liabilityCap.js';
import { decideSmallClaim } from './smallClaims.js';

type Open = Operation<'case.open'>;

/** What the subject of a case begins with, and whom it is against: an account, or the network itself (10.2: consensus_network). */
const ASKS: Readonly<Record<Remedy, { about: string; against: 'account' | 'network' | 'either' }>> = {
  Compensation: { about: '', against: 'either' },
  ReverseSlash: { about: 'slash/', against: 'network' },
  RemoveNode: { about: '', against: 'account' },
  TerminateAgreement: { about: 'agreement/', against: 'account' },
  AnnulProposal: { about: 'proposal/', against: 'network' },
};

function open({ id, payload, body: { sender }, state, block }: Open): Effect {
  const { category, respondent, remedy, subject, amount, claim } = payload;
  mustFit(state, block, payload, sender);
  const deposit = block.parameters.caseDeposit;
  move(state, { balance: sender }, 'escrow', deposit);
  if (remedy === 'ReverseSlash') appealSlash(state, block, slashIdOf({ subject }), { caseId: id, appellant: sender });
  const claimed = remedy === 'ReverseSlash' ? slashOf(state, slashIdOf({ subject })).amount : amount;
  const opened = newCase(block, { id, category, claimant: sender, respondent, remedy, subject, amount: claimed, claim, tier: 1, deposits: [{ account: sender, amount: deposit }] });
  const filed = payload.evidence.reduce<CaseRecord>((record, evidence) => ({ ...record, evidence: fileEvidence(state, block, record, evidence, sender) }), { ...opened, ...tpmOf(state, block, payload), ...capOf(state, block, opened) });
  const decided = decideSmallClaim(state, block, filed, payload.evidence);
  if (decided) {
    const { decision, award, reason } = decided.decisions.at(-1)!;
    return applied(decision, `case ${id} is decided by the ledger: ${reason}; it can be appealed until ${timeOf(decided.deadline)}`, { caseId: id, award });
  }
  const entered = enter(state, block, filed, 'Evidence', block.timestamp + block.parameters.evidenceMs);
  return applied('Opened', `case ${id} takes evidence until ${timeOf(entered.deadline)}; ${formatAmount(deposit)} are deposited`, { caseId: id, deadline: entered.deadline });
}

/** The node may be gone by the decision, or have another name. */
function tpmOf(state: Overlay, { height }: BlockContext, { remedy, subject }: Open['payload']): Pick<CaseRecord, 'keyHash'> {
  const keyHash = remedy === 'RemoveNode' && subject.startsWith('node/') && protocolAt(state, height) >= 2 ? state.read<NodeRecord>(subject)?.attested?.keyHash : undefined;
  return keyHash === undefined ? {} : { keyHash };
}

/** What each remedy asks of a case. */
function mustFit(state: Overlay, block: BlockContext, opening: Open['payload'], claimant: string): void {
  const { remedy, respondent, subject, amount } = opening;
  if (respondent === claimant) throw new Refusal('InvalidCase', 'respondent is the claimant; nobody has a dispute with itself');
  if (respondent !== NETWORK) accountOf(state, respondent);
  mustNotBeReplaced(state, 'respondent', respondent);
  const { about } = ASKS[remedy];
  if (!subject.startsWith(about)) throw new Refusal('InvalidCase', `subject "${subject}": ${remedy} is about ${about}<id>`);
  const fault = respondentFault(opening, protocolAt(state, block.height));
  if (fault) throw new Refusal('InvalidCase', `respondent "${respondent}": ${fault}`);
  if ((remedy === 'Compensation') !== amount > 0) throw new Refusal('InvalidCase', `amount ${amount}: Compensation claims µBPI, nothing else does`);
  mustBeAbout[remedy](state, block, opening, claimant);
}

function respondentFault({ remedy, respondent }: Open['payload'], protocol: number): string | undefined {
  const isNetwork = respondent === NETWORK;
  if (protocol < 2) return isNetwork === (remedy === 'ReverseSlash') ? undefined : 'only ReverseSlash has none, for there it is the ledger that took';
  const { against } = ASKS[remedy];
  if (against === 'either' || isNetwork === (against === 'network')) return undefined;
  return `${remedy} is against ${isNetwork ? 'an account' : 'the network, which has no account here'}`;
}

/** Since version 2. Else it would be judged, and taken, in the absence of its owner. */
function mustBeItsOwn(state: Overlay, block: BlockContext, { subject, respondent }: Open['payload']): void {
  if (protocolAt(state, block.height) >= 2 && accountBehind(state, block, subject) !== respondent) throw new Refusal('InvalidCase', `subject "${subject}": is not of account ${respondent}, the respondent`);
}

const agreementOf = (state: Overlay, subject: string) => state.read<AgreementRecord>(stateKeys.agreement(subject.slice('agreement/'.length)));

/** None when it has ended and was removed, or another has its name. */
function partiesOf(state: Overlay, subject: string): AgreementSpec['parties'] {
  const member = findMember(state, 'Agreement', agreementOf(state, subject)?.name ?? '');
  return member && subject === `agreement/${agreementHash(specAt<AgreementSpec>(state, member.hash))}` ? partiesNow(state, member.hash) : [];
}

const IS_NODE = /^(node|validator)\//;
type SubjectRule = (state: Overlay, block: BlockContext, opening: Open['payload'], claimant: string) => void;
const mustBeAbout: Readonly<Record<Remedy, SubjectRule>> = {
  Compensation: (state, block, opening) => {
    if (IS_NODE.test(opening.subject)) mustBeItsOwn(state, block, opening);
  },
  RemoveNode: (state, block, opening) => {
    if (!IS_NODE.test(opening.subject)) throw new Refusal('InvalidCase', `subject "${opening.subject}": RemoveNode is about node/<name> or validator/<key>`);
    mustBeItsOwn(state, block, opening);
  },
  // Parties can be made up, and none of them would ever end what keeps policies from being changed: validators sue for everybody else.
  TerminateAgreement: (state, block, { subject, respondent }, claimant) => {
    const agreement = agreementOf(state, subject);
    if (agreement?.state !== 'InForce') throw new Refusal('AgreementEnded', `subject "${subject}": no such agreement is in force`);
    if (protocolAt(state, block.height) < 2) return;
    const parties = partiesOf(state, subject);
    const isValidator = isValidatorInForce(state, block, claimant);
    const stranger = [...(isValidator ? [] : [claimant]), respondent].find((account) => !parties.some(({ publicKey }) => publicKey === account));
    if (stranger !== undefined)
      throw new Refusal('InvalidCase', `subject "${subject}": account ${stranger} is no party to it; one of its parties (${parties.map(({ name }) => name).join(' and ')}), or a validator, sues another`);
  },
  ReverseSlash: (state, _block, { subject }) => void slashOf(state, slashIdOf({ subject })),
  AnnulProposal: (state, block, { subject, category }) => {
    if (category !== 'Governance') throw new Refusal('InvalidCase', `category ${category}: a vote is disputed in category Governance`);
    mustBeAnnullable(state, block, proposalIdOf({ subject }));
  },
};

function evidence({ payload: { caseId, evidence: given }, body: { sender }, state, block }: Operation<'case.evidence'>): Effect {
  const record = mustBe(state, caseId, 'Evidence', block);
  const filed = fileEvidence(state, block, record, given, sender);
  writeCase(state, { ...record, evidence: filed });
  return applied('Filed', `case ${caseId} has ${filed.length} pieces of evidence: ${filed.at(-1)!.shows}`, { hash: filed.at(-1)!.hash });
}

function commit({ payload: { caseId, commitment }, body: { sender }, state, block }: Operation<'case.commit'>): Effect {
  const record = mustBe(state, caseId, 'Commit', block);
  const member = memberOf(state, record, sender);
  if (member.commitment !== null) throw new Refusal('AlreadyVoted', `this arbitrator has committed to its ballot in case ${caseId}; a ballot cannot be changed`);
  const after = withMember(record, { ...member, commitment });
  writeCase(state, after);
  if (after.panel.every((one) => one.commitment !== null)) startReveal(state, block, after);
  return applied('Committed', `arbitrator ${accountOf(state, sender).name} has committed to its ballot in case ${caseId}`);
}

function reveal({ payload: { caseId, ballot }, body: { sender }, state, block }: Operation<'case.reveal'>): Effect {
  const record = mustBe(state, caseId, 'Reveal', block);
  const member = memberOf(state, record, sender);
  if (member.ballot !== null) throw new Refusal('AlreadyVoted', `this arbitrator has revealed its ballot in case ${caseId}`);
  if (member.commitment !== ballotCommitment(caseId, record.tier, sender, ballot))
    throw new Refusal('BallotMismatch', `ballot is not the one that this arbitrator committed to in case ${caseId}; reveal award, verdict and salt as they were`);
  const after = withMember(record, { ...member, ballot });
  writeCase(state, after);
  const name = accountOf(state, sender).name;
  if (after.panel.some((one) => one.commitment !== null && one.ballot === null)) return applied('Revealed', `arbitrator ${name} ${ballot.upheld ? 'upholds' : 'dismisses'} case ${caseId}`);
  const decided = countBallots(state, block, after);
  const last = decided.decisions.at(-1);
  return applied(decided.state === 'Drawing' ? 'Redrawn' : last!.decision, `arbitrator ${name} gave the last ballot in case ${caseId}${last ? `: ${last.reason}` : ''}`, {
    ...(last ? { decision: last } : {}),
  });
}

/** Since version 2. With the network any validator does, but the one that the case is about. With one party to an agreement so do the others, but the claimant; and so does one that is awarded less than it claims. */
function losesToo(state: Overlay, block: BlockContext, { claimant, respondent, remedy, subject, amount, decisions }: CaseRecord, { loser, sender }: { loser: string; sender: string }): boolean {
  if (sender === claimant) return remedy === 'Compensation' && decisions.at(-1)!.award < amount;
  if (loser === NETWORK) return sender !== respondent && isValidatorInForce(state, block, sender);
  return remedy === 'TerminateAgreement' && loser === respondent && partiesOf(state, subject).some(({ publicKey }) => publicKey === sender);
}

function appeal({ payload: { caseId, grounds }, body: { sender }, state, block }: Operation<'case.appeal'>): Effect {
  const record = mustBe(state, caseId, 'Decided', block);
  const { decision, tier } = record.decisions.at(-1)!;
  if (tier >= LAST_TIER) throw new Refusal('TooLate', `case ${caseId} was decided in the last tier`);
  const loser = decision === 'Upheld' ? record.respondent : record.claimant;
  const isNew = protocolAt(state, block.height) >= 2;
  const forNetwork = isNew ? 'a validator in force, for the network' : 'nobody';
  if (sender !== loser && !(isNew && losesToo(state, block, record, { loser, sender })))
    throw new Refusal('NotPermitted', `case ${caseId} was ${decision}; only ${loser === NETWORK ? forNetwork : `account ${loser}`}, against whom it went, can appeal`);
  const deposit = block.parameters.caseDeposit * 2 ** (tier + 1);
  // Since version 2 what was taken for the award pays for the appeal against it.
  const fromHeld = isNew && sender === record.respondent ? Math.min(record.held, deposit) : 0;
  move(state, { balance: sender }, 'escrow', deposit - fromHeld);
  const stake = Math.max(0, Math.min(record.heldStake ?? 0, record.held) - (record.held - fromHeld));
  const raised: CaseRecord = { ...record, tier: tier + 1, draws: 0, held: record.held - fromHeld, deposits: [{ account: sender, amount: deposit, ...(stake > 0 ? { stake } : {}) }] };
  const entered = enter(state, block, isNew ? { ...raised, panel: [] } : raised, 'Evidence', block.timestamp + block.parameters.evidenceMs);
  return applied('Appealed', `case ${caseId} goes to tier ${entered.tier} (${grounds}); ${formatAmount(deposit)} are deposited`, { tier: entered.tier });
}

function mustBe(state: Overlay, id: string, wanted: CaseRecord['state'], { timestamp }: BlockContext): CaseRecord {
  const record = caseOf(state, id);
  if (record.state !== wanted || timestamp >= endOf(state, record.deadline, CASE_DUE, id))
    throw new Refusal('TooLate', `case ${record.id} is in state ${record.state} until ${timeOf(record.deadline)}; this belongs to state ${wanted}`);
  return record;
}

/** Throws Refusal 'NotPermitted'. */
function memberOf(state: Overlay, { id, panel }: CaseRecord, account: string): PanelMember {
  const member = panel.find((one) => one.account === account);
  if (!member) throw new Refusal('NotPermitted', `account ${accountOf(state, account).name} does not sit on the panel of case ${id}`);
  if (isReplaced(state, account)) throw new Refusal('NotPermitted', `this key of arbitrator ${accountOf(state, account).name} was replaced; the panel of case ${id} goes on without it`);
  return member;
}

function withMember(record: CaseRecord, member: PanelMember): CaseRecord {
  return { ...record, panel: record.panel.map((one) => (one.account === member.account ? member : one)) };
}

const timeOf = (ms: number) => new Date(ms).toISOString();
const byCase = ({ caseId }: { caseId: string }) => ({ namespace: '', uid: '', ...caseObject({ id: caseId }) });

export const courtOperations: OperationTable<
  'case.open' | 'case.evidence' | 'case.commit' | 'case.reveal' | 'case.appeal' | 'arbitrator.register' | 'arbitrator.resign'
> = {
  ...arbitratorOperations,
  'case.open': { roles: 'anybody', object: ({ category }) => ({ kind: 'Dispute', namespace: '', name: category, uid: '' }), execute: open },
  'case.evidence': { roles: 'anybody', object: byCase, execute: evidence },
  'case.commit': { roles: 'anybody', object: byCase, execute: commit },
  'case.reveal': { roles: 'anybody', object: byCase, execute: reveal },
  'case.appeal': { roles: 'anybody', object: byCase, execute: appeal },
};
