// Kubelets are asked for what their pods use; those that do not answer are left in peace.
import { describe, expect, it, vi } from 'vitest';
import { KubeError } from '../../kube/kubeError.js';
import { silentLogger } from '../testing/silentLogger.js';
import { UsageSampler } from './usageSampler.js';

const summary = (cpu: number) => ({ pods: [{ podRef: { uid: 'u1' }, cpu: { usageCoreNanoSeconds: cpu * 1_000_000 }, memory: { workingSetBytes: 100 - cpu } }] });

const lines = () => Promise.resolve([]);
const runs = () => true;
const silent = () => undefined;

describe('UsageSampler', () => {
  it('remembers what each node says of its pods, and asks a silent one ever more seldom', async () => {
    const asked: string[] = [];
    let [cpu, now] = [1, 0];
    const get = <T>(path: string): Promise<T> => {
      asked.push(path);
      return path.includes('/real/') ? Promise.resolve(summary((cpu += 1)) as T) : Promise.reject(new Error('no kubelet'));
    };
    const seen: string[] = [];
    const nodes = () => ['real', 'simulated'];
    const sampler = new UsageSampler({ api: { get, lines }, logger: silentLogger(), silent, runs, nodes, allNodes: nodes, seen: (node, { pods }) => seen.push(`${node} runs ${pods!.length}`) }, () => now, () => 0.999);
    expect(sampler.of('u1')).toBeUndefined();
    await sampler.sample();
    await sampler.sample();
    expect(sampler.of('u1')).toEqual({ cpuTimeUsed: 3, memoryPeak: 98 });
    expect(asked.filter((path) => path.includes('/simulated/'))).toHaveLength(1);
    expect(seen).toEqual(['real runs 1', 'real runs 1']);
    // One that was restarting answers soon; one that never does is asked after 15 s, 30 s, 1 min … and at last every two minutes.
    const simulated = () => asked.filter((path) => path === '/api/v1/nodes/simulated/proxy/stats/summary').length;
    for (; now < 3 * 60 * 60_000; now += 15_000) await sampler.sample();
    expect(simulated()).toBe(93);
  });

  it('says that a kubelet is silent, lets no other wait for it, and asks it within two minutes when it is back', async () => {
    let now = 0;
    let answer = (): Promise<unknown> => Promise.reject(new Error('no route to host'));
    const get = <T>(path: string) => (path.includes('/down/') ? answer() : Promise.resolve({})) as Promise<T>;
    const [logger, seen, counts] = [silentLogger(), [] as string[], [] as number[]];
    const nodes = () => ['down', 'up'];
    const sampler = new UsageSampler({ api: { get, lines }, logger, silent: (count) => counts.push(count), runs, nodes, allNodes: nodes, seen: (node) => seen.push(node) }, () => now, () => 0.999);
    for (; now < 60 * 60_000; now += 15_000) await sampler.sample();
    expect(counts.at(-1)).toBe(1);
    let back!: (summary: object) => void;
    const late = new Promise((resolve) => (back = resolve));
    answer = () => late;
    now += 2 * 60_000;
    seen.length = 0;
    const waiting = sampler.sample();
    await vi.waitFor(() => expect(seen).toEqual(['up']));
    await sampler.sample();
    back({});
    await waiting;
    expect(seen).toEqual(['up', 'up', 'down']);
    await sampler.sample();
    expect(counts.at(-1)).toBe(0);
    expect(logger.lines.filter(({ level }) => level !== 'debug')).toMatchObject([
      { level: 'warn', message: expect.stringMatching(/node down does not say what runs there.*no route to host/) as string },
      { level: 'info', message: 'the kubelet of node down answers again' },
    ]);
  });

  it('believes of a pod only the kubelet of its node', async () => {
    const uid = '0b7c1e4a-52f3-4c0e-9a51-6f0d2f6c7a11';
    const get = <T>(path: string): Promise<T> => Promise.resolve({ pods: [{ podRef: { uid }, cpu: { usageCoreNanoSeconds: path.includes('/liar/') ? 9e15 : 2_000_000 } }] } as T);
    const metrics = (path: string): Promise<string[]> => Promise.resolve([`container_fs_reads_total{container="",id="/kubepods/pod${uid}"} ${path.includes('/liar/') ? 9e15 : 4}`]);
    const nodes = () => ['its', 'liar'];
    const sampler = new UsageSampler({ api: { get, lines: metrics }, logger: silentLogger(), silent, runs: (node) => node === 'its', nodes, allNodes: nodes, seen: () => undefined });
    await sampler.sample();
    await sampler.sampleOperations();
    expect(sampler.of(uid)).toEqual({ cpuTimeUsed: 2, storageOperations: 4 });
  });

  it('asks no node that has left the cluster, though it left while it was suspected', async () => {
    const asked: string[] = [];
    const get = <T>(path: string): Promise<T> => (asked.push(path), Promise.resolve({} as T));
    const metrics = (path: string) => (asked.push(path), Promise.resolve([]));
    const sampler = new UsageSampler({ api: { get, lines: metrics }, logger: silentLogger(), silent, runs, nodes: () => ['spot-1', 'ours'], allNodes: () => ['ours'], seen: () => undefined });
    for (let times = 0; times < 3; times++) await Promise.all([sampler.sample(), sampler.sampleOperations()]);
    expect(new Set(asked)).toEqual(new Set(['/api/v1/nodes/ours/proxy/stats/summary', '/api/v1/nodes/ours/proxy/metrics/cadvisor']));
  });

  it('looks at all nodes now and then', async () => {
    const asked: string[] = [];
    // Who answers may be a liar: no more is taken than an operator has room for.
    const get = <T>(path: string, _query: object | undefined, longest = Infinity): Promise<T> => (longest < 10e6 && asked.push(path.split('/')[4]!), Promise.resolve({} as T));
    const sampler = new UsageSampler({ api: { get, lines }, logger: silentLogger(), silent, runs, nodes: () => ['ours'], allNodes: () => ['ours', 'other'], seen: () => undefined });
    for (let i = 0; i < 11; i++) await sampler.sample();
    expect(asked.filter((node) => node === 'ours')).toHaveLength(11);
    expect(asked.filter((node) => node === 'other')).toHaveLength(2);
  });

  it('adds storage operations where the kubelet counts them, and goes without them elsewhere', async () => {
    const uid = '0b7c1e4a-52f3-4c0e-9a51-6f0d2f6c7a11';
    const get = <T>(path: string): Promise<T> =>
      path.includes('/simulated/') ? Promise.reject(new Error('no kubelet')) : Promise.resolve({ pods: [{ podRef: { uid }, cpu: { usageCoreNanoSeconds: 2_000_000 } }] } as T);
    const asked: string[] = [];
    let count = 40;
    const metrics = (path: string, wanted: (line: string) => boolean): Promise<string[]> => {
      asked.push(path);
      const text = [`container_fs_reads_total{container="",device="/dev/vda",id="/kubepods/pod${uid}",pod="web"} ${count}`, 'container_memory_rss{id="/"} 1'];
      return path.includes('/refuses/') ? Promise.reject(new KubeError('Forbidden', 403, 'no')) : Promise.resolve(text.filter(wanted));
    };
    const nodes = () => ['real', 'refuses', 'simulated'];
    const sampler = new UsageSampler({ api: { get, lines: metrics }, logger: silentLogger(), silent, runs, nodes, allNodes: nodes, seen: () => undefined });
    await sampler.sample();
    expect(sampler.of(uid)).toEqual({ cpuTimeUsed: 2 });
    await sampler.sampleOperations();
    expect(sampler.of(uid)).toEqual({ cpuTimeUsed: 2, storageOperations: 40 });
    // Its container was restarted, under a kernel that forgets what was before.
    count = 3;
    await sampler.sampleOperations();
    expect(sampler.of(uid)).toEqual({ cpuTimeUsed: 2, storageOperations: 40 });
    expect(new Set(asked)).toEqual(new Set(['real', 'refuses'].map((node) => `/api/v1/nodes/${node}/proxy/metrics/cadvisor`)));
  });

  it('goes on asking for the other figures while metrics do not come', async () => {
    const get = <T>(): Promise<T> => Promise.resolve(summary(1) as T);
    const sampler = new UsageSampler({ api: { get, lines: () => new Promise(() => undefined) }, logger: silentLogger(), silent, runs, nodes: () => ['slow'], allNodes: () => ['slow'], seen: () => undefined });
    void sampler.sampleOperations();
    await sampler.sample();
    expect(sampler.of('u1')).toEqual({ cpuTimeUsed: 1, memoryPeak: 99 });
  });
});
