// The mesh over real sockets: everybody finds everybody, strangers and garbage are refused, a lost validator is found again.
import dns from 'node:dns';
import { connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nameServer } from '../../../api/testing/nameServer.js';
import { createNoise } from '../../../crypto/noiseXX.js';
import { generateX25519 } from '../../../crypto/x25519.js';
import { fromUtf8, utf8 } from '../../../crypto/encoding.js';
import { freePorts } from '../testing/freePorts.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { testSet, type TestSet } from '../testing/testSet.js';
import type { ValidatorKeys } from '../../client/keyFile.js';
import { certifyLink, encodeLinkCertificate, linkPrologue } from './linkCertificate.js';
import type { LinkTimings } from './link.js';
import type { ValidatorSet } from '../../../receipts/types.js';
import { FAREWELL_BLOCKS, Roster } from '../roster.js';
import { PeerMesh, type MeshOptions, type PeerAddress } from './peerMesh.js';
import { frameRecord, RecordReader } from './recordReader.js';
import { startOfRun } from './startOfRun.js';

interface Running {
  mesh: PeerMesh;
  linked: number[];
  heard: string[];
  refusals: string[];
  elsewhere: number[];
  unreached: string[];
  options: MeshOptions;
}

async function start(options: MeshOptions): Promise<Running> {
  const linked: number[] = [];
  const heard: string[] = [];
  const refusals: string[] = [];
  const elsewhere: number[] = [];
  const unreached: string[] = [];
  const mesh = new PeerMesh(options, {
    connected: (index) => linked.push(index),
    disconnected: () => undefined,
    message: (index, channel, message) => heard.push(`${index} ${channel} ${message.length > 50 ? message.length : fromUtf8(message)}`),
    keyUsedElsewhere: (index) => elsewhere.push(index),
    refused: (_, reason) => refusals.push((reason as { code?: string }).code ?? reason.message),
    unreached: (index, _, reason) => unreached.push(`${index} ${(reason as { code?: string }).code}`),
  });
  await mesh.start();
  onTestFinished(() => mesh.stop().catch(() => undefined));
  return { mesh, linked, heard, refusals, elsewhere, unreached, options };
}

function rosterOf({ keys, set }: TestSet, self: number, addresses: PeerAddress[]): Roster {
  const roster = new Roster(keys[self]!.ed25519.publicKey, addresses);
  roster.update([recordOf(set, 0)], 1);
  return roster;
}
const recordOf = (set: ValidatorSet, since: number, endpoints: Record<string, string> = {}) => ({ since, hash: '', set, endpoints, changedBy: null });
function optionsOf(test: TestSet, self: number, addresses: PeerAddress[], timings: Partial<LinkTimings> = {}): MeshOptions {
  return { chainId: test.chainId, keys: test.keys[self]!, listen: addresses[self]!, members: rosterOf(test, self, addresses).members, timings };
}

async function network(size: number, timings: Partial<LinkTimings> = {}): Promise<{ test: TestSet; nodes: Running[] }> {
  const test = testSet(size);
  const addresses = (await freePorts(size)).map((port) => ({ host: '127.0.0.1', port }));
  const nodes: Running[] = [];
  for (let index = 0; index < size; index++) {
    nodes.push(await start(optionsOf(test, index, addresses, timings)));
  }
  await vi.waitFor(() => expect(nodes.every(({ mesh }) => mesh.states().every(({ connected }) => connected))).toBe(true), 5_000);
  return { test, nodes };
}

const portOf = (node: Running) => node.options.listen.port;
const closed = (socket: Socket) => new Promise<void>((resolve) => socket.once('close', () => resolve()).on('error', () => undefined).resume());

/** Shakes hands as an initiator that may hold any key, and is silent from then on; resolves when the other end closes. */
async function intrude(port: number, chainId: string, keys: ValidatorKeys, certifiedFor?: string): Promise<void> {
  const staticKey = generateX25519();
  const noise = createNoise({ initiator: true, staticKey: staticKey.privateKey, prologue: linkPrologue(chainId) });
  const certificate = encodeLinkCertificate(certifyLink(chainId, keys, certifiedFor ?? staticKey.publicKey, Date.now()));
  const socket = connect(port, '127.0.0.1');
  const reader = new RecordReader();
  socket.write(frameRecord(noise.writeMessage(new Uint8Array(0))));
  socket.on('data', (chunk: Buffer) => {
    try {
      for (const record of reader.push(chunk)) {
        if (noise.done) return;
        noise.readMessage(record);
        socket.write(frameRecord(noise.writeMessage(certificate)));
      }
    } catch {
      socket.destroy();
    }
  });
  await closed(socket);
}

