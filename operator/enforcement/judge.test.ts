// What policy calls for of a pod that runs: another node cures what is about the place, ending its flows cures the rest.
import { describe, expect, it } from 'vitest';
import type { AdmissionFacts, PolicySet } from '../../policy/types.js';
import { aCluster, aNode, anAgreement, anException, aPolicy, aPolicySet, aRule, aTrafficRule, euOnly, NOON, someFacts } from '../../policy/testing/builders.js';
import { concernedBy } from './affected.js';
import { judge } from './judge.js';

const policySet = (changes: Partial<PolicySet> = {}) => aPolicySet({ agreements: [anAgreement('payments-agreement')], policies: [euOnly], ...changes });
const facts = ({ data, pinned }: { data?: Partial<NonNullable<AdmissionFacts['data']>>; pinned?: string[] } = {}): AdmissionFacts =>
  someFacts({ data: data ?? {}, pod: { pinnedRegions: pinned ?? null } });
const under = (agreement: object): PolicySet => {
  const set = policySet();
  return { ...set, agreements: set.agreements.map((one) => ({ ...one, ...agreement })) };
};
const ended = (action?: string) => {
  const { spec } = policySet().agreements[0]!;
  return under({ state: 'Terminated', spec: { ...spec, enforcementRules: action ? [{ violation: 'agreement_terminated', action }] : [] } });
};
const withAgreement = facts({ data: { agreements: ['payments-agreement'] } });
const withPolicy = (changes: object): PolicySet => policySet({ policies: [{ ...euOnly, generation: 2, spec: { ...euOnly.spec, ...changes } }] });

describe('judge', () => {
  it.each<[string, PolicySet, AdmissionFacts, string, string]>([
    ['a pod where its data may be', policySet(), facts(), 'EU', 'none'],
    ['a pod on a node outside', policySet(), facts(), 'US', 'migrate'],
    ['a pod whose own selector keeps it outside', policySet(), facts({ pinned: ['US'] }), 'US', 'cut'],
    ['a pod that sends its data outside', policySet(), facts({ data: { destinationRegions: ['US'] } }), 'EU', 'cut'],
    ['a policy that ends connections', withPolicy({ violationAction: 'terminate_connection' }), facts(), 'US', 'cut'],
    ['a policy of admission alone', withPolicy({ violationAction: 'reject_workload' }), facts({ data: { classification: 'Restricted', sourceRegion: 'EU' } }), 'US', 'migrate'],
    ['a policy that only audits', { ...withPolicy({ violationAction: 'audit' }), rules: [] }, facts({ data: { classification: 'Internal' } }), 'US', 'none'],
    ['a pod whose data may run in no region', policySet({ rules: [aTrafficRule('nothing', { light: 'Red' })] }), facts(), 'EU', 'cut'],
    ['an agreement in force', policySet(), withAgreement, 'EU', 'none'],
    ['an ended agreement without a rule for it', ended(), withAgreement, 'EU', 'cut'],
    ['one that was deleted after its end', policySet({ agreements: [] }), withAgreement, 'EU', 'cut'],
    ['an agreement that does not cover the region of its node', policySet({ policies: [], rules: [aTrafficRule('open')] }), withAgreement, 'US', 'migrate'],
    ['one that a successor of its name does not cover', policySet({ agreements: [anAgreement('payments-agreement', { classifications: ['Public'] })] }), withAgreement, 'EU', 'cut'],
    ['one that asks to be told', ended('notify'), withAgreement, 'EU', 'report'],
    ['one that suspends', ended('suspend'), withAgreement, 'EU', 'cut'],
    ['one that terminates', ended('terminate'), withAgreement, 'EU', 'stop'],
  ])('%s', (_name, set, running, region, remedy) => {
    expect(judge(set, { facts: running, region, time: NOON }).remedy).toBe(remedy);
  });
});

