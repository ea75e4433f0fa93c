import { EventEmitter, once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { limitServer } from './limitServer.js';
import { oneAtATime } from './oneAtATime.js';

it('answers what came in one packet one after the other, and other connections meanwhile', async () => {
  const under = new Map<string, number>();
  let most = 0;
  const server = createServer(
    oneAtATime((request, response) => {
      const connection = String(request.socket.remotePort);
      under.set(connection, (under.get(connection) ?? 0) + 1);
      most = Math.max(most, under.get(connection)!);
      void sleep(2).then(() => {
        under.set(connection, under.get(connection)! - 1);
        response.end(request.url);
      });
    }),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const ask = (name: string) =>
    new Promise<string[]>((resolve) => {
      let text = '';
      const socket = net.connect(port, '127.0.0.1', () => socket.write(Array.from({ length: 20 }, (_, i) => `GET /${name}${i} HTTP/1.1\r\nhost: x\r\n\r\n`).join('')));
      socket.on('data', (data) => {
        text += String(data);
        const answers = text.match(new RegExp(`/${name}\\d+`, 'g')) ?? [];
        if (answers.length < 20) return;
        socket.destroy();
        resolve(answers);
      });
    });
  const expected = (name: string) => Array.from({ length: 20 }, (_, i) => `/${name}${i}`);
  expect(await Promise.all([ask('a'), ask('b')])).toEqual([expected('a'), expected('b')]);
  expect(most).toBe(1);
  await new Promise((resolve) => server.close(resolve));
});

it('cuts off who asks on and on behind an answer that does not end', async () => {
  let heard = 0;
  const listener = oneAtATime((_request, response) => void response.write('on and on'));
  const server = createServer((request, response) => {
    heard += 1;
    listener(request, response);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const socket = net.connect((server.address() as AddressInfo).port, '127.0.0.1');
  const question = 'GET / HTTP/1.1\r\nhost: x\r\n\r\n'.repeat(1_000);
  const asking = setInterval(() => socket.write(question), 1);
  socket.on('error', () => undefined);
  await new Promise((resolve) => socket.resume().once('close', resolve));
  clearInterval(asking);
  expect(heard).toBeLessThan(10_000);
  await new Promise((resolve) => server.close(resolve));
});

it('lets only so many wait on all connections together, and has room again when these are closed', async () => {
  const listener = oneAtATime(() => undefined);
  const asking = (count: number) => {
    const socket = new PassThrough();
    for (let asked = 0; asked < count; asked++) listener({ socket, headers: {}, rawHeaders: [] } as never, new EventEmitter() as never);
    return socket;
  };
  const many = Array.from({ length: 16 }, () => asking(257));
  expect([...many, asking(2), asking(3)].map(({ destroyed }) => destroyed)).toEqual([...Array<boolean>(17).fill(false), true]);
  many[0]!.destroy();
  await sleep(5);
  expect(asking(200).destroyed).toBe(false);
});

it.each([
  ['closes', 'GET / HTTP/1.1\r\n\r\n', 0],
  ['goes on', 'GET / HTTP/1.1\r\nhost: a\r\nexpect: more\r\n\r\n', 1],
])('begins only what it will hear the end of, behind a request that Node refuses itself and then %s', async (_name, first, count) => {
  const heard = { begun: 0, closed: 0 };
  const server = createServer(oneAtATime((_request, response) => void ((heard.begun += 1), response.once('close', () => (heard.closed += 1)).end())));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = net.connect((server.address() as AddressInfo).port, '127.0.0.1');
  socket.write(`${first}GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n`);
  await once(socket.resume(), 'close');
  expect(heard).toEqual({ begun: count, closed: count });
});

describe('a body', () => {
  /** In chunks of a size (RFC 9112, 7.1). */
  const post = (length: number, size: number) =>
    `POST / HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n${`${size.toString(16)}\r\n${' '.repeat(size)}\r\n`.repeat(length / size)}0\r\n\r\n`;
  const slow = 'GET /slow HTTP/1.1\r\nhost: a\r\n\r\n';
  const last = 'GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n';

  it.each([
    ['that is short may come a byte at a time', post(1_000, 1), 2],
    ['that is long may come in pieces of 128 bytes', post(2 ** 20, 128), 2],
    ['that is long may not come a byte at a time', post(2_000, 1), 0],
    ['that waits may come as TCP cuts it', slow + post(536_000, 536), 3],
    ['that waits may not come a byte at a time, though it is short', slow + post(100, 1), 0],
    ['may not wait behind another that does', slow + post(8, 8) + post(8, 8), 0],
    ['may follow many headers', post(8, 8).replace('host', `${'a: b\r\n'.repeat(90)}host`), 2],
    ['may not hide behind more of them', post(8, 8).replace('transfer', `${'a: b\r\n'.repeat(1_100)}transfer`), 0],
    ['may not wait where none is taken', slow + post(8, 8), 0],
  ])('%s', async (name, sent, answers) => {
    const allSent = Promise.withResolvers<void>();
    const listener: RequestListener = (request, response) => void request.resume().once('end', () => void allSent.promise.then(() => sleep(request.url === '/slow' ? 100 : 0)).then(() => response.end()));
    const server = createServer(oneAtATime(listener, { takesBodies: !name.includes('none is taken') }));
    limitServer(server, 1);
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const socket = net.connect((server.address() as AddressInfo).port, '127.0.0.1').setNoDelay();
    let text = '';
    socket.on('data', (data) => (text += String(data))).on('error', () => undefined);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    await once(server, 'connection');
    // Each chunk is read before the next is sent: Node.js 26.15 joins those that it reads together.
    for (const piece of (sent + last).split(/(?<= \r\n)/)) {
      socket.write(piece);
      await nextTurn();
    }
    allSent.resolve();
    await closed;
    expect(text.split('HTTP/1.1 200').length - 1).toBe(answers);
  });
});
