// A heartbeat belongs to the history of each object that it changes something for, or a list that is proved to be whole would lack it; and to no other's, or a day of them would be all that a history reaches back.
import { describe, expect, it } from 'vitest';
import { canonicalJson } from '../../../crypto/canonicalJson.js';
import { accountScope, historyKey, MARK_EVERY, namespaceScope, objectScope, type HistoryRecord } from '../../../receipts/history.js';
import { signServiceEndpoint } from '../../client/serviceEndpoint.js';
import { ReadyChain } from '../testing/readyChain.js';
import { nodeSecret } from '../testing/samplePayloads.js';
import { keyOf, testGenesis } from '../testing/testGenesis.js';

const chainOf = (protocol?: number) => new ReadyChain({}, testGenesis(protocol === undefined ? {} : { protocol }));
const countOf = (chain: ReadyChain, scope: string) => chain.record<HistoryRecord>(historyKey(scope))?.count ?? 0;

/** What a beat for endpoints of these services adds to each scope. */
function added(chain: ReadyChain, services: string[], scopes: string[], healthy = true): number[] {
  const endpoints = services.map((serviceId, host) => ({ serviceId, endpointUrl: `http://10.0.0.${host}:80` }));
  for (const endpoint of endpoints)
    chain.run('node-operator', 'endpoint.put', signServiceEndpoint(chain.genesis.chainId, { ...endpoint, nodeId: 'eu-1', capabilities: [] }, nodeSecret('eu-1')));
  const before = scopes.map((scope) => countOf(chain, scope));
  chain.run('node-operator', 'endpoint.beat', { endpoints: endpoints.map((endpoint) => ({ ...endpoint, healthy, latencyMicros: 100 })) });
  return scopes.map((scope, at) => countOf(chain, scope) - before[at]!);
}

describe('the history of a Service', () => {
  const services = ['shop/web', 'shop/api', 'bank/api'];
  const scopes = [...services.map((id) => objectScope('Service', ...(id.split('/') as [string, string]))), namespaceScope('shop'), namespaceScope('bank')];

  it('has every decision on its calls, also one that came with others', () => {
    expect(added(chainOf(2), services, scopes)).toEqual([1, 1, 1, 1, 1]);
  });
  it.each([[services], [['shop/web']]])('has nothing of a beat that changes nothing: for %j', (beating) => {
    expect(added(chainOf(2), beating, scopes, false)).toEqual([0, 0, 0, 0, 0]);
  });
  it('is by version 1 that of the first Service of a beat', () => {
    expect(added(chainOf(), services, scopes)).toEqual([1, 0, 0, 1, 0]);
  });
});

it('the history of a node says that it came back, with others or alone', () => {
  const chain = chainOf(2);
  chain.run('node-operator', 'node.beat', { nodes: ['eu-1', 'us-1'] });
  chain.run('node-operator', 'node.lost', { name: 'us-1', reason: '' });
  const scopes = ['eu-1', 'us-1'].map((name) => objectScope('Node', '', name));
  const before = scopes.map((scope) => countOf(chain, scope));
  expect(chain.run('node-operator', 'node.beat', { nodes: ['eu-1', 'us-1'] })).toMatchObject({ details: { returned: ['us-1'] } });
  expect(scopes.map((scope, at) => countOf(chain, scope) - before[at]!)).toEqual([0, 1]);
});

it.each([['bank', 0], ['operator', 1]] as const)('an agreement that never was, ended by %s, has a history of %i', (sender, count) => {
  const chain = chainOf(2);
  expect(chain.run(sender, 'agreement.terminate', { name: 'made-up', uid: 'u', reason: '' }).code).toBe('Absent');
  expect(countOf(chain, objectScope('Agreement', '', 'made-up'))).toBe(count);
});

it.each([[2, true], [undefined, false]])('a history is marked in the midst of a block, and the mark stays: by version %s, %s', (protocol, isKept) => {
  const chain = chainOf(protocol);
  const scope = accountScope(keyOf('operator').publicKey);
  chain.state.apply([[historyKey(scope), canonicalJson({ ...chain.record<HistoryRecord>(historyKey(scope)), count: MARK_EVERY - 2 })]]);
  const ending = () => chain.sign('operator', 'agreement.terminate', { name: 'made-up', uid: 'u', reason: '' });
  const { history } = chain.commit([ending(), ending(), ending()]);
  chain.commit([ending()]);
  const second = history.find((step) => step.scope === scope && step.index === 1)!.after;
  expect([...chain.state.list('historyMark/')]).toEqual(isKept ? [[historyKey(scope, MARK_EVERY), canonicalJson(second)]] : []);
});
