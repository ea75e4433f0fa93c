// A cut that was made for a pod stays while the watch has not told of the pod's label yet, and goes when none came.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CUT_POLICY, LABELS, RUNTIME_LABELS } from '../../api/labels.js';
import { aPolicySet, aTrafficRule, NOON, someFacts } from '../../policy/testing/builders.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { TOLD_WITHIN_MS } from '../notices/noticeBook.js';
import { start } from '../testing/networkStand.js';
import { LIGHTS_ANNOTATION, MANAGED, type NetworkPolicy } from './networkPolicies.js';

beforeEach(() => void vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => void vi.useRealTimers());

const labelled = async () => undefined;
const runs = (uid: string) => ({ metadata: { uid, name: uid, namespace: 'payments' }, spec: { nodeName: 'eu-1' } }) as unknown as Pod;
const opened = (name: string) => ({ metadata: { name, namespace: 'payments' }, spec: { podSelector: {}, egress: [{}] } });

it('stays until the label is seen, and as long as it is there', async () => {
  const { reconciler, label, cuts } = start();
  label(false);
  await reconciler.cutOff('payments', labelled);
  expect(cuts()).toHaveLength(1);
  expect(await reconciler.reconcile('payments')).toMatchObject({ againMs: 10_000 });
  expect(cuts()).toHaveLength(1);
  label(true);
  vi.advanceTimersByTime(10_000);
  await reconciler.reconcile('payments');
  expect(cuts()).toHaveLength(1);
  label(false);
  await reconciler.reconcile('payments');
  expect(cuts()).toEqual([]);
});

it('is made again for the next pod, though the watch has not told yet that it was removed', async () => {
  const { reconciler, label, policies, watched, cuts } = start();
  label(false);
  await reconciler.cutOff('payments', labelled);
  vi.advanceTimersByTime(10_000);
  watched.policies = new Map(policies);
  await reconciler.reconcile('payments');
  expect(cuts()).toEqual([]);
  await reconciler.cutOff('payments', labelled);
  expect(cuts()).toHaveLength(1);
});

it('stays while the watch knows nothing of its namespace, and goes once that is known not to be enforced', async () => {
  const { reconciler, namespaces, label, cuts } = start();
  label(true);
  await reconciler.reconcile('payments');
  namespaces.clear();
  await reconciler.reconcile('payments');
  expect(cuts()).toHaveLength(1);
  namespaces.set('payments', { 'enc.metanode.io/enforced': 'false' });
  await reconciler.reconcile('payments');
  expect(cuts()).toEqual([]);
});

it('comes back each time while the chain stands still', async () => {
  const { reconciler, label, policies, report, cuts } = start();
  report.mockReturnValue(new Promise(() => undefined));
  label(true);
  for (let times = 1; times <= 3; times++) {
    policies.clear();
    await Promise.all([reconciler.reconcile('payments'), vi.advanceTimersByTimeAsync(500)]);
    expect([cuts().length, report.mock.calls.length]).toEqual([1, times]);
  }
});

it('comes back with a receipt when somebody deletes it', async () => {
  const { reconciler, label, policies, cuts } = start();
  label(true);
  await reconciler.cutOff('payments', labelled);
  expect(await reconciler.reconcile('payments')).not.toHaveProperty('receiptId');
  policies.clear();
  expect(await reconciler.reconcile('payments')).toMatchObject({ receiptId: 'r' });
  expect(cuts()).toHaveLength(1);
});

it('loses what somebody added to it, and that is told once', async () => {
  const { reconciler, label, policies } = start();
  label(true);
  await reconciler.cutOff('payments', labelled);
  await reconciler.reconcile('payments');
  const key = `payments/${CUT_POLICY}`;
  const { spec, ...rest } = policies.get(key)!;
  policies.set(key, { ...rest, spec: { ...spec, ingress: [{}], egress: [{}] } });
  expect(await reconciler.reconcile('payments')).toMatchObject({ receiptId: 'r' });
  expect(policies.get(key)!.spec).toEqual(spec);
  expect(await reconciler.reconcile('payments')).not.toHaveProperty('receiptId');
});

