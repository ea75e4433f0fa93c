// Voters are told of the pods that the operator would move or cut off.
import { expect, it } from 'vitest';
import { GovernedChain, governedGenesis } from '../../testing/governedChain.js';
import { policyPut } from '../../testing/samplePayloads.js';

it.each<[string, object]>([
  ['its region', { match: { destinationRegions: ['EU'] }, requirement: { expression: 'data.classification == "Public"' } }],
  ['its operator', { match: {}, requirement: { expression: 'node.operator == "aa"' } }],
])('a policy change that asks of a pod’s node %s names the pod, since protocol version 2', (_what, rule) => {
  const changedUnder = (protocol: number) => {
    const chain = new GovernedChain(governedGenesis({ protocol }));
    chain.admit('pod-1');
    chain.place('pod-1');
    const spec = { ...policyPut().spec, rules: [{ name: 'r', clause: { text: 'c' }, ...rule }] } as ReturnType<typeof policyPut>['spec'];
    return chain.propose({ kind: 'PolicyChange', changes: [{ do: 'putPolicy', name: 'p', spec }] }).details;
  };
  expect([changedUnder(1), changedUnder(2)]).toMatchObject([{ affected: { changed: 0 } }, { affected: { changed: 1, list: [{ from: 'Green', to: 'Red' }] } }]);
});
