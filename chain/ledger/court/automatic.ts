// Cases that the ledger opens, proves and decides alone, from what it holds itself (agreement 6.1, 9.2).
import type { CaseRecord, CourtDecision, Evidence } from '../../courtTypes.js';
import type { BlockContext } from '../operation.js';
import { slashOf } from '../slashing/slash.js';
import type { Overlay } from '../state.js';
import { event, type SystemEvent } from '../systemEvent.js';
import { caseObject, decide, newCase } from './caseLife.js';
import { breachCaseId } from './enforcement.js';
import { fileEvidence } from './evidence.js';

const LEDGER = '';

/** In tier 0, before any panel. */
export function ledgerDecides(
  state: Overlay,
  block: BlockContext,
  record: CaseRecord,
  { upheld, award, reason }: { upheld: boolean; award: number; reason: string },
): CaseRecord {
  const decision: CourtDecision = {
    tier: 0,
    decision: upheld ? 'Upheld' : 'Dismissed',
    award,
    for: 0,
    against: 0,
    height: block.height,
    time: block.timestamp,
    reason,
  };
  return decide(state, block, { ...record, tier: 0 }, decision);
}

export interface Finding extends Pick<CaseRecord, 'category' | 'respondent' | 'remedy' | 'subject' | 'amount' | 'claim'> {
  id: string;
  evidence: Evidence;
}

/** A case that the ledger opens, proves and decides itself; the respondent can appeal it. */
export function openByLedger(state: Overlay, block: BlockContext, { evidence, ...finding }: Finding): CaseRecord {
  const record = newCase(block, { ...finding, claimant: LEDGER, tier: 0, deposits: [] });
  const filed = { ...record, evidence: fileEvidence(state, block, record, evidence, LEDGER) };
  return ledgerDecides(state, block, filed, { upheld: true, award: finding.amount, reason: finding.claim });
}

/** A penalty for tampering or an attack removes the node too, until the court says otherwise (9.2 security_breaches: automatic_node_removal). */
export function removeBreacher(state: Overlay, block: BlockContext, slashId: string): SystemEvent | undefined {
  const { account, subject, offence, state: stands } = slashOf(state, slashId);
  if (stands === 'Reversed') return undefined;
  const claim = `${subject} committed ${offence} (slash ${slashId})`;
  const id = breachCaseId(slashId);
  const evidence: Evidence = { type: 'record', key: `slash/${slashId}` };
  openByLedger(state, block, { id, category: 'Security', respondent: account, remedy: 'RemoveNode', subject, amount: 0, claim, evidence });
  return event('case.open', caseObject({ id }), 'Upheld', `${claim}: nothing is placed there any more; account ${account} can appeal case ${id}`);
}
