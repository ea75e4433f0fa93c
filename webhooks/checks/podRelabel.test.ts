// A pod does not get later the labels with which it would not have been let in.
import { describe, expect, it } from 'vitest';
import type { BisoRule } from '../../api/index.js';
import { LABELS } from '../../api/labels.js';
import { admissionFacts } from '../../chain/ledger/admission/admissionShapes.js';
import { stateKeys } from '../../chain/types.js';
import { evaluate } from '../../policy/evaluate.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { aNode, aPolicy, aRule, someFacts } from '../../policy/testing/builders.js';
import { policySet, testContext, testPod, testRequest } from '../testing/samples.js';
import { ScriptedChain } from '../testing/scriptedChain.js';
import { checkPod, checkPodStatus } from './pod.js';

type Labels = Record<string, string>;
const vetted = aRule({ name: 'vetted', match: { podSelector: { matchLabels: { tier: 'payments' } } }, requirement: { expression: 'pod.images.all(i, i.startsWith("vetted/"))' } });
const PAYMENTS = { tier: 'payments' };

describe.each([['the pod', checkPod], ['its status', checkPodStatus]])('labels that are changed through %s', (_, check) => {
  function relabel(from: Labels, to: Labels, { image = 'demo:1', violationAction = 'reject_workload' as 'reject_workload' | 'terminate_connection' | 'audit', byOperator = false, admitted = false, broken = 0 } = {}) {
    const others = Array.from({ length: broken }, (_unused, i) => aPolicy(`later-${i}`, { violationAction: 'reject_workload', rules: [aRule({ requirement: { expression: 'false' } })] }));
    const context = testContext(new ScriptedChain(policySet({ policies: [...others, aPolicy('registries', { violationAction, rules: [vetted] })] })));
    if (admitted) context.client.records.set(stateKeys.admission('pod-uid'), { facts: someFacts({ pod: { images: [image] } }) });
    const pod = (labels: Labels) => testPod({ metadata: { uid: 'pod-uid', labels: { ...testPod().metadata!.labels, ...labels } }, spec: { containers: [{ name: 'main', image }] } });
    return check(testRequest({ operation: 'UPDATE', oldObject: pod(from), object: pod(to), ...(byOperator ? { user: context.operatorUser } : {}) }), context);
  }

  it('are refused by the rule that would have refused the pod, with its clause', async () => {
    const facts = await relabel({}, PAYMENTS);
    expect(facts!.guards).toContainEqual(expect.objectContaining({ kind: 'BisoPolicy', name: 'registries', rule: 'vetted', clause: vetted.clause.text }));
    expect(() => admissionFacts(facts, 'facts')).not.toThrow();
  });

  it('are told of, for a receipt, where the rule only audits', async () => {
    const facts = await relabel({}, PAYMENTS, { violationAction: 'audit' });
    expect(facts!.guards).toContainEqual(expect.objectContaining({ kind: 'BisoPolicy', name: 'registries', action: 'audit' }));
    expect(evaluate(policySet(), admissionFacts(facts, 'facts') as AdmissionFacts).decision).toBe('allow');
  });

  it('are judged with the data that the pod was admitted with, and without a verdict not at all, when its Workload is gone', async () => {
    const orphan = { [LABELS.workload]: 'gone', [LABELS.dataClassification]: '' };
    const refusing = async (admitted: boolean) => (await relabel(orphan, { ...orphan, ...PAYMENTS }, { admitted }))!.guards.map(({ name }) => name);
    expect(await refusing(true)).toContain('registries');
    expect(await refusing(false)).toContain('UnknownWorkload');
  });

  it('are refused though the pod is against more rules already than a verdict lists', async () => {
    expect((await relabel({}, PAYMENTS, { broken: 40 }))!.guards.map(({ name }) => name)).toContain('registries');
  });

  it('are refused where they are too many to be judged', async () => {
    const filling = Object.fromEntries(Array.from({ length: 300 }, (_unused, i) => [`l${i}`, '']));
    expect((await relabel({}, { ...filling, ...PAYMENTS }))!.guards.map(({ name }) => name)).toContain('TooLarge');
  });

  it.each<[string, Parameters<typeof relabel>]>([
    ['the pod meets the rule', [{}, PAYMENTS, { image: 'vetted/a' }]],
    ['no rule selects by them', [{}, { tier: 'web' }]],
    ['the rule came when the pod had them already', [PAYMENTS, { ...PAYMENTS, more: 'x' }]],
    ['the rule is enforced on what runs', [{}, PAYMENTS, { violationAction: 'terminate_connection' }]],
  ])('are no new question where %s', async (_where, given) => expect(await relabel(...given)).toBeNull());

  it('are the operator’s to write, but not with a status', async () => {
    const facts = await relabel({}, PAYMENTS, { byOperator: true });
    expect(facts && facts.guards.map(({ name }) => name)).toEqual(check === checkPod ? null : ['StatusEditedByHand', 'OperatorElsewhere']);
  });
});

