// What a report says of rules; and reports of pods with the longest names are apart, and called as Kubernetes lets them be.
import { describe, expect, it } from 'vitest';
import { aPolicySet, anException, euOnly, NOON, someFacts } from '../../policy/testing/builders.js';
import type { PolicySet } from '../../policy/types.js';
import { judge } from './judge.js';
import { policyReport } from './policyReport.js';

const nameFor = (name: string, uid: string) => policyReport({ apiVersion: 'v1', kind: 'Pod', namespace: 'n', name, uid }, []).metadata.name;

it('is named after its subject, and after its uid where that is too long', () => {
  expect(nameFor('cart', 'u1')).toBe('enc-pod-cart');
  const long = `${'a'.repeat(244)}-`;
  expect(nameFor('a'.repeat(245), 'u1')).toHaveLength(253);
  expect([nameFor(`${long}b`, 'u1'), nameFor(`${long}c`, 'u2')]).toEqual(['enc-pod.u1', 'enc-pod.u2']);
});

describe('a rule', () => {
  const subject = { apiVersion: 'enc.metanode.io/v1alpha1', kind: 'Workload', namespace: 'payments', name: 'shop', uid: 'w1' };
  const approval = { approvers: [{ name: 'dpo', publicKey: 'aa' }], required: 1 };
  const sovereignty = { ...euOnly, spec: { ...euOnly.spec, exceptionApproval: approval } };
  const reportOn = (regions: string[], more: Partial<PolicySet> = {}) => {
    const set = aPolicySet({ policies: [sovereignty], ...more });
    const judged = regions.map((region, index) => ({ pod: `shop-${index}`, judgement: judge(set, { facts: someFacts(), region, time: NOON }) }));
    const { results, summary } = policyReport(subject, judged);
    return { summary, results: results.filter(({ policy }) => policy === euOnly.name).map(({ result, message }) => [result, message]) };
  };

  it('that holds for all pods is stated once', () => expect(reportOn(['EU', 'EU'])).toMatchObject({ results: [['pass', 'it holds']], summary: { pass: 1, skip: 0 } }));

  it('that does not hold for one of them does not pass', () =>
    expect(reportOn(['EU', 'US']).results).toEqual([['fail', expect.stringContaining('outside EU')]]));

  it('that only audits is not said to have done what another called for', () => {
    const audits = { ...euOnly, name: 'audits', spec: { ...euOnly.spec, violationAction: 'audit' as const } };
    const judgement = judge(aPolicySet({ policies: [euOnly, audits] }), { facts: someFacts(), region: 'US', time: NOON });
    const { results } = policyReport(subject, [{ pod: 'shop-0', judgement, action: { did: 'MigrationStarted' } }]);
    expect([euOnly.name, 'audits'].map((name) => results.find(({ policy }) => policy === name)?.properties?.action)).toEqual(['MigrationStarted', undefined]);
  });

  it('that an exception keeps from being asked was skipped, and does not hold', () =>
    expect(reportOn(['EU'], { exceptions: [anException('legacy')] })).toMatchObject({
      results: [['skip', expect.stringMatching(/^excepted by PolicyException legacy, approved by dpo, until 2026-/)]],
      summary: { pass: 0, skip: 1 },
    }));
});
