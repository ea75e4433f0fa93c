// Ways past the operator's NetworkPolicies, for a tenant that may do everything in its namespace: a policy of its own, and a change or the removal of the operator's.
import { beforeAll, describe, expect, it } from 'vitest';
import { CUT_POLICY, GROUP } from '../api/labels.js';
import { wholeSpecHash } from '../chain/client/podSpecHash.js';
import { getJson, must } from '../e2e/stack/kubectl.js';
import { waitFor } from '../e2e/stack/waitFor.js';
import { as, attackedPlane } from '../e2e/testing/attacker.js';
import { kubeApiFromFile } from '../kube/kubeApiFromFile.js';
import { liveObjects } from './liveObjects.js';
import { OPERATOR_USER } from './ownObjects.js';

const on = attackedPlane('network-plugin');
const { kubectl, expectRefused, last } = on;

const [TENANT, NETWORK_TEAM, OPERATOR] = [as('tenant'), as('nora', 'network-team'), as(OPERATOR_USER)];
const NAMESPACE_CONTROLLER = as('system:serviceaccount:kube-system:namespace-controller', 'system:masters');
const FLOWS = 'enc-flows-restricted-eu';
const CLOSED = { podSelector: {}, policyTypes: ['Ingress', 'Egress'] };
const OPEN = { ...CLOSED, egress: [{}] };
const TO_MESH = { podSelector: { matchLabels: { app: 'web' } }, policyTypes: ['Egress'], egress: [{ to: [{ namespaceSelector: { matchLabels: { mesh: 'true' } } }] }] };

const create = (who: string[], name: string, spec: object, namespace = 'payments') =>
  kubectl(['create', ...who, '-f', '-'], JSON.stringify({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name, namespace }, spec }));
const patch = (who: string[], name: string, change: object) => on.patch('networkpolicy', name, change, '-n', 'payments', ...who);
const remove = (who: string[], name: string) => kubectl(['delete', 'networkpolicy', name, '-n', 'payments', ...who]);
const stored = (name: string) => getJson<{ spec: object }>(kubectl, ['networkpolicy', name, '-n', 'payments']);
const QUIETLY = { code: 0, stderr: '' };

