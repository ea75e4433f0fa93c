// The resolver's servers: DNS over UDP and TCP, and HTTP with the whole decision.
import dgram from 'node:dgram';
import type { RequestListener, Server } from 'node:http';
import net from 'node:net';
import { decode, encode, streamEncode, type Packet } from 'dns-packet';
import { shareConnections } from '../../api/fairShare.js';
import { HeldBytes } from '../../api/heldBytes.js';
import { http, KEEP_ALIVE_MS } from '../../api/http.js';
import { limitServer } from '../../api/limitServer.js';
import { listen, whyNotOpened } from '../../api/listen.js';
import { oneAtATime } from '../../api/oneAtATime.js';
import { dnsAnswer, overUdp } from './dnsAnswer.js';
import type { ServiceTable } from './serviceTable.js';

/** Undefined for what cannot be read, and for answers: two servers would answer each other's for ever, once somebody has asked one in the other's name. */
function answerTo(message: Buffer, table: ServiceTable, encoded: (answer: Packet, query: Packet) => Buffer): Buffer | undefined {
  try {
    const query = decode(message);
    return query.type === 'query' ? encoded(dnsAnswer(query, table.synced ? (serviceId) => table.get(serviceId) : undefined), query) : undefined;
  } catch {
    return undefined;
  }
}

/** Resolves when it listens. */
export async function startDnsServer(table: ServiceTable, host: string, port: number): Promise<dgram.Socket> {
  const socket = dgram.createSocket(host.includes(':') ? 'udp6' : 'udp4');
  socket.on('message', (message, from) => {
    const answer = answerTo(message, table, (whole, query) => encode(overUdp(whole, query)));
    // Nobody listens at port 0, whoever says that he asks from there.
    if (answer && from.port > 0) socket.send(answer, from.port, from.address);
  });
  await new Promise<void>((resolve, reject) => {
    socket.once('error', (cause) => reject(new Error(whyNotOpened({ host, port, flag: '--dns-port' }, cause), { cause })));
    socket.bind(port, host, resolve);
  });
  return socket;
}

/** Clients keep those of HTTP open. */
const CONNECTIONS = { dns: 256, http: 4_096 };
const IDLE_MS = 10_000;
const MAX_HEADER_BYTES = 8 * 1024;
/** Of answers to a client of DNS: no more are made until these have left. */
const UNREAD_BYTES = 256 * 1024;
/** Of those of all clients of HTTP together. */
const ALL_UNREAD_BYTES = 16 * 1024 * 1024;

/** The same over TCP, for answers that do not fit a datagram: each message after its length in two bytes (RFC 1035, 4.2.2). */
export function startDnsTcpServer(table: ServiceTable, host: string, port: number): Promise<net.Server> {
  const server = net.createServer((socket) => {
    let waiting = Buffer.alloc(0);
    socket.setTimeout(IDLE_MS, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    const answerWaiting = (): void => {
      const answers: Buffer[] = [];
      let unread = 0;
      for (let end; unread < UNREAD_BYTES && waiting.length >= 2 && waiting.length >= (end = 2 + waiting.readUInt16BE(0)); waiting = waiting.subarray(end)) {
        const answer = answerTo(waiting.subarray(2, end), table, streamEncode);
        if (!answer) return void socket.destroy();
        unread += answer.length;
        answers.push(answer);
      }
      if (answers.length === 0) return void socket.resume();
      // One write: each that waits takes hundreds of bytes, also if it has few. Others are heard before the next.
      socket.pause().write(Buffer.concat(answers), (error) => error ?? setImmediate(answerWaiting));
    };
    socket.on('data', (data: Buffer) => {
      waiting = Buffer.concat([waiting, data]);
      answerWaiting();
    });
  });
  shareConnections(server, CONNECTIONS.dns);
  return listen(server, { host, port, flag: '--dns-port' });
}

/** GET /v1/services, GET /v1/services/{namespace}/{name}; /healthz, /readyz. */
export function startHttpServer(table: ServiceTable, host: string, port: number): Promise<Server> {
  const held = new HeldBytes(ALL_UNREAD_BYTES);
  const listener: RequestListener = ({ method, url = '/' }, answer) => {
    const send = (status: number, body: unknown) =>
      held.add(answer, answer.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)).writableLength);
    if (method !== 'GET') return send(405, { error: { code: 'MethodNotAllowed', message: 'use GET' } });
    if (url === '/healthz') return send(200, {});
    if (url === '/readyz') return send(table.synced ? 200 : 503, {});
    if (!table.synced) return send(503, { error: { code: 'NotYet', message: 'the services are not read from the chain yet; try again in a moment' } });
    if (url === '/v1/services') return send(200, table.list());
    const serviceId = /^\/v1\/services\/([^/?]+\/[^/?]+)$/.exec(url)?.[1];
    const resolved = serviceId === undefined ? undefined : table.get(serviceId);
    return resolved
      ? send(200, resolved)
      : send(404, { error: { code: 'NotFound', message: `there is no service at ${url.slice(0, 200)}; ask for /v1/services` } });
  };
  const server = http.createServer({ keepAliveTimeout: KEEP_ALIVE_MS, maxHeaderSize: MAX_HEADER_BYTES }, oneAtATime(listener, { takesBodies: false }));
  limitServer(server, CONNECTIONS.http);
  return listen(server, { host, port, flag: '--http-port' });
}
