// At the first block of version 2: cases of before get what it would have kept of them from their beginning.
import type { CaseRecord } from '../../courtTypes.js';
import { stateKeys } from '../../types.js';
import { endOf } from '../due/due.js';
import { addLaterCause } from '../governance/removals.js';
import type { BlockContext } from '../operation.js';
import { keepLiable } from '../staking/stakingOperations.js';
import type { Overlay } from '../state.js';
import { CASE_DUE, writeCase } from './caseLife.js';
import { causeOf } from './enforcement.js';
import { capOf, NETWORK } from './liabilityCap.js';

export function renewCases(state: Overlay, block: BlockContext): void {
  for (const record of state.recordsOnce<CaseRecord>(stateKeys.case(''))) {
    const { remedy, respondent, subject, amount, opened, deadline } = record;
    const last = record.decisions.at(-1);
    if (remedy === 'RemoveNode' && last?.decision === 'Upheld') addLaterCause(state, subject, { by: causeOf(record), height: last.height });
    if (amount === 0 || respondent === NETWORK || record.state === 'Closed') continue;
    writeCase(state, { ...record, ...capOf(state, block, record) });
    keepLiable(state, respondent, { opened, until: endOf(state, deadline, CASE_DUE, record.id) });
  }
}
