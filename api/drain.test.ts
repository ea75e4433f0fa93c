import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { drain } from './drain.js';
import { http } from './http.js';

/** A server that answers when it is told to, and a client that keeps its connections. */
async function served() {
  const server = http.createServer({ keepAliveTimeout: 600_000 });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const agent = new http.Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  const { port } = server.address() as AddressInfo;
  async function ask() {
    const heard = once(http.get({ host: '127.0.0.1', port, agent }), 'response').then(([answer]) => (answer as IncomingMessage).resume().headers.connection, (error: Error) => error.message);
    const [, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
    return { heard, answer: () => (response.end('yes'), heard) };
  }
  return { server, ask };
}

it('gives the answers that are under way, and does not wait for their connections', async () => {
  const { server, ask } = await served();
  const asked = await ask();
  const drained = drain(server, { answerMs: 600_000 });
  await expect.poll(() => server.listening).toBe(false);
  expect(await asked.answer()).toBe('keep-alive');
  await drained;
});

it('has clients give up their connections while it lingers', async () => {
  const { server, ask } = await served();
  expect(await (await ask()).answer()).toBe('keep-alive');
  const drained = drain(server, { lingerMs: 1_000, answerMs: 600_000 });
  expect(await (await ask()).answer()).toBe('close');
  await drained;
});

it('cuts off what is not answered in time', async () => {
  const { server, ask } = await served();
  const { heard } = await ask();
  await drain(server, { answerMs: 20 });
  expect(await heard).toBe('socket hang up');
});
