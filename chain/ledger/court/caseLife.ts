// A case's way through the court: evidence, the draw of a panel, ballots committed and revealed, a decision, up to three tiers (agreement 9.2).
import { formatAmount } from '../../../api/amounts.js';
import type { CaseRecord, CaseState, CourtDecision } from '../../courtTypes.js';
import { stateKeys } from '../../types.js';
import { move, poolOf, shares } from '../accounts/money.js';
import { schedule, unschedule } from '../due/due.js';
import { Refusal } from '../ledgerError.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { keepLiable } from '../staking/stakingOperations.js';
import type { Overlay } from '../state.js';
import { event, type SystemEvent } from '../systemEvent.js';
import { drawPanel, panelSize, penaliseSilence, retireIfReplaced, takeSeats } from './arbitrators.js';
import { enforceForGood, enforceForNow, seizableBalance } from './enforcement.js';
import { liabilityCap, NETWORK } from './liabilityCap.js';

export const CASE_DUE = 'case';
export const DRAW_DUE = 'draw';
export const LAST_TIER = 3;
/** Blocks between asking for a panel and drawing it: the hash that draws it is of a block certified after the request. */
const DRAW_AFTER = 2;
const MAX_DRAWS = 3;
/** Blocks until a panel is sought again. */
const DRAW_RETRY = 100;

/** Throws Refusal 'UnknownCase'. */
export function caseOf(state: Overlay, id: string): CaseRecord {
  const record = state.read<CaseRecord>(stateKeys.case(id));
  if (!record) throw new Refusal('UnknownCase', `there is no case ${id}`);
  return record;
}

export function writeCase(state: Overlay, record: CaseRecord): void {
  state.write(stateKeys.case(record.id), record);
}

/** What a case is begun with; by the ledger itself it has no tier and no deposit. */
export type NewCase = Pick<CaseRecord, 'id' | 'category' | 'claimant' | 'respondent' | 'remedy' | 'subject' | 'amount' | 'claim' | 'tier' | 'deposits'>;

export function newCase({ height, timestamp }: BlockContext, begun: NewCase): CaseRecord {
  const empty = { draws: 0, drawHeight: null, panel: [], sat: [], evidence: [], held: 0, decisions: [] };
  return { ...begun, ...empty, state: 'Evidence', height, opened: timestamp, deadline: timestamp };
}

/** Into a state that ends at a deadline. Since version 2 the respondent's stake is there until then, however much is held: that can be spent on appeals. */
export function enter(state: Overlay, block: BlockContext, record: CaseRecord, to: CaseState, deadline: number): CaseRecord {
  unschedule(state, { at: record.deadline }, CASE_DUE, record.id);
  const entered: CaseRecord = { ...record, state: to, deadline };
  writeCase(state, entered);
  schedule(state, { at: deadline }, CASE_DUE, record.id);
  if (record.respondent !== NETWORK && record.amount > 0 && protocolAt(state, block.height) >= 2) keepLiable(state, record.respondent, { opened: record.opened, until: deadline });
  return entered;
}

/** The deadline of the state it is in has come. */
export function caseDeadline(state: Overlay, block: BlockContext, id: string): SystemEvent | undefined {
  const record = caseOf(state, id);
  switch (record.state) {
    case 'Evidence':
      return told(askForPanel(state, block, record), 'the time for evidence is over; a panel is drawn');
    case 'Drawing':
      return toldDecision(decide(state, block, record, undecided(state, block, record, 'no panel could be drawn in time')));
    case 'Commit':
      return told(startReveal(state, block, record), 'ballots are revealed');
    case 'Reveal':
      return toldDecision(countBallots(state, block, record));
    case 'Decided':
      return told(close(state, block, record), 'no appeal was made; the decision is final');
    case 'Closed':
      return undefined;
  }
}

function askForPanel(state: Overlay, block: BlockContext, record: CaseRecord): CaseRecord {
  const drawHeight = block.height + DRAW_AFTER;
  schedule(state, { height: drawHeight }, DRAW_DUE, record.id);
  return enter(state, block, { ...record, panel: [], drawHeight, draws: record.draws + 1 }, 'Drawing', block.timestamp + block.parameters.drawMs);
}

