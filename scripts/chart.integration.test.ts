// What the chart refuses before anything is installed or upgraded, and what it makes of validators of other parties.
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { STARTUP_TAINT } from '../api/labels.js';
import { parseSettings } from '../cli/bpci/cluster/settings.js';
import { ensureBinaries } from '../e2e/cluster/build/ensureBinaries.js';
import { programEnvironment, providerContext } from '../e2e/cluster/config.js';
import { startControlPlane, type ControlPlane } from '../e2e/cluster/controlPlane.js';
import { tryCommand } from '../e2e/cluster/shell/runCommand.js';
import { kubectlFor, must, type Kubectl } from '../e2e/stack/kubectl.js';
import { checkout } from '../e2e/stack/layout.js';

interface Templated {
  kind?: string;
  metadata: object;
  spec?: { template?: Templated };
}

const chart = path.join(checkout, 'charts/mainnet');
let helm: string;
beforeAll(async () => {
  helm = (await ensureBinaries(['helm'], providerContext({ log: () => undefined })))['helm']!;
}, 600_000);

const run = (arguments_: string[], environment = programEnvironment()) => tryCommand(helm, [...arguments_, '--namespace', 'enc-system'], { environment });
const template = (folder: string, ...given: string[]) => run(['template', 'mainnet', folder, '--kube-version', '1.30.0', ...given]);

describe('with validators of other parties', () => {
  const keys = { ed25519PublicKey: '1'.repeat(64), blsPublicKey: '2'.repeat(96), blsProofOfPossession: '3'.repeat(192) };
  const partner = (name: string, more: object = {}) => ({ name, host: `${name}.example`, keys, ...more });
  const render = (validators: object) => template(chart, '--set-json', `validators=${JSON.stringify(validators)}`, '--set', 'monitoring.rules.enabled=true');

  it('is refused where nothing would be admitted', async () => {
    expect((await render({ replicas: 1, external: ['b', 'c', 'd'].map((name) => partner(name)) })).stderr).toMatch(/the webhooks can ask 1 of the 4 validators, but 2 must acknowledge/);
    expect((await render({ replicas: 2, external: ['c', 'd'].map((name) => partner(name)) })).stderr).not.toMatch(/the webhooks can ask/);
  });

  it.each([
    { replicas: 2, others: 2, asked: 0, lost: 0, drained: 0 },
    { replicas: 2, others: 2, asked: 1, lost: 0, drained: 1 },
    { replicas: 3, others: 4, asked: 0, lost: 0, drained: 0 },
    { replicas: 3, others: 4, asked: 1, lost: 0, drained: 1 },
    { replicas: 3, others: 4, asked: 4, lost: 0, drained: 2 },
    { replicas: 3, others: 3, asked: 0, lost: 0, drained: 1 },
    { replicas: 3, others: 3, asked: 0, lost: 1, drained: 0 },
  ])('lets $drained of $replicas be drained beside $others others, of which $asked can be asked, and $lost lost', async ({ replicas, others, asked, lost, drained }) => {
    const external = Array.from({ length: others }, (_, index) => partner(`p${index}`, index < asked ? { apiPort: 8_001 } : {}));
    expect((await render({ replicas, lost, external })).stdout).toMatch(new RegExp(`kind: PodDisruptionBudget\nmetadata:\n  name: mainnet-validator\n(  .*\n)+spec:\n  maxUnavailable: ${drained}\n`));
  });

  it('asks those that answer elsewhere, too, and lets the programs reach them', async () => {
    const { stdout } = await render({ replicas: 1, external: [partner('b', { apiPort: 8_001 }), partner('c'), partner('d')] });
    expect(stdout).toContain('--chain-endpoints=http://mainnet-validator-0.mainnet-members:21001,http://b.example:8001\n');
    expect(stdout).toContain('{ protocol: TCP, port: 8001 }');
    const settings = parseAllDocuments(stdout).map((document) => (document.toJSON() as { data?: Record<string, string> } | null)?.data?.['settings.json']).find(Boolean);
    expect(parseSettings(JSON.parse(settings!), 'the chart').validators.map(({ apiPort }) => apiPort)).toEqual([undefined, 8_001, undefined, undefined]);
  });

  it('reaches one at an IPv6 address, and is reached by it', async () => {
    const { stdout } = await render({ external: [partner('b', { host: '2001:db8::1', peerPort: 8_300, apiPort: 8_001 })] });
    expect(stdout).toContain(',http://[2001:db8::1]:8001\n');
    expect(stdout).toContain('"host": "2001:db8::1"');
    expect([...stdout.matchAll(/cidr: '::\/0' }\s+ports:\s+- { protocol: TCP, port: (\d+)/g)].map(([, port]) => port)).toEqual(['21300', '8300', '8001']);
  });

  it.each(['[2001:db8::1]', 'b.example:21300', '192.0.2.1:21300', 'http://b.example'])('refuses the host %s', async (host) => {
    expect((await render({ external: [partner('b', { host })] })).stderr).toContain(`the host of b in validators.external is ${host}`);
  });

  it.each([[1, 0], [2, 0], [3, 1]])('with %d validators here, more than %d must miss another for an alert', async (replicas, others) => {
    const { stdout } = await render({ replicas, external: ['b', 'c', 'd'].map((name) => partner(name, { apiPort: 8_001 })) });
    expect(stdout).toContain(`(bpci_validator_missing == 1) > ${others}`);
  });
});

