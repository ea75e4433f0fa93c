import * as fc from 'fast-check';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { scopesOf } from '../../../receipts/history.js';
import { predicateIn } from '../../../receipts/predicateIn.js';
import { signServiceEndpoint } from '../../client/serviceEndpoint.js';
import { ENDPOINT_SILENT_MS, type EndpointRecord, type LoadBalancingDecision, type ServiceEndpoint } from '../../endpointTypes.js';
import { governanceKeys } from '../../governanceTypes.js';
import { stateKeys } from '../../types.js';
import { Overlay } from '../state.js';
import { governedGenesis } from '../testing/governedChain.js';
import { ReadyChain } from '../testing/readyChain.js';
import { nodeSecret } from '../testing/samplePayloads.js';
import { testGenesis } from '../testing/testGenesis.js';
import { differs, routingWeights } from './balance.js';

const SERVICE = 'payments/api';
const url = (host: number) => `http://10.0.0.${host}:8080`;
let chain: ReadyChain;
beforeEach(() => {
  chain = new ReadyChain();
});

function endpoint(host: number, changes: Partial<ServiceEndpoint> = {}, signer = 'eu-1'): ServiceEndpoint {
  const fields = { serviceId: SERVICE, nodeId: 'eu-1', endpointUrl: url(host), capabilities: ['v1'], ...changes };
  return signServiceEndpoint(chain.genesis.chainId, fields, nodeSecret(signer));
}
const put = (...hosts: number[]) => hosts.map((host) => chain.run('node-operator', 'endpoint.put', endpoint(host)));
const beat = (measured: [host: number, latencyMicros: number | null][], timestamp?: number) =>
  chain.run(
    'node-operator',
    'endpoint.beat',
    { endpoints: measured.map(([host, latency]) => ({ serviceId: SERVICE, endpointUrl: url(host), healthy: latency !== null, latencyMicros: latency ?? 0 })) },
    timestamp,
  );
const decision = () => chain.record<LoadBalancingDecision>(stateKeys.balancing(SERVICE));

describe('endpoint.put', () => {
  it('takes what the node of the endpoint signed; it gets no calls before it is measured', () => {
    expect(put(1)[0]).toMatchObject({ outcome: 'applied', code: 'Registered', object: { kind: 'Service', namespace: 'payments', name: 'api' } });
    expect(chain.record<EndpointRecord>(stateKeys.endpoint(SERVICE, url(1)))).toMatchObject({ nodeId: 'eu-1', healthStatus: 'Unknown' });
    expect(decision()).toBeUndefined();
    expect(put(1)[0]).toMatchObject({ code: 'Unchanged' });
  });
  it.each<[string, () => ServiceEndpoint, string]>([
    ["another node's signature", () => endpoint(1, {}, 'us-1'), 'BadEndpoint'],
    ['another address than was signed', () => ({ ...endpoint(1), endpointUrl: url(2) }), 'BadEndpoint'],
    ['a node that is not committed', () => endpoint(1, { nodeId: 'nowhere' }), 'UnknownNode'],
  ])('refuses %s', (_name, given, code) => expect(chain.run('node-operator', 'endpoint.put', given())).toMatchObject({ outcome: 'refused', code }));
});

describe('an endpoint that nobody speaks for any more', () => {
  const onUs = (host: number) => chain.run('node-operator', 'endpoint.put', endpoint(host, { nodeId: 'us-1' }, 'us-1'));
  const pass = (ms: number) => void chain.run('operator', 'node.remove', { name: 'eu-1' }, chain.header.timestamp + ms);
  beforeEach(() => {
    chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  });
  it('is whose who serves at its address now', () => {
    put(1);
    pass(1_000);
    expect(onUs(1)).toMatchObject({ outcome: 'refused', code: 'UnknownNode' });
    pass(60_000);
    expect(onUs(1)).toMatchObject({ code: 'Updated' });
  });
  it('is none whose heartbeat waited while the chain stood still', () => {
    chain = new ReadyChain({}, governedGenesis({ protocol: 2 }));
    put(1);
    pass(1_000);
    chain.halt(61_000);
    expect(onUs(1)).toMatchObject({ outcome: 'refused', code: 'UnknownNode' });
  });
  it('leaves its room to others', () => {
    chain.commit(Array.from({ length: 256 }, (_, host) => chain.sign('node-operator', 'endpoint.put', endpoint(host))));
    expect(onUs(300)).toMatchObject({ outcome: 'refused', code: 'LimitReached' });
    pass(61_000);
    expect(onUs(300)).toMatchObject({ code: 'Registered' });
  });
});

it('endpoints are in no listing that is kept, for a node can have any number of them', () => {
  const kept = vi.spyOn(Overlay.prototype, 'records');
  put(1, 2);
  beat([[1, 1_000], [2, 1_000]]);
  const prefixes = kept.mock.calls.map(([prefix]) => prefix);
  kept.mockRestore();
  expect(decision()?.routingWeights).toEqual({ [url(1)]: 500, [url(2)]: 500 });
  expect(prefixes).not.toContain(stateKeys.endpoints(SERVICE));
});

