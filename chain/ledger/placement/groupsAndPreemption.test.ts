// Groups are placed whole or not at all; a pod of higher priority takes the place of others only as the ledger decided, with the victim's receipt.
import { beforeEach, describe, expect, it } from 'vitest';
import type { PodConstraints } from '../../../policy/placement/podConstraints.js';
import { stateKeys, type NodeRecord, type SchedulingDecision, type WaitingRecord } from '../../types.js';
import { ReadyChain } from '../testing/readyChain.js';
import { nodeCommit, nodeReport, podFacts, specHashOf, uidOf } from '../testing/samplePayloads.js';
import { BPI, keyOf, testGenesis } from '../testing/testGenesis.js';

let chain: ReadyChain;
const decision = (pod: string) => chain.record<SchedulingDecision>(stateKeys.decision(uidOf(pod)));
const node = (name: string) => chain.record<NodeRecord>(stateKeys.node(name))!;
const admit = (name: string, pod: { constraints?: PodConstraints; cpuMillis?: number; priority?: number }) => chain.admit(name, { pod: { ...podFacts().pod!, ...pod } });
const cpus = () => node('eu-1').capacity.cpuMillis;

describe.each([1, 2])('by version %i of the rules', (protocol) => {
  beforeEach(() => {
    chain = new ReadyChain({}, testGenesis({ protocol }));
  });

  describe('a group', () => {
    const group = { constraints: { group: { name: 'ring', size: 3 } } };
    it('waits until as many as it needs are here, then all are placed by one request', () => {
      for (const name of ['r-1', 'r-2', 'r-3']) admit(name, group);
      expect(chain.place('r-1')).toMatchObject({ code: 'Waiting', reason: 'waiting: 1 of the 3 pods of group ring are here' });
      expect(chain.place('r-2')).toMatchObject({ code: 'Waiting' });
      const result = chain.place('r-3');
      expect(result).toMatchObject({ code: 'Placed' });
      expect((result.details as { group: { name: string }[] }).group.map(({ name }) => name).sort()).toEqual(['r-1', 'r-2', 'r-3']);
      expect(['r-1', 'r-2', 'r-3'].map((name) => decision(name)?.state)).toEqual(['Scheduled', 'Scheduled', 'Scheduled']);
      expect(chain.place('r-1', { attempt: 2 })).toMatchObject({ code: 'AlreadyPlaced' });
      expect(chain.record(stateKeys.waiting(uidOf('r-1')))).toBeUndefined();
    });
    it('leaves nothing behind when one of it finds no room', () => {
      for (const name of ['r-1', 'r-2', 'r-3']) admit(name, { ...group, cpuMillis: Math.floor(cpus() / 2) });
      for (const name of ['r-1', 'r-2']) chain.place(name);
      expect(chain.place('r-3')).toMatchObject({ code: 'Waiting', reason: expect.stringMatching(/group ring is placed whole, and its pod r-\d is waiting: .*1 EU node lacks cpu/) as string });
      expect(node('eu-1').allocated.pods).toBe(0);
      expect(['r-1', 'r-2', 'r-3'].map(decision)).toEqual([undefined, undefined, undefined]);
    });
    it('forgets a member that is gone', () => {
      for (const name of ['r-1', 'r-2', 'r-3']) admit(name, group);
      chain.place('r-1');
      chain.move('r-1', 'Released');
      chain.place('r-2');
      expect(chain.place('r-3')).toMatchObject({ reason: 'waiting: 2 of the 3 pods of group ring are here' });
    });
  });

  describe('preemption', () => {
    const preempt = (podUid: string, victimUid: string) => chain.run('operator', 'placement.preempt', { podUid: uidOf(podUid), victimUid: uidOf(victimUid) });
    beforeEach(() => {
      admit('low', { cpuMillis: cpus(), priority: 1 });
      chain.place('low');
      admit('high', { cpuMillis: cpus(), priority: 1_000 });
    });
    it('is decided with the waiting pod, receipted for the victim, and takes effect when the victim is gone', () => {
      expect(chain.place('high')).toMatchObject({ code: 'Waiting', details: { preemption: { node: 'eu-1', victims: [uidOf('low')] } } });
      expect(chain.record<WaitingRecord>(stateKeys.waiting(uidOf('high')))?.preemption?.node).toBe('eu-1');
      expect(preempt('high', 'low')).toMatchObject({ outcome: 'applied', code: 'Preempted', object: { kind: 'Pod', name: 'low', uid: uidOf('low') } });
      expect(decision('low')?.preemptedBy).toBe(uidOf('high'));
      expect(chain.place('high', { attempt: 2 }), 'what the victim holds is not free yet').toMatchObject({ code: 'Waiting' });
      chain.move('low', 'Released');
      expect(chain.place('high', { attempt: 3 })).toMatchObject({ code: 'Placed', details: { node: 'eu-1' } });
    });
    it('keeps the room from pods of lower priority meanwhile', () => {
      chain.place('high');
      preempt('high', 'low');
      chain.move('low', 'Released');
      admit('late', { cpuMillis: 1, priority: 5 });
      expect(chain.place('late')).toMatchObject({ code: 'Waiting' });
      expect(chain.place('high', { attempt: 2 })).toMatchObject({ code: 'Placed' });
    });
    it.each<[string, string, string]>([
      ['of a pod that no decision names', 'high', 'other'],
      ['for a pod that does not wait', 'low', 'high'],
    ])('is refused %s', (_name, pod, victim) => expect(preempt(pod, victim)).toMatchObject({ outcome: 'refused', code: 'NotAVictim' }));
    it('is not decided for a pod of the same priority', () => {
      admit('equal', { cpuMillis: cpus(), priority: 1 });
      expect(chain.place('equal').details).not.toHaveProperty('preemption');
    });
  });
});

