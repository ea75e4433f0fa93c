// A Dispute: carried with what was filed and appealed later; its status is the court's (agreement 9).
import { formatAmount } from '../../api/amounts.js';
import type { ConditionInput } from '../../api/conditions.js';
import type { Dispute, DisputeStatus } from '../../api/index.js';
import { appealInstruction, ballotState, caseIdOf, disputeInstruction, filingInstruction } from '../../chain/client/disputeObject.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import type { CaseRecord } from '../../chain/courtTypes.js';
import { stateKeys } from '../../chain/types.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import { acceptedCondition } from './conditions.js';
import type { InstructedParts, SeenInstructed } from './instructedKind.js';

type Seen = SeenInstructed<Dispute, CaseRecord>;
const LINE_BYTES = 1_000;
const timeOf = (ms: number) => new Date(ms).toISOString();

function ready({ record }: Seen): ConditionInput {
  const type = 'Ready';
  if (!record) return { type, status: 'False', reason: 'NotOnTheChain', message: 'it is not on the chain' };
  const { state, tier, deadline, decisions, unpaid } = record;
  const last = decisions.at(-1);
  if (state === 'Closed') return { type, status: 'True', reason: last?.decision ?? 'Closed', message: `final: ${last?.reason ?? 'no decision was needed'}${unpaid ? `; ${formatAmount(unpaid)} of the award were not paid, for the respondent had no more` : ''}` };
  const message = state === 'Decided' ? `${last!.decision} in tier ${last!.tier}: ${last!.reason}; it can be appealed until ${timeOf(deadline)}` : `${state} in tier ${tier} until ${timeOf(deadline)}`;
  return { type, status: 'False', reason: state, message };
}

const isPast = ({ waiting }: Seen, { account, serial }: { account: string; serial: number }) => !waiting.some((one) => one.signer === account && one.serial === serial);

/** The record has no appeals, only the tiers that they led to: one appeal accounts for the last decision that was appealed. A serial is the time of signing. */
function hasLostAppeal(seen: Seen, { decisions, tier }: CaseRecord): boolean {
  const appealed = decisions.findLast((decision) => decision.tier < tier);
  const since = seen.object.spec.appeals.filter((appeal) => isPast(seen, appeal) && appeal.serial >= (appealed?.time ?? 0));
  return since.length > (appealed ? 1 : 0);
}

/** The ledger takes nothing older than the last that it took of a signer, so one that it refused is not sent again. */
function accepted(seen: Seen): ConditionInput {
  const { object, record } = seen;
  if (record && hasLostAppeal(seen, record))
    return { type: 'Accepted', status: 'False', reason: 'AppealNotTaken', message: 'the court does not have an appeal of spec.appeals, and has taken something later of its signer: appeal again while the case is Decided' };
  const isLost = ({ evidence, ...filing }: Dispute['spec']['filings'][number]) =>
    isPast(seen, filing) && !record!.evidence.some(({ hash }) => hash === (evidence.type === 'commitment' ? evidence['hash'] : hashOfJson(evidence)));
  const lost = record ? object.spec.filings.findIndex(isLost) : -1;
  if (lost < 0) return acceptedCondition(seen, 'kubectl enc dispute sign');
  return { type: 'Accepted', status: 'False', reason: 'FilingNotTaken', message: `the court does not have spec.filings[${lost}], and has taken something later of its signer: file it again while the case takes evidence` };
}

function shown({ state, height, tier, deadline, held, panel, evidence, decisions }: CaseRecord): Omit<DisputeStatus, 'conditions'> {
  const last = decisions.at(-1);
  return {
    state,
    height,
    tier,
    ...(state === 'Closed' ? {} : { deadline: timeOf(deadline) }),
    ...(last ? { decision: last.decision, award: formatAmount(last.award) } : {}),
    held: formatAmount(held),
    panel: panel.map(({ account }) => account),
    ballots: panel.map((member) => ({ account: member.account, state: ballotState(member), ...(member.ballot?.upheld && member.ballot.award > 0 ? { award: formatAmount(member.ballot.award) } : {}) })),
    evidence: evidence.map(({ type, by, shows }) => cutText(`${type} by ${by === '' ? 'the ledger' : by}: ${shows}`, LINE_BYTES)),
    decisions: decisions.map(({ tier: of, decision, reason, height: at }) => cutText(`tier ${of} at height ${at}: ${decision}, ${reason}`, LINE_BYTES)),
  };
}

export const disputeParts: InstructedParts<Dispute, CaseRecord> = {
  kind: 'Dispute',
  idOf: caseIdOf,
  key: stateKeys.case,
  instructions(chainId, spec) {
    const first = disputeInstruction(spec);
    const id = caseIdOf(chainId, spec);
    if (!first || id === undefined) return [];
    // As they were signed: evidence belongs before a decision, an appeal after it, and evidence may follow that.
    const later = [...spec.filings.map((filing) => filingInstruction(id, filing)), ...spec.appeals.map((appeal) => appealInstruction(id, appeal))];
    return [first, ...later.toSorted((a, b) => a.serial - b.serial)];
  },
  isOpen: ({ state }) => state !== 'Closed',
  status(seen) {
    const { id, record, refused } = seen;
    const conditions = [accepted(seen), ready(seen)];
    const caseId = id === undefined ? {} : { caseId: id };
    if (record) return { ...shown(record), ...caseId, conditions };
    return { state: id === undefined ? 'Draft' : refused ? 'Refused' : 'Pending', ...caseId, conditions };
  },
};