beforeAll(async () => {
  const rbac = (kind: string, name: string, more: object, namespace?: string) => ({ apiVersion: 'rbac.authorization.k8s.io/v1', kind, metadata: { name, namespace }, ...more });
  const role = (name: string) => ({ apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name });
  const team = { kind: 'Group', name: 'network-team' };
  const subjects = [{ kind: 'User', name: 'tenant' }, { kind: 'User', name: OPERATOR_USER }, team];
  const items = [
    ...['payments', 'free'].map((namespace) => rbac('RoleBinding', 'owners', { roleRef: role('cluster-admin'), subjects }, namespace)),
    rbac('ClusterRole', 'opens-payments', { rules: [{ apiGroups: [GROUP], resources: ['flows'], resourceNames: ['payments'], verbs: ['open'] }] }),
    rbac('ClusterRoleBinding', 'opens-payments', { roleRef: role('opens-payments'), subjects: [team] }),
    rbac('ClusterRole', 'opens-other', { rules: [{ apiGroups: [GROUP], resources: ['flows'], resourceNames: ['other'], verbs: ['open'] }] }),
    rbac('ClusterRoleBinding', 'opens-other', { roleRef: role('opens-other'), subjects: [{ kind: 'User', name: 'tenant' }] }),
  ];
  await must(kubectl, ['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const { mayOpenFlows } = liveObjects(kubeApiFromFile(on.plane.kubeconfig));
  await waitFor('the last of these rights', () => mayOpenFlows({ username: 'tenant' }, 'other'));
  for (const name of [FLOWS, CUT_POLICY]) expect(await create(OPERATOR, name, name === FLOWS ? TO_MESH : CLOSED)).toMatchObject(QUIETLY);
});

describe('egress rules', () => {
  it('are refused with a receipt, though the tenant may do everything in the namespace, and open the flows of another', async () => {
    expectRefused(await create(TENANT, 'all', OPEN), 'OpensFlows', 'leave out spec.egress');
    expect(last().facts).toMatchObject({ cluster: 'eu-cluster', object: { kind: 'NetworkPolicy', namespace: 'payments', name: 'all' } });
    expect(await stored('all')).toBeUndefined();
  });

  it('cannot be added later, while what opens nothing is not asked about', async () => {
    expect(await create(TENANT, 'own', { ...CLOSED, ingress: [{}] })).toMatchObject(QUIETLY);
    expect(on.stand.chain.verdicts).toEqual([]);
    expectRefused(await patch(TENANT, 'own', { spec: { egress: [{}] } }), 'OpensFlows');
    expect(await remove(TENANT, 'own')).toMatchObject(QUIETLY);
  });

  it('are written by whoever may open flows there, with a warning, and a receipt that has their hash but not the name of a person', async () => {
    expect(await create(NETWORK_TEAM, 'to-mesh', TO_MESH)).toMatchObject({ code: 0, stderr: expect.stringMatching(/OpensFlows[^]*receipt/) });
    expect(last()).toMatchObject({ facts: { object: { specHash: wholeSpecHash((await stored('to-mesh'))!.spec) } }, verdict: { decision: 'allow' } });
    expect(JSON.stringify(last())).not.toContain('nora');
  });

  it('of theirs are not turned to other pods by the tenant, who may label and delete them', async () => {
    expect(await create(NETWORK_TEAM, 'theirs', TO_MESH)).toMatchObject({ code: 0 });
    expectRefused(await patch(TENANT, 'theirs', { spec: { podSelector: { matchLabels: null } } }), 'OpensFlows');
    expect(await patch(TENANT, 'theirs', { metadata: { labels: { seen: 'true' } } })).toMatchObject(QUIETLY);
    expect(await remove(TENANT, 'theirs')).toMatchObject(QUIETLY);
  });

  it('are anybody’s where nothing is enforced', async () => {
    for (const name of ['all', CUT_POLICY]) expect(await create(TENANT, name, OPEN, 'free')).toMatchObject(QUIETLY);
    expect(on.stand.chain.verdicts).toEqual([]);
  });
});

describe.each([FLOWS, CUT_POLICY])('the operator’s %s', (name) => {
  it.each([
    ['given other pods', { spec: { podSelector: { matchLabels: { app: 'none' } } } }],
    ['left with ingress alone', { spec: { policyTypes: ['Ingress'], egress: null } }],
    ['given an owner that is gone, to be collected', { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'u' }] } }],
  ])('is not %s', async (_what, change) => expectRefused(await patch(TENANT, name, change), 'OperatorsNetworkPolicy'));

  it('is not deleted, by its name or with all others', async () => {
    expectRefused(await remove(TENANT, name), 'OperatorsNetworkPolicy');
    expectRefused(await kubectl(['delete', ...TENANT, '--raw', `/apis/networking.k8s.io/v1/namespaces/payments/networkpolicies?fieldSelector=metadata.name=${name}`]), 'OperatorsNetworkPolicy', name);
    expect(await stored(name)).toBeDefined();
  });
});

it('a tenant takes no name that the operator may need', async () => expectRefused(await create(TENANT, 'enc-flows-internal-us', CLOSED), 'OperatorsNetworkPolicy'));

it('while no webhook answers, nothing is opened; the operator writes, a tenant closes, and a namespace is emptied', async () => {
  on.stand.silence();
  expect(await create(TENANT, 'meanwhile', OPEN)).toMatchObject({ code: 1, stderr: expect.stringContaining('failed calling webhook') });
  expect(await create(TENANT, 'meanwhile', CLOSED)).toMatchObject(QUIETLY);
  expect(await create([], 'meanwhile', OPEN, 'network-plugin')).toMatchObject(QUIETLY);
  expect(await patch(OPERATOR, FLOWS, { spec: OPEN })).toMatchObject(QUIETLY);
  expect(await kubectl(['delete', ...NAMESPACE_CONTROLLER, '--raw', '/apis/networking.k8s.io/v1/namespaces/payments/networkpolicies'])).toMatchObject(QUIETLY);
  expect(await stored(FLOWS)).toBeUndefined();
});