/** Its height has come. When too few may sit, it is tried again until the deadline. */
export function drawDue(state: Overlay, block: BlockContext, id: string): SystemEvent | undefined {
  const record = caseOf(state, id);
  if (record.state !== 'Drawing' || record.drawHeight === null || record.drawHeight > block.height) return undefined;
  const accounts = drawPanel(state, block, record);
  if (!accounts) {
    const drawHeight = block.height + DRAW_RETRY;
    writeCase(state, { ...record, drawHeight });
    schedule(state, { height: drawHeight }, DRAW_DUE, id);
    return undefined;
  }
  takeSeats(state, accounts, 1);
  const panel = accounts.map((account) => ({ account, commitment: null, ballot: null }));
  const seated = enter(state, block, { ...record, panel, sat: [...record.sat, ...accounts].sort(), drawHeight: null }, 'Commit', block.timestamp + block.parameters.commitMs);
  return event('case.draw', caseObject(seated), 'Drawn', `${accounts.length} arbitrators were drawn with hash ${block.previousHash}`, { panel: accounts, seed: block.previousHash });
}

export function startReveal(state: Overlay, block: BlockContext, record: CaseRecord): CaseRecord {
  return enter(state, block, record, 'Reveal', block.timestamp + block.parameters.revealMs);
}

/** Who was silent pays for it. Where the panel has no majority of ballots, another is drawn. */
export function countBallots(state: Overlay, block: BlockContext, record: CaseRecord): CaseRecord {
  const ballots = record.panel.flatMap(({ ballot }) => (ballot ? [ballot] : []));
  takeSeats(
    state,
    record.panel.map(({ account }) => account),
    -1,
  );
  for (const { account, ballot } of record.panel) if (!ballot) penaliseSilence(state, account);
  for (const { account } of record.panel) retireIfReplaced(state, account);
  if (ballots.length * 2 <= panelSize(record.tier)) {
    if (record.draws < MAX_DRAWS) return askForPanel(state, block, record);
    return decide(state, block, record, undecided(state, block, record, `${MAX_DRAWS} panels gave no majority of ballots`));
  }
  const awards = ballots.filter(({ upheld }) => upheld).map(({ award }) => award).sort((a, b) => a - b); // prettier-ignore
  const isUpheld = awards.length * 2 > ballots.length;
  const decision: CourtDecision = {
    tier: record.tier,
    decision: isUpheld ? 'Upheld' : 'Dismissed',
    // The lower median: no single arbitrator can raise it.
    award: isUpheld && record.remedy === 'Compensation' ? Math.min(record.amount, awards[(awards.length - 1) >> 1]!) : 0,
    for: awards.length,
    against: ballots.length - awards.length,
    height: block.height,
    time: block.timestamp,
    reason: `${awards.length} of ${ballots.length} ballots uphold it`,
  };
  return decide(state, block, record, decision);
}

/**
 * What stands, stands: the last tier's decision, or none in favour of the claimant. Since version 2 that of the first panel does not: three arbitrators
 * would be a whole court where there are no more.
 */
function undecided(state: Overlay, { height, timestamp: time }: BlockContext, { tier, decisions }: CaseRecord, reason: string): CourtDecision {
  const { decision = 'Dismissed', award = 0 } = decisions.findLast((one) => one.tier !== 1 || protocolAt(state, height) < 2) ?? {};
  return { tier, decision, award, for: 0, against: 0, height, time, reason };
}

/** Carried out for now; for good when nobody appeals in time, or nobody can. */
export function decide(state: Overlay, block: BlockContext, record: CaseRecord, found: CourtDecision): CaseRecord {
  const decision = withinCap(state, block, record, found);
  const decided = enforceForNow(state, block, { ...record, drawHeight: null, decisions: [...record.decisions, decision] });
  const settled = settleDeposits(state, block, decided);
  if (decision.tier === LAST_TIER) return close(state, block, settled);
  return enter(state, block, settled, 'Decided', block.timestamp + block.parameters.appealWindowMs);
}

