// Which nodes the agent speaks for, before it has looked at each of them.
import { randomUUID } from 'node:crypto';
import { describe, expect, it, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import { signServiceEndpoint } from '../../chain/client/serviceEndpoint.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { nodeCommit, nodeSecret } from '../../chain/ledger/testing/samplePayloads.js';
import { keyOf } from '../../chain/ledger/testing/testGenesis.js';
import { stateKeys, type NodeRecord } from '../../chain/types.js';
import { KubeError } from '../../kube/kubeError.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { AgentReconciler, type AgentSources } from './agentReconciler.js';

it('speaks for every node of its account from the first beat on, also for one whose new commitment is refused', async () => {
  const records = ['a', 'b', 'theirs'].map((name) => ({ key: `node/${name}`, value: { name, commitment: {}, operator: name === 'theirs' ? 'party' : 'agent' } }));
  const reconciler = new AgentReconciler({
    account: 'agent',
    client: { listState: async () => records, getState: async () => records[0] },
    node: () => ({ metadata: {} }),
    commitments: () => Promise.reject(new Error('its offer is not taken')),
  } as unknown as AgentSources);
  expect(await reconciler.learn()).toEqual(['a', 'b', 'theirs']);
  await expect(reconciler.reconcile('a')).rejects.toThrow('its offer is not taken');
  expect([...reconciler.committed]).toEqual(['a', 'b']);
});

it('says in the node’s event how to come to more stake', async () => {
  const notes: string[] = [];
  const events = { record: async (_: object, { note }: { note: string }) => notes.push(note) };
  const reconciler = new AgentReconciler({ account: 'KEY', events, node: () => ({ metadata: {} }) } as unknown as AgentSources);
  for (const code of ['InsufficientStake', 'BadOffer']) await reconciler.showFailure('a', { code, message: 'refused' });
  expect(notes).toEqual([expect.stringMatching(/^refused; .*bpci stake bond --account KEY.*account-low\.md/), 'refused']);
});

const agentOf = (ledger: ReadyChain, cluster: object) => new AgentReconciler({
  events: { record: async () => undefined },
  account: keyOf('node-operator').publicKey,
  client: new MemoryChain(ledger),
  chain: { send: async (type: 'node.remove', payload: { name: string }) => ledger.run('node-operator', type, payload) },
  commitments: async () => ({ quiet: 'as it is' }),
  ...cluster,
} as unknown as AgentSources);

it('a Node that takes the name of another inherits nothing: what ran there goes, then the record', async () => {
  const ledger = new ReadyChain();
  ledger.admit('pod');
  ledger.place('pod');
  let uid = 'first';
  const begin = () => agentOf(ledger, { node: () => ({ metadata: { uid } }) });
  let reconciler = begin();
  const pass = async () => [await reconciler.reconcile('eu-1'), ledger.record<NodeRecord>(stateKeys.node('eu-1'))?.lost, reconciler.committed.has('eu-1')];
  expect(await pass()).toEqual([{ quiet: 'as it is' }, undefined, true]);
  uid = 'second';
  for (let again = 0; again < 2; again++) expect(await pass()).toMatchObject([{ againMs: 2_000 }, 'another Node has taken its name', false]);
  reconciler = begin();
  await reconciler.learn();
  expect([...reconciler.committed]).toEqual(['us-1']);
  ledger.move('pod', 'Failed');
  await pass();
  expect(ledger.record(stateKeys.node('eu-1'))).toBeUndefined();
  expect(await pass()).toEqual([{ quiet: 'as it is' }, undefined, false]);
});

it('a Node that took a name during a halt is looked at again as soon as that ends', async () => {
  let uid = 'first';
  let end!: (result: object) => void;
  const result = new Promise<never>((resolve) => (end = resolve as typeof end));
  const wake = vi.fn();
  const reconciler = agentOf(new ReadyChain(), { wake, node: () => ({ metadata: { name: 'eu-1', uid } }), chain: { send: () => Promise.reject(new ChainError('Timeout', 'late', { result })) } });
  await reconciler.reconcile('eu-1');
  uid = 'second';
  await expect(reconciler.reconcile('eu-1')).rejects.toThrow('late');
  expect(wake).not.toHaveBeenCalled();
  end({ code: 'Stale' });
  await vi.waitFor(() => expect(wake).toHaveBeenCalledWith('eu-1'));
});

it.each<[string, () => Promise<object>, string | undefined]>([
  ['is another, where it was gone', () => Promise.reject(new KubeError('NotFound', 404, 'gone')), 'another Node has taken its name'],
  ['is the same, where only the watch had not told of it', async () => ({}), undefined],
])('a Node that was missing when the agent began %s', async (_, get, lost) => {
  const ledger = new ReadyChain();
  ledger.admit('pod');
  ledger.place('pod');
  const nodes = new Map<string, object>();
  const reconciler = agentOf(ledger, { api: { get }, node: (name: string) => nodes.get(name) });
  await reconciler.reconcile('eu-1');
  nodes.set('eu-1', { metadata: { name: 'eu-1', uid: 'seen' } });
  await reconciler.reconcile('eu-1');
  expect(ledger.record<NodeRecord>(stateKeys.node('eu-1'))?.lost).toBe(lost);
});

const named = (uid: string) => ({ metadata: { name: 'eu-1', uid } });
const GONE = { api: { get: () => Promise.reject(new KubeError('NotFound', 404, 'gone')) }, node: () => undefined };

it('the endpoints of a Node whose name is taken go with its record, and no others', async () => {
  const ledger = new ReadyChain();
  const endpoints = ['eu-1', 'us-1'].map((nodeId, index) => ({ serviceId: 'payments/api', endpointUrl: `http://10.0.0.${index + 1}:80`, nodeId, capabilities: [] }));
  for (const one of endpoints) ledger.run('node-operator', 'endpoint.put', signServiceEndpoint('enc-test', one, nodeSecret(one.nodeId)));
  const left = () => endpoints.filter(({ serviceId, endpointUrl }) => ledger.record(stateKeys.endpoint(serviceId, endpointUrl))).map(({ nodeId }) => nodeId);
  let uid = 'first';
  const reconciler = agentOf(ledger, { node: () => named(uid) });
  await reconciler.reconcile('eu-1');
  expect(left()).toEqual(['eu-1', 'us-1']);
  uid = 'second';
  for (let again = 0; again < 2; again++) await reconciler.reconcile('eu-1');
  expect([ledger.record(stateKeys.node('eu-1')), left()]).toEqual([undefined, ['us-1']]);
});

it('commits a Node whose forerunner was taken off the ledger by hand, and speaks for it at once', async () => {
  const ledger = new ReadyChain();
  let uid = 'first';
  const reconciler = agentOf(ledger, { node: () => named(uid), commitments: async () => (uid === 'first' ? { quiet: 'as it is' } : { commitment: nodeCommit('eu-1') }) });
  await reconciler.reconcile('eu-1');
  ledger.run('node-operator', 'node.remove', { name: 'eu-1' });
  await reconciler.learn();
  uid = 'second';
  await reconciler.reconcile('eu-1');
  expect([ledger.record<NodeRecord>(stateKeys.node('eu-1'))?.name, reconciler.committed.has('eu-1')]).toEqual(['eu-1', true]);
});

it('does not speak for another account’s node that is not in the cluster: the whole beat would be refused', async () => {
  const ledger = new ReadyChain();
  ledger.admit('pod');
  ledger.place('pod');
  const reconciler = agentOf(ledger, { ...GONE, account: 'another' });
  expect([await reconciler.reconcile('eu-1'), [...reconciler.committed]]).toEqual([{ quiet: 'the node is not in the cluster' }, []]);
});

it('fails, so that it is tried again, where the ledger does not remove a node', async () => {
  const reconciler = agentOf(new ReadyChain(), { ...GONE, chain: { send: async () => ({ outcome: 'refused', code: 'InUse', reason: 'a pod came' }) } });
  await expect(reconciler.reconcile('eu-1')).rejects.toMatchObject({ code: 'InUse' });
});

describe('a commitment that lands after the agent has given it up', () => {
  const commitment = nodeCommit('new-1');
  /** It was sent for the Node with uid "first", which has become `then` since. */
  async function landed(then: { uid: string; isLabelled?: true } | undefined) {
    const ledger = new ReadyChain();
    const [client, wake] = [new MemoryChain(ledger), vi.fn()];
    let node: typeof then = { uid: 'first', isLabelled: true };
    const send = vi.fn(async (type: 'node.remove', payload: { name: string }) => ledger.run('node-operator', type, payload));
    const reconciler = agentOf(ledger, {
      client,
      wake,
      chain: { send },
      api: { get: () => Promise.reject(new KubeError('NotFound', 404, 'gone')) },
      node: () => node && { metadata: { name: 'new-1', uid: node.uid } },
      commitments: async (_name: string, _node: object, record?: NodeRecord) => (node?.isLabelled && !record ? { commitment } : { quiet: 'as it is' }),
    });
    const passInHalt = async () => {
      send.mockRejectedValue(new ChainError('Timeout', 'no block came'));
      await reconciler.reconcile('new-1').catch(() => undefined);
      send.mockReset();
    };
    await passInHalt();
    node = then;
    await passInHalt();
    client.commit([]);
    expect(wake).not.toHaveBeenCalled();
    expect(client.commit([ledger.sign('node-operator', 'node.commit', commitment, { operationId: randomUUID() })])).toMatchObject([{ code: 'Committed' }]);
    expect(wake.mock.calls).toEqual([['new-1']]);
    for (let pass = 0; pass < 3; pass++) await reconciler.reconcile('new-1');
    return { sent: send.mock.calls.map(([type]) => type), isOnLedger: ledger.record(stateKeys.node('new-1')) !== undefined, isSpokenFor: reconciler.committed.has('new-1') };
  }

  it.each([
    ['holds for its Node', { uid: 'first', isLabelled: true }, [], true],
    ['is taken back where that is gone', undefined, ['node.remove'], false],
    ['is not inherited by a Node of its name that nobody has admitted', { uid: 'second' }, ['node.lost', 'node.remove'], false],
    ['holds for one for which the same was sent', { uid: 'second', isLabelled: true }, [], true],
  ] as const)('%s', async (_, then, sent, stays) => {
    expect(await landed(then)).toEqual({ sent, isOnLedger: stays, isSpokenFor: stays });
  });
});
