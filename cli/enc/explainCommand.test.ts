import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import { stateKeys } from '../../chain/types.js';
import { podFactsFrom } from '../../policy/pod/podFacts.js';
import { testBundles, testFacts } from '../../receipts/testing/testReceipts.js';
import { testValidators } from '../../receipts/testing/testValidators.js';
import type { ReceiptBundle } from '../../receipts/types.js';
import { addExplainCommand } from './explainCommand.js';
import { runEnc } from './testing/runEnc.js';

const validators = testValidators(4);
const refusal = { decision: 'refuse', violations: [{ code: 'MissingLabel', message: 'a label is missing' }], obligations: [] };
const [workload, placedPod, refusedPod, waitingPod, refusedBefore, refusedElsewhere, admittedPod, strangers] = testBundles(validators, [
  testFacts(0, { operationType: 'workload.put', outcome: 'applied', code: 'Registered', reason: 'registered', object: { kind: 'Workload', namespace: 'shop', name: 'cart', uid: 'w' } }),
  testFacts(1, { operationType: 'placement.request', outcome: 'applied', code: 'Placed', reason: 'placed', object: { kind: 'Pod', namespace: 'shop', name: 'cart-a', uid: 'p' } }),
  testFacts(2, { object: { kind: 'Pod', namespace: 'shop', name: 'cart-b' }, details: refusal }),
  testFacts(3, { operationType: 'placement.request', outcome: 'failed', code: 'Waiting', reason: 'waiting', object: { kind: 'Pod', namespace: 'shop', name: 'cart-c', uid: 'q' } }),
  testFacts(4, { object: { kind: 'Pod', namespace: 'shop', name: 'cart-d' }, details: refusal }),
  testFacts(5, { object: { kind: 'Pod', namespace: 'shop', name: 'cart-admin-e' }, details: { ...refusal, violations: [] } }),
  testFacts(6, { object: { kind: 'Pod', namespace: 'shop', name: 'cart-f', uid: 'f' }, outcome: 'allowed', details: { ...refusal, decision: 'allow', violations: [] } }),
  testFacts(7, { code: 'NotPermitted', reason: 'account evil has role node-operator', object: { kind: 'Pod', namespace: 'shop', name: 'cart-a', uid: 'other' }, details: undefined }),
]);
const byName: Record<string, ReceiptBundle[]> = { 'Workload/cart': [workload!], 'Pod/cart-a': [strangers!, placedPod!], 'Pod/cart-c': [waitingPod!], 'Pod/cart-f': [admittedPod!] };
const creation = (index: number, name: string, uid: string, decision: 'allow' | 'refuse') =>
  testFacts(index, { object: { kind: 'Pod', namespace: 'shop', name, uid }, code: 'RefusedByPolicy', outcome: decision === 'allow' ? 'allowed' : 'refused', details: { ...refusal, light: 'Green', operation: 'CREATE', decision } });
