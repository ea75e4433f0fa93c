import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import { economyGenesis } from '../../chain/ledger/testing/economyWorld.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { nodeSecret } from '../../chain/ledger/testing/samplePayloads.js';
import { stateKeys, type LoadBalancingDecision } from '../../chain/types.js';
import type { ConfigMap } from '../../kube/kubeObject.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import { EndpointBeats, type EndpointSources } from './endpointBeats.js';
import type { WantedEndpoint } from './endpointPlan.js';
import { offeredSigner, ownSigner } from './endpointSigners.js';
import { endpointsOnLedger } from './endpointsOnLedger.js';

const SERVICE = 'payments/api';
const url = (host: number) => `http://10.0.0.${host}:80`;
const endpoint = (host: number): WantedEndpoint => ({ serviceId: SERVICE, nodeId: 'eu-1', endpointUrl: url(host), capabilities: [] });
const soon = (what: () => void) => vi.waitFor(what, { timeout: 10_000, interval: 10 });

let ledger: ReadyChain;
let client: MemoryChain;
let wanted: WantedEndpoint[];
let pausing: WantedEndpoint[];
let silent: Set<string>;
let unending: Set<string>;
let agents: EndpointBeats[];

function start(offered?: EndpointSources['sign']): EndpointBeats {
  // That of us-1 is not the one it is committed with.
  const keys = new Map(['eu-1', 'us-1'].map((node) => [node, { publicKey: '', privateKey: nodeSecret('eu-1') }]));
  const agent = new EndpointBeats({
    chain: new ChainWriter(client, createMetrics()),
    logger: silentLogger(),
    wanted: () => ({ wanted, pausing, complete: true }),
    onLedger: () => endpointsOnLedger(client, ({ name }) => keys.has(name)),
    isCommitted: (node) => ledger.state.get(stateKeys.node(node)) !== undefined,
    sign: (one) => offered?.(one) ?? ownSigner(client.chainId, keys)(one),
    measure: (one) => (unending.has(one) ? new Promise(() => undefined) : Promise.resolve(silent.has(one) ? undefined : 1_000)),
  });
  agents.push(agent);
  agent.start();
  return agent;
}
const served = () => Object.keys(ledger.record<LoadBalancingDecision>(stateKeys.balancing(SERVICE))?.routingWeights ?? {});

beforeEach(() => {
  ledger = new ReadyChain();
  client = new MemoryChain(ledger, 'node-operator');
  [wanted, pausing, silent, unending, agents] = [[endpoint(1), endpoint(2)], [], new Set(), new Set(), []];
});
afterEach(() => agents.forEach((agent) => agent.stop()));

