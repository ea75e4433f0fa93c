import { describe, expect, it } from 'vitest';
import { aPolicy, aPolicySet, aRule, aTrafficRule, euOnly, NOON, someFacts } from '../../policy/testing/builders.js';
import type { NodeRecord, SchedulingDecision } from '../../chain/types.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { NetworkPolicy } from '../../operator/enforcement/networkPolicies.js';
import { impactText } from './diffPolicyCommand.js';
import { policyImpact, type Running } from './policyImpact.js';

const nodeIn = (region: string, labels = {}) => ({ name: `${region.toLowerCase()}-1`, region, zone: 'a', labels, operator: 'aa' }) as unknown as NodeRecord;
function running(name: string, region: string, changes: Parameters<typeof someFacts>[0] = {}, state: SchedulingDecision['state'] = 'Running'): Running {
  const facts = someFacts({ object: { kind: 'Pod', namespace: 'payments', name, uid: name, specHash: '' }, ...changes });
  return { admission: { facts, policyHeight: 1, verdictId: '', height: 1 }, decision: { targetNode: `${region.toLowerCase()}-1`, state } as SchedulingDecision, node: nodeIn(region) };
}
const livePod = (metadata: Partial<Pod['metadata']> = {}) => ({ metadata: { name: 'a', namespace: 'payments', uid: 'a', ...metadata }, spec: { nodeName: 'n' } }) as Pod;
const yellow = aTrafficRule('notice', { source: { classifications: ['Internal'] }, destination: { regions: ['US'] }, light: 'Yellow', obligations: [{ type: 'notify', parameters: { to: 'a' } }] });

