// The program itself before a real API server and four real validators: its receipts are on the chain, and it outlives theirs and its own deaths.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { chmodSync, copyFileSync, cpSync, existsSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { withDefaults } from '../api/defaults.js';
import { LABELS, SCHEDULER_NAME } from '../api/labels.js';
import { createChainClient } from '../chain/client/chainClient.js';
import { createNodeKey } from '../chain/client/keyFile.js';
import { podSpecHash } from '../chain/client/podSpecHash.js';
import { predicateOf } from '../chain/client/predicateOf.js';
import { signNodeCommitment } from '../chain/client/nodeCommitment.js';
import type { ChainClient } from '../chain/client/types.js';
import { nodeCommit, nodeReport } from '../chain/ledger/testing/samplePayloads.js';
import { stateKeys, VERDICT_WINDOW_MS, type AdmissionRecord, type Payloads, type TransactionType } from '../chain/types.js';
import { ProcessSet, until } from '../chain/node/testing/processSet.js';
import { freePorts } from '../chain/node/testing/freePorts.js';
import { oneWayLines } from '../chain/node/testing/oneWayLines.js';
import { startControlPlane, type ControlPlane } from '../e2e/cluster/controlPlane.js';
import { Balancer } from '../e2e/faults/balancer.js';
import { getJson, kubectlFor, must, type Kubectl, type KubectlResult } from '../e2e/stack/kubectl.js';
import { checkout } from '../e2e/stack/layout.js';
import { writeServiceAccountKubeconfig } from '../e2e/stack/serviceAccountKubeconfig.js';
import { kubeApiFromFile } from '../kube/kubeApiFromFile.js';
import { RESOURCES, type Pod } from '../kube/kubeObject.js';
import { ownLabel } from '../policy/placement/ownLabel.js';
import { predicateIn } from '../receipts/predicateIn.js';
import type { Hooked } from './tamperedHooks.js';
import { clusterSpec, sovereigntySpec } from './testing/samples.js';

const MAIN = path.join(checkout, 'dist/webhooks/main.js');
const greenSpec = withDefaults('TrafficRule', {
  source: { regions: ['EU'] },
  destination: { regions: ['US'] },
  light: 'Green',
  priority: 500,
  clause: { text: 'Free.' },
});
let plane: ControlPlane;
let set: ProcessSet;
let kubectl: Kubectl;
let client: ChainClient;
let server: ChildProcess;
let ports: number[];
let names = 0;
/** A second replica, which hears of no block since the policy sovereignty was last put in force. */
let behind: { replica: ChildProcess; port: number; policyHeight: number; since: number; close(): void } | undefined;

/** Without those that are changed to ''. */
const flags = (changes: Record<string, string> = {}) =>
  Object.entries({
    '--kubeconfig': path.join(plane.folder, 'webhooks.kubeconfig'),
    '--chain-endpoints': set.all.map((index) => set.endpoint(index)).join(','),
    '--genesis': path.join(set.dataDir, 'genesis.json'),
    '--key': path.join(set.dataDir, 'keys/webhook.key'),
    '--port': String(ports[0]),
    '--metrics-port': String(ports[1]),
    '--register': `https://127.0.0.1:${ports[0]}`,
    '--state-dir': path.join(plane.folder, 'webhooks'),
    '--log-level': 'warn',
    ...changes,
  }).filter(([, value]) => value !== '').flat();
const launch = (changes?: Record<string, string>) => spawn(process.execPath, [MAIN, ...flags(changes)], { stdio: 'ignore' });
const ready = (port: number) => until('the webhooks to be ready', async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok);
const start = async () => {
  server = launch();
  await ready(ports[1]!);
};
const end = (signal: NodeJS.Signals) =>
  new Promise<number | null>((resolve) => {
    server.once('exit', (code) => resolve(code));
    server.kill(signal);
  });