it.each<[string, object, string]>([
  ['whose operator a policy does not name', { requirement: { expression: 'node.operator in ["aa"]' } }, 'migrate'],
  ['that a rule speaks of by its labels', { match: { nodeSelector: { matchLabels: { disk: 'shared' } } }, requirement: { agreementInForce: true } }, 'migrate'],
  ['that has lost a label which a policy asks for', { requirement: { expression: 'node.labels["tier"] == "gold"' } }, 'migrate'],
  ['that no rule speaks of', { match: { nodeSelector: { matchLabels: { disk: 'own' } } }, requirement: { agreementInForce: true } }, 'none'],
])('a pod that runs on a node %s: %j %s', (_which, rule, remedy) => {
  const set = withPolicy({ rules: [{ ...euOnly.spec.rules[0]!, match: {}, ...rule }] });
  const node = aNode('eu-1', { operator: 'bb', labels: { disk: 'shared' } });
  expect(judge(set, { facts: facts(), region: 'EU', node, time: NOON }).remedy).toBe(remedy);
});

describe('where its cluster demands attestation', () => {
  const { spec, ...cluster } = aCluster('eu-cluster');
  const attestation = { classifications: ['Restricted' as const], pcrs: [{ index: 7, sha256: ['aa'] }], keys: ['cc'], maxAgeSeconds: 60 };
  const set = policySet({ clusters: [{ ...cluster, spec: { ...spec, attestation } }] });
  const good = { keyHash: 'cc', pcrs: { 7: 'aa' }, time: NOON };
  const on = (attested: typeof good | undefined, running = facts()) => judge(set, { facts: running, region: 'EU', node: aNode('eu-1', attested && { attested }), time: NOON });

  it.each<[string, typeof good | undefined, string, string | undefined]>([
    ['a quote that is accepted', good, 'none', undefined],
    ['no quote', undefined, 'migrate', 'without a TPM quote'],
    ['another boot', { ...good, pcrs: { 7: 'bb' } }, 'migrate', 'with a value of PCR 7 that is not allowed'],
    ['another key', { ...good, keyHash: 'dd' }, 'migrate', 'with an attestation key that is not allowed'],
    ['a quote that is only too old', { ...good, time: NOON - 61_000 }, 'report', 'whose TPM quote is too old'],
    ['another boot, long ago', { ...good, pcrs: { 7: 'bb' }, time: NOON - 61_000 }, 'migrate', 'with a value of PCR 7 that is not allowed'],
  ])('on a node with %s', (_what, attested, remedy, says) => {
    const judgement = on(attested);
    expect([judgement.remedy, judgement.because?.message]).toEqual([remedy, says && `Restricted data runs on eu-1, a node ${says}`]);
  });

  it('data of another class may stay anywhere', () => {
    expect(on(undefined, facts({ data: { classification: 'Internal' } })).remedy).toBe('none');
  });
});

describe('labels that a pod was given later', () => {
  const [rule] = euOnly.spec.rules;
  const about = (matchLabels: Record<string, string>) => withPolicy({ violationAction: 'terminate_connection', rules: [{ ...rule!, match: { podSelector: { matchLabels } } }] });
  const admitted = { ...facts(), pod: { ...facts().pod!, labels: { tier: 'secret' } } };

  it.each<[string, Record<string, string>, Record<string, string>, string]>([
    ['do not take it out of a policy', { tier: 'secret' }, { tier: 'open' }, 'cut'],
    ['bring it under another', { tier: 'open' }, { tier: 'open' }, 'cut'],
    ['leave the rest of the law as it is', { tier: 'other' }, { tier: 'open' }, 'migrate'],
  ])('%s', (_name, selector, labels, remedy) => {
    expect(judge(about(selector), { facts: admitted, region: 'US', time: NOON, labels }).remedy).toBe(remedy);
  });

  it.each([['audit', 'none'], ['reject_workload', 'report']] as const)('hide nothing that a policy with %s has to say, and have nothing said twice', (violationAction, remedy) => {
    const ruleAbout = (name: string, matchLabels: Record<string, string>) => ({ ...rule!, name, match: { podSelector: { matchLabels } }, requirement: { regions: ['US'] } });
    const set = withPolicy({ violationAction, rules: [ruleAbout('then', { tier: 'secret' }), ruleAbout('now', { tier: 'open' }), ruleAbout('always', {})] });
    const judgement = judge(set, { facts: admitted, region: 'EU', time: NOON, labels: { tier: 'open' } });
    expect([judgement.remedy, judgement.verdict.violations.map((one) => one.rule).toSorted()]).toEqual([remedy, ['always', 'now', 'then']]);
  });
});

