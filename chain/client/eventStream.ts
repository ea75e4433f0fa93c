// Reads one validator's stream of final blocks until it ends, falls silent or is left.
import { preferHold, type Hold } from '../holding.js';
import type { FinalisedBlock } from '../types.js';
import { BlockEvents } from './blockEvents.js';
import { ChainError } from './chainError.js';
import type { Endpoint } from './endpointPool.js';
import type { Timing } from './timing.js';
import { TransportError } from './transport.js';

export interface EventStreamOptions {
  /** Height of the first block. */
  from: number;
  timing: Pick<Timing, 'requestMs' | 'idleMs'>;
  hold: Hold;
  /** Leaves the stream; a reason that is a text is the error's, one that is a ChainError is thrown. */
  abort: AbortController;
  /** The blocks that came together, consecutive and not verified; more are read when this resolves. */
  onBlocks: (blocks: FinalisedBlock[]) => void | Promise<void>;
  /** So many more characters have come. */
  onText?: (length: number) => void;
}

/** A validator that ends, or a network that does, tells no lies. */
const isBroken = (error: unknown): boolean => ['ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'ERR_STREAM_PREMATURE_CLOSE'].includes((error as NodeJS.ErrnoException).code ?? '');

/** Returns only by throwing: TransportError, or what BlockEvents or `onBlocks` threw. */
export async function followEvents(endpoint: Endpoint, { from, timing, hold, abort, onBlocks, onText }: EventStreamOptions): Promise<never> {
  let why = 'the stream was closed';
  const idleMs = timing.idleMs + hold.ms;
  const idle = setTimeout(() => {
    why = `nothing was heard for ${idleMs} ms`;
    abort.abort();
  }, idleMs);
  abort.signal.addEventListener('abort', () => (why = typeof abort.signal.reason === 'string' ? abort.signal.reason : why));
  try {
    const response = await endpoint.transport.stream(`/v1/events?from=${from}`, { timeoutMs: timing.requestMs, signal: abort.signal, headers: preferHold(hold) });
    response.setEncoding('utf8');
    const events = new BlockEvents(from);
    for await (const text of response as AsyncIterable<string>) {
      idle.refresh();
      onText?.(text.length);
      const blocks = events.push(text);
      if (blocks.length > 0) await onBlocks(blocks);
    }
  } catch (error) {
    if (!abort.signal.aborted && !isBroken(error)) throw error;
    if (!abort.signal.aborted) why = `the connection broke: ${(error as Error).message}`;
  } finally {
    clearTimeout(idle);
  }
  throw abort.signal.reason instanceof ChainError ? abort.signal.reason : new TransportError('Unreachable', why);
}
