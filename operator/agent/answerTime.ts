// How long a service's endpoint takes to answer the agent: in HTTP where its address says so, by its TLS handshake, or by taking the connection.
import net from 'node:net';
import tls from 'node:tls';
import { endpointAddress } from '../resolver/endpointAddress.js';

const WITHIN_MS = 800;
/** A timer that rings so much later says that this program was held up, and nothing of the other. */
const HELD_UP_MS = 100;
/** To the server itself, about no page of it (RFC 9110, 9.3.7): whatever it says, it answers. */
const PING = (host: string) => `OPTIONS * HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\nUser-Agent: enc-node-agent\r\n\r\n`;

/** Calls `done` once `ms` have passed in which this program could have heard an answer; returns what stops that. */
function patience(ms: number, done: () => void): () => void {
  const due = performance.now() + ms;
  let stop: () => void;
  const timer = setTimeout(() => {
    if (performance.now() - due < HELD_UP_MS) done();
    else stop = patience(ms, done);
  }, ms);
  stop = () => clearTimeout(timer);
  return () => stop();
}

/** Microseconds; undefined when it does not answer in time. */
export function answerMicros(endpointUrl: string, withinMs = WITHIN_MS): Promise<number | undefined> {
  const address = endpointAddress(endpointUrl);
  if (!address) return Promise.resolve(undefined);
  const { protocol, ...at } = address;
  return new Promise((resolve) => {
    const began = performance.now();
    const socket = protocol === 'https:' ? tls.connect({ ...at, rejectUnauthorized: false }) : net.connect(at);
    const done = (answered: boolean) => {
      stop();
      socket.destroy();
      const tookMs = performance.now() - began;
      // Longer than is waited: this program was held up.
      if (answered && tookMs > withinMs + HELD_UP_MS) resolve(answerMicros(endpointUrl, withinMs));
      else resolve(answered ? Math.round(1_000 * tookMs) : undefined);
    };
    const stop = patience(withinMs, () => done(false));
    // A handshake that the other side refuses, for want of a certificate or a name, is an answer too.
    socket.on('error', ({ code }: NodeJS.ErrnoException) => done(code?.startsWith('ERR_SSL') ?? false));
    if (protocol === 'http:') {
      socket.write(PING(new URL(endpointUrl).host));
      socket.once('data', () => done(true));
      socket.once('end', () => done(false));
    } else socket.once(protocol === 'https:' ? 'secureConnect' : 'connect', () => done(true));
  });
}
