// What happens by itself at a block's begin, before any operation: what has become due, in order, a bounded number of it.
import { expireAgreements } from './agreements/expireAgreements.js';
import { removeBreacher } from './court/automatic.js';
import { CASE_DUE, caseDeadline, DRAW_DUE, drawDue } from './court/caseLife.js';
import { LEAVE_DUE, leaveWhenDue } from './court/enforcement.js';
import { forgetLevel, LEVEL_DUE } from './court/levelStatements.js';
import { dueItems } from './due/due.js';
import { haltedMs, LEAST_HALT_MS, noteHalt } from './due/halts.js';
import { EVIDENCE_DUE, forgetEvidence } from './evidence/evidenceOperations.js';
import { forgetInvalidBlocks, INVALID_BLOCKS_DUE } from './evidence/invalidBlocks.js';
import type { BlockContext } from './operation.js';
import { MESH_DUE, refundMesh } from './fees/feeOperations.js';
import { LEASE_DUE, renewLease } from './fees/leases.js';
import { EMERGENCY_DUE, endEmergency } from './governance/contents/emergency.js';
import { changeDueParameters, PARAMETERS_DUE } from './governance/contents/parameterChange.js';
import { CLOSE_DUE, closeDueVote, EXECUTE_DUE, executeDueProposal } from './governance/proposalLife.js';
import { keepHour } from './rewards/hour.js';
import { FINALITY_DUE, judgeFinality, keepCredits } from './rewards/rewardOperations.js';
import { forgetRemoval, REMOVAL_DUE } from './seen/removals.js';
import { BREACH_DUE, closeAppealWindow, SLASH_DUE } from './slashing/slash.js';
import { releaseUnbonding, UNBONDING_DUE } from './staking/stakingOperations.js';
import { withChangedMembers } from './policySet/changedMembers.js';
import { postpone, postponement } from './postpone.js';
import { protocolAt } from './protocol/protocol.js';
import { renewRecords } from './protocol/renewRecords.js';
import type { Overlay } from './state.js';
import type { SystemEvent } from './systemEvent.js';
import { continueTermination, TERMINATION_DUE } from './termination/termination.js';

/** In one block; the rest waits for the next. */
const MAX_DUE = 2_000;

type Handler = (state: Overlay, block: BlockContext, id: string) => SystemEvent | undefined | void;
const handlers: Readonly<Record<string, Handler>> = {
  [UNBONDING_DUE]: releaseUnbonding,
  [SLASH_DUE]: closeAppealWindow,
  [BREACH_DUE]: removeBreacher,
  [EVIDENCE_DUE]: forgetEvidence,
  [INVALID_BLOCKS_DUE]: forgetInvalidBlocks,
  [LEASE_DUE]: renewLease,
  [MESH_DUE]: refundMesh,
  [TERMINATION_DUE]: continueTermination,
  [CLOSE_DUE]: closeDueVote,
  [EXECUTE_DUE]: executeDueProposal,
  [PARAMETERS_DUE]: changeDueParameters,
  [EMERGENCY_DUE]: endEmergency,
  [CASE_DUE]: caseDeadline,
  [DRAW_DUE]: drawDue,
  [LEVEL_DUE]: forgetLevel,
  [FINALITY_DUE]: judgeFinality,
  [LEAVE_DUE]: leaveWhenDue,
  [REMOVAL_DUE]: forgetRemoval,
};

export interface Begun {
  /** What is to have a receipt. */
  events: SystemEvent[];
  /** Errors that no rule foresees: what they concern stays as it was, and the chain goes on. */
  faults: { due: string; error: unknown }[];
}

export function beginBlock(state: Overlay, block: BlockContext, leastHaltMs = LEAST_HALT_MS): Begun {
  noteHalt(state, block, leastHaltMs);
  renewRecords(state, block);
  const events = expireAgreements(state, block);
  if (block.genesis.economy) {
    events.push(...keepHour(state, block));
    keepCredits(state, block);
  }
  const faults: Begun['faults'] = [];
  if (haltedMs(state) > 0) events.push(...dueItems(state, block, MAX_DUE).flatMap((item) => postpone(state, item) ?? []));
  for (const item of dueItems(state, block, MAX_DUE)) {
    const { key, kind, id } = item;
    // More than a block postpones: what follows keeps its order.
    if (postponement(state, item) > 0) break;
    // What was due before it called it off; version 1 did it all the same.
    if (state.get(key) === undefined && protocolAt(state, block.height) >= 2) continue;
    state.remove(key);
    const fork = state.fork();
    try {
      const happened = handlers[kind]!(fork, block, id);
      fork.mustBeWritable();
      if (happened) events.push(withChangedMembers(happened, happened.object, { state, fork }, block));
      state.adopt(fork);
    } catch (error) {
      faults.push({ due: key, error });
    }
  }
  return { events, faults };
}
