// Receipts as the table that people read.
import type { ReceiptPredicate } from '../../receipts/types.js';
import { table, timeOf } from '../bpci/table.js';
import { enforcementOf, type Enforcement } from './enforcementOf.js';
import { showObject } from './objectKinds.js';

type Row = (string | number)[];

/** With a last column for what was done to pods, where anything was: operation and code are the same for all of that. */
export function tableWithActions(heading: Row, rows: readonly { cells: Row; enforcement: Enforcement | undefined }[]): string {
  const actionOf = ({ action, reason }: Enforcement) => `${action} (${reason.split(': ')[0]})`;
  const last = rows.some(({ enforcement }) => enforcement) ? ['ACTION'] : [];
  return table([[...heading, ...last], ...rows.map(({ cells, enforcement }) => (enforcement ? [...cells, actionOf(enforcement)] : cells))]);
}

export function receiptTable(predicates: readonly ReceiptPredicate[]): string {
  return tableWithActions(['BLOCK', 'TIME', 'OPERATION', 'OBJECT', 'OUTCOME', 'CODE', 'RECEIPT'], predicates.map((predicate) => ({ cells: row(predicate), enforcement: enforcementOf(predicate) })));
}

function row({ blockHeight, timestamp, operationType, object, outcome, code, receiptId }: ReceiptPredicate): Row {
  return [blockHeight, timeOf(timestamp), operationType, object ? showObject(object) : '-', outcome, code, receiptId];
}