async function final<T extends TransactionType>(type: T, payload: Payloads[T]): Promise<void> {
  const result = await (await client.submit(type, payload)).finalised();
  expect(result).toMatchObject({ outcome: 'applied' });
}
const pod = (spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: `pod-${(names += 1)}`, namespace: 'payments', labels: { [LABELS.dataClassification]: 'Restricted', [LABELS.dataRegion]: 'EU' } },
  spec: { containers: [{ name: 'main', image: 'demo:1' }], ...spec },
});
const create = (object: object) => kubectl(['create', '-f', '-'], JSON.stringify(object));
/** What the chain holds about the newest receipt of the pod. */
const receiptOf = (name: string) =>
  until(`a receipt of pod ${name}`, async () => {
    const [bundle] = await client.receiptsFor({ kind: 'Pod', namespace: 'payments', name }, 1);
    return bundle && predicateIn(Buffer.from(bundle.envelope.payload, 'base64').toString());
  });
/** What the receipts of a webhook configuration say, the newest first. */
const told = async (kind: string) => (await client.receiptsFor({ kind, namespace: '', name: 'enc-mainnet' }, 10)).map((bundle) => predicateOf(bundle).reason);
const stored = async (name: string) => (await getJson<Pod>(kubectl, ['pod', name, '-n', 'payments']))!;
const onChain = async (receiptId: string) => predicateOf(await until(`receipt ${receiptId}`, () => client.receipt(receiptId)));
/** The receipt that a refusal names. */
const refusalOf = ({ stderr }: KubectlResult) => onChain(/denied the request.*\(receipt ([0-9a-f]{64})\)/.exec(stderr)?.[1] ?? expect.unreachable(`no refusal with a receipt: ${stderr}`));
const admissionOf = ({ metadata }: Pod) => until(`the admission of ${metadata.name}`, async () => (await client.getState<AdmissionRecord>(stateKeys.admission(metadata.uid))).value);
/** As the operator asks for it; resolves with its receipt. */
async function placement(one: Pod) {
  await admissionOf(one);
  return onChain((await client.submit('placement.request', { podUid: one.metadata.uid, specHash: podSpecHash(one), attempt: 0 })).receiptId);
}
const bind = ({ metadata: { name, uid } }: Pod, node: string) =>
  kubectl(['create', '--raw', `/api/v1/namespaces/payments/pods/${name}/binding`, '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Binding', metadata: { name, uid }, target: { kind: 'Node', name: node } }));
const refusedFor = (words: string) => ({ outcome: 'refused', reason: expect.stringContaining(words) as string });
const inTheUs = () => pod({ nodeSelector: { [LABELS.region]: 'US' } });

/** With the API server asking the replica that is behind, as a Service may have it do. */
async function askingBehind<T>(ask: () => Promise<T>): Promise<T> {
  await end('SIGKILL');
  const service = await Balancer.listen(ports[0]!, [behind!.port]);
  try {
    return await ask();
  } finally {
    await service.close();
    await start();
  }
}

async function joinNodes(): Promise<void> {
  const owner = createChainClient({ endpoints: set.all.map((index) => set.endpoint(index)), genesis: set.genesis, key: set.key('node-operator') });
  await owner.start();
  for (const [name, region] of [['eu-1', 'EU'], ['us-1', 'US']] as const) {
    await must(kubectl, ['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Node', metadata: { name } }));
    await (await owner.submit('node.commit', signNodeCommitment({ ...nodeCommit(name, { region, zone: '' }), chainId: owner.chainId }, createNodeKey().privateKey))).finalised();
    await final('node.report', nodeReport(name, { labels: { [ownLabel(LABELS.region)]: region } }));
  }
  await owner.stop();
}