describe('concernedBy', () => {
  const { data, cluster } = facts();
  const restricted = concernedBy(policySet(), withPolicy({ violationAction: 'audit' }));
  it('follows a change to the data it speaks of, and to no other', () => {
    expect(restricted(data!, cluster)).toBe(true);
    expect(restricted({ ...data!, classification: 'Public' }, cluster)).toBe(false);
    expect(restricted({ ...data!, sourceRegion: 'US' }, cluster)).toBe(false);
  });
  it('follows an agreement to everybody while a break-glass is there, for it may require a policy that this opened', () => {
    const exceptions = [anException('fire', { targets: [], breakGlass: { cluster: 'eu-cluster' } })];
    expect(concernedBy(policySet({ exceptions, agreements: [] }), policySet({ exceptions }))(data!, cluster)).toBe(true);
  });
  it('follows agreements and clusters by name, and what it does not know to everybody', () => {
    expect(concernedBy(policySet(), ended())(withAgreement.data!, cluster)).toBe(true);
    expect(concernedBy(policySet(), ended())(data!, cluster)).toBe(false);
    expect(concernedBy(policySet(), policySet({ clusters: [] }))(data!, cluster)).toBe(true);
    expect(concernedBy(policySet(), { ...policySet(), exceptions: [1] } as never)(data!, cluster)).toBe(true);
    expect(concernedBy(policySet(), { ...policySet(), policyHeight: 99 })(data!, cluster)).toBe(false);
  });
});

it('heeds no rules of strangers who have taken the name of a party’s agreement', () => {
  const { spec } = ended('notify').agreements[0]!;
  const set = under({ state: 'Terminated', spec: { ...spec, parties: [{ name: 'bank', role: 'controller', publicKey: 'ab'.repeat(32) }] } });
  const remedyFor = (party: string) =>
    judge(set, { facts: { ...withAgreement, namespace: { name: 'payments', labels: { 'enc.metanode.io/party': party } } }, region: 'EU', time: NOON }).remedy;
  expect(['bank', 'clinic'].map(remedyFor)).toEqual(['report', 'cut']);
});

it('finds what cuts a pod off behind any number of violations that are only reported', () => {
  const forbidding = (name: string, violationAction: 'reject_workload' | 'terminate_connection') => aPolicy(name, { violationAction, rules: [aRule({ requirement: { expression: 'false' } })] });
  const policies = [...Array.from({ length: 40 }, (_, at) => forbidding(`a-${at}`, 'reject_workload')), forbidding('z', 'terminate_connection')];
  const { remedy, because, verdict } = judge(policySet({ policies }), { facts: facts(), region: 'EU', time: NOON });
  expect([remedy, because?.name, verdict.violations.length]).toEqual(['cut', 'z', 32]);
});

it('takes an agreement that has not begun for none that has expired', () => {
  const { spec } = policySet().agreements[0]!;
  const set = under({ spec: { ...spec, enforcementRules: [{ violation: 'agreement_expired', action: 'terminate' }] } });
  const remedyAt = (time: number) => judge(set, { facts: withAgreement, region: 'EU', time }).remedy;
  expect([Date.parse(spec.terms.validFrom) - 1, Date.parse(spec.terms.validUntil)].map(remedyAt)).toEqual(['cut', 'stop']);
});

