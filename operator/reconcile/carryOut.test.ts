// What a user is told when the Deployment or Job of a Workload cannot be applied, and when its template is put back whole.
import { describe, expect, it, vi } from 'vitest';
import type { OwnerReference } from '../../api/objectMeta.js';
import { sample } from '../../api/testing/samples.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import { wantedChild } from '../workload/child.js';
import { isLeft } from '../journal/deed.js';
import { childDeed } from './childDeed.js';
import { carryOut, type Hands } from './carryOut.js';
import { transaction, type ChildStep } from './plan.js';

const notThere = () => Promise.reject(new KubeError('NotFound', 404, 'deployments.apps "web" not found'));
const ownedBy = (uid: string) => [{ apiVersion: 'enc.metanode.io/v1alpha1', kind: 'Workload', name: 'web', uid }] satisfies OwnerReference[];

it.each([
  ['Deployment', undefined, 'Deployment payments/web belongs to somebody else: rename the Workload, or delete it'],
  ['Job', undefined, 'Job payments/web belongs to somebody else: rename the Workload, or delete it'],
  ['Job', ownedBy('ours'), "a Job's template cannot be changed: delete the Workload and make a new one"],
] as const)('a %s that is there already, owned by %j', async (kind, ownerReferences, told) => {
  const api = {
    patch: () => Promise.reject(new KubeError('Invalid', 422, 'field is immutable')),
    get: () => Promise.resolve({ metadata: { name: 'web', namespace: 'payments', uid: 'c', ownerReferences }, spec: { selector: { matchLabels: { app: 'web' } } } }),
  } as unknown as KubeApi;
  const object = { metadata: { name: 'web', namespace: 'payments', ownerReferences: ownedBy('ours') }, spec: {} };
  const applied = carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES[kind], object, live: undefined }], async () => undefined);
  await expect(applied).rejects.toThrow(told);
});

it('misspelt fields of a pod template are named', async () => {
  const message = 'PATCH …: failed to create typed patch object (payments/web; apps/v1, Kind=Deployment): errors:\n  .spec.template.spec.containers[name="a"].comand: field not declared in schema\n  .spec.template.spec.nodeSelecter: field not declared in schema';
  const api = { patch: () => Promise.reject(new KubeError('Http500', 500, message)), get: notThere } as unknown as KubeApi;
  const object = { metadata: { name: 'web', namespace: 'payments' } };
  const applied = carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES.Deployment, object, live: undefined }], async () => undefined);
  await expect(applied).rejects.toMatchObject({ code: 'UnknownField', message: 'spec.template.spec.containers[name="a"].comand, spec.template.spec.nodeSelecter: there is no such field; correct its name' });
});

it('a field of another type is the fault of the Workload, not of the API server', async () => {
  const message = 'failed to create typed patch object (payments/web; apps/v1, Kind=Deployment): .spec.template.spec.containers[name="a"].env[name="P"].value: expected string, got 8080';
  const [api, object] = [{ patch: () => Promise.reject(new KubeError('Http500', 500, message)), get: notThere } as unknown as KubeApi, { metadata: { name: 'web', namespace: 'payments' } }];
  const applied = carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES.Deployment, object, live: undefined }], async () => undefined);
  await expect(applied).rejects.toMatchObject({ code: 'InvalidField', status: 422, message: expect.stringMatching(/^\.spec\.template.*expected string/) as string });
});

it('what is wrong with the template of a new one is told, not that it is not there', async () => {
  const api = {
    patch: () => Promise.reject(new KubeError('Invalid', 422, 'volumeMounts[0].name: Not found: "data"')),
    get: notThere,
  } as unknown as KubeApi;
  const object = { metadata: { name: 'web', namespace: 'payments' } };
  const applied = carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES.Deployment, object, live: undefined }], async () => undefined);
  await expect(applied).rejects.toThrow('volumeMounts[0].name');
});

