// All receipts of an object, a namespace or an account between two heights: whole, or refused.
import type { Statement } from '../../receipts/types.js';
import type { HistoryRange } from '../../receipts/verify/verifyHistory.js';
import { verifyPart, type ProvedAnswer } from '../../receipts/verify/verifySavedHistory.js';
import { historyAnswer } from './answers.js';
import type { Validators } from './askValidators.js';
import { BehindError } from './faults.js';
import { unverified, type HeaderChain } from './headerChain.js';
import type { ProvedHistory } from './types.js';

interface Part {
  answer: ProvedAnswer;
  statements: Statement[];
  /** The height up to which these are all. */
  end: number;
}

export class HistoryReader {
  constructor(
    private readonly validators: Validators,
    private readonly chain: HeaderChain,
  ) {}

  /** Oldest first. One validator's answer is enough, for it is proved to leave nothing out; long ranges take several. Throws ChainError. */
  async read(range: HistoryRange, timeoutMs: number): Promise<ProvedHistory> {
    const parts: Part[] = [];
    for (let { from } = range; from <= range.to; from = parts.at(-1)!.end + 1) parts.push(await this.#part({ ...range, from }, timeoutMs));
    const { chainId, sets } = this.chain;
    return {
      statements: parts.flatMap(({ statements }) => statements),
      saved: { version: 1, chainId, ...range, parts: parts.map(({ answer }) => answer), steps: [...sets.steps] },
    };
  }

  #part(range: HistoryRange, timeoutMs: number): Promise<Part> {
    const floor = Math.max(range.to, this.chain.started ? this.chain.head.height : 0);
    const query = new URLSearchParams({ scope: range.scope, from: String(range.from), to: String(range.to) });
    return this.validators.ask({
      path: `/v1/history?${query.toString()}`,
      isLarge: true,
      timeoutMs,
      read: (body) => {
        const answer = historyAnswer(body, 'answer');
        // Also of a header that is known: this certificate is the one that is saved.
        this.chain.certify(answer);
        if (answer.header.height < floor) throw new BehindError(`at height ${answer.header.height}, ${floor} is needed`);
        const verdict = verifyPart(answer, range);
        if (!verdict.ok) throw unverified(verdict.message);
        return { answer, statements: verdict.statements, end: verdict.end };
      },
    });
  }
}
