// A POST that follows nobody elsewhere, waits for nobody for long, and never connects to what only this machine can reach.
import type dns from 'node:dns';
import http from 'node:http';
import type { AddressInfo, LookupFunction } from 'node:net';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { lookupAllowed, post, postEvent } from './postEvent.js';

let server: http.Server;
let answer: http.RequestListener;
const seen: { url: string | undefined; type: string | undefined; body: string }[] = [];
beforeEach(async () => {
  seen.length = 0;
  server = http.createServer((request, response) => {
    let body = '';
    request.on('data', (chunk) => (body += String(chunk)));
    request.on('end', () => {
      seen.push({ url: request.url, type: request.headers['content-type'], body });
      answer(request, response);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterEach(() => {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(resolve));
});

const resolvesTo = (...addresses: string[]) =>
  ((_name: string, _options: object, callback: (error: null, found: { address: string; family: number }[]) => void) =>
    callback(null, addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 })))) as unknown as typeof dns.lookup;
const toHere: LookupFunction = (_name, options, callback) => (options.all ? callback(null, [{ address: '127.0.0.1', family: 4 }]) : callback(null, '127.0.0.1', 4));
const url = () => `http://notices.privacy.svc:${(server.address() as AddressInfo).port}/in?team=dpo`;

it('is taken with any 2xx, however long the answer', async () => {
  answer = (_request, response) => void response.writeHead(202).write('x'.repeat(100_000));
  await post(url(), { id: 'ä' }, toHere);
  expect(seen).toEqual([{ url: '/in?team=dpo', type: 'application/cloudevents+json; charset=utf-8', body: '{"id":"ä"}' }]);
});

it.each<[string, http.RequestListener, string, RegExp]>([
  ['an error', (_request, response) => void response.writeHead(503).end(), 'NoticeRefused', /svc:\d+ answered 503$/],
  ['a redirect', (_request, response) => void response.writeHead(307, { location: '/elsewhere' }).end(), 'NoticeRefused', /answered 307; redirects are not followed/],
  ['another protocol', (request) => void request.socket.write('HTTP/1.1 101 x\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n'), 'RecipientUnreachable', /it answered 101/],
  ['silence', () => undefined, 'RecipientUnreachable', /did not answer within 0.2 s/],
  ['a closed connection', (request) => void request.socket.destroy(), 'RecipientUnreachable', /cannot be reached/],
])('is not taken with %s', async (_name, given, code, message) => {
  answer = given;
  await expect(post(url(), {}, toHere, 200)).rejects.toMatchObject({ code, message: expect.stringMatching(message) as string });
  expect(seen).toHaveLength(1);
});

it('goes to no name that stands for this machine, if only among others', async () => {
  await expect(post(url(), {}, lookupAllowed(resolvesTo('10.0.0.1', '127.0.0.1')))).rejects.toThrow(/notices.privacy.svc is 127.0.0.1, where no notice may go/);
  await expect(postEvent('https://169.254.169.254/', {})).rejects.toThrow(/own machine/);
  await expect(postEvent('http://localhost/', {})).rejects.toThrow(/own machine/);
  expect(seen).toEqual([]);
});

it('passes on what it may connect to, in either form', () => {
  const found: unknown[] = [];
  lookupAllowed(resolvesTo('10.0.0.1', 'fd12::1'))('a', { all: true }, (_error, addresses) => found.push(addresses));
  lookupAllowed(resolvesTo('10.0.0.1'))('a', {}, (_error, address, family) => found.push([address, family]));
  expect(found).toEqual([[{ address: '10.0.0.1', family: 4 }, { address: 'fd12::1', family: 6 }], ['10.0.0.1', 4]]);
});
