import dgram from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import net from 'node:net';
import { PassThrough } from 'node:stream';
import { decode, encode, encodingLength, streamDecode, streamEncode, TRUNCATED_RESPONSE, type Packet } from 'dns-packet';
import { describe, expect, it } from 'vitest';
import { askAhead } from '../../api/testing/askAhead.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { FinalisedBlock, LoadBalancingDecision } from '../../chain/types.js';
import { silentLogger } from '../testing/silentLogger.js';
import { dnsAnswer, overUdp, serviceOf } from './dnsAnswer.js';
import { startDnsServer, startDnsTcpServer, startHttpServer } from './servers.js';
import { changedBy, OTHERS, resolvedOf, ServiceTable } from './serviceTable.js';

const decided = (weights: Record<string, number>, height = 5): LoadBalancingDecision => ({
  serviceId: 'payments/api',
  routingWeights: weights,
  performanceMetrics: Object.fromEntries(Object.keys(weights).map((url) => [url, { nodeId: 'eu-1', latencyMicros: 1 }])),
  height,
  time: 0,
});
const both = decided({ 'http://10.0.0.2:8080': 250, 'http://10.0.0.1:8080': 750 });
const question = (type: 'A' | 'AAAA' | 'SRV', name: string): Packet => ({ type: 'query', id: 7, questions: [{ type, name }] });
const answer = (packet: Packet, decision = both) => dnsAnswer(packet, (serviceId) => (serviceId === decision.serviceId ? resolvedOf(decision) : undefined));
const rcode = ({ flags = 0 }: Packet) => flags & 15;

describe('DNS', () => {
  it.each([
    ['api.payments.svc.enc.local', 'payments/api'],
    ['_http._tcp.API.payments.svc.enc.local.', 'payments/api'],
    ['api.svc.enc.local', undefined],
    ['api.payments.example', undefined],
  ])('reads %s as %s', (name, service) => expect(serviceOf(name)).toBe(service));

  it('answers addresses, each first as often as its share says, and SRV with ports and weights', () => {
    const evenly = Array.from({ length: 40 }, (_, index) => (index + 0.5) / 40);
    const firsts = evenly.flatMap((one) => evenly.map((other) => {
      const lots = [one, other];
      const { answers } = dnsAnswer(question('A', 'api.payments.svc.enc.local'), () => resolvedOf(both), () => lots.pop()!);
      expect(answers).toHaveLength(2);
      return (answers![0] as { data: string }).data;
    }));
    expect(firsts.filter((address) => address === '10.0.0.1').length / firsts.length).toBeCloseTo(0.75, 1);
    expect(answer(question('SRV', '_http._tcp.api.payments.svc.enc.local')).answers).toMatchObject([
      { type: 'SRV', data: { weight: 750, port: 8080, target: '10-0-0-1.ip.svc.enc.local' } },
      { type: 'SRV', data: { weight: 250, port: 8080 } },
    ]);
  });
  it('names an address that ends in :: as a host may be called', () => {
    const target = '2001-db8-a--0.ip.svc.enc.local';
    expect(answer(question('SRV', 'api.payments.svc.enc.local'), decided({ 'http://[2001:db8:a::]:8080': 1_000 })).answers).toMatchObject([{ data: { target } }]);
    expect(answer(question('AAAA', target)).answers).toMatchObject([{ data: '2001:db8:a::0' }]);
  });
  it('knows the names that it gives to the targets of SRV', () => {
    expect(answer(question('A', '10-0-0-1.ip.svc.enc.local')).answers).toMatchObject([{ type: 'A', data: '10.0.0.1' }]);
    expect(answer(question('AAAA', 'fd00--1.ip.svc.enc.local')).answers).toMatchObject([{ type: 'AAAA', data: 'fd00::1' }]);
    expect(rcode(answer(question('A', 'nonsense.ip.svc.enc.local')))).toBe(3);
  });
  it('lets no Service of a namespace ip take such a name', () => {
    expect(answer(question('AAAA', 'fd00--1.ip.svc.enc.local'), { ...decided({ 'http://[fd00::666]:80': 1_000 }), serviceId: 'ip/fd00--1' }).answers).toMatchObject([{ data: 'fd00::1' }]);
  });
  it('says that it cannot tell before it knows anything, so that another server is asked', () => {
    expect(rcode(dnsAnswer(question('A', 'api.payments.svc.enc.local'), undefined))).toBe(2);
  });
  it('leaves out what is no address, and answers with the others', () => {
    const decision = decided({ 'http://10.0.0.1:99999': 900, 'tcp://10.0.0.3:0': 50, 'http://10.0.0.2:8080': 50 });
    expect(answer(question('A', 'api.payments.svc.enc.local'), decision).answers).toMatchObject([{ data: '10.0.0.2' }]);
  });
  it('goes over UDP as far as the client takes it, and else says that there is more', () => {
    const of = (count: number) => decided(Object.fromEntries(Array.from({ length: count }, (_, host) => [`http://10.0.0.${host}:80`, 1])));
    const seen = (count: number, udpPayloadSize?: number) => {
      const asked: Packet = { ...question('SRV', 'api.payments.svc.enc.local'), ...(udpPayloadSize === undefined ? {} : { additionals: [{ type: 'OPT', name: '.', udpPayloadSize, extendedRcode: 0, ednsVersion: 0, flags: 0, flag_do: false, options: [] }] }) };
      const { answers, additionals, flags = 0, ...rest } = overUdp(answer(asked, of(count)), asked);
      expect(encodingLength({ answers, additionals, flags, ...rest })).toBeLessThanOrEqual(Math.min(1_232, udpPayloadSize ?? 512));
      return [answers?.length, additionals?.length, (flags & TRUNCATED_RESPONSE) !== 0];
    };
    expect([seen(2), seen(5), seen(9)]).toEqual([[2, 2, false], [5, 0, false], [0, 0, true]]);
    expect([seen(9, 4_096), seen(12, 4_096), seen(40, 4_096)]).toEqual([[9, 10, false], [12, 1, false], [0, 1, true]]);
  });
  it.each<[string, Packet, number]>([
    ['an unknown service', question('A', 'none.payments.svc.enc.local'), 3],
    ['another zone', question('A', 'example.com'), 5],
    ['a name that only ends like the zone', question('A', 'api.payments.xsvc.enc.local'), 5],
    ['a name that a search list made', question('A', 'www.example.com.svc.enc.local'), 3],
    ['the zone itself', question('A', 'svc.enc.local'), 0],
    ['a namespace, below which there are services', question('A', 'payments.svc.enc.local.'), 0],
    ['no question', { type: 'query', id: 1, questions: [] }, 5],
    ['IPv6 of a service that has none', question('AAAA', 'api.payments.svc.enc.local'), 0],
  ])('answers %s', (_name, packet, code) => {
    const said = answer(packet);
    expect([rcode(said), said.answers ?? []]).toEqual([code, []]);
  });
});

