import { describe, expect, it, vi } from 'vitest';
import { STARTUP_TAINT } from '../../api/labels.js';
import { nodeCommit, nodeReport } from '../../chain/ledger/testing/samplePayloads.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import { keyOf, testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { stateKeys, type NodeRecord } from '../../chain/types.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Node, Pod } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { NodeReconciler, type NodeSources } from './nodeReconciler.js';

const NODE: Node = { metadata: { name: 'eu-1', uid: 'u', labels: { disk: 'ssd' } }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };

/** Labelled by us already. */
const MEASURED: Node = { ...NODE, metadata: { ...NODE.metadata, labels: { 'enc.metanode.io/region': 'EU', 'enc.metanode.io/zone': 'eu-a' } }, status: { ...NODE.status, allocatable: { cpu: '4', memory: '8Gi', pods: '110', 'ephemeral-storage': '100Gi' } } };

type Patch = (body: { metadata: { uid: string; labels: Record<string, string> } }) => Promise<unknown>;
interface Given extends Partial<NodeSources> {
  protocol?: number | undefined;
  patch?: Patch;
}

function reconciling({ protocol, patch = () => Promise.resolve(MEASURED), ...more }: Given) {
  const ledger = new TestChain(testGenesis(protocol === undefined ? {} : { protocol }));
  ledger.run('node-operator', 'node.commit', nodeCommit('eu-1'));
  const client = new MemoryChain(ledger);
  const api = { patch: <T>(_path: string, _type: string, body: unknown) => patch(body as never) as Promise<T> };
  const pods = [{ spec: { nodeName: 'eu-1', containers: [{ resources: { requests: { cpu: '1500m' } } }] } }] as unknown as Pod[];
  const events: string[] = [];
  const record = (_object: unknown, { reason }: { reason: string }) => Promise.resolve(void events.push(reason));
  const reconciler = new NodeReconciler({ api, client, chain: new ChainWriter(client, createMetrics()), events: { record }, node: () => NODE, podsOn: () => pods, nodeAccounts: undefined, ...more });
  const known = () => ledger.record<NodeRecord>(stateKeys.node('eu-1'))!;
  return { pass: () => reconciler.reconcile('eu-1'), hurry: () => reconciler.hurry('eu-1'), known, events, ledger };
}

it('looks no more at a node that has left both the cluster and the ledger', async () => {
  const { pass, ledger } = reconciling({ node: () => undefined });
  expect(ledger.run('node-operator', 'node.remove', { name: 'eu-1' })).toMatchObject({ code: 'Removed' });
  expect(await pass()).toEqual({ quiet: expect.any(String) as string });
});

describe('the startup taint', () => {
  const TAINTED: Node = { ...MEASURED, metadata: { ...MEASURED.metadata, resourceVersion: '7' }, spec: { taints: [{ key: STARTUP_TAINT, effect: 'NoSchedule' }] } };

  it('goes when the ledger has the node as ready, and is tried again where that has changed meanwhile', async () => {
    const patch = vi.fn<Patch>().mockRejectedValueOnce(new KubeError('Conflict', 409, 'changed')).mockResolvedValue(MEASURED);
    const { pass } = reconciling({ node: () => TAINTED, patch, protocol: 2 });
    expect([(await pass()).againMs, (await pass()).againMs]).toEqual([500, undefined]);
    expect(patch.mock.calls).toEqual([0, 1].map(() => [{ metadata: { resourceVersion: '7' }, spec: { taints: [] } }]));
  });

  it.each<[string, Given]>([
    ['is not ready', { node: () => ({ ...TAINTED, status: {} }) }],
    ['was not reported', { chain: { send: () => Promise.reject(new Error('no block')) } }],
    ['is of an account whose nodes do not count', { nodeAccounts: new Set() }],
  ])('stays on a node that %s', async (_name, given) => {
    const patch = vi.fn<Patch>();
    await reconciling({ node: () => TAINTED, patch, ...given }).pass().catch(() => undefined);
    expect(patch).not.toHaveBeenCalled();
  });
});

it('says why a label is taken off a node that nobody has committed', async () => {
  const { pass, ledger, events } = reconciling({ node: () => MEASURED });
  ledger.run('node-operator', 'node.remove', { name: 'eu-1' });
  await pass();
  expect(events).toEqual(['LabelTakenOff', 'LabelTakenOff']);
});