describe.each<[string, Partial<BisoRule>]>([
  ['regions', { requirement: { regions: ['EU'] } }],
  ['an expression on its node', { requirement: { expression: '"pci" in node.labels' } }],
  ['an expression on its node and its labels', { match: {}, requirement: { expression: '!("tier" in pod.labels) || "pci" in node.labels' } }],
  ['a selector of nodes', { match: { ...vetted.match, nodeSelector: { matchExpressions: [{ key: 'pci', operator: 'DoesNotExist' }] } } }],
])('labels that bring a pod under a rule with %s', (_, rule) => {
  async function refusing(nodeName?: string) {
    const context = testContext(new ScriptedChain(policySet({ policies: [aPolicy('places', { rules: [{ ...vetted, ...rule }] })] })));
    for (const node of [aNode('us-1', { region: 'US' }), aNode('eu-1', { labels: { pci: 'yes' } })]) context.client.records.set(stateKeys.node(node.name), node);
    const pod = (labels: Labels) => testPod({ metadata: { labels: { ...testPod().metadata!.labels, ...labels } }, spec: nodeName ? { nodeName } : {} });
    return (await checkPod(testRequest({ operation: 'UPDATE', oldObject: pod({}), object: pod(PAYMENTS) }), context))?.guards.map(({ name }) => name);
  }

  it('are refused on a node where it would not have been placed', async () => expect(await refusing('us-1')).toEqual(['places']));
  it('are no new question on one where it would', async () => expect(await refusing('eu-1')).toBeUndefined());
  it('wait until it has a node', async () => expect(await refusing()).toEqual(['NotPlacedYet']));
});

it.each<[string, boolean, string?]>([
  ['"tier" in pod.labels', true, 'constructor'],
  ['"tier" in pod.labels && pod.labels["tier"] == "a" && has(pod.labels.tier)', false],
  ['"queue" in pod.labels', true],
  ['"tier" in pod.labels && pod.labels["queue"] == "a"', true],
  ['has(pod.labels.queue)', true],
  ['"qu" + "eue" in pod.labels', true],
  ['size(pod.labels) > 3', true],
  ['pod.labels.exists(key, key == "tier")', true],
  ['[pod].exists(one, "tier" in one.labels)', true],
  ['[pod.labels].exists(all, "tier" in all)', true],
])('a label that a queue gives a pod without a node waits for a rule about nodes with %s: %s', async (reads, waits, key = 'queue') => {
  const rules = [aRule({ requirement: { expression: `node.region == "EU" || ${reads}` } })];
  const context = testContext(new ScriptedChain(policySet({ policies: [aPolicy('places', { rules })] })));
  const pod = (labels: Labels) => testPod({ metadata: { labels: { ...testPod().metadata!.labels, ...labels } } });
  const facts = await checkPod(testRequest({ operation: 'UPDATE', oldObject: pod({}), object: pod({ [key]: 'a' }) }), context);
  expect(facts?.guards.map(({ name }) => name)).toEqual(waits ? ['NotPlacedYet'] : undefined);
});

it('refuses labels on which a rule that only audits cannot be evaluated, though the pod was against it before', async () => {
  const context = testContext(new ScriptedChain(policySet({ policies: [aPolicy('teams', { violationAction: 'audit', rules: [aRule({ requirement: { expression: 'pod.labels["team"] == "a"' } })] })] })));
  const pod = (labels: Labels) => testPod({ metadata: { uid: 'pod-uid', labels: { ...testPod().metadata!.labels, ...labels } } });
  const facts = await checkPod(testRequest({ operation: 'UPDATE', oldObject: pod({ team: 'b' }), object: pod({}) }), context);
  expect(facts?.guards).toMatchObject([{ name: 'teams', action: 'reject_workload' }]);
});

it('refuses labels that bring a pod under a second rule of a policy, though it was against the first', async () => {
  const rules = [aRule({ name: 'first', requirement: { expression: 'false' } }), vetted];
  const context = testContext(new ScriptedChain(policySet({ policies: [aPolicy('registries', { violationAction: 'reject_workload', rules }), aPolicy('other', { violationAction: 'reject_workload', rules: [{ ...rules[0]!, name: 'vetted' }] })] })));
  const pod = (labels: Labels) => testPod({ metadata: { uid: 'pod-uid', labels: { ...testPod().metadata!.labels, ...labels } } });
  const facts = await checkPod(testRequest({ operation: 'UPDATE', oldObject: pod({}), object: pod(PAYMENTS) }), context);
  expect(facts?.guards).toMatchObject([{ name: 'registries', rule: 'vetted' }]);
});

it('judges a pod that gets rid of too many labels against those it was admitted with: what it had meanwhile excuses nothing', async () => {
  const context = testContext(new ScriptedChain(policySet({ policies: [aPolicy('registries', { violationAction: 'reject_workload', rules: [vetted] })] })));
  context.client.records.set(stateKeys.admission('pod-uid'), { facts: someFacts({ pod: { images: ['demo:1'] } }) });
  const filling = Object.fromEntries(Array.from({ length: 600 }, (_unused, i) => [`l${i}`, '']));
  const pod = (labels: Labels) => testPod({ metadata: { uid: 'pod-uid', labels: { ...testPod().metadata!.labels, ...PAYMENTS, ...labels } } });
  const facts = await checkPod(testRequest({ operation: 'UPDATE', oldObject: pod(filling), object: pod({}) }), context);
  expect(facts?.guards).toMatchObject([{ name: 'registries' }]);
});
