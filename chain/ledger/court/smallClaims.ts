// Small claims about performance: what the ledger has seen itself it decides alone, all else is for a panel (agreement 6.1, 9.2).
import { sha256OfJson } from '../../../crypto/canonicalJson.js';
import type { CaseRecord, Evidence } from '../../courtTypes.js';
import { stateKeys, type AdmissionRecord, type SchedulingDecision } from '../../types.js';
import { payerOf } from '../fees/tenants.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { ledgerDecides } from './automatic.js';
import { DECISION_LATENCY, levelCaseId } from './serviceLevels.js';

/** → {case}: the claim that a placement was compensated by. */
const compensatedKey = (podUid: string): string => `compensated/${podUid}`;

/** The case decided, or undefined when a panel hears it. */
export function decideSmallClaim(state: Overlay, block: BlockContext, record: CaseRecord, evidence: readonly Evidence[]): CaseRecord | undefined {
  const { category, remedy, amount } = record;
  if (category !== 'Performance' || remedy !== 'Compensation' || amount >= block.parameters.arbitrationThreshold) return undefined;
  const keys = evidence.flatMap((one) => (one.type === 'record' ? [one.key] : []));
  return protocolAt(state, block.height) < 2 ? decideByLatency(state, block, record, keys) : upholdWhatWasFound(state, block, record, keys);
}

/** Who asked for a placement too late owes whoever pays for the pod's namespace, once: the ledger found it when it placed the pod, and nobody else answers for it. */
function upholdWhatWasFound(state: Overlay, block: BlockContext, record: CaseRecord, keys: readonly string[]): CaseRecord | undefined {
  const { id, claimant, respondent, amount } = record;
  for (const key of keys) {
    const decision = placementAt(state, key);
    if (!decision || payerOf(state, decision.pod.namespace, '') !== claimant || state.get(compensatedKey(decision.pod.uid)) !== undefined) continue;
    const found = state.read<CaseRecord>(stateKeys.case(levelCaseId(DECISION_LATENCY, respondent, decision.time)));
    const hash = sha256OfJson({ type: 'record', key } satisfies Evidence);
    if (found?.decisions.at(-1)!.decision !== 'Upheld' || !found.evidence.some((known) => known.by === '' && known.hash === hash)) continue;
    // It is being appealed.
    if (found.state !== 'Decided' && found.state !== 'Closed') continue;
    state.write(compensatedKey(decision.pod.uid), { case: id });
    return ledgerDecides(state, block, record, { upheld: true, award: Math.min(amount, block.parameters.slaPenalty), reason: `case ${found.id} found that ${key} was decided too late` });
  }
  return undefined;
}

/** Version 1: upheld when one of the placements it names was decided too late, whoever claims it of whom. */
function decideByLatency(state: Overlay, block: BlockContext, record: CaseRecord, keys: readonly string[]): CaseRecord {
  const latencies = keys.map((key) => latencyOf(state, key)).filter((ms) => ms !== undefined);
  const worst = Math.max(-1, ...latencies);
  const { decisionLatencyMs, slaPenalty } = block.parameters;
  const missed = worst >= decisionLatencyMs;
  const reason = latencies.length === 0
    ? 'its evidence names no record decision/<pod uid> of a placement'
    : `the slowest placement named took ${worst} ms, less than ${decisionLatencyMs} ms are agreed (6.1)`;
  return ledgerDecides(state, block, record, { upheld: missed, award: missed ? Math.min(record.amount, slaPenalty) : 0, reason });
}

/** undefined for what is no placement. */
function placementAt(state: Overlay, key: string): SchedulingDecision | undefined {
  return key === stateKeys.decision(key.slice(stateKeys.decision('').length)) ? state.read<SchedulingDecision>(key) : undefined;
}

/** From the verdict to the decision, ms of block time; undefined for what is no placement. */
function latencyOf(state: Overlay, key: string): number | undefined {
  const decision = placementAt(state, key);
  const admission = decision && state.read<AdmissionRecord>(stateKeys.admission(decision.pod.uid));
  return admission && decision.time - admission.facts.time;
}
