// A pod that runs past the API server leaves one receipt and an event, and is told also while there is no receipt.
import { expect, it, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import type { Payloads } from '../../chain/types.js';
import { complianceFindings } from '../../receipts/report/findings.js';
import { testFacts } from '../../receipts/testing/testReceipts.js';
import { buildStatement } from '../../receipts/write/buildStatement.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Node } from '../../kube/kubeObject.js';
import { silentLogger } from '../testing/silentLogger.js';
import { HiddenPodWatch } from './hiddenPodWatch.js';

const UNCONFIRMED: unknown = expect.stringMatching(/^n HiddenPod node n runs pod payments\/miner (?!.*receipt)/);

function start() {
  const sent: unknown[] = [];
  const events: string[] = [];
  const now = { failure: undefined as Error | undefined, running: 0, there: undefined as object | undefined };
  const watch = new HiddenPodWatch({
    api: { get: async () => (now.there ?? Promise.reject(new KubeError('NotFound', 404, 'none'))) as never },
    journal: { tell: (async (payload: unknown) => (sent.push(['reconcile.report', payload]), now.failure ? Promise.reject(now.failure) : { transactionId: 'r1' })) as never },
    events: { record: async (object, { reason, note }) => void events.push(`${object.metadata.name} ${reason} ${note}`) },
    logger: silentLogger(),
    metrics: { hiddenPods: { inc: () => void events.push('counted') } as never, hiddenPodsRunning: { set: (count: number) => (now.running = count) } as never },
    running: { get: () => undefined, all: () => [] },
    node: (name) => ({ metadata: { name, uid: 'node-uid' } }) as Node,
  });
  const look = () => watch.look('n', { pods: [{ podRef: { uid: 'u', name: 'miner', namespace: 'payments' } }] });
  return { sent, events, now, watch, look };
}

it.each(['Timeout', 'Unreachable'] as const)('is told without a receipt after %s, and left to the journal', async (code) => {
  const { sent, events, now, look } = start();
  now.failure = new ChainError(code, 'no block');
  for (let times = 0; times < 5; times++) await new Promise((resolve) => setImmediate(resolve, look()));
  expect([sent.length, events]).toEqual([1, ['counted', UNCONFIRMED]]);
});

it('is told with its receipt once, when the chain has taken it', async () => {
  const { sent, events, now, watch, look } = start();
  now.there = { metadata: { uid: 'u', name: 'miner', namespace: 'payments' } };
  look();
  expect(sent).toHaveLength(0);
  expect(watch.suspects()).toEqual(['n']);
  look();
  // The copy of the cluster was behind.
  await vi.waitFor(() => expect(watch.suspects()).toEqual(['n']));
  expect(sent).toHaveLength(0);
  expect(now.running).toBe(0);
  now.there = undefined;
  look();
  expect(watch.suspects()).toEqual([]);
  await vi.waitFor(() => expect(sent).toHaveLength(1));
  expect(now.running).toBe(1);
  await vi.waitFor(() => expect(events).toEqual(['counted', expect.stringMatching(/^n HiddenPod node n runs pod payments\/miner .*\(receipt r1\)$/)]));
  expect(sent.at(-1)).toEqual(['reconcile.report', expect.objectContaining({ object: { kind: 'Pod', namespace: 'payments', name: 'miner', uid: 'u' }, outcome: 'failed' })]);
  look();
  expect(now.running).toBe(1);
  const [, { object, reason }] = sent.at(-1) as [string, Payloads['reconcile.report']];
  const found = buildStatement(testFacts(0, { operationType: 'reconcile.report', outcome: 'failed', object, reason })).statement.predicate;
  expect(complianceFindings([found])).toMatchObject([{ id: 'certified-admission', state: 'not-satisfied' }, { id: 'certified-placement', state: 'not-satisfied' }]);
  look();
  await new Promise((resolve) => setImmediate(resolve));
  expect(sent).toHaveLength(1);
  watch.look('n', { pods: [] });
  expect(now.running).toBe(0);
});
