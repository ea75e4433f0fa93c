// A history that is kept in a file: all receipts of a scope between two heights, and what proves to whoever trusts the genesis that none is missing. In parts, for a long one does not fit an answer.
import { verifyStateProof, type StateProof } from '../../crypto/stateProof.js';
import { parseJson } from '../../crypto/parseJson.js';
import { blockHeaderShape, certificateShape, chainIdShape } from '../chainShapes.js';
import { EMPTY_HISTORY, historyKey, type HistoryRecord } from '../history.js';
import { MAX_SET_STEPS, setStepShape } from '../setSteps.js';
import { array, faultOf, hex, integer, literal, nullable, object, text, type Shape } from '../shape.js';
import type { BlockHeader, Certificate, SetStep, Statement } from '../types.js';
import { trustedSets, verifyTrusted, type Trust, type TrustFaultCode } from './trust.js';
import { historyAnswerMembers, mayGoOn, verifyHistory, type HistoryAnswer, type HistoryRange } from './verifyHistory.js';

/** What a validator answers: `value` is the scope's record or its mark as text, proved by `proof` under the header's state root. */
export interface ProvedAnswer extends HistoryAnswer {
  header: BlockHeader;
  certificate: Certificate;
  value: string | null;
  proof: StateProof;
}
export interface SavedHistory extends HistoryRange {
  version: 1;
  chainId: string;
  parts: ProvedAnswer[];
  steps: SetStep[];
}

const MAX_PARTS = 10_000;
const MAX_RECORD_TEXT = 1_024;

const provedAnswerMembers = {
  ...historyAnswerMembers,
  header: blockHeaderShape,
  certificate: certificateShape,
  value: nullable(text(0, MAX_RECORD_TEXT)),
  proof: object({ siblings: array(hex(32), 0, 256) }, { leaf: object({ path: hex(32), valueHash: hex(32) }) }),
};
const optionalMembers = { mark: integer(1) };
export const provedAnswerShape: Shape<ProvedAnswer> = object(provedAnswerMembers, optionalMembers);
export const PROVED_ANSWER_MEMBERS = Object.keys({ ...provedAnswerMembers, ...optionalMembers });
const savedHistoryShape: Shape<SavedHistory> = object({
  version: literal(1),
  chainId: chainIdShape,
  scope: text(1, 1_024),
  from: integer(),
  to: integer(),
  parts: array(provedAnswerShape, 1, MAX_PARTS),
  steps: array(setStepShape, 0, MAX_SET_STEPS),
});

/** What is left to prove of a range; nothing if `from` is past `to`. `after`: the history's count at the last receipt so far, where that is in block `from`. */
export interface HistoryRest extends HistoryRange {
  after?: number;
}

/** `shown`: the statements with those outside. */
export type PartVerdict = { ok: true; statements: Statement[]; shown: Statement[]; rest: HistoryRest } | { ok: false; message: string };

/** One answer about a range, which may end before it; its header must have been proved. */
export function verifyPart(answer: ProvedAnswer, range: HistoryRest): PartVerdict {
  const { header, value, proof } = answer;
  if (header.height < range.to) return refuse(`block ${header.height} proves nothing about block ${range.to}`);
  const key = historyKey(range.scope, answer.mark);
  if (!verifyStateProof(header.stateRoot, key, value ?? undefined, proof)) return refuse(`the proof of ${key} does not lead to the state root of block ${header.height}`);
  const end = endOf(answer, range.to);
  // The rest of a block follows what came before by its count, not by its height.
  const whole = { scope: range.scope, from: range.after === undefined ? range.from : range.from + 1, to: end };
  const verdict = verifyHistory(answer, whole, value === null ? EMPTY_HISTORY : (parseJson(value) as HistoryRecord));
  if (!verdict.ok) return refuse(verdict.message);
  // Those next to the range too: they say for what time it is whole.
  const ahead = verdict.shown.map(({ predicate }) => predicate).find(({ blockHeight, timestamp }) => blockHeight > header.height || timestamp > header.timestamp);
  return ahead ? refuse(`receipt ${ahead.receiptId} is later than block ${header.height}, which is to prove it`) : partOf(range, answer.before.count, verdict.shown, end);
}

/** Of statements that are proved to follow receipt number `before`, and to leave none out up to block `end`. */
function partOf({ scope, from, to, after }: HistoryRest, before: number, shown: Statement[], end: number): PartVerdict {
  if (after !== undefined && before + 1 !== after) return refuse(`the answer about ${scope} does not begin with receipt ${after}, the last of the part before it`);
  const fresh = after === undefined ? shown.filter(({ predicate }) => predicate.blockHeight >= from) : shown.slice(1);
  if (end >= from) return { ok: true, statements: fresh.filter(({ predicate }) => predicate.blockHeight <= end), shown, rest: { scope, from: end + 1, to } };
  if (from > to || fresh.length < 2) return refuse(`the answer about ${scope} ends before block ${from}`);
  return { ok: true, statements: fresh.slice(0, -1), shown, rest: { scope, from, to, after: before + shown.length - 1 } };
}

/** What did not fit an answer begins with the last receipt that it shows. */
function endOf(answer: HistoryAnswer, to: number): number {
  const last = answer.statements.at(-1);
  return !mayGoOn(answer) || last === undefined ? to : Math.min(to, heightIn(last) - 1);
}

/** Whether it is a statement at all is checked with all others. */
const heightIn = (statement: string): number => Number(/"blockHeight":(\d{1,16}),/.exec(statement)?.[1]);

export type SavedHistoryVerdict = { ok: true; saved: SavedHistory; statements: Statement[] } | { ok: false; /** Where chain or certificate are at fault. */ code?: TrustFaultCode; message: string };

/** `trust` as for a receipt. Believes nothing in the file that the trusted set does not bear out. */
export function verifySavedHistory(value: unknown, trust: Trust): SavedHistoryVerdict {
  const malformed = faultOf(savedHistoryShape, value, 'history');
  if (malformed !== undefined) return refuse(malformed);
  const saved = value as SavedHistory;
  if (saved.chainId !== trust.chainId) return { ...refuse(`the history is of chain "${saved.chainId}", expected "${trust.chainId}"`), code: 'WrongChain' };
  const { sets, fault } = trustedSets(trust, saved.steps);
  if (fault !== undefined) return refuse(fault);
  const found: Statement[][] = [];
  let rest: HistoryRest = { scope: saved.scope, from: saved.from, to: saved.to };
  for (const part of saved.parts) {
    const certified = verifyTrusted(trust, sets, part.header, part.certificate);
    if (!certified.ok) return certified;
    const verdict = verifyPart(part, rest);
    if (!verdict.ok) return verdict;
    found.push(verdict.statements);
    rest = verdict.rest;
  }
  if (rest.from <= saved.to) return refuse(`the history ends after block ${rest.from - 1}, not after block ${saved.to}`);
  return { ok: true, saved, statements: found.flat() };
}

function refuse(message: string): { ok: false; message: string } {
  return { ok: false, message };
}