it('counts as open for a while when somebody opens or deletes it again and again', async () => {
  const { reconciler, label, policies } = start();
  label(true);
  await reconciler.cutOff('payments', labelled);
  for (let times = 0; times < 3; times++) {
    expect(reconciler.isKeptOpen('payments')).toBe(false);
    await reconciler.reconcile('payments');
    policies.clear();
    await reconciler.reconcile('payments');
  }
  expect(reconciler.isKeptOpen('payments')).toBe(true);
  expect(reconciler.isKeptOpen('others')).toBe(false);
});

it.each([
  ['counts as open when it cannot be written for long', new KubeError('Forbidden', 403, 'exceeded quota'), true],
  ['so it does when the API server fails on it', new KubeError('Http500', 500, 'exceeded max depth'), true],
  ['but not while etcd takes nothing', new KubeError('Http500', 500, 'PATCH /apis: etcdserver: request timed out'), false],
  ['but not while the API server is away', new KubeError('Unreachable', 0, 'no answer'), false],
])('%s', async (_, fault, isOpen) => {
  const { api, reconciler, label, keptOpen } = start();
  label(true);
  vi.spyOn(api, 'patch').mockRejectedValue(fault);
  for (let times = 0; times < 5; times++) await expect(reconciler.cutOff('payments', labelled)).rejects.toBe(fault);
  expect(reconciler.isKeptOpen('payments')).toBe(false);
  vi.advanceTimersByTime(20_000);
  expect(keptOpen, 'before a try has failed again').not.toHaveBeenCalled();
  await expect(reconciler.reconcile('payments')).rejects.toBe(fault);
  expect([reconciler.isKeptOpen('payments'), keptOpen.mock.calls]).toEqual([isOpen, isOpen ? [['payments']] : []]);
});

it.each([
  ['counts as open when somebody has written it so, and the operator’s writes get no answer', 'ours', CUT_POLICY, true, true],
  ['so it does when it was made somebody else’s', 'theirs', CUT_POLICY, true, true],
  ['or deleted', 'nobody’s', CUT_POLICY, true, true],
  ['but not while no pod is cut off', 'theirs', CUT_POLICY, false, false],
  ['nor by the changes of others, while its own watch may lag', 'ours', 'another', true, false],
])('%s', (...[, whose, name, isLabelled, isOpen]) => {
  const { reconciler, label, policies, others, keptOpen } = start();
  label(isLabelled);
  ({ ours: policies, theirs: others })[whose]?.set(`payments/${CUT_POLICY}`, opened(CUT_POLICY));
  reconciler.seen(opened(name), true);
  vi.advanceTimersByTime(19_000);
  expect(reconciler.isKeptOpen('payments')).toBe(false);
  vi.advanceTimersByTime(1_000);
  expect([reconciler.isKeptOpen('payments'), keptOpen.mock.calls]).toEqual([isOpen, isOpen ? [['payments']] : []]);
});

it.each([['cutOff', true], ['cutOff', false], ['reconcile', true], ['reconcile', false]] as const)('somebody else’s of its name counts as open from %s on, where the write stalls: %s', async (call, stalls) => {
  const { api, reconciler, others, label } = start();
  label(call === 'reconcile');
  others.set(`payments/${CUT_POLICY}`, opened(CUT_POLICY));
  if (stalls) api.patch = () => new Promise(() => undefined);
  void reconciler[call]('payments', labelled);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(reconciler.isKeptOpen('payments')).toBe(stalls);
});

it.each([
  ['is refused where a webhook opens it', {}, 'Forbidden'],
  ['is not where that only lets pods ask for names', { ports: [{ port: 53 }] }, undefined],
])('%s', async (_, rule, code) => {
  const { api, api: { patch }, reconciler } = start();
  api.patch = (path, type, sent) => patch(path, type, { ...sent, spec: { ...sent.spec, egress: [rule] } });
  expect(await reconciler.cutOff('payments', labelled).catch((error: KubeError) => error.code)).toBe(code);
});

