import net from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { EVERYWHERE, hostAndPort, isWildcard, listen } from './listen.js';

const servers: net.Server[] = [];
const newServer = () => servers[servers.push(net.createServer((socket) => socket.end())) - 1]!;
const portOf = (server: net.Server) => (server.address() as net.AddressInfo).port;
afterEach(() => servers.splice(0).forEach((server) => server.close()));

it('leaves it to Node.js what everywhere is, which knows whether the kernel has IPv6', async () => {
  const server = newServer();
  const asked = vi.spyOn(server, 'listen').mockImplementation((...given: unknown[]) => ((given[2] as () => void)(), server));
  await listen(server, { host: EVERYWHERE, port: 1, flag: '--port' });
  expect(asked).toHaveBeenCalledWith(1, undefined, expect.any(Function));
});

it('names the flag of a port that is in use, in the error that the caller makes', async () => {
  const port = portOf(await listen(newServer(), { host: '127.0.0.1', port: 0, flag: '--port' }));
  await expect(listen(newServer(), { host: '127.0.0.1', port, flag: '--port' }, (message, options) => new RangeError(message, options))).rejects.toMatchObject({
    name: 'RangeError',
    message: `--port ${port}: the port on 127.0.0.1 is in use; stop what uses it or choose another`,
    cause: { code: 'EADDRINUSE' },
  });
});

it("says why an address that is not the machine's cannot be had", async () => {
  await expect(listen(newServer(), { host: '192.0.2.1', port: 21_001, flag: '--port' })).rejects.toThrow('--port 21001: the port on 192.0.2.1 cannot be opened (EADDRNOTAVAIL)');
});

it.each([['fd00::1', '[fd00::1]:80'], ['10.0.0.1', '10.0.0.1:80'], ['a.example', 'a.example:80']])('writes %s with a port as %s', (host, text) => expect(hostAndPort({ host, port: 80 })).toBe(text));

it('knows the wildcards of both families', () => expect(['::', '0.0.0.0', '::1'].map(isWildcard)).toEqual([true, true, false]));
