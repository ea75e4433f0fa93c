// The balancer passes bytes on, to the next target where one is gone.
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePort } from '../cluster/local/freePorts.js';
import { Balancer } from './balancer.js';

let echo: Server;
let balancer: Balancer;
let port: number;
const sockets: Socket[] = [];

async function reach(): Promise<Socket> {
  const socket = connect({ host: '127.0.0.1', port });
  socket.on('error', () => undefined);
  sockets.push(socket);
  await once(socket, 'connect');
  return socket;
}
const said = async (socket: Socket, text: string): Promise<string> => {
  socket.write(text);
  const [answer] = (await once(socket, 'data')) as [Buffer];
  return answer.toString();
};

beforeEach(async () => {
  echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket)).listen(0, '127.0.0.1');
  await once(echo, 'listening');
  port = await freePort();
  balancer = await Balancer.listen(port, [await freePort(), (echo.address() as AddressInfo).port]);
});
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await balancer.close();
  await new Promise((resolve) => echo.close(resolve));
});

describe('the balancer', () => {
  it('reaches the next target where one refuses', async () => expect([await said(await reach(), 'one'), await said(await reach(), 'two')]).toEqual(['one', 'two']));
});