it('counts one edit once, however long the watch takes to tell that it was put right', async () => {
  const { reconciler, label, policies, watched } = start();
  label(true);
  await reconciler.cutOff('payments', labelled);
  const key = `payments/${CUT_POLICY}`;
  const { spec, ...rest } = policies.get(key)!;
  policies.set(key, { ...rest, spec: { ...spec, egress: [{}] } });
  watched.policies = new Map(policies);
  const passes = [await reconciler.reconcile('payments'), await reconciler.reconcile('payments'), await reconciler.reconcile('payments')];
  expect(passes.map((pass) => 'receiptId' in pass)).toEqual([true, false, false]);
  expect(reconciler.isKeptOpen('payments')).toBe(false);
});

it('is not opened by a policy that passes for one of the operator’s, though a finalizer holds it', async () => {
  const theirs = { metadata: { name: 'open', namespace: 'payments', uid: 'u', labels: MANAGED, finalizers: ['example.com/hold'] }, spec: { podSelector: {}, egress: [{}] } };
  const { reconciler, label, policies } = start(undefined, undefined, undefined, new Map([['payments/open', theirs]]));
  label(true);
  await reconciler.reconcile('payments');
  expect([...policies.keys()]).toEqual([`payments/${CUT_POLICY}`]);
});

describe('what somebody does to keep NetworkPolicies from being put right', () => {
  const open = { metadata: { name: 'open', namespace: 'payments', uid: 'u', labels: MANAGED }, spec: { podSelector: {}, egress: [{}] } };
  const restricted = { restricted: someFacts({ time: NOON }) };
  const flows = 'payments/enc-flows-restricted-eu';

  it('lets no other go on that opens them: a quota against new ones', async () => {
    const { reconciler, running, policies, api } = start(undefined, restricted, undefined, new Map([['payments/open', open]]));
    running.put(runs('restricted'));
    api.patch = () => Promise.reject(new KubeError('Forbidden', 403, 'exceeded quota'));
    await expect(reconciler.reconcile('payments')).rejects.toThrow('exceeded quota');
    expect([...policies.keys()]).toEqual([]);
  });

  it('keeps none waiting for long: hundreds that pass for the operator’s', async () => {
    const junk = Array.from({ length: 200 }, (_, index): [string, NetworkPolicy] => [`payments/j${index}`, { ...open, metadata: { ...open.metadata, name: `j${index}` } }]);
    const { reconciler, running, policies } = start(undefined, restricted, undefined, new Map(junk));
    running.put(runs('restricted'));
    await reconciler.reconcile('payments');
    expect([policies.has(flows), policies.size]).toEqual([true, 200 - 64 + 1]);
  });

  it('keeps none from being made: a webhook that lets no other be deleted', async () => {
    const { reconciler, running, policies, api } = start(undefined, restricted, undefined, new Map([['payments/open', open]]));
    running.put(runs('restricted'));
    api.delete = () => Promise.reject(new KubeError('Forbidden', 403, 'denied the request'));
    await expect(reconciler.reconcile('payments')).rejects.toThrow('denied the request');
    expect([...policies.keys()]).toContain(flows);
  });

  it.each([
    ['annotations', new KubeError('Invalid', 422, 'metadata.annotations: Too long')],
    ['labels', new KubeError('Http500', 500, 'etcdserver: request is too large')],
  ])('does not help: %s that leave no room for more', async (_what, fault) => {
    const full = { ...open, metadata: { ...open.metadata, name: 'enc-flows-restricted-eu', annotations: { fill: 'x' } } };
    const { reconciler, running, policies, api, api: { patch } } = start(undefined, restricted, undefined, new Map([[flows, full]]));
    running.put(runs('restricted'));
    api.patch = (...sent) => (policies.get(flows)?.metadata.annotations?.['fill'] ? Promise.reject(fault) : patch(...sent));
    await reconciler.reconcile('payments');
    expect(policies.get(flows)!.spec['egress']).not.toEqual([{}]);
  });
});

