import { beforeEach, describe, expect, it } from 'vitest';
import { stateKeys, type NodeRecord } from '../../types.js';
import { GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { ReadyChain } from '../testing/readyChain.js';
import { clusterPut, nodeCommit, nodeReport, podFacts } from '../testing/samplePayloads.js';
import { BPI, keyOf, testGenesis } from '../testing/testGenesis.js';
import { TestChain } from '../testing/testChain.js';

let chain: TestChain;
beforeEach(() => {
  chain = new TestChain();
});
const node = (name = 'eu-1') => chain.record<NodeRecord>(stateKeys.node(name));
const commit = (...args: Parameters<typeof nodeCommit>) => chain.run('node-operator', 'node.commit', nodeCommit(...args));

describe('node.commit', () => {
  it('takes a signed commitment; the node is not ready before it is reported', () => {
    expect(commit()).toMatchObject({ outcome: 'applied', code: 'Committed', object: { kind: 'Node', name: 'eu-1' } });
    expect(node()).toMatchObject({
      name: 'eu-1',
      region: 'EU',
      zone: 'eu-a',
      ready: false,
      operator: keyOf('node-operator').publicKey,
      capacity: { cpuMillis: 4_000, pods: 110 },
      allocated: { cpuMillis: 0, memoryBytes: 0, storageBytes: 0, pods: 0 },
      commitment: { blsPublicKey: nodeCommit().blsPublicKey, attestationProof: null },
    });
  });

  const forged: [name: string, commitment: () => ReturnType<typeof nodeCommit>, code: string][] = [
    ['resources other than those signed', () => ({ ...nodeCommit(), cpuMillis: 64_000 }), 'BadCommitment'],
    ['a region other than that signed', () => ({ ...nodeCommit(), region: 'US' }), 'BadCommitment'],
    ["another node's signature", () => ({ ...nodeCommit(), commitmentSignature: nodeCommit('us-1').commitmentSignature }), 'BadCommitment'],
    ['a signature that is no point', () => ({ ...nodeCommit(), commitmentSignature: '00'.repeat(96) }), 'BadCommitment'],
    ["another's key with its proof of possession", () => nodeCommit('eu-1', { blsPublicKey: nodeCommit('us-1').blsPublicKey, blsProofOfPossession: nodeCommit('us-1').blsProofOfPossession }), 'BadCommitment'],
    ['the key and the signature at infinity', () => ({ ...nodeCommit(), blsPublicKey: `c0${'00'.repeat(47)}`, commitmentSignature: `c0${'00'.repeat(95)}` }), 'BadCommitment'],
  ];
  it.each(forged)('refuses %s', (_name, commitment, code) => {
    for (const protocol of [1, 2]) {
      chain = new TestChain(testGenesis({ protocol }));
      expect(chain.run('node-operator', 'node.commit', commitment())).toMatchObject({ outcome: 'refused', code });
      expect(node()).toBeUndefined();
    }
  });

  it.each([[1, 'BadPossession'], [2, 'Committed']])("by version %i, signed by its own key beside another's proof of possession: %s", (protocol, code) => {
    chain = new TestChain(testGenesis({ protocol }));
    expect(commit('eu-1', { blsProofOfPossession: nodeCommit('us-1').blsProofOfPossession })).toMatchObject({ code });
    expect(node() !== undefined).toBe(code === 'Committed');
  });

  it('refuses a commitment for another chain', () => {
    chain = new TestChain(testGenesis({ chainId: 'other-chain' }));
    expect(commit()).toMatchObject({ outcome: 'refused', code: 'BadCommitment' });
  });

  it('demands the stake for every node of the operator', () => {
    const results = Array.from({ length: 11 }, (_, i) => commit(`node-${i}`));
    expect(results.map(({ code }) => code)).toEqual([...Array.from({ length: 10 }, () => 'Committed'), 'InsufficientStake']);
    expect(results[10]!.reason).toContain('5500 BPI');
    expect(commit('node-0', { pods: 50 })).toMatchObject({ code: 'Updated' });
  });

  it('demands what a registered cluster demands, where that is more', () => {
    chain.run('operator', 'cluster.put', clusterPut({ spec: { ...clusterPut().spec, minimumStake: '2000 BPI' } }));
    expect([commit('a'), commit('b'), commit('c')].map(({ code }) => code)).toEqual(['Committed', 'Committed', 'InsufficientStake']);
  });

  it.each<[number, string, RegExp]>([[1, 'Committed', /own/], [2, 'InsufficientStake', /^1 nodes and a validator need a stake of 1000 BPI .* has 500 BPI; bond the rest$/]])('by version %i, beside the stake of a validator of the same account: %s', (protocol, code, reason) => {
    const genesis = governedGenesis({ protocol });
    const accounts = genesis.accounts.map((one) => (one.name === 'validator-0' ? { ...one, roles: ['node-operator' as const], stake: 500 * BPI } : one));
    expect(new GovernedChain(governedGenesis({ protocol, accounts })).asValidator(0, 'node.commit', nodeCommit('own'))).toMatchObject({ code, reason: expect.stringMatching(reason) as string });
  });

  it('belongs to the account that committed it', () => {
    const second = { ...testGenesis().accounts[2]!, name: 'second-operator', publicKey: keyOf('second').publicKey, stake: 500 * BPI };
    chain = new TestChain(testGenesis({ accounts: [...testGenesis().accounts, second] }));
    commit();
    expect(chain.run('second', 'node.commit', nodeCommit('eu-1', { pods: 1 }))).toMatchObject({ outcome: 'refused', code: 'NotOwner' });
    expect(chain.run('second', 'node.report', nodeReport())).toMatchObject({ outcome: 'refused', code: 'NotOwner' });
    expect(chain.run('second', 'node.beat', { nodes: ['eu-1'] })).toMatchObject({ outcome: 'refused', code: 'NotOwner' });
    expect(chain.run('second', 'node.remove', { name: 'eu-1' })).toMatchObject({ outcome: 'refused', code: 'NotOwner' });
    expect(chain.run('second', 'node.commit', nodeCommit('eu-2', { blsPublicKey: nodeCommit('eu-1').blsPublicKey }))).toMatchObject({
      outcome: 'refused',
      code: 'Exists',
    });
    expect(chain.run('node-operator', 'node.remove', { name: 'eu-1' })).toMatchObject({ outcome: 'applied', code: 'Removed' });
  });

  it('keeps what is allocated', () => {
    const ready = new ReadyChain();
    ready.admit('pod-1');
    ready.place('pod-1');
    const again = (changes: Parameters<typeof nodeCommit>[1]) => ready.run('node-operator', 'node.commit', nodeCommit('eu-1', changes));
    expect(again({ cpuMillis: 249 })).toMatchObject({ outcome: 'refused', code: 'BelowAllocated' });
    expect(again({ region: 'US' })).toMatchObject({ outcome: 'refused', code: 'InUse' });
    expect(again({ cpuMillis: 250 })).toMatchObject({ outcome: 'applied', code: 'Updated' });
    expect(ready.record<NodeRecord>(stateKeys.node('eu-1'))).toMatchObject({ ready: true, allocated: { pods: 1 }, capacity: { cpuMillis: 250 } });
    expect(ready.run('node-operator', 'node.remove', { name: 'eu-1' })).toMatchObject({ outcome: 'refused', code: 'InUse' });
    ready.move('pod-1', 'Failed');
    expect(ready.run('operator', 'node.remove', { name: 'eu-1' })).toMatchObject({ outcome: 'applied', code: 'Removed' });
  });

  it('is idempotent', () => {
    commit();
    expect(commit()).toMatchObject({ outcome: 'applied', code: 'Unchanged' });
  });
});

it.each([
  [1, false],
  [2, true],
])('by version %i, a challenge stands while the node answers it: %s', (protocol, stands) => {
  chain = new TestChain(testGenesis({ protocol }));
  const challenge = (timestamp?: number) => (chain.run('node-operator', 'node.challenge', { name: 'eu-1' }, timestamp).details as { blockHash: string }).blockHash;
  const first = challenge();
  expect(challenge() === first).toBe(stands);
  expect(challenge(chain.header.timestamp + 31_000)).not.toBe(first);
});

describe('node.report', () => {
  const measured = { cpuMillis: 4_000, memoryBytes: 2 ** 50, storageBytes: 2 ** 50, pods: 110 };
  it('records a commitment of more than the cluster measures, and lets nothing be placed beyond that', () => {
    commit();
    const less = { ...measured, cpuMillis: 1_500 };
    expect(chain.run('operator', 'node.report', nodeReport('eu-1', { allocatable: less }))).toMatchObject({
      outcome: 'applied',
      code: 'Overcommitted',
      reason: 'node eu-1 commits 4000 cpuMillis and has 1500; no more than it has is used',
      details: { over: [{ resource: 'cpuMillis', committed: 4_000, measured: 1_500 }], operator: keyOf('node-operator').publicKey },
    });
    expect(node()!.capacity.cpuMillis).toBe(1_500);
    commit('eu-1', { zone: 'eu-b' });
    expect(node()!.capacity.cpuMillis).toBe(1_500);
    expect(chain.run('operator', 'node.report', nodeReport('eu-1', { allocatable: measured }))).toMatchObject({ code: 'Reported' });
    expect(node()!.capacity.cpuMillis).toBe(4_000);
  });

  it('leaves to other pods of the cluster what they hold, which is no fault of the commitment', () => {
    chain = new TestChain(testGenesis({ protocol: 2 }));
    commit();
    const others = { cpuMillis: 1_500, memoryBytes: 0, storageBytes: 0, pods: 10 };
    expect(chain.run('operator', 'node.report', nodeReport('eu-1', { allocatable: measured, others }))).toMatchObject({ code: 'Reported' });
    expect(node()!.capacity).toMatchObject({ cpuMillis: 2_500, pods: 100 });
    commit('eu-1', { zone: 'eu-b' });
    expect(node()!.capacity).toMatchObject({ cpuMillis: 2_500, pods: 100 });
    chain.run('operator', 'node.report', nodeReport('eu-1', { allocatable: measured, others: { ...others, cpuMillis: 5_000 } }));
    expect(node()!.capacity.cpuMillis).toBe(0);
  });

  it('finds devices that were committed and are not there', () => {
    chain = new TestChain(testGenesis({ protocol: 2 }));
    commit('eu-1', { extended: { 'nvidia.com/gpu': 8 } });
    expect(chain.run('operator', 'node.report', nodeReport('eu-1', { allocatable: { ...measured, extended: { 'nvidia.com/gpu': 1 } } }))).toMatchObject({ code: 'Overcommitted', reason: expect.stringContaining('8 nvidia.com/gpu and has 1') as string });
    expect(node()!.capacity.extended).toEqual({ 'nvidia.com/gpu': 1 });
  });

  it('takes other pods still, when devices have gone that were given away', () => {
    const ready = new ReadyChain({}, testGenesis({ protocol: 2 }));
    const gpus = (count: number) => ({ allocatable: { ...measured, extended: { 'nvidia.com/gpu': count } } });
    ready.run('node-operator', 'node.commit', nodeCommit('eu-1', { extended: { 'nvidia.com/gpu': 1 } }));
    ready.run('operator', 'node.report', nodeReport('eu-1', gpus(1)));
    ready.admit('pod-1', { pod: { ...podFacts().pod!, constraints: { extended: { 'nvidia.com/gpu': 1 } } } });
    expect(ready.place('pod-1')).toMatchObject({ code: 'Placed' });
    ready.run('operator', 'node.report', nodeReport('eu-1', gpus(0)));
    ready.admit('pod-2');
    expect(ready.place('pod-2')).toMatchObject({ code: 'Placed' });
  });

  it('lets its owner take a node out, but neither put it in nor say what it is like', () => {
    chain = new TestChain(testGenesis({ protocol: 2 }));
    commit();
    chain.run('node-operator', 'node.report', nodeReport('eu-1', { ready: true }));
    expect(node()!.ready).toBe(false);
    chain.run('operator', 'node.report', nodeReport('eu-1', { labels: { disk: 'ssd' } }));
    chain.run('node-operator', 'node.report', nodeReport('eu-1', { ready: false, labels: { pool: 'gpu' } }));
    expect(node()).toMatchObject({ ready: false, labels: { disk: 'ssd' } });
    expect(node()!.labels).not.toHaveProperty('pool');
  });

  it('takes no word of its owner on what a node has', () => {
    commit();
    chain.run('node-operator', 'node.report', nodeReport('eu-1', { allocatable: { ...measured, cpuMillis: 1 } }));
    expect(node()).toMatchObject({ capacity: { cpuMillis: 4_000 } });
    expect(node()!.measured).toBeUndefined();
  });

  it('says how the node is, but not where it is', () => {
    commit();
    const labels = { 'topology.kubernetes.io/region': 'US', 'topology.kubernetes.io/zone': 'us-a', disk: 'ssd' };
    const result = chain.run('operator', 'node.report', nodeReport('eu-1', { labels, taints: [{ key: 'k', effect: 'NoSchedule' }] }));
    expect(result.reason).toContain('claims region US');
    expect(node()).toMatchObject({
      ready: true,
      region: 'EU',
      taints: [{ key: 'k', effect: 'NoSchedule' }],
      labels: { 'topology.kubernetes.io/region': 'EU', 'topology.kubernetes.io/zone': 'eu-a', disk: 'ssd', 'kubernetes.io/hostname': 'eu-1' },
    });
    expect(chain.run('operator', 'node.report', nodeReport('eu-1', { labels, taints: [{ key: 'k', effect: 'NoSchedule' }] }))).toMatchObject({
      code: 'Unchanged',
    });
  });

  it('is refused for a node that is not committed', () => {
    expect(chain.run('operator', 'node.report', nodeReport())).toMatchObject({ outcome: 'refused', code: 'UnknownNode' });
    expect(chain.run('operator', 'node.remove', { name: 'eu-1' })).toMatchObject({ outcome: 'applied', code: 'Absent' });
  });
});
