// What a relay passes on of a validator's answer.
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { EndpointPool } from '../../client/endpointPool.js';
import { forwardSigned } from './forwardSigned.js';

it.each([
  [[99, 200], 200],
  [[102, 404], 404],
  [[999], 503],
])('of answers with the statuses %j, it gives %i', async (statuses, status) => {
  const ordered = () => statuses.map((one) => ({ transport: { text: () => Promise.resolve({ status: one, type: 'text/plain', body: 'x' }) } }));
  const server = createServer(forwardSigned({ ordered } as unknown as EndpointPool, 1_000, () => undefined));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  expect((await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/halt`)).status).toBe(status);
});