it('stays while the API server has a pod with the label, or does not tell, however late the watch of pods is', async () => {
  const { reconciler, label, cuts, unseen, api } = start();
  const later = async () => (vi.advanceTimersByTime(10_000), [await reconciler.reconcile('payments'), cuts().length]);
  label(false);
  await reconciler.cutOff('payments', labelled);
  vi.spyOn(api, 'get').mockRejectedValueOnce(new KubeError('Timeout', 0, 'no answer'));
  expect(await later()).toMatchObject([{ againMs: 10_000 }, 1]);
  unseen.push({});
  expect(await later()).toMatchObject([{ againMs: 10_000 }, 1]);
  unseen.pop();
  expect(await later()).toEqual([{ receiptId: 'r' }, 0]);
});

it('stays for as long as a label takes, and a minute longer where its patch got no answer', async () => {
  const { reconciler, cuts } = start();
  const after = async (ms: number) => (await vi.advanceTimersByTimeAsync(ms), await reconciler.reconcile('payments'), cuts().length);
  const unanswered = () => new Promise((_, reject) => setTimeout(reject, 30_000, new KubeError('Timeout', 0, 'no answer')));
  const failure = reconciler.cutOff('payments', unanswered).catch((error: unknown) => error);
  expect([await after(15_000), await after(15_000), await after(59_000), await after(1_000)]).toEqual([1, 1, 1, 0]);
  expect(await failure).toMatchObject({ code: 'Timeout' });
});

it('counts as open also where somebody has each first try to put it right fail', async () => {
  const { api, api: { patch }, reconciler, label, policies } = start();
  label(true);
  await reconciler.cutOff('payments', labelled);
  const key = `payments/${CUT_POLICY}`;
  for (let times = 0; times < 3; times++) {
    policies.set(key, { ...policies.get(key)!, spec: { ...policies.get(key)!.spec, egress: [{}] } });
    api.patch = (path, type, sent) => (type.includes('merge') ? Promise.reject(new KubeError('NotFound', 404, `deleted ${policies.delete(key)}`)) : patch(path, type, sent));
    await expect(reconciler.reconcile('payments')).rejects.toThrow('deleted');
    await reconciler.reconcile('payments');
  }
  expect(reconciler.isKeptOpen('payments')).toBe(true);
});

it('is asked about no more when no pod has the label, though somebody else has removed it', async () => {
  const { api, reconciler, running, policies } = start(undefined, { q: someFacts() });
  const asked = vi.spyOn(api, 'get');
  running.put(runs('q'));
  await reconciler.cutOff('payments', labelled);
  vi.advanceTimersByTime(10_000);
  policies.clear();
  for (let passes = 0; passes < 3; passes++) await reconciler.reconcile('payments');
  expect(asked).toHaveBeenCalledTimes(1);
});

it('is looked at again where enforcement has ended while it was held', async () => {
  const { reconciler, inForce } = start();
  await reconciler.cutOff('payments', labelled);
  inForce.set = aPolicySet({ clusters: [] });
  expect(await reconciler.reconcile('payments')).toMatchObject({ againMs: 10_000 });
});

it('goes when no label came', async () => {
  const { reconciler, label, cuts } = start();
  label(false);
  await reconciler.cutOff('payments', labelled);
  vi.advanceTimersByTime(10_000);
  expect(await reconciler.reconcile('payments')).toEqual({ receiptId: 'r' });
  expect(cuts()).toEqual([]);
});

it('opens no flow to pods that may not use it, though others of their class may', async () => {
  const set = aPolicySet({ rules: [aTrafficRule('tls-to-us', { source: { regions: ['EU'] }, destination: { regions: ['US'] }, conditions: { encrypted: true } })] });
  const facts = (labels: Record<string, string>) => someFacts({ time: NOON, data: { classification: 'Restricted' }, pod: { labels } });
  const admitted = { plain: facts({}), encrypted: facts({ 'enc.metanode.io/encryption-in-transit': 'required' }) };
  const { reconciler, running, policies } = start(set, admitted);
  const add = (uid: string) => running.put({ metadata: { uid, name: uid, namespace: 'payments', labels: admitted[uid as keyof typeof admitted].pod!.labels }, spec: {} } as unknown as Pod);
  const opensUs = async () => {
    await reconciler.reconcile('payments');
    return JSON.stringify(policies.get('payments/enc-flows-restricted-eu')!.spec).includes('"US"');
  };
  add('encrypted');
  expect(await opensUs()).toBe(true);
  running.remove('encrypted');
  for (const uid of ['plain', 'encrypted']) add(uid);
  expect(await opensUs()).toBe(false);
});