describe('who serves a service', () => {
  it('is removed again, though nobody heard that the ledger took it', async () => {
    const submit = client.submit.bind(client);
    vi.spyOn(client, 'submit').mockImplementationOnce(async (type, payload) => {
      await (await submit(type, payload)).finalised();
      wanted = [];
      throw new Error('the answer was lost');
    });
    wanted = [endpoint(1)];
    start();
    await soon(() => expect(client.statements().map(({ operationType }) => operationType)).toContain('endpoint.remove'));
  });

  it('is removed again, though the ledger took it only after it was read', async () => {
    const [submit, reads] = [client.submit.bind(client), vi.spyOn(client, 'listState')];
    const submits = vi.spyOn(client, 'submit').mockImplementationOnce(() => {
      wanted = [];
      reads.mockClear();
      return Promise.reject(new Error('the chain stands still'));
    });
    wanted = [endpoint(1)];
    start();
    await soon(() => expect([submits.mock.calls.length, reads.mock.calls.length > 0]).toEqual([1, true]));
    await (await submit(...submits.mock.calls[0]!)).finalised();
    await soon(() => expect(client.statements().map(({ operationType }) => operationType)).toContain('endpoint.remove'));
  });

  it('is removed again, though the agent before sent it, and the ledger took it only after this one had read', async () => {
    const [submit, submits] = [client.submit.bind(client), vi.spyOn(client, 'submit').mockReturnValueOnce(new Promise(() => undefined))];
    wanted = [endpoint(1)];
    const before = start();
    await soon(() => expect(submits).toHaveBeenCalledOnce());
    before.stop();
    const reads = vi.spyOn(client, 'listState');
    wanted = [];
    start();
    await soon(() => expect(reads).toHaveResolved());
    await (await submit(...submits.mock.calls[0]!)).finalised();
    await soon(() => expect(client.statements().map(({ operationType }) => operationType)).toContain('endpoint.remove'));
  });

  it('is signed, measured and shared calls with; who stops answering gets none', async () => {
    start();
    await soon(() => expect(served()).toEqual([url(1), url(2)]));
    silent.add(url(1));
    await soon(() => expect(served()).toEqual([url(2)]));
  });

  it('is told at once when it is another one', async () => {
    const agent = start();
    await soon(() => expect(served()).toHaveLength(2));
    const before = ledger.blocks.length;
    wanted = [endpoint(2), endpoint(3)];
    agent.changed();
    await soon(() => expect(ledger.state.get(stateKeys.endpoint(SERVICE, url(1)))).toBeUndefined());
    expect(served()).toEqual([url(2), url(3)]);
    const types = ledger.blocks.slice(before).flatMap(({ statements }) => statements.map((text) => /"operationType":"(endpoint[^"]+)"/.exec(text)![1]));
    expect(types.slice(0, 3)).toEqual(['endpoint.put', 'endpoint.beat', 'endpoint.remove']);
  });

  it('waits for no more than 256 that a tenant adds, whose turn it shares', async () => {
    const many = Array.from({ length: 300 }, (_, port) => ({ ...endpoint(9), serviceId: `crowd/s${port % 10}`, endpointUrl: `http://10.0.0.9:${port + 1}` }));
    wanted = [...many, endpoint(1)];
    const submit = vi.spyOn(client, 'submit');
    start();
    const types = () => submit.mock.calls.map(([type]) => type);
    await soon(() => expect(types()).toContain('endpoint.beat'));
    expect(types().indexOf('endpoint.beat')).toBe(256);
    expect(submit.mock.calls.slice(0, 256).map(([, payload]) => payload)).toContainEqual(expect.objectContaining({ serviceId: SERVICE }));
  });

  it('keeps its place while it is not ready, without calls and at no cost', async () => {
    start();
    await soon(() => expect(served()).toHaveLength(2));
    const before = client.statements().length;
    [wanted, pausing] = [[endpoint(2)], [endpoint(1)]];
    await soon(() => expect(served()).toEqual([url(2)]));
    [wanted, pausing] = [[endpoint(1), endpoint(2)], []];
    await soon(() => expect(served()).toEqual([url(1), url(2)]));
    expect(new Set(client.statements().slice(before).map(({ operationType }) => operationType))).toEqual(new Set(['endpoint.beat']));
  });

  it('is taken from the ledger by an agent that starts after it went', async () => {
    start().stop();
    await soon(() => expect(served()).toHaveLength(2));
    wanted = [endpoint(2)];
    start();
    await soon(() => expect(ledger.state.get(stateKeys.endpoint(SERVICE, url(1)))).toBeUndefined());
    expect(served()).toEqual([url(2)]);
  });

  it('answers for no time in which no agent ran', async () => {
    ledger = new ReadyChain({}, economyGenesis());
    client = new MemoryChain(ledger, 'node-operator');
    start().stop();
    await soon(() => expect(served()).toHaveLength(2));
    ledger.commit([], ledger.header.timestamp + 60_000);
    ledger.commit([]);
    wanted = [endpoint(2)];
    start();
    await soon(() => expect(ledger.state.get(stateKeys.endpoint(SERVICE, url(1)))).toBeUndefined());
    expect(served()).toEqual([url(2)]);
    expect([...ledger.state.list('case/')]).toEqual([]);
  });

  it('goes on when somebody else removed an endpoint', async () => {
    start();
    await soon(() => expect(served()).toHaveLength(2));
    ledger.run('operator', 'endpoint.remove', { serviceId: SERVICE, endpointUrl: url(1) });
    await soon(() => expect(served()).toEqual([url(2)]));
    await soon(() => expect(served()).toEqual([url(1), url(2)]));
  });

  it('is read again when the validators refuse a beat, as one of more endpoints than the ledger has kept', async () => {
    start();
    await soon(() => expect(served()).toHaveLength(2));
    const submit = client.submit.bind(client);
    vi.spyOn(client, 'submit').mockImplementation((type, payload, options) => {
      const isTooLong = type === 'endpoint.beat' && JSON.stringify(payload).includes(url(1));
      return isTooLong ? Promise.reject(new ChainError('Refused', 'payload.endpoints is too long')) : submit(type, payload, options);
    });
    ledger.run('operator', 'endpoint.remove', { serviceId: SERVICE, endpointUrl: url(1) });
    wanted = [endpoint(3)];
    await soon(() => expect(served()).toEqual([url(3)]));
  });

  it('keeps its calls while a new agent has no answer of it, and gets none before its first', async () => {
    start().stop();
    await soon(() => expect(served()).toHaveLength(2));
    ledger.commit([], ledger.header.timestamp + 10_000);
    unending = new Set([url(1), url(3)]);
    wanted = [endpoint(1), endpoint(3), endpoint(4)];
    start();
    await soon(() => expect(ledger.state.get(stateKeys.endpoint(SERVICE, url(2)))).toBeUndefined());
    expect(served()).toEqual([url(1), url(4)]);
  });

  it('is not told again and again where the ledger refuses, and holds up nobody', async () => {
    wanted = [endpoint(1), { ...endpoint(2), nodeId: 'us-1' }];
    const agent = start();
    await soon(() => expect(served()).toEqual([url(1)]));
    agent.changed();
    await soon(() => expect(client.statements().filter(({ operationType }) => operationType === 'endpoint.beat').length).toBeGreaterThan(1));
    expect(client.statements().filter(({ code }) => code === 'BadEndpoint')).toHaveLength(1);
  });

  it.each([['BadEndpoint', 2], ['Removed', 1]])('that was refused as %s is told %i times in a minute', async (code, times) => {
    const submit = client.submit.bind(client);
    const refused = vi.fn(async () => ({ finalised: async () => ({ outcome: 'refused', code, reason: 'no' }) }) as never);
    vi.spyOn(client, 'submit').mockImplementation((type, payload, options) => (type === 'endpoint.put' && JSON.stringify(payload).includes(url(2)) ? refused() : submit(type, payload, options)));
    const beats = () => client.statements().filter(({ operationType }) => operationType === 'endpoint.beat').length;
    start();
    await soon(() => expect(beats()).toBeGreaterThan(0));
    const [now, before] = [performance.now.bind(performance), beats()];
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000);
    onTestFinished(() => clock.mockRestore());
    await soon(() => expect(beats()).toBeGreaterThan(before + 1));
    expect(refused).toHaveBeenCalledTimes(times);
  });

  it('is served on, whatever the agent of another node offers', async () => {
    wanted = [endpoint(1), { ...endpoint(2), nodeId: 'us-1' }];
    const offers: ConfigMap = { metadata: { name: 'us-1' }, data: { 'endpoints.json': JSON.stringify([null]) } };
    start(offeredSigner((node) => (node === 'us-1' ? offers : undefined)));
    await soon(() => expect(served()).toEqual([url(1)]));
  });
});
