// What is Red, Yellow or cut off, as a pod's own packets find it. The one real node is in the EU, so data of other regions is abroad there.
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { CONNECTED_GATE, LABELS } from '../../api/labels.js';
import { ENCRYPTION_LABEL } from '../../policy/question.js';
import { runCommand } from '../cluster/shell/runCommand.js';
import { getJson, kubectlFor, must, type Kubectl } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';
import { withStory } from '../story/context.js';
import { clusterRegisters } from '../story/facts/foundations.js';
import { pidOf } from './pidOf.js';
import { NO_REAL_NODE, startStack, type RunningStack } from './runningStack.js';

const [PLAIN, TLS] = [8080, 8443];
const BOTH = [PLAIN, TLS];
const US_STAYS = { apiVersion: 'enc.metanode.io/v1alpha1', kind: 'TrafficRule', metadata: { name: 'us-stays' }, spec: { source: { regions: ['US'] }, destination: { regions: ['EU'] }, operationTypes: ['Transfer'], light: 'Red', clause: { text: 'It stays.' } } };
const patiently = { timeout: 60_000, interval: 500 };
/** Prints the ports that take a connection. */
const PROBE = `const [host, ...ports] = process.argv.slice(1);
for (const port of ports) {
  const socket = require('net').connect({ host, port, timeout: 1000 }, () => (console.log(port), socket.destroy()));
  socket.on('timeout', () => socket.destroy()).on('error', () => {});
}`;

interface Pod {
  metadata: { uid: string };
  status: { podIP: string; phase: string };
}

let stack: RunningStack;
let kubectl: Kubectl;
let [receiver, encrypting, careless]: Pod[] = [];

const apply = (object: object) => must(kubectl, ['apply', '-f', '-'], JSON.stringify(object));

/** It listens at both ports, and does not say that it sends anything. */
async function running(name: string, classification: string, region: string, labels = {}): Promise<Pod> {
  await apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'payments', labels: { [LABELS.dataClassification]: classification, [LABELS.dataRegion]: region, ...labels } },
    spec: {
      readinessGates: [{ conditionType: CONNECTED_GATE }],
      nodeSelector: { 'enc.metanode.io/runtime': 'real' },
      // What containerd 2 gives every pod, and admission lets any ask for: pings without a capability.
      securityContext: { sysctls: [{ name: 'net.ipv4.ping_group_range', value: '0 2147483647' }] },
      containers: BOTH.map((port) => ({ name: `at-${port}`, image: 'enc.local/demo:1', imagePullPolicy: 'Never', env: [{ name: 'PORT', value: String(port) }] })),
    },
  });
  return waitFor(`pod ${name} to run`, async () => {
    const pod = await getJson<Pod>(kubectl, ['pod', name, '-n', 'payments']);
    return pod?.status.phase === 'Running' && pod;
  });
}

const openPorts = (from: Pod | undefined, to: Pod | undefined) => async () =>
  (await runCommand('nsenter', ['--net', `--target=${pidOf(from!)}`, process.execPath, '-e', PROBE, to!.status.podIP, ...BOTH.map(String)])).match(/\d+/g)?.map(Number).toSorted() ?? [];

/** Whether a ping carries data there and back. One to the pod itself shows that it can ping at all. */
async function pings(from: Pod | undefined, to: Pod | undefined): Promise<boolean> {
  const pid = pidOf(from!);
  const answered = await runCommand('nsenter', ['--net', `--target=${pid}`, `/proc/${pid}/exe`, '--timeout=1s', `--ping=${from!.status.podIP},${to!.status.podIP}`]);
  const [own, other] = answered.trim().split('\n');
  expect(own).toBe(from!.status.podIP);
  return other !== undefined;
}

beforeAll(async () => {
  stack = await startStack();
  kubectl = kubectlFor(stack.cluster.kubeconfig, stack.cluster.binDir);
  if (stack.cluster.realNodes.length === 0) return;
  await withStory(stack, clusterRegisters);
  [receiver, encrypting, careless] = await Promise.all([running('receiver', 'Public', 'EU'), running('encrypting', 'Internal', 'US', { [ENCRYPTION_LABEL]: 'required' }), running('careless', 'Internal', 'APAC')]);
});
beforeEach(({ skip }) => skip(stack.cluster.realNodes.length === 0, NO_REAL_NODE));
afterAll(async () => stack?.stop());

