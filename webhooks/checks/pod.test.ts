// What a pod's facts say of it, which ways around the certified path are seen, and the identity that pods are given.
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { LABELS } from '../../api/labels.js';
import { admissionFacts } from '../../chain/ledger/admission/admissionShapes.js';
import type { DataFacts, PolicySet } from '../../policy/types.js';
import type { KubeObject } from '../admission/review.js';
import { ENFORCED, policySet, testContext, testPod, testRequest } from '../testing/samples.js';
import { ScriptedChain } from '../testing/scriptedChain.js';
import { checkEphemeralContainers, checkPod, identifyPod } from './pod.js';

const data: DataFacts = {
  classification: 'Restricted',
  sourceRegion: 'EU',
  destinationRegions: ['EU'],
  operationType: 'Process',
  regulations: ['GDPR'],
  agreements: ['payments-agreement'],
};
const withWorkload = () => {
  const context = testContext();
  context.client.register({ namespace: 'payments', name: 'shop', uid: 'w1', data });
  return context;
};
const guardsOf = async (object: KubeObject, context = withWorkload()) =>
  (await checkPod(testRequest({ object }), context))!.guards.map(({ name }) => name);
const spec = (more: object) => ({ containers: [{ name: 'main', image: 'demo:1' }], schedulerName: 'enc-scheduler', ...more });
const labels = (more: Record<string, string>) => ({ name: 'cart', labels: { ...testPod().metadata!.labels, ...more } });

it('says no more of a pod than validators take, or it would be let through without a receipt where nobody is held up', async () => {
  const volumes = Array.from({ length: 100 }, (_, index) => ({ name: `v${index}`, hostPath: { path: `/etc/${'x'.repeat(100)}${index}` } }));
  const facts = await checkPod(testRequest({ namespace: 'free', object: testPod({ spec: spec({ volumes }) }) }), withWorkload());
  expect(facts!.guards.map(({ name }) => name)).toEqual(['HostAccess']);
  expect(() => admissionFacts(facts, 'facts')).not.toThrow();
});

it('says of a namespace where nobody is held up only what tells that nothing enforces it: with all its labels there would be no receipt', async () => {
  const labelled = { [LABELS.enforced]: 'false', ...Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`l${index}`, ''])) };
  const context = { ...withWorkload(), namespaceLabels: () => Promise.resolve(labelled) };
  const facts = await checkPod(testRequest({ namespace: 'network-plugin', object: testPod({ spec: spec({ hostPID: true }) }) }), context);
  expect(facts).toMatchObject({ namespace: { labels: { [LABELS.enforced]: 'false' } }, guards: [{ name: 'HostAccess', action: 'audit' }] });
  expect(() => admissionFacts(facts, 'facts')).not.toThrow();
});

it('refuses a pod that would keep the network plugin from its nodes', async () => {
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/os', namespaces: ['network-plugin'], labelSelector: {} }] } };
  expect(await guardsOf(testPod({ spec: spec({ affinity }) }))).toEqual(['KeepsSystemPodsAway']);
});

describe('a namespace that is labelled to be enforced, while no EncCluster selects it', () => {
  const [{ spec: registered, ...named }] = policySet().clusters as [PolicySet['clusters'][number]];
  const ofOthers = { ...named, spec: { ...registered, enforcedNamespaceSelector: { matchLabels: { team: 'other' } } } };
  const contextOf = (watched: Record<string, string>, live = watched, clusters: PolicySet['clusters'] = []) => ({
    ...testContext(new ScriptedChain(policySet({ clusters }))),
    namespaceLabels: (_name: string, now = false) => Promise.resolve(now ? live : watched),
  });

  it.each([['none is registered', []], ['only that of others is', [ofOthers]]])('gets no pod where %s, with facts that validators take', async (_, clusters) => {
    const facts = admissionFacts(await checkPod(testRequest(), contextOf(ENFORCED, ENFORCED, clusters)), 'facts');
    expect(facts).toMatchObject({ cluster: null, guards: [{ name: 'NoEncCluster', action: 'reject_workload' }] });
  });

  it('gets pods as soon as the label is gone, whatever the watch says', async () => {
    expect(await checkPod(testRequest(), contextOf(ENFORCED, {}))).toBeNull();
  });

  it('keeps the pods that it has: they may be changed', async () => {
    const request = testRequest({ operation: 'UPDATE', oldObject: testPod(), object: testPod({ spec: { activeDeadlineSeconds: 1 } }) });
    expect(await checkPod(request, contextOf(ENFORCED))).toBeNull();
  });

  it.each(['kube-system', 'kube-public', 'enc-system', 'network-plugin'])('holds up no pod if it is %s, which nobody can enforce', async (namespace) => {
    expect(await checkPod(testRequest({ namespace }), contextOf(ENFORCED))).toBeNull();
  });
});

