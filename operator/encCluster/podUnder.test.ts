import { expect, it } from 'vitest';
import { LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { aCluster, aPolicySet } from '../../policy/testing/builders.js';
import { podUnder } from './podUnder.js';

const pod: Pod = { metadata: { name: 'web', namespace: 'payments', uid: 'p' }, spec: { nodeName: 'eu-1' } };
const sources = { set: aPolicySet({ clusters: [aCluster('eu')] }), running: { namespaces: () => ['payments'], inNamespace: () => [pod] }, namespaceLabels: () => ({ [LABELS.enforced]: 'true' }) };

it.each([['eu', undefined], ['us', 'payments/web'], [undefined, 'payments/web']])('EncCluster eu, where the Workload of a pod names %s, is held by %s', (named, held) => {
  expect(podUnder('eu', { ...sources, clusterRef: () => named })).toBe(held);
});

it('is held neither by the pods of another EncCluster nor by one that has no node or has ended', () => {
  expect(podUnder('us', { ...sources, clusterRef: () => undefined })).toBeUndefined();
  expect(podUnder('eu', { ...sources, running: { ...sources.running, inNamespace: () => [{ ...pod, spec: {} }, { ...pod, status: { phase: 'Succeeded' } }] }, clusterRef: () => undefined })).toBeUndefined();
});
