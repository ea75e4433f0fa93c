// Whoever asks for large answers and never reads them, or sends large requests and never ends them, loses the oldest; everybody else keeps all.
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { EventEmitter, once } from 'node:events';
import { expect, it } from 'vitest';
import { HeldBytes } from './heldBytes.js';

const MIB = 1024 * 1024;

it('holds so much for clients that do not read, and cuts off the one that has waited longest', async () => {
  const unread = new HeldBytes(100 * MIB);
  const server = createServer((_request, response) => {
    response.end(Buffer.alloc(40 * MIB));
    unread.add(response, response.writableLength);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const ask = async () => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    const asked = once(server, 'request');
    socket.write('GET / HTTP/1.1\r\nhost: a\r\n\r\n');
    const [, response] = await asked;
    return { socket, response: response as { destroyed: boolean } };
  };
  const silent = [await ask(), await ask(), await ask()];
  expect(silent.map(({ response }) => response.destroyed)).toEqual([true, false, false]);
  for (let i = 0; i < 5; i++) {
    const bytes = (await (await fetch(`http://127.0.0.1:${port}`)).arrayBuffer()).byteLength;
    expect(bytes).toBe(40 * MIB);
  }
  expect(silent.map(({ response }) => response.destroyed)).toEqual([true, true, false]);
  for (const { socket } of silent) socket.destroy();
  server.closeAllConnections();
  server.close();
});

it('holds so much of requests that do not end, and cuts off the one that began first', async () => {
  const held = new HeldBytes(5 * MIB);
  const server = createServer((request, response) => {
    held.addBody(request, response, () => request.on('end', () => response.end('taken')));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const begin = async () => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    const began = once(server, 'request');
    socket.write(`POST / HTTP/1.1\r\nhost: a\r\ncontent-length: ${4 * MIB}\r\n\r\n`);
    const [request, response] = (await began) as [IncomingMessage, ServerResponse];
    let bytes = 0;
    const arrived = new Promise<void>((resolve) => void request.on('data', (chunk: Buffer) => void ((bytes += chunk.length) >= 2 * MIB && resolve())));
    socket.write(Buffer.alloc(2 * MIB));
    await arrived;
    return { socket, response };
  };
  const slow = [await begin(), await begin(), await begin()];
  expect(slow.map(({ response }) => response.destroyed)).toEqual([true, false, false]);
  for (let i = 0; i < 5; i++) expect(await (await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body: Buffer.alloc(MIB / 2) })).text()).toBe('taken');
  expect(slow.map(({ response }) => response.destroyed)).toEqual([true, false, false]);
  for (const { socket } of slow) socket.destroy();
  server.closeAllConnections();
  server.close();
});

it('takes only small ones while much that was cut off has not closed yet', () => {
  const held = new HeldBytes(4 * MIB);
  const holding = (bytes: number) => {
    const answer = Object.assign(new EventEmitter(), { destroyed: false, destroy: () => (answer.destroyed = true) });
    held.add(answer as never, bytes);
    return answer;
  };
  const first = [3 * MIB, 2 * MIB, MIB, 1_000].map(holding);
  expect(first.map(({ destroyed }) => destroyed)).toEqual([true, false, true, false]);
  first[0]!.emit('close');
  expect(holding(MIB).destroyed).toBe(false);
});