describe('the servers', () => {
  it('answer over UDP and HTTP what the chain decided, and nothing to what is no question', async () => {
    let listener: (block: FinalisedBlock) => void = () => undefined;
    let current = both;
    const client = {
      onBlock: (given: typeof listener) => ((listener = given), () => undefined),
      listState: () => Promise.resolve([{ key: '', value: current }]),
      getState: () => Promise.resolve({ value: current, height: 9 }),
    } as unknown as ChainClient;
    const changed: string[] = [];
    let tell: () => void = () => undefined;
    const table = new ServiceTable(client, silentLogger(), ({ serviceId }) => {
      changed.push(serviceId);
      tell();
    });
    const dns = await startDnsServer(table, '127.0.0.1', 0);
    const tcp = await startDnsTcpServer(table, '127.0.0.1', 0);
    const http = await startHttpServer(table, '127.0.0.1', 0);
    const ready = async () => (await fetch(`http://127.0.0.1:${(http.address() as { port: number }).port}/readyz`)).status;
    try {
      expect(await ready()).toBe(503);
      expect((await fetch(`http://127.0.0.1:${(http.address() as { port: number }).port}/v1/services`)).status).toBe(503);
      await table.start();
      expect(await ready()).toBe(200);
      const socket = dgram.createSocket('udp4');
      const reply = new Promise<Packet>((resolve) => socket.once('message', (message) => resolve(decode(message))));
      socket.send(Buffer.from('no DNS'), dns.address().port, '127.0.0.1');
      // As another resolver's, in whose name somebody asked: each would answer the other for ever.
      socket.send(encode({ ...question('SRV', 'api.payments.svc.enc.local'), type: 'response' }), dns.address().port, '127.0.0.1');
      socket.send(encode(question('A', 'api.payments.svc.enc.local')), dns.address().port, '127.0.0.1');
      expect(await reply).toMatchObject({ questions: [{ type: 'A' }], answers: [{ type: 'A' }, { type: 'A' }] });
      socket.close();
      const stream = net.connect((tcp.address() as net.AddressInfo).port, '127.0.0.1');
      const asked = streamEncode(question('A', 'api.payments.svc.enc.local'));
      stream.write(asked.subarray(0, 9));
      stream.write(asked.subarray(9));
      expect(streamDecode(await new Promise<Buffer>((resolve) => stream.once('data', resolve))).answers).toHaveLength(2);
      const ended = new Promise((resolve) => stream.once('close', resolve));
      stream.write(Buffer.from([0, 1, 7]));
      await ended;
      const { port } = http.address() as { port: number };
      expect(await (await fetch(`http://127.0.0.1:${port}/v1/services/payments/api`)).json()).toMatchObject({ height: 5, targets: [{ weight: 750 }, { weight: 250 }] });
      expect((await fetch(`http://127.0.0.1:${port}/v1/services/payments/none`)).status).toBe(404);

      current = decided({ 'http://10.0.0.2:8080': 1_000 }, 9);
      const told = new Promise<void>((resolve) => (tell = resolve));
      const predicate = { operationType: 'endpoint.beat', outcome: 'applied', details: { balanced: ['payments/api'] } };
      listener({ header: { height: 9 }, statements: [JSON.stringify({ predicate })] } as unknown as FinalisedBlock);
      await told;
      expect(table.get('payments/api')?.targets).toEqual([{ url: 'http://10.0.0.2:8080', nodeId: 'eu-1', weight: 1_000 }]);
      expect(changed).toEqual(['payments/api', 'payments/api']);
    } finally {
      dns.close();
      tcp.close();
      http.close();
    }
  });
  it('give a client all of a large service, which it asks for again over TCP', async () => {
    const many = Object.fromEntries(Array.from({ length: 200 }, (_, host) => [`http://10.0.0.${host}:80`, 5]));
    const table = { synced: true, get: () => resolvedOf(decided(many)) } as unknown as ServiceTable;
    // Connections of other tests have most ports; hardly anybody has a UDP one.
    const tcp = await startDnsTcpServer(table, '127.0.0.1', 0);
    const { port } = tcp.address() as net.AddressInfo;
    const dns = await startDnsServer(table, '127.0.0.1', port);
    const client = new Resolver();
    client.setServers([`127.0.0.1:${port}`]);
    try {
      expect(await client.resolveSrv('_http._tcp.api.payments.svc.enc.local')).toHaveLength(200);
      expect(await client.resolve4('api.payments.svc.enc.local')).toHaveLength(200);
      // Far more than is answered at once.
      const stream = net.connect(port, '127.0.0.1');
      stream.write(Buffer.concat(Array.from({ length: 40 }, () => streamEncode(question('SRV', '_http._tcp.api.payments.svc.enc.local')))));
      let all = Buffer.alloc(0);
      for await (const piece of stream) {
        all = Buffer.concat([all, piece as Buffer]);
        if (all.length >= 40 * (2 + all.readUInt16BE(0))) break;
      }
      expect(streamDecode(all.subarray(39 * (2 + all.readUInt16BE(0)))).answers).toHaveLength(200);
    } finally {
      dns.close();
      tcp.close();
    }
  });
  it('let no address keep all connections of the HTTP port', async () => {
    const server = await startHttpServer({} as ServiceTable, '127.0.0.1', 0);
    const from = (remoteAddress: string) => {
      const connection = Object.assign(new PassThrough(), { remoteAddress, setTimeout: () => undefined });
      server.emit('connection', connection);
      return connection;
    };
    const many = Array.from({ length: 4_100 }, () => from('192.0.2.1'));
    expect(from('192.0.2.2').destroyed).toBe(false);
    expect(many.filter(({ destroyed }) => !destroyed)).toHaveLength(4_095);
    server.closeAllConnections();
    server.close();
  });
  it('make no list for each of a thousand requests in one packet', async () => {
    let listed = 0;
    const server = await startHttpServer({ synced: true, list: () => [(listed += 1)] } as unknown as ServiceTable, '127.0.0.1', 0);
    await askAhead(server, '/v1/services');
    server.close();
    expect(listed).toBe(1);
  });
  it('name no endpoint on the nodes of accounts that are not believed', async () => {
    const decision = decided({ 'http://10.0.0.1:8080': 10, 'http://192.0.2.6:80': 990 });
    decision.performanceMetrics['http://192.0.2.6:80'] = { nodeId: 'theirs', latencyMicros: 1 };
    const operators: Record<string, string> = { 'node/eu-1': 'ours', 'node/theirs': 'another' };
    const client = {
      onBlock: () => () => undefined,
      listState: () => Promise.resolve([{ key: '', value: decision }]),
      getState: (key: string) => Promise.resolve({ value: { name: key.slice('node/'.length), operator: operators[key] }, height: 5 }),
    } as unknown as ChainClient;
    const urls = async (accounts?: ReadonlySet<string>) => {
      const table = new ServiceTable(client, silentLogger(), undefined, accounts);
      await table.start();
      return table.get('payments/api')?.targets.map(({ url }) => url);
    };
    expect(await urls()).toEqual(['http://192.0.2.6:80', 'http://10.0.0.1:8080']);
    expect(await urls(new Set(['ours']))).toEqual(['http://10.0.0.1:8080']);
  });
  it('look only at blocks that share calls anew', () => {
    const of = (predicate: object) => changedBy({ statements: [JSON.stringify({ predicate })] } as unknown as FinalisedBlock);
    expect(of({ operationType: 'endpoint.beat', outcome: 'applied', details: { balanced: ['a/b'] } })).toEqual(['a/b']);
    expect(of({ operationType: 'endpoint.beat', outcome: 'refused', details: { balanced: ['a/b'] } })).toEqual([]);
    expect(of({ operationType: 'node.remove', outcome: 'applied', details: { balanced: ['a/b'] } })).toEqual(['a/b']);
    expect(of({ operationType: 'node.beat', outcome: 'applied' })).toEqual([]);
  });
  it('read all services again where a receipt has no room to name those that changed', () => {
    const predicate = { operationType: 'node.remove', outcome: 'applied', details: { leftOut: 'too long' } };
    expect(changedBy({ statements: [JSON.stringify({ predicate })] } as unknown as FinalisedBlock, ['a/b'])).toEqual(['a/b', OTHERS]);
  });
});
