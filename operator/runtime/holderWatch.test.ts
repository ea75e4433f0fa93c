import net from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { describe, expect, it, vi } from 'vitest';
import { HolderWatch, knock, reachableAt, type HolderState, type Knock } from './holderWatch.js';

/** Connections that the test closes, as the kernel does when a process ends. */
const connection = (destroyed = false) => ({ destroyed, destroy: vi.fn(), once: vi.fn() }) as unknown as Exclude<Knock, string>;
const answering = (...answers: Knock[]) => vi.fn(() => Promise.resolve(answers.shift()!));

describe('HolderWatch', () => {
  it.each<[string, Knock[], HolderState]>([
    ['was reached and refuses now', [connection(true), 'refused'], 'gone'],
    ['never was reached, as behind a firewall', ['refused', 'refused'], 'unknown'],
    ['was reached and is silent now: it may be cut off and lead on', [connection(true), 'silent'], 'unknown'],
    ['answers again', [connection(true), 'refused', connection()], 'there'],
  ])('a holder that %s', async (_name, answers, state) => {
    const watch = new HolderWatch(answering(...answers));
    let last: HolderState | undefined;
    for (let i = answers.length; i > 0; i--) last = await watch.look('one', 'one:1');
    expect(last).toBe(state);
  });

  it('is asked nothing while the connection to it is open', async () => {
    const knocks = answering(connection());
    const watch = new HolderWatch(knocks);
    for (let i = 0; i < 3; i++) expect(await watch.look('one', 'one:1')).toBe('there');
    expect(knocks).toHaveBeenCalledTimes(1);
  });

  it('has reached the next holder only when it answered, and lets go of the last one then', async () => {
    const last = connection();
    const watch = new HolderWatch(answering(last, 'refused', connection()));
    await watch.look('one', 'one:1');
    expect(await watch.look('two', 'two:1')).toBe('unknown');
    expect(last.destroy).not.toHaveBeenCalled();
    expect(await watch.look('two', 'two:1')).toBe('there');
    expect(last.destroy).toHaveBeenCalled();
  });

  it('tells when the connection to the holder ends', async () => {
    const socket = new net.Socket();
    const ended = vi.fn();
    await new HolderWatch(answering(socket)).look('one', 'one:1', ended);
    expect(ended).not.toHaveBeenCalled();
    socket.destroy();
    await vi.waitFor(() => expect(ended).toHaveBeenCalledOnce());
  });

  it('takes an address that it cannot read for a silent one', async () => expect(await new HolderWatch().look('one', 'no address')).toBe('unknown'));
});

describe('knock', () => {
  it('opens a connection to a process that listens, which ends with it, and tells when nobody does', async () => {
    const accepted: net.Socket[] = [];
    const server = net.createServer((socket) => accepted.push(socket));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = reachableAt('127.0.0.1', (server.address() as net.AddressInfo).port)!;
    const socket = (await knock(address)) as net.Socket;
    expect(socket.destroyed).toBe(false);
    await vi.waitFor(() => expect(accepted).toHaveLength(1));
    accepted[0]!.destroy();
    await vi.waitFor(() => expect(socket.destroyed).toBe(true));
    await new Promise((resolve) => server.close(resolve));
    expect(await knock(address)).toBe('refused');
  });

  it('takes nobody for silent who answered while this process was busy, as one that starts is', async () => {
    const server = net.createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const answer = knock(`127.0.0.1:${(server.address() as net.AddressInfo).port}`);
    await new Promise<void>((resolve) => process.nextTick(resolve));
    for (const until = performance.now() + 300; performance.now() < until; );
    const socket = await answer;
    expect(socket).not.toBe('silent');
    (socket as net.Socket).destroy();
    await new Promise((resolve) => server.close(resolve));
  });
});

describe('reachableAt', () => {
  it('puts an IPv6 address into brackets', () => expect(reachableAt('fd00::1', 80)).toBe('[fd00::1]:80'));

  it('passes over the addresses that only their own link reaches', () => {
    const own = [{ family: 'IPv4', address: '169.254.172.2' }, { family: 'IPv6', address: 'fe80::1', scopeid: 3 }, { family: 'IPv6', address: '2001:db8::7', scopeid: 0 }];
    expect(reachableAt('::', 80, () => ({ eth0: own as NetworkInterfaceInfo[] }))).toBe('[2001:db8::7]:80');
  });

  it('names an address of this machine for a process that listens at all of them', () => {
    const address = reachableAt('0.0.0.0', 9_000);
    if (address !== undefined) expect(address).toMatch(/^(?!0\.0\.0\.0).+:9000$/);
  });
});
