import { beforeEach, describe, expect, it } from 'vitest';
import { sha256OfJson } from '../../../crypto/canonicalJson.js';
import { stateKeys, type PolicySetPointer, type PolicySetRecord } from '../../types.js';
import { nestedInLoops } from '../../../policy/testing/builders.js';
import { governedGenesis } from '../testing/governedChain.js';
import { agreementDeploy, clusterPut, CLUSTER, policyPut, rulePut, uidOf, workloadPut } from '../testing/samplePayloads.js';
import { TestChain } from '../testing/testChain.js';
import { keyOf, testGenesis } from '../testing/testGenesis.js';
import { policySetAt } from './policySet.js';

let chain: TestChain;
beforeEach(() => {
  chain = new TestChain();
});
const POLICY = 'geographic-data-sovereignty';
const pointer = () => chain.record<PolicySetPointer>(stateKeys.currentPolicySet)!;
const members = () => chain.record<PolicySetRecord>(stateKeys.policySet(pointer().policyHeight))!.members;
const put = (generation: number, description = '', uid = uidOf(POLICY)) =>
  chain.run('operator', 'policy.put', policyPut(POLICY, { generation, uid, spec: { ...policyPut().spec, description } }));

describe('versions', () => {
  it('are made by changes only, one a block, and are never changed again', () => {
    put(1);
    const first = chain.state.get(stateKeys.policySet(1));
    expect(pointer()).toEqual({ policyHeight: 1, recent: [{ policyHeight: 0, replacedAt: chain.header.timestamp }] });
    chain.commit([]);
    expect(pointer().policyHeight).toBe(1);
    chain.commit([chain.sign('operator', 'rule.put', rulePut()), chain.sign('operator', 'cluster.put', clusterPut())]);
    expect(pointer().policyHeight).toBe(3);
    expect(members().map(({ kind, name }) => `${kind}/${name}`)).toEqual([`BisoPolicy/${POLICY}`, `EncCluster/${CLUSTER}`, 'TrafficRule/eu-to-us']);
    expect(chain.state.get(stateKeys.policySet(1))).toBe(first);
  });

  it('name their members by the hash of a spec that is kept', () => {
    put(1, 'first');
    const [before] = members();
    put(2, 'second');
    const [after] = members();
    expect(after).toMatchObject({ kind: 'BisoPolicy', name: POLICY, uid: uidOf(POLICY), generation: 2 });
    for (const [member, description] of [
      [before!, 'first'],
      [after!, 'second'],
    ] as const) {
      const spec = chain.record(stateKeys.object(member.hash));
      expect(spec).toMatchObject({ description });
      expect(sha256OfJson(spec)).toBe(member.hash);
    }
  });

  it('are read back with their specs, as the same object', () => {
    chain.commit([
      chain.sign('operator', 'policy.put', policyPut()),
      chain.sign('operator', 'rule.put', rulePut()),
      chain.sign('operator', 'cluster.put', clusterPut()),
      chain.sign('operator', 'agreement.deploy', agreementDeploy()),
    ]);
    const set = policySetAt(chain.state, 1)!;
    expect(set).toMatchObject({
      policyHeight: 1,
      clusters: [{ name: CLUSTER, uid: uidOf(CLUSTER), generation: 1, spec: clusterPut().spec }],
      policies: [{ name: POLICY, spec: policyPut().spec }],
      rules: [{ name: 'eu-to-us', spec: rulePut().spec }],
      agreements: [{ name: 'payments', state: 'InForce' }],
    });
    expect(policySetAt(chain.state, 1)).toBe(set);
    expect(policySetAt(chain.state, 2)).toBeUndefined();
  });

  it('of two proposals for one height are not taken for each other', () => {
    const other = new TestChain();
    put(1, 'ours');
    other.run('operator', 'policy.put', policyPut(POLICY, { spec: { ...policyPut().spec, description: 'theirs' } }));
    const description = (of: TestChain) => policySetAt(of.state, 1)!.policies[0]!.spec.description;
    expect([description(chain), description(other), description(chain)]).toEqual(['ours', 'theirs', 'ours']);
  });

  it('remember when they were replaced, as long as a verdict may name them', () => {
    put(1);
    put(2, 'second');
    const replaced = chain.header.timestamp;
    expect(pointer().recent.map(({ policyHeight }) => policyHeight)).toEqual([0, 1]);
    chain.commit([chain.sign('operator', 'policy.put', policyPut(POLICY, { generation: 3 }))], replaced + 60_000);
    expect(pointer().recent).toContainEqual({ policyHeight: 1, replacedAt: replaced });
    chain.commit([chain.sign('operator', 'policy.put', policyPut(POLICY, { generation: 4 }))], replaced + 60_002);
    expect(pointer().recent.map(({ policyHeight }) => policyHeight)).toEqual([2, 3]);
  });

  it('do not depend on the order of changes to different objects', () => {
    const puts = (of: TestChain) => [
      of.sign('operator', 'policy.put', policyPut('a')),
      of.sign('operator', 'policy.put', policyPut('b')),
      of.sign('operator', 'rule.put', rulePut('c')),
      of.sign('operator', 'cluster.put', clusterPut()),
    ];
    const other = new TestChain();
    const [forward, backward] = [chain.commit(puts(chain)), other.commit(puts(other).reverse())];
    // The histories of receipts have an order; everything else is the same.
    const unordered = ({ changes }: typeof forward) => changes.filter(([key]) => !key.startsWith('history/')).toSorted(([a], [b]) => (a < b ? -1 : 1));
    expect(unordered(backward)).toEqual(unordered(forward));
    expect(backward.logRoot).not.toBe(forward.logRoot);
  });
});

