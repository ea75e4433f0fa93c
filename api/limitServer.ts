// What every HTTP server here bounds before its listener hears of a request.
import type { Server } from 'node:http';
import { shareConnections } from './fairShare.js';

/** Of one request: each takes ten times its length. Node drops further ones, and `oneAtATime` a request that has so many. */
export const MOST_HEADERS = 100;

export function limitServer(server: Server, connections: number): void {
  server.maxHeadersCount = MOST_HEADERS;
  shareConnections(server, connections);
}
