import { expect, it, vi } from 'vitest';
import { CONNECTED_GATE, RUNTIME_LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { leanPod } from '../podCopy.js';
import { ReadinessGateReconciler } from './readinessGate.js';

interface Given {
  gate?: string;
  cut?: true;
  says?: string;
  nodeName?: undefined;
  phase?: string;
}
const podOf = ({ gate = CONNECTED_GATE, cut, says, phase = 'Running', ...spec }: Given): Pod =>
  leanPod({
    metadata: { name: 'web', namespace: 'shop', uid: 'u', labels: cut ? { [RUNTIME_LABELS.cut]: 'true' } : {} },
    spec: { nodeName: 'eu-1', containers: [], readinessGates: [{ conditionType: gate }], ...spec } as Pod['spec'],
    status: { phase, conditions: says === undefined ? [] : [{ type: CONNECTED_GATE, status: says }] },
  });

it.each<[string, Given, string?]>([
  ['is new', {}, 'True'],
  ['runs', { says: 'True' }],
  ['is cut off', { cut: true, says: 'True' }, 'False'],
  ['stays cut off', { cut: true, says: 'False' }],
  ['is let go', { says: 'False' }, 'True'],
  ['has another gate', { gate: 'example.org/in-service', cut: true }],
  ['waits for a node', { nodeName: undefined }],
  ['has ended', { phase: 'Succeeded' }],
])('the gate of a pod that %s', async (_what, given, written) => {
  const patch = vi.fn().mockResolvedValue({});
  await new ReadinessGateReconciler({ patch }, () => podOf(given)).reconcile('u');
  const statuses = patch.mock.calls.map(([, , body]) => (body as Pod).status);
  expect(statuses).toMatchObject(written ? [{ conditions: [{ type: CONNECTED_GATE, status: written }] }] : []);
});
