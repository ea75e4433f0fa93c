// For a server that a test puts between a node and its source.
import { request as ask, type IncomingMessage, type ServerResponse } from 'node:http';

/** Answers with what `endpoint` answers, as it comes; when either side breaks off, so does the other. */
export function passOn(endpoint: string, request: IncomingMessage, response: ServerResponse): void {
  const passed = request.pipe(ask(endpoint + request.url!, { method: request.method, headers: request.headers }, (answer) => answer.pipe(response.writeHead(answer.statusCode!, answer.headers))));
  passed.on('error', () => response.destroy());
  response.once('close', () => passed.destroy());
}
