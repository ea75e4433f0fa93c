// Voters are told of the pods that the operator would move or cut off.
import { expect, it } from 'vitest';
import type { AffectedWorkloads } from '../../../governanceTypes.js';
import { GovernedChain, governedGenesis } from '../../testing/governedChain.js';
import { podFacts, policyPut } from '../../testing/samplePayloads.js';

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

it('but not where the policies in force would make that take a block too long; these can still be voted away', () => {
  const chain = new GovernedChain(governedGenesis({ protocol: 2 }));
  const images = Array.from({ length: 200 }, (_, index) => `registry.bank.example/${'x'.repeat(450)}:${index}`);
  const specOf = (expression: string) => ({ ...policyPut().spec, rules: [{ name: 'r', clause: { text: 'c' }, match: {}, requirement: { expression } }] });
  const propose = () => chain.propose({ kind: 'PolicyChange', changes: [{ do: 'putPolicy', name: 'p', spec: specOf('node.operator == "aa"') }] }).details;
  const run = (from: number, to: number) => {
    for (let index = from; index < to; index++) {
      chain.admit(`pod-${index}`, { pod: { ...podFacts(`pod-${index}`).pod!, images, cpuMillis: 1, memoryBytes: 1 } });
      chain.place(`pod-${index}`);
    }
  };
  const dear = specOf('node.name == "" || pod.images.all(i, i.contains("a") && i.contains("b") && i.contains("e") && i.contains("x"))');
  expect(chain.run('operator', 'policy.put', { ...policyPut('dear'), spec: dear })).toMatchObject({ outcome: 'applied' });
  run(0, 1);
  expect(propose()).toMatchObject({ affected: { evaluated: 1, changed: 1 } });
  run(1, 100);
  expect(propose()).toMatchObject({ affected: { evaluated: 100, changed: 0, withoutNodes: true } });
  expect(chain.propose({ kind: 'PolicyChange', changes: [{ do: 'removePolicy', name: 'dear' }] })).toMatchObject({ outcome: 'applied' });
});

it('leaves out the largest pods where all would not fit into memory, and says how many', () => {
  const chain = new GovernedChain(governedGenesis({ protocol: 2 }));
  const requiredNodeAffinity = Array.from({ length: 4 }, () => ({ matchExpressions: [{ key: 'k', operator: 'NotIn', values: Array<string>(115).fill('x'.repeat(500)) }] }));
  for (let index = 0; index <= 75; index++) {
    chain.admit(`pod-${index}`, { pod: { ...podFacts(`pod-${index}`).pod!, ...(index < 75 ? { requiredNodeAffinity } : {}), cpuMillis: 1, memoryBytes: 1 } });
    chain.place(`pod-${index}`);
  }
  const spec = { ...policyPut().spec, rules: [{ name: 'r', clause: { text: 'c' }, match: {}, requirement: { regions: ['US' as const] } }] };
  const { affected } = chain.propose({ kind: 'PolicyChange', changes: [{ do: 'putPolicy', name: 'p', spec }] }).details as { affected: AffectedWorkloads };
  expect([affected.evaluated, affected.leftOut]).toEqual([73, 3]);
  expect(affected.list.map(({ pod }) => pod.name)).toContain('pod-75');
}, 60_000);

it('nor where more rules are in force than can be weighed', () => {
  const chain = new GovernedChain(governedGenesis({ protocol: 2 }));
  const spec = { ...policyPut().spec, rules: Array.from({ length: 64 }, (_, index) => ({ name: `r${index}`, clause: { text: 'c' }, match: {}, requirement: { regions: ['EU' as const] } })) };
  const affectedUnder = (from: number, to: number) => {
    for (let index = from; index < to; index++) chain.run('operator', 'policy.put', { ...policyPut(`p${index}`), spec });
    return (chain.propose({ kind: 'PolicyChange', changes: [{ do: 'removePolicy', name: 'p0' }] }).details as { affected: object }).affected;
  };
  expect(affectedUnder(0, 15)).not.toHaveProperty('withoutNodes');
  expect(affectedUnder(15, 16)).toHaveProperty('withoutNodes');
});
