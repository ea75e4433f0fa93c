// The HTTPS port takes AdmissionReviews and nothing else: whatever else comes gets a 4xx or a closed connection, and the server goes on.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import https from 'node:https';
import { connect, type AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import tls from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { shareConnections } from '../api/fairShare.js';
import { issueCertificate, makeAuthority, type PemPair } from '../e2e/cluster/pki/certificates.js';
import { allowQuietly } from './admission/review.js';
import { createLogger } from './logger.js';
import { createMetrics } from './metrics.js';
import { createApp, createHttpsServer, MAX_BODY_BYTES, REQUESTS_A_CONNECTION } from './server.js';
import { selfMade, type ServingCertificate } from './tls/certificates.js';

const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-webhooks-'));
const metrics = createMetrics();
const logger = createLogger('error');
logger.silent = true;
const answers = {
  validate: async () => ({ answer: allowQuietly, decision: 'allowed' as const, code: 'Green' }),
  mutate: async () => ({ answer: allowQuietly, decision: 'not-concerned' as const, code: 'Unchanged' }),
};
let serving: ServingCertificate;
let server: https.Server;
let guarded: https.Server;
let client: PemPair;
const portOf = (of: https.Server) => (of.address() as AddressInfo).port;
const listen = (of: https.Server) => new Promise<void>((resolve) => of.listen(0, '127.0.0.1', resolve));

beforeAll(async () => {
  serving = await selfMade(folder, '127.0.0.1', new Date());
  const app = createApp(answers, metrics, logger);
  server = createHttpsServer(app, serving);
  const authority = await makeAuthority('clients');
  client = await issueCertificate(authority, { commonName: 'kube-apiserver', usage: ['client'] });
  guarded = createHttpsServer(app, serving, authority.certificate);
  await Promise.all([server, guarded].map(listen));
});
afterAll(() => {
  for (const one of [server, guarded]) {
    one.closeAllConnections();
    one.close();
  }
  rmSync(folder, { recursive: true, force: true });
});

interface Got {
  status: number;
  body: { error?: { code: string; message: string }; response?: object };
}
function send(
  body: string | Buffer,
  {
    method = 'POST',
    where = '/validate',
    headers = {},
    to = server as https.Server,
    ...client
  }: Record<string, unknown> & { method?: string; where?: string; headers?: object; to?: https.Server } = {},
): Promise<Got> {
  return new Promise((resolve, reject) => {
    const options = {
      host: '127.0.0.1',
      port: portOf(to),
      path: where,
      method,
      ca: serving.authority,
      agent: false as const,
      headers: { 'content-type': 'application/json', ...headers },
      ...client,
    };
    const sent = https.request(options, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('end', () => resolve({ status: response.statusCode!, body: JSON.parse(Buffer.concat(chunks).toString()) as Got['body'] }));
    });
    sent.on('error', reject);
    sent.end(body);
  });
}
const review = JSON.stringify({
  apiVersion: 'admission.k8s.io/v1',
  kind: 'AdmissionReview',
  request: { uid: 'u1', kind: { kind: 'Pod' }, resource: { resource: 'pods' }, operation: 'CREATE', userInfo: {} },
});