it.each([
  ['a skew', { spec: spec({ topologySpreadConstraints: [{ topologyKey: 'rack', maxSkew: 99_999 }] }) }, 'pod.constraints.spread[0].maxSkew is 99999'],
  ['a list', { spec: spec({ affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: Array.from({ length: 17 }, () => ({ weight: 1 })) } } }) }, 'pod.constraints.preferredNodes is an array of 17'],
])('refuses %s beyond the bounds of the ledger, with facts that it takes', async (_, changes, message) => {
  const { guards } = admissionFacts(await checkPod(testRequest({ object: testPod(changes) }), testContext()), 'facts');
  expect(guards).toMatchObject([{ name: 'NotRecordable', message: expect.stringContaining(message) as string }]);
});

it('says of a pod that it has scheduling gates, once validators take that', async () => {
  const object = testPod({ spec: spec({ schedulingGates: [{ name: 'queue' }] }) });
  const gated = async (protocol?: number) => (await checkPod(testRequest({ object }), testContext(new ScriptedChain(policySet(protocol ? { protocol } : {})))))!.pod!.gated;
  expect([await gated(), await gated(2)]).toEqual([undefined, true]);
});

it('tells validators the node policies of a spread that is demanded, where they differ from the defaults', async () => {
  const policies = { nodeAffinityPolicy: 'Ignore', nodeTaintsPolicy: 'Honor' };
  const terms = [policies, { nodeAffinityPolicy: 'Honor', nodeTaintsPolicy: 'Ignore' }, { ...policies, whenUnsatisfiable: 'ScheduleAnyway' }];
  const object = testPod({ spec: spec({ topologySpreadConstraints: terms.map((term) => ({ topologyKey: 'rack', ...term })) }) });
  const { guards, pod } = admissionFacts(await checkPod(testRequest({ object }), testContext()), 'facts');
  expect([guards, pod!.constraints!.spread!.map((term) => [term.nodeAffinityPolicy, term.nodeTaintsPolicy].join())]).toEqual([[], ['Ignore,Honor', ',', ',']]);
});

