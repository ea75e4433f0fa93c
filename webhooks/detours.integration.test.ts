// Ways around the checks by what the API server takes besides the ordinary request: other subresources, whole collections, groups that anybody can be given, and requests too large to be asked about.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { API_VERSION, RUNTIME_LABELS } from '../api/labels.js';
import { must } from '../e2e/stack/kubectl.js';
import { newestSet } from '../e2e/testing/admissionPlane.js';
import { as, attackedPlane } from '../e2e/testing/attacker.js';
import { OPERATOR_USER } from './ownObjects.js';

const on = attackedPlane('network-plugin');
const { kubectl, expectRefused, last } = on;

const made = async (namespace: string, spec: object = {}) => {
  const pod = on.podOf(spec, {}, { namespace });
  await must(kubectl, ['create', '-f', '-'], JSON.stringify(pod));
  return pod.metadata.name;
};
/** Of a pod as large as can be stored, whose every character is written as six. */
const LARGEST = Array.from({ length: 13 }, (_, index) => ({ name: `v${index}`, value: '<'.repeat(100_000) }));
const privileged = (image = 'i') => ({ containers: [{ name: 'a', image, securityContext: { privileged: true } }] });

it('a Workload is held to its agreement’s replicas by kubectl scale too, and by HorizontalPodAutoscalers, which ask for the same', async () => {
  on.stand.chain.policies = newestSet({ agreements: newestSet().agreements.map((one) => ({ ...one, spec: { ...one.spec, terms: { ...one.spec.terms, maxReplicas: 3 } } })) });
  const data = { dataClassification: 'Internal', dataRegion: 'EU', agreementRefs: ['payments-agreement'] };
  const workload = { apiVersion: API_VERSION, kind: 'Workload', metadata: { name: 'scaled', namespace: 'payments' }, spec: { clusterRef: 'eu-cluster', kind: 'Deployment', ...data, template: { spec: { containers: [{ name: 'a', image: 'i' }] } } } };
  await must(kubectl, ['create', '-f', '-'], JSON.stringify(workload));
  const scaledTo = (replicas: number) => kubectl(['scale', 'workload/scaled', '-n', 'payments', `--replicas=${replicas}`]);
  expect(await scaledTo(3)).toMatchObject({ code: 0 });
  expect(last()).toMatchObject({ facts: { operation: 'UPDATE', object: { kind: 'Workload', name: 'scaled' } }, verdict: { decision: 'allow' } });
  expectRefused(await scaledTo(4), 'max-replicas', 'allows 3');
  expect(await must(kubectl, ['get', 'workload', 'scaled', '-n', 'payments', '-o', 'jsonpath={.spec.replicas}'])).toBe('3');
});

describe('a pod outside does not pass for one in a region to which data may go', () => {
  const region = { [RUNTIME_LABELS.region]: 'EU' };
  const regionOf = (name: string, namespace: string) => must(kubectl, ['get', 'pod', name, '-n', namespace, '-o', 'jsonpath={.metadata.labels}']);

  it('by its status', async () => {
    const name = await made('free');
    expectRefused(await on.patch('pod', name, { metadata: { labels: region } }, '-n', 'free', '--subresource=status'), 'OperatorLabel');
    expect(await regionOf(name, 'free')).toBe('');
  });

  it.each(['pods/binding', 'bindings'])('by %s, whose labels the API server copies onto it', async (by) => {
    const name = await made('free', { schedulerName: 'mine' });
    const bind = (labels: object) => {
      const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name, namespace: 'free', labels }, target: { apiVersion: 'v1', kind: 'Node', name: 'us-1' } };
      return on.raw(by === 'bindings' ? '/api/v1/namespaces/free/bindings' : `/api/v1/namespaces/free/pods/${name}/binding`, binding);
    };
    expectRefused(await bind(region), 'OperatorLabel');
    on.stand.chain.verdicts.length = 0;
    expect(await bind({ team: 'a' })).toMatchObject({ code: 0 });
    expect([on.stand.chain.verdicts, await regionOf(name, 'free')]).toEqual([[], '{"team":"a"}']);
  });

  it('nor by a change on the control plane’s own ground', async () => {
    const name = await made('network-plugin');
    expectRefused(await on.patch('pod', name, { metadata: { labels: region } }, '-n', 'network-plugin'), 'OperatorLabel');
  });
});

