import { describe, expect, it } from 'vitest';
import type { KubeApi } from '../../../kube/kubeApi.js';
import { KubeError } from '../../../kube/kubeError.js';
import type { Pod } from '../../../kube/kubeObject.js';
import type { Standing } from './quorumGuard.js';
import { nextStep, rollOut, type StatefulSet } from './rollout.js';

type Kind = 'old' | 'new';
const pod = (ordinal: number, revision: Kind, { ready = true, leaving = false } = {}): Pod => ({
  metadata: { name: `v-${ordinal}`, namespace: 'enc', uid: `${ordinal}-${revision}`, labels: { 'controller-revision-hash': revision }, ...(leaving && { deletionTimestamp: 'now' }) },
  spec: {},
  status: { conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
});
const set = (availableReplicas = 4, { observed = 2, replicas = 4 } = {}): StatefulSet => ({
  metadata: { name: 'v', generation: 2 },
  spec: { replicas, selector: { matchLabels: { app: 'v' } } },
  status: { observedGeneration: observed, updateRevision: 'new', availableReplicas },
});
const four = (change: Record<number, Pod> = {}): Pod[] => [0, 1, 2, 3].map((ordinal) => change[ordinal] ?? pod(ordinal, 'old'));
const replaces = (name: string) => ({ replace: expect.objectContaining({ metadata: expect.objectContaining({ name }) as object }) as object });
const unready = { ready: false };
/** Of a member of five, of which the first `connected` are there. */
const ofFive = (connected: number, halted: Standing['halted'] = null) => (): Promise<Standing> =>
  Promise.resolve({ height: 9, index: 0, quorum: 4, halted, validators: [0, 1, 2, 3, 4].map((index) => ({ index, address: `v-${index}`, connected: index < connected, lastHeight: 9 })) });

describe('the next step of a rollout', () => {
  it.each<[string, StatefulSet, Pod[], object | 'done']>([
    ['begins with the last', set(), four(), replaces('v-3')],
    ['waits until the last one is back', set(3), four({ 3: pod(3, 'new', unready) }), { waitFor: 'v-3 to be ready' }],
    ['waits until it has been ready for a while', set(3), four({ 3: pod(3, 'new') }), { waitFor: 'all to stay ready for a while' }],
    ['goes on then', set(), four({ 3: pod(3, 'new') }), replaces('v-2')],
    ['waits for one that ends', set(), four({ 3: pod(3, 'old', { leaving: true }) }), { waitFor: 'v-3 to end' }],
    ['waits for one that is to come', set(3), four().slice(0, 3), { waitFor: '4 pods; there are 3' }],
    ['takes one that is not ready first', set(3), four({ 1: pod(1, 'old', unready) }), replaces('v-1')],
    ['takes one of all that only wait for the others', set(0), [0, 1, 2, 3].map((ordinal) => pod(ordinal, 'old', unready)), replaces('v-3')],
    ['takes no other that is not ready before the last one is back', set(2), four({ 3: pod(3, 'new', unready), 1: pod(1, 'old', unready) }), { waitFor: 'v-3 to be ready' }],
    ['does not act on what the controller said before the upgrade', set(4, { observed: 1 }), four(), { waitFor: 'the controller of StatefulSets' }],
    ['has nothing to do where only newcomers wait to be members', set(4, { replicas: 5 }), [...[0, 1, 2, 3].map((ordinal) => pod(ordinal, 'new')), pod(4, 'new', unready)], 'done'],
  ])('%s', (_name, state, pods, step) => expect(nextStep(state, pods)).toEqual(step));

  it('ends when the one that was replaced last is ready', () => {
    const pods = [0, 1, 2, 3].map((ordinal) => pod(ordinal, 'new', { ready: ordinal !== 0 }));
    expect(nextStep(set(3), pods, 'v-0')).toEqual({ waitFor: 'v-0 to be ready' });
    expect(nextStep(set(3), pods)).toBe('done');
  });
});

describe('a rollout', () => {
  /** Of one pod: an API server whose controller makes a new one at once, ready or not. */
  const cluster = (becomes: boolean) => {
    let only = pod(0, 'old');
    const api = {
      get: (path: string) => Promise.resolve(path.includes('statefulsets') ? set(1, { replicas: 1 }) : { items: [only] }),
      delete: (path: string, body: unknown) => {
        expect([path, body]).toEqual(['/api/v1/namespaces/enc/pods/v-0', { preconditions: { uid: '0-old' } }]);
        only = pod(0, 'new', { ready: becomes });
        return Promise.resolve();
      },
    };
    return api as unknown as KubeApi;
  };
  const said: string[] = [];
  const options = { standingOf: ofFive(5), timeoutMs: 1, print: (line: string) => void said.push(line) };

  it('replaces what is old and ends', async () => {
    await rollOut(cluster(true), { namespace: 'enc', name: 'v' }, options);
    expect(said).toEqual(['v-0 is replaced', 'every pod of v is up to date']);
  });

  it('goes on after a deletion whose answer was lost, and still waits for that pod', async () => {
    const api = cluster(false);
    const lost = { ...api, delete: (path: string, body: unknown) => api.delete(path, body).then(() => Promise.reject(new KubeError('Unreachable', 0, 'no answer'))) };
    await expect(rollOut(lost, { namespace: 'enc', name: 'v' }, { ...options, timeoutMs: 500 })).rejects.toThrow(/waits for v-0 to be ready/);
  });

  it('leaves a pod alone that the quorum needs', async () => {
    const api = { ...cluster(true), delete: () => expect.unreachable() };
    await expect(rollOut(api, { namespace: 'enc', name: 'v' }, { ...options, standingOf: ofFive(4) })).rejects.toMatchObject({ exitCode: 2, message: expect.stringMatching(/a quorum without v-0: .*missing: v-4/) as string });
  });

  it('replaces the pods of a halted chain, but is no success while it stays so', async () => {
    const lines: string[] = [];
    const rollout = rollOut(cluster(true), { namespace: 'enc', name: 'v' }, { ...options, standingOf: ofFive(3, { since: 0, missing: [] }), print: (line) => void lines.push(line) });
    await expect(rollout).rejects.toThrow(/the halted chain: 4 of 5 validators are needed, missing: v-3, v-4\. .*validators\.replicas/);
    expect(lines).toEqual(['v-0 is replaced']);
  });

  const ofUnready = (says: () => Promise<Standing | undefined>): Promise<void> => {
    let only = pod(0, 'old', unready);
    const api = { get: (path: string) => Promise.resolve(path.includes('statefulsets') ? set(0, { replicas: 1 }) : { items: [only] }), delete: () => Promise.resolve(void (only = pod(0, 'new'))) };
    const standingOf = () => (only.metadata.uid === '0-new' ? ofFive(5)() : says());
    return rollOut(api as unknown as KubeApi, { namespace: 'enc', name: 'v' }, { ...options, standingOf });
  };

  it.each([
    ['does not answer', () => Promise.resolve(undefined)],
    ['can be spared', ofFive(5)],
    ['sees no quorum', ofFive(2)],
    ['gets no block', ofFive(4, { since: 0, missing: [] })],
  ])('replaces a pod that is not ready and %s', async (_, says) => {
    await expect(ofUnready(says)).resolves.toBeUndefined();
  });

  it('leaves a pod alone that the quorum needs although it is not ready', async () => {
    await expect(ofUnready(ofFive(4))).rejects.toThrow(/a quorum without v-0: .*missing: v-4/);
  });

  it('says what it waited for in vain', async () => {
    await expect(rollOut(cluster(false), { namespace: 'enc', name: 'v' }, options)).rejects.toMatchObject({ exitCode: 2, message: expect.stringMatching(/waits for v-0 to be ready: see kubectl -n enc describe pod/) as string });
  });
});