describe('the template of a Deployment', () => {
  function childWith(container: string) {
    const workload = sample('Workload');
    workload.metadata.uid = 'ours';
    workload.spec.template.spec = { containers: [{ name: container, image: 'demo:1' }] };
    return wantedChild(workload);
  }
  const [former, object] = [childWith('old'), childWith('new')];
  const ofTemplate = { 'f:spec': { 'f:template': {} } };
  const kept = [{ manager: 'enc-operator', operation: 'Apply', fieldsV1: ofTemplate }, { manager: 'kube-controller-manager', operation: 'Update', fieldsV1: {} }];
  const managedFields = [...kept, ...['kubectl', 'enc-operator'].map((manager) => ({ manager, operation: 'Update', fieldsV1: ofTemplate }))];
  const whole = [[{ op: 'replace', path: '/spec/template', value: object.spec['template'] }], [{ op: 'replace', path: '/metadata/managedFields', value: kept }], object];

  async function written(live: KubeObject, invalid?: string, isKnown = true) {
    const patch = vi.fn(async (_path: string, _type: string, _body: unknown) => ({ metadata: { managedFields } }));
    if (invalid) patch.mockRejectedValueOnce(new KubeError('Invalid', 422, invalid));
    const api = { patch, get: async () => live } as unknown as KubeApi;
    await carryOut({ api } as Hands, RESOURCES.Workload, object, [{ do: 'apply', resource: RESOURCES.Deployment, object, live: isKnown ? live : undefined }], async () => undefined);
    return patch.mock.calls.map(([, , body]) => body);
  }

  it.each([
    ['a former one', former.metadata.annotations ?? {}],
    ['one from before an upgrade', {}],
  ])('is put back whole after kubectl rollout undo to %s', async (_which, annotations) => {
    expect(await written({ metadata: { ...object.metadata, annotations } })).toEqual(whole);
  });

  it.each([
    ['somebody has changed it', object],
    ['the Workload has changed', former],
    ['the operator was upgraded', { metadata: { name: 'web', ownerReferences: object.metadata.ownerReferences ?? [] } }],
  ])('keeps what others have added when %s', async (_when, live) => expect(await written(live)).toEqual([object]));

  const orphan = { ...object, metadata: { ...object.metadata, ownerReferences: [] } };
  it.each([true, false])('is replaced whole when it is adopted; with our label: %s', async (isKnown) => expect(await written(orphan, undefined, isKnown)).toEqual(whole));

  it('is not replaced in one of other pods', async () => expect(await written({ ...orphan, spec: { selector: {} } } as KubeObject, undefined, false)).toEqual([object]));

  const rolledBack = { metadata: { ...object.metadata, generation: 3, annotations: former.metadata.annotations ?? {} } };

  it('is left to the apply, which names the field, where it has one that there is not', async () => {
    expect(await written(rolledBack, 'strict decoding error: unknown field')).toEqual([whole[0], object]);
  });

  it('is seen to be put back by the next leader, however many generations that took', () => {
    const { trace } = childDeed(sample('Workload'), { do: 'apply', resource: RESOURCES.Deployment, object, live: rolledBack });
    expect([rolledBack, object].map(({ metadata }, index) => isLeft(trace, { metadata: { ...metadata, generation: 4 + index } }))).toEqual([false, true]);
  });

  it('is put back whole where it is invalid with what others have written, and for nothing else that is', async () => {
    expect(await written(object, 'spec.template.spec.containers[0].readinessProbe.tcpSocket: Forbidden: may not specify more than 1 handler type')).toEqual([object, ...whole]);
    await expect(written(object, 'denied request: too many replicas')).rejects.toThrow('too many replicas');
  });
});

describe('while the copy of a child is behind, its receipt says', () => {
  const child = (uid: string, generation: number) => ({ metadata: { name: 'web', namespace: 'payments', uid, generation } });
  const actionsOf = async (hands: object, step: ChildStep) => (await carryOut(hands as Hands, RESOURCES.Workload, step.object, [step], async () => undefined)).actions;

  it.each([
    ['nothing of one that was made a moment ago', undefined, child('a', 1), []],
    ['that one was changed which was made a moment ago', undefined, child('a', 2), ['changed Job web']],
    ['that one was made anew, whatever the generation of the former', child('a', 1), child('b', 1), ['created Job web']],
  ])('%s', async (_, live, answer, actions) => {
    const hands = { api: { patch: async () => answer }, lastApplied: { uid: 'a', generation: 1 } };
    expect(await actionsOf(hands, { do: 'apply', resource: RESOURCES.Job, object: answer, live })).toEqual(actions);
  });

  it('nothing of deleting one that was gone', async () => {
    expect(await actionsOf({ api: { delete: notThere } }, { do: 'delete', resource: RESOURCES.Job, object: child('a', 1) })).toEqual([]);
  });
});

describe('the finalizer stays', () => {
  const steps = [transaction('agreement.terminate', { name: 'payments', uid: 'a', reason: '' }), { do: 'dropFinalizer' as const }];
  const answered = (result: object) => carryOut({ chain: { send: async () => result } } as unknown as Hands, RESOURCES.Agreement, { metadata: { name: 'payments' } }, steps, async () => undefined);

  it('on an agreement that other parties have not ended', async () => {
    expect(await answered({ outcome: 'applied', code: 'TerminationAsked', reason: 'ends when' })).toMatchObject({ released: false, refused: { code: 'TerminationAsked' } });
  });

  it('and the pass is tried again, where the operator could not pay: that is no refusal of the object', async () => {
    await expect(answered({ outcome: 'refused', code: 'InsufficientFunds', reason: 'it needs 11 µBPI for the fees; fund the account' })).rejects.toMatchObject({ code: 'Refused' });
  });
});
