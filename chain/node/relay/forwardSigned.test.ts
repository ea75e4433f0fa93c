// What a relay passes on of a validator's answer.
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { EndpointPool } from '../../client/endpointPool.js';
import { DEFAULT_TIMING } from '../../client/timing.js';
import { forwardSigned } from './forwardSigned.js';

it.each([
  [[99, 200], 200],
  [[102, 404], 404],
  [[999], 503],
  [[404, 410, 503, 200], 200],
  [[500, 404, 410, 404], 410],
  [[503, 404], 404],
  [[500], 500],
  [[400, 200], 400],
])('of answers with the statuses %j, it gives %i', async (statuses, status) => {
  const ordered = () => statuses.map((one) => ({ transport: { text: () => Promise.resolve({ status: one, type: 'text/plain', body: 'x' }) } }));
  const server = createServer(forwardSigned({ ordered } as unknown as EndpointPool, 1_000, () => undefined));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  expect((await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/halt`)).status).toBe(status);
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
    server.on('request', forwardSigned(new EndpointPool(urls.toSpliced(index, 1), DEFAULT_TIMING), DEFAULT_TIMING.requestMs, () => undefined));
    onTestFinished(() => server.close().closeAllConnections());
  }
  expect([(await fetch(`${urls[0]}/v1/halt`)).status, asked]).toEqual([503, times]);
});