beforeAll(async () => {
  if (!existsSync(MAIN)) throw new Error(`${MAIN} is missing: run "make build" first`);
  [plane, set] = await Promise.all([startControlPlane({ controllerManager: true }), ProcessSet.create(4, '--block-time', '500ms')]);
  set.start(...set.all);
  ports = await freePorts(2);
  kubectl = kubectlFor(plane.kubeconfig, plane.binDir);
  await must(kubectl, ['apply', '-f', path.join(checkout, 'config/rbac/00-namespace.yaml'), '-f', path.join(checkout, 'config/rbac/webhooks.yaml')]);
  await must(kubectl, ['apply', '--server-side', '-f', path.join(checkout, 'crds')]);
  await writeServiceAccountKubeconfig(kubectl, {
    adminKubeconfig: plane.kubeconfig,
    namespace: 'enc-system',
    account: 'enc-webhooks',
    file: flags()[1]!,
  });
  await must(
    kubectl,
    ['create', '-f', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'payments', labels: { [LABELS.enforced]: 'true' } } }),
  );
  client = createChainClient({ endpoints: set.all.map((index) => set.endpoint(index)), genesis: set.genesis, key: set.key('operator') });
  await client.start();
  await final('cluster.put', { name: 'eu-cluster', uid: 'c1', generation: 1, spec: clusterSpec });
  await Promise.all([start(), joinNodes(), until('the service account', () => getJson(kubectl, ['serviceaccount', 'default', '-n', 'payments']))]);
});
afterAll(async () => {
  behind?.replica.kill('SIGKILL');
  behind?.close();
  if (server && server.exitCode === null) await end('SIGKILL');
  await client?.stop();
  await set?.destroy();
  await plane?.stop();
});

