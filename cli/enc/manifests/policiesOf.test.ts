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

it('takes a chain for version 1 only once it has policies: those of the genesis name no version', () => {
  const exception = sample('PolicyException');
  const manifests = [{ ...exception, spec: { ...exception.spec, chainId: 'staging' }, file: 'a.yaml' }];
  expect(() => policiesOf(manifests, aPolicySet(), 'staging')).toThrow(/needs protocol version 2/);
  expect(policiesOf(manifests, aPolicySet({ policyHeight: 0 }), 'staging').exceptions).toHaveLength(1);
});