it.each([
  [1, 'Waiting'],
  [2, 'Placed'],
])('by version %i, pods of a namespace that another pod wants nowhere near are %s', (protocol, code) => {
  chain = new ReadyChain({}, testGenesis({ protocol }));
  const selfish = { topologyKey: 'topology.kubernetes.io/region', namespaces: ['payments'], selector: {} };
  const [object, namespace] = [{ ...podFacts('selfish').object, namespace: 'others' }, { ...podFacts().namespace, name: 'others' }];
  chain.admit('selfish', { object, namespace, pod: { ...podFacts().pod!, constraints: { awayFromPods: [selfish] } } });
  expect(chain.place('selfish')).toMatchObject({ code: 'Placed' });
  chain.admit('pod-1');
  expect(chain.place('pod-1')).toMatchObject({ code });
});

describe('nobody gives way in vain', () => {
  const preemptionOf = (pod: string) => (chain.place(pod).details as { preemption?: { node: string; victims: string[] } }).preemption;
  const begin = (economics: Partial<ReturnType<typeof testGenesis>['economics']> = {}) => {
    chain = new ReadyChain({}, testGenesis({ protocol: 2, economics: { ...testGenesis().economics, ...economics } }));
  };
  beforeEach(() => begin());
  const half = () => Math.floor(cpus() / 2);
  const ring = (size: number) => ({ priority: 1_000, constraints: { group: { name: 'ring', size } } });

  it('for a group that finds no place as a whole even then', () => {
    admit('low', { cpuMillis: cpus(), priority: 1 });
    chain.place('low');
    for (const name of ['r-1', 'r-2']) admit(name, { ...ring(2), cpuMillis: cpus() });
    chain.place('r-1');
    expect(preemptionOf('r-2')).toBeUndefined();
  });

  it('but for all pods of a group that does, and their room is kept', () => {
    for (const name of ['low-1', 'low-2']) admit(name, { cpuMillis: half(), priority: 1 });
    for (const name of ['low-1', 'low-2']) chain.place(name);
    for (const name of ['r-1', 'r-2']) admit(name, { ...ring(2), cpuMillis: half() });
    chain.place('r-1');
    expect(preemptionOf('r-2')?.victims.toSorted()).toEqual([uidOf('low-1'), uidOf('low-2')]);
    for (const name of ['low-1', 'low-2']) chain.move(name, 'Released');
    admit('late', { cpuMillis: half(), priority: 5 });
    expect(chain.place('late')).toMatchObject({ code: 'Waiting' });
    expect(chain.place('r-1')).toMatchObject({ code: 'Placed' });
    expect(['r-1', 'r-2'].map((name) => decision(name)?.targetNode)).toEqual(['eu-1', 'eu-1']);
  });

  it('for a pod that has to be near those that would go', () => {
    admit('low', { cpuMillis: cpus(), priority: 1 });
    chain.place('low');
    const near = { topologyKey: 'kubernetes.io/hostname', namespaces: ['payments'], selector: {} };
    admit('high', { cpuMillis: cpus(), priority: 1_000, constraints: { nearPods: [near] } });
    expect(preemptionOf('high')).toBeUndefined();
  });

  it('for a pod that nobody can pay for, and no room is kept for it', () => {
    begin({ schedulingFee: 2 * BPI });
    admit('low', { cpuMillis: cpus(), priority: 1 });
    chain.place('low');
    admit('high', { cpuMillis: cpus(), priority: 1_000 });
    expect(preemptionOf('high')).toBeDefined();
    expect(chain.record(stateKeys.nominated(uidOf('high')))).toBeDefined();
    chain.run('operator', 'tenant.assign', { namespace: 'payments', account: keyOf('bank').publicKey });
    chain.run('bank', 'tenant.agree', { namespace: 'payments', pays: true });
    expect(chain.place('high', { attempt: 2 })).toMatchObject({ outcome: 'refused', code: 'InsufficientFunds' });
    expect(chain.record(stateKeys.nominated(uidOf('high')))).toBeUndefined();
  });

  it('on a second node while others are leaving the first', () => {
    chain.commit([chain.sign('node-operator', 'node.commit', nodeCommit('eu-2')), chain.sign('operator', 'node.report', nodeReport('eu-2'))]);
    for (const [name, priority] of [['low-1', 5], ['low-2', 6]] as const) {
      admit(name, { cpuMillis: cpus(), priority });
      chain.place(name);
    }
    admit('high', { cpuMillis: cpus(), priority: 1_000 });
    expect(preemptionOf('high')?.victims).toEqual([uidOf('low-1')]);
    chain.move('low-2', 'Released');
    admit('lowest', { cpuMillis: cpus(), priority: 1 });
    expect(chain.place('lowest')).toMatchObject({ code: 'Placed' });
    expect(preemptionOf('high')?.victims).toEqual([uidOf('low-1')]);
  });

  it('and pods below 0 give way to ordinary ones', () => {
    admit('placeholder', { cpuMillis: cpus(), priority: -10 });
    chain.place('placeholder');
    admit('ordinary', { cpuMillis: cpus(), priority: 0 });
    expect(preemptionOf('ordinary')?.victims).toEqual([uidOf('placeholder')]);
  });

  it('and a group is not tried for each of its pods anew', () => {
    admit('low', { cpuMillis: cpus(), priority: 1_000 });
    chain.place('low');
    for (const name of ['r-1', 'r-2']) admit(name, { ...ring(2), cpuMillis: half() });
    for (const name of ['r-1', 'r-2']) chain.place(name);
    const ask = (name: string) => chain.sign('operator', 'placement.request', { podUid: uidOf(name), specHash: specHashOf(name), attempt: 2 });
    const gone = chain.sign('operator', 'placement.transition', { podUid: uidOf('low'), to: 'Completed', reason: '' });
    const { results } = chain.commit([ask('r-1'), gone, ask('r-2')]);
    const triedAt = chain.header.height;
    expect(results.map(({ code, details }) => [code, (details as { triedAt?: number }).triedAt])).toEqual([['Waiting', triedAt], ['Completed', undefined], ['Waiting', triedAt]]);
    expect(chain.place('r-2')).toMatchObject({ code: 'Placed' });
  });
});

