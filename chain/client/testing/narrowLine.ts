// One narrow line between a client and all validators: what they send shares it.
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { listen } from '../../../api/listen.js';

const PIECE_BYTES = 16_384;

/** `endpoints` lead to those that are given; `carried` counts the bytes to the client. */
export async function narrowLine(urls: readonly string[], bytesPerMs: number): Promise<{ endpoints: string[]; carried(): number; close(): void }> {
  let [carried, freeAt] = [0, 0];
  const carry = async (from: net.Socket, to: net.Socket): Promise<void> => {
    for await (const chunk of from as AsyncIterable<Buffer>) {
      for (let at = 0; at < chunk.length && !to.destroyed; at += PIECE_BYTES) {
        const piece = chunk.subarray(at, at + PIECE_BYTES);
        freeAt = Math.max(freeAt, performance.now()) + piece.length / bytesPerMs;
        await sleep(freeAt - performance.now());
        carried += piece.length;
        to.write(piece);
      }
    }
  };
  const open = (url: string) =>
    net.createServer((client) => {
      const validator = net.connect(Number(new URL(url).port), '127.0.0.1');
      client.on('error', () => undefined).on('close', () => validator.destroy()).pipe(validator);
      carry(validator, client).then(() => client.end(), () => client.destroy());
    });
  const servers = await Promise.all(urls.map((url) => listen(open(url), { host: '127.0.0.1', port: 0, flag: 'port' })));
  return {
    endpoints: servers.map((server) => `http://127.0.0.1:${(server.address() as net.AddressInfo).port}`),
    carried: () => carried,
    close: () => servers.forEach((server) => server.close()),
  };
}