it.each([
  [{}, ['runAsUser: 65532', 'runAsGroup: 65532', 'fsGroup: 65532']],
  [{ runAsUser: 1_000_680_000, runAsGroup: 0, fsGroup: null }, ['runAsUser: 1000680000', 'runAsGroup: 0']],
  [{ runAsUser: null, runAsGroup: null, fsGroup: null }, []],
])('with podSecurityContext %j, pods have the ids %j and no others', async (ids, lines) => {
  const { stdout } = await template(chart, '--set-json', `podSecurityContext=${JSON.stringify(ids)}`, '--set', 'resolver.replicas=1');
  expect(stdout).toContain('runAsNonRoot: true');
  expect(new Set(stdout.match(/(?<=^ +)(runAsUser|runAsGroup|fsGroup): .*/gm))).toEqual(new Set(lines));
});

it('lets the API server call the webhooks by pods of its own, as on AKS and GKE, whatever its addresses are', async () => {
  const { stdout } = await template(chart, '--set', 'networkPolicies.apiServer.cidrs={192.0.2.0/28}');
  const policy = parseAllDocuments(stdout).map((document) => document.toJSON() as Templated | null).find((object) => (object?.metadata as { name?: string })?.name === 'mainnet-webhooks' && object?.kind === 'NetworkPolicy');
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } };
  const agents = ['app', 'k8s-app'].map((label) => ({ namespaceSelector, podSelector: { matchLabels: { [label]: 'konnectivity-agent' } } }));
  expect(policy).toMatchObject({ spec: { ingress: [{ from: [{ ipBlock: { cidr: '192.0.2.0/28' } }, ...agents] }] } });
});

it.each([[4, 0, 1], [4, 1, 0], [4, 2, 0], [7, 1, 1]])('with %d validators and %d lost members, lets %d be drained', async (replicas, lost, drained) => {
  const { stdout } = await template(chart, '-s', 'templates/validators.yaml', '--set', `validators.replicas=${replicas},validators.lost=${lost}`);
  expect(stdout).toContain(`maxUnavailable: ${drained}\n`);
});

it('with three validators and two relays, has the relays follow those three', async () => {
  const { stdout } = await template(chart, '-f', path.join(checkout, 'charts/lint/values/three.yaml'), '-s', 'templates/validators.yaml', '-s', 'templates/relays.yaml');
  const sets = parseAllDocuments(stdout).filter((document) => document.get('kind') === 'StatefulSet');
  expect(Object.fromEntries(sets.map((set) => [set.getIn(['metadata', 'name']), set.getIn(['spec', 'replicas'])]))).toEqual({ 'mainnet-validator': 3, 'mainnet-relay': 2 });
  expect(stdout.match(/(?<=--from=).*/g)).toEqual([0, 1, 2].map((index) => `http://mainnet-validator-${index}.mainnet-members:21001`));
});

it('gives validators and relays an hour to read their state, and the others five minutes to start', async () => {
  const { stdout } = await template(chart, '--set', 'resolver.replicas=1');
  const probes = stdout.matchAll(/- name: (\w+)\n +image: (?:(?!image: ).)*?startupProbe:.*?periodSeconds: (\d+)\s+failureThreshold: (\d+)/gs);
  const seconds = Object.fromEntries([...probes].map(([, name, period, times]) => [name!, Number(period) * Number(times)]));
  expect(seconds).toEqual({ validator: 3_600, relay: 3_600, operator: 300, webhooks: 300, resolver: 300 });
});

