// Two ends of a link over sockets in memory: what one of them can make the other one keep, and do at once.
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { performance as monotonic } from 'node:perf_hooks';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { generateX25519 } from '../../../crypto/x25519.js';
import { testSet } from '../testing/testSet.js';
import { Link, LINK_TIMINGS, type LinkHandlers } from './link.js';
import { certifyLink, checkLinkCertificate, encodeLinkCertificate } from './linkCertificate.js';
import { frameRecord, RecordReader } from './recordReader.js';
import { TimeShare } from './timeShare.js';

const { chainId, set, keys } = testSet(2);
const PING = 1;

class MemorySocket extends EventEmitter {
  other: MemorySocket | undefined;
  /** It takes what is written, and no more for now. */
  full = false;
  /** What is written meanwhile arrives in one piece. */
  gathered: Uint8Array[] | undefined;
  setNoDelay = (): void => undefined;
  pause = (): this => this;
  resume = (): void => undefined;
  cork = (): void => undefined;
  uncork = (): void => undefined;
  destroy = vi.fn();
  /** As when the other end reads nothing. */
  destroySoon = (): void => undefined;
  write(bytes: Uint8Array): boolean {
    if (this.gathered) return this.gathered.push(bytes) > 0;
    this.other!.emit('data', Buffer.from(bytes));
    return !this.full;
  }
}

/** The first has dialled the second. `isHeldBack`: what it writes from the handshake's last message on is gathered. */
function linked(message: LinkHandlers['message'] = () => undefined, time = new TimeShare(), isHeldBack = false) {
  const sockets = [new MemorySocket(), new MemorySocket()] as const;
  [sockets[0].other, sockets[1].other] = [sockets[1], sockets[0]];
  const handlers: LinkHandlers = { mayBegin: () => true, ready: () => undefined, message, stalled: () => undefined, closed: () => undefined, otherRun: () => undefined, timeOf: () => time };
  const holdingBack = { ...handlers, timeOf: () => ((sockets[0].gathered ??= []), new TimeShare()) };
  const end = (self: number, expected: number | undefined): Link => {
    const { privateKey, publicKey } = generateX25519();
    const certificate = encodeLinkCertificate(certifyLink(chainId, keys[self]!, publicKey, 1));
    return new Link(sockets[self] as unknown as Socket, { chainId, allowed: set.validators, staticKey: privateKey, certificate, timings: LINK_TIMINGS }, expected, isHeldBack && self === 0 ? holdingBack : handlers);
  };
  const answering = end(1, undefined);
  const asking = end(0, 1);
  onTestFinished(() => [asking, answering].forEach((link) => link.close(new Error('the test is over'))));
  return { asking, answering, sockets };
}

it('keeps no answers to pings for one that takes none', () => {
  const { asking, answering, sockets } = linked();
  expect([answering.ready, asking.ready]).toEqual([true, true]);
  sockets[1].full = true;
  for (let i = 0; i < 1_000; i++) asking.send('control', Uint8Array.of(PING));
  expect(answering.waitingBytes).toBe(0);
});

describe('a link on which nothing is heard', () => {
  const { pingEvery, pongWithin } = LINK_TIMINGS;
  beforeEach(() => {
    vi.useFakeTimers();
    vi.spyOn(monotonic, 'now').mockImplementation(() => Date.now());
    return () => void vi.useRealTimers().restoreAllMocks();
  });

  it('is stalled from an unanswered ping until the answer comes', () => {
    const { asking, sockets } = linked();
    vi.advanceTimersByTime(4 * pingEvery);
    sockets[1].gathered = [];
    vi.advanceTimersByTime(pingEvery + pongWithin - 1);
    expect(asking.stalled).toBe(false);
    vi.advanceTimersByTime(1);
    expect(asking.stalled).toBe(true);
    sockets[0].emit('data', Buffer.concat(sockets[1].gathered));
    expect([asking.stalled, asking.ready]).toEqual([false, true]);
  });

  it('stays stalled while it hears the other end, which does not hear it', () => {
    const heard = vi.fn();
    const { asking, answering, sockets } = linked(heard);
    [sockets[0].gathered, sockets[1].gathered] = [[], []];
    answering.send('votes', Uint8Array.of(1));
    vi.advanceTimersByTime(pingEvery + pongWithin);
    const arrive = (from: 0 | 1) => sockets[from].other!.emit('data', Buffer.concat(sockets[from].gathered!.splice(0)));
    arrive(1);
    expect([heard.mock.calls.length, asking.stalled]).toEqual([1, true]);
    arrive(0);
    arrive(1);
    expect(asking.stalled).toBe(false);
  });

  it('asks again while it is stalled, however much it hears', () => {
    const { asking, answering, sockets } = linked();
    [sockets[0].gathered, sockets[1].full] = [[], true];
    answering.send('votes', Uint8Array.of(1));
    vi.advanceTimersByTime(pingEvery + pongWithin);
    sockets[1].emit('data', Buffer.concat(sockets[0].gathered));
    [sockets[0].gathered, sockets[1].full] = [undefined, false];
    sockets[1].emit('drain');
    expect(asking.stalled).toBe(true);
    for (let ms = 0; ms < pingEvery; ms += 100) {
      answering.send('votes', Uint8Array.of(1));
      vi.advanceTimersByTime(100);
    }
    expect(asking.stalled).toBe(false);
  });

  it('stays while a long message crawls to the other end, ahead of the pings', () => {
    const heard = vi.fn();
    const { asking, sockets } = linked(heard);
    sockets[0].gathered = [];
    asking.send('bulk', new Uint8Array(2 ** 21));
    for (const record of sockets[0].gathered.splice(0)) {
      vi.advanceTimersByTime(400);
      expect([asking.stalled, asking.ready]).toEqual([false, true]);
      sockets[1].emit('data', Buffer.from(record));
    }
    expect(heard).toHaveBeenCalledOnce();
  });
});