describe('a committed node', () => {
  it('is labelled first, so that the ledger hears of the labels in the same report', async () => {
    const { pass, known } = reconciling({ patch: ({ metadata: { uid, labels: added } }) => Promise.resolve({ ...NODE, metadata: { ...NODE.metadata, uid, labels: { disk: 'ssd', ...added } } }) });
    expect(await pass()).toMatchObject({ receiptId: expect.any(String) as string });
    expect(known().labels).toMatchObject({ disk: 'ssd', 'node/enc.metanode.io/region': 'EU' });
  });

  it('is labelled by its uid: another may have its name by then', async () => {
    const patch = vi.fn<Patch>().mockResolvedValue(MEASURED);
    await reconciling({ patch }).pass();
    expect(patch.mock.calls).toMatchObject([[{ metadata: { uid: 'u' } }]]);
  });

  it('has a receipt of the pass that reported it', async () => {
    const { pass, ledger } = reconciling({});
    await pass();
    expect(new MemoryChain(ledger).statements().slice(-2)).toMatchObject(['node.report', 'reconcile.report'].map((operationType) => ({ operationType, outcome: 'applied', object: { name: 'eu-1' } })));
  });

  it('has none where the ledger refuses the report, and the pass says why', async () => {
    const send = vi.fn().mockResolvedValue({ outcome: 'refused', code: 'UnknownNode', reason: 'it was removed' });
    await expect(reconciling({ chain: { send } }).pass()).rejects.toMatchObject({ code: 'UnknownNode', message: 'it was removed' });
    expect(send).toHaveBeenCalledTimes(1);
  });

  it('is reported also where nobody may label it, and the pass says so', async () => {
    const { pass, known } = reconciling({ patch: () => Promise.reject(new KubeError('Forbidden', 403, 'nodes are managed here')) });
    await expect(pass()).rejects.toMatchObject({ code: 'Forbidden' });
    expect(known().labels).toMatchObject({ disk: 'ssd' });
    expect(known().labels).not.toHaveProperty(['node/enc.metanode.io/region']);
  });

  it.each([
    ['less what other pods hold there', { protocol: 2 }, 2_500, {}],
    ['as a whole by the first version of the rules, until there is another', {}, 4_000, { againMs: 600_000 }],
  ])('is there for pods of ours %s', async (_what, given, cpuMillis, again) => {
    const { pass, known } = reconciling({ ...given, node: () => MEASURED });
    await pass();
    expect(known().capacity.cpuMillis).toBe(cpuMillis);
    expect(await pass()).toEqual({ quiet: 'the ledger knows the node so', ...again });
  });
});

it('what others hold of a node is not reported each time that one of them comes or goes, unless a pod finds no room there', async () => {
  const pods: Pod[] = [];
  const { pass, hurry, known } = reconciling({ protocol: 2, node: () => MEASURED, podsOn: () => pods });
  await pass();
  const comes = () => pods.push({ spec: { nodeName: 'eu-1', containers: [] } } as unknown as Pod);
  comes();
  await pass();
  comes();
  expect(await pass()).toMatchObject({ quiet: 'what others hold of it was told a moment ago', againMs: expect.any(Number) as number });
  expect(known().others!.pods).toBe(1);
  hurry();
  await pass();
  expect(known().others!.pods).toBe(2);
});

it('is reported at once when it is not ready any more, though what others hold of it was told a moment ago', async () => {
  const pods: Pod[] = [];
  let status = 'True';
  const { pass, known } = reconciling({ protocol: 2, node: () => ({ ...MEASURED, status: { ...MEASURED.status, conditions: [{ type: 'Ready', status }] } }), podsOn: () => pods });
  await pass();
  pods.push({ spec: { nodeName: 'eu-1', containers: [] } } as unknown as Pod);
  await pass();
  status = 'False';
  await pass();
  expect(known().ready).toBe(false);
});

it.each([{}, { protocol: 2 }])('whose kubelet changes it all the time is reported so often a minute, but at once when it is not ready any more (%o)', async (version) => {
  let [changes, status] = [0, 'True'];
  const node = (): Node => ({ ...MEASURED, metadata: { ...MEASURED.metadata, labels: { ...MEASURED.metadata.labels, disk: String(changes) } }, status: { ...MEASURED.status, conditions: [{ type: 'Ready', status }] } });
  const { pass, known, ledger } = reconciling({ ...version, node });
  const before = ledger.blocks.length;
  for (; changes < 50; changes++) await pass();
  expect(ledger.blocks.length - before).toBeLessThan(30);
  expect(await pass()).toMatchObject({ quiet: expect.any(String) as string, againMs: expect.any(Number) as number });
  expect((await pass()).againMs).toBeLessThanOrEqual(60_001);
  expect(known().ready).toBe(true);
  status = 'False';
  await pass();
  expect(known().ready).toBe(false);
});

it('is reported as soon as the validators answer again, however often it was tried', async () => {
  const send = vi.fn().mockRejectedValue(new Error('nobody answers'));
  const { pass } = reconciling({ chain: { send } });
  for (let tries = 0; tries < 20; tries++) await expect(pass()).rejects.toThrow('nobody answers');
  send.mockResolvedValue({ outcome: 'applied', transactionId: 't' });
  expect(await pass()).toEqual(expect.objectContaining({ receiptId: 't' }));
});

it('that was reported as often as it may be is reported at once when it is cordoned', async () => {
  let [changes, unschedulable] = [0, false];
  const { pass, known } = reconciling({ protocol: 2, node: () => ({ ...MEASURED, metadata: { ...MEASURED.metadata, labels: { ...MEASURED.metadata.labels, disk: String(changes) } }, spec: { unschedulable } }) });
  for (; changes < 15; changes++) await pass();
  unschedulable = true;
  await pass();
  expect(known().taints).toMatchObject([{ key: 'node.kubernetes.io/unschedulable' }]);
});

describe('a node of an account that has none in this cluster', () => {
  const nodeAccounts = new Set([keyOf('bank').publicKey]);

  it('gets no pods, nor the labels that say where it stands', async () => {
    const { pass, known, events, ledger } = reconciling({ nodeAccounts, patch: () => Promise.reject(new Error('labelled')) });
    ledger.run('operator', 'node.report', nodeReport('eu-1'));
    await pass();
    expect([known().ready, events]).toEqual([false, ['ForeignNode']]);
  });

  it('is looked at again, before the event that says so is gone', async () => {
    expect(await reconciling({ nodeAccounts, protocol: 2 }).pass()).toMatchObject({ againMs: 600_000 });
  });

  it('is left alone where it is not in this cluster', async () => {
    const { pass, known, ledger } = reconciling({ nodeAccounts, node: () => undefined });
    ledger.run('operator', 'node.report', nodeReport('eu-1'));
    expect(await pass()).toEqual({ quiet: 'the node is of another cluster' });
    expect(known().ready).toBe(true);
  });
});