byName['Pod/bare'] = testBundles(validators, [creation(0, 'bare', 'second', 'refuse'), creation(1, 'bare', 'p', 'allow')]);
byName['Pod/live'] = testBundles(validators, [creation(0, 'live', 'second', 'refuse'), creation(1, 'live', 'unplaced', 'allow')]);
byName['Pod/gone'] = testBundles(validators, [creation(0, 'gone', 'second', 'refuse'), creation(1, 'gone', 'released', 'allow')]);
byName['Pod/web-5d-x7k2p'] = testBundles(validators, [testFacts(0, { operationType: 'reconcile.report', outcome: 'applied', code: 'Reconciled', details: { actions: ['removed it from us-1'] } })]);
const states: Record<string, unknown> = { [stateKeys.decision('p')]: { targetNode: 'eu-1', height: 7, state: 'Running', policyHeight: 5, explanation: { message: 'placed on eu-1 (score 1)', nodes: [] } } };
const pinned = podFactsFrom({ spec: { nodeSelector: { 'topology.kubernetes.io/region': 'EU' } } });
states[stateKeys.decision('other')] = { targetNode: 'us-1', height: 7, state: 'Running', policyHeight: 5, explanation: { message: 'placed on us-1', nodes: [] } };
states[stateKeys.admission('q')] = { facts: { pod: pinned } };
states[stateKeys.waiting('q')] = { height: 8, attempt: 1, explanation: { message: 'waiting: 1 node outside the nodeSelector', nodes: [] } };
const chain = {
  genesis: { chainId: 'enc-test', validatorSet: validators.set },
  client: {
    receiptsFor: ({ kind, name }: { kind: string; name: string }) => Promise.resolve(byName[`${kind}/${name}`] ?? []),
    receipt: (id: string) => ({ [testFacts(2).receiptId]: Promise.resolve(refusedPod), [testFacts(4).receiptId]: Promise.resolve(refusedBefore), [testFacts(5).receiptId]: Promise.resolve(refusedElsewhere) }[id] ?? Promise.reject(new ChainError('NotFound', `there is no receipt ${id}`))),
    listState: () => Promise.resolve([{ value: { labels: { 'topology.kubernetes.io/region': 'EU', 'node/topology.kubernetes.io/region': 'eu-west-1' } } }]),
    getState: (key: string) => Promise.resolve({ value: states[key], height: 7 }),
  },
};
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (chain: unknown) => unknown) => use(chain) }));

const asked: string[] = [];
/** Answers of the cluster for one test, by a part of the path. */
let more: Record<string, unknown> = {};
beforeEach(() => void (more = {}));
const event = (name: string, message: string) => ({ involvedObject: { kind: 'ReplicaSet', name }, reason: 'FailedCreate', message, lastTimestamp: '2026-01-01T00:00:00Z' });
vi.mock('./config.js', async (original) => ({ ...(await original<object>()), kubeconfigFile: () => 'kubeconfig' }));
vi.mock('./clusterReader.js', () => ({
  openCluster: () => ({
    namespace: 'shop',
    get: (apiPath: string) => {
      asked.push(apiPath);
      const given = Object.entries(more).find(([part]) => apiPath.includes(part));
      if (given) return Promise.resolve(given[1]);
      if (apiPath.includes('/apis/apps/v1/')) return Promise.resolve(apiPath.endsWith('/deployments/cart') ? { spec: { selector: { matchLabels: { app: 'cart' }, matchExpressions: [{ key: 'tier', operator: 'In', values: ['a', 'b'] }] } } } : undefined);
      if (apiPath.endsWith('/pods/cart-f')) return Promise.resolve({ metadata: { uid: 'f' }, status: { conditions: [{ type: 'PodScheduled', status: 'False', message: 'there is no PersistentVolumeClaim data' }] } });
      if (apiPath.endsWith('/cronjobs/nightly')) return Promise.resolve({ metadata: { uid: 'cj' }, spec: {} });
      if (apiPath.endsWith('/jobs')) return Promise.resolve({ items: ['cj', 'other'].map((uid) => ({ metadata: { name: `of-${uid}`, ownerReferences: [{ uid }] } })) });
      if (apiPath.includes('/pods/')) return Promise.resolve(undefined);
      if (apiPath.includes('/pods?')) return Promise.resolve({ items: [{ metadata: { name: 'cart-a', uid: 'p' } }] });
      const other = event('cart-admin-6f', `receipt ${testFacts(5).receiptId}`);
      const own = event('cart-5d', `admission webhook denied the request: … (receipt ${testFacts(2).receiptId})`);
      const before = { ...event('cart-5d', `admission webhook denied the request: … (receipt ${testFacts(4).receiptId})`), lastTimestamp: '2025-12-31T00:00:00Z' };
      const early = event('cart-5d', `admission webhook denied the request: … (receipt ${'1'.repeat(64)})`);
      return Promise.resolve({ items: [other, before, early, own, own] });
    },
  }),
}));
const explain = (...arguments_: string[]) => runEnc(addExplainCommand, ['explain', ...arguments_]);

