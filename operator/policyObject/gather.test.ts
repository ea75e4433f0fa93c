import { expect, it } from 'vitest';
import { sample } from '../../api/testing/samples.js';
import { exceptionWithdraw } from '../../chain/ledger/testing/samplePayloads.js';
import { aPolicySet } from '../../policy/testing/builders.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import { gather } from './gather.js';

it.each([true, false])('takes what the ledger has under another uid for the work of a vote only where it is (%s)', async (isOfVote) => {
  const policies = { member: async () => ({ member: { uid: 'other' }, policyHeight: 7 }), isGoverned: async () => isOfVote } as unknown as PolicySetReader;
  expect(await gather({ chainId: 'enc-test', policies, now: () => 0, policySet: aPolicySet }, sample('BisoPolicy'), () => undefined)).toMatchObject({ isOfVote });
});

it.each([
  [2, 'enc-test', false, 1],
  [2, 'enc-test', true, 0],
  [2, 'staging', false, 0],
  [1, 'enc-test', false, 0],
])('carries only withdrawals that the ledger takes and lacks: by version %i, signed for %s and known (%s), %i', async (protocol, signedFor, isKnown, carried) => {
  const policies = { member: async () => ({ member: undefined, policyHeight: 7 }), hasWithdrawn: async () => isKnown } as unknown as PolicySetReader;
  const exception = sample('PolicyException');
  const { name: _name, ...withdrawal } = exceptionWithdraw(exception.metadata.name, 'bank', signedFor);
  exception.spec.withdrawals = [withdrawal];
  const { withdrawals } = await gather({ chainId: 'enc-test', policies, now: () => 0, policySet: () => aPolicySet({ protocol }) }, exception, () => undefined);
  expect(withdrawals).toHaveLength(carried);
});
