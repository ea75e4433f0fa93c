// What pods ask of one another and of their nodes: affinity, anti-affinity, spread, preferences, extended resources, preemption.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { aNode, aPolicySet, euOnly, someFacts } from '../testing/builders.js';
import type { LedgerNode } from '../types.js';
import { place, type Others } from './place.js';
import type { PlacedPod, PodConstraints, PodTerm } from './podConstraints.js';
import { preemption, shifted } from './preempt.js';

const set = aPolicySet({ policies: [euOnly] });
const ZONE = 'topology.kubernetes.io/zone';
const zoned = (name: string, zone: string, given: Partial<LedgerNode> = {}) => aNode(name, { zone, ...given });
const nodes = [zoned('a1', 'a'), zoned('a2', 'a'), zoned('b1', 'b'), zoned('c1', 'c')];
const on = (node: string, labels: Record<string, string> = {}, given: Partial<PlacedPod> = {}): PlacedPod => ({
  uid: `${node}-${JSON.stringify(labels)}`, namespace: 'payments', name: 'p', node, labels, priority: 0, cpuMillis: 100, memoryBytes: 100, storageBytes: 0, ...given,
});
const others = (...placed: PlacedPod[]): Others => ({ placed: (only) => placed.filter(({ namespace }) => only === undefined || namespace === only), repelling: placed.filter(({ awayFromPods }) => awayFromPods) });
const term = (app: string, given: Partial<PodTerm> = {}): PodTerm => ({ topologyKey: ZONE, namespaces: ['payments'], selector: { matchLabels: { app } }, ...given });
const asking = (constraints: PodConstraints, pod = {}) => someFacts({ pod: { constraints, ...pod } });
const zoneOf = (name: string | null) => nodes.find((node) => node.name === name)?.zone ?? null;

describe('required terms', () => {
  const web = { app: 'web' };
  it.each<[string, PodConstraints, object, Others, (string | null)[]]>([
    ['near a pod', { nearPods: [term('db')] }, {}, others(on('b1', { app: 'db' })), ['b']],
    ['near no pod of another namespace', { nearPods: [term('db')] }, {}, others(on('b1', { app: 'db' }, { namespace: 'other' })), [null]],
    ['near a pod of another namespace that it names', { nearPods: [term('db', { namespaces: ['other'] })] }, {}, others(on('b1', { app: 'db' }, { namespace: 'other' })), ['b']],
    ['the first of its kind begins anywhere', { nearPods: [term('web')] }, { labels: web }, others(on('b1', { app: 'db' })), ['a', 'b', 'c']],
    ['the second goes to the first', { nearPods: [term('web')] }, { labels: web }, others(on('c1', web)), ['c']],
    ['away from a pod', { awayFromPods: [term('web')] }, {}, others(on('a1', web), on('c1', web)), ['b']],
    ['away from all places', { awayFromPods: [term('web')] }, {}, others(on('a1', web), on('b1', web), on('c1', web)), [null]],
    ['kept away by a pod that asks for it', {}, { labels: web }, others(on('a1', {}, { awayFromPods: [term('web')] }), on('b1', {}, { uid: 'x', awayFromPods: [term('web')] })), ['c']],
    ['not kept away by what does not concern it', {}, { labels: web }, others(on('a1', {}, { awayFromPods: [term('db')] })), ['a', 'b', 'c']],
    ['spread: the emptiest places', { spread: [{ topologyKey: ZONE, maxSkew: 1, minDomains: 1, hard: true, selector: { matchLabels: web } }] }, { labels: web }, others(on('a1', web)), ['b', 'c']],
    ['spread: places where it may not be do not count', { spread: [{ topologyKey: ZONE, maxSkew: 1, minDomains: 1, hard: true, selector: { matchLabels: web } }] }, { labels: web, nodeSelector: { [ZONE]: 'a' } }, others(on('a1', web)), ['a']],
    ['spread: fewer places than asked for count as empty', { spread: [{ topologyKey: ZONE, maxSkew: 1, minDomains: 4, hard: true, selector: { matchLabels: web } }] }, { labels: web }, others(on('a1', web), on('b1', web), on('c1', web)), [null]],
  ])('%s', (_name, constraints, pod, around, zones) => {
    const chosen = Array.from({ length: 12 }, (_, i) => place(nodes, set, { ...asking(constraints, pod), object: { ...someFacts().object, uid: `uid-${i}` } }, around).node);
    expect(new Set(chosen.map(zoneOf))).toEqual(new Set(zones));
  });

  it('says which neighbours keep a pod waiting', () => {
    const { message } = place(nodes, set, asking({ nearPods: [term('db')] }), others());
    expect(message).toBe('waiting: 4 nodes without the pods that it must be near');
  });
});

