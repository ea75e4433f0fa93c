// What a user is told when the Deployment or Job of a Workload cannot be applied.
import { expect, it } from 'vitest';
import type { OwnerReference } from '../../api/objectMeta.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import { carryOut, type Hands } from './carryOut.js';

const ownedBy = (uid: string) => [{ apiVersion: 'enc.metanode.io/v1alpha1', kind: 'Workload', name: 'web', uid }] satisfies OwnerReference[];

it.each([
  ['Deployment', undefined, 'Deployment payments/web belongs to somebody else: rename the Workload, or delete it'],
  ['Job', undefined, 'Job payments/web belongs to somebody else: rename the Workload, or delete it'],
  ['Job', ownedBy('ours'), "a Job's template cannot be changed: delete the Workload and make a new one"],
] as const)('a %s that is there already, owned by %j', async (kind, ownerReferences, told) => {
  const api = {
    patch: () => Promise.reject(new KubeError('Invalid', 422, 'field is immutable')),
    get: () => Promise.resolve({ metadata: { name: 'web', namespace: 'payments', uid: 'c', ownerReferences } }),
  } as unknown as KubeApi;
  const object = { metadata: { name: 'web', namespace: 'payments', ownerReferences: ownedBy('ours') } };
  const applied = carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES[kind], object, live: undefined }], async () => undefined);
  await expect(applied).rejects.toThrow(told);
});

it('misspelt fields of a pod template are named', async () => {
  const message = 'PATCH …: failed to create typed patch object (payments/web; apps/v1, Kind=Deployment): errors:\n  .spec.template.spec.containers[name="a"].comand: field not declared in schema\n  .spec.template.spec.nodeSelecter: field not declared in schema';
  const api = { patch: () => Promise.reject(new KubeError('Http500', 500, message)) } as unknown as KubeApi;
  const object = { metadata: { name: 'web', namespace: 'payments' } };
  const applied = carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES.Deployment, object, live: undefined }], async () => undefined);
  await expect(applied).rejects.toMatchObject({ code: 'UnknownField', message: 'spec.template.spec.containers[name="a"].comand, spec.template.spec.nodeSelecter: there is no such field; correct its name' });
});

it('what is wrong with the template of a new one is told, not that it is not there', async () => {
  const api = {
    patch: () => Promise.reject(new KubeError('Invalid', 422, 'volumeMounts[0].name: Not found: "data"')),
    get: () => Promise.reject(new KubeError('NotFound', 404, 'deployments.apps "web" not found')),
  } as unknown as KubeApi;
  const object = { metadata: { name: 'web', namespace: 'payments' } };
  const applied = carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES.Deployment, object, live: undefined }], async () => undefined);
  await expect(applied).rejects.toThrow('volumeMounts[0].name');
});
