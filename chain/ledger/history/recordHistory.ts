// Keeps, for each object, namespace and account, the head of the hash chain over its receipts, and marks along it (receipts/history.ts).
import { EMPTY_HISTORY, historyKey, historySteps, isMarked, type HistoryRecord, type HistoryStep } from '../../../receipts/history.js';
import type { BuiltStatement } from '../../../receipts/write/buildStatement.js';
import type { Overlay } from '../state.js';

/** Once a block, with all of its receipts in order; gives what each added. */
export function recordHistory(state: Overlay, receipts: readonly Pick<BuiltStatement, 'statement' | 'leafHash'>[], protocol: number): HistoryStep[] {
  const facts = receipts.map(({ statement: { predicate }, leafHash }) => ({ predicate, leafHash }));
  const steps = historySteps(facts, (scope) => state.read<HistoryRecord>(historyKey(scope)) ?? EMPTY_HISTORY);
  const last = new Map(steps.map(({ scope, after }) => [scope, after]));
  for (const [scope, after] of last) state.write(historyKey(scope), after);
  for (const { scope, after } of steps) if (protocol >= 2 && isMarked(after)) state.write(historyKey(scope, after.count), after);
  return steps;
}