describe('the node policies of a spread', () => {
  const web = { app: 'web' };
  const taints = [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' as const }];
  const spread = (policies: object) => ({ topologyKey: ZONE, maxSkew: 1, minDomains: 1, hard: true, selector: { matchLabels: web }, ...policies });
  const [honour, ignore] = [{ nodeTaintsPolicy: 'Honor' }, { nodeAffinityPolicy: 'Ignore' }];
  const onlyA = { nodeSelector: { [ZONE]: 'a' } };

  it.each<[string, object[], object, string | null]>([
    ['a tainted zone counts as empty', [{}], {}, null],
    ['unless taints are honoured', [honour], {}, 'a1'],
    ['by every constraint', [honour, {}], {}, null],
    ['and it counts for a pod that tolerates them', [honour], { tolerations: [{ operator: 'Exists' }] }, 'b1'],
    ['a zone that the pod does not select does not count', [{}], onlyA, 'a1'],
    ['unless its selector is ignored', [ignore], onlyA, null],
    ['and then its taints can be honoured', [{ ...ignore, ...honour }], onlyA, 'a1'],
  ])('%s', (_name, policies, pod, node) => {
    const facts = asking({ spread: policies.map(spread) }, { labels: web, ...pod });
    expect(place([zoned('a1', 'a'), zoned('b1', 'b', { taints })], set, facts, { ...others(on('a1', web)), version: 2 }).node).toBe(node);
  });
});

describe.each([1, 2])('by version %i of the rules', (version) => {
  const isNew = version === 2;
  const web = { app: 'web' };
  const HOST = 'kubernetes.io/hostname';
  const hosted = (name: string, given: Partial<LedgerNode> = {}) => aNode(name, { labels: { [HOST]: name }, ...given });
  const spread = (topologyKey: string) => ({ topologyKey, maxSkew: 1, minDomains: 1, hard: true, selector: { matchLabels: web } });
  const chosen = (all: LedgerNode[], facts: ReturnType<typeof someFacts>, ...placed: PlacedPod[]) => place(all, set, facts, { ...others(...placed), version }).node;

  it.each<[string, LedgerNode, PodConstraints]>([
    ['a node where no policy lets the pod be', hosted('us', { region: 'US' }), { spread: [spread(HOST)] }],
    ['a lost node, whose pods are to be placed elsewhere', hosted('lost', { lost: 'it was not heard' }), { spread: [spread(HOST)] }],
    ['a node without a label that it is spread over, too', hosted('zoneless', { zone: '' }), { spread: [spread(HOST), spread(ZONE)] }],
  ])('%s keeps a pod waiting: only until version 2', (_name, empty, constraints) =>
    expect(chosen([hosted('n'), empty], asking(constraints, { labels: web }), on('n', web))).toBe(isNew ? 'n' : null));

  it('is near a pod only if all its terms mean that one: since version 2', () => {
    const both = { app: 'db', tier: 'gold' };
    const near = (labels: object) => asking({ nearPods: [term('db'), term('', { selector: { matchLabels: { tier: 'gold' } } })] }, { labels });
    const zone = [zoned('b1', 'b')];
    expect(chosen(zone, near({}), on('b1', both))).toBe('b1');
    expect(chosen(zone, near({}), on('b1', { app: 'db' }), on('b1', { tier: 'gold' }))).toBe(isNew ? null : 'b1');
    expect(chosen(zone, near(both), on('b1', { app: 'db' }))).toBe(isNew ? 'b1' : null);
  });

  it('pods on nodes where it may not be count for its spread: only until version 2', () => {
    const all = [zoned('a1', 'a', { labels: { disk: 'ssd' } }), zoned('a2', 'a'), zoned('b1', 'b', { labels: { disk: 'ssd' } })];
    const facts = asking({ spread: [spread(ZONE)] }, { labels: web, nodeSelector: { disk: 'ssd' } });
    expect(chosen(all, facts, on('a2', web, { uid: 'x' }), on('a2', web), on('b1', web))).toBe(isNew ? 'a1' : 'b1');
  });

  /** Places so many pods one after the other; how many are on each node then. */
  function spreadOf(count: number, all: LedgerNode[], pod: object): number[] {
    let now = all;
    const placed: PlacedPod[] = [];
    for (let i = 0; i < count; i += 1) {
      const facts = someFacts({ pod, object: { ...someFacts().object, uid: `uid-${i}` } });
      const name = chosen(now, facts, ...placed)!;
      const { labels, cpuMillis, memoryBytes } = facts.pod!;
      const one = on(name, labels, { uid: `uid-${i}`, cpuMillis, memoryBytes });
      placed.push(one);
      now = now.map((node) => (node.name === name ? { ...node, allocated: shifted(node.allocated, one, 1) } : node));
    }
    return all.map(({ name }) => placed.filter(({ node }) => node === name).length);
  }
  const GIB = 2 ** 30;
  const machine = (name: string, cpuMillis: number) =>
    hosted(name, { capacity: { ...aNode(name).capacity, cpuMillis: 4_000, memoryBytes: 16 * GIB }, allocated: { cpuMillis, memoryBytes: cpuMillis * 4 * 2 ** 20, storageBytes: 0, pods: cpuMillis / 500 } });
  const machines = [machine('new', 0), machine('old-1', 2_000), machine('old-2', 2_000)];

  it.each(['pod-template-hash', 'rollouts-pod-template-hash'])('replicas are kept apart, though one node is emptier: since version 2 (%s)', (label) =>
    expect(spreadOf(3, machines, { labels: { [label]: 'h' }, cpuMillis: 100, memoryBytes: GIB / 4 })).toEqual(isNew ? [1, 1, 1] : [3, 0, 0]));
  it('pods that request nothing do not all go to one node: since version 2', () => {
    const [first, ...rest] = spreadOf(60, machines, { cpuMillis: 0, memoryBytes: 0 });
    if (isNew) for (const count of rest) expect(count).toBeGreaterThan(10);
    else expect(first).toBe(60);
  });
});

describe('host ports', () => {
  const serving = (...hostPorts: number[]) => someFacts({ pod: { containers: [{ name: 'c', image: 'i', hostPorts }, { name: 'i', image: 'i', kind: 'init', hostPorts: [22] }] } });
  const proxied = { ...aNode('n'), others: { hostPorts: [443] } };
  it.each<[string, LedgerNode, PlacedPod[], string]>([
    ['not where another pod has one', aNode('n'), [on('n', {}, { hostPorts: [1, 80] })], 'waiting: 1 node with another pod on hostPort 80'],
    ['not where a pod has one that the chain did not place', proxied, [], 'waiting: 1 node with another pod on hostPort 443'],
    ['where they have others', aNode('n'), [on('n', {}, { hostPorts: [22, 81] }), on('m', {}, { hostPorts: [80] })], 'placed on n'],
  ])('%s', (_name, node, placed, says) => expect(place([node], set, serving(80, 443), others(...placed)).message).toContain(says));
});

describe('preferences', () => {
  it.each<[string, PodConstraints, Others, string]>([
    ['a node label', { preferredNodes: [{ weight: 10, matchExpressions: [{ key: ZONE, operator: 'In', values: ['b'] }] }] }, others(), 'b'],
    ['the heavier of two', { preferredNodes: [{ weight: 10, matchExpressions: [{ key: ZONE, operator: 'In', values: ['b'] }] }, { weight: 90, matchExpressions: [{ key: ZONE, operator: 'In', values: ['c'] }] }] }, others(), 'c'],
    ['pods to be near', { preferredPods: [{ ...term('db'), weight: 5 }] }, others(on('b1', { app: 'db' })), 'b'],
    ['pods to be away from', { preferredPods: [{ ...term('db'), weight: -5 }] }, others(on('a1', { app: 'db' }), on('b1', { app: 'db' })), 'c'],
    ['soft spread', { spread: [{ topologyKey: ZONE, maxSkew: 1, minDomains: 1, hard: false, selector: { matchLabels: { app: 'db' } } }] }, others(on('a1', { app: 'db' }), on('c1', { app: 'db' })), 'b'],
  ])('%s', (_name, constraints, around, zone) => expect(zoneOf(place(nodes, set, asking(constraints), around).node)).toBe(zone));
});

describe('extended resources', () => {
  const gpus = (count: number, taken = 0) => aNode('g', { capacity: { ...aNode('g').capacity, extended: { 'nvidia.com/gpu': count } }, allocated: { ...aNode('g').allocated, extended: { 'nvidia.com/gpu': taken } } });
  it.each<[string, LedgerNode, string]>([
    ['where there are enough', gpus(2), 'placed on g'],
    ['not where they are taken', gpus(2, 1), 'waiting: 1 EU node lacks nvidia.com/gpu'],
    ['not where nobody committed any', aNode('n'), 'waiting: 1 EU node lacks nvidia.com/gpu'],
  ])('%s', (_name, node, says) => expect(place([node], set, asking({ extended: { 'nvidia.com/gpu': 2 } })).message).toContain(says));
});

describe('preemption', () => {
  const full = (name: string) => aNode(name, { allocated: { cpuMillis: 4_000, memoryBytes: 400, storageBytes: 0, pods: 4 } });
  const pods = (node: string, ...priorities: number[]) => priorities.map((priority, i) => on(node, {}, { uid: `${node}-${i}`, priority, cpuMillis: 1_000 }));
  const important = (cpuMillis: number, given = {}) => someFacts({ pod: { priority: 100, cpuMillis, ...given } });
  it.each<[string, LedgerNode[], PlacedPod[], ReturnType<typeof important>, string[] | undefined]>([
    ['the least important, as few as needed', [full('n')], pods('n', 5, 1, 9, 3), important(2_000), ['n-3', 'n-1']],
    ['nobody of its own priority', [full('n')], pods('n', 100, 100, 100, 100), important(1_000), undefined],
    ['nobody where it would not help', [full('n')], pods('n', 1, 100, 100, 100), important(2_000), undefined],
    ['on the node whose victims matter least', [full('m'), full('n')], [...pods('m', 9, 9, 9, 9), ...pods('n', 9, 9, 9, 2)], important(1_000), ['n-3']],
    ['nobody on a node where it may not be', [{ ...full('n'), region: 'US' }], pods('n', 1, 1, 1, 1), important(1_000), undefined],
    ['nobody when it never preempts', [full('n')], pods('n', 1, 1, 1, 1), important(1_000, { constraints: { neverPreempts: true } }), undefined],
  ])('%s', (_name, all, placed, facts, victims) => expect(preemption(all, set, facts, placed)?.victims).toEqual(victims));

  it('frees enough, takes nobody as important, and no victim in vain', async () => {
    const arbitraryPods = fc.array(fc.record({ priority: fc.integer({ min: 0, max: 200 }), cpuMillis: fc.integer({ min: 1, max: 1_500 }) }), { minLength: 1, maxLength: 8 });
    await fc.assert(fc.property(arbitraryPods, fc.integer({ min: 1, max: 3_000 }), (given, cpu) => {
      const placed = given.map((pod, i) => on('n', {}, { uid: `u${i}`, ...pod }));
      const node = aNode('n', { allocated: placed.reduce((taken, pod) => shifted(taken, pod, 1), aNode('n').allocated) });
      fc.pre(node.allocated.cpuMillis <= node.capacity.cpuMillis && node.allocated.cpuMillis + cpu > node.capacity.cpuMillis);
      const found = preemption([node], set, important(cpu), placed);
      fc.pre(found !== undefined);
      const victims = placed.filter(({ uid }) => found!.victims.includes(uid));
      const without = (gone: PlacedPod[]) => ({ ...node, allocated: gone.reduce((taken, pod) => shifted(taken, pod, -1), node.allocated) });
      expect(victims.every(({ priority }) => priority < 100)).toBe(true);
      expect(place([without(victims)], set, important(cpu)).node).toBe('n');
      for (const spared of victims) expect(place([without(victims.filter((pod) => pod !== spared))], set, important(cpu)).node).toBeNull();
    }));
  });
});

describe('properties under constraints', () => {
  const labels = fc.constantFrom<Record<string, string>[]>({ app: 'web' }, { app: 'db' }, {});
  const placedPods = fc.array(fc.record({ node: fc.constantFrom('a1', 'a2', 'b1', 'c1'), labels }), { maxLength: 8 }).map((pods) => pods.map((pod, i) => on(pod.node, pod.labels, { uid: `u${i}` })));
  const constraints = fc.record({
    nearPods: fc.option(fc.constant([term('db')]), { nil: undefined }),
    awayFromPods: fc.option(fc.constant([term('web', { topologyKey: 'kubernetes.io/hostname' })]), { nil: undefined }),
    spread: fc.option(fc.constant([{ topologyKey: ZONE, maxSkew: 1, minDomains: 1, hard: true, selector: { matchLabels: { app: 'web' } } }]), { nil: undefined }),
  }).map((all) => Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as PodConstraints);
  const hosted = nodes.map((node) => ({ ...node, labels: { 'kubernetes.io/hostname': node.name } }));

  it('holds every hard constraint, the same whatever the order of nodes and pods', async () => {
    await fc.assert(fc.property(placedPods, constraints, labels, (placed, asked, own) => {
      const facts = asking(asked, { labels: own });
      const { node, message } = place(hosted, set, facts, others(...placed));
      expect(place(hosted.toReversed(), set, facts, others(...placed.toReversed()))).toMatchObject({ node, message });
      fc.pre(node !== null);
      const inZone = placed.filter((pod) => zoneOf(pod.node) === zoneOf(node));
      if (asked.nearPods) expect(inZone.some((pod) => pod.labels.app === 'db') || (own.app === 'db' && placed.every((pod) => pod.labels.app !== 'db'))).toBe(true);
      if (asked.awayFromPods) expect(placed.some((pod) => pod.node === node && pod.labels.app === 'web')).toBe(false);
      if (asked.spread) {
        const counts = ['a', 'b', 'c'].map((zone) => placed.filter((pod) => zoneOf(pod.node) === zone && pod.labels.app === 'web').length + (zone === zoneOf(node) && own.app === 'web' ? 1 : 0));
        const before = placed.filter((pod) => zoneOf(pod.node) === zoneOf(node) && pod.labels.app === 'web').length;
        expect(counts[['a', 'b', 'c'].indexOf(zoneOf(node)!)]! - Math.min(...['a', 'b', 'c'].map((zone) => placed.filter((pod) => zoneOf(pod.node) === zone && pod.labels.app === 'web').length))).toBeLessThanOrEqual(1);
        expect(before).toBeLessThanOrEqual(Math.min(...counts) + 1);
      }
    }));
  });

  it('is not led by who the pod is: pods that are alike get the same answer of the policies', async () => {
    await fc.assert(fc.property(fc.stringMatching(/^[a-z]{1,8}$/), (name) => {
      const alone = place(nodes, aPolicySet({ policies: [euOnly] }), someFacts({ object: { ...someFacts().object, name, uid: name } }));
      expect(place(nodes, set, someFacts({ object: { ...someFacts().object, name, uid: name } }))).toEqual(alone);
    }));
  });
});
