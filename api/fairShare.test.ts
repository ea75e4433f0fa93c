// Whoever takes all of a server's places keeps no other address out.
import { EventEmitter, once } from 'node:events';
import net, { type AddressInfo } from 'node:net';
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FairShare } from './fairShare.js';
import { createHealthServer } from './healthServer.js';

class Holder extends EventEmitter {
  destroyed = false;
  constructor(readonly address: string) {
    super();
  }
  destroy(): void {
    this.destroyed = true;
    this.emit('close');
  }
}

it('never gives more places than there are, and refuses only who has its share', async () => {
  const steps = fc.array(fc.record({ address: fc.constantFrom('a', 'a', 'a', 'b', 'c'), closes: fc.option(fc.nat(), { freq: 2 }) }), { maxLength: 80, size: 'max' });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 9 }), steps, (places, all) => {
      const share = new FairShare(places);
      const given: Holder[] = [];
      const open = (address?: string) => given.filter((one) => !one.destroyed && (address ?? one.address) === one.address);
      for (const { address, closes } of all) {
        if (closes !== null && closes % 3 === 0) open()[closes % places]?.destroy();
        const before = open();
        const holder = new Holder(address);
        const isTaken = share.take(address, holder);
        const most = Math.max(...['a', 'b', 'c'].map((one) => open(one).length));
        if (isTaken) given.push(holder);
        else expect([open().length, most <= open(address).length + 1]).toEqual([places, true]);
        expect(open().length).toBeLessThanOrEqual(places);
        for (const lost of before.filter(({ destroyed }) => destroyed)) expect([before.length, open(lost.address).length >= open(address).length]).toEqual([places, true]);
      }
    }),
  );
});

it('the kubelet’s probe is answered while another address holds all connections', async () => {
  const server = createHealthServer({ notReady: () => undefined, metrics: () => Promise.resolve('') }, 60_000).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const held: net.Socket[] = [];
  onTestFinished(() => {
    for (const socket of held) socket.destroy();
    server.close().closeAllConnections();
  });
  while (held.length < 1_030) {
    held.push(net.connect({ port, host: '127.0.0.1', localAddress: '127.0.0.2' }).on('error', () => undefined).resume());
    await once(server, 'connection');
  }
  await vi.waitFor(() => expect(held.filter(({ destroyed }) => !destroyed)).toHaveLength(1_024));
  expect(await (await fetch(`http://127.0.0.1:${port}/healthz`)).text()).toBe('ok\n');
});