describe('checkPod on CREATE', () => {
  it.each<[string, KubeObject, string[]]>([
    ['a plain pod', testPod(), []],
    ['its own node', testPod({ spec: spec({ nodeName: 'us-1' }) }), ['NodeNamePreset']],
    ['another scheduler', testPod({ spec: spec({ schedulerName: 'mine' }) }), ['WrongScheduler']],
    ['no class', testPod({ metadata: { name: 'cart', labels: { [LABELS.dataRegion]: 'EU' } } }), ['MissingLabel']],
    ['neither class nor region', testPod({ metadata: { name: 'cart', labels: {} } }), ['MissingLabel', 'MissingLabel']],
    ['an unknown class', testPod({ metadata: labels({ [LABELS.dataClassification]: 'Secret' }) }), ['UnknownLabelValue']],
    ['an unknown region', testPod({ metadata: labels({ [LABELS.dataRegion]: 'MARS' }) }), ['UnknownLabelValue']],
    ['more than the operator could write into', testPod({ spec: spec({ containers: [{ name: 'main', image: 'demo:1', env: [{ name: 'A', value: 'x'.repeat(2 ** 20) }] }] }) }), ['TooLarge']],
    ['an unknown workload', testPod({ metadata: labels({ [LABELS.workload]: 'none' }) }), ['UnknownWorkload']],
    [
      'another class than its workload',
      testPod({ metadata: labels({ [LABELS.workload]: 'shop', [LABELS.dataClassification]: 'Public', [LABELS.operationType]: 'Process' }) }),
      ['LabelMismatch'],
    ],
    ['no class, though its workload has one', testPod({ metadata: { name: 'cart', labels: { [LABELS.workload]: 'shop', [LABELS.dataRegion]: 'EU', [LABELS.operationType]: 'Process' } } }), ['MissingLabel']],
    ['another cluster', testPod({ metadata: labels({ [LABELS.cluster]: 'us-cluster' }) }), ['LabelMismatch']],
    ['a mirror annotation', testPod({ metadata: { ...testPod().metadata, annotations: { 'kubernetes.io/config.mirror': 'x' } } }), ['MirrorPod']],
    [
      'requests that are no quantities',
      testPod({ spec: spec({ containers: [{ name: 'a', resources: { requests: { cpu: 'lots' } } }] }) }),
      ['UnreadableRequests'],
    ],
    [
      'everything wrong at once',
      testPod({ metadata: { name: 'cart', labels: { [LABELS.cluster]: 'x' } }, spec: { nodeName: 'n', containers: [] } }),
      ['NodeNamePreset', 'LabelMismatch', 'MissingLabel', 'MissingLabel'],
    ],
  ])('%s', async (_name, pod, guards) => expect(await guardsOf(pod)).toEqual(guards));

  it('takes the data of a known Workload, whatever the pod’s annotations leave out', async () => {
    const pod = testPod({ metadata: labels({ [LABELS.workload]: 'shop', [LABELS.operationType]: 'Process' }) });
    expect(await checkPod(testRequest({ object: pod }), withWorkload())).toMatchObject({ workload: { name: 'shop', uid: 'w1' }, data, guards: [] });
  });

  it('asks the API server itself before it takes a namespace for free: the watch may be behind', async () => {
    const context = testContext();
    context.namespaceLabels = (_name, now) => Promise.resolve(now ? ENFORCED : {});
    expect(await checkPod(testRequest(), context)).toMatchObject({ cluster: 'eu-cluster' });
  });

  it('gives a pod without a name yet one that can be recorded', async () => {
    const pod = testPod({ metadata: { generateName: 'cart-', name: undefined } });
    expect((await checkPod(testRequest({ name: '', object: pod }), testContext()))!.object.name).toBe('cart-*');
  });

  it('gives facts that the ledger takes, whatever the API server lets through', async () => {
    const key = fc.stringMatching(/^[a-z]([a-z0-9.-]{0,20}[a-z0-9])?$/);
    const small = fc.dictionary(key, fc.stringMatching(/^[A-Za-z0-9._-]{0,20}$/), { maxKeys: 5 });
    const toleration = fc.record(
      { key, operator: fc.constantFrom('Exists', 'Equal'), effect: fc.constantFrom('', 'NoSchedule') },
      { requiredKeys: [] },
    );
    const expression = fc.record(
      { key, operator: fc.constantFrom('In', 'Exists'), values: fc.array(key, { maxLength: 3 }) },
      { requiredKeys: ['key', 'operator'] },
    );
    const pods = fc.record({
      labels: small,
      nodeSelector: small,
      tolerations: fc.array(toleration, { maxLength: 3 }),
      terms: fc.array(fc.record({ matchExpressions: fc.array(expression, { maxLength: 3 }) }, { requiredKeys: [] }), { maxLength: 3 }),
      cpu: fc.oneof(fc.constantFrom('100m', '0.5', '2', '1e3', '10Gi'), fc.nat(64)),
      nodeName: fc.option(key, { nil: undefined }),
    });
    await fc.assert(
      fc.property(pods, async ({ labels: given, nodeSelector, tolerations, terms, cpu, nodeName }) => {
        const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms } } };
        const containers = [{ name: 'a', image: 'i', resources: { requests: { cpu } } }];
        const pod = testPod({
          metadata: { name: 'cart', uid: 'u', labels: given },
          spec: { containers, nodeSelector, tolerations, affinity, ...(nodeName === undefined ? {} : { nodeName }) },
        });
        const facts = JSON.parse(JSON.stringify(await checkPod(testRequest({ object: pod }), testContext()))) as unknown;
        expect(() => admissionFacts(facts, 'facts')).not.toThrow();
      }),
    );
  });

  it('keeps a verdict recordable when everything is wrong', async () => {
    const images = Object.fromEntries(Array.from({ length: 90 }, (_, i) => [`enc.metanode.io/x${i}`, 'y']));
    const before = testPod();
    const after = testPod({ metadata: labels(images) });
    const facts = await checkPod(testRequest({ operation: 'UPDATE', object: after, oldObject: before }), testContext());
    expect(facts!.guards).toHaveLength(64);
    expect(facts!.guards.at(-1)!.message).toContain('27 more');
    expect(() => admissionFacts(facts, 'facts')).not.toThrow();
  });
});