it('hears others between two messages that take long, though a thousand came in one piece', async () => {
  let now = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => void vi.restoreAllMocks());
  const heard: number[] = [];
  const { asking, sockets } = linked((_link, _channel, [number]) => {
    heard.push(number!);
    now += 20;
  });
  const sent = Array.from({ length: 40 }, (_, i) => i);
  sockets[0].gathered = [];
  for (const number of sent) asking.send('bulk', Uint8Array.of(number));
  sockets[1].emit('data', Buffer.concat(sockets[0].gathered));
  expect(heard).toEqual([0]);
  await new Promise((resolve) => setImmediate(resolve));
  expect(heard.length).toBeLessThan(3);
  await vi.waitFor(() => expect(heard).toEqual(sent));
});

it('has no more time for a peer because it links anew', () => {
  let now = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => void vi.restoreAllMocks());
  const time = new TimeShare();
  const heard = [1, 2, 3].map(() => {
    let messages = 0;
    const { asking } = linked(() => {
      messages += 1;
      now += 200;
    }, time);
    for (let i = 0; i < 4; i++) asking.send('bulk', Uint8Array.of(i));
    return messages;
  });
  expect(heard).toEqual([4, 3, 0]);
});

it.each([['hears nothing yet of a peer that owes time, not even what came with its handshake', 6, true], ['takes no link from a peer that owes seconds', 12, false]])('%s', (_, turns, isLinked) => {
  vi.spyOn(performance, 'now').mockReturnValue(turns * 250);
  onTestFinished(() => void vi.restoreAllMocks());
  const time = new TimeShare();
  for (let turn = 0; turn < turns; turn++) time.took(turn * 250, (turn + 1) * 250);
  const message = vi.fn();
  const { asking, answering, sockets } = linked(message, time, true);
  asking.send('bulk', Uint8Array.of(1));
  sockets[1].emit('data', Buffer.concat(sockets[0].gathered!));
  expect([answering.ready, message.mock.calls]).toEqual([isLinked, []]);
});

it('keeps nothing that comes after it was closed for another run, and ends though the other end reads nothing', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
  const { answering, sockets } = linked();
  sockets[1].gathered = [];
  answering.closeForOtherRun(answering.certificate, new Error('a later run has linked'));
  const kept = vi.spyOn(RecordReader.prototype, 'push');
  sockets[1].emit('data', Buffer.alloc(1_000));
  expect([kept.mock.calls, sockets[1].destroy.mock.calls]).toEqual([[], []]);
  vi.advanceTimersByTime(1_000);
  expect(sockets[1].destroy).toHaveBeenCalled();
});

it.each([
  ['a handshake while too many begin', frameRecord(Buffer.from(generateX25519().publicKey, 'hex')), 'Busy'],
  ['what is no handshake, without waiting for the rest', Buffer.from('GET /'), 'BadRecord'],
])('closes without an answer on %s', (_, bytes, code) => {
  const socket = new MemorySocket();
  socket.gathered = [];
  const closed = vi.fn<LinkHandlers['closed']>();
  const local = { chainId, allowed: set.validators, staticKey: generateX25519().privateKey, certificate: new Uint8Array(0), timings: LINK_TIMINGS };
  const link = new Link(socket as unknown as Socket, local, undefined, { mayBegin: () => false, closed } as unknown as LinkHandlers);
  socket.emit('data', bytes);
  expect(socket.gathered).toEqual([]);
  expect(closed).toHaveBeenCalledExactlyOnceWith(link, expect.objectContaining({ code }));
});

it('parses no long certificate', () => {
  const staticKey = generateX25519().publicKey;
  const certificate = encodeLinkCertificate(certifyLink(chainId, keys[0]!, staticKey, Number.MAX_SAFE_INTEGER));
  const check = (spaces: number) => checkLinkCertificate(Buffer.concat([certificate, Buffer.alloc(spaces, ' ')]), staticKey, { chainId, allowed: set.validators });
  expect(check(400).index).toBe(0);
  expect(() => check(1_000)).toThrow('more than 1024 bytes');
});

it('hears others while a peer takes at last all that has waited for it', async () => {
  const { answering, sockets } = linked();
  let written = 0;
  // As a socket does while the kernel has room: what is written is gone in a moment.
  sockets[1].write = () => {
    written += 1;
    if (written % 100 === 0) process.nextTick(() => sockets[1].emit('drain'));
    return written % 100 !== 0;
  };
  for (let i = 0; i < 1_000; i++) answering.send('bulk', Uint8Array.of(1));
  await new Promise((resolve) => setImmediate(resolve));
  expect(written).toBeLessThan(500);
  await vi.waitFor(() => expect(written).toBe(1_000));
});
