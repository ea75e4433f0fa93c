// What the kubelet and Prometheus ask a program: /healthz, /readyz and /metrics. Without a web framework: at rest, probes are much of what a program does.
import type { RequestListener, Server } from 'node:http';
import { Registry } from 'prom-client';
import { limitServer } from './limitServer.js';
import { http } from './http.js';
import { oneAtATime } from './oneAtATime.js';

export interface Health {
  /** Undefined when ready, else what is missing. */
  notReady(): string | undefined;
  /** In Prometheus' text format. */
  metrics(): Promise<string>;
}

const REQUEST_MS = 5_000;
const CHECK_EVERY_MS = 5_000;
const MAX_HEADER_BYTES = 8 * 1024;
const MAX_CONNECTIONS = 1_024;

/** Not listening yet. Any other path is 404, any method but GET and HEAD 405. `checkEveryMs`: how often connections are closed whose request is late. */
export function createHealthServer(health: Health, checkEveryMs = CHECK_EVERY_MS): Server {
  const limits = {
    requestTimeout: REQUEST_MS,
    headersTimeout: REQUEST_MS,
    connectionsCheckingInterval: checkEveryMs,
    maxHeaderSize: MAX_HEADER_BYTES,
  };
  const listener: RequestListener = ({ method, url = '' }, response) => {
    // Node would keep the date for the rest of the second, and wake up to drop it.
    const send = (status: number, body: string, type = 'text/plain; charset=utf-8'): void =>
      void response.writeHead(status, { 'content-type': type, date: new Date().toUTCString() }).end(body);
    if (method !== 'GET' && method !== 'HEAD') return send(405, 'use GET\n');
    switch (url.split('?')[0]) {
      case '/healthz':
        return send(200, 'ok\n');
      case '/readyz': {
        const why = health.notReady();
        return why === undefined ? send(200, 'ok\n') : send(503, `${why}\n`);
      }
      case '/metrics':
        return void health.metrics().then(
          (text) => send(200, text, Registry.PROMETHEUS_CONTENT_TYPE),
          () => send(500, 'the metrics could not be collected\n'),
        );
      default:
        return send(404, 'there are /healthz, /readyz and /metrics\n');
    }
  };
  const server = http.createServer(limits, oneAtATime(listener, { takesBodies: false }));
  limitServer(server, MAX_CONNECTIONS);
  return server;
}