/** Agreement 10.2, liability_caps; in version 1 only that of the network. The stake that an earlier tier took for the award does not lower the cap. */
function withinCap(state: Overlay, block: BlockContext, record: CaseRecord, decision: CourtDecision): CourtDecision {
  const isNetwork = record.respondent === NETWORK;
  if (decision.award === 0 || (!isNetwork && protocolAt(state, block.height) < 2)) return decision;
  const before = isNetwork ? [] : record.decisions.map(({ award }) => award);
  const cap = Math.max(liabilityCap(state, block, record), record.cap ?? 0, ...before);
  if (decision.award <= cap) return decision;
  return { ...decision, award: cap, reason: `${decision.reason}; the award of ${formatAmount(decision.award)} is limited to ${formatAmount(cap)} (10.2)` };
}

/** Than the one before. A claimant that had won wanted a higher award. */
function isBetterFor(account: string, { claimant, decisions }: CaseRecord): boolean {
  const [{ decision, award }, before] = [decisions.at(-1)!, decisions.at(-2)];
  return account === claimant && before?.decision === 'Upheld' ? award > before.award : decision !== (before?.decision ?? 'Dismissed');
}

/** The deposit of whoever lost pays the arbitrators who gave a ballot; where it left none, its balance does. What that lacks is since version 2 taken of the winner's deposit. */
function settleDeposits(state: Overlay, block: BlockContext, record: CaseRecord): CaseRecord {
  const { decision, for: upheld, against } = record.decisions.at(-1)!;
  const isNew = protocolAt(state, block.height) >= 2;
  // Since version 2 ballots that were too few to decide cost nobody anything, as those of the panels before.
  const ballots = isNew && upheld + against === 0 ? [] : record.panel.filter(({ ballot }) => ballot !== null).map(({ account }) => account);
  const [{ account, amount, stake = 0 } = { account: NETWORK, amount: 0 }] = record.deposits;
  // Whoever left one wanted another decision than the last, and has it back also when nobody heard the case. In version 1 it went by who was the claimant.
  const isBack = isNew ? isBetterFor(account, record) || ballots.length === 0 : (account === record.claimant) === (decision === 'Upheld');
  const collected = isBack && ballots.length > 0 ? collectFee(state, block, record, amount) : 0;
  const kept = !isBack ? amount : isNew && ballots.length > 0 ? amount - collected : 0;
  const toStake = Math.min(stake, amount - kept);
  move(state, 'escrow', { stake: account }, toStake);
  move(state, 'escrow', { balance: account }, amount - kept - toStake);
  if (ballots.length === 0) move(state, 'escrow', { pool: 'insurance' }, kept);
  else shares(collected + kept, ballots.map(() => 1)).forEach((part, index) => move(state, 'escrow', { balance: ballots[index]! }, part)); // prettier-ignore
  return { ...record, deposits: [] };
}

/** Into escrow; returns how much. Since version 2 the insurance fund pays only where the network is a party: lawsuits against friends who have nothing would empty it. */
function collectFee(state: Overlay, block: BlockContext, { claimant, respondent, decisions }: CaseRecord, fee: number): number {
  const loser = decisions.at(-1)!.decision === 'Upheld' ? respondent : claimant;
  const fromLoser = loser === NETWORK ? 0 : Math.min(seizableBalance(state, block, loser), fee);
  move(state, { balance: loser }, 'escrow', fromLoser);
  if (protocolAt(state, block.height) >= 2 && claimant !== NETWORK && respondent !== NETWORK) return fromLoser;
  const fromFund = Math.min(poolOf(state, 'insurance'), fee - fromLoser);
  move(state, { pool: 'insurance' }, 'escrow', fromFund);
  return fromLoser + fromFund;
}

export function close(state: Overlay, block: BlockContext, record: CaseRecord): CaseRecord {
  unschedule(state, { at: record.deadline }, CASE_DUE, record.id);
  const closed: CaseRecord = { ...enforceForGood(state, block, record), state: 'Closed' };
  writeCase(state, closed);
  return closed;
}

export const caseObject = ({ id }: { id: string }) => ({ kind: 'Dispute', name: id });

function told(record: CaseRecord, what: string): SystemEvent {
  return event('case.deadline', caseObject(record), record.state, `case ${record.id}: ${what}`);
}

function toldDecision(record: CaseRecord): SystemEvent {
  const last = record.decisions.at(-1);
  if (record.state === 'Drawing' || !last) return told(record, 'too few ballots were given; another panel is drawn');
  return event('case.decide', caseObject(record), last.decision, `case ${record.id} is ${last.decision} in tier ${last.tier}: ${last.reason}`, { decision: last });
}
