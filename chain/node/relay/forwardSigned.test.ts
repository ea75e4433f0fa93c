// What a relay passes on of a validator's answer.
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { HeldBytes } from '../../../api/heldBytes.js';
import { EndpointPool } from '../../client/endpointPool.js';
import { DEFAULT_TIMING } from '../../client/timing.js';
import { ApiError } from '../api/apiError.js';
import { pruned, unknownReceipt } from '../api/pruned.js';
import { forwardSigned } from './forwardSigned.js';

const [KEPT, OTHER] = ['aa', 'bb'].map((byte) => byte.repeat(32));
/** Of a relay whose log has 400 entries, and which has the blocks from 10 on. */
const through = (pool: object, timeoutMs = 1_000) => ({
  pool: pool as EndpointPool,
  timeoutMs,
  reaches: (size: number) => Promise.resolve(size <= 400),
  has: (id: string) => id === KEPT,
  hasBefore: (height: number) => height > 10,
  hasAllBefore: () => false,
});

it.each<[string, string, number | 'silent', string, 'own' | number]>([
  ['a receipt that a validator has', `/${KEPT}`, 200, '{}', 200],
  ['one that it has dropped', `/${KEPT}`, 410, '{}', 'own'],
  ['one from before its snapshot', `/${KEPT}`, 404, '{}', 'own'],
  ['one that it keeps back', `/${KEPT}`, 'silent', '', 'own'],
  ['one that the relay lacks too', `/${OTHER}`, 410, '{}', 410],
  ['a whole list', '?kind=Pod', 200, '{"receipts":[]}', 200],
  ['a list that the relay has more of', '?kind=Pod', 200, '{"receipts":[],"prunedBefore":11}', 'own'],
  ['a list that it has no more of', '?kind=Pod', 200, '{"receipts":[],"prunedBefore":10}', 200],
  ['a list that nobody gives', '?kind=Pod', 'silent', '', 'own'],
])('who answers for %s', async (_, rest, status, body, by) => {
  const ordered = () => [{ transport: { text: () => (status === 'silent' ? new Promise(() => undefined) : Promise.resolve({ status, type: 'application/json', body })) } }];
  const answered = new Promise((resolve) => {
    const response = { writeHead: resolve, end: vi.fn() } as unknown as ServerResponse;
    forwardSigned(through({ ordered }, 300), () => resolve('own'), { add: vi.fn() } as unknown as HeldBytes)({ method: 'GET', url: `/v1/receipts${rest}`, headers: {} } as IncomingMessage, response);
  });
  expect(await answered).toBe(by);
});

it.each<[ApiError, 'own' | number]>([
  [unknownReceipt({ headersFrom: 99 }, OTHER!), 'own'],
  [unknownReceipt({ headersFrom: 100 }, OTHER!), 410],
  [pruned({ bodiesFrom: 100 }, 'block 7 is'), 'own'],
  [pruned({ bodiesFrom: 101 }, 'block 100 is'), 410],
  [new ApiError('Pruned', 'gone'), 410],
])('with the first 99 blocks, to a validator after one that lacks less, which says "%s" of a receipt that it lacks too: %s', async (error, by) => {
  const ordered = () => [unknownReceipt({ headersFrom: 1 }, OTHER!), error].map(({ body }) => ({ transport: { text: () => Promise.resolve({ status: 410, type: 'application/json', body: JSON.stringify(body) }) } }));
  const answered = new Promise((resolve) => {
    const forward = forwardSigned({ ...through({ ordered }), hasAllBefore: (height) => height <= 100 }, () => resolve('own'), { add: vi.fn() } as unknown as HeldBytes);
    forward({ method: 'GET', url: `/v1/receipts/${OTHER}`, headers: {} } as IncomingMessage, { writeHead: resolve, end: vi.fn() } as unknown as ServerResponse);
  });
  expect(await answered).toBe(by);
});