it('has facts that the ledger takes of who reaches into nodes from kube-system, whatever his name and the namespace’s labels are', async () => {
  const context = testContext();
  context.namespaceLabels = () => Promise.resolve(Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`x${i}`, 'y'])));
  const facts = await checkPod(testRequest({ namespace: 'kube-system', user: `system:${'x'.repeat(2_000)}`, object: testPod({ spec: spec({ hostPID: true }) }) }), context);
  expect(facts!.guards).toMatchObject([{ name: 'HostAccess', action: 'audit' }]);
  expect(() => admissionFacts(facts, 'facts')).not.toThrow();
});

describe('checkPod on UPDATE', () => {
  it.each<[string, KubeObject, string]>([
    ['an image', testPod({ spec: spec({ containers: [{ name: 'main', image: 'other:1' }] }) }), 'spec.containers'],
    ['tolerations', testPod({ spec: spec({ tolerations: [{ operator: 'Exists' }] }) }), 'spec.tolerations'],
    ['a node selector', testPod({ spec: spec({ nodeSelector: { a: 'b' } }) }), 'spec.nodeSelector'],
    ['the class', testPod({ metadata: labels({ [LABELS.dataClassification]: 'Public' }) }), `label ${LABELS.dataClassification}`],
    ['the workload', testPod({ metadata: labels({ [LABELS.workload]: 'other' }) }), `label ${LABELS.workload}`],
    ['its region', testPod({ metadata: labels({ [LABELS.region]: 'US' }) }), `label ${LABELS.region}`],
    [
      'the agreements',
      testPod({ metadata: { ...testPod().metadata, annotations: { 'enc.metanode.io/agreements': 'other' } } }),
      'annotation enc.metanode.io/agreements',
    ],
  ])('refuses a changed %s', async (_name, object, what) => {
    const facts = await checkPod(testRequest({ operation: 'UPDATE', object, oldObject: testPod() }), testContext());
    expect(facts!.guards).toMatchObject([{ name: 'ChangedAfterAdmission', message: expect.stringContaining(what) as string }]);
  });

  it('refuses labels that leave the operator no room to cut the pod off, but not to take some away, nor the operator itself', async () => {
    const withLabels = (count: number) => testPod({ metadata: labels(Object.fromEntries(Array.from({ length: count }, (_, index) => [`${'x'.repeat(250)}/${index}`, 'x'.repeat(63)]))) });
    const update = async (before: number, after: number, user = 'alice') =>
      (await checkPod(testRequest({ operation: 'UPDATE', user, oldObject: withLabels(before), object: withLabels(after) }), withWorkload()))?.guards.map(({ name }) => name);
    expect(await update(0, 100)).toBeUndefined();
    expect(await update(100, 4_000)).toEqual(['TooLarge']);
    expect(await update(4_100, 4_000)).toBeUndefined();
    expect(await update(4_000, 4_100, testContext().operatorUser)).toBeUndefined();
  });

  it.each<[phase: string, finalizers: string[], user: string, guards: string[] | undefined]>([
    ['Succeeded', [], 'alice', undefined],
    ['Running', [], 'alice', ['ChangedAfterAdmission']],
    ['Failed', ['job'], 'alice', ['ChangedAfterAdmission']],
    ['Failed', [], 'operator', ['OperatorElsewhere']],
  ])('another image in a pod that is %s, and keeps the finalizers %j, by %s: %j', async (phase, finalizers, user, guards) => {
    const { metadata, spec } = testPod();
    const oldObject = { metadata: { ...metadata, finalizers: ['job'] }, spec, status: { phase } };
    const object = { ...oldObject, metadata: { ...metadata, finalizers }, spec: { ...spec, containers: [{ name: 'main', image: 'mirror/other' }] } };
    expect((await checkPod(testRequest({ operation: 'UPDATE', user, object, oldObject }), testContext()))?.guards.map(({ name }) => name)).toEqual(guards);
  });

  it('refuses a mark by which a pod that breaks the law would go on for longer', async () => {
    const since = (time: string) => testPod({ metadata: { ...testPod().metadata, annotations: { 'runtime.enc.metanode.io/since': time } } });
    const change = { operation: 'UPDATE' as const, object: since('2026-11-23T12:04:00Z'), oldObject: since('2026-11-23T12:00:00Z') };
    expect((await checkPod(testRequest(change), testContext()))!.guards).toMatchObject([{ name: 'OperatorLabel', message: expect.stringContaining('annotation runtime.enc.metanode.io/since') as string }]);
    expect(await checkPod(testRequest({ ...change, user: 'operator' }), testContext())).toBeNull();
  });

  it.each([
    ['other labels', testPod({ metadata: labels({ app: 'cart' }) })],
    ['the node, which the binding sets', testPod({ spec: spec({ nodeName: 'eu-1' }) })],
    ['nothing', testPod()],
  ])('is not concerned with %s', async (_name, object) => {
    expect(await checkPod(testRequest({ operation: 'UPDATE', object, oldObject: testPod() }), testContext())).toBeNull();
  });
});