describe('of a pod that names two agreements, of which the first has ended', () => {
  type Rules = PolicySet['agreements'][number]['spec']['enforcementRules'];
  const ruled = (agreement: PolicySet['agreements'][number], action?: Rules[number]['action']) =>
    ({ ...agreement, spec: { ...agreement.spec, enforcementRules: (action ? [{ violation: 'agreement_not_in_force', action }] : []) as Rules } });
  const first = (action?: Rules[number]['action']) => ruled(anAgreement('first', { regions: ['EU', 'US'], regulations: ['GDPR'] }, 'Terminated'), action);
  const second = anAgreement('second');
  const later = ruled(anAgreement('second', { validFrom: '2026-07-01T00:00:00Z' }), 'terminate');
  const demanding = (expression: string) => [aPolicy('demand', { rules: [aRule({ requirement: { expression } })] })];
  const gdpr = demanding('agreements.exists(a, "GDPR" in a.regulations)');

  it.each<[string, Partial<PolicySet>, string, string, string | undefined]>([
    ['the second is enough', { agreements: [first('terminate'), second] }, 'EU', 'none', undefined],
    ['the first decides if a policy needs it', { agreements: [first('terminate'), second], policies: gdpr }, 'EU', 'stop', 'first'],
    ['and not if a policy refuses it with or without', { agreements: [first('terminate'), second], policies: demanding('false') }, 'EU', 'report', 'demand'],
    ['it is cut off when the first is deleted', { agreements: [second], policies: gdpr }, 'EU', 'cut', 'first'],
    ['but not for a policy that asks nothing of agreements', { agreements: [second], policies: demanding('false') }, 'EU', 'report', 'demand'],
    ['nor for one that only has the word in a text', { agreements: [second], policies: demanding('data.sourceRegion == "no agreements"') }, 'EU', 'report', 'demand'],
    ['it is moved to where the second covers it', { agreements: [first(), second] }, 'US', 'migrate', 'first'],
    ['unless the first suspends it', { agreements: [first('suspend'), second] }, 'US', 'cut', 'first'],
    ['the rules of a second that has not begun do not count', { agreements: [first('notify'), later] }, 'EU', 'report', 'first'],
  ])('%s', (_, set, region, remedy, name) => {
    const judgement = judge(aPolicySet({ protocol: 2, rules: [aTrafficRule('open')], ...set }), { facts: facts({ data: { agreements: ['first', 'second'] } }), region, time: NOON });
    expect([judgement.remedy, judgement.because?.name]).toEqual([remedy, name]);
  });

  it.each<[string, PolicySet['agreements'], string]>([
    ['one that was never deployed does not overrule the first', [first('notify'), second], 'report'],
    ['another that has ended, and that a policy would object to, does not hide it', [first('terminate'), second, anAgreement('third', { regions: ['APAC'] }, 'Expired')], 'stop'],
  ])('%s', (_, agreements, remedy) => {
    const policies = [...gdpr, aPolicy('not-apac', { rules: [aRule({ requirement: { expression: 'agreements.all(a, !("APAC" in a.regions))' } })] })];
    const running = { facts: facts({ data: { agreements: ['first', 'second', 'third'] } }), region: 'EU', time: NOON };
    expect(judge(aPolicySet({ protocol: 2, agreements, policies }), running).remedy).toBe(remedy);
  });

  it.each([['both', '&&'], ['either', '||']])('the graver of two that have ended decides where a policy needs %s', (_, operator) => {
    const agreements = [first('notify'), second, ruled(anAgreement('third', {}, 'Expired'), 'terminate')];
    const policies = demanding(`agreements.exists(a, a.name == "first") ${operator} agreements.exists(a, a.name == "third")`);
    const running = { facts: facts({ data: { agreements: ['first', 'second', 'third'] } }), region: 'EU', time: NOON };
    expect(judge(aPolicySet({ protocol: 2, agreements, policies }), running)).toMatchObject({ remedy: 'stop', because: { name: 'third' } });
  });
});
