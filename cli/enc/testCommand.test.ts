import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runEnc } from './testing/runEnc.js';
import { addTestCommand } from './testCommand.js';

const library = new URL('../../policies/', import.meta.url).pathname;
const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));
const file = (name: string, text: string) => {
  const full = path.join(folder, name);
  writeFileSync(full, text);
  return full;
};
const pod = (more = '') => `
apiVersion: v1
kind: Pod
metadata:
  name: web
  labels: { enc.metanode.io/data-classification: Restricted, enc.metanode.io/data-region: EU }
spec:
  nodeSelector: { topology.kubernetes.io/region: US }
  containers: [{ name: app, image: 'a:1' }]
${more}`;
const outside = file('outside.yaml', pod());
const inEu = pod().replace('region: US', 'region: EU');
const inside = file('inside.yaml', inEu);
async function test(...flags: string[]) {
  const lines: string[] = [];
  const run = await runEnc((program) => addTestCommand(program, (text) => void lines.push(text)), ['test', ...flags]);
  return { ...run, printed: lines.join('\n') };
}
const sovereignty = path.join(library, 'geographic-data-sovereignty/policy.yaml');

describe('kubectl enc test', () => {
  it('passes what would be let in', async () => {
    const { exitCode, printed } = await test(inside, '--policies', sovereignty);
    expect(exitCode).toBe(0);
    expect(printed).toMatch(/pass +Green +Pod default\/web +-/);
  });

  it('tells who names no chain of the way without a network', async () => {
    expect(await test(inside, '--endpoints', 'none')).toMatchObject({ exitCode: 2, text: expect.stringMatching(/^--endpoints none: .*; where no network is, as in CI, name your policies with --policies DIR$/) as string });
  });

  it('fails what would be refused, and names policy, rule, clause and cure', async () => {
    const { exitCode, text, printed } = await test(outside, inside, '--policies', sovereignty);
    expect([exitCode, text]).toEqual([1, '1 of 2 would be refused']);
    expect(printed).toMatch(/FAIL +Red +Pod default\/web +geographic-data-sovereignty\/eu-data-stays-in-eu/);
    expect(printed).toMatch(/^Pod default\/web \(.*outside\.yaml\)\n {2}BisoPolicy geographic-data-sovereignty\/eu-data-stays-in-eu\n {4}its node would be in US, outside EU\n {4}GDPR Art\. 44: ".*"\n {4}to cure it, place the workload on EU nodes/m);
  });

  it('warns of what contradicts a policy among the files, beside a report that programs read', async () => {
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => written.mockRestore());
    const rule = `{ name: logs, requirement: { expression: '"hostPath" in pod.volumeTypes' }, clause: { text: Logs go to the node. } }`;
    const logs = file('logs.yaml', `apiVersion: enc.metanode.io/v1alpha1\nkind: BisoPolicy\nmetadata: { name: logs }\nspec: { classifications: [Public], enforcement: pre-scheduling, violationAction: reject_workload, rules: [${rule}] }`);
    const { exitCode, printed } = await test(inside, logs, '-o', 'json', '--policies', path.join(library, 'pod-security-baseline/policy.yaml'));
    expect([exitCode, JSON.parse(printed)]).toEqual([0, [expect.anything()]]);
    expect(written.mock.calls).toEqual([[expect.stringMatching(/^warning: BisoPolicy logs: no pod meets both rule logs and BisoPolicy pod-security-baseline\/host-path-volumes, /)]]);
  });

  it('says why an exception changes nothing', async () => {
    const exception = file('unsigned.yaml', `apiVersion: enc.metanode.io/v1alpha1\nkind: PolicyException\nmetadata: { name: move }\nspec: { targets: [{ kind: BisoPolicy, name: geographic-data-sovereignty, rules: [eu-data-stays-in-eu] }], scope: { namespaces: [default] }, reason: long enough, expiresAt: '2030-01-01T00:00:00Z' }`);
    const { printed } = await test(outside, exception, '--policies', sovereignty);
    expect(printed).toMatch(/^PolicyException move does not count: BisoPolicy geographic-data-sovereignty allows no exceptions/m);
  });

  it('lets no name or text of a file pass for a line of its own', async () => {
    const forged = file('forged.yaml', pod().replace('name: web', 'name: "web\\n\\npass    Green  Pod default/web"').replace('Restricted', '"x\\npass"'));
    const { printed } = await test(forged, '--policies', sovereignty);
    expect(printed).toMatch(/^FAIL/m);
    expect(printed).not.toMatch(/^pass/m);
  });

  it('writes JSON', async () => {
    const { printed } = await test(outside, '--policies', sovereignty, '-o', 'json');
    expect(JSON.parse(printed)).toMatchObject([{ object: { kind: 'Pod', name: 'web' }, decision: 'refuse', violations: [{ rule: 'eu-data-stays-in-eu' }, {}] }]);
  });

  it('writes JUnit that says how many failed, with everything escaped', async () => {
    const named = file('a&b.yaml', pod());
    const { printed } = await test(named, inside, '--policies', sovereignty, '-o', 'junit');
    expect(printed).toMatch(/<testsuite name="kubectl enc test" tests="2" failures="1">/);
    expect(printed).toMatch(/<testcase classname="[^"]*a&amp;b\.yaml" name="Pod default\/web">\n\s*<failure type="geographic-data-sovereignty\/eu-data-stays-in-eu/);
    expect(printed.match(/<testcase/g)).toHaveLength(2);
    expect(printed).not.toMatch(/&(?!amp;|lt;|gt;|quot;)/);
  });

  const template = (kind: string, spec: string) => `apiVersion: x/v1\nkind: ${kind}\nmetadata: { name: w, namespace: shop }\nspec: ${spec}`;
  const podTemplate = '{ metadata: { labels: { enc.metanode.io/data-classification: Restricted, enc.metanode.io/data-region: EU } }, spec: { nodeSelector: { topology.kubernetes.io/region: US }, containers: [{ name: a, image: "a:1" }] } }';
  it.each([
    ...['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job'].map((kind) => [kind, template(kind, `{ template: ${podTemplate} }`)]),
    ['CronJob', template('CronJob', `{ jobTemplate: { spec: { template: ${podTemplate} } } }`)],
    ['Workload', 'apiVersion: enc.metanode.io/v1alpha1\nkind: Workload\nmetadata: { name: w, namespace: shop }\nspec: { clusterRef: eu, kind: Deployment, dataClassification: Restricted, dataRegion: EU, template: { spec: { nodeSelector: { topology.kubernetes.io/region: US }, containers: [{ name: a, image: "a:1" }] } } }'],
    ['List', `kind: List\nitems: [{ ${template('Deployment', `{ template: ${podTemplate} }`).replaceAll('\n', ', ')} }]`],
  ])('asks about the pods of a %s', async (kind, text) => {
    const { exitCode, printed } = await test(file(`${kind}.yaml`, text), '--policies', sovereignty);
    expect(exitCode).toBe(1);
    expect(printed).toMatch(/ shop\/w +geographic-data-sovereignty\/eu-data-stays-in-eu/);
  });

  it.each([
    ['a PodList, whose items say no kind', `apiVersion: v1\nkind: PodList\nitems: [{ metadata: { name: web, namespace: shop }, spec: { containers: [{ name: a, image: 'a:1' }] } }]`, /Pod shop\/web/],
    ['what Helm leaves empty', `kind: Pod\napiVersion: v1\nmetadata: { name: web, labels: null }\nspec: { containers: [{ name: a, image: 'a:1', resources: null }], nodeSelector: null, volumes: null }`, /Pod default\/web/],
  ])('reads %s', async (_name, text, object) => {
    const { exitCode, printed } = await test(file('odd.yaml', text), '--policies', sovereignty);
    expect([exitCode, object.test(printed)]).toEqual([1, true]);
  });

  it('reads folders with their folders, but no hidden ones', async () => {
    for (const name of ['deep/eu', 'deep/.cache']) mkdirSync(path.join(folder, name), { recursive: true });
    file('deep/eu/in.yaml', pod().replace('region: US', 'region: EU'));
    file('deep/.cache/half.yaml', 'a: [1');
    expect(await test(path.join(folder, 'deep'), '--policies', sovereignty)).toMatchObject({ exitCode: 0, printed: expect.stringContaining('pass') as string });
  });

  it('lets through what nobody enforces, and says when nothing is left', async () => {
    const namespace = '---\napiVersion: v1\nkind: Namespace\nmetadata: { name: default }';
    expect(await test(file('free.yaml', pod(namespace)), '--policies', sovereignty)).toMatchObject({ exitCode: 2, text: expect.stringContaining('no pod') as string });
  });

  const workload = (spec = '') =>
    `apiVersion: enc.metanode.io/v1alpha1\nkind: Workload\nmetadata: { name: w, namespace: shop }\nspec: { clusterRef: eu, kind: Deployment, dataClassification: Internal, dataRegion: EU, template: { spec: { containers: [{ name: a, image: 'a:1' }] } }${spec} }`;
  let written = 0;
  const policy = (expression: string) => file(`rule-${(written += 1)}.yaml`, `apiVersion: enc.metanode.io/v1alpha1\nkind: BisoPolicy\nmetadata: { name: p }\nspec: { enforcement: runtime, violationAction: reject_workload, rules: [{ name: r, requirement: { expression: '${expression}' }, clause: { text: c } }] }`);
  const priorityClass = 'apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\nmetadata: { name: high }\nvalue: 1000\n';
  const limitRange = 'apiVersion: v1\nkind: LimitRange\nmetadata: { name: usual }\nspec: { limits: [{ type: Container, max: { cpu: 4 }, defaultRequest: { cpu: 2 } }] }';
  const agreement = `---
apiVersion: enc.metanode.io/v1alpha1
kind: Agreement
metadata: { name: terms }
spec:
  agreementId: terms
  version: '1.0'
  parties: [{ name: a, role: controller, publicKey: '${'1'.repeat(64)}' }, { name: b, role: processor, publicKey: '${'2'.repeat(64)}' }]
  terms: { purpose: Hosting., classifications: [Internal], regions: [EU], regulations: [], validFrom: '2026-01-01T00:00:00Z', validUntil: '2036-01-01T00:00:00Z', requiredPolicies: [], maxReplicas: 2 }
  jurisdiction: delaware
  courtId: court
  enforcementRules: []`;
  it.each([
    ['a pod for the service account that it is given', pod(), policy('pod.serviceAccount != "default"'), /p\/r/],
    ['a pod for the volume with its token', pod(), policy('size(pod.volumeTypes) == 0'), /p\/r/],
    ['a StatefulSet for the volumes that it claims', template('StatefulSet', `{ template: ${podTemplate}, volumeClaimTemplates: [{ metadata: { name: data } }] }`), policy('!("persistentVolumeClaim" in pod.volumeTypes)'), /p\/r/],
    ['a pod for the name of its namespace', `${pod()}---\napiVersion: v1\nkind: Namespace\nmetadata: { name: default, labels: { enc.metanode.io/enforced: 'true' } }`, policy('"kubernetes.io/metadata.name" in namespaceObject.labels ? false : true'), /p\/r/],
    ['a pod for the AppArmor profile that an annotation takes off', pod().replace('name: web', 'name: web\n  annotations: { container.apparmor.security.beta.kubernetes.io/app: unconfined }'), path.join(library, 'pod-security-baseline/policy.yaml'), /pod-security-baseline\/app-armor/],
    [
      'a pod on nodes for the region that they commit, whatever their cloud calls it',
      `${inEu}---\napiVersion: v1\nkind: Node\nmetadata: { name: node, labels: { enc.metanode.io/region: EU, topology.kubernetes.io/region: eu-west-1 } }`,
      policy('node.labels["topology.kubernetes.io/region"] != "EU"'),
      /p\/r/,
    ],
    ['a pod for the priority of its class', `${pod('  priorityClassName: high\n')}---\n${priorityClass}`, policy('pod.priority < 1000'), /p\/r/],
    ['a pod for that of the class that is the default', `${pod()}---\n${priorityClass}globalDefault: true`, policy('pod.priority < 1000'), /p\/r/],
    ['a pod for that of a class of Kubernetes', pod('  priorityClassName: system-node-critical'), policy('pod.priority < 1000'), /p\/r/],
    ['a pod for what a LimitRange asks for it', `${pod()}---\n${limitRange}`, policy('pod.cpuMillis != 2000 || pod.containers[0].cpuLimitMillis != 4000'), /p\/r/],
    ['a pod for a limit of its own, which is its request', pod('  resources: { limits: { cpu: 16 } }'), policy('pod.cpuMillis < 16000'), /p\/r/],
    ['a pod for a label of the operator', pod().replace('labels: {', 'labels: { runtime.enc.metanode.io/cut: "no",'), policy('pod.priority == 0'), /OperatorLabel/],
    ['a pod that says yes for true', pod('  hostNetwork: yes'), policy('pod.priority == 0'), /HostAccess/],
    ['the pods of another project’s kind', `apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: { name: web }\nspec: { template: ${podTemplate} }`, policy('pod.serviceAccount != "default"'), /Rollout default\/web +p\/r/],
    ['a Workload where nobody enforces anything', `${workload()}\n---\napiVersion: v1\nkind: Namespace\nmetadata: { name: shop }`, sovereignty, /NamespaceNotEnforced/],
    ['a Workload with more replicas than its agreement allows', `${workload(', replicas: 3, agreementRefs: [terms]')}\n${agreement}`, sovereignty, /terms\/max-replicas/],
  ])('refuses, as admission does, %s', async (_name, text, policies, by) => {
    const { exitCode, printed } = await test(file('made.yaml', text), '--policies', policies);
    expect([exitCode, printed]).toEqual([1, expect.stringMatching(by)]);
  });

  it('says of a priority that it does not know, where a policy asks for it', async () => {
    const urgent = file('urgent.yaml', `${inEu}  priorityClassName: high`);
    expect((await test(urgent, '--policies', policy('pod.priority < 1000'))).printed).toContain('warning: PriorityClass high is not among the files');
    expect((await test(urgent, '--policies', sovereignty)).printed).not.toMatch(/warning/);
  });

  it('passes over kinds of other projects that are named as those it knows', async () => {
    const others = ['kustomize.toolkit.fluxcd.io/v1 Kustomization', 'batch.volcano.sh/v1alpha1 Job', 'kueue.x-k8s.io/v1beta1 Workload', 'longhorn.io/v1beta2 Node']
      .map((one) => `---\napiVersion: ${one.replace(' ', '\nkind: ')}\nmetadata: { name: other }\nspec: {}\n`);
    expect(await test(file('others.yaml', inEu + others.join('')), '--policies', sovereignty)).toMatchObject({ exitCode: 0, printed: expect.not.stringContaining('other') as string });
  });

  it('shows what it skips because of its namespace, and warns if that reaches into its node', async () => {
    const free = file('skipped.yaml', `${pod('  hostPID: true\n').replace('name: web', 'name: agent\n  namespace: free')}---\napiVersion: v1\nkind: Namespace\nmetadata: { name: free }`);
    const printed = async (format: string) => (await test(free, inside, '--policies', sovereignty, '-o', format)).printed;
    expect(await printed('table')).toMatch(/^skip +- +Pod free\/agent.*no policy was asked: namespace free has not the labels.*warning: refused unless .*hostNamespaces/ms);
    expect(await printed('junit')).toContain('<skipped message="namespace free');
    expect(JSON.parse(await printed('json'))).toMatchObject([{ decision: 'allow', skipped: expect.any(String) as string }, { decision: 'allow' }]);
  });

  it('shows that also when it skips everything', async () => {
    const free = file('only-skipped.yaml', `${pod('  hostNetwork: true\n')}---\napiVersion: v1\nkind: Namespace\nmetadata: { name: default }`);
    expect(await test(free, '--policies', sovereignty)).toMatchObject({ exitCode: 2, printed: expect.stringMatching(/^skip .*warning: refused unless/ms) as string });
  });

  it.each([
    ['the labels of a namespace', '!("team" in namespaceObject.labels)', 'add its Namespace to the files', '{ apiVersion: v1, kind: Namespace, metadata: { name: default, labels: { enc.metanode.io/enforced: "true" } } }'],
    ['nodes', 'node.name == "eu-1"', 'add Nodes to the files', '{ apiVersion: v1, kind: Node, metadata: { name: eu-1, labels: { topology.kubernetes.io/region: EU } } }'],
  ])('warns where a rule asks for %s, and the files do not say', async (_what, expression, cure, missing) => {
    const asking = policy(expression);
    expect((await test(inside, '--policies', asking)).printed).toContain(cure);
    expect((await test(inside, '--policies', asking, '-o', 'junit')).printed).toMatch(new RegExp(`failures="0".*<system-out>.*${cure}</system-out>`, 's'));
    expect(await test(inside, file('missing.yaml', missing), '--policies', asking)).toMatchObject({ exitCode: 0, printed: expect.not.stringContaining('warning') as string });
  });

  it('asks as the controller that makes the pods, and warns where it does not know who asks', async () => {
    const byReplicaSet = policy('request.user == "system:serviceaccount:kube-system:replicaset-controller"');
    const made = (kind: string) => test(file('user.yaml', template(kind, `{ template: ${podTemplate.replace('region: US', 'region: EU')} }`)), '--policies', byReplicaSet);
    expect(await made('Deployment')).toMatchObject({ exitCode: 0, printed: expect.not.stringContaining('warning') as string });
    expect(await made('Job')).toMatchObject({ exitCode: 1 });
    expect((await test(inside, '--policies', byReplicaSet)).printed).toContain('warning: a policy reads request.user: who would create it is not known');
    expect(await test(file('user.yaml', workload()), '--policies', byReplicaSet)).toMatchObject({ exitCode: 0, printed: expect.stringContaining('who applies it is judged too') as string });
  });

  it('asks as the Job controller about a Workload of that kind', async () => {
    const job = file('job.yaml', workload().replace('kind: Deployment', 'kind: Job'));
    expect(await test(job, '--policies', policy('request.user == "system:serviceaccount:kube-system:job-controller"'))).toMatchObject({ exitCode: 0 });
  });

  it.each([['', 0], ['gke.io/optimize-utilization-scheduler', 0], ['volcano', 1]])('replaces the scheduler "%s" only if the webhooks do', async (name, exitCode) => {
    expect(await test(file('scheduler.yaml', `${inEu}  schedulerName: '${name}'`), '--policies', sovereignty)).toMatchObject({ exitCode });
  });

  it.each([
    ['enc-system', 1, /^FAIL +Red +Pod enc-system\/agent +HostAccess/m],
    ['kube-public', 0, /^skip .*namespace kube-public is never enforced.*warning: refused unless .*hostNamespaces/ms],
    ['kube-system', 0, /^(?!.*agent)/s],
  ])('tells what becomes of a pod of %s that reaches into its node', async (namespace, exitCode, says) => {
    const agent = file('agent.yaml', pod('  hostPID: true\n').replace('name: web', `name: agent\n  namespace: ${namespace}`));
    expect(await test(agent, inside, '--policies', sovereignty)).toMatchObject({ exitCode, printed: expect.stringMatching(says) as string });
  });

  it('fails a pod whose namespace is labelled to be enforced and selected by no EncCluster', async () => {
    const ofOthers = file('others.yaml', `${readFileSync(path.join(library, '../examples/10-eu-cluster.yaml'), 'utf8')}  enforcedNamespaceSelector: { matchLabels: { team: other } }\n`);
    const labelled = file('labelled.yaml', `${inEu}---\n{ apiVersion: v1, kind: Namespace, metadata: { name: default, labels: { enc.metanode.io/enforced: 'true' } } }`);
    expect(await test(labelled, '--policies', ofOthers)).toMatchObject({ exitCode: 1, printed: expect.stringMatching(/^FAIL +Red +Pod default\/web +NoEncCluster/m) as string });
  });

  it('warns of what would be let in and then placed nowhere', async () => {
    const everywhere = pod().replace('region: EU', 'region: Global').replace('  nodeSelector: { topology.kubernetes.io/region: US }\n', '');
    const { exitCode, printed } = await test(file('global.yaml', everywhere), '--policies', policy('pod.cpuMillis < 1000'));
    expect([exitCode, printed]).toEqual([0, expect.stringMatching(/warning: it would be let in, and then wait, for no region is allowed: .*no TrafficRule permits Restricted data/)]);
    expect((await test(inside, '--policies', sovereignty)).printed).not.toMatch(/warning/);
  });

  it('leaves out what is never enforced, also without a cluster that says so', async () => {
    const system = pod().replace('name: web', 'name: agent\n  namespace: kube-system');
    expect((await test(file('system.yaml', `${system}\n---${pod().replace('region: US', 'region: EU')}`), '--policies', sovereignty)).printed).not.toMatch(/agent/);
  });

  it.each([
    ['no such file', ['nowhere.yaml', '--policies', sovereignty], /nowhere\.yaml: there is no such file/],
    ['half a document', [file('half.yaml', 'a: [1'), '--policies', sovereignty], /half\.yaml: is neither YAML nor JSON/],
    ['no object', [file('text.yaml', 'just text'), '--policies', sovereignty], /no Kubernetes object/],
    ['a label that is no text', [file('label.yaml', pod().replace('Restricted', 'true')), '--policies', sovereignty], /labels and annotations are maps from text to text/],
    ['a label of its pods that is no text', [file('version.yaml', template('Deployment', '{ template: { metadata: { labels: { version: 1.0 } }, spec: {} } }')), '--policies', sovereignty], /Deployment w: its pods: labels and annotations/],
    ['containers that are no list', [file('flat.yaml', pod().replace(/containers: .*/, 'containers: { name: app }')), '--policies', sovereignty], /flat\.yaml: Pod web: in its pod, spec\.containers is .*, where a pod has a list/],
    ['a kustomization', [file('kustomization.yaml', 'kind: Kustomization\nresources: [a.yaml]'), '--policies', sovereignty], /kubectl kustomize FOLDER \| kubectl enc test -/],
    ['no name', [file('name.yaml', 'kind: Pod\nmetadata: {}'), '--policies', sovereignty], /has no metadata\.name/],
    ['a policy that does not compile', [inside, '--policies', file('bad.yaml', 'apiVersion: enc.metanode.io/v1alpha1\nkind: BisoPolicy\nmetadata: { name: bad }\nspec: { enforcement: runtime, violationAction: audit, rules: [{ name: r, requirement: { expression: "true && pod.nope" }, clause: { text: c } }] }')], /bad\.yaml: BisoPolicy bad: spec\.rules\[0\]\.requirement\.expression: .* at character 13/],
    ['a region that is none', [inside, '--policies', file('region.yaml', 'apiVersion: enc.metanode.io/v1alpha1\nkind: BisoPolicy\nmetadata: { name: bad }\nspec: { regions: [MARS], enforcement: runtime, violationAction: audit, rules: [{ name: r, requirement: { regions: [EU] }, clause: { text: c } }] }')], /spec\.regions\[0\]: "MARS".*use one of US, EU, APAC, Global/],
    ['policies without one', [inside, '--policies', file('empty.yaml', template('Deployment', `{ template: ${podTemplate} }`))], /--policies .*empty\.yaml: no policy is in there/],
    ['a policy of another version', [inside, '--policies', sovereignty, file('v9.yaml', 'apiVersion: enc.metanode.io/v9\nkind: BisoPolicy\nmetadata: { name: p }')], /v9\.yaml: BisoPolicy p of enc\.metanode\.io\/v9: there is none/],
    ['a policy whose kind is misspelt', [inside, '--policies', sovereignty, file('typo.yaml', 'apiVersion: enc.metanode.io/v1alpha1\nkind: BISOPolicy\nmetadata: { name: p }')], /v1alpha1 has .*BisoPolicy/],
    ['capabilities that are no list', [file('drop.yaml', pod().replace("image: 'a:1'", "image: 'a:1', securityContext: { capabilities: { drop: ALL } }")), '--policies', sovereignty], /drop\.yaml: Pod web: in its pod, spec\.containers\[0\]\.securityContext\.capabilities\.drop is "ALL", where a pod has a list/],
    ['a format that is none', [inside, '-o', 'xml'], /Expected table, json, junit/],
    ['an exception signed by nobody\'s key', [inside, '--policies', file('pex.yaml', `apiVersion: enc.metanode.io/v1alpha1\nkind: PolicyException\nmetadata: { name: p }\nspec: { targets: [{ kind: TrafficRule, name: t }], scope: { namespaces: [a] }, reason: long enough, expiresAt: '2030-01-01T00:00:00Z', approvals: [{ publicKey: ${'a'.repeat(64)}, signature: ${'b'.repeat(128)} }] }`)], /spec\.approvals\[0\]\.signature/],
  ])('refuses %s with exit code 2', async (_name, flags, says) => {
    const { exitCode, text } = await test(...flags);
    expect(exitCode).toBe(2);
    expect(text).toMatch(says);
  });

  it('says what is wrong with a pod whose class is unknown, and the allowed ones', async () => {
    const { exitCode, printed } = await test(file('class.yaml', pod().replace('Restricted', 'Secret')), '--policies', sovereignty);
    expect(exitCode).toBe(1);
    expect(printed).toMatch(/is "Secret"(?:.|\n)*Public, Internal, Confidential, Restricted/);
  });
});