it('lets nodes be drained of pods that are not ready, however many others are missing', async () => {
  const { stdout } = await template(chart);
  expect(stdout.match(/unhealthyPodEvictionPolicy: AlwaysAllow/g)).toHaveLength(stdout.match(/kind: PodDisruptionBudget/g)!.length);
});

it('has every program listen, and the API server call, on both families of addresses', async () => {
  const { stdout } = await template(chart, '--set', 'resolver.replicas=1');
  expect([...stdout.matchAll(/--(?:metrics-)?host=([^'\n]*)/g)].map(([, host]) => host)).toEqual(['::', '::', '::', '::']);
  expect(stdout.match(/cidr: "0\.0\.0\.0\/0" }\s+- ipBlock: { cidr: "::\/0"/g)).toHaveLength(2);
});

it('lets the API server call by way of the pods that AKS and GKE have for it', async () => {
  const { stdout } = await template(chart, '--set', 'networkPolicies.apiServer.cidrs={10.0.0.0/28}');
  const webhooks = parseAllDocuments(stdout).map((document) => document.toJSON() as Templated | null).find((object) => object?.kind === 'NetworkPolicy' && JSON.stringify(object.metadata).includes('"mainnet-webhooks"'));
  expect(JSON.stringify(webhooks?.spec)).toMatch(/"app":"konnectivity-agent".*"k8s-app":"konnectivity-agent"/);
});

it('lets metrics be read from the namespaces with the labels that are given, and no longer from the default one', async () => {
  const { stdout } = await template(chart, '--set', 'networkPolicies.metricsFrom.team=observability');
  expect(stdout.match(/matchLabels:\n +team: observability\n +ports:/g)).toHaveLength(2);
});

it('tells the Job of an uninstallation its own name, by which it sees who made it', async () => {
  expect((await template(chart, '-s', 'templates/leave.yaml')).stdout).toMatch(/ name: mainnet-leave\n.*--job=enc-system\/mainnet-leave\n/s);
});

it('is refused without the files that it links to, as Flux packs it', async () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-chart-'));
  try {
    cpSync(chart, folder, { recursive: true, filter: (file) => !/files\/(crds|other-crds|rbac)$/.test(file) });
    expect((await template(folder)).stderr).toContain('helm package charts/mainnet');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it('has labels that Kubernetes takes when Flux has added a digest to its version', async () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-chart-'));
  try {
    await run(['package', chart, '--version', '9.0.0+053cf72ae017', '--destination', folder]);
    const { stdout } = await template(path.join(folder, 'mainnet-9.0.0+053cf72ae017.tgz'));
    expect(new Set(stdout.match(/(?<=^ +)helm\.sh\/chart: .*/gm))).toEqual(new Set(['helm.sh/chart: mainnet-9.0.0_053cf72ae017']));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it.each([[true, ['view', 'edit']], [false, []]])('with rbac.aggregate=%s, adds to Kubernetes’ roles %j', async (aggregate, roles) => {
  const { stdout } = await template(chart, '--set', `rbac.aggregate=${aggregate}`);
  expect(stdout).toContain('name: mainnet-edit');
  expect([...stdout.matchAll(/aggregate-to-(\w+): 'true'/g)].map(([, role]) => role)).toEqual(roles);
});

it('keeps the volumes of every program, also of replicas that are scaled away', async () => {
  const { stdout } = await template(chart);
  expect(stdout.match(/whenDeleted: Retain, whenScaled: Retain/g)).toHaveLength(stdout.match(/volumeClaimTemplates:/g)!.length);
});

it('lets the rollout find and reach the validators', async () => {
  expect((await template(chart, '-s', 'templates/rollout.yaml')).stdout).toMatch(/--settings=\/settings\/settings.json.*name: mainnet-settings/s);
  expect((await template(chart, '-s', 'templates/network-policies.yaml')).stdout).toMatch(/operator: In, values: \[.*\brollout\b/);
});

it('has Argo CD begin the rollout without waiting for the validators that it is to mend', async () => {
  expect((await template(chart, '-s', 'templates/rollout.yaml')).stdout).toMatch(/kind: Job\n.*argocd.argoproj.io\/hook: Sync\n/s);
});

it('asks before a rollback who still votes, without a token, and not before an installation, which Argo CD cannot tell from an upgrade', async () => {
  const { stdout } = await template(chart, '-s', 'templates/shrink.yaml', '--is-upgrade', '--set', 'validators.replicas=5');
  expect(stdout).toMatch(/helm.sh\/hook: pre-rollback\n.*automountServiceAccountToken: false.*--replicas=5\n/s);
});

it('says what --reuse-values leaves out', async () => {
  expect((await template(chart, '--set', 'resolver=null')).stderr).toContain('--reset-then-reuse-values');
});

it.each([
  ['validators.nodeSelector.ssd=true', "'/validators/nodeSelector/ssd': got boolean, want string"],
  ['operator.resources.request.cpu=1', "'/operator/resources': additional properties 'request' not allowed"],
  ['labels.app\\.kubernetes\\.io/name=mine', "'/labels/app.kubernetes.io~1name'"],
  ['ports.metrics=21001', 'ports.api and ports.metrics are both 21001'],
  ['ports.ceremony=21300', 'ports.peer and ports.ceremony are both 21300'],
  ['ports.webhookMetrics=10250', 'ports.webhooks and ports.webhookMetrics are both 10250'],
  ['validators.retainBlocks=9000,validators.snapshotSyncAbove=0', 'validators.snapshotSyncAbove is 0'],
])('refuses %s by name', async (given, message) => {
  expect((await template(chart, '--set', given)).stderr).toContain(message);
});

it.each(['validators.external', 'nodeAgent.nodes', 'accounts.nodes', 'networkPolicies.dns.cidrs'])('takes %s without a value for an empty list', async (list) => {
  const { stdout } = await template(chart, '--set-json', `${list}=[]`);
  expect(await template(chart, '--set', `${list}=null`)).toMatchObject({ code: 0, stdout });
});

it.each(['apiServer.cidrs', 'apiServer.ports', 'notices.ports', 'dns.ports'])('refuses networkPolicies.%s without a value, which would open all', async (list) => {
  expect((await template(chart, '--set', `networkPolicies.${list}=null`)).stderr).toContain(`networkPolicies.${list} is empty`);
});

it('takes in accounts.nodes keys and the accounts that the genesis will have, and no other name', async () => {
  const bank = { name: 'bank', roles: ['node-operator'], publicKey: '4'.repeat(64), balance: 0, stake: 0 };
  const render = (...nodes: string[]) => template(chart, '--set-json', `accounts=${JSON.stringify({ more: [bank], nodes })}`);
  expect(await render('bank', 'mainnet-node-agent-0', 'mainnet-validator-0', '5'.repeat(64))).toMatchObject({ code: 0 });
  expect((await render('bank', 'partner')).stderr).toContain('accounts.nodes names partner');
});

it('keeps the log of a genesis Job that refuses the values', async () => {
  expect((await template(chart, '-s', 'templates/genesis.yaml')).stdout).toMatch(/action: FailJob.*restartPolicy: Never/s);
});

it('takes one port for programs that share no pod', async () => {
  expect(await template(chart, '--set', 'ports.webhookMetrics=21101,ports.operatorMetrics=21101')).toMatchObject({ code: 0 });
});

it('refuses a release name that no Service can have', async () => {
  expect((await run(['template', 'main.net', chart, '--kube-version', '1.30.0'])).stderr).toContain('the release name main.net has a dot');
  expect((await run(['template', '1net', chart, '--kube-version', '1.35.0'])).stderr).toContain('the release name 1net begins with a digit');
});

it('gives every pod the labels and annotations that the cluster asks for, and keeps it off Windows', async () => {
  const { stdout } = await template(chart, '--set', 'labels.team=a,claimLabels.team=a,podAnnotations.note=b,resolver.replicas=1,nodeAgent.nodeSelector.disk=ssd');
  const objects = parseAllDocuments(stdout).map((document) => document.toJSON() as Templated | null);
  const pods = objects.flatMap((object) => (object?.kind === 'Pod' ? [object] : (object?.spec?.template ?? [])));
  expect(pods.length).toBeGreaterThan(10);
  const claims = objects.flatMap((object) => (object?.spec as { volumeClaimTemplates?: Templated[] } | undefined)?.volumeClaimTemplates ?? []);
  expect(claims).toHaveLength(5);
  for (const object of [...objects, ...claims]) if (object) expect(object).toMatchObject({ metadata: { labels: { team: 'a' } } });
  for (const { metadata, spec } of pods) {
    expect(metadata).toMatchObject({ labels: { team: 'a' }, annotations: { note: 'b' } });
    expect(spec).toMatchObject({ nodeSelector: { 'kubernetes.io/os': 'linux' }, tolerations: [{ key: STARTUP_TAINT, operator: 'Exists' }] });
  }
});

it('has what admits and places go before other pods, with the quota that GKE asks for; neither a test nor the hook that may come before that quota', async () => {
  const objects = parseAllDocuments((await template(chart, '--is-upgrade')).stdout).map((document) => document.toJSON() as Templated | null);
  const isCritical = (object: Templated | null) => JSON.stringify(object).includes('"priorityClassName":"system-cluster-critical"');
  const critical = objects.filter(isCritical).map((object) => (object!.metadata as { name: string }).name);
  expect(critical.toSorted()).toEqual(['genesis-1', 'leave', 'node-agent', 'node-offer', 'operator', 'rollout', 'validator', 'webhooks'].map((name) => `mainnet-${name}`));
  expect(objects.find((object) => object?.kind === 'ResourceQuota')).toMatchObject({ spec: { scopeSelector: { matchExpressions: [{ values: ['system-cluster-critical'] }] } } });
  const own = ['validators', 'operator', 'webhooks', 'nodeAgent'].map((program) => `${program}.priorityClassName=ours`).join();
  expect(await template(chart, '--set', own)).toMatchObject({ code: 0, stdout: expect.not.stringContaining('kind: ResourceQuota') as string });
});

it('keeps the agent with the account to some nodes, while the others go to all', async () => {
  const { stdout } = await template(chart, '-s', 'templates/node-agent.yaml', '--set', 'nodeAgent.accountNodeSelector.pool=fixed,nodeAgent.nodeSelector.disk=ssd,nodeAgent.tolerations[0].key=gpu');
  const [others, account] = parseAllDocuments(stdout).flatMap((document) => (document.toJSON() as Templated | null)?.spec?.template?.spec ?? []);
  const tolerations = [{ key: 'gpu' }, { key: STARTUP_TAINT }];
  expect([account, others]).toMatchObject([{ nodeSelector: { pool: 'fixed', disk: 'ssd' }, tolerations }, { nodeSelector: { disk: 'ssd' }, tolerations }]);
  expect(others).not.toHaveProperty('nodeSelector.pool');
});

it('adds affinity to what keeps the pods of a program apart', async () => {
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }] } };
  const programs = ['validators', 'relays', 'resolver', 'operator', 'webhooks', 'nodeAgent'];
  const { stdout } = await template(chart, '--set', 'resolver.replicas=1', ...programs.flatMap((program) => ['--set-json', `${program}.affinity=${JSON.stringify({ nodeAffinity })}`]));
  const objects = parseAllDocuments(stdout).map((document) => document.toJSON() as Templated | null);
  const programsPods = objects.filter((object) => /^(StatefulSet|Deployment|DaemonSet)$/.test(object?.kind ?? '')).map((object) => object!.spec!.template!.spec);
  expect(programsPods.length).toBe(7);
  for (const spec of programsPods) expect(spec).toMatchObject({ affinity: { nodeAffinity } });
  expect(programsPods.filter((spec) => 'podAntiAffinity' in (spec as { affinity: object }).affinity).length).toBe(5);
  const given = ['nodeAgent.tpm.resource=squat.ai/tpm', 'nodeAgent.tpm.nodeSelector.tpm=present'].flatMap((value) => ['--set', value]);
  expect((await template(chart, ...given, '--set-json', `nodeAgent.affinity=${JSON.stringify({ nodeAffinity })}`)).stderr).toContain('use nodeAgent.nodeSelector instead');
});

it('gives Jobs and tests the operator’s nodes, but not what keeps it from other pods or with them', async () => {
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }] } };
  const terms = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'rack' }] };
  const affinity = { nodeAffinity, podAffinity: terms, podAntiAffinity: terms };
  const { stdout } = await template(chart, '--set-json', `operator.affinity=${JSON.stringify(affinity)}`);
  const objects = parseAllDocuments(stdout).flatMap((document) => (document.toJSON() as Templated | null) ?? []);
  const affinityOf = (object: Templated) => ((object.spec?.template ?? object).spec as { affinity?: object } | undefined)?.affinity;
  expect(objects.filter(({ kind }) => kind === 'Job' || kind === 'Pod').map(affinityOf)).toEqual(Array.from({ length: 6 }, () => ({ nodeAffinity })));
  expect(objects.map(affinityOf)).toContainEqual(expect.objectContaining({ podAffinity: terms }));
});