describe('put', () => {
  type Version = [generation: number, description: string, uid?: string];
  const cases: [name: string, before: Version[], last: Version, becomes: { outcome: string; code: string; generation: number }][] = [
    ['a new object', [], [1, 'a'], { outcome: 'applied', code: 'Registered', generation: 1 }],
    ['the same again', [[1, 'a']], [1, 'a'], { outcome: 'applied', code: 'Unchanged', generation: 1 }],
    ['a new generation', [[1, 'a']], [2, 'b'], { outcome: 'applied', code: 'Updated', generation: 2 }],
    ['a new generation of the same spec', [[1, 'a']], [2, 'a'], { outcome: 'applied', code: 'Updated', generation: 2 }],
    ['an older generation', [[2, 'a']], [1, 'b'], { outcome: 'refused', code: 'StaleGeneration', generation: 2 }],
    ['the same generation with another spec', [[1, 'a']], [1, 'b'], { outcome: 'refused', code: 'GenerationConflict', generation: 1 }],
    ['an object made anew', [[5, 'a']], [1, 'b', 'new-uid'], { outcome: 'applied', code: 'Updated', generation: 1 }],
  ];
  it.each(cases)('%s', (_name, before, last, { outcome, code, generation }) => {
    for (const version of before) put(...version);
    expect(put(...last)).toMatchObject({ outcome, code, object: { kind: 'BisoPolicy', name: POLICY } });
    expect(members()[0]!.generation).toBe(generation);
  });

  it('refuses what the spec means to get wrong, naming the field and the cure', () => {
    const [rule] = policyPut().spec.rules;
    const spec = { ...policyPut().spec, rules: [{ ...rule!, requirement: { expression: 'pod.labels[' } }] };
    const result = chain.run('operator', 'policy.put', policyPut(POLICY, { spec }));
    expect(result).toMatchObject({ outcome: 'refused', code: 'InvalidSpec' });
    expect(result.reason).toContain('spec.rules[0].requirement.expression');
    expect(pointer().policyHeight).toBe(0);
  });

  it.each([
    ['lists in lists that grow with each loop', { rules: [{ ...policyPut().spec.rules[0]!, requirement: { expression: nestedInLoops(24, (values) => `[${values.join()}]`) } }] }, 'spec.rules[0].requirement.expression'],
    ['one key for two approvers', { exceptionApproval: { required: 2, approvers: ['a', 'b'].map((name) => ({ name, publicKey: keyOf('bank').publicKey })) } }, 'spec.exceptionApproval.approvers[1].publicKey'],
  ])('refuses %s since protocol version 2; what was taken in before stays so', (_name, changes, path) => {
    const payload = policyPut(POLICY, { spec: { ...policyPut().spec, ...changes } });
    expect(chain.run('operator', 'policy.put', payload)).toMatchObject({ outcome: 'applied', code: 'Registered' });
    expect(new TestChain(testGenesis({ protocol: 2 })).run('operator', 'policy.put', payload)).toMatchObject({ outcome: 'refused', code: 'InvalidSpec', reason: expect.stringContaining(path) as string });
  });

  it('refuses, since protocol version 2, a policy with which all would take too much memory, but none that makes it less', () => {
    const large = new TestChain(governedGenesis({ protocol: 2 }));
    const [rule] = policyPut().spec.rules;
    const specOf = (length: number) => ({ ...policyPut().spec, rules: Array.from({ length }, (_, index) => ({ ...rule!, name: `r${index}`, requirement: { expression: `pod.priority in [${'1,'.repeat(200)}${index}]` } })) });
    const putLarge = (name: string, length: number, generation = 1) => large.run('operator', 'policy.put', policyPut(name, { generation, spec: specOf(length) }));
    const propose = (...names: string[]) => large.run('bank', 'proposal.submit', { title: 't', reason: '', content: { kind: 'PolicyChange', changes: names.map((name) => ({ do: 'putPolicy', name, spec: specOf(64) })) } }).code;
    expect(['a', 'b', 'c', 'd'].map((name) => putLarge(name, 64).outcome)).not.toContain('refused');
    expect([propose('a', 'e'), propose('e', 'f'), putLarge('e', 64).code]).toEqual(['Proposed', 'LimitReached', 'Registered']);
    expect(putLarge('f', 64)).toMatchObject({ code: 'LimitReached', reason: expect.stringContaining('bytes of memory') as string });
    expect([putLarge('a', 1, 2).outcome, putLarge('f', 64).outcome]).toEqual(['applied', 'applied']);
  });

  const bytes = `string(b"${'a'.repeat(650)}")`;
  it.each([
    ['has types that fill the memory', `[1]${'.map(x,{{x:x}:{x:x}})'.repeat(14)}.size()>0`, 'computes a key of a map'],
    ['makes a text of bytes that fills the memory', `${bytes}.split("").join(${bytes}).split("").join(${bytes}).size() < 0`, 'steps on the largest request'],
    ['takes long to give the same for all', `"${'a'.repeat(300)}".split("").join("${'b'.repeat(290)}").lowerAscii() == ""`, 'reads nothing of the request'],
  ])('refuses, since protocol version 2, anybody’s proposal whose expression %s', (_, expression, reason) => {
    const spec = { ...policyPut().spec, rules: [{ ...policyPut().spec.rules[0]!, requirement: { expression } }] };
    const content = { kind: 'PolicyChange' as const, changes: [{ do: 'putPolicy' as const, name: POLICY, spec }] };
    const result = new TestChain(governedGenesis({ protocol: 2 })).run('bank', 'proposal.submit', { title: 't', reason: '', content });
    expect(result).toMatchObject({ outcome: 'refused', reason: expect.stringContaining(reason) as string });
    // Nor is it looked at for who cannot leave the deposit.
    expect(new TestChain(testGenesis({ protocol: 2 })).run('bank', 'proposal.submit', { title: 't', reason: '', content })).toMatchObject({ code: 'InsufficientFunds' });
  });

  it('bounds, since protocol version 2, what all policies may cost together', () => {
    const [rule] = policyPut().spec.rules;
    const spec = (rules: number) => ({ ...policyPut().spec, rules: Array.from({ length: rules }, (_, i) => ({ ...rule!, name: `r${i}`, requirement: { expression: 'pod.containers.all(c, pod.labels.all(k, k in ["a", "b"] == false))' } })) });
    const dear = (index: number, changes: object = {}) => policyPut(`dear-${index}`, { spec: spec(3), ...changes });
    const newer = new TestChain(testGenesis({ protocol: 2 }));
    for (const one of [newer, chain]) one.commit(Array.from({ length: 20 }, (_, index) => one.sign('operator', 'policy.put', dear(index))));
    expect(newer.run('operator', 'policy.put', dear(20))).toMatchObject({ outcome: 'refused', code: 'LimitReached', reason: expect.stringMatching(/with BisoPolicy dear-20, all policies and rules may take \d+ steps/) as string });
    expect(newer.run('operator', 'policy.put', dear(0, { generation: 2, spec: spec(2) })).code).toBe('Updated');
    expect(newer.run('operator', 'policy.put', policyPut()).code).toBe('Registered');
    expect(chain.run('operator', 'policy.put', dear(20)).code).toBe('Registered');
  });

  it('keeps the cluster id with one cluster', () => {
    chain.run('operator', 'cluster.put', clusterPut());
    const otherId = { ...clusterPut().spec, clusterId: '00000000-0000-4000-8000-000000000000' };
    expect(chain.run('operator', 'cluster.put', clusterPut({ generation: 2, spec: otherId }))).toMatchObject({
      outcome: 'refused',
      code: 'Immutable',
    });
    expect(chain.run('operator', 'cluster.put', clusterPut({ name: 'second' }))).toMatchObject({ outcome: 'refused', code: 'Exists' });
    expect(chain.run('operator', 'cluster.put', clusterPut({ name: 'second', spec: otherId }))).toMatchObject({ outcome: 'applied' });
  });

  it('does not change the state when it is refused, but for the receipt and its fee', () => {
    put(2, 'a');
    const before = chain.state.entries();
    put(1, 'b');
    const changed = chain.state.entries().filter(([key, value]) => before.find(([other]) => other === key)?.[1] !== value);
    expect([...new Set(changed.map(([key]) => key.split('/')[0]))]).toEqual(['account', 'history', 'seen', 'supply']);
  });
});

