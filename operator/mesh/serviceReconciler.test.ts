import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { COMMITTED_LABELS } from '../../api/labels.js';
import { ChainError } from '../../chain/client/chainError.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import { isLeft } from '../journal/deed.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import type { Resolved } from '../resolver/serviceTable.js';
import type { EventInput } from '../runtime/eventRecorder.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { KubeObject, Pod, Service } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { journalTelling } from '../testing/journalTelling.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { pod, service } from '../testing/meshObjects.js';
import { slicesOf, type EndpointSlice } from './endpointSlices.js';
import { ServiceReconciler } from './serviceReconciler.js';

function world() {
  const client = new MemoryChain(new TestChain());
  const slices = new Map<string, EndpointSlice>();
  const events: EventInput[] = [];
  const patch = (_path: string, _type: string, body: unknown) => {
    slices.set((body as KubeObject).metadata.name, body as EndpointSlice);
    return Promise.resolve(body);
  };
  const now: { service: Service | undefined; pods: Pod[]; decided: Resolved } = {
    service: service('app=api'),
    pods: [pod(1), pod(2)],
    decided: { serviceId: 'payments/api', height: 7, targets: [1, 2].map((host) => ({ url: `http://10.0.0.${host}:8080`, nodeId: 'eu-1', weight: 500 })) },
  };
  const list = vi.fn(() => Promise.resolve({ items: [] as Partial<EndpointSlice>[] }));
  const journal = journalTelling((report) => new ChainWriter(client, createMetrics()).send('reconcile.report', report));
  const reconciler = new ServiceReconciler({
    api: { patch, get: list } as unknown as KubeApi,
    journal,
    events: { record: (_object, event) => Promise.resolve(void events.push(event)) },
    services: { get: () => now.service },
    endpointSlices: { byIndex: () => [...slices.values()] },
    nodes: { get: (name) => ({ metadata: { name, labels: { [COMMITTED_LABELS.region]: 'EU' } } }) },
    podsIn: () => now.pods,
    decided: () => now.decided,
    client,
    nodeAccounts: undefined,
  });
  const served = () => [...slices.values()].flatMap(({ endpoints }) => endpoints!.flatMap(({ addresses }) => addresses));
  return { now, events, journal, slices, served, client, list, pass: () => reconciler.reconcile('payments/api') };
}

