// GET /v1/events: final blocks as server-sent events, read from the store at the listener's pace; none is kept in memory for a slow one.
import { once } from 'node:events';
import type { Request, Response } from 'express';
import { FairShare } from '../../../api/fairShare.js';
import type { HeldBytes } from '../../../api/heldBytes.js';
import { HOLD_SLACK_MS, holdIn, mayBeHeld, type Hold } from '../../holding.js';
import type { FinalisedBlock } from '../../types.js';
import { ApiError } from './apiError.js';
import type { ApiContext } from './context.js';
import type { LongReads } from './longReads.js';
import { mustBeKept } from './pruned.js';
import type { Route } from './route.js';

const HEARTBEAT_MS = 5_000;
const MAX_STREAMS = 256;
/** Blocks that a listener may have before this node has them; one that lacks more is catching up, and the others have them now. */
const MOST_AHEAD = 100;
/** A listener that takes nothing for so long is cut off; it can resume where it was. */
const STALLED_MS = 60_000;
/** Characters of blocks that are held for one listener. */
const MOST_UNSENT = 64 * 1024;

export function eventRoutes(context: ApiContext, longReads: LongReads, held: HeldBytes): Route[] {
  const streams = new FairShare(MAX_STREAMS);
  return [
    {
      method: 'get',
      path: '/v1/events',
      summary: 'Stream of final blocks: event "block", id = height, data = the block; a comment where nothing came for 5 s. With "Prefer: hold=SECONDS", blocks that nobody waits for come together',
      parameters: [{ name: 'from', in: 'query', description: 'first height; the next block when left out', type: 'integer', minimum: 1 }],
      answer: { type: 'string', description: 'text/event-stream' },
      handle: async ({ from }, request, response) => {
        const first = resumeHeight(request) ?? (from as number | undefined) ?? context.store.height + 1;
        mustBeKept(context.store, first);
        if (first > context.store.height + MOST_AHEAD) throw new ApiError('NotYet', `block ${first} is far ahead of this node, which is at ${context.store.height}; ask another`, 'from');
        if (!streams.take(request.socket.remoteAddress ?? '', response)) throw new ApiError('TooManyStreams', `${MAX_STREAMS} streams are open, and this address has its share of them; try another validator`);
        await stream(context, { longReads, held }, { first, hold: holdIn(request.get('prefer')) }, response);
        return undefined;
      },
    },
  ];
}

function resumeHeight(request: Request): number | undefined {
  const last = request.get('last-event-id');
  if (last === undefined || last === '') return undefined;
  if (!/^\d{1,15}$/.test(last)) throw new ApiError('BadRequest', `header Last-Event-ID is "${last.slice(0, 40)}", expected a height`, 'Last-Event-ID');
  return Number(last) + 1;
}

/** Made once for all that listen: the store gives each of them the same newest block. */
const events = new WeakMap<FinalisedBlock, string>();

function eventOf(block: FinalisedBlock): string {
  const event = events.get(block) ?? `event: block\nid: ${block.header.height}\ndata: ${JSON.stringify(block)}\n\n`;
  events.set(block, event);
  return event;
}

async function stream({ store, onCommit }: ApiContext, { longReads, held }: { longReads: LongReads; held: HeldBytes }, { first, hold }: { first: number; hold: Hold }, response: Response): Promise<void> {
  const closed = new AbortController();
  response.once('close', () => closed.abort());
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store', 'x-accel-buffering': 'no' });
  response.write(': blocks\n\n');
  /** What is there already is not held: who catches up is told where the chain is. */
  const there = store.height;
  let unsent = '';
  /** Block time from which on a block is sent whatever it holds. */
  let dueAt = (store.header(first - 1)?.header.timestamp ?? 0) + hold.ms;
  const write = (): boolean => {
    const text = unsent || ': alive\n\n';
    unsent = '';
    heartbeat.refresh();
    return response.write(text);
  };
  const heartbeat = setInterval(write, hold.ms > 0 ? hold.ms + HOLD_SLACK_MS : HEARTBEAT_MS);
  let wake = (): void => undefined;
  const unsubscribe = onCommit(() => wake());
  closed.signal.addEventListener('abort', () => wake());
  /** Whether the listener has taken it; undefined where there is no such block. What is read is not kept here while it is waited for. */
  const send = (height: number): boolean | undefined => {
    const block = store.block(height);
    if (!block) return undefined;
    unsent += eventOf(block);
    if (height > there && block.header.timestamp < dueAt && unsent.length <= MOST_UNSENT && mayBeHeld(block, hold)) return true;
    dueAt = block.header.timestamp + hold.ms;
    return write();
  };
  try {
    for (let height = first; !closed.signal.aborted; ) {
      if (height < store.bodiesFrom) return; // dropped before this listener took it: it is told when it asks again
      // Past ones in turn: a listener that takes them as fast as they are read would leave no time for anything else until it has the whole chain.
      const flowing = height < store.height ? await longReads.inTurn(() => closed.signal.aborted || send(height)) : send(height);
      if (flowing === undefined) {
        await new Promise<void>((resolve) => (wake = resolve));
        continue;
      }
      height += 1;
      if (flowing || closed.signal.aborted) continue;
      held.add(response, response.writableLength);
      await drained(response, closed.signal);
      held.taken(response);
    }
  } finally {
    clearInterval(heartbeat);
    unsubscribe();
    response.end();
  }
}

async function drained(response: Response, closed: AbortSignal): Promise<void> {
  const stalled = setTimeout(() => response.destroy(), STALLED_MS);
  await once(response, 'drain', { signal: closed }).catch(() => response.destroy());
  clearTimeout(stalled);
}