const twoAddresses = async (): Promise<[PeerAddress[], number]> => {
  const addresses = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }));
  return [addresses, addresses[1]!.port];
};

describe('PeerMesh', () => {
  it('connects everybody, sends to one and to all, whatever the size', async () => {
    const { nodes } = await network(4);
    nodes[0]!.mesh.broadcast('votes', utf8('hello'));
    nodes[3]!.mesh.send(1, 'blocks', new Uint8Array(3_000_000));
    await vi.waitFor(() => {
      expect(nodes[1]!.heard.toSorted()).toEqual(['0 votes hello', '3 blocks 3000000']);
      expect(nodes[2]!.heard).toEqual(['0 votes hello']);
    }, 5_000);
  });

  it('tells who is gone, and finds it again when it is back', async () => {
    const { nodes } = await network(3);
    const [, gone] = nodes;
    await gone!.mesh.stop();
    await vi.waitFor(() => expect(nodes[0]!.mesh.states().find(({ index }) => index === 1)).toMatchObject({ connected: false }), 5_000);
    expect(nodes[0]!.mesh.send(1, 'votes', utf8('x'))).toBe(false);
    const back = await start(gone!.options);
    await vi.waitFor(() => expect(back.mesh.states().every(({ connected }) => connected)).toBe(true), 5_000);
    nodes[2]!.mesh.send(1, 'votes', utf8('welcome'));
    await vi.waitFor(() => expect(back.heard).toEqual(['2 votes welcome']), 5_000);
  });

  it('refuses whoever is no validator, has another chain, or shows another one\'s certificate', async () => {
    const test = testSet(2);
    const [addresses, port] = await twoAddresses();
    const node = await start(optionsOf(test, 1, addresses));
    await intrude(port, test.chainId, testSet(3).keys[2]!);
    await intrude(port, test.chainId, test.keys[1]!);
    await intrude(port, 'other-chain', test.keys[0]!);
    await intrude(port, test.chainId, test.keys[0]!, generateX25519().publicKey);
    const forged = { ...test.keys[0]!, bls: test.keys[1]!.bls };
    await intrude(port, test.chainId, forged);
    await vi.waitFor(() => expect(node.refusals).toEqual(['NotAllowed', 'NotAllowed', 'Closed', 'BadCertificate', 'BadCertificate']));
    expect(node.mesh.states()).toMatchObject([{ index: 0, connected: false }]);
  });

  it('says after a while whom it dials in vain, and why', async () => {
    const test = testSet(3);
    const addresses = (await freePorts(3)).map((port) => ({ host: '127.0.0.1', port }));
    const [first, second] = addresses as [PeerAddress, PeerAddress];
    // Nobody listens for the third, and the second answers at its place.
    const node = await start(optionsOf(test, 0, [first, addresses[2]!, second], { deadAfter: 300 }));
    await start(optionsOf(test, 1, addresses));
    expect(node.unreached).toEqual([]);
    await vi.waitFor(() => expect(new Set(node.unreached)).toEqual(new Set(['1 ECONNREFUSED', '2 WrongPeer'])), 10_000);
  });

  it('links although names are looked up more slowly than a handshake may take, as when the first name server is down', async () => {
    const { lookup } = dns;
    const slow = (host: string, options: object, done: () => void) => void setTimeout(() => lookup('127.0.0.1', options, done), host === 'slow.example' ? 1_200 : 0);
    const spy = vi.spyOn(dns, 'lookup').mockImplementation(slow as typeof lookup);
    onTestFinished(() => spy.mockRestore());
    const test = testSet(2);
    const addresses = (await freePorts(2)).map((port) => ({ host: 'slow.example', port }));
    const nodes = await Promise.all(addresses.map(({ port }, index) => start({ ...optionsOf(test, index, addresses, { handshake: 1_000 }), listen: { host: '127.0.0.1', port } })));
    await vi.waitFor(() => expect(nodes.map(({ linked }) => linked[0])).toEqual([1, 0]), 10_000);
  });

  it('links again while no name server answers', async () => {
    const names = nameServer('127.0.0.1');
    const test = testSet(2);
    const addresses = (await freePorts(2)).map((port) => ({ host: 'known.example', port }));
    const nodes = await Promise.all(addresses.map(({ port }, index) => start({ ...optionsOf(test, index, addresses), listen: { host: '127.0.0.1', port } })));
    await vi.waitFor(() => expect(nodes[0]!.linked).toEqual([1]), 10_000);
    names.answer = undefined;
    await nodes[1]!.mesh.stop();
    const back = await start(nodes[1]!.options);
    await vi.waitFor(() => expect(back.linked).toEqual([0]), 10_000);
  });

  it('takes in who joins the set, at the address that the change names, and parts from who has long left', async () => {
    const all = testSet(4);
    const three = { ...all, set: { ...all.set, validators: all.set.validators.slice(0, 3) } };
    const addresses = (await freePorts(4)).map((port) => ({ host: '127.0.0.1', port }));
    const nodes = await Promise.all([0, 1, 2].map((i) => start(optionsOf(three, i, addresses.slice(0, 3)))));
    // The newcomer knows the genesis alone, and nobody knows it yet.
    const rosters = [0, 1, 2, 3].map((i) => rosterOf({ ...three, keys: all.keys }, i, addresses.slice(0, 3)));
    const newcomer = await start({ chainId: all.chainId, keys: all.keys[3]!, listen: addresses[3]!, members: rosters[3]!.members });
    await vi.waitFor(() => expect(nodes.every(({ refusals }) => refusals.includes('NotAllowed'))).toBe(true), 5_000);
    // An initiator has done its part of the handshake before the other end refuses it.
    await vi.waitFor(() => expect(newcomer.mesh.states().some(({ connected }) => connected)).toBe(false), 5_000);

    const endpoint = { [all.keys[3]!.ed25519.publicKey]: `127.0.0.1:${addresses[3]!.port}` };
    const follow = (sets: ReturnType<typeof recordOf>[], height: number) =>
      [...nodes, newcomer].forEach(({ mesh }, i) => {
        rosters[i]!.update(sets, height);
        mesh.update(rosters[i]!.members);
      });
    const grown = [recordOf(three.set, 0), recordOf(all.set, 7, endpoint)];
    follow(grown, 6);
    await vi.waitFor(() => expect([...nodes, newcomer].every(({ mesh }) => mesh.states().length === 3 && mesh.states().every(({ connected }) => connected))).toBe(true), 5_000);
    newcomer.mesh.send(0, 'votes', utf8('here'));
    await vi.waitFor(() => expect(nodes[0]!.heard).toEqual(['3 votes here']), 5_000);

    const shrunk = [...grown, recordOf({ ...all.set, validators: all.set.validators.slice(1) }, 20, endpoint)];
    follow(shrunk, 20);
    expect(nodes[1]!.mesh.states().find(({ index }) => index === 0)).toMatchObject({ connected: true });
    follow(shrunk, 20 + FAREWELL_BLOCKS);
    await vi.waitFor(() => expect(nodes[0]!.mesh.states().every(({ connected }) => !connected)).toBe(true), 5_000);
    await vi.waitFor(() => expect(newcomer.mesh.states().map(({ index, connected }) => [index, connected])).toEqual([[1, true], [2, true]]), 5_000);
  });

  it('is found by who was removed while it was away, and waits to be dialled as before', async () => {
    const all = testSet(3);
    const addresses = (await freePorts(3)).map((port) => ({ host: '127.0.0.1', port }));
    const timings = { pingEvery: 50, deadAfter: 300 };
    const sets = [recordOf(all.set, 0), recordOf({ ...all.set, validators: all.set.validators.slice(0, 2) }, 7)];
    const others = await Promise.all([0, 1].map((i) => {
      const roster = new Roster(all.keys[i]!.ed25519.publicKey, addresses);
      roster.update(sets, 20);
      return start({ ...optionsOf(all, i, addresses, timings), members: roster.members });
    }));
    const removed = await start(optionsOf(all, 2, addresses, timings));
    await vi.waitFor(() => expect([removed, ...others].every(({ mesh }) => mesh.states().length === 2 && mesh.states().every(({ connected }) => connected))).toBe(true), 10_000);
  });

  it('soon dials again who was away for long and whose first link did not last', async () => {
    const test = testSet(2);
    const addresses = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }));
    await start(optionsOf(test, 0, addresses));
    await new Promise((resolve) => setTimeout(resolve, 4_000));
    for (let run = 0; run < 2; run++) {
      const back = await start(optionsOf(test, 1, addresses));
      await vi.waitFor(() => expect(back.mesh.states()).toMatchObject([{ connected: true }]), 5_000);
      await back.mesh.stop();
    }
  });

  it('dials those who refuse it less and less often, and takes none of that for a link', async () => {
    const [all, addresses] = [testSet(2), (await freePorts(3)).map((port) => ({ host: '127.0.0.1', port }))];
    const one = { ...all, set: { ...all.set, validators: all.set.validators.slice(0, 1) } };
    const member = await start(optionsOf(one, 0, addresses));
    const refused = await start({ chainId: all.chainId, keys: all.keys[1]!, listen: addresses[1]!, members: rosterOf(one, 1, addresses).members });
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    // Without waiting longer each time it would be some thirty times.
    expect(member.refusals.length).toBeGreaterThan(1);
    expect(member.refusals.length).toBeLessThan(12);
    expect(refused.linked).toEqual([]);
  });

  it('closes on garbage at once and stays alive', async () => {
    const { nodes } = await network(2);
    for (const garbage of ['GET / HTTP/1.1\r\n\r\n', '\0', '\0\x20' + 'x'.repeat(32) + '\xff\xff'.repeat(40_000)]) {
      const socket = connect(portOf(nodes[1]!), '127.0.0.1');
      socket.end(Buffer.from(garbage, 'latin1'));
      await closed(socket);
    }
    nodes[0]!.mesh.broadcast('votes', utf8('still here'));
    await vi.waitFor(() => expect(nodes[1]!.heard).toEqual(['0 votes still here']));
    expect(nodes[1]!.refusals).toHaveLength(3);
  });

  it('links with a validator while others hold connections open and say nothing', async () => {
    const test = testSet(2);
    const addresses = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }));
    const timings = { handshake: 60_000 };
    const node = await start(optionsOf(test, 1, addresses, timings));
    const silent = Array.from({ length: 100 }, () => connect(portOf(node), '127.0.0.1').on('error', () => undefined));
    onTestFinished(() => silent.forEach((socket) => socket.destroy()));
    await vi.waitFor(() => expect(node.refusals.length).toBeGreaterThan(60), 5_000);
    await start(optionsOf(test, 0, addresses, timings));
    await vi.waitFor(() => expect(node.mesh.states()).toMatchObject([{ connected: true }]), 5_000);
  });

  it('ends those that say nothing before one whose handshake has begun, however long that takes', async () => {
    const test = testSet(2);
    const addresses = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }));
    const node = await start(optionsOf(test, 1, addresses, { handshake: 60_000 }));
    const far = connect(portOf(node), '127.0.0.1');
    far.write(frameRecord(createNoise({ initiator: true, staticKey: generateX25519().privateKey, prologue: linkPrologue(test.chainId) }).writeMessage(new Uint8Array(0))));
    await new Promise((resolve) => far.once('data', resolve));
    const silent = Array.from({ length: 100 }, () => connect(portOf(node), '127.0.0.1').on('error', () => undefined));
    onTestFinished(() => [far, ...silent].forEach((socket) => socket.destroy()));
    await vi.waitFor(() => expect(silent.filter(({ closed: isClosed }) => isClosed)).toHaveLength(69), 5_000);
    expect(far.closed).toBe(false);
  });

  it('changes keys again and again without losing a message', async () => {
    const { nodes } = await network(2, { pingEvery: 5, pongWithin: 60_000, rekeyEvery: 8 });
    const expected: string[] = [];
    for (let i = 0; i < 60; i++) {
      nodes[0]!.mesh.send(1, i % 2 === 0 ? 'votes' : 'bulk', utf8(`m${i}`));
      nodes[1]!.mesh.send(0, 'votes', utf8(`n${i}`));
      expected.push(`0 ${i % 2 === 0 ? 'votes' : 'bulk'} m${i}`);
      await new Promise((resolve) => setTimeout(resolve, 3));
    }
    await vi.waitFor(() => expect([nodes[1]!.heard, nodes[0]!.heard.length]).toEqual([expected, 60]));
  });

  it('gives up a peer that answers no pings, and one that never finishes its handshake', async () => {
    const test = testSet(2);
    const addresses = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }));
    const timings = { pingEvery: 20, deadAfter: 100, handshake: 100 };
    const node = await start(optionsOf(test, 1, addresses, timings));
    await closed(connect(portOf(node), '127.0.0.1'));
    expect(node.refusals).toEqual(['HandshakeTimeout']);
    const silence = intrude(portOf(node), test.chainId, test.keys[0]!);
    await vi.waitFor(() => expect(node.mesh.states()[0]).toMatchObject({ connected: true }));
    await silence;
    expect(node.mesh.states()[0]).toMatchObject({ connected: false, lastHeardAt: expect.any(Number) });
  });

  it('replaces a link that carries nothing any more, long before it is given up', async () => {
    const test = testSet(2);
    const [first, second, between] = (await freePorts(3)).map((port) => ({ host: '127.0.0.1', port })) as [PeerAddress, PeerAddress, PeerAddress];
    const sockets: Socket[] = [];
    const way = createServer((from) => {
      const to = connect(second);
      sockets.push(...[from, to].map((socket) => socket.on('error', () => undefined)));
      from.pipe(to).pipe(from);
    }).listen(between);
    onTestFinished(() => {
      way.close();
      for (const socket of sockets) socket.destroy();
    });
    const timings = { pingEvery: 50, pongWithin: 500, deadAfter: 600_000 };
    const answering = await start(optionsOf(test, 1, [first, second], timings));
    const dialling = await start(optionsOf(test, 0, [first, between], timings));
    await vi.waitFor(() => expect(dialling.linked).toEqual([1]), 5_000);
    for (const socket of sockets) socket.unpipe();
    await vi.waitFor(() => expect([dialling.linked, answering.linked]).toEqual([[1, 1], [0, 0]]), 10_000);
    dialling.mesh.send(1, 'votes', utf8('there'));
    answering.mesh.send(0, 'votes', utf8('back'));
    await vi.waitFor(() => expect([answering.heard, dialling.heard]).toEqual([['0 votes there'], ['1 votes back']]), 5_000);
  });

  it('keeps its links when the clock is set', async () => {
    const { nodes } = await network(2, { pingEvery: 20, deadAfter: 5_000 });
    const [before] = nodes[0]!.mesh.states();
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 });
    onTestFinished(() => void vi.useRealTimers());
    await vi.waitFor(() => expect(nodes[0]!.mesh.states()[0]!.lastHeardAt).toBeGreaterThan(before!.lastHeardAt! + 3_000_000), 5_000);
    expect(nodes[0]!.mesh.states()).toMatchObject([{ connected: true, since: before!.since }]);
  });

  it('tells the earlier of two runs with one key that there is a later one, and never the later one', async () => {
    const test = testSet(4);
    const addresses = (await freePorts(4)).map((port) => ({ host: '127.0.0.1', port }));
    const witness = await start(optionsOf(test, 0, addresses));
    const earlier = await start(optionsOf(test, 1, addresses));
    await vi.waitFor(() => expect(witness.mesh.states()[0]).toMatchObject({ connected: true }), 5_000);
    await vi.waitFor(() => expect(Date.now()).toBeGreaterThan(earlier.mesh.startedAt));
    // The same key with a data directory of its own, at another address, which dials.
    const members = test.set.validators.map((validator, i) => (i === 0 ? { validator, address: addresses[0]!, dial: true } : undefined));
    const later = await start({ ...optionsOf(test, 1, addresses), listen: { host: '127.0.0.1', port: (await freePorts(1))[0]! }, members });
    await vi.waitFor(() => expect(earlier.elsewhere).toEqual([0]), 5_000);
    expect(later.elsewhere).toEqual([]);
    expect(later.mesh.states()[0]).toMatchObject({ connected: true });
  });

  it('is the later run after its clock was set back, whatever a peer has kept of the earlier one', async () => {
    const test = testSet(2);
    const addresses = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }));
    const file = path.join(temporaryDirectory(), 'started');
    const witness = await start(optionsOf(test, 0, addresses));
    const rightTime = Date.now();
    vi.useFakeTimers({ toFake: ['Date'], now: rightTime + 3_600_000 });
    onTestFinished(() => void vi.useRealTimers());
    // Its machine lost power: the witness has not noticed yet.
    const earlier = await start({ ...optionsOf(test, 1, addresses), startedAt: await startOfRun(file) });
    await vi.waitFor(() => expect(witness.mesh.states()).toMatchObject([{ connected: true }]), 5_000);
    vi.setSystemTime(rightTime);
    const members = [{ validator: test.set.validators[0]!, address: addresses[0]!, dial: true }];
    const later = await start({ ...optionsOf(test, 1, addresses), listen: { host: '127.0.0.1', port: (await freePorts(1))[0]! }, members, startedAt: await startOfRun(file) });
    await vi.waitFor(() => expect([...earlier.elsewhere, ...later.elsewhere]).toEqual([0]), 5_000);
    expect(later.elsewhere).toEqual([]);
  });

  it('says which port is taken', async () => {
    const { nodes } = await network(1);
    await expect(start(nodes[0]!.options)).rejects.toMatchObject({ code: 'PortInUse', message: expect.stringContaining(`peer port ${portOf(nodes[0]!)}: the port on 127.0.0.1 is in use`) });
  });
});