it('a node that was removed by a vote or the court speaks for no endpoint any more', () => {
  chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  put(1);
  beat([[1, 1_000]]);
  expect(decision()?.routingWeights).toEqual({ [url(1)]: 1_000 });
  chain.state.apply([[governanceKeys.removal('node/eu-1'), JSON.stringify({ by: 'a vote', height: 1, subject: 'node/eu-1' })]]);
  expect(put(2)[0]).toMatchObject({ outcome: 'refused', code: 'Removed' });
  expect(beat([[1, 1_000]])).toMatchObject({ code: 'Heard' });
  expect(decision()?.routingWeights).toEqual({});
});

describe('endpoint.beat', () => {
  it('shares the calls by measured latency, and keeps to a decision while little changes', () => {
    put(1, 2);
    expect(beat([[1, 1_000], [2, 3_000]])).toMatchObject({ code: 'Heard', details: { balanced: [SERVICE] } });
    expect(decision()?.routingWeights).toEqual({ [url(1)]: 750, [url(2)]: 250 });
    expect(decision()?.performanceMetrics[url(2)]).toEqual({ nodeId: 'eu-1', latencyMicros: 3_000 });
    expect(beat([[1, 1_010], [2, 3_000]])).toMatchObject({ details: { balanced: [] } });
  });
  it('takes calls away from an endpoint that is found unhealthy, and from all when none is left', () => {
    put(1, 2);
    beat([[1, 1_000], [2, 1_000]]);
    beat([[1, null], [2, 1_000]]);
    expect(decision()?.routingWeights).toEqual({ [url(2)]: 1_000 });
    beat([[1, null], [2, null]]);
    expect(decision()?.routingWeights).toEqual({});
  });
  it('takes calls away from an endpoint whose agent fell silent, at the next beat of another', () => {
    put(1, 2);
    beat([[1, 1_000], [2, 1_000]]);
    beat([[2, 1_000]], chain.header.timestamp + ENDPOINT_SILENT_MS);
    expect(Object.keys(decision()!.routingWeights)).toEqual([url(1), url(2)]);
    beat([[2, 1_000]]);
    expect(decision()?.routingWeights).toEqual({ [url(2)]: 1_000 });
  });
  it('refuses what is not on the ledger, and shares anew when an endpoint is removed', () => {
    expect(beat([[9, 1]])).toMatchObject({ outcome: 'refused', code: 'UnknownEndpoint' });
    put(1, 2);
    beat([[1, 1_000], [2, 1_000]]);
    expect(chain.run('node-operator', 'endpoint.remove', { serviceId: SERVICE, endpointUrl: url(1) })).toMatchObject({ code: 'Removed', details: { balanced: [SERVICE] } });
    expect(decision()?.routingWeights).toEqual({ [url(2)]: 1_000 });
  });
});

describe('routingWeights', () => {
  const some = fc.uniqueArray(fc.record({ host: fc.integer({ min: 1, max: 254 }), latencyMicros: fc.integer({ min: 0, max: 60_000_000 }), healthy: fc.boolean() }), { maxLength: 12, selector: ({ host }) => host });
  const records = some.map((all) => all.map(({ host, latencyMicros, healthy }): EndpointRecord => ({ serviceId: SERVICE, nodeId: 'n', endpointUrl: url(host), capabilities: [], blsSignature: '', healthStatus: healthy ? 'Healthy' : 'Unhealthy', latencyMicros, lastHeartbeat: 0 })));
  it('are whole, sum to a thousand over the usable, favour the faster, whatever the order', async () => {
    await fc.assert(
      fc.property(records, (endpoints) => {
        const weights = routingWeights(endpoints, 0);
        const usable = endpoints.filter(({ healthStatus }) => healthStatus === 'Healthy');
        expect(Object.keys(weights).sort()).toEqual(usable.map(({ endpointUrl }) => endpointUrl).sort());
        if (usable.length > 0) expect(Object.values(weights).reduce((a, b) => a + b, 0)).toBe(1_000);
        expect(Object.values(weights).every((weight) => Number.isInteger(weight) && weight >= 1)).toBe(true);
        for (const a of usable) for (const b of usable) if (a.latencyMicros <= b.latencyMicros) expect(weights[a.endpointUrl]).toBeGreaterThanOrEqual(weights[b.endpointUrl]! - 1);
        expect(routingWeights(endpoints.toReversed(), 0)).toEqual(weights);
        expect(differs(weights, weights)).toBe(false);
      }),
    );
  });
});

