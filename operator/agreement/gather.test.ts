import { expect, it } from 'vitest';
import type { AgreementSpec } from '../../api/index.js';
import { sample } from '../../api/testing/samples.js';
import { agreementDeploy, agreementSpec, policyPut } from '../../chain/ledger/testing/samplePayloads.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import { PolicySetReader } from '../ledger/policySetReader.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { gather } from './gather.js';

it.each<[string, AgreementSpec, boolean]>([
  ['the same', agreementSpec(), false],
  ['the same, signed in another order', agreementSpec({}, ['processor', 'bank']), false],
  ['others', agreementSpec({ terms: { ...agreementSpec().terms, regions: ['APAC'] } }), true],
])('tells whether the terms on the ledger are those of the object: %s', async (_name, spec, otherTerms) => {
  const ledger = new TestChain();
  const { name, uid } = agreementDeploy();
  ledger.run('operator', 'policy.put', policyPut());
  expect(ledger.run('operator', 'agreement.deploy', agreementDeploy(name, { spec }))).toMatchObject({ code: 'Deployed' });
  const client = new MemoryChain(ledger);
  const object = { ...sample('Agreement'), metadata: { name, uid }, spec: agreementSpec() };
  expect(await gather({ client, policies: new PolicySetReader(client), now: () => 0 }, object, () => undefined)).toMatchObject({ member: { uid }, otherTerms });
});
