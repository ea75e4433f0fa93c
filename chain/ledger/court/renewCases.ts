// At the first block of version 2: cases of before get what it would have kept of them from their beginning.
import type { CaseRecord } from '../../courtTypes.js';
import { stateKeys } from '../../types.js';
import { endOf } from '../due/due.js';
import { addLaterCause, recordRemoval, takeBackRemoval } from '../governance/removals.js';
import type { BlockContext } from '../operation.js';
import { keepLiable } from '../staking/stakingOperations.js';
import type { Overlay } from '../state.js';
import { CASE_DUE, writeCase } from './caseLife.js';
import { causeOf, isOfAnother } from './enforcement.js';
import { capOf, NETWORK } from './liabilityCap.js';

/** `returned`: as `forgetReturned` gives it. */
export function renewCases(state: Overlay, block: BlockContext, returned: ReadonlyMap<string, number>): void {
  const records = state.recordsOnce<CaseRecord>(stateKeys.case(''));
  renewCauses(state, block, records.filter(({ remedy, decisions }) => remedy === 'RemoveNode' && decisions.at(-1)?.decision === 'Upheld'), returned);
  for (const record of records) {
    const { respondent, amount, opened, deadline } = record;
    if (amount === 0 || respondent === NETWORK || record.state === 'Closed') continue;
    writeCase(state, { ...record, ...capOf(state, block, record) });
    keepLiable(state, respondent, { opened, until: endOf(state, deadline, CASE_DUE, record.id) });
  }
}

/** What was decided against a validator since its return still counts, if the case is open; what was decided against somebody else does not. */
function renewCauses(state: Overlay, block: BlockContext, upheld: readonly CaseRecord[], returned: ReadonlyMap<string, number>): void {
  for (const record of upheld) {
    const [{ subject, respondent }, { height }, by] = [record, record.decisions.at(-1)!, causeOf(record)];
    if (record.state !== 'Closed' && height >= (returned.get(subject) ?? Infinity)) recordRemoval(state, block, subject, { by, owner: respondent });
    else addLaterCause(state, subject, { by, height });
  }
  for (const record of upheld) if (isOfAnother(state, record)) takeBackRemoval(state, record.subject, causeOf(record));
}