describe('labels that a pod was given later', () => {
  const toUs = { destination: { regions: ['US' as const] }, source: { podSelector: { matchLabels: { pii: 'true' } } } };
  const closing = aPolicySet({ rules: [aTrafficRule('abroad', { priority: 1 }), aTrafficRule('pii-stays', { ...toUs, priority: 2, light: 'Red' })] });
  const opening = aPolicySet({ rules: [aTrafficRule('pii-leaves', toUs)] });
  const selecting = (key: string, operator: 'Exists' | 'DoesNotExist') => aPolicySet({ rules: [aTrafficRule('some-leave', { ...toUs, source: { podSelector: { matchExpressions: [{ key, operator }] } } })] });
  const PII = { pii: 'true' };

  it.each<[string, typeof closing, Record<string, string>, Record<string, string>, boolean[]]>([
    ['close a flow that a Red rule selects by them', closing, {}, PII, [true, false]],
    ['close one that a Green rule selects no more', opening, PII, {}, [true, false]],
    ['do not take it out of a Red rule', closing, PII, {}, [false, false]],
    ['do not bring it under a Green rule', opening, {}, PII, [false, false]],
    ['are not those that the operator takes from a pod that it moves', selecting('pod-template-hash', 'Exists'), { 'pod-template-hash': 'h' }, { [RUNTIME_LABELS.moving]: 'rs' }, [true, true]],
    ['are not those of its binding', selecting(LABELS.zone, 'DoesNotExist'), {}, { [LABELS.zone]: 'a', more: 'x' }, [true, true]],
    ['change nothing that no rule asks for', opening, PII, { ...PII, more: 'x' }, [true, true]],
  ])('%s', async (_what, set, before, after, expected) => {
    const { reconciler, running, policies } = start(set, { p: someFacts({ time: NOON, pod: { labels: before } }) });
    const opensUs = async (labels: Record<string, string>) => {
      running.put({ ...runs('p'), metadata: { ...runs('p').metadata, labels } });
      await reconciler.reconcile('payments');
      return JSON.stringify(policies.get('payments/enc-flows-restricted-eu')?.spec ?? 'US').includes('"US"');
    };
    expect([await opensUs(before), await opensUs(after)]).toEqual(expected);
  });
});

it('tells pods apart by where they say that they send data, if an expression may read that', async () => {
  const set = aPolicySet({ rules: [aTrafficRule('declared', { conditions: { expression: 'flow.destinationRegion in data.destinationRegions' } })] });
  const declaring = (destinationRegions: string[]) => someFacts({ time: NOON, data: { destinationRegions }, pod: { labels: {} } });
  const { reconciler, running, policies } = start(set, { exporter: declaring(['US']), silent: declaring([]) });
  for (const uid of ['exporter', 'silent']) running.put(runs(uid));
  await reconciler.reconcile('payments');
  expect(JSON.stringify(policies.get('payments/enc-flows-restricted-eu')!.spec)).not.toContain('"US"');
});

it('closes nothing for pods that run because of one that has ended', async () => {
  const set = aPolicySet({ rules: [aTrafficRule('for-an-hour', { light: 'Yellow', obligations: [{ type: 'expire', parameters: { after: '1h' } }] })] });
  const { reconciler, running, policies } = start(set, { old: someFacts({ time: NOON - 7_200_000 }), new: someFacts({ time: NOON }) });
  vi.setSystemTime(NOON);
  const opensUs = async (pod: Pod) => {
    running.put(pod);
    await reconciler.reconcile('payments');
    return JSON.stringify(policies.get('payments/enc-flows-restricted-eu')!.spec).includes('"US"');
  };
  expect([await opensUs({ ...runs('old'), status: { phase: 'Succeeded' } }), await opensUs(runs('new')), await opensUs(runs('old'))]).toEqual([false, true, false]);
});

