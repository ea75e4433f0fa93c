// No answer keeps a request open for ever.
import { createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Transport } from './transport.js';

it.each<[string, (transport: Transport) => Promise<unknown>]>([
  ['a request', (transport) => transport.request({ path: '/', timeoutMs: 60_000 })],
  ['a text', (transport) => transport.text('/', 60_000)],
  ['a stream', (transport) => transport.stream('/', { timeoutMs: 60_000, signal: new AbortController().signal, headers: {} })],
])('%s fails where the validator switches protocols', async (_, ask) => {
  const server = createServer((socket) => socket.on('error', () => undefined).once('data', () => socket.write('HTTP/1.1 101 x\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n')));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  await expect(ask(new Transport(`http://127.0.0.1:${(server.address() as AddressInfo).port}`))).rejects.toThrow('it answered 101');
});

it('takes no endpoint with a password, and does not repeat that', () => {
  expect(() => new Transport('http://me:hunter2@127.0.0.1:21001')).toThrow(/^the endpoint at 127.0.0.1:21001 has a user or password in its URL; leave them out$/);
});
