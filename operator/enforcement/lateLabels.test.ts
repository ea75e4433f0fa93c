// A pod is not harmed for want of a label that its node has, and the ledger has yet to hear of.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { LABELS, RUNTIME_LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { aCluster, aNode, aPolicy, aPolicySet, aRule, NOON, someFacts } from '../../policy/testing/builders.js';
import { journalTelling } from '../testing/journalTelling.js';
import { EnforcementReconciler, type EnforcementSources } from './enforcementReconciler.js';
import { RunningPods } from './runningPods.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** `labels`: of the Node; `heard`: those that the ledger has. */
function start(labels: Record<string, string>, heard: Record<string, string> = {}) {
  const running = new RunningPods();
  running.put({ metadata: { name: 'p', namespace: 'payments', uid: 'p', labels: { [RUNTIME_LABELS.region]: 'EU' } }, spec: { nodeName: 'eu-1', containers: [{ name: 'main', image: 'app:1' }] }, status: { phase: 'Running' } } as unknown as Pod);
  const pci = aPolicy('pci', { enforcement: 'continuous', violationAction: 'terminate_connection', rules: [aRule({ requirement: { expression: '"pci" in node.labels' } })] });
  const cutOff = vi.fn(async () => false);
  const reconciler = new EnforcementReconciler({
    client: { policySet: () => aPolicySet({ clusters: [aCluster('eu-cluster')], policies: [pci] }) },
    journal: journalTelling(),
    running,
    admissions: { of: async () => someFacts() },
    decisions: { nodeOf: async () => 'eu-1' },
    regions: { of: async () => 'EU', record: async () => ({ ...aNode('eu-1'), labels: heard, zone: '' }) },
    node: (name: string) => ({ metadata: { name, labels } }),
    namespaceLabels: () => ({ [LABELS.enforced]: 'true' }),
    networkPoliciesOf: () => [],
    isKeptOpen: () => false,
    cutOff,
    found: () => undefined,
    now: () => NOON,
  } as unknown as EnforcementSources);
  return async (afterMs = 0): Promise<string> => {
    vi.advanceTimersByTime(afterMs);
    cutOff.mockClear();
    const { againMs } = await reconciler.reconcile('p');
    return cutOff.mock.calls.length > 0 ? 'cut' : `again in ${againMs}`;
  };
}

it('is spared for 90 s, once in ten minutes', async () => {
  const pass = start({ pci: 'yes' });
  expect([await pass(), await pass(89_000), await pass(1_000), await pass(509_000), await pass(1_000)]).toEqual(['again in 5000', 'again in 5000', 'cut', 'cut', 'again in 5000']);
});

it('is spared again once the ledger has let it stay', async () => {
  const heard: Record<string, string> = {};
  const pass = start({ pci: 'yes' }, heard);
  await pass();
  heard.pci = 'yes';
  expect(await pass(100_000)).toBe('again in undefined');
  delete heard.pci;
  expect(await pass()).toBe('again in 5000');
});

it('is not spared for a label that would not let it stay', async () => {
  expect(await start({ disk: 'ssd' })()).toBe('cut');
});