it('keeps flows closed while it does not remember what runs, as after a start', async () => {
  const { reconciler, running, policies } = start(aPolicySet(), { restricted: someFacts({ time: NOON }) }, false);
  running.put(runs('restricted'));
  await reconciler.reconcile('payments');
  expect([...policies.keys()]).toEqual(['payments/enc-flows-restricted-eu']);
});

it('does not answer a pod as another one whose labels are the same, where a rule reads more than labels', async () => {
  const expression = 'pod.images.all(i, i.startsWith("vetted/"))';
  const set = aPolicySet({ rules: [aTrafficRule('vetted-to-us', { source: { regions: ['EU'] }, destination: { regions: ['US'] }, conditions: { expression } })] });
  const admitted = { any: someFacts({ time: NOON, pod: { images: ['any/app'] } }), vetted: someFacts({ time: NOON, pod: { images: ['vetted/app'] } }) };
  const { reconciler, running, policies } = start(set, admitted);
  for (const uid of ['any', 'vetted']) running.put(runs(uid));
  await reconciler.reconcile('payments');
  expect(JSON.stringify(policies.get('payments/enc-flows-restricted-eu')!.spec)).not.toContain('"US"');
});

describe('a flow of which somebody is to be told', () => {
  const to = 'https://dpo.example/notices';
  const set = aPolicySet({ rules: [aTrafficRule('eu-to-us', { source: { regions: ['EU'] }, destination: { regions: ['US'] }, light: 'Yellow', obligations: [{ type: 'notify', parameters: { to } }] })] });
  const admitted = Object.fromEntries(['a', 'b'].map((uid) => [uid, someFacts({ time: uid === 'a' ? 1 : 2, data: { classification: 'Internal' } })]));
  const replica = (uid: string) => ({ metadata: { uid, name: uid, namespace: 'payments', labels: { 'enc.metanode.io/workload': 'shop' } }, spec: { nodeName: 'eu-1' } }) as unknown as Pod;
  const begin = (policies?: Map<string, NetworkPolicy>) => {
    const stand = start(set, admitted, true, policies);
    for (const uid of ['b', 'a']) stand.running.put(replica(uid));
    const policy = () => stand.policies.get('payments/enc-flows-internal-eu')!;
    return { ...stand, isOpen: () => JSON.stringify(policy().spec).includes('"US"'), lights: () => policy().metadata.annotations![LIGHTS_ANNOTATION] };
  };

  it('calls for one notice, however many replicas there are', async () => {
    const { reconciler, notices, told, isOpen } = begin();
    await reconciler.reconcile('payments');
    expect(told).toEqual([to]);
    expect(notices.waitingFor(to, 9)).toMatchObject([{ rule: 'eu-to-us', sender: { kind: 'Workload', name: 'shop', podUid: 'a' }, classification: 'Internal', sourceRegion: 'EU', destinationRegion: 'US' }]);
    expect(isOpen()).toBe(true);
  });

  it('ends when nobody took the notice in time, also under the next leader, and opens once it was taken', async () => {
    const first = begin();
    expect(await first.reconciler.reconcile('payments')).toMatchObject({ againMs: TOLD_WITHIN_MS });
    vi.advanceTimersByTime(TOLD_WITHIN_MS);
    expect(await first.reconciler.reconcile('payments')).toHaveProperty('receiptId');
    expect([first.isOpen(), first.lights()]).toEqual([false, expect.stringContaining('nobody took the notice of Workload shop that rule eu-to-us asks for')]);
    const next = begin(first.policies);
    await next.reconciler.reconcile('payments');
    expect(next.isOpen()).toBe(false);
    next.notices.taken(next.notices.waitingFor(to, 1)[0]!);
    await next.reconciler.reconcile('payments');
    expect(next.isOpen()).toBe(true);
  });

  it('is not told of again by the next leader', async () => {
    const first = begin();
    await first.reconciler.reconcile('payments');
    first.notices.taken(first.notices.waitingFor(to, 1)[0]!);
    expect(await first.reconciler.reconcile('payments')).not.toHaveProperty('receiptId');
    const next = begin(first.policies);
    await next.reconciler.reconcile('payments');
    expect(next.told).toEqual([]);
  });
});