describe('kubectl enc explain', () => {
  it('explains a pod in the kubeconfig\'s namespace from its receipts and its decision', async () => {
    expect(await explain('pod/cart-a')).toEqual({ exitCode: 0, text: expect.stringMatching(/^Pod shop\/cart-a is Running on node eu-1, decided in block 7/) as string });
  });

  it('tells of no other pod that somebody named in what the ledger refused', async () => {
    expect((await explain('pod/cart-a')).text).not.toContain('us-1');
  });

  it('says what helps a pod that waits for a region which its cluster calls otherwise', async () => {
    expect((await explain('pod/cart-c')).text).toMatch(/cure +nodes of EU say eu-west-1 in their label \S+: pin by enc\.metanode\.io\/region: EU/);
  });

  it('says what the cluster knows of a pod that was not brought before the chain', async () => {
    expect((await explain('pod/cart-f')).text).toMatch(/^Pod shop\/cart-f is not placed; its cluster says: there is no PersistentVolumeClaim data/);
  });

  it('explains a workload, its placed pods and those refused at creation, each reason once, where their receipts are there', async () => {
    const { text } = await explain('workload/cart', '-o', 'json');
    expect((JSON.parse(text) as { object: string }[]).map(({ object }) => object)).toEqual(['Workload shop/cart', 'Pod shop/cart-a', 'Pod shop/cart-b']);
    expect(asked).toContain('/api/v1/namespaces/shop/pods?labelSelector=enc.metanode.io%2Fworkload%3Dcart');
  });

  it('explains the pods of a Deployment, for it has no receipts of its own', async () => {
    const { text } = await explain('deploy/cart', '-o', 'json');
    expect((JSON.parse(text) as { object: string }[]).map(({ object }) => object)).toEqual(['Pod shop/cart-a', 'Pod shop/cart-b']);
    expect(asked).toContain(`/api/v1/namespaces/shop/pods?labelSelector=${encodeURIComponent('app=cart,tier in (a,b)')}`);
  });

  it('takes a name as kubectl get -o name prints it', async () => {
    expect(await explain('deployment.apps/cart')).toEqual(await explain('deploy/cart'));
  });

  it('explains the pods of a CronJob\'s Jobs', async () => {
    expect((await explain('cronjob/nightly')).text).toMatch(/^Pod shop\/cart-a is Running/);
    expect(asked).toContain(`/api/v1/namespaces/shop/pods?labelSelector=${encodeURIComponent('batch.kubernetes.io/job-name in (of-cj)')}`);
  });

  it.each([
    ['its own selector', { spec: { selector: { matchLabels: { app: 'canary' } } } }, 'app=canary'],
    ['that of the Deployment that it refers to', { spec: {}, status: { selector: 'app=referred' } }, 'app=referred'],
  ])('explains the pods of an Argo Rollout by %s', async (_name, rollout, selector) => {
    more = { '/apis/argoproj.io/v1alpha1/namespaces/shop/rollouts/cart': rollout };
    expect((await explain('rollout.argoproj.io/cart')).text).toMatch(/^Pod shop\/cart-a is Running/);
    expect(asked).toContain(`/api/v1/namespaces/shop/pods?labelSelector=${encodeURIComponent(selector)}`);
  });

  it('takes no pods for those of a Rollout that has no selector yet', async () => {
    more = { '/rollouts/cart': { spec: {} } };
    expect(await explain('rollout/cart')).toEqual({ exitCode: 1, text: 'Rollout shop/cart selects no pods yet; see its status' });
  });

  it.each([
    ['is placed', 'bare', /^Pod shop\/bare is Running .*^verdict +allow.*^later verdict +refuse, Green \(CREATE of another pod of this name/ms],
    ['exists', 'live', /^Pod shop\/live: allowed .*^later verdict/ms],
    ['was asked for last, where none is left', 'gone', /^Pod shop\/gone was refused/],
  ])('of pods of one name, explains the one that %s', async (_name, pod, says) => {
    more = { '/pods/live': { metadata: { uid: 'unplaced' } } };
    expect((await explain(`pod/${pod}`)).text).toMatch(says);
  });

  const web = (replicas: number, pods: object[], events: object[]) => ({ '/deployments/web': { spec: { selector: {}, replicas } }, '/pods?': { items: pods }, FailedCreate: { items: events } });
  const quota = event('web-5d', 'exceeded quota: few');
  const madeAt = (creationTimestamp: string) => ({ metadata: { name: 'cart-a', uid: 'p', creationTimestamp } });
  it.each<[string, typeof more, RegExp]>([
    ['a quota refuses its pods', web(1, [], [quota]), /^Deployment shop\/web could not make a pod at 2026-01-01T00:00:00Z; its cluster says: exceeded quota: few$/],
    ['a quota holds up its rollout', web(1, [madeAt('2025-01-01T00:00:00Z')], [quota]), /^Deployment shop\/web could not make a pod/],
    ['it has made its pods since', web(1, [madeAt('2026-01-02T00:00:00Z')], [quota]), /^Pod shop\/cart-a is Running/],
    ['it wants none', web(0, [], [quota]), /^Deployment shop\/web is scaled to 0 replicas$/],
    ['nothing is known', web(1, [], []), /^Deployment shop\/web has no pods, and no event says why$/],
  ])('says of a Deployment that %s', async (_name, answers, says) => {
    more = answers;
    expect(await explain('deploy/web')).toEqual({ exitCode: 0, text: expect.stringMatching(says) as string });
  });

  it('explains the pods that were moved and are gone', async () => {
    more = { ...web(1, [madeAt('')], []), Migrated: { items: ['web-5d-x7k2p', 'web-admin-5d-x7k2p'].map((name) => ({ involvedObject: { kind: 'Pod', name } })) } };
    expect(JSON.parse((await explain('deploy/web', '-o', 'json')).text)).toMatchObject([{ object: 'Pod shop/cart-a' }, { object: 'Pod shop/web-5d-x7k2p', enforcement: { action: 'removed it from us-1' } }]);
  });

  it('asks only whether the namespace is enforced, of pods without a receipt', async () => {
    more = web(1, [{ metadata: { name: 'free' } }], []);
    expect(await explain('deploy/web')).toEqual({ exitCode: 1, text: 'the chain has no receipt about the pods of Deployment shop/web; is its namespace enforced?' });
  });

  it('cannot tell that there is no receipt where old ones were dropped', async () => {
    const own = { ...chain };
    onTestFinished(() => void Object.assign(chain, own, { prunedBefore: undefined }));
    Object.assign(chain, { client: { receiptsFor: (_object: unknown, _limit: number, onPruned: (height: number) => void) => (onPruned(181), Promise.resolve([])) } });
    expect(await explain('pod/none')).toEqual({ exitCode: 2, text: expect.stringMatching(/^from block 181 on the chain has no receipt .* name an archive/) as string });
  });

  it.each<[string, string, number, RegExp]>([
    ['a controller that the cluster does not have', 'deployment/none', 1, /there is no Deployment shop\/none in the cluster/],
    ['an object the chain does not know', 'pod/none', 1, /the chain has no receipt about Pod shop\/none; is its name and namespace right/],
    ['a controller without a name', 'deploy/', 2, /"" is no object name/],
    ['an unknown kind', 'cron/x', 2, /"cron" is no kind; write KIND\/NAME with one of deployment, statefulset, .*, cronjob, rollout, pod/],
  ])('refuses %s', async (_name, object, exitCode, message) => {
    expect(await explain(object)).toEqual({ exitCode, text: expect.stringMatching(message) as string });
  });
});
