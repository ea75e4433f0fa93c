import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, within, type KubeObject } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { pod, service } from '../testing/meshObjects.js';
import { silentLogger } from '../testing/silentLogger.js';
import { ServicePods } from './servicePods.js';

const PODS = within('payments', RESOURCES.Pod).collection;
const SERVICES = RESOURCES.Service.collection;

let lists: Record<string, KubeObject[] | Promise<KubeObject[]>>;
let watches: Map<string, (line: unknown) => void>;
let version: number;
let pods: ServicePods;
let changes: number;

const api = {
  get: async (path: string) => ({ items: await lists[path], metadata: { resourceVersion: '1' } }),
  watch: (path: string, _query: object, onLine: (line: unknown) => void, signal: AbortSignal) => {
    watches.set(path, onLine);
    return new Promise((_resolve, reject) =>
      signal.addEventListener('abort', () => {
        watches.delete(path);
        reject(new Error('aborted'));
      }),
    );
  },
} as unknown as KubeApi;
const tell = (path: string, type: string, object: KubeObject) => watches.get(path)!({ type, object: { ...object, metadata: { ...object.metadata, resourceVersion: String((version += 1)) } } });
const soon = (what: () => void) => vi.waitFor(what, { interval: 5 });
const urls = () => pods.wanted()?.map(({ endpointUrl }) => endpointUrl);

beforeEach(() => {
  [lists, watches, version, changes] = [{ [SERVICES]: [service(undefined)], [PODS]: [pod(1), pod(2, { ready: false })] }, new Map(), 1, 0];
  pods = new ServicePods({ api, logger: silentLogger(), metrics: createMetrics(), changed: () => (changes += 1) });
});
afterEach(() => pods.stop());

describe('pods that serve a Service', () => {
  it('are looked at only where a Service asks for it, and while it does', async () => {
    expect(urls()).toBeUndefined();
    pods.start();
    await soon(() => expect(urls()).toEqual([]));
    expect([...watches.keys()]).toEqual([SERVICES]);
    tell(SERVICES, 'MODIFIED', service('app=api'));
    expect(urls(), 'nobody waits until they are known').toEqual([]);
    await soon(() => expect(pods.wanted()).toEqual([{ serviceId: 'payments/api', nodeId: 'eu-1', endpointUrl: 'http://10.0.0.1:8080', capabilities: [] }]));
    tell(SERVICES, 'DELETED', service('app=api'));
    expect(urls()).toEqual([]);
    await soon(() => expect([...watches.keys()]).toEqual([SERVICES]));
  });

  it('are waited for at the start: they may be on the ledger', async () => {
    let list!: (found: KubeObject[]) => void;
    lists = { [SERVICES]: [service('app=api')], [PODS]: new Promise((resolve) => (list = resolve)) };
    pods.start();
    await soon(() => expect(watches.has(SERVICES)).toBe(true));
    expect(urls()).toBeUndefined();
    list([pod(1)]);
    await soon(() => expect(urls()).toEqual(['http://10.0.0.1:8080']));
  });

  it('are followed at once', async () => {
    lists[SERVICES] = [service('app=api')];
    pods.start();
    await soon(() => expect(urls()).toEqual(['http://10.0.0.1:8080']));
    await soon(() => expect(watches.has(PODS)).toBe(true));
    const before = changes;
    tell(PODS, 'MODIFIED', pod(2));
    tell(PODS, 'DELETED', pod(1));
    expect([urls(), changes - before]).toEqual([['http://10.0.0.2:8080'], 2]);
    const pausing = () => pods.pausing().map(({ endpointUrl }) => endpointUrl);
    expect(pausing()).toEqual([]);
    tell(PODS, 'MODIFIED', pod(2, { ready: false }));
    expect([urls(), pausing()]).toEqual([[], ['http://10.0.0.2:8080']]);
    tell(PODS, 'MODIFIED', pod(2, { ready: false, deletionTimestamp: '2026-01-01T00:00:00Z' }));
    expect(pausing()).toEqual([]);
  });

  it('are sought for no more Services of a namespace than could have room', async () => {
    const { metadata, spec, ...rest } = service('app=api');
    const ports = Array.from({ length: 250 }, (_, index) => ({ name: `p${index}`, port: 1_000 + index }));
    lists[SERVICES] = Array.from({ length: 100 }, (_, index) => ({ ...rest, metadata: { ...metadata, name: `s${index}`, uid: `u${index}` }, spec: { ...spec, ports } }));
    pods.start();
    await soon(() => expect(urls()).toHaveLength(6_000));
  });

  it('are none while the Service says it wrongly', async () => {
    lists[SERVICES] = [service('app')];
    pods.start();
    await soon(() => expect(urls()).toEqual([]));
  });
});
