// The strategy of a Workload on a real API server, whose defaults no apply takes out.
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { WorkloadSpec } from '../../api/index.js';
import { sample } from '../../api/testing/samples.js';
import { startControlPlane, type ControlPlane } from '../../e2e/cluster/controlPlane.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { RESOURCES, type Deployment } from '../../kube/kubeObject.js';
import { wantedChild } from '../workload/child.js';
import { carryOut, type Hands } from './carryOut.js';

let plane: ControlPlane;
let api: KubeApi;

beforeAll(async () => {
  plane = await startControlPlane({});
  api = kubeApiFromFile(plane.kubeconfig);
});
afterAll(async () => {
  api.close();
  await plane.stop();
});

async function strategyAfter(name: string, strategy?: WorkloadSpec['strategy']): Promise<unknown> {
  const { spec, ...given } = sample('Workload');
  const workload = { ...given, metadata: { name, namespace: 'default', uid: name }, spec: { ...spec, ...(strategy && { strategy }) } };
  const step = { do: 'apply', resource: RESOURCES.Deployment, object: wantedChild(workload), live: undefined } as const;
  const { applied } = await carryOut({ api } as Hands, RESOURCES.Workload, workload, [step], async () => undefined);
  return (applied[0] as Deployment).spec['strategy'];
}
const rolling = (maxSurge: number | string, maxUnavailable: number | string) => ({ type: 'RollingUpdate', rollingUpdate: { maxSurge, maxUnavailable } }) as const;
const RECREATE = { type: 'Recreate' } as const;

it('goes from any to any other, and back to that of Kubernetes', async () => {
  for (const strategy of [undefined, RECREATE, undefined, rolling(0, 1), RECREATE, rolling('50%', 0), undefined])
    expect(await strategyAfter('changing', strategy)).toEqual(strategy ?? rolling('25%', '25%'));
});

it('leaves what somebody gave the Deployment until the Workload states one', async () => {
  await strategyAfter('patched');
  await api.patch(RESOURCES.Deployment.path('patched', 'default'), 'application/merge-patch+json', { spec: { strategy: rolling(2, 0) } });
  expect(await strategyAfter('patched')).toEqual(rolling(2, 0));
  expect(await strategyAfter('patched', { type: 'RollingUpdate', rollingUpdate: { maxSurge: 0 } })).toEqual(rolling(0, '25%'));
});

it('is given to a Deployment that is adopted', async () => {
  await strategyAfter('restored');
  await api.patch(RESOURCES.Deployment.path('restored', 'default'), 'application/merge-patch+json', { metadata: { ownerReferences: null } });
  expect(await strategyAfter('restored', RECREATE)).toEqual(RECREATE);
});
