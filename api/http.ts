// node:http for programs that run for long. An `import` of it reads all its exports, and that loads undici, for WebSocket: 3 MiB of each program.
import type { ClientRequest } from 'node:http';

export const http = process.getBuiltinModule('node:http');

/** How long a server keeps an idle connection: longer than Go's clients do (90 s), the API server among them. A POST that is sent into one that is just being closed is not repeated. */
export const KEEP_ALIVE_MS = 120_000;

/** After an answer 101 that nobody listens for, a request has neither response nor error, and no timeout ends it. */
export function refuseUpgrade(request: ClientRequest): void {
  request.once('upgrade', (_, socket) => {
    socket.destroy();
    request.emit('error', new Error('it answered 101'));
  });
}