describe('a pod is not filled until there is no room to cut it off', () => {
  const names = Array.from({ length: 4_000 }, (_, index) => `${'x'.repeat(60)}.${'y'.repeat(60)}.${'z'.repeat(60)}.${'z'.repeat(50)}/${'x'.repeat(50)}${index}`);
  const fieldsV1 = { 'f:metadata': { 'f:labels': Object.fromEntries(names.map((name) => [`f:${name}`, {}])) } };

  it.each<[string, object, ...string[]]>([
    ['finalizers', { metadata: { finalizers: names } }],
    ['owners', { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'x'.repeat(1_200_000), uid: 'u' }] } }],
    ['managed fields', { metadata: { managedFields: [{ manager: 'me', operation: 'Apply', apiVersion: 'v1', time: '2026-01-01T00:00:00Z', fieldsType: 'FieldsV1', fieldsV1 }] } }],
    ['deep managed fields', { metadata: { managedFields: [{ manager: 'me', operation: 'Apply', apiVersion: 'v1', fieldsType: 'FieldsV1', fieldsV1: JSON.parse(`${'{"f:a":'.repeat(100)}{}${'}'.repeat(100)}`) as object }] } }],
    ['a condition that it leaves to others', { status: { conditions: [{ type: 'example.org/in-service', status: 'True', message: 'x'.repeat(1_200_000) }] } }, '--subresource=status'],
  ])('by %s', async (_name, change, ...flags) => {
    const { name } = await on.admitted({ readinessGates: [{ conditionType: 'example.org/in-service' }] });
    const file = path.join(on.plane.folder, 'change.json');
    writeFileSync(file, JSON.stringify(change));
    expectRefused(await kubectl(['patch', 'pod', name, '-n', 'payments', '--type=merge', `--patch-file=${file}`, ...flags]), 'TooLarge');
  });
});

it('a whole collection of definitions does not go without a question', async () => {
  expectRefused(await kubectl(['delete', '--raw', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldSelector=metadata.name=bisopolicies.enc.metanode.io']), 'DefinitionInUse');
  expect(last().facts.object).toMatchObject({ kind: 'CustomResourceDefinition', name: 'bisopolicies.enc.metanode.io' });
});

describe('who reaches into nodes from the control plane’s own ground leaves a receipt', () => {
  const expectNoted = (namespace: string) => expect(last()).toMatchObject({ facts: { object: { kind: 'Pod', namespace }, guards: [{ name: 'HostAccess' }] }, verdict: { decision: 'allow' } });

  it('also by another image in a pod that does so already', async () => {
    const name = await made('kube-system', privileged());
    on.stand.chain.verdicts.length = 0;
    await must(kubectl, ['set', 'image', `pod/${name}`, '-n', 'kube-system', 'a=evil:1']);
    expectNoted('kube-system');
    expect(on.stand.chain.verdicts).toHaveLength(1);
  });

  it('also as a member of the kubelets’ group, which makes nobody a kubelet', async () => {
    expect(await on.create(on.podOf(privileged(), {}, { namespace: 'kube-system' }), ...as('eve', 'system:nodes', 'system:masters'))).toMatchObject({ code: 0 });
    expectNoted('kube-system');
  });

  it('also under a name of any length', async () => {
    expect(await on.create(on.podOf(privileged(), {}, { namespace: 'kube-system' }), ...as(`system:${'x'.repeat(2_000)}`, 'system:masters'))).toMatchObject({ code: 0 });
    expectNoted('kube-system');
  });

  it('also by a pod as large as can be stored, whose every character is written as six', async () => {
    const [container] = privileged().containers;
    const pod = on.podOf({ containers: [{ ...container, env: LARGEST }] }, {}, { namespace: 'kube-system' });
    expect(await on.raw('/api/v1/namespaces/kube-system/pods', pod)).toMatchObject({ code: 0 });
    expectNoted('kube-system');
  });

  it('also by what is added to a large pod, of which the API server sends both forms', async () => {
    const pod = on.podOf({ containers: [{ name: 'a', image: 'i', env: LARGEST.slice(0, 9) }] }, {}, { namespace: 'kube-system' });
    expect(await on.raw('/api/v1/namespaces/kube-system/pods', pod)).toMatchObject({ code: 0 });
    expect(on.stand.chain.verdicts).toEqual([]);
    const ephemeralContainers = [{ name: 'root', image: 'sh:1', securityContext: { privileged: true } }];
    const added = await kubectl(['patch', 'pod', pod.metadata.name, '-n', 'kube-system', '--subresource=ephemeralcontainers', '-o', 'name', '-p', JSON.stringify({ spec: { ephemeralContainers } })]);
    expect(added).toMatchObject({ code: 0 });
    expectNoted('kube-system');
  });

  it.each(['portforward?ports=30080', 'proxy/'])('also by %s of a pod on its node’s network, which leads to node ports and the enforced pods behind them', async (by) => {
    const name = await made('kube-system', { hostNetwork: true });
    const named = by === 'proxy/' ? `${name}:30080` : name;
    expect((await kubectl(['get', '--raw', `/api/v1/namespaces/kube-system/pods/${named}/${by}`])).stderr).not.toContain('denied the request');
    expect(last()).toMatchObject({ facts: { operation: 'CONNECT', object: { kind: 'Pod', name }, guards: [{ name: 'ControlPlaneConnection' }] }, verdict: { decision: 'allow' } });
  });

  it('and the operator’s account may not, who is asked about it once', async () => {
    const name = await made('kube-system');
    on.stand.chain.verdicts.length = 0;
    expectRefused(await kubectl(['set', 'image', `pod/${name}`, '-n', 'kube-system', 'main=evil:1', ...as(OPERATOR_USER, 'system:masters')]), 'OperatorElsewhere');
    expect(on.stand.chain.verdicts).toHaveLength(1);
  });
});
