// Who may write what by pods/status.
import { expect, it } from 'vitest';
import { CONNECTED_GATE, RUNTIME_LABELS } from '../../api/labels.js';
import type { KubeObject } from '../admission/review.js';
import { testContext, testPod, testRequest } from '../testing/samples.js';
import { checkPodStatus } from './pod.js';

const gated = (conditions: string[], labels: Record<string, string> = {}): KubeObject => ({
  ...testPod({ metadata: { name: 'cart', labels }, spec: { containers: [], readinessGates: ['example.org/in-service', 'InPlaceUpdateReady', 'Ready', CONNECTED_GATE].map((conditionType) => ({ conditionType })) } }),
  status: { conditions: conditions.map((type) => ({ type, status: 'True' })) },
});

it.each<[string, KubeObject, string, string[] | null]>([
  ['a condition that the pod leaves to others', gated(['example.org/in-service']), 'balancer', null],
  ['one whose name has no domain, as OpenKruise’s', gated(['InPlaceUpdateReady']), 'kruise-manager', null],
  ['the one by which Kueue marks what it is about to delete', gated(['TerminationTarget']), 'kueue', null],
  ['any other', gated(['example.org/other']), 'kueue', ['StatusEditedByHand']],
  ['a condition of Kubernetes’ own, whatever the pod says', gated(['Ready']), 'balancer', ['StatusEditedByHand']],
  ['our own gate by the operator', gated([CONNECTED_GATE]), 'operator', null],
  ['the same by another', gated([CONNECTED_GATE]), 'eve', ['StatusEditedByHand']],
  ['another gate by the operator', gated(['example.org/in-service']), 'operator', ['StatusEditedByHand', 'OperatorElsewhere']],
  ['a label by which a pod is cut off', gated([], { [RUNTIME_LABELS.cut]: 'x' }), 'eve', ['StatusEditedByHand', 'OperatorLabel']],
  ['the same by the operator', gated([], { [RUNTIME_LABELS.cut]: 'x' }), 'operator', ['StatusEditedByHand', 'OperatorElsewhere']],
  ['a class, even by the operator', gated([], { 'enc.metanode.io/data-classification': 'Public' }), 'operator', ['StatusEditedByHand', 'ChangedAfterAdmission', 'OperatorElsewhere']],
])('%s', async (_name, object, user, guards) => {
  const request = testRequest({ operation: 'UPDATE', subResource: 'status', user, object, oldObject: gated([]) });
  const facts = await checkPodStatus(request, testContext());
  expect(facts && facts.guards.map(({ name }) => name)).toEqual(guards);
});

it('leaves no room in a pod by a condition that is left to others', async () => {
  const object = { ...gated([]), status: { conditions: [{ type: 'example.org/in-service', status: 'True', message: 'x'.repeat(2 ** 20) }] } };
  const facts = await checkPodStatus(testRequest({ operation: 'UPDATE', subResource: 'status', user: 'eve', object, oldObject: gated([]) }), testContext());
  expect(facts!.guards.map(({ name }) => name)).toEqual(['StatusEditedByHand', 'TooLarge']);
});

it('is not asked about where nothing is enforced, but for a label by which data is let through to a pod', async () => {
  const change = (labels: Record<string, string>) =>
    checkPodStatus(testRequest({ operation: 'UPDATE', subResource: 'status', namespace: 'free', user: 'eve', object: gated(['Ready'], labels), oldObject: gated([]) }), testContext());
  expect(await change({ app: 'x' })).toBeNull();
  expect(await change({ [RUNTIME_LABELS.region]: 'EU' })).toMatchObject({ cluster: null, guards: [{ name: 'OperatorLabel' }] });
});

it.each<[string, object, string[] | null]>([
  ['why it waits', { conditions: [{ type: 'PodScheduled', status: 'False' }] }, null],
  ['that it is ready', { conditions: [{ type: 'Ready', status: 'True' }] }, ['OperatorElsewhere']],
  ['its address', { podIP: '203.0.113.9' }, ['OperatorElsewhere']],
])('the operator writes of a pod in kube-system %s', async (_what, status, guards) => {
  const request = testRequest({ operation: 'UPDATE', subResource: 'status', namespace: 'kube-system', user: 'operator', object: { ...gated([]), status }, oldObject: gated([]) });
  const facts = await checkPodStatus(request, testContext());
  expect(facts && facts.guards.map(({ name }) => name)).toEqual(guards);
});

it.each([
  ['operator', 'enc-scheduler', null],
  ['operator', 'default-scheduler', ['StatusEditedByHand', 'OperatorElsewhere']],
  ['eve', 'enc-scheduler', ['StatusEditedByHand']],
])('%s names the node where room is made for a pod of %s', async (user, schedulerName, guards) => {
  const oldObject = testPod({ spec: { containers: [], schedulerName } });
  const facts = await checkPodStatus(testRequest({ operation: 'UPDATE', subResource: 'status', user, object: { ...oldObject, status: { nominatedNodeName: 'eu-1' } }, oldObject }), testContext());
  expect(facts && facts.guards.map(({ name }) => name)).toEqual(guards);
});
