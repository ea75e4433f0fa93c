import http from 'node:http';
import net from 'node:net';
import tls from 'node:tls';
import { afterEach, describe, expect, it } from 'vitest';
import { answerMicros } from './answerTime.js';

const servers: net.Server[] = [];
const sockets: net.Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
  for (const server of servers.splice(0)) server.close();
});

async function listening(server: net.Server): Promise<string> {
  servers.push(server);
  server.on('connection', (socket: net.Socket) => sockets.push(socket));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as net.AddressInfo).port}`;
}
/** As a process that hangs: the kernel still takes its connections. */
const hanging = () => net.createServer({ pauseOnConnect: true });
const refusing = () => http.createServer((_request, answer) => answer.writeHead(503).end());

describe('an endpoint answers', () => {
  it.each<[string, string, () => net.Server, boolean]>([
    ['in HTTP, whatever it says', 'http', refusing, true],
    ['in HTTP no more, though it takes connections', 'http', hanging, false],
    ['nothing to HTTP', 'http', () => net.createServer((socket) => socket.end()), false],
    ['by a TLS handshake, though it refuses', 'https', () => tls.createServer({}), true],
    ['no TLS handshake', 'https', hanging, false],
    ['by taking a TCP connection', 'tcp', hanging, true],
  ])('%s', async (_name, scheme, server, answers) => {
    const micros = await answerMicros(`${scheme}://${await listening(server())}`, 300);
    expect(micros === undefined).toBe(!answers);
  });

  it('not at what is no address', async () => {
    expect(await answerMicros('tcp://127.0.0.1:99999')).toBeUndefined();
  });

  it('not where nobody listens', async () => {
    const server = hanging();
    const address = await listening(server);
    await new Promise((resolve) => server.close(resolve));
    expect(await answerMicros(`tcp://${address}`)).toBeUndefined();
  });

  it('also when this program was held up meanwhile', async () => {
    const asked = answerMicros(`http://${await listening(refusing())}`, 200);
    const until = performance.now() + 400;
    while (performance.now() < until);
    expect(await asked).toBeGreaterThan(0);
  });

  it('and is asked again then, for that time is not its own', async () => {
    const server = refusing();
    let asked = 0;
    server.on('request', () => {
      for (const until = performance.now() + 400; asked === 0 && performance.now() < until; );
      asked += 1;
    });
    await answerMicros(`http://${await listening(server)}`, 200);
    expect(asked).toBeGreaterThan(1);
  });
});
