// A running pod is judged by what the ledger has of its node, which is read once for all pods there.
import { expect, it, vi } from 'vitest';
import { LABELS } from '../../api/labels.js';
import { aCluster, aNode, aPolicy, aPolicySet, aRule, NOON, someFacts } from '../../policy/testing/builders.js';
import type { Pod } from '../../kube/kubeObject.js';
import { EnforcementReconciler, type EnforcementSources } from './enforcementReconciler.js';
import { NodeRegions } from './nodeRegions.js';
import { RunningPods } from './runningPods.js';

it('where a policy asks who operates the node', async () => {
  const getState = vi.fn(async () => ({ value: aNode('eu-1', { operator: 'bb' }) }));
  const regions = new NodeRegions({ getState } as never);
  const running = new RunningPods();
  for (const uid of ['one', 'two'])
    running.put({ metadata: { name: uid, namespace: 'payments', uid, labels: {} }, spec: { nodeName: 'eu-1', containers: [{ name: 'main', image: 'app:1' }] }, status: { phase: 'Running' } } as unknown as Pod);
  const known = aPolicy('known', { enforcement: 'continuous', rules: [aRule({ requirement: { expression: 'node.operator in ["aa"]' } })] });
  const sources = {
    client: { policySet: () => aPolicySet({ clusters: [aCluster('eu-cluster')], policies: [known] }) },
    running,
    admissions: { of: async () => someFacts() },
    decisions: { nodeOf: async () => 'eu-1' },
    regions,
    node: () => undefined,
    namespaceLabels: () => ({ [LABELS.enforced]: 'true' }),
    networkPoliciesOf: () => [],
    isKeptOpen: () => false,
    api: { patch: async () => undefined },
    found: () => undefined,
    now: () => NOON,
  };
  const reconciler = new EnforcementReconciler(sources as unknown as EnforcementSources);
  await Promise.all(['one', 'two'].map((uid) => reconciler.reconcile(uid)));
  expect(running.judged('two')?.judgement.because).toMatchObject({ kind: 'BisoPolicy', name: 'known' });
  expect(getState).toHaveBeenCalledTimes(1);
  regions.forget('eu-1');
  await regions.of('eu-1');
  expect(getState).toHaveBeenCalledTimes(2);
});