it.each([
  [2, 1, /its pod g-\d+ is waiting: .*cpu/],
  [2, 7, /its pod g-399 is not tried: .*make smaller groups/],
  [1, 7, /its pod g-\d+ is waiting: .*cpu/],
])('by version %i, a group of 400 with 16 terms of %i labels each waits: %s', (protocol, labels, reason) => {
  chain = new ReadyChain({}, testGenesis({ protocol }));
  const selector = { matchLabels: Object.fromEntries(Array.from({ length: labels }, (_, index) => [`l${index}`, 'a'])) };
  const awayFromPods = Array.from({ length: 16 }, () => ({ topologyKey: 'none', namespaces: ['payments'], selector }));
  const names = Array.from({ length: 400 }, (_, index) => `g-${index}`);
  for (const name of names) admit(name, { cpuMillis: cpus(), constraints: { group: { name: 'ring', size: 400 }, awayFromPods } });
  expect(names.map((name) => chain.place(name)).at(-1)).toMatchObject({ code: 'Waiting', reason: expect.stringMatching(reason) as string });
}, 60_000);

it.each([[8, ['name', 'node', 'podUid']], [240, ['podUid']]])('the receipt of a group of 200 with names of %i characters has room for %j of each', (length, members) => {
  chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  chain.run('node-operator', 'node.commit', nodeCommit('eu-2', { pods: 250 }));
  chain.run('operator', 'node.report', nodeReport('eu-2'));
  const names = Array.from({ length: 200 }, (_, index) => `g-${index}`);
  for (const name of names) chain.admit(name, { object: { ...chain.facts(name).object, name: name.padEnd(length, 'x') }, pod: { ...podFacts().pod!, cpuMillis: 1, memoryBytes: 1, constraints: { group: { name: 'ring', size: 200 } } } });
  const { code, details } = names.map((name) => chain.place(name)).at(-1)!;
  const { group } = details as { group: object[] };
  expect([code, group.length, Object.keys(group[0]!).sort()]).toEqual(['Placed', 200, members]);
}, 60_000);