it('where no rule speaks, Internal data goes everywhere', async () => {
  for (const [from, to] of [[encrypting, receiver], [careless, receiver], [receiver, careless]]) await expect.poll(openPorts(from, to), patiently).toEqual(BOTH);
});

it('a Yellow rule leaves the ports of its encrypt, and none where nothing limits a rate; they open when it goes', async () => {
  const yellow = (type: string, parameters: object) =>
    apply({ apiVersion: 'enc.metanode.io/v1alpha1', kind: 'TrafficRule', metadata: { name: 'us-to-eu' }, spec: { source: { regions: ['US'] }, destination: { regions: ['EU'] }, light: 'Yellow', obligations: [{ type, parameters }], clause: { text: 'Under safeguards.' } } });
  await yellow('encrypt', { ports: String(PLAIN) });
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual([PLAIN]);
  await yellow('rate-limit', { requestsPerSecond: '10' });
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual([]);
  expect(await openPorts(careless, receiver)()).toEqual(BOTH);
  await must(kubectl, ['delete', 'trafficrule', 'us-to-eu']);
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual(BOTH);
});

it('a Red rule about transfers closes what a pod sends, and not what it is sent', async () => {
  await apply(US_STAYS);
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual([]);
  expect(await pings(encrypting, receiver)).toBe(false);
  expect(await openPorts(receiver, encrypting)()).toEqual(BOTH);
  await must(kubectl, ['delete', 'trafficrule', 'us-stays']);
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual(BOTH);
});

it('an egress rule opens what is Red: the namespace’s editor is refused it, and an administrator leaves a receipt', async () => {
  await apply(US_STAYS);
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual([]);
  await must(kubectl, ['create', 'rolebinding', 'editor', '-n', 'payments', '--clusterrole=edit', '--user=editor']);
  const allowAll = JSON.stringify({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'all', namespace: 'payments' }, spec: { podSelector: {}, policyTypes: ['Egress'], egress: [{}] } });
  await expect.poll(async () => (await kubectl(['create', '--as=editor', '-f', '-'], allowAll)).stderr, patiently).toMatch(/refused.*OpensFlows.*\(receipt /);
  expect(await openPorts(encrypting, receiver)()).toEqual([]);
  expect(await kubectl(['create', '-f', '-'], allowAll)).toMatchObject({ code: 0, stderr: expect.stringMatching(/OpensFlows[^]*receipt /) });
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual(BOTH);
  await expect.poll(async () => (await kubectl(['get', 'polr', 'enc-pod-encrypting', '-n', 'payments', '-o', 'json'])).stdout, patiently).toContain('NetworkPolicy all lets pods send');
  await must(kubectl, ['delete', '-n', 'payments', 'networkpolicy/all', 'trafficrule/us-stays']);
});

it('encryption-in-transit as it is shipped leaves TLS to a pod that says it encrypts, and cuts off another both ways, which is not ready meanwhile', async () => {
  const ready = async () => (await must(kubectl, ['get', 'pod', 'careless', 'encrypting', '-n', 'payments', '-o', 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}'])).trim();
  await expect.poll(ready, patiently).toBe('True True');
  await must(kubectl, ['apply', '-f', 'policies/encryption-in-transit/policy.yaml']);
  await expect.poll(openPorts(encrypting, receiver), patiently).toEqual([TLS]);
  await expect.poll(openPorts(receiver, careless), patiently).toEqual([]);
  expect(await openPorts(careless, receiver)()).toEqual([]);
  expect(await pings(careless, receiver)).toBe(false);
  expect(await openPorts(receiver, encrypting)()).toEqual(BOTH);
  await expect.poll(ready, patiently).toBe('False True');
  await must(kubectl, ['delete', '-f', 'policies/encryption-in-transit/policy.yaml']);
  await expect.poll(ready, patiently).toBe('True True');
});
