import { expect, it } from 'vitest';
import { withDefaults } from '../../api/defaults.js';
import { sample } from '../../api/testing/samples.js';
import { wantedChild } from './child.js';

it('marks a template with a quantity that is no integer, and leaves that as it is', () => {
  const workload = sample('Workload');
  const of = (cpu: number) => wantedChild({ ...workload, spec: withDefaults('Workload', { ...workload.spec, template: { spec: { containers: [{ name: 'a', image: 'i', resources: { limits: { cpu } } }] } } }) });
  expect(of(0.5).metadata.annotations).not.toEqual(of(0.25).metadata.annotations);
  expect(JSON.stringify(of(0.5).spec)).toContain('"cpu":0.5');
});

it('rolls a group out all at once, and leaves the strategy of other Deployments to Kubernetes', () => {
  const workload = sample('Workload');
  expect(wantedChild(workload).spec).not.toHaveProperty('strategy');
  workload.spec.template.metadata = { labels: { 'enc.metanode.io/pod-group': 'train' } };
  expect(wantedChild(workload).spec).toMatchObject({ strategy: { rollingUpdate: { maxSurge: '100%' } } });
  workload.spec.strategy = { type: 'Recreate' };
  expect(wantedChild(workload).spec['strategy']).toEqual({ type: 'Recreate' });
});