describe('checkEphemeralContainers', () => {
  it('refuses them in an enforced namespace only', async () => {
    const object = testPod({ spec: spec({ ephemeralContainers: [{ name: 'debugger' }] }) });
    const request = testRequest({ operation: 'UPDATE', subResource: 'ephemeralcontainers', object });
    expect((await checkEphemeralContainers(request, testContext()))!.guards).toMatchObject([
      { name: 'EphemeralContainer', message: expect.stringContaining('debugger') as string },
    ]);
    expect(await checkEphemeralContainers({ ...request, namespace: 'free' }, testContext())).toBeNull();
  });
});

describe('identifyPod', () => {
  it('asks validators for no Workload whose name cannot be one: nobody has validated the label yet', async () => {
    const context = withWorkload();
    const asked = vi.spyOn(context.client, 'getState');
    await identifyPod(testRequest({ object: testPod({ metadata: labels({ [LABELS.workload]: 'x'.repeat(1_000_000) }) }) }), context);
    expect(asked).not.toHaveBeenCalled();
  });

  type Patch = { op: string; path: string; value: unknown }[];
  /** JSON patch, as far as identifyPod uses it. */
  const apply = (pod: KubeObject, patch: Patch): KubeObject => {
    const patched = structuredClone(pod) as unknown as Record<string, unknown>;
    for (const { path, value } of patch) {
      const parts = path
        .slice(1)
        .split('/')
        .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
      const at = parts.slice(0, -1).reduce((object, part) => object[part] as Record<string, unknown>, patched);
      at[parts.at(-1)!] = value;
    }
    return patched as unknown as KubeObject;
  };

  it.each<[string, KubeObject, Record<string, string>, Record<string, string>]>([
    ['a bare pod', { metadata: { name: 'a' }, spec: {} }, { [LABELS.cluster]: 'eu-cluster' }, {}],
    [
      'a pod with labels',
      { metadata: { name: 'a', labels: { app: 'a' } }, spec: { schedulerName: 'default-scheduler' } },
      { app: 'a', [LABELS.cluster]: 'eu-cluster' },
      {},
    ],
    ['a pod for which GKE chose', { metadata: { name: 'a' }, spec: { schedulerName: 'gke.io/optimize-utilization-scheduler' } }, { [LABELS.cluster]: 'eu-cluster' }, {}],
    [
      'a pod of a Workload',
      { metadata: { name: 'a', labels: { [LABELS.workload]: 'shop' } }, spec: {} },
      {
        [LABELS.workload]: 'shop',
        [LABELS.cluster]: 'eu-cluster',
        [LABELS.dataClassification]: 'Restricted',
        [LABELS.dataRegion]: 'EU',
        [LABELS.operationType]: 'Process',
      },
      { 'enc.metanode.io/destination-regions': 'EU', 'enc.metanode.io/regulations': 'GDPR', 'enc.metanode.io/agreements': 'payments-agreement' },
    ],
  ])('completes %s, and adds nothing the second time', async (_name, pod, expectedLabels, expectedAnnotations) => {
    const patched = apply(pod, (await identifyPod(testRequest({ object: pod }), withWorkload())) as Patch);
    expect(patched.spec).toEqual({ schedulerName: 'enc-scheduler' });
    expect(patched.metadata).toMatchObject({ labels: expectedLabels });
    expect(patched.metadata!.annotations ?? {}).toEqual(expectedAnnotations);
    expect(await identifyPod(testRequest({ object: patched }), withWorkload())).toEqual([]);
  });

  it('leaves another scheduler’s name for the check to refuse', async () => {
    const pod = testPod({ spec: { schedulerName: 'mine' } });
    expect(await identifyPod(testRequest({ object: pod }), testContext())).toEqual([]);
  });
});
