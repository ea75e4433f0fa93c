// The whole operator and the real ledger, with an exception that two have signed where one is enough.
import { randomUUID } from 'node:crypto';
import { beforeEach, expect, it, vi } from 'vitest';
import type { PolicyExceptionSpec } from '../../api/index.js';
import { FINALIZER } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import { signWithdrawal } from '../../chain/client/withdrawals.js';
import { exceptionPut, exceptionWithdraw, policyPut } from '../../chain/ledger/testing/samplePayloads.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import { keyOf, testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { operate } from '../testing/operate.js';

const SIGNERS = ['dpo', 'ciso'];
const signed = exceptionPut('legacy', {}, SIGNERS);

let client: MemoryChain;
beforeEach(() => {
  const ledger = new TestChain(testGenesis({ protocol: 2 }));
  const exceptionApproval = { approvers: [...SIGNERS, 'ceo'].map((name) => ({ name, publicKey: keyOf(name).publicKey })), required: 1 };
  ledger.run('operator', 'policy.put', policyPut(undefined, { spec: { ...policyPut().spec, exceptionApproval } }));
  ledger.run('operator', 'exception.put', signed);
  client = new MemoryChain(ledger);
});
const approvalsInForce = () => client.policySet().exceptions?.map(({ spec }) => spec.approvals.length);

/** Gives what waits for the condition `Accepted` of the object. */
async function apply(generation: number, spec: PolicyExceptionSpec, uid = signed.uid) {
  const object = { ...sample('PolicyException'), metadata: { name: signed.name, uid, generation, resourceVersion: '1', finalizers: [FINALIZER] }, spec };
  const conditions = await operate(client, RESOURCES.PolicyException, object);
  return (reason: string, message: RegExp) =>
    vi.waitFor(() => expect(conditions()).toContainEqual(expect.objectContaining({ type: 'Accepted', reason, message: expect.stringMatching(message) as string })), 10_000);
}

it('tells of an approval that was withdrawn past the cluster, and does not put it back', async () => {
  const says = await apply(1, signed.spec);
  await says('Finalised', /generation 1/);
  client.commit([client.ledger.sign('bank', 'exception.withdraw', exceptionWithdraw('legacy', 'dpo'), { operationId: randomUUID() })]);
  await says('Withdrawn', /^spec\.approvals\[0\] .* leave it out, .* counts without that approval$/);
  expect(approvalsInForce()).toEqual([1]);
});

it.each([
  [['dpo'], 'Finalised', /generation 2/, [1]],
  [SIGNERS, 'NotApproved', /\(kubectl enc exception sign\)$/, []],
])('carries the withdrawals of %s in the object', async (keys, reason, message, left) => {
  const withdrawals = keys.map((name) => signWithdrawal(client.chainId, signed.name, keyOf(name)));
  const says = await apply(2, { ...signed.spec, approvals: signed.spec.approvals.slice(keys.length), withdrawals });
  await says(reason, message);
  expect(approvalsInForce()).toEqual(left);
  expect(client.statements().filter(({ reason }) => reason.includes('approves no PolicyException'))).toHaveLength(keys.length);
});

it('replaces the approvers in one edit without a gap', async () => {
  const withdrawals = SIGNERS.map((name) => signWithdrawal(client.chainId, signed.name, keyOf(name)));
  const says = await apply(2, exceptionPut('legacy', { withdrawals }, ['ceo']).spec);
  await says('Finalised', /generation 2/);
  expect(client.statements().flatMap(({ operationType, code }) => (operationType.startsWith('exception.') ? code : []))).toEqual(['Registered', 'Updated', 'Unchanged', 'Unchanged']);
});

it('does not take a withdrawal for having taken the place of a former object', async () => {
  const says = await apply(1, { ...signed.spec, approvals: [], withdrawals: [signWithdrawal(client.chainId, signed.name, keyOf('dpo'))] }, 'anew');
  await vi.waitFor(() => expect(client.statements().filter(({ operationType }) => operationType === 'reconcile.report')).toHaveLength(2), 10_000);
  await says('NotApproved', /of a former object of this name stays in force/);
});