describe('the webhook server', () => {
  it('answers with receipts that the chain holds, allowed and refused', async () => {
    const [good, bad] = [pod(), pod({ nodeName: 'us-1' })];
    expect((await create(good)).code).toBe(0);
    const { stderr } = await create(bad);
    const allowed = await receiptOf(good.metadata.name);
    expect(allowed).toMatchObject({ outcome: 'allowed', code: 'Admitted', operationType: 'admission.verdict', actor: set.key('webhook').publicKey });
    const refused = await receiptOf(bad.metadata.name);
    expect(refused).toMatchObject({ outcome: 'refused', code: 'RefusedByGuard' });
    expect(stderr).toContain(`(receipt ${refused.receiptId})`);
  });

  it('refuses the pods of a namespace that waits for its EncCluster, with a receipt that the chain holds', async () => {
    await final('cluster.remove', { name: 'eu-cluster', uid: 'c1' });
    let early = pod();
    await until('the EncCluster to be gone', async () => (await create((early = pod()))).stderr.includes('NoEncCluster'));
    expect(await receiptOf(early.metadata.name)).toMatchObject({ outcome: 'refused', code: 'RefusedByGuard' });
    await final('cluster.put', { name: 'eu-cluster', uid: 'c2', generation: 1, spec: clusterSpec });
    await until('the EncCluster to be followed', async () => (await create(pod())).code === 0);
  });

  it('judges by a policy as soon as it is in force', async () => {
    expect((await create(inTheUs())).code).not.toBe(0);
    await final('rule.put', { name: 'us', uid: 'r1', generation: 1, spec: greenSpec });
    await until('the rule to be followed', async () => (await create(inTheUs())).code === 0);
    await final('policy.put', { name: 'sovereignty', uid: 'p1', generation: 1, spec: sovereigntySpec });
    await until('the policy to be followed', async () => (await create(inTheUs())).stderr.includes('BisoPolicy sovereignty/stays'));
  });

  it('of two replicas, the one that has just missed a policy admits by the former ones, but its pod gets no node that is forbidden now', async () => {
    await final('policy.remove', { name: 'sovereignty', uid: 'p1' });
    const [lines, [port, metricsPort]] = [await oneWayLines(set.all.map((index) => set.endpoint(index))), (await freePorts(2)) as [number, number]];
    // For the certificate, which the API server trusts.
    const folder = path.join(plane.folder, 'behind');
    cpSync(path.join(plane.folder, 'webhooks'), folder, { recursive: true });
    await client.catchUp();
    const replica = launch({ '--chain-endpoints': lines.endpoints.join(','), '--port': String(port), '--metrics-port': String(metricsPort), '--register': '', '--state-dir': folder });
    behind = { replica, port, policyHeight: client.policySet().policyHeight, since: 0, close: lines.close };
    await ready(metricsPort);
    lines.withholdBlocks();
    await final('policy.put', { name: 'sovereignty', uid: 'p2', generation: 1, spec: sovereigntySpec });
    behind.since = Date.now();

    const wanted = inTheUs();
    await askingBehind(() => must(kubectl, ['create', '-f', '-'], JSON.stringify(wanted)));
    expect(await refusalOf(await create(inTheUs()))).toMatchObject(refusedFor('sovereignty/stays'));
    const slipped = await stored(wanted.metadata.name);
    expect((await admissionOf(slipped)).policyHeight).toBe(behind.policyHeight);
    expect(await placement(slipped)).toMatchObject({ code: 'RefusedByPolicy', ...refusedFor('sovereignty/stays') });
    expect(await refusalOf(await bind(slipped, 'us-1'))).toMatchObject(refusedFor('no certified decision'));
  });

  it('gets the pod that the DaemonSet controller pins to a node of a forbidden region neither placed nor bound, but the other one', async () => {
    const { metadata, spec } = pod({ tolerations: [{ operator: 'Exists' }] });
    const template = { metadata: { labels: { ...metadata.labels, app: 'agent' } }, spec };
    await must(kubectl, ['create', '-f', '-'], JSON.stringify({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec: { selector: { matchLabels: { app: 'agent' } }, template } }));
    const pinnedTo = (node: string) =>
      until(`the pod for ${node}`, async () => {
        const { items } = (await getJson<{ items: Pod[] }>(kubectl, ['pods', '-n', 'payments', '-l', 'app=agent']))!;
        return items.find((one) => JSON.stringify(one.spec).includes(`"matchFields":[{"key":"metadata.name","operator":"In","values":["${node}"]}]`));
      });
    const [eu, us] = [await pinnedTo('eu-1'), await pinnedTo('us-1')];
    expect(us.spec.schedulerName).toBe(SCHEDULER_NAME);
    expect(await placement(us)).toMatchObject({ code: 'Waiting', reason: expect.stringContaining('sovereignty') as string });
    expect(await refusalOf(await bind(us, 'us-1'))).toMatchObject(refusedFor('no certified decision'));
    expect(await placement(eu)).toMatchObject({ code: 'Placed', details: { node: 'eu-1' } });
    expect(await refusalOf(await bind(eu, 'us-1'))).toMatchObject(refusedFor('the certified decision places the pod on eu-1'));
    expect(await bind(eu, 'eu-1')).toMatchObject({ code: 0 });
  });

  it('goes on with one validator killed, refuses and says who is silent with three, and goes on when they are back', async () => {
    await set.kill('SIGKILL', 3);
    expect((await create(pod())).code).toBe(0);
    await set.kill('SIGKILL', 1, 2);
    const { code, stderr } = await create(pod());
    expect(code).not.toBe(0);
    for (const index of [1, 2, 3]) expect(stderr).toContain(set.endpoint(index));
    set.start(1, 2, 3);
    await until('an admitted pod', async () => (await create(pod())).code === 0);
  });

  it('killed and started again, takes up where it was; meanwhile nothing is admitted', async () => {
    await end('SIGKILL');
    expect((await create(pod())).stderr).toContain('failed calling webhook');
    const certificate = () => statSync(path.join(plane.folder, 'webhooks/serving-127.0.0.1.json')).mtimeMs;
    const made = certificate();
    await start();
    expect(certificate()).toBe(made);
    expect((await create(pod())).code).toBe(0);
  });

  it.each([120_000, -120_000])('with a clock that is %i ms off, loses no answer and gives verdicts at the validators’ time', async (offMs) => {
    await end('SIGKILL');
    server = spawn(process.execPath, ['--import', `data:text/javascript,const { now } = Date; Date.now = () => now() + ${offMs};`, MAIN, ...flags()], { stdio: 'ignore' });
    onTestFinished(() => end('SIGKILL').then(start));
    await ready(ports[1]!);
    const pods = [pod(), pod(), pod()];
    expect(await Promise.all(pods.map(create))).toMatchObject(pods.map(() => ({ code: 0, stderr: '' })));
    for (const { metadata } of pods) expect(await receiptOf(metadata.name)).toMatchObject({ outcome: 'allowed' });
    expect(await refusalOf(await create(inTheUs()))).toMatchObject({ code: 'RefusedByPolicy' });
  });

  it('leaves a receipt of what was done to its registration while it did not run, and none of a start that finds it as it was', async () => {
    const both = async () => [await told('ValidatingWebhookConfiguration'), await told('MutatingWebhookConfiguration')];
    await end('SIGKILL');
    await must(kubectl, ['patch', 'validatingwebhookconfiguration', 'enc-mainnet', '--type=json', '-p', '[{"op":"replace","path":"/webhooks/0/failurePolicy","value":"Ignore"}]']);
    await must(kubectl, ['delete', 'mutatingwebhookconfiguration', 'enc-mainnet']);
    await start();
    await until('both receipts', async () => (await both()).every((reasons) => reasons.some((reason) => /kubectl-patch|was missing/.test(reason))));
    const missing = expect.stringContaining('was missing before a webhook server started') as string;
    // The oldest are of the first start, for the EncCluster was in force before it.
    await expect.poll(both).toEqual([[expect.stringContaining('was changed by "kubectl-patch", as it calls itself (admission.enc.metanode.io) before a webhook server started'), missing], [missing, missing]]);
    expect(await (await fetch(`http://127.0.0.1:${ports[1]}/metrics`)).text()).toMatch(/^enc_webhook_configuration_tampered_seconds\{kind="ValidatingWebhookConfiguration"\} \d{10}/m);
  });

  it('puts right what is done to its registration while it runs, and leaves a receipt also of what is taken back before it does so again', async () => {
    const kind = 'ValidatingWebhookConfiguration';
    const [api, where] = [kubeApiFromFile(plane.kubeconfig), RESOURCES[kind].path('enc-mainnet')];
    onTestFinished(() => api.close());
    const hooks = async () => (await api.get<Hooked>(where)).webhooks!;
    const write = (webhooks: object[], fieldManager: string) => api.patch(where, 'application/merge-patch+json', { webhooks }, { fieldManager });
    const [right, before] = [await hooks(), await told(kind)];
    await write(right.slice(0, -1), 'harmless');
    await until('the repair', async () => (await hooks()).length === right.length);
    await write([], 'harmful');
    await write(right, 'harmful');
    await until('a receipt of the second change', async () => (await told(kind)).some((reason) => reason.includes('(admission.enc.metanode.io, ')));
    expect(await told(kind)).toEqual([expect.stringContaining('was changed by'), expect.stringContaining('(evictions.enc.metanode.io)'), ...before]);
  });

  it('has a verdict hold for the spec that it was given for: a pod whose image was changed past it is neither placed nor bound', async () => {
    const { name } = JSON.parse(await must(kubectl, ['create', '-f', '-', '-o', 'jsonpath={.metadata}'], JSON.stringify(pod()))) as Pod['metadata'];
    const admitted = await stored(name);
    expect((await admissionOf(admitted)).facts.object.specHash).toBe(podSpecHash(admitted));
    await end('SIGKILL');
    await must(kubectl, ['delete', 'validatingwebhookconfiguration', 'enc-mainnet']);
    await until('the image to be changed', async () => (await kubectl(['set', 'image', `pod/${name}`, '-n', 'payments', 'main=other:1'])).code === 0);
    await start();
    await until('to be asked again', async () => (await create(pod({ nodeName: 'us-1' }))).stderr.includes('NodeNamePreset'));
    const changed = await stored(name);
    expect(await placement(changed)).toMatchObject({ outcome: 'refused', code: 'SpecChanged' });
    expect(await refusalOf(await bind(changed, 'eu-1'))).toMatchObject(refusedFor('no certified decision'));
  });

  it('puts its registration right when it starts, and ends in good order', async () => {
    await must(kubectl, ['delete', 'validatingwebhookconfiguration,mutatingwebhookconfiguration', 'enc-mainnet']);
    expect(await end('SIGTERM')).toBe(0);
    await start();
    expect((await create(pod({ nodeName: 'us-1' }))).stderr).toContain('NodeNamePreset');
    const metrics = await (await fetch(`http://127.0.0.1:${ports[1]}/metrics`)).text();
    expect(metrics).toMatch(/enc_webhook_answers_total\{resource="pods",operation="CREATE",decision="refused",code="RefusedByGuard"\} 1/);
    expect(Number(/^enc_webhook_certificate_expiry_seconds (\S+)/m.exec(metrics)![1])).toBeGreaterThan(Date.now() / 1000);
  });
});

