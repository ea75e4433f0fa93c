// Server-sent events out of a stream of text (WHATWG HTML, section 9.2.6), with a bound on what one event may hold.
import { isTooFine } from '../../api/finePieces.js';

export interface ServerSentEvent {
  event: string;
  data: string;
}

/** Validators write three. Each takes many times its length in memory. */
const MOST_LINES = 1_000;

export class SseError extends Error {
  override readonly name = 'SseError';
  readonly code = 'EventTooLarge';
}

export class SseParser {
  /** Of an event that has not ended; put together when it does, for that copies all of them. */
  #parts: string[] = [];
  #length = 0;

  constructor(private readonly maxLength: number) {}

  /** Characters of an event that has not ended. */
  get unfinished(): number {
    return this.#length;
  }

  /** The events that the text completes; comments are dropped. Throws SseError. */
  push(text: string): ServerSentEvent[] {
    const isEnd = text.includes('\n\n') || (text.startsWith('\n') && this.#parts.at(-1)?.endsWith('\n'));
    const blocks = isEnd ? [...this.#parts.splice(0), text].join('').split('\n\n') : [text];
    if (isEnd) this.#length = 0;
    const rest = blocks.pop()!;
    if (rest !== '') this.#parts.push(rest);
    this.#length += rest.length;
    if (this.#length > this.maxLength) throw new SseError(`an event is longer than ${this.maxLength} characters`);
    if (isTooFine(this.#parts.length, this.#length)) throw new SseError(`an event of ${this.#length} characters has more than ${this.#parts.length} pieces`);
    return blocks.flatMap((block) => readEvent(block) ?? []);
  }
}

function readEvent(block: string): ServerSentEvent | undefined {
  let event = 'message';
  const data: string[] = [];
  const lines = block.split('\n', MOST_LINES + 1);
  if (lines.length > MOST_LINES) throw new SseError(`an event has more than ${MOST_LINES} lines`);
  for (const line of lines) {
    const colon = line.indexOf(':');
    const field = colon < 0 ? line : line.slice(0, colon);
    const value = colon < 0 ? '' : line.slice(line[colon + 1] === ' ' ? colon + 2 : colon + 1);
    if (field === 'event') event = value;
    if (field === 'data') data.push(value);
  }
  return data.length > 0 ? { event, data: data.join('\n') } : undefined;
}
