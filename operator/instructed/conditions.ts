// Whether the chain has taken what an object carries: the same question for Proposals and Disputes.
import type { ConditionInput } from '../../api/conditions.js';
import type { Instructed, SeenInstructed } from './instructedKind.js';

const NOT_AGAIN = '. It is not sent again by itself: once that is put right, delete the object and apply it anew';

export function acceptedCondition<R extends Instructed, Record extends { height: number }>({ id, record, waiting, refused }: SeenInstructed<R, Record>, sign: string): ConditionInput {
  const type = 'Accepted';
  if (id === undefined) return { type, status: 'False', reason: 'MissingSignature', message: `a draft: ${sign}` };
  if (refused && !record) return { type, status: 'False', reason: refused.code, message: refused.reason.replace(NOT_AGAIN, '') + NOT_AGAIN };
  // Another object with the same signatures may have been quicker.
  if (refused && waiting.length > 0) return { type, status: 'False', reason: refused.code, message: `it is on the chain, but not all that was added to it: ${refused.reason}` };
  if (!record) return { type, status: 'Unknown', reason: 'Pending', message: 'waiting for the ledger' };
  const rest = waiting.length === 0 ? '' : `; ${waiting.length} later signatures are not on it`;
  return { type, status: 'True', reason: 'Finalised', message: `on the chain since height ${record.height}${rest}` };
}