describe('remove', () => {
  it('takes the object out of the set, once, and only the one with that uid', () => {
    put(1);
    expect(chain.run('operator', 'policy.remove', { name: POLICY, uid: 'other' })).toMatchObject({ outcome: 'applied', code: 'Absent' });
    expect(members()).toHaveLength(1);
    expect(chain.run('operator', 'policy.remove', { name: POLICY, uid: uidOf(POLICY) })).toMatchObject({ code: 'Removed' });
    expect(members()).toEqual([]);
    expect(chain.run('operator', 'policy.remove', { name: POLICY, uid: uidOf(POLICY) })).toMatchObject({ code: 'Absent' });
  });

  it('keeps a cluster that has workloads', () => {
    chain.run('operator', 'cluster.put', clusterPut());
    chain.run('operator', 'workload.put', workloadPut());
    const removal = { name: CLUSTER, uid: uidOf(CLUSTER) };
    expect(chain.run('operator', 'cluster.remove', removal)).toMatchObject({ outcome: 'refused', code: 'InUse' });
    chain.run('operator', 'workload.remove', { namespace: 'payments', name: 'eu-payments', uid: uidOf('eu-payments') });
    expect(chain.run('operator', 'cluster.remove', removal)).toMatchObject({ outcome: 'applied', code: 'Removed' });
  });
});
