import { expect, it } from 'vitest';
import { sample } from '../../api/testing/samples.js';
import { aPolicySet } from '../../policy/testing/builders.js';
import type { PolicySetReader } from '../ledger/policySetReader.js';
import { gather } from './gather.js';

it.each([true, false])('takes what the ledger has under another uid for the work of a vote only where it is (%s)', async (isOfVote) => {
  const policies = { member: async () => ({ member: { uid: 'other' }, policyHeight: 7 }), isGoverned: async () => isOfVote } as unknown as PolicySetReader;
  expect(await gather({ policies, now: () => 0, policySet: aPolicySet }, sample('BisoPolicy'), () => undefined)).toMatchObject({ isOfVote });
});
