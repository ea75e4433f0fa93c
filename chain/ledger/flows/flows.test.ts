import { beforeEach, describe, expect, it } from 'vitest';
import { evaluateFlow, type FlowRequest } from '../../../policy/trafficLight/evaluateFlow.js';
import { complianceFindings } from '../../../receipts/report/findings.js';
import { predicateIn } from '../../../receipts/predicateIn.js';
import type { Payloads, PolicySetPointer } from '../../types.js';
import { stateKeys } from '../../types.js';
import { policySetAt } from '../policySet/policySet.js';
import { agreementDeploy, agreementSpec, clusterPut, flowRequest, policyPut, rulePut, uidOf } from '../testing/samplePayloads.js';
import { TestChain } from '../testing/testChain.js';
import { testGenesis } from '../testing/testGenesis.js';

let chain: TestChain;
beforeEach(() => {
  chain = new TestChain();
  chain.run('operator', 'cluster.put', clusterPut());
});
function decided(changes: Partial<FlowRequest> = {}): Payloads['flow.decision'] {
  const request = flowRequest({ time: chain.nextTime, ...changes });
  const set = policySetAt(chain.state, chain.record<PolicySetPointer>(stateKeys.currentPolicySet)!.policyHeight)!;
  return { request, verdict: evaluateFlow(set, request) };
}
const record = (payload: Payloads['flow.decision'], sender = 'webhook') => chain.run(sender, 'flow.decision', payload);

describe('flow.decision', () => {
  it('is recorded with its inputs, and as often as it is asked', () => {
    expect(record(decided())).toMatchObject({ outcome: 'allowed', code: 'Green', object: { kind: 'Flow', namespace: 'payments' }, details: { light: 'Green', flow: { classification: 'Internal', from: 'EU', to: 'US', live: { encrypted: true, bytesPerSecond: null } } } });
    expect(record(decided())).toMatchObject({ outcome: 'allowed' });
  });

  it('is recorded where it is Red', () => {
    const data = { ...flowRequest().data, classification: 'Restricted' as const };
    expect(record(decided({ data }))).toMatchObject({ outcome: 'refused', code: 'RefusedByPolicy', details: { light: 'Red', violations: [{ name: 'default' }] } });
  });

  it.each<[name: string, change: (payload: Payloads['flow.decision']) => Payloads['flow.decision'], code: string]>([
    ['says another light than its inputs give', (payload) => ({ ...payload, verdict: { ...payload.verdict, light: 'Yellow' } }), 'VerdictMismatch'],
    ['allows what its inputs refuse', ({ request, verdict }) => ({ request: { ...request, data: { ...request.data, classification: 'Restricted' } }, verdict }), 'VerdictMismatch'],
    ['is of another policy height', (payload) => ({ ...payload, verdict: { ...payload.verdict, policyHeight: 99 } }), 'UnknownPolicyHeight'],
    ['is of another time', ({ request, verdict }) => ({ request: { ...request, time: request.time - 120_000 }, verdict }), 'StaleVerdict'],
  ])('is refused when it %s', (_name, change, code) => {
    expect(record(change(decided()))).toMatchObject({ outcome: 'refused', code });
  });

  it('is judged by rules of its day', () => {
    const before = decided();
    chain.run('operator', 'rule.put', rulePut('stop', { spec: { ...rulePut().spec, light: 'Red', obligations: [], priority: 900, conditions: {} } }));
    expect(record(before)).toMatchObject({ outcome: 'allowed' });
    expect(record(decided())).toMatchObject({ outcome: 'refused', details: { violations: [{ name: 'stop' }] } });
  });

  it('comes from accounts of the webhooks\' role only', () => {
    expect(() => record(decided(), 'operator')).not.toThrow();
    expect(record(decided(), 'operator')).toMatchObject({ outcome: 'refused', code: 'NotPermitted' });
  });
});

it('a flow that names many agreements which there are not counts against the policies that it is against, and no other', () => {
  chain = new TestChain(testGenesis({ protocol: 2 }));
  chain.run('operator', 'cluster.put', clusterPut());
  const [name, { spec, ...policy }] = ['warning', policyPut()];
  chain.run('operator', 'policy.put', policyPut());
  chain.run('operator', 'agreement.deploy', agreementDeploy());
  chain.run('operator', 'policy.put', { ...policy, name, uid: uidOf(name), spec: { ...spec, violationAction: 'audit', rules: [{ ...spec.rules[0]!, match: {}, requirement: { expression: 'false' } }] } });
  const { data, source } = flowRequest();
  const agreements = ['payments', ...Array.from({ length: 17 }, (_, i) => `none-${i}`)];
  expect(record(decided({ destination: source, data: { ...data, classification: agreementSpec().terms.classifications[0]!, agreements } }))).toMatchObject({ outcome: 'allowed', details: { violationsLeftOut: 2 } });
  const findings = complianceFindings(chain.blocks.at(-1)!.statements.map(predicateIn), { name: 'payments', requiredPolicies: [name, 'other'] });
  expect([name, 'other'].map((one) => findings.find(({ id }) => id === `policy-${one}`)!.state)).toEqual(['not-satisfied', 'satisfied']);
});
