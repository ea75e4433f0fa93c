// A pod that runs past the API server leaves one receipt and one event, and is tried again while it could not be recorded.
import { expect, it, vi } from 'vitest';
import type { Payloads } from '../../chain/types.js';
import { complianceFindings } from '../../receipts/report/findings.js';
import { testFacts } from '../../receipts/testing/testReceipts.js';
import { buildStatement } from '../../receipts/write/buildStatement.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Node } from '../../kube/kubeObject.js';
import { silentLogger } from '../testing/silentLogger.js';
import { HiddenPodWatch } from './hiddenPodWatch.js';

it('tells once, when the chain has taken it', async () => {
  const sent: unknown[] = [];
  const events: string[] = [];
  let fails = true;
  let running = 0;
  let there: object | undefined = { metadata: { uid: 'u', name: 'miner', namespace: 'payments' } };
  const watch = new HiddenPodWatch({
    api: { get: async () => (there ?? Promise.reject(new KubeError('NotFound', 404, 'none'))) as never },
    chain: { send: (async (type: string, payload: unknown) => (sent.push([type, payload]), fails ? Promise.reject(new Error('no quorum')) : { transactionId: 'r1' })) as never },
    events: { record: async (object, { reason, note }) => void events.push(`${object.metadata.name} ${reason} ${note}`) },
    logger: silentLogger(),
    metrics: { hiddenPods: { inc: () => void events.push('counted') } as never, hiddenPodsRunning: { set: (now: number) => (running = now) } as never },
    running: { get: () => undefined, all: () => [] },
    node: (name) => ({ metadata: { name, uid: 'node-uid' } }) as Node,
  });
  const look = () => watch.look('n', { pods: [{ podRef: { uid: 'u', name: 'miner', namespace: 'payments' } }] });
  look();
  expect(sent).toHaveLength(0);
  expect(watch.suspects()).toEqual(['n']);
  look();
  // The copy of the cluster was behind.
  await vi.waitFor(() => expect(watch.suspects()).toEqual(['n']));
  expect(sent).toHaveLength(0);
  expect(running).toBe(0);
  there = undefined;
  look();
  expect(watch.suspects()).toEqual([]);
  await vi.waitFor(() => expect(sent).toHaveLength(1));
  expect(events).toEqual([]);
  expect(running).toBe(1);
  fails = false;
  await vi.waitFor(() => expect(watch.suspects()).toEqual(['n']));
  look();
  await vi.waitFor(() => expect(events).toEqual(['counted', expect.stringMatching(/^n HiddenPod node n runs pod payments\/miner .*\(receipt r1\)$/)]));
  expect(sent.at(-1)).toEqual(['reconcile.report', expect.objectContaining({ object: { kind: 'Pod', namespace: 'payments', name: 'miner', uid: 'u' }, outcome: 'failed' })]);
  look();
  expect(running).toBe(1);
  const [, { object, reason }] = sent.at(-1) as [string, Payloads['reconcile.report']];
  const found = buildStatement(testFacts(0, { operationType: 'reconcile.report', outcome: 'failed', object, reason })).statement.predicate;
  expect(complianceFindings([found])).toMatchObject([{ id: 'certified-admission', state: 'not-satisfied' }, { id: 'certified-placement', state: 'not-satisfied' }]);
  look();
  await new Promise((resolve) => setImmediate(resolve));
  expect(sent).toHaveLength(2);
  watch.look('n', { pods: [] });
  expect(running).toBe(0);
});