describe('the HTTPS port', () => {
  it('answers reviews under a certificate that its authority vouches for', async () => {
    expect(await send(review)).toEqual({
      status: 200,
      body: { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: { uid: 'u1', allowed: true } },
    });
    expect((await send(review, { where: '/mutate?timeout=10s' })).status).toBe(200);
  });

  it.each([[403, 'keep-alive'], [503, 'close']] as const)('after a refusal with %i, says of the connection: %s', async (status, connection) => {
    const validate = () => Promise.resolve({ answer: { ...allowQuietly, allowed: false, status }, decision: 'failed' as const, code: 'Unreachable' });
    const plain = createApp({ ...answers, validate }, createMetrics(), logger).listen(0, '127.0.0.1');
    onTestFinished(() => plain.close().closeAllConnections());
    await once(plain, 'listening');
    const { headers } = await fetch(`http://127.0.0.1:${(plain.address() as AddressInfo).port}/validate`, { method: 'POST', body: review });
    expect(headers.get('connection')).toBe(connection);
  });

  it('has a caller that keeps asking connect anew, and loses no request by it', async () => {
    const agent = new https.Agent({ keepAlive: true, maxSockets: 1 });
    const connected = vi.fn();
    server.on('secureConnection', connected);
    onTestFinished(() => (server.off('secureConnection', connected), agent.destroy()));
    const answered = await Promise.all(Array.from({ length: 2 * REQUESTS_A_CONNECTION + 1 }, () => send(review, { agent })));
    expect(new Set(answered.map(({ status }) => status))).toEqual(new Set([200]));
    expect(connected).toHaveBeenCalledTimes(3);
  });

  it('closes the connection of one that asks on', async () => {
    const socket = tls.connect({ host: '127.0.0.1', port: portOf(server), ca: serving.authority }).on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    const ask = () => socket.write('GET /nothing HTTP/1.1\r\nhost: a\r\n\r\n');
    let answers = 0;
    socket.on('data', (chunk: Buffer) => chunk.includes('HTTP/1.1') && (answers += 1) <= REQUESTS_A_CONNECTION && ask());
    ask();
    await vi.waitFor(() => expect(socket.destroyed).toBe(true), 10_000);
    expect(answers).toBe(REQUESTS_A_CONNECTION);
  });

  it('holds only so much of answers that are not read, and nothing of their requests', async () => {
    const plain = createApp(answers, createMetrics(), logger).listen(0, '127.0.0.1');
    onTestFinished(() => plain.close().closeAllConnections());
    await once(plain, 'listening');
    const body = review.replace('u1', 'u'.repeat(19_000_000));
    const unread = async () => {
      const asked = once(plain, 'request') as Promise<[{ body?: unknown }, ServerResponse]>;
      const socket = connect((plain.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
      onTestFinished(() => void socket.destroy());
      socket.write(`POST /validate HTTP/1.1\r\nhost: a\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
      const [request, response] = await asked;
      await vi.waitFor(() => expect(response.writableEnded).toBe(true), 15_000);
      return { request, response };
    };
    const both = [await unread(), await unread()];
    expect(both.map(({ request, response }) => [request.body, response.destroyed])).toEqual([[undefined, true], [undefined, false]]);
  });

  it.each(['/validate', '/mutate'])('%s keeps no name that the caller made up, in metrics, and only its beginning in the log', async (where) => {
    const enabled = vi.spyOn(logger, 'isLevelEnabled').mockReturnValue(true);
    const log = vi.spyOn(logger, 'log');
    onTestFinished(() => [enabled, log].forEach((spy) => spy.mockRestore()));
    await send(review, { where });
    await send(review.replace('pods', 'madeup'.repeat(10_000)).replace('u1', 'u'.repeat(60_000)), { where });
    expect(new Set((await metrics.answers.get()).values.map(({ labels }) => labels.resource))).toEqual(new Set(['pods', 'other']));
    expect(await metrics.registry.metrics()).not.toContain('madeup');
    expect(log).toHaveBeenCalledTimes(2);
    expect(JSON.stringify(log.mock.calls).length).toBeLessThan(10_000);
  });

  it.each<[string, () => Promise<Got>, number, string]>([
    ['no JSON', () => send('{"kind": oops'), 400, 'MalformedRequest'],
    ['an encoding of its text that is unusual', () => send('oops', { headers: { 'content-type': 'application/json; charset=utf-8' } }), 400, 'MalformedRequest'],
    ['an empty body', () => send(''), 400, 'MalformedReview'],
    ['another object', () => send('{"kind":"Pod"}'), 400, 'MalformedReview'],
    ['bytes that are no text', () => send(Buffer.from([0xff, 0xfe, 0x00])), 400, 'MalformedRequest'],
    ['more than any object can have', () => send(`"${'x'.repeat(MAX_BODY_BYTES)}"`), 413, 'TooLarge'],
    ['more values than any object can have', () => send('['.repeat(2_100_000) + ']'.repeat(2_100_000)), 400, 'MalformedRequest'],
    ['an unknown encoding', () => send(review, { headers: { 'content-encoding': 'secret' } }), 415, 'MalformedRequest'],
    ['another path', () => send(review, { where: '/' }), 404, 'NotFound'],
    ['another method', () => send('', { method: 'GET' }), 405, 'MethodNotAllowed'],
  ])('refuses %s', async (_name, request, status, code) => {
    const got = await request();
    expect({ status: got.status, code: got.body.error?.code }).toEqual({ status, code });
    expect((await send(review)).status).toBe(200);
  });

  const closed = (socket: NodeJS.EventEmitter) => new Promise<void>((resolve) => socket.once('close', () => resolve()).on('error', () => undefined));

  it('leaves it to the API server to close an idle connection, which does so after 90 s', () => {
    expect(server.keepAliveTimeout).toBeGreaterThan(90_000);
  });

  it('answers the API server while another address holds all connections, and counts none that has ended', async () => {
    const small = createHttpsServer(createApp(answers, metrics, logger), serving);
    shareConnections(small, 4);
    await listen(small);
    onTestFinished(() => small.close().closeAllConnections());
    const held = Array.from({ length: 5 }, () => connect({ port: portOf(small), host: '127.0.0.1', localAddress: '127.0.0.2' }).resume());
    await Promise.race(held.map(closed));
    for (let times = 0; times < 10; times++) expect((await send(review, { to: small })).status).toBe(200);
    for (const socket of held) socket.destroy();
  });

  it('closes a connection that speaks no TLS', async () => {
    const socket = connect(portOf(server), '127.0.0.1');
    socket.write('GET / HTTP/1.1\r\n\r\n');
    await closed(socket);
    expect((await send(review)).status).toBe(200);
  });

  it('closes a connection that is too slow with its headers, and one that never sends its body', async () => {
    const slow = (text: string) => {
      const socket = tls.connect({ port: portOf(server), host: '127.0.0.1', ca: serving.authority });
      socket.write(text);
      socket.resume();
      return closed(socket);
    };
    await Promise.all([slow('POST /validate HTTP/1.1\r\nhost: x\r\n'), slow('POST /validate HTTP/1.1\r\nhost: x\r\ncontent-length: 100\r\n\r\n{')]);
    expect((await send(review)).status).toBe(200);
  }, 20_000);

  it('with a client authority, answers only who shows its certificate', async () => {
    await expect(send(review, { to: guarded })).rejects.toThrow();
    expect((await send(review, { to: guarded, cert: client.certificate, key: client.key })).status).toBe(200);
    await expect(send(review, { to: guarded, cert: serving.certificate, key: serving.key })).rejects.toThrow();
  });

  it('takes another certificate without a restart', async () => {
    const other = await selfMade(path.join(folder, 'other'), '127.0.0.1', new Date());
    server.setSecureContext({ cert: other.certificate, key: other.key });
    await expect(send(review)).rejects.toThrow(/certificate/);
    expect((await send(review, { ca: other.authority })).status).toBe(200);
    server.setSecureContext({ cert: serving.certificate, key: serving.key });
  });
});

it('counts what it has answered', async () => {
  await send(review);
  const text = await metrics.registry.metrics();
  expect(text).toMatch(/enc_webhook_answers_total\{resource="pods",operation="CREATE",decision="allowed",code="Green"\} \d+/);
  expect(text).toMatch(/enc_webhook_malformed_total [1-9]/);
});

it.each([['alice@bank.example', 'a person'], ['system:kube-scheduler', 'system:kube-scheduler']])('logs %s as %s, for names can be erased', async (username, user) => {
  const spies = [vi.spyOn(logger, 'isLevelEnabled').mockReturnValue(true), vi.spyOn(logger, 'log')] as const;
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  await send(review.replace('"userInfo":{}', `"userInfo":{"username":"${username}"}`));
  expect(spies[1]).toHaveBeenCalledWith(expect.anything(), expect.anything(), expect.objectContaining({ user }));
});
