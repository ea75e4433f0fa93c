import { expect, it } from 'vitest';
import { policyPut } from '../../chain/ledger/testing/samplePayloads.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { PolicySetReader } from './policySetReader.js';

it('takes no policy for the rule of the same name', async () => {
  const ledger = new TestChain();
  ledger.run('operator', 'policy.put', policyPut('payments'));
  const policies = new PolicySetReader(new MemoryChain(ledger));
  expect((await policies.member('BisoPolicy', 'payments')).member).toMatchObject({ name: 'payments' });
  expect((await policies.member('TrafficRule', 'payments')).member).toBeUndefined();
});
