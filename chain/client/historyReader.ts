// All receipts of an object, a namespace or an account between two heights: whole, or refused.
import { MARK_EVERY } from '../../receipts/history.js';
import type { Statement } from '../../receipts/types.js';
import type { HistoryRange } from '../../receipts/verify/verifyHistory.js';
import { verifyPart, type HistoryRest, type ProvedAnswer } from '../../receipts/verify/verifySavedHistory.js';
import { historyAnswer } from './answers.js';
import type { Question, Validators } from './askValidators.js';
import { ChainError } from './chainError.js';
import { BehindError } from './faults.js';
import { unverified, type HeaderChain } from './headerChain.js';
import type { ProvedHistory } from './types.js';

interface Part {
  answer: ProvedAnswer;
  statements: Statement[];
  rest: HistoryRest;
}

/** Far from the 10,000 receipts or 6 MiB at which a validator ends an answer early; an honest one's is so only before a block with that much. */
const isScant = ({ statements }: ProvedAnswer): boolean => statements.length < 1_000 && statements.reduce((sum, { length }) => sum + length, 0) < 2 ** 20;

/** An honest validator's is so only for receipts of protocol version 1. */
const isPadded = ({ later }: ProvedAnswer): boolean => later.length >= MARK_EVERY;

/** A busy validator gathers a part between its other work: so many times as long as for a call is waited for it. */
const GATHERING = 4;

const MIB = 2 ** 20;
/** Of all parts as they are saved; half of what a file that is read may have. */
const MAX_BYTES = 256 * MIB;

export class HistoryReader {
  constructor(
    private readonly validators: Validators,
    private readonly chain: HeaderChain,
    private readonly maxBytes = MAX_BYTES,
  ) {}

  /** Oldest first. One validator's answer is enough, for it is proved to leave nothing out; long ranges take several. Throws ChainError. */
  async read(range: HistoryRange, timeoutMs: number): Promise<ProvedHistory> {
    const parts: Part[] = [];
    let [bytes, isWary] = [0, false];
    for (let rest: HistoryRest = range; rest.from <= range.to; rest = parts.at(-1)!.rest) {
      const question = this.#question(rest, timeoutMs);
      const part: Part = await (isWary ? this.#longest(question) : this.validators.ask(question));
      bytes += Buffer.byteLength(JSON.stringify(part.answer));
      if (bytes > this.maxBytes) throw this.#tooLong(range, rest.from, part);
      isWary ||= isScant(part.answer) || isPadded(part.answer);
      parts.push(part);
    }
    const { chainId, sets } = this.chain;
    return {
      statements: parts.flatMap(({ statements }) => statements),
      saved: { version: 1, chainId, ...range, parts: parts.map(({ answer }) => answer), steps: [...sets.steps] },
    };
  }

  /** `part` did not fit any more; it begins with block `next`. */
  #tooLong({ scope, from, to }: HistoryRange, next: number, { statements: [first] }: Part): ChainError {
    const time = first ? `, of ${new Date(first.predicate.timestamp).toISOString()}` : '';
    return new ChainError('TooLong', `the history of ${scope} in blocks ${from} to ${to} has more than ${this.maxBytes / MIB} MiB; ask for it in pieces: what fits ends before block ${next}${time}`);
  }

  /** A full one, or the best of so many that one is honest, as far as they answer: another could dole a history out block by block, or pad each part with hashes. */
  async #longest(question: Question<Part>): Promise<Part> {
    const isFull = ({ answer, rest }: Part): boolean => !isPadded(answer) && (rest.from > rest.to || !isScant(answer));
    const { answers } = await this.validators.askAll(question, (parts) => parts.length >= this.validators.enough || parts.some(isFull), 0);
    return answers.toSorted((a, b) => Number(isPadded(a.answer)) - Number(isPadded(b.answer)) || b.rest.from - a.rest.from || b.statements.length - a.statements.length)[0] ?? this.validators.ask(question);
  }

  #question(range: HistoryRest, timeoutMs: number): Question<Part> {
    const floor = Math.max(range.to, this.chain.started ? this.chain.head.height : 0);
    const query = new URLSearchParams({ scope: range.scope, from: String(range.from), to: String(range.to) });
    if (range.after !== undefined) query.set('after', String(range.after));
    return {
      path: `/v1/history?${query.toString()}`,
      isLarge: true,
      timeoutMs,
      requestMs: GATHERING * timeoutMs,
      read: (body) => {
        const answer = historyAnswer(body, 'answer');
        // Also of a header that is known: this certificate is the one that is saved.
        this.chain.certify(answer);
        if (answer.header.height < floor) throw new BehindError(`at height ${answer.header.height}, ${floor} is needed`);
        const verdict = verifyPart(answer, range);
        if (!verdict.ok) throw unverified(verdict.message);
        const { statements, shown, rest } = verdict;
        const heights = shown.map(({ predicate }) => predicate.blockHeight);
        const end = Math.max(range.from, rest.from - 1);
        // It is saved as it came, for an auditor who is to see no others.
        if (heights[1]! < range.from || heights.at(-2)! > end) throw unverified(`more receipts of ${range.scope} are shown than those of blocks ${range.from} to ${end} and one on either side`);
        return { answer, statements, rest };
      },
    };
  }
}