describe('a Service whose calls the chain shares', () => {
  it('has slices of its pods, with a receipt when they change and none when they do not', async () => {
    const { now, events, served, client, pass } = world();
    const { receiptId } = await pass();
    expect(served()).toEqual(['10.0.0.1', '10.0.0.2']);
    expect(events).toMatchObject([{ type: 'Normal', note: `calls go to api-1, api-2, as block 7 decided (receipt ${receiptId})` }]);
    expect(client.statements().at(-1)).toMatchObject({ operationType: 'reconcile.report', object: { kind: 'Service', namespace: 'payments', name: 'api' } });
    expect(await pass()).toEqual({ quiet: 'its calls go where the chain decided' });

    now.decided = { ...now.decided, height: 9, targets: now.decided.targets.slice(1) };
    expect(await pass()).toHaveProperty('receiptId');
    expect(served()).toEqual(['10.0.0.2']);
  });
  it('loses a pod without waiting for the receipt of the write before, and is told when that comes or fails', async () => {
    const { now, events, served, client, pass } = world();
    const submit = client.submit.bind(client);
    const held: { go: () => void; fail: (error: Error) => void }[] = [];
    vi.spyOn(client, 'submit').mockImplementation((...args) => new Promise<void>((go, fail) => held.push({ go, fail })).then(() => submit(...args)));
    expect(await pass()).toEqual({});
    now.pods = [pod(2)];
    await pass();
    expect([served(), events]).toEqual([['10.0.0.2'], []]);
    held[0]!.go();
    held[1]!.fail(new ChainError('Timeout', 'no block'));
    await vi.waitFor(() => expect(events.map(({ reason }) => reason).sort()).toEqual(['CallsShared', 'Timeout']));
  });
  it.each([false, true])('waits for its receipt after 64 writes without one, and no more when one has come; also where a second slice is refused (%s)', async (isRefused) => {
    const { now, client, journal, pass } = world();
    const carryOut = journal.carryOut.bind(journal);
    if (isRefused) vi.spyOn(journal, 'carryOut').mockImplementation((deeds, how) => carryOut([...deeds, { ...deeds[0]!, do: () => Promise.reject(new KubeError('Forbidden', 403, 'quota')) }], how));
    const submit = client.submit.bind(client);
    const held: (() => void)[] = [];
    vi.spyOn(client, 'submit').mockImplementation((...args) => new Promise<void>((go) => held.push(go)).then(() => submit(...args)));
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const goesOn = async (write: number) => {
      now.pods = write % 2 === 0 ? [pod(1), pod(2)] : [pod(2)];
      const ended = vi.fn();
      void pass().then(ended, isRefused ? ended : undefined);
      await vi.advanceTimersByTimeAsync(1_000);
      return ended.mock.calls.length > 0;
    };
    for (let write = 0; write <= 64; write++) expect(await goesOn(write)).toBe(write < 64);
    held[0]!();
    await vi.advanceTimersByTimeAsync(1_000);
    expect(await goesOn(65)).toBe(true);
  });
  it('has each write of a slice leave a trace of its own, or a receipt would be lost, or given for another write', async () => {
    const { now, journal, slices, pass } = world();
    const carryOut = vi.spyOn(journal, 'carryOut');
    await pass();
    now.decided = { ...now.decided, targets: now.decided.targets.slice(1) };
    await pass();
    expect(carryOut.mock.calls.map(([[deed]]) => isLeft(deed!.trace, [...slices.values()][0]))).toEqual([false, true]);
  });
  it('is asked for the slices of others while they lead somewhere, and then only when it has changed', async () => {
    const { now, events, list, pass } = world();
    list.mockResolvedValueOnce({ items: slicesOf(now.service!, [{ address: '10.0.0.9', port: 80, servicePort: { port: 80 }, nodeName: 'eu-1' }]) });
    expect(await pass()).toHaveProperty('againMs');
    for (let times = 0; times < 3; times++) expect(await pass()).not.toHaveProperty('againMs');
    expect(list).toHaveBeenCalledTimes(2);
    now.service!.metadata.resourceVersion = '8';
    await pass();
    expect(list).toHaveBeenCalledTimes(3);
    expect(events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason)).toEqual(['OthersSlices']);
  });
  it('is told of the receipt although the slices of others cannot be listed', async () => {
    const { events, list, pass } = world();
    list.mockRejectedValueOnce(new Error('too busy'));
    await expect(pass()).rejects.toThrow('too busy');
    expect(events.map(({ reason }) => reason)).toEqual(['CallsShared']);
  });
  it('takes over the slices of the one of its name before it', async () => {
    const { now, pass } = world();
    await pass();
    now.service = { ...now.service!, metadata: { ...now.service!.metadata, uid: 'made-anew' } };
    expect(await pass()).toHaveProperty('receiptId');
    expect(await pass()).toHaveProperty('quiet');
  });
  it('is told once of what is wrong, and again when it comes back', async () => {
    const { now, events, pass } = world();
    const wrong = service('app');
    for (const one of [wrong, wrong, service('app=api'), wrong]) {
      now.service = one;
      await pass();
    }
    expect(events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason)).toEqual(['BadSelector', 'BadSelector']);
  });
  it('is told again as long as it is wrong, for Kubernetes keeps events for an hour', async () => {
    const { now, events, pass } = world();
    now.service = service('app');
    const { againMs = 0 } = await pass();
    const later = performance.now() + againMs;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => later);
    // What remembers for a time looks at the clock once a millisecond.
    await new Promise((resolve) => setTimeout(resolve, 5));
    await pass();
    clock.mockRestore();
    expect(events.map(({ reason }) => reason)).toEqual(['BadSelector', 'BadSelector']);
  });
  it('is left alone when it is gone', async () => {
    const { now, served, pass } = world();
    now.service = undefined;
    expect(await pass()).toHaveProperty('quiet');
    expect(served()).toEqual([]);
  });
});
