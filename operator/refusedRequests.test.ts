import { afterEach, expect, it, vi } from 'vitest';
import type { Pod } from '../kube/kubeObject.js';
import type { ReceiptPredicate } from '../receipts/types.js';
import { RefusedRequests } from './refusedRequests.js';

const CONTROLLER = 'system:serviceaccount:cnpg:manager';

afterEach(() => void vi.restoreAllMocks());

/** The uid of a pod is NAMESPACE/NAME. */
function telling() {
  const record = vi.fn((_pod: object, _event: object) => Promise.resolve());
  const refused = new RefusedRequests((uid) => (uid.includes('/') ? ({ metadata: { uid, namespace: uid.split('/')[0] } } as Pod) : undefined), { record });
  const refuse = (uid: string, otherwise: object = {}) =>
    refused.receipt({ operationType: 'admission.verdict', code: 'RefusedByGuard', reason: 'why', object: { uid, namespace: uid.split('/')[0] }, details: { user: CONTROLLER, operation: 'UPDATE' }, ...otherwise } as ReceiptPredicate);
  return { record, refuse };
}

it.each(['RefusedByGuard', 'RefusedByPolicy'])('tells on the pod who was refused what, and why (%s)', (code) => {
  const { record, refuse } = telling();
  refuse('shop/db', { code });
  expect(record.mock.calls).toMatchObject([[{ metadata: { uid: 'shop/db' } }, { type: 'Warning', reason: 'RequestRefused', note: `UPDATE by ${CONTROLLER}: why` }]]);
});

it.each([
  ['what was allowed', 'shop/db', { code: 'Allowed' }],
  ['a verdict that the ledger did not take', 'shop/db', { code: 'VerdictMismatch', details: undefined }],
  ['another operation', 'shop/db', { operationType: 'workload.put', details: undefined }],
  ['a person, who has read it', 'shop/db', { details: { user: `person:${'a'.repeat(64)}`, operation: 'CONNECT' } }],
  ['a request in another namespace that names its uid', 'shop/db', { object: { uid: 'shop/db', namespace: 'other' } }],
  ['a receipt without its details', 'shop/db', { details: { leftOut: 'too large' } }],
  ['a pod that was never made', 'none', {}],
])('says nothing of %s', (_name, uid, otherwise) => {
  const { record, refuse } = telling();
  refuse(uid, otherwise);
  expect(record).not.toHaveBeenCalled();
});

it('tells of one pod once a minute', async () => {
  const { record, refuse } = telling();
  refuse('shop/db');
  refuse('shop/db');
  expect(record).toHaveBeenCalledTimes(1);
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 61_000);
  // The cache asks the clock once a millisecond.
  await vi.waitFor(() => expect((refuse('shop/db'), record)).toHaveBeenCalledTimes(2));
});

it('lets one namespace neither flood the API server nor use up what the others get, and many not flood it', () => {
  const { record, refuse } = telling();
  for (let pod = 0; pod < 1_000; pod++) refuse(`loud/${pod}`);
  refuse('shop/db');
  expect(record).toHaveBeenCalledTimes(13);
  for (let namespace = 0; namespace < 1_000; namespace++) refuse(`${namespace}/pod`);
  expect(record).toHaveBeenCalledTimes(120);
});