describe('of a group, pods that have ended', () => {
  function begin(protocol: number, ...ends: ['Completed' | 'Failed', 'Completed' | 'Failed']) {
    chain = new ReadyChain({}, testGenesis({ protocol }));
    for (const name of ['a', 'b', 'c', 'd']) admit(name, { cpuMillis: cpus() / 4, constraints: { group: { name: 'ring', size: 2 } } });
    for (const name of ['a', 'b']) chain.place(name);
    for (const [index, name] of ['a', 'b'].entries()) chain.move(name, ends[index]!);
  }
  it.each([[1, 'Scheduled', 3], [2, 'Completed', 1]])('by version %i are %s when the next is placed, and %i hold room', (protocol, state, pods) => {
    begin(protocol, 'Completed', 'Completed');
    expect(chain.place('c')).toMatchObject({ code: 'Placed' });
    expect([decision('a')?.state, node('eu-1').allocated.pods]).toEqual([state, pods]);
  });
  it('do not count if they failed', () => {
    begin(2, 'Failed', 'Failed');
    expect(chain.place('c')).toMatchObject({ reason: 'waiting: 1 of the 2 pods of group ring are here' });
    expect(chain.place('d')).toMatchObject({ code: 'Placed' });
    expect(['a', 'b', 'c', 'd'].map((name) => decision(name)?.state)).toEqual(['Failed', 'Failed', 'Scheduled', 'Scheduled']);
  });
});

describe('no more give way than must', () => {
  const victims = () => (chain.place('high').details as { preemption: { victims: string[] } }).preemption.victims;
  function run(name: string, cpuMillis: number, on = 'eu-1') {
    admit(name, { cpuMillis, priority: -10 });
    chain.place(name, { volumes: [[{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [on] }] }]] });
  }
  beforeEach(() => {
    chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  });
  it('where their priority is below 0', () => {
    chain.commit([chain.sign('node-operator', 'node.commit', nodeCommit('eu-2')), chain.sign('operator', 'node.report', nodeReport('eu-2'))]);
    run('large', cpus());
    for (const name of ['small-1', 'small-2']) run(name, cpus() / 2, 'eu-2');
    admit('high', { cpuMillis: cpus(), priority: 0 });
    expect(victims()).toEqual([uidOf('large')]);
  });
  it('when another pod ends while they are leaving', () => {
    for (const [name, cpuMillis] of Object.entries({ p: 1_000, q: 1_500, r: 1_000, s: 500 })) run(name, cpuMillis);
    admit('high', { cpuMillis: 2_000, priority: 9 });
    expect(victims()).toEqual([uidOf('q'), uidOf('s')]);
    chain.move('p', 'Completed');
    expect(victims()).toEqual([uidOf('q')]);
  });
});

it.each([[1, 11, 'Waiting'], [2, 9, 'Waiting'], [2, 11, 'Placed']])('by version %i, %i minutes after room was last kept for a pod, another is %s', (protocol, minutes, code) => {
  chain = new ReadyChain({}, testGenesis({ protocol }));
  for (const [name, priority] of [['low', 1], ['high', 9]] as const) {
    admit(name, { cpuMillis: cpus(), priority });
    chain.place(name);
  }
  chain.move('low', 'Released');
  admit('late', { priority: 1 });
  chain.commit([], chain.nextTime + minutes * 60_000);
  chain.run('node-operator', 'node.beat', { nodes: ['eu-1'] });
  expect(chain.place('late')).toMatchObject({ code });
});

it.each([[1, 'eu-2'], [2, 'eu-1']])('by version %i, between a node in use and an empty one with a soft taint a pod goes to %s', (protocol, wanted) => {
  chain = new ReadyChain({}, testGenesis({ protocol }));
  admit('first', { cpuMillis: cpus() / 2 });
  chain.place('first');
  chain.commit([chain.sign('node-operator', 'node.commit', nodeCommit('eu-2')), chain.sign('operator', 'node.report', nodeReport('eu-2', { taints: [{ key: 'spot', effect: 'PreferNoSchedule' }] }))]);
  admit('second', {});
  expect(chain.place('second').details).toMatchObject({ node: wanted });
});
