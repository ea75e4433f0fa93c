// What a client asks ahead on one connection waits for the answer before: thousands of questions fit into one packet, and Node hands them over in one go.
import type { IncomingMessage, RequestListener } from 'node:http';
import type { Socket } from 'node:net';
import { cutOffIfTooFine } from './finePieces.js';
import { MOST_HEADERS } from './limitServer.js';

/** Each takes some 100 times its length in memory, and the answer before it may never end, as that of /v1/events. */
const MAX_AHEAD = 256;
/** Of all connections. Beyond it each may still have one: a client that waits for its answers can be heard before the last is closed. */
const MAX_AHEAD_OF_ALL = 4_096;

/** RFC 9112, 6.3. */
const hasBody = ({ headers }: IncomingMessage): boolean => headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0;

/** Of requests with a body, one may be asked ahead, or none where none is taken; and none may come in too fine pieces. */
export function oneAtATime(listener: RequestListener, { takesBodies = true } = {}): RequestListener {
  /** The first of each is being answered. */
  const queues = new WeakMap<Socket, (() => void)[]>();
  let waiting = 0;
  const newQueue = (socket: Socket) => {
    const queue: (() => void)[] = [];
    queues.set(socket, queue);
    // Its answer does not tell of that, where Node has answered a request before it by itself.
    socket.once('close', () => (waiting -= queue.splice(0).slice(1).length));
    return queue;
  };
  const mostAhead = (withBody: boolean): number => {
    if (withBody) return takesBodies ? 1 : 0;
    return waiting < MAX_AHEAD_OF_ALL ? MAX_AHEAD : 1;
  };
  return (request, response) => {
    const { socket } = request;
    const queue = queues.get(socket) ?? newQueue(socket);
    const withBody = hasBody(request);
    // A header that was dropped may have been the one that tells of a body.
    if (socket.destroyed || queue.length > mostAhead(withBody) || request.rawHeaders.length >= 2 * MOST_HEADERS) return void socket.destroy();
    if (withBody) cutOffIfTooFine(request);
    const goOn = () => {
      queue.shift();
      if (queue.length === 0) return;
      waiting -= 1;
      setImmediate(() => socket.destroyed || queue[0]!());
    };
    // Behind an answer that Node gave by itself it may never get the connection, and would then not close either.
    const begin = (): void => void (response.socket ? listener(request, response.once('close', goOn)) : response.once('socket', () => setImmediate(() => socket.destroyed || begin())));
    if (queue.push(begin) === 1) begin();
    else waiting += 1;
  };
}
