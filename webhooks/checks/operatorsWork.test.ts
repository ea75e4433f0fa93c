// What whoever has the operator's token can write.
import { expect, it } from 'vitest';
import { ENDPOINTS_ANNOTATION, SLICE_LABELS } from '../../api/labels.js';
import type { AdmissionRequest } from '../admission/review.js';
import { ScriptedChain } from '../testing/scriptedChain.js';
import { ENFORCED, policySet, testContext, testPod, testRequest } from '../testing/samples.js';
import type { Check, CheckContext } from './check.js';
import { checkOperatorsSlices, checkOperatorsWork } from './operatorsWork.js';
import { checkPod, checkPodStatus } from './pod.js';

const context: CheckContext = {
  ...testContext(),
  namespaceLabels: (name) => Promise.resolve(name === 'free' ? {} : ENFORCED),
  workload: (_namespace, name) => Promise.resolve(name === 'shop' ? { metadata: {} } : undefined),
  service: (_namespace, name) => Promise.resolve({ metadata: name === 'asks' ? { annotations: { [ENDPOINTS_ANNOTATION]: 'ledger' } } : {} }),
};
const isRefused = async (check: Check, request: Partial<AdmissionRequest>, within = context) =>
  (await check(testRequest({ user: 'operator', ...request }), within))?.guards.map(({ name }) => name).join() === 'OperatorElsewhere';

it.each([
  ['payments', 'shop', false],
  ['payments', 'another', true],
  ['payments', '', true],
  ['free', 'shop', true],
  ['network-plugin', 'shop', true],
])('a Deployment or Job %s/%s is refused: %s', async (namespace, name, refused) =>
  expect(await isRefused(checkOperatorsWork, { namespace, name })).toBe(refused),
);

const slice = (service?: string, manager = 'enc-operator', endpoints: object[] | null = [{}]) => ({
  metadata: { labels: { ...(service ? { [SLICE_LABELS.service]: service } : {}), [SLICE_LABELS.managedBy]: manager } },
  endpoints,
});

it.each([
  ['for a Service that asks', 'asks-enc-ipv4-80', null, slice('asks'), false],
  ['whose labels somebody has taken off', 'asks-enc-ipv4-80', slice(undefined, ''), slice('asks'), false],
  ['that somebody has given to another Service', 'asks-enc-ipv4-80', slice('kubernetes', ''), slice('asks'), false],
  ['emptied when its Service asks no more', 'api-enc-ipv4-80', slice('api'), slice('api', 'enc-operator', null), false],
  ['for the API server', 'kubernetes-enc-ipv4-443', null, slice('kubernetes'), true],
  ['of no Service', 'asks-enc-ipv4-80', null, slice(), true],
  ['filled when its Service asks no more', 'api-enc-ipv4-80', slice('api'), slice('api'), true],
  ['of Kubernetes, emptied', 'api-x7k2p', slice('api', 'k8s'), slice('api', 'enc-operator', []), true],
  ['of Kubernetes, given to a Service that asks', 'api-x7k2p', slice('api', 'k8s'), slice('asks'), true],
])('an EndpointSlice %s', async (_, name, oldObject, object, refused) => expect(await isRefused(checkOperatorsSlices, { namespace: 'free', name, oldObject, object })).toBe(refused));

it.each(['kube-system', 'network-plugin'])('an EndpointSlice in %s is refused, though its Service asks', async (namespace) =>
  expect(await isRefused(checkOperatorsSlices, { namespace, name: 'asks-enc-ipv4-80', object: slice('asks') })).toBe(true));

it.each([{ labels: { app: 'other' } }, { annotations: { a: 'b' } }, { finalizers: ['example.com/a'] }])('brings no %j along with a pod’s status', async (metadata) =>
  expect(await isRefused(checkPodStatus, { namespace: 'kube-system', operation: 'UPDATE', subResource: 'status', oldObject: testPod(), object: testPod({ metadata }) })).toBe(true));

it('changes no image before the first EncCluster is registered, either', async () => {
  const request = {
    namespace: 'kube-system',
    operation: 'UPDATE' as const,
    oldObject: testPod(),
    object: testPod({ spec: { containers: [{ name: 'main', image: 'other:1' }] } }),
  };
  expect(await isRefused(checkPod, request, testContext(new ScriptedChain(policySet({ clusters: [] }))))).toBe(true);
});
