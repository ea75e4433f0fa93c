// GET /v1/history: all receipts of an object, a namespace or an account in a range of heights, with what shows that none is left out.
import { fromUtf8, toHex } from '../../../crypto/encoding.js';
import { EMPTY_HISTORY, historyKey, isMarked } from '../../../receipts/history.js';
import { MAX_HISTORY_LATER, MAX_HISTORY_STATEMENTS, type HistoryAnswer } from '../../../receipts/verify/verifyHistory.js';
import { predicateIn } from '../../../receipts/predicateIn.js';
import type { HistoryRest } from '../../../receipts/verify/verifySavedHistory.js';
import type { HistoryEntry } from '../storage/blockStore.js';
import { ApiError } from './apiError.js';
import type { ApiContext } from './context.js';
import type { LongReads, Steps } from './longReads.js';
import { mustBeKept, mustHaveReceipt, pruned } from './pruned.js';
import type { Parameter, Route } from './route.js';
import { certified } from './stateRoutes.js';

const height = (name: string, description: string): Parameter => ({ name, in: 'query', description, type: 'integer', required: true });

/** Of the statements as they stand in an answer, which with the hashes behind them stay within what a client takes. */
const MAX_STATEMENTS_BYTES = 6 * 1024 * 1024;
interface Shown {
  entry: HistoryEntry;
  statement: string;
}
/** `after`: as in a HistoryRest, 0 for none. */
type Asked = Required<HistoryRest>;
const heightOf = (statement: string): number => predicateIn(statement).blockHeight;

export function historyRoutes(context: ApiContext, longReads: LongReads): Route[] {
  const { store } = context;
  const entryOf = (leaf: number): Uint8Array => {
    mustHaveReceipt(store, leaf);
    return store.log.entry(leaf);
  };
  /** What fits an answer of the receipts in a range, and the height up to which it is all of them. A block is parted only if it alone is too much. */
  function* page({ scope, from, to, after }: Asked): Steps<{ inside: Shown[]; end: number }> {
    const inside: Shown[] = [];
    let bytes = 0;
    for (const entry of store.history(scope, from, to)) {
      yield bytes;
      if (entry.after.count <= after) continue;
      const statement = fromUtf8(entryOf(entry.leaf));
      bytes += Buffer.byteLength(JSON.stringify(statement));
      if (inside.length === MAX_HISTORY_STATEMENTS || bytes > MAX_STATEMENTS_BYTES) {
        const next = heightOf(statement);
        for (; next > from && inside.length > 0 && heightOf(inside.at(-1)!.statement) === next; yield) inside.pop();
        return { inside, end: next - 1 };
      }
      inside.push({ entry, statement });
    }
    return { inside, end: to };
  }
  /** The receipts after a height and a count, up to the first mark or else to the head. */
  function* following(scope: string, end: number, count: number, head: number): Steps<{ entries: HistoryEntry[]; mark?: number }> {
    const entries: HistoryEntry[] = [];
    for (const entry of store.history(scope, end + 1, head)) {
      yield;
      if (entry.after.count <= count) continue;
      if (entries.length > MAX_HISTORY_LATER) {
        throw new ApiError('BadRequest', `${scope} got more than ${MAX_HISTORY_LATER} receipts after block ${end} under protocol version 1, which keeps no marks for a proof to end at; ask for later blocks`, 'from');
      }
      entries.push(entry);
      const { after } = entry;
      if (isMarked(after) && store.get(historyKey(scope, after.count)) !== undefined) return { entries, mark: after.count };
    }
    return { entries };
  }
  /** The last two receipts before what is asked for, newest first. */
  function* preceding({ scope, from, after }: Asked): Steps<HistoryEntry[]> {
    let last = store.historyBefore(scope, from, 2);
    if (after === 0) return last;
    for (const entry of store.history(scope, from, from)) {
      last = [entry, ...last.slice(0, 1)];
      if (entry.after.count === after) return last;
      yield;
    }
    mustBeKept(store, from);
    throw new ApiError('BadRequest', `parameter "after" is ${after}, but receipt ${after} of ${scope} is not in block ${from}`, 'after');
  }
  function* answer(asked: Asked, head: number): Steps<HistoryAnswer> {
    const { scope, from } = asked;
    const [previous, beforePrevious] = yield* preceding(asked);
    const { inside, end } = yield* page(asked);
    const { entries: [next, ...rest], ...marked } = yield* following(scope, end, inside.at(-1)?.entry.after.count ?? 0, head);
    const known = [beforePrevious, previous, inside[0]?.entry, next].find((entry) => entry !== undefined);
    const isWhole = known === undefined ? store.get(historyKey(scope)) === undefined : beforePrevious !== undefined || known.after.count === 1;
    if (!isWhole && store.headersFrom > 0) throw pruned(store, `the two receipts of ${scope} before block ${from}, which show that none is left out, are`, 'from');
    if (previous && previous.leaf < store.receiptsFrom) throw pruned(store, `the last receipt of ${scope} before block ${from}, which shows that none is left out, is`, 'from');
    const beside = (entry: HistoryEntry | undefined) => (entry ? [fromUtf8(entryOf(entry.leaf))] : []);
    const later: string[] = [];
    for (const { leaf } of rest) {
      later.push(toHex(store.log.leafHash(leaf)));
      yield;
    }
    return { before: beforePrevious?.after ?? EMPTY_HISTORY, statements: [...beside(previous), ...inside.map(({ statement }) => statement), ...beside(next)], later, ...marked };
  }
  return [
    {
      method: 'get',
      path: '/v1/history',
      summary: 'All receipts of a scope in a range of heights, oldest first, with what shows that none is left out; a long answer ends before the last height, with the first receipt that did not fit',
      parameters: [
        { name: 'scope', in: 'query', description: 'object/<kind>/<namespace>/<name>, namespace/<name> or account/<public key>', type: 'string', required: true, maxLength: 1_024, pattern: '^(object/[^/]+/[^/]*/[^/]+|namespace/[^/]+|account/[0-9a-f]{64})$' },
        height('from', 'first height'),
        height('to', 'last height'),
        { name: 'after', in: 'query', description: 'where an answer ended inside the first block: how many receipts of the scope there are up to the last that fitted', type: 'integer', default: 0 },
      ],
      answer: { type: 'object', required: ['before', 'statements', 'later', 'value', 'proof', 'header', 'certificate'] },
      handle: async (values, { socket }) => {
        const [scope, from, to] = [values.scope as string, values.from as number, values.to as number];
        await context.catchUp?.(to);
        const { header, certificate, tree } = certified(context);
        if (from > to) throw new ApiError('BadRequest', `parameter "from" is ${from}, expected at most ${to}`, 'from');
        if (to > header.height) throw new ApiError('NotYet', `block ${to} is not final here yet; the head is ${header.height}`);
        // Of this head, which is not the last one any more when all is gathered. A mark never changes.
        const record = store.get(historyKey(scope));
        const gathered = await longReads.gather(answer({ scope, from, to, after: values.after as number }, header.height), socket);
        const key = historyKey(scope, gathered.mark);
        return { ...gathered, value: (gathered.mark === undefined ? record : store.get(key)) ?? null, proof: tree.prove(key), header, certificate };
      },
    },
  ];
}