it.each([
  ['validators', 'required', { topologyKey: 'rack' }],
  ['webhooks', 'preferred', { weight: 1, podAffinityTerm: { topologyKey: 'rack' } }],
])('keeps %s apart also with %s terms of one’s own', async (program, how, term) => {
  const terms = `${how}DuringSchedulingIgnoredDuringExecution`;
  const { stdout } = await template(chart, '-s', `templates/${program}.yaml`, '--set', 'validators.antiAffinity=required', '--set-json', `${program}.affinity=${JSON.stringify({ podAntiAffinity: { [terms]: [term] } })}`);
  expect(stdout.match(/topologyKey: (rack|kubernetes.io\/hostname)/g)).toEqual(['topologyKey: rack', 'topologyKey: kubernetes.io/hostname']);
});

describe('an upgrade', () => {
  let plane: ControlPlane;
  let kubectl: Kubectl;
  const inCluster = (...arguments_: string[]) => run(arguments_, programEnvironment({ KUBECONFIG: plane.kubeconfig }));
  const upgrade = (...given: string[]) => inCluster('upgrade', 'mainnet', chart, '--dry-run=server', ...given);

  beforeAll(async () => {
    plane = await startControlPlane();
    kubectl = kubectlFor(plane.kubeconfig, plane.binDir);
    expect((await inCluster('install', 'mainnet', chart, '--create-namespace', '--set', 'crds.install=false,validators.storage.size=1.5Gi')).stderr).not.toContain('Error');
    const genesis = { chainId: 'bpci-mainnet', agreementHash: '', consensus: { blockTimeMs: 2_000 }, validatorSet: { quorumPercent: 67 }, accounts: [{ name: 'bank' }] };
    await must(kubectl, ['-n', 'enc-system', 'patch', 'configmap', 'mainnet-genesis', '-p', JSON.stringify({ data: { 'genesis.json': JSON.stringify(genesis) } })]);
  });
  afterAll(() => plane?.stop());

  it('with the same values goes through, however a size is written', async () => {
    expect(await upgrade('--set', 'validators.storage.size=1536Mi')).toMatchObject({ code: 0 });
  });

  it('takes in accounts.nodes the names of the genesis, and none that came into the values later', async () => {
    const more = [{ name: 'late', roles: ['node-operator'], publicKey: '4'.repeat(64), balance: 0, stake: 0 }];
    expect(await upgrade('--set', 'accounts.nodes={bank}')).toMatchObject({ code: 0 });
    expect((await upgrade('--set-json', `accounts=${JSON.stringify({ more, nodes: ['late'] })}`)).stderr).toContain('accounts.nodes names late');
  });

  it('that names no size leaves the volumes of the chain as they are', async () => {
    expect([...(await upgrade()).stdout.matchAll(/storage: ([\d.]+Gi)/g)].map(([, size]) => size)).toEqual(['64Gi', '1.5Gi']);
  });

  it.each([[3, 'pre-rollback,pre-upgrade'], [4, 'pre-rollback'], [5, 'pre-rollback']])('from four validators to %d asks who still votes at %s', async (replicas, hooks) => {
    expect((await upgrade('--set', `validators.replicas=${replicas}`)).stdout).toMatch(new RegExp(`name: mainnet-shrink\n.*?helm.sh/hook: ${hooks}\n`, 's'));
  });

  it('to another port of the webhooks leaves the one open that replicas listen on until they are replaced', async () => {
    const { stdout } = await upgrade('--set', 'validators.storage.size=1.5Gi,ports.webhooks=21444');
    expect(stdout).toMatch(/port: 21444 }\n +- { protocol: TCP, port: 10250 }/);
  });

  it.each([
    ['validators.storage.size=2Gi', /validators\.storage is 2Gi .* made with 1536Mi/],
    ['validators.storage.size=1.5Gi,webhooks.storage.className=fast', /webhooks\.storage is 64Mi of class 'fast'/],
    ['ports.peer=21310', /ports\.peer is 21310, but the validators that run listen on 21300/],
    ['chain.id=other', /chain\.id is 'other', but .* 'bpci-mainnet'/],
    ['chain.blockTimeMs=500', /chain\.blockTimeMs is '500', but .* '2000'/],
  ])('with %s is refused before anything is changed', async (given, message) => {
    expect((await upgrade('--set', given)).stderr).toMatch(message);
  });
});
