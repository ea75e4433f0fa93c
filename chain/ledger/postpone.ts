// A deadline that people have to keep is postponed, when it comes, by as long as the chain has stood still since it was set (ADR 33).
import { governanceKeys } from '../governanceTypes.js';
import { stateKeys } from '../types.js';
import { CASE_DUE } from './court/caseLife.js';
import { LEVEL_DUE } from './court/levelStatements.js';
import { haltedSince, schedule, type DueItem } from './due/due.js';
import { MESH_DUE, meshKey } from './fees/feeOperations.js';
import { EMERGENCY_DUE } from './governance/contents/emergency.js';
import { CLOSE_DUE, EXECUTE_DUE } from './governance/proposalLife.js';
import { SLASH_DUE, slashKey } from './slashing/slash.js';
import { unbondingKey } from './staking/liability.js';
import { UNBONDING_DUE } from './staking/stakingOperations.js';
import type { Overlay } from './state.js';
import { event, type SystemEvent } from './systemEvent.js';

/** Where a deadline is shown, and whose it is: the kind of object that the id, or its first part, names. */
interface Shown {
  key(id: string, second: string): string;
  field: string;
  /** Another time in the record that moves with it, if it is there. */
  along?: string;
  kind: string;
  what: string;
  /** The record's, without which nobody waits for it any more. */
  state?: string;
}

/** Whatever else is due goes by the calendar. Null: shown nowhere. */
const POSTPONED: Readonly<Record<string, Shown | null>> = {
  [CASE_DUE]: { key: stateKeys.case, field: 'deadline', kind: 'Dispute', what: "the case's deadline" },
  [CLOSE_DUE]: { key: governanceKeys.proposal, field: 'closesAt', kind: 'Proposal', what: 'the end of the vote' },
  [EXECUTE_DUE]: { key: governanceKeys.proposal, field: 'executesAt', kind: 'Proposal', what: 'the end of the timelock' },
  [EMERGENCY_DUE]: { key: governanceKeys.emergency, field: 'until', kind: 'Proposal', what: 'the end of the measure' },
  [SLASH_DUE]: { key: slashKey, field: 'appealUntil', kind: 'Slash', what: 'the end of the time to appeal', state: 'Held' },
  [UNBONDING_DUE]: { key: unbondingKey, field: 'releaseAt', along: 'askedFor', kind: 'Account', what: 'the release of unbonded stake' },
  [MESH_DUE]: { key: meshKey, field: 'closesAt', kind: 'Account', what: 'the end of the time to settle service calls' },
  // Evidence for an appeal.
  [LEVEL_DUE]: null,
};

/** By how much it is yet to be postponed, ms. */
export function postponement(state: Overlay, { moment, kind, id }: DueItem): number {
  return kind in POSTPONED && 'at' in moment ? haltedSince(state, moment, kind, id) : 0;
}

/** Nothing where there is no postponement. */
export function postpone(state: Overlay, item: DueItem): SystemEvent | undefined {
  const { moment, kind, id } = item;
  const ms = postponement(state, item);
  if (ms === 0 || !('at' in moment)) return undefined;
  const at = moment.at + ms;
  state.remove(item.key);
  schedule(state, { at }, kind, id);

  const shown = POSTPONED[kind];
  if (!shown) return undefined;
  const [name = '', second = ''] = id.split('.');
  const key = shown.key(name, second);
  const record = state.read<Record<string, unknown>>(key);
  if (record?.[shown.field] !== moment.at || (shown.state !== undefined && record.state !== shown.state)) return undefined;
  const moved = [shown.field, shown.along].flatMap((field) => (field !== undefined && field in record ? [[field, (record[field] as number) + ms] as const] : []));
  state.write(key, { ...record, ...Object.fromEntries(moved) });
  const reason = `${shown.what} is postponed to ${new Date(at).toISOString()}: the chain stood still for ${Math.round(ms / 60_000)} minutes`;
  return event('deadline.postpone', { kind: shown.kind, name }, 'Postponed', reason, { from: moment.at, to: at });
}
