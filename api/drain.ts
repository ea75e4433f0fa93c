// Ends an HTTP server without cutting off what is being asked.
import type { Server, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { settlesWithin } from './settlesWithin.js';

const IDLE_LOOK_MS = 100;

export interface DrainTimes {
  /** So long it serves on, and each answer ends its connection: one that is closed while idle may just be taken up for a request, which then fails. */
  lingerMs?: number;
  /** For the last answers after that. */
  answerMs?: number;
}

/** Resolves when no connection is left. */
export async function drain(server: Pick<Server, 'prependListener' | 'close' | 'closeIdleConnections' | 'closeAllConnections'>, { lingerMs = 0, answerMs = 8_000 }: DrainTimes = {}): Promise<void> {
  server.prependListener('request', (_request, response: ServerResponse) => response.setHeader('connection', 'close'));
  await sleep(lingerMs);
  // An answer that was begun before leaves its connection open.
  const closing = setInterval(() => server.closeIdleConnections(), IDLE_LOOK_MS);
  await settlesWithin(new Promise((resolve) => server.close(resolve)), answerMs);
  clearInterval(closing);
  server.closeAllConnections();
}