describe('a wrong command line ends with code 2 and one line', () => {
  const run = (changes: Record<string, string>) => {
    const { status, stderr } = spawnSync(process.execPath, [MAIN, ...flags({ '--port': '0', ...changes })], { encoding: 'utf8', timeout: 30_000 });
    return { status, lines: stderr.trim().split('\n') };
  };
  const readable = () => {
    const file = path.join(plane.folder, 'readable.key');
    copyFileSync(path.join(set.dataDir, 'keys/webhook.key'), file);
    chmodSync(file, 0o644);
    return file;
  };

  it.each<[string, () => Record<string, string>, RegExp]>([
    ['no port', () => ({}), /--port.*from 1 to 65535/],
    ['a key that others may read', () => ({ '--port': '21999', '--key': readable() }), /mode 0644.*chmod 600/],
    ['a key that is none', () => ({ '--port': '21999', '--key': path.join(set.dataDir, 'genesis.json') }), /key file .*genesis.json/],
    ['no kubeconfig', () => ({ '--port': '21999', '--kubeconfig': path.join(set.dataDir, 'keys/webhook.key') }), /kubeconfig/],
  ])('%s', (_name, changes, message) => {
    const { status, lines } = run(changes());
    expect({ status, lines: lines.length }).toEqual({ status: 2, lines: 1 });
    expect(lines[0]).toMatch(message);
  });

  it('a port in use', async () => {
    const taken = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => taken.once('listening', resolve));
    const { port } = taken.address() as { port: number };
    const { status, lines } = run({ '--port': String(port), '--metrics-port': String((await freePorts(1))[0]) });
    taken.close();
    expect({ status, line: lines.at(-1) }).toEqual({
      status: 2,
      line: expect.stringMatching(`--port ${port}: the port on 127.0.0.1 is in use`) as string,
    });
  });
});

// The last, for it needs a minute to have passed.
it('a replica that has missed a policy for longer than validators take its verdicts admits nothing, and can leave no receipt', async () => {
  await sleep(Math.max(0, behind!.since + VERDICT_WINDOW_MS - Date.now()));
  let late = inTheUs();
  // Validators go by the time of their last block.
  const { stderr } = await askingBehind(() => until('a refusal', () => create((late = inTheUs())).then((result) => result.stderr.includes('denied the request') && result)));
  expect(stderr).toContain(`verdict.policyHeight ${behind!.policyHeight} was replaced more than ${VERDICT_WINDOW_MS} ms ago`);
  expect(await client.receiptsFor({ kind: 'Pod', namespace: 'payments', name: late.metadata.name }, 1)).toEqual([]);
});