describe.each([[1, 'eu-1', [url(1)]], [2, 'us-1', []]])('by version %i', (protocol, node, left) => {
  beforeEach(() => {
    chain = new ReadyChain({}, testGenesis({ protocol }));
    put(1);
    beat([[1, 1_000]]);
  });

  it(`an address that goes from eu-1 to us-1 is on ${node} in the decision`, () => {
    chain.run('node-operator', 'endpoint.put', endpoint(1, { nodeId: 'us-1' }, 'us-1'));
    beat([[1, 1_000]]);
    expect(decision()!.performanceMetrics[url(1)]!.nodeId).toBe(node);
  });

  it(`${left.length} endpoints of a node that has left get calls`, () => {
    const { details } = chain.run('node-operator', 'node.remove', { name: 'eu-1' });
    expect([Object.keys(decision()!.routingWeights), details]).toEqual([left, left.length === 0 ? { balanced: [SERVICE] } : undefined]);
    expect(scopesOf(predicateIn(chain.blocks.at(-1)!.statements.at(-1)!)).includes('object/Service/payments/api')).toBe(left.length === 0);
  });
});

describe('the last endpoint of a service', () => {
  const remove = (host: number) => chain.run('node-operator', 'endpoint.remove', { serviceId: SERVICE, endpointUrl: url(host) });
  it.each([1_000, null])('leaves nothing of it, and says so, if it was last measured as %s', (latency) => {
    chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
    put(1, 2);
    beat([[1, 1_000], [2, 1_000]]);
    beat([[1, latency], [2, latency]]);
    remove(1);
    expect(decision()).toBeDefined();
    expect(remove(2)).toMatchObject({ code: 'Removed', details: { balanced: [SERVICE] } });
    expect(['balancing/', 'served/', stateKeys.endpoints(SERVICE)].flatMap((prefix) => [...chain.state.list(prefix)])).toEqual([]);
  });
  it('leaves an empty decision under version 1', () => {
    put(1);
    beat([[1, 1_000]]);
    remove(1);
    expect(decision()?.routingWeights).toEqual({});
  });
});

it('a node does not leave while too many services would have to be balanced for that', () => {
  chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  const sample = endpoint(1);
  const endpoints = Array.from({ length: 257 }, (_, at) => ({ serviceId: `payments/s${at}`, endpointUrl: url(1), healthy: true, latencyMicros: 1 }));
  chain.state.apply(endpoints.map(({ serviceId }) => [stateKeys.endpoint(serviceId, url(1)), JSON.stringify({ ...sample, serviceId, healthStatus: 'Unknown', latencyMicros: 0, lastHeartbeat: 0 })]));
  chain.commit([endpoints.slice(0, 200), endpoints.slice(200)].map((part) => chain.sign('node-operator', 'endpoint.beat', { endpoints: part })));
  const leave = () => chain.run('node-operator', 'node.remove', { name: 'eu-1' }).code;
  expect(leave()).toBe('InUse');
  chain.run('node-operator', 'endpoint.remove', { serviceId: 'payments/s0', endpointUrl: url(1) });
  expect([leave(), [...chain.state.list('served/')]]).toEqual(['Removed', []]);
});

it('nor while too many endpoints would have to be read', () => {
  chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  const sample = { ...endpoint(1), healthStatus: 'Unknown', latencyMicros: 0, lastHeartbeat: 0 };
  const endpoints = Array.from({ length: 4_097 }, (_, at) => ({ serviceId: `payments/s${at % 17}`, endpointUrl: `tcp://10.0.0.1:${at}` }));
  chain.state.apply(endpoints.map((one) => [stateKeys.endpoint(one.serviceId, one.endpointUrl), JSON.stringify({ ...sample, ...one })]));
  chain.run('node-operator', 'endpoint.beat', { endpoints: endpoints.slice(0, 17).map((one) => ({ ...one, healthy: true, latencyMicros: 1 })) });
  const leave = () => chain.run('node-operator', 'node.remove', { name: 'eu-1' });
  expect(leave()).toMatchObject({ code: 'InUse', reason: 'node eu-1 serves services with more than 4096 endpoints; remove its own first' });
  chain.run('node-operator', 'endpoint.remove', endpoints.at(-1)!);
  expect(leave().code).toBe('Removed');
});

it.each([[1, 'Registered'], [2, 'LimitReached']])('under version %i, an endpoint with long capabilities is %s', (protocol, code) => {
  chain = new ReadyChain({}, testGenesis(protocol === 2 ? { protocol } : {}));
  expect(chain.run('node-operator', 'endpoint.put', endpoint(1, { capabilities: ['\u0001'.repeat(43)] })).code).toBe(code);
  expect(chain.run('node-operator', 'endpoint.put', endpoint(2, { capabilities: Array<string>(16).fill('grpc-stream') })).code).toBe('Registered');
});

it('a node with the TPM of one that was removed puts no endpoint', () => {
  chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  const keyHash = 'ab'.repeat(32);
  const records = { [stateKeys.node('eu-1')]: { ...chain.record<object>(stateKeys.node('eu-1')), attested: { keyHash } }, [governanceKeys.removal('node/bad')]: { subject: 'node/bad', by: 'a case', height: 1, keyHash } };
  chain.state.apply(Object.entries(records).map(([key, record]) => [key, JSON.stringify(record)]));
  expect(put(1)[0]).toMatchObject({ code: 'Removed' });
});
