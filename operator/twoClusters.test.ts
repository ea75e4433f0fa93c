// Whole operators of two clusters on one real ledger, with objects of the same name.
import { expect, it, vi } from 'vitest';
import type { Condition } from '../api/index.js';
import { FINALIZER } from '../api/labels.js';
import { sample } from '../api/testing/samples.js';
import { agreementDeploy, clusterPut, policyPut } from '../chain/ledger/testing/samplePayloads.js';
import { TestChain } from '../chain/ledger/testing/testChain.js';
import { testGenesis } from '../chain/ledger/testing/testGenesis.js';
import { RESOURCES } from '../kube/kubeObject.js';
import { MemoryChain } from './testing/memoryChain.js';
import { operate } from './testing/operate.js';

const ofCluster = clusterPut().spec;

it.each([
  ['Agreement', 'the same terms', [agreementDeploy().spec, agreementDeploy().spec], ['InForce', 'InForce']],
  ['EncCluster', 'the same spec', [ofCluster, ofCluster], ['Active', 'Active']],
  ['EncCluster', 'another spec', [ofCluster, { ...ofCluster, nodeSelector: { matchLabels: { a: 'b' } } }], ['Active', 'Refused']],
] as const)('an %s with %s is not put by turns without end', async (kind, _what, specs, ready) => {
  const ledger = new TestChain(testGenesis({ protocol: 2 }));
  ledger.run('operator', 'policy.put', policyPut());
  const client = new MemoryChain(ledger);
  const conditions: (() => Condition[])[] = [];
  for (const [index, spec] of specs.entries()) {
    const metadata = { name: 'shared', uid: `of-${index}`, generation: 1, resourceVersion: '1', finalizers: [FINALIZER] };
    conditions.push(await operate(client, RESOURCES[kind], { ...sample(kind), metadata, spec }));
  }
  const puts = () => client.statements().filter(({ operationType }) => ['agreement.deploy', 'cluster.put'].includes(operationType)).length;
  await vi.waitFor(() => {
    expect(puts()).toBe(3);
    expect(conditions.map((of) => of().find(({ type }) => type === 'Ready')?.reason)).toEqual(ready);
  }, 10_000);
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect(puts()).toBe(3);
});
