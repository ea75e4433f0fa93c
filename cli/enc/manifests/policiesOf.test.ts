import { expect, it } from 'vitest';
import { sample } from '../../../api/testing/samples.js';
import { aPolicySet } from '../../../policy/testing/builders.js';
import { policiesOf } from './policiesOf.js';

it('refuses an exception of another chain as kubectl apply does, where the chain is known', () => {
  const exception = sample('PolicyException');
  const manifests = [{ ...exception, spec: { ...exception.spec, chainId: 'staging' }, file: 'a.yaml' }];
  expect(() => policiesOf(manifests, aPolicySet({ protocol: 2 }), 'production')).toThrow(/spec\.chainId.*is not this chain, production/);
  expect([policiesOf(manifests, aPolicySet({ protocol: 2 }), 'staging'), policiesOf(manifests)].map(({ exceptions }) => exceptions?.length)).toEqual([1, 1]);
});