describe('policyImpact', () => {
  const pods = [running('b-eu', 'EU'), running('a-us', 'US', { data: { classification: 'Internal' } }), running('done', 'US', {}, 'Completed')];
  it('tells who turns Red where it runs, and nobody else', () => {
    const wide = { ...euOnly, spec: { ...euOnly.spec, classifications: ['Internal' as const] } };
    expect(policyImpact(aPolicySet(), aPolicySet({ policies: [wide] }), pods, NOON)).toMatchObject([{ pod: 'payments/a-us', node: 'us-1', before: 'Green', after: 'Red', message: expect.stringContaining('outside EU') as string }]);
  });
  it('tells who turns Yellow, and who turns Green again', () => {
    const [to, from] = [aPolicySet({ rules: [yellow] }), aPolicySet()];
    expect(policyImpact(from, to, pods, NOON)).toMatchObject([{ pod: 'payments/a-us', before: 'Green', after: 'Yellow' }]);
    expect(policyImpact(to, from, pods, NOON)).toMatchObject([{ pod: 'payments/a-us', before: 'Yellow', after: 'Green' }]);
  });
  it('asks rules about nodes of the node it runs on', () => {
    const policy = aPolicy('kyc', { rules: [aRule({ requirement: { expression: 'node.operator == "bb"' } })] });
    expect(policyImpact(aPolicySet(), aPolicySet({ policies: [policy] }), [pods[0]!], NOON)).toMatchObject([{ after: 'Red', message: expect.stringContaining('kyc/rule') as string }]);
  });
  it('judges as of now: what has expired since counts', () => {
    const window = aTrafficRule('day', { source: { classifications: ['Restricted'] }, destination: { regions: ['US'] }, conditions: { timeWindow: { from: '08:00', to: '18:00' } } });
    const pod = running('c', 'US', { data: { destinationRegions: ['US'] } });
    expect(policyImpact(aPolicySet(), aPolicySet({ rules: [window] }), [pod], NOON)).toMatchObject([{ before: 'Red', after: 'Green' }]);
    expect(policyImpact(aPolicySet(), aPolicySet({ rules: [window] }), [pod], NOON + 8 * 3_600_000)).toEqual([]);
  });
  it('tells which flows would close, also of pods that declare none', () => {
    const [pod] = [running('quiet', 'EU', { data: { classification: 'Internal' } })];
    const closed = aTrafficRule('stay', { source: { regions: ['EU'] }, destination: { regions: ['US', 'APAC'] }, light: 'Red' });
    const impact = policyImpact(aPolicySet(), aPolicySet({ rules: [closed] }), [pod], NOON);
    expect(impact).toMatchObject([{ pod: 'payments/quiet', before: 'Green', after: 'Green', loses: ['US', 'APAC'] }]);
    expect(impactText(impact, 1)).toMatch(/LOSES FLOWS TO\npayments\/quiet +- +eu-1 +Green +Green +- +US, APAC, outside\n\noutside: .*the internet and the Kubernetes API.*$/);
    expect(policyImpact(aPolicySet({ rules: [closed] }), aPolicySet(), [pod], NOON)).toEqual([]);
  });
  it('counts on what the network of the pod\'s cluster enforces', () => {
    const pods = [running('quiet', 'EU', { data: { classification: 'Internal' } })];
    const towardsUs = (given: Parameters<typeof aTrafficRule>[1]) => aPolicySet({ rules: [aTrafficRule('us', { destination: { regions: ['US'] }, ...given })] });
    const limited = towardsUs({ light: 'Yellow', obligations: [{ type: 'rate-limit', parameters: { requestsPerSecond: '5' } }] });
    const [mesh, none] = [new Map([['eu-cluster', new Set(['rate-limit'])]]), new Map()];
    expect(policyImpact(limited, towardsUs({ light: 'Red' }), pods, NOON, { before: mesh, after: mesh })).toMatchObject([{ loses: ['US'] }]);
    expect(policyImpact(aPolicySet(), limited, pods, NOON, { before: mesh, after: mesh })).toMatchObject([{ before: 'Green', after: 'Green', loses: [], losesOutside: true }]);
    expect(policyImpact(aPolicySet(), limited, pods, NOON, { before: none, after: none })).toMatchObject([{ loses: ['US'] }]);
    expect(policyImpact(limited, limited, pods, NOON, { before: mesh, after: none })).toMatchObject([{ loses: ['US'] }]);
  });
  it('tells who loses what is outside placed pods, though no region closes', () => {
    const pod = running('quiet', 'EU', { data: { classification: 'Internal' } });
    const encrypted = aPolicySet({ rules: [aTrafficRule('tls', { destination: { regions: ['US'] }, light: 'Yellow', obligations: [{ type: 'encrypt', parameters: {} }] })] });
    expect(policyImpact(aPolicySet(), encrypted, [pod], NOON)).toMatchObject([{ after: 'Green', loses: [], losesOutside: true }]);
    expect(policyImpact(encrypted, aPolicySet(), [pod], NOON)).toEqual([]);
  });
  it('closes flows by the labels that a pod has now, and of all that share its NetworkPolicy', () => {
    const [web, beside, other] = [running('web', 'EU', { data: { classification: 'Internal' } }), running('beside', 'EU', { data: { classification: 'Internal' } }), running('other', 'EU', { data: { classification: 'Public' } })];
    const closed = aPolicySet({ rules: [aTrafficRule('web', { source: { podSelector: { matchLabels: { tier: 'web' } } }, destination: { regions: ['US'] }, light: 'Red' })] });
    expect(policyImpact(aPolicySet(), closed, [{ ...web, pod: livePod({ labels: { tier: 'web' } }) }, beside, other], NOON)).toMatchObject([{ pod: 'payments/beside', loses: ['US'] }, { pod: 'payments/web', loses: ['US'] }]);
  });
  it.each<[string, Running, boolean]>([
    ['it was admitted with', { ...running('a', 'EU', { pod: { labels: { tier: 'web' } } }), pod: livePod() }, true],
    ['it has now', { ...running('a', 'EU'), pod: livePod({ labels: { tier: 'web' } }) }, true],
    ['its namespace has now', { ...running('a', 'EU'), namespaceLabels: { tier: 'web' } }, true],
    ['its namespace had, no more', { ...running('a', 'EU', { namespace: { name: 'payments', labels: { tier: 'web' } } }), namespaceLabels: {} }, false],
  ])('judges a pod by the labels that %s', (_name, pod, isRed) => {
    const policy = aPolicy('p', { rules: [aRule({ requirement: { expression: '!("tier" in pod.labels) && !("tier" in namespaceObject.labels)' } })] });
    expect(policyImpact(aPolicySet(), aPolicySet({ policies: [policy] }), [pod], NOON).map(({ after }) => after)).toEqual(isRed ? ['Red'] : []);
  });

  const inUs = running('a', 'US', { data: { classification: 'Public' } });
  const acting = (violationAction: typeof euOnly.spec.violationAction) => aPolicySet({ policies: [{ ...euOnly, spec: { ...euOnly.spec, classifications: [], violationAction } }] });
  const ofReplicaSet = livePod({ labels: { 'pod-template-hash': 'h' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'r', uid: 'r', controller: true }] });
  const opening = { metadata: { name: 'open' }, spec: { podSelector: {}, ingress: [{}] } } as unknown as NetworkPolicy;
  it.each<[string, Parameters<typeof acting>[0], Running, string]>([
    ['a pod that is only refused', 'reject_workload', { ...inUs, pod: livePod() }, 'reported'],
    ['one that a break-glass let in', 'reject_workload', { ...inUs, decision: { ...inUs.decision!, openedByGlass: [euOnly.name] } }, 'moved'],
    ['one of a Deployment', 'migrate_workload', { ...inUs, pod: ofReplicaSet }, 'moved'],
    ['one that nobody would make again', 'migrate_workload', { ...inUs, pod: livePod() }, 'cut off'],
    ['one that is cut off already', 'migrate_workload', { ...inUs, pod: livePod({ labels: { 'runtime.enc.metanode.io/cut': 'true' } }) }, 'cut off'],
    ['one whose cut a NetworkPolicy would open', 'terminate_connection', { ...inUs, pod: livePod(), networkPolicies: [opening] }, 'removed'],
  ])('tells what is done to %s', (_name, violationAction, pod, after) => {
    expect(policyImpact(aPolicySet(), acting(violationAction), [pod], NOON)).toMatchObject([{ action: { before: 'none', after } }]);
  });
  it('tells of one that stays Red under another action', () => {
    expect(impactText(policyImpact(acting('reject_workload'), acting('terminate_connection'), [inUs], NOON), 1)).toMatch(/Red +Red +cut off \(now reported\)/);
  });
  it('tells who violates an audit policy, unless that is so already', () => {
    expect(impactText(policyImpact(aPolicySet(), acting('audit'), [inUs], NOON), 1)).toMatch(/Green +Green +audited +-\n\naudit: Pod payments\/a: .*eu-data-stays-in-eu/);
    expect(policyImpact(acting('audit'), acting('audit'), [inUs], NOON)).toEqual([]);
  });
  it('is shown as a table, with the reason for Red', () => {
    const impact = policyImpact(aPolicySet(), aPolicySet({ policies: [{ ...euOnly, spec: { ...euOnly.spec, classifications: ['Internal'] } }] }), pods, NOON);
    expect(impactText(impact, 3)).toMatch(/payments\/a-us +- +us-1 +Green +Red +moved +-\n\nPod payments\/a-us refused by BisoPolicy geographic-data-sovereignty/);
    expect(impactText(impact.map((one) => ({ ...one, message: 'refused\nno light changes' })), 3)).toMatch(/\nrefused no light changes$/);
    expect(impactText([], 3)).toBe('no light changes, and no flow closes: 3 admitted pods asked');
  });
});
