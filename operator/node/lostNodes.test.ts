import { describe, expect, it } from 'vitest';
import type { FinalisedBlock, NodeRecord } from '../../chain/types.js';
import type { ReceiptPredicate } from '../../receipts/types.js';
import { LostNodes } from './lostNodes.js';

const beats = (timestamp: number, sender: string, nodes: string[], outcome = 'applied') =>
  ({ header: { height: 100, timestamp }, transactions: [JSON.stringify({ body: { type: 'node.beat', sender, payload: { nodes } }, signature: '' })], statements: [JSON.stringify({ predicate: { outcome } })] }) as unknown as FinalisedBlock;
const block = (timestamp: number, ...nodes: string[]) => beats(timestamp, 'agent', nodes);
const receipt = (operationType: string, code: string, name: string, details?: object, blockHeight = 100) =>
  ({ blockHeight, operationType, code, reason: `node ${name} is lost: it was not heard for 14000 ms; 3 pods placed on it are to be placed again`, object: { kind: 'Node', name }, details }) as ReceiptPredicate;
const follow = (nodes: LostNodes, one: FinalisedBlock): void => {
  nodes.block(one);
  nodes.pace(one);
};

describe('LostNodes', () => {
  it('declares nobody lost while the blocks of before are still being read', () => {
    const nodes = new LostNodes();
    const at = (height: number) => ({ ...block(height * 2_000), header: { height, timestamp: height * 2_000 } }) as FinalisedBlock;
    nodes.begin([{ name: 'a', operator: 'agent' }] as NodeRecord[], [{ name: 'a', time: 1_000 }], 50);
    nodes.block(at(51));
    for (let height = 1; height <= 50; height++) nodes.pace(at(height));
    expect(nodes.toBeDeclared(() => false)).toEqual([]);
    nodes.pace(at(51));
    expect(nodes.toBeDeclared(() => false)).toEqual(['a']);
  });
  it('tells silence by chain time, of nodes that have beaten', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a', 'b'));
    follow(nodes, block(10_000, 'b'));
    expect(nodes.silent(13_000)).toEqual([]);
    expect(nodes.silent(14_001, () => true)).toEqual(['a']);
    expect(nodes.silent(60_000)).toEqual(['a', 'b']);
  });
  it('takes no node for lost because the agent of all of them is away, while the cluster has them ready', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a', 'b'));
    follow(nodes, block(2_000, 'c'));
    expect(nodes.silent(600_000, () => true)).toEqual([]);
    expect(nodes.silent(600_000, (node) => node !== 'b')).toEqual(['b']);
  });
  it('gives an agent that was away a round to name all of its nodes again', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a', 'b'));
    follow(nodes, block(30_000, 'b'));
    expect(nodes.silent(30_000, () => true)).toEqual([]);
    follow(nodes, block(36_000, 'b'));
    follow(nodes, block(42_000, 'b'));
    expect(nodes.silent(42_000, () => true)).toEqual(['a']);
  });
  it('gives each its time again after the chain stood still, whatever the cluster says of them', () => {
    const nodes = new LostNodes(2_000);
    const declaredAt = (time: number) => (follow(nodes, block(time)), nodes.toBeDeclared(() => false));
    follow(nodes, block(1_000, 'a'));
    expect([66_000, 68_000, 78_000, 80_000].map(declaredAt)).toEqual([[], [], [], ['a']]);
  });
  it('but not again and again', () => {
    const nodes = new LostNodes(2_000);
    const declaredAt = (time: number) => (follow(nodes, block(time)), nodes.toBeDeclared(() => false));
    follow(nodes, block(1_000, 'a'));
    expect([20_000, 40_000, 60_000, 80_000].map(declaredAt)).toEqual([[], [], [], ['a']]);
  });
  it('and as often as it stands still to one that was heard in between', () => {
    const nodes = new LostNodes(2_000);
    const declaredAt = (time: number) => {
      follow(nodes, block(time));
      const declared = nodes.toBeDeclared(() => false);
      follow(nodes, block(time + 2_000, 'a'));
      return declared;
    };
    follow(nodes, block(1_000, 'a'));
    expect([20_000, 40_000, 60_000, 80_000, 100_000].flatMap(declaredAt)).toEqual([]);
  });
  it('takes the beats of another account for none of an agent that is away', () => {
    const nodes = new LostNodes();
    nodes.begin([{ name: 'a', operator: 'agent' }] as NodeRecord[], [{ name: 'a', time: 1_000 }], 1);
    follow(nodes, beats(60_000, 'party', ['theirs']));
    expect(nodes.silent(60_000, () => true)).toEqual([]);
  });
  it('hears no beat that the ledger refused', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a'));
    follow(nodes, beats(60_000, 'party', ['a'], 'refused'));
    expect(nodes.silent(60_000)).toEqual(['a']);
  });
  it('keeps why a node is lost until it beats again', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a'));
    expect(nodes.receipt(receipt('node.lost', 'Lost', 'a'))).toEqual(['a']);
    expect(nodes.why('a')).toBe('it was not heard for 14000 ms');
    expect(nodes.silent(60_000)).toEqual([]);
    expect(nodes.receipt(receipt('node.beat', 'Heard', 'a', { returned: ['a'] }))).toEqual(['a']);
    expect(nodes.why('a')).toBeUndefined();
  });
  it('knows who came back also where they are too many for the receipt', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a', 'b'));
    for (const name of ['a', 'b']) nodes.receipt(receipt('node.lost', 'Lost', name));
    follow(nodes, block(60_000, 'a'));
    expect(nodes.receipt({ ...receipt('node.beat', 'Heard', 'a', { leftOut: 'too long' }), timestamp: 60_000 })).toEqual(['a']);
  });
  it('begins with what the ledger says', () => {
    const nodes = new LostNodes();
    nodes.begin([{ name: 'a', lost: 'gone' }, { name: 'b' }] as NodeRecord[], [{ name: 'a', time: 1_000 }, { name: 'b', time: 2_000 }], 1);
    expect([nodes.why('a'), nodes.why('b')]).toEqual(['gone', undefined]);
    expect(nodes.silent(60_000), 'one that fell silent before anybody looked').toEqual(['b']);
  });
  it('takes no node for lost by a past block, for it may be back', () => {
    const nodes = new LostNodes();
    nodes.begin([{ name: 'a' }] as NodeRecord[], [{ name: 'a', time: 1_000 }], 50);
    expect([nodes.receipt(receipt('node.lost', 'Lost', 'a', undefined, 50)), nodes.why('a')]).toEqual([[], undefined]);
    expect(nodes.receipt(receipt('node.lost', 'Lost', 'a', undefined, 51))).toEqual(['a']);
  });
  it('hears no past beats of a node that was removed since', () => {
    const nodes = new LostNodes();
    nodes.begin([{ name: 'a', operator: 'agent' }] as NodeRecord[], [{ name: 'a', time: 60_000 }], 50);
    follow(nodes, { ...block(30_000, 'a', 'spot-1'), header: { height: 40, timestamp: 30_000 } } as FinalisedBlock);
    nodes.receipt(receipt('node.remove', 'Removed', 'spot-1', undefined, 41));
    expect(nodes.silent(61_000)).toEqual([]);
  });
  it('takes no node for lost or removed where the ledger has refused that', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a'));
    for (const type of ['node.lost', 'node.remove']) expect(nodes.receipt(receipt(type, 'NotPermitted', 'a'))).toEqual([]);
    expect([nodes.why('a'), nodes.silent(60_000)]).toEqual([undefined, ['a']]);
  });
  it('forgets a node that was removed', () => {
    const nodes = new LostNodes();
    follow(nodes, block(1_000, 'a'));
    nodes.receipt(receipt('node.remove', 'Removed', 'a'));
    expect(nodes.silent(60_000)).toEqual([]);
  });
});