it.each([
  [['400'], 200, /^log\n400\n/],
  [['401'], 503, /does not have the entries/],
  [['9999', 'many', '399'], 200, /^log\n399\n/],
])('of checkpoints with the sizes %j, it gives only one whose tiles it has', async (sizes, status, text) => {
  const ordered = () => sizes.map((size) => ({ transport: { text: () => Promise.resolve({ status: 200, type: 'text/plain', body: `log\n${size}\nroot\n` }) } }));
  const response = { writeHead: vi.fn(), end: vi.fn() };
  forwardSigned(through({ ordered }), () => undefined, { add: vi.fn() } as unknown as HeldBytes)({ method: 'GET', url: '/v1/log/checkpoint', headers: {} } as IncomingMessage, response as unknown as ServerResponse);
  await vi.waitFor(() => expect(response.end).toHaveBeenCalledWith(expect.stringMatching(text)));
  expect(response.writeHead).toHaveBeenCalledWith(status, expect.objectContaining({ 'cache-control': 'no-cache' }));
});

it.each([
  [[99, 200], 200],
  [[102, 404], 404],
  [[999], 503],
  [[404, 410, 503, 200], 200],
  [[500, 404, 410, 404], 410],
  [[503, 404], 404],
  [[500], 500],
  [[400, 200], 200],
  [[503, 400], 400],
])('of answers with the statuses %j, it gives %i', async (statuses, status) => {
  const ordered = () => statuses.map((one) => ({ transport: { text: () => Promise.resolve({ status: one, type: 'text/plain', body: 'x' }) } }));
  const server = createServer(forwardSigned(through({ ordered }), () => undefined, new HeldBytes()));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  expect((await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/halt`)).status).toBe(status);
});

it.each(['/v1/receipts/../blocks/1', '/v1/receipts/%2e%2e/blocks/1', '/v1/receipts/..\\blocks'])('passes on no %s', (url) => {
  const own = vi.fn();
  forwardSigned(through({}), own, new HeldBytes())({ method: 'GET', url } as IncomingMessage, {} as ServerResponse);
  expect(own).toHaveBeenCalledOnce();
});

it('counts an answer that is not taken', async () => {
  const ordered = () => [{ transport: { text: () => Promise.resolve({ status: 200, type: 'text/plain', body: 'x' }) } }];
  const [add, response] = [vi.fn(), { writeHead: vi.fn(), end: vi.fn(), writableLength: 7 } as unknown as ServerResponse];
  forwardSigned(through({ ordered }), () => undefined, { add } as unknown as HeldBytes)({ method: 'GET', url: '/v1/receipts?name=a.b', headers: {} } as IncomingMessage, response);
  await vi.waitFor(() => expect(add).toHaveBeenCalledWith(response, 7));
});

it.each([
  [2, 3],
  [4, 31],
])('%i relays that follow each other and no validator are asked %i times for one request', async (size, times) => {
  const servers = Array.from({ length: size }, () => createServer());
  await Promise.all(servers.map((server) => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))));
  const urls = servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  let asked = 0;
  for (const [index, server] of servers.entries()) {
    server.on('request', () => (asked += 1));
    server.on('request', forwardSigned(through(new EndpointPool(urls.toSpliced(index, 1), DEFAULT_TIMING), DEFAULT_TIMING.requestMs), () => undefined, new HeldBytes()));
    onTestFinished(() => server.close().closeAllConnections());
  }
  expect([(await fetch(`${urls[0]}/v1/halt`)).status, asked]).toEqual([503, times]);
});

it('asks the next beside one that is silent, which is asked last from then on', async () => {
  const servers = [createServer(() => undefined), createServer((_request, response) => response.end('receipt'))];
  await Promise.all(servers.map((server) => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))));
  for (const server of servers) onTestFinished(() => server.close().closeAllConnections());
  const pool = new EndpointPool(servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`), DEFAULT_TIMING);
  const [silent] = pool.endpoints;
  const answered = new Promise((resolve) => {
    const response = { writeHead: vi.fn(), end: (body: string) => resolve([body, silent!.failures]) } as unknown as ServerResponse;
    forwardSigned(through(pool, 3_000), () => undefined, { add: vi.fn() } as unknown as HeldBytes)({ method: 'GET', url: '/v1/halt', headers: {} } as IncomingMessage, response);
  });
  expect(await answered).toEqual(['receipt', 0]);
  await expect.poll(() => pool.ordered(performance.now()).at(-1), { timeout: 10_000 }).toBe(silent);
}, 15_000);
