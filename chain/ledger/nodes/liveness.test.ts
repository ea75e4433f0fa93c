import { beforeEach, describe, expect, it } from 'vitest';
import { NODE_SILENT_MS, stateKeys, type NodeRecord } from '../../types.js';
import { ReadyChain } from '../testing/readyChain.js';
import { testGenesis } from '../testing/testGenesis.js';

let chain: ReadyChain;
beforeEach(() => {
  chain = new ReadyChain();
});
/** That takes `asOf`. */
const dating = () => new ReadyChain({}, testGenesis({ protocol: 2 }));
const node = (name: string) => chain.record<NodeRecord>(stateKeys.node(name))!;
const beat = (...nodes: string[]) => chain.run('node-operator', 'node.beat', { nodes });
const lose = (actor: 'operator' | 'node-operator', name: string, timestamp?: number) => chain.run(actor, 'node.lost', { name, reason: 'its kubelet is gone' }, timestamp);

describe('node.lost', () => {
  it('is not for others to say of a node that beats', () => {
    beat('eu-1');
    expect(lose('operator', 'eu-1')).toMatchObject({ outcome: 'refused', code: 'NotSilent' });
    expect(node('eu-1').lost).toBeUndefined();
  });
  it('is not for others to say of a node that never beat', () => {
    expect(lose('operator', 'eu-1')).toMatchObject({ outcome: 'refused', code: 'NotSilent' });
  });
  it('follows from silence, counted up to the block before, so that beats which waited for a chain that stood still count', () => {
    beat('eu-1');
    expect(lose('operator', 'eu-1', chain.nextTime + NODE_SILENT_MS), 'the first block after the gap').toMatchObject({ code: 'NotSilent' });
    expect(lose('operator', 'eu-1'), 'the next block').toMatchObject({ outcome: 'applied', code: 'Lost' });
    expect(node('eu-1').lost).toMatch(/^it was not heard for \d+ ms$/);
  });
  it('is its owner\'s to say at any time, and once', () => {
    beat('eu-1');
    expect(lose('node-operator', 'eu-1')).toMatchObject({ code: 'Lost', reason: expect.stringContaining('its kubelet is gone') as string });
    expect(lose('node-operator', 'eu-1')).toMatchObject({ code: 'Unchanged' });
  });
  it.each([
    [0, 'Lost'],
    [1, 'Stale'],
  ])('that has waited %i ms more than a block and a silence take is %s', (more, code) => {
    chain = dating();
    const { timestamp: asOf } = chain.header;
    const time = asOf + testGenesis().consensus.blockTimeMs + NODE_SILENT_MS + more;
    expect(chain.run('node-operator', 'node.lost', { name: 'eu-1', reason: '', asOf }, time)).toMatchObject({ code });
    expect(node('eu-1').lost !== undefined).toBe(code === 'Lost');
  });
  it('follows from silence also where each block takes longer than that', () => {
    chain = dating();
    beat('eu-1');
    chain.commit([], chain.nextTime + 20_000);
    const { timestamp: asOf } = chain.header;
    expect(chain.run('operator', 'node.lost', { name: 'eu-1', reason: '', asOf }, asOf + 20_000)).toMatchObject({ code: 'Lost' });
  });
  it('does not follow from a stall that came after it was said, and after the node was back', () => {
    chain = dating();
    beat('eu-1');
    chain.commit([], chain.nextTime + NODE_SILENT_MS);
    const { timestamp: asOf } = chain.header;
    beat('eu-1');
    chain.commit([], chain.nextTime + 20_000);
    expect(chain.run('operator', 'node.lost', { name: 'eu-1', reason: '', asOf })).toMatchObject({ code: 'NotSilent', reason: expect.stringContaining('heard 0 ms ago') as string });
    expect(node('eu-1').lost).toBeUndefined();
  });
  it.each([
    [1, 'Lost'],
    [2, 'NotPermitted'],
  ])('by version %i is %s when a validator says it, which does not see the cluster', (protocol, code) => {
    chain = new ReadyChain({}, testGenesis({ protocol, accounts: testGenesis().accounts.map((account) => (account.name === 'webhook' ? { ...account, roles: ['webhook' as const, 'validator' as const] } : account)) }));
    beat('eu-1');
    chain.commit([], chain.nextTime + NODE_SILENT_MS);
    expect(chain.run('webhook', 'node.lost', { name: 'eu-1', reason: '' })).toMatchObject({ code });
  });
  it('keeps pods away until the node beats again', () => {
    lose('node-operator', 'eu-1');
    chain.admit('pod-1');
    expect(chain.place('pod-1')).toMatchObject({ code: 'Waiting', reason: expect.stringContaining('1 node lost') as string });
    expect(beat('eu-1')).toMatchObject({ details: { returned: ['eu-1'] } });
    expect(chain.place('pod-1', { attempt: 2 })).toMatchObject({ code: 'Placed' });
  });
});

describe('node.beat', () => {
  it.each([
    ['a node that nobody committed', 'nowhere', 'UnknownNode'],
  ])('refuses %s', (_name, name, code) => expect(beat(name)).toMatchObject({ outcome: 'refused', code }));
});
