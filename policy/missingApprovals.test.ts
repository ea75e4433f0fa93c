import { describe, expect, it } from 'vitest';
import { missingApprovals, whyNotTaken } from './missingApprovals.js';
import { aCluster, aPolicySet, aTrafficRule, anException, euOnly, NOON } from './testing/builders.js';
import type { PolicyExceptionSpec } from '../api/index.js';

const approval = { approvers: [{ name: 'dpo', publicKey: 'aa' }, { name: 'ciso', publicKey: 'bb' }], required: 2 };
const cluster = aCluster('eu-cluster');
const set = aPolicySet({
  policies: [{ ...euOnly, spec: { ...euOnly.spec, exceptionApproval: approval } }],
  rules: [aTrafficRule('never')],
  clusters: [{ ...cluster, spec: { ...cluster.spec, breakGlass: { ...approval, maxMinutes: 240 } } }, aCluster('shut')],
});
const glass = (of: string): Partial<PolicyExceptionSpec> => ({ targets: [], breakGlass: { cluster: of } });

describe('missingApprovals', () => {
  it.each<[string, Partial<PolicyExceptionSpec>, string[], RegExp[]]>([
    ['that enough signed', {}, ['aa', 'bb'], []],
    ['that one of two signed', {}, ['bb'], [/BisoPolicy geographic-data-sovereignty asks for 2 signatures of dpo, ciso, 1 are there/]],
    ['that strangers signed', {}, ['cc', 'dd'], [/0 are there/]],
    ['from a rule that allows none', { targets: [{ kind: 'TrafficRule', name: 'never' }] }, ['aa'], [/TrafficRule never allows no exceptions/]],
    ['from what is not there', { targets: [{ kind: 'BisoPolicy', name: 'nope', rules: ['a'] }] }, ['aa'], [/BisoPolicy nope is not in force/]],
    ['from a rule that the policy has not', { targets: [{ kind: 'BisoPolicy', name: euOnly.name, rules: ['eu-data'] }] }, ['aa', 'bb'], [/has no rule eu-data; its rules are eu-data-stays-in-eu/]],
    ['that opens all, signed by enough', glass('eu-cluster'), ['aa', 'bb'], []],
    ['that opens all, signed by too few', glass('eu-cluster'), ['aa'], [/EncCluster eu-cluster asks for 2 signatures of dpo, ciso, 1 are there/]],
    ['that opens all of a cluster that lets nobody', glass('shut'), ['aa', 'bb'], [/without spec\.breakGlass/]],
    ['that opens all of no cluster', glass('nope'), ['aa', 'bb'], [/not registered/]],
  ])('of one %s', (_name, given, signedBy, says) => {
    const lacks = missingApprovals(set, anException('e', given, signedBy).spec);
    expect(lacks).toHaveLength(says.length);
    says.forEach((said, index) => expect(lacks[index]).toMatch(said));
  });
});

it('tells of a break-glass that lasts longer than its cluster allows', () => {
  const lasting = (minutes: number) => whyNotTaken(set, anException('e', { ...glass('eu-cluster'), expiresAt: new Date(NOON + minutes * 60_000).toISOString() }, ['aa', 'bb']), NOON);
  expect([lasting(240), lasting(241)]).toEqual([[], [expect.stringContaining('more than 240 minutes ahead')]]);
});
