import { expect, it } from 'vitest';
import { selecting } from '../labelSelector.js';
import { constraintsFrom } from './constraintsFrom.js';

it('reads an empty selector as kube-scheduler does: all pods for affinity, none for spread unless keys are added to it', () => {
  const labels = { app: 'web' };
  const term = { topologyKey: 'rack', labelSelector: {} };
  const spec = { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } }, topologySpreadConstraints: [term, { ...term, matchLabelKeys: ['app'] }] };
  const { nearPods = [], spread = [] } = constraintsFrom({ metadata: { labels }, spec })!;
  expect([...nearPods, ...spread].map(({ selector }) => selecting(selector)(labels))).toEqual([true, false, true]);
});
