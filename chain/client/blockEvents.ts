// The blocks in the text of an event stream. Nothing else may cost its reader much: a validator that delivers every block in time could keep it busy with the rest, and never be left.
import { parseMessage } from '../../api/parseAnswer.js';
import type { FinalisedBlock } from '../types.js';
import { finalisedBlock, MAX_BLOCK_ENTRIES } from './answers.js';
import { unverified } from './headerChain.js';
import { SseParser } from './sseParser.js';

const MAX_EVENT_LENGTH = 64 * 1024 * 1024;
/** Of a block besides its entries: its header, its certificate, and what a newer validator may add. */
const BESIDES = { values: 1_000, characters: 16 * 1024 };
const LONGEST_ESCAPE = '\\u0000'.length;
/** Characters in comments and other events: so many at once, and for each block and each ms. */
const IDLE = { atOnce: 64 * 1024, perBlock: 1_024, perMs: 1 };

export class BlockEvents {
  readonly #parser = new SseParser(MAX_EVENT_LENGTH);
  #allowed = IDLE.atOnce;
  #at = performance.now();

  /** `next`: height of the first block. */
  constructor(private next: number) {}

  /** The blocks that the text completes, consecutive and not verified. Throws SseError, SyntaxError, ShapeError or ChainError 'Unverified'. */
  push(text: string): FinalisedBlock[] {
    const [now, unfinished] = [performance.now(), this.#parser.unfinished];
    const events = this.#parser.push(text).filter(({ event }) => event === 'block');
    const idle = unfinished + text.length - this.#parser.unfinished - events.reduce((sum, { data }) => sum + data.length + IDLE.perBlock, 0);
    this.#allowed = Math.min(IDLE.atOnce, this.#allowed + (now - this.#at) * IDLE.perMs - idle);
    this.#at = now;
    if (this.#allowed < 0) throw unverified('its stream is full of what is no block');
    return events.map(({ data }) => this.#blockIn(data));
  }

  #blockIn(text: string): FinalisedBlock {
    const block = finalisedBlock(parseMessage(text, 2 * MAX_BLOCK_ENTRIES + BESIDES.values), 'block');
    const { height } = block.header;
    if (height !== this.next) throw unverified(`block ${height} was sent where block ${this.next} is next`);
    if (text.length > BESIDES.characters + LONGEST_ESCAPE * charactersOf(block)) throw unverified(`block ${height} came with much that is no part of it`);
    this.next += 1;
    return block;
  }
}

/** Of its entries, with quotes around each. */
export const charactersOf = ({ transactions, statements }: Pick<FinalisedBlock, 'transactions' | 'statements'>): number => [...transactions, ...statements].reduce((sum, entry) => sum + entry.length + 2, 0);
