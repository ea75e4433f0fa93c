import path from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { sample } from '../../api/testing/samples.js';
import { KubeError } from '../../kube/kubeError.js';
import { aCluster, anAgreement, anException, aPolicy, aPolicySet, aRule, aTrafficRule, euOnly, NOON, someFacts } from '../../policy/testing/builders.js';
import type { PolicySet } from '../../policy/types.js';
import { CliError } from '../bpci/cliError.js';
import { addDiffPolicyCommand } from './diffPolicyCommand.js';
import { runEnc } from './testing/runEnc.js';
import { temporaryFolder } from './testing/temporaryFolder.js';

const annotated = (types: string) => ({ metadata: { name: 'eu-cluster', annotations: { 'enc.metanode.io/network-enforces': types } } });
const usual = () => ({
  set: aPolicySet({ policies: [euOnly] }),
  kubeconfig: 'kubeconfig' as string | undefined,
  /** A number is the status with which the API server refuses. */
  lists: {
    encclusters: [annotated('rate-limit')],
    namespaces: [{ metadata: { name: 'payments', labels: { env: 'prod' } } }],
    pods: [{ metadata: { uid: 'another' } }, { metadata: { uid: 'uid-1' }, spec: { nodeName: 'eu-1' } }],
    networkpolicies: [],
  } as Record<string, object[] | number>,
  warnings: [] as string[],
});
let world = usual();
beforeEach(() => void (world = usual()));

const records: Record<string, object> = {
  'admission/': { facts: someFacts({ data: { classification: 'Internal' } }) },
  'decision/': { pod: { uid: 'uid-1' }, targetNode: 'eu-1', state: 'Running' },
  'node/': { name: 'eu-1', region: 'EU', zone: 'a', labels: {}, attested: { keyHash: 'aa', pcrs: {}, time: NOON } },
};
const client = { policySet: () => world.set, head: () => ({ timestamp: NOON }), listState: (prefix: string) => Promise.resolve([{ value: records[prefix] }]) };
/** One item on each page. */
function get(apiPath: string) {
  const { pathname, searchParams } = new URL(apiPath, 'https://cluster');
  const [list, at] = [world.lists[path.basename(pathname)]!, Number(searchParams.get('continue'))];
  if (typeof list === 'number') return Promise.reject(new CliError('the API server refused', 2, { cause: new KubeError('Forbidden', list, 'no') }));
  return Promise.resolve({ items: list.slice(at, at + 1), metadata: { continue: at + 1 < list.length ? String(at + 1) : '' } });
}
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (chain: unknown) => unknown) => use({ client }) }));
vi.mock('./config.js', async (original) => ({ ...(await original<object>()), kubeconfigFile: () => world.kubeconfig }));
vi.mock('./clusterReader.js', () => ({ openCluster: () => ({ get }) }));
vi.mock('../runProgram.js', () => ({ remark: (text: string) => world.warnings.push(text) }));

const limited = (type: string) => `apiVersion: enc.metanode.io/v1alpha1\nkind: TrafficRule\nmetadata: { name: us }\nspec: { destination: { regions: [US] }, light: Yellow, obligations: [{ type: ${type}, parameters: { bytesPerSecond: '5', approvers: dpo } }], clause: { text: c } }\n`;
const policy = (kind: string) => `apiVersion: enc.metanode.io/v1alpha1\nkind: ${kind}\nmetadata: { name: p }\nspec: { enforcement: runtime, violationAction: audit, rules: [{ name: r, requirement: { regions: [EU] }, clause: { text: c } }] }\n`;

it.each<[what: string, text: string, exitCode: number, says: RegExp]>([
  ['a policy', policy('BisoPolicy'), 0, /no light changes, and no flow closes: 1 admitted pod asked/],
  ['an obligation that the cluster\'s network is said to enforce', limited('rate-limit'), 0, /app-1 .* Green +Green +- +outside$/m],
  ['one that it is not', limited('second-approval'), 0, /app-1 .* US, outside$/m],
  ['one beside a policy whose kind is misspelt', `${policy('BisoPolicy')}---\n${policy('BISOPolicy')}`, 2, /BISOPolicy p of enc\.metanode\.io\/v1alpha1: there is none/],
  ['no policy at all', 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: c }', 2, /no policy, rule, exception or agreement is in there/],
])('answers for %s', async (_what, text, exitCode, says) => {
  const file = path.join(temporaryFolder({ 'policy.yaml': text }), 'policy.yaml');
  expect(await runEnc(addDiffPolicyCommand, ['diff-policy', file])).toEqual({ exitCode, text: expect.stringMatching(says) as string });
});

const manifest = (kind: string, { name, spec }: { name: string; spec: object }) => ({ apiVersion: 'enc.metanode.io/v1alpha1', kind, metadata: { name }, spec });
const diff = (object: object, ...flags: string[]) => runEnc(addDiffPolicyCommand, ['diff-policy', path.join(temporaryFolder({ 'a.json': object }), 'a.json'), ...flags]);
const notInProd = (violationAction: PolicySet['policies'][number]['spec']['violationAction']) =>
  aPolicy('prod', { regions: ['EU'], classifications: ['Internal'], enforcement: 'runtime', violationAction, rules: [aRule({ requirement: { expression: '!("env" in namespaceObject.labels)' } })] });
const cutting = manifest('BisoPolicy', notInProd('terminate_connection'));

it('judges by the labels that a namespace has now', async () => {
  expect(await diff(cutting)).toEqual({ exitCode: 1, text: '1 running pod would turn Red' });
  expect(world.warnings).toEqual([]);
});

const nightly = (given: Parameters<typeof aTrafficRule>[1] = {}) => aTrafficRule('night', { light: 'Red', conditions: { timeWindow: { from: '22:00', to: '06:00' } }, ...given });

it('tells at noon what a rule would do at night, and from when', async () => {
  expect(await diff(manifest('TrafficRule', nightly()))).toEqual({ exitCode: 1, text: '1 running pod would turn Red' });
  expect((await diff(manifest('TrafficRule', nightly({ destination: { regions: ['US'] } })))).text).toMatch(/LOSES FLOWS TO +FROM\n.* US, outside +22:00 UTC\n/);
});

it('does not take TPM quotes for too old by then', async () => {
  const attestation = { classifications: ['Internal' as const], pcrs: [], keys: [], maxAgeSeconds: 3_600 };
  world.set = aPolicySet({ rules: [nightly({ destination: { regions: ['APAC'] } })] });
  expect(await diff(manifest('EncCluster', { ...aCluster('eu-cluster'), spec: { ...sample('EncCluster').spec, attestation } }))).toMatchObject({ exitCode: 0, text: expect.stringContaining('no light changes') as string });
});

it('tells the gravest change of the day, and no time of one that holds at once', async () => {
  const open = aTrafficRule('open', { priority: 900 });
  const toUs = aTrafficRule('us', { destination: { regions: ['US'] }, light: 'Red' });
  world.set = aPolicySet({ rules: [open, toUs, nightly()] });
  expect(await diff(manifest('TrafficRule', open), '--remove')).toEqual({ exitCode: 1, text: '1 running pod would turn Red' });
  world.set = aPolicySet({ rules: [nightly({ destination: { regions: ['APAC'] } })] });
  expect((await diff(manifest('TrafficRule', toUs))).text).toMatch(/LOSES FLOWS TO\n.* US, outside\n/);
});

it('looks at the windows of the change first where there are too many, and says so', async () => {
  const short = (minute: number) => aTrafficRule(`at-${minute}`, { conditions: { timeWindow: { from: `13:${minute}`, to: `14:${minute}` } } });
  world.set = aPolicySet({ rules: Array.from({ length: 20 }, (_, index) => short(10 + index)) });
  expect(await diff(manifest('TrafficRule', nightly()))).toMatchObject({ exitCode: 1 });
  expect(world.warnings).toEqual([expect.stringContaining('at 42 times of day, of which 24 are looked at')]);
});

it('does not count a pod that was admitted and never made', async () => {
  world.lists['pods'] = [];
  expect(await diff(cutting)).toEqual({ exitCode: 0, text: expect.stringContaining('0 admitted pods asked') as string });
});

it.each<[string, Partial<typeof world.lists> | undefined, number, RegExp]>([
  ['there is no cluster', undefined, 0, /^warning: no kubeconfig was found, so pods are judged by the labels that they were admitted with/],
  ['namespaces may not be read', { namespaces: 403 }, 0, /may not list namespaces/],
  ['pods may not be read', { pods: 403 }, 1, /may not list pods/],
  ['EncClusters may not be read', { encclusters: 403 }, 1, /may not list encclusters/],
  ['the pod is of another cluster', { encclusters: [], pods: [] }, 0, /EncCluster eu-cluster is not in the kubeconfig's cluster/],
])('warns, and answers by what it knows, when %s', async (_name, lists, exitCode, warning) => {
  if (lists) Object.assign(world.lists, lists);
  else world.kubeconfig = undefined;
  expect(await diff(cutting)).toEqual({ exitCode, text: expect.stringMatching(/\b1 (admitted|running) pod/) as string });
  expect(world.warnings).toEqual([expect.stringMatching(warning)]);
});

it('gives no answer when the API server fails', async () => {
  world.lists['pods'] = 500;
  expect(await diff(cutting)).toMatchObject({ exitCode: 2 });
});

it('fails when the action on a Red pod gets graver, not when it gets milder or is an audit', async () => {
  expect(await diff(manifest('BisoPolicy', notInProd('audit')))).toEqual({ exitCode: 0, text: expect.stringContaining('audit: Pod payments/app-1') as string });
  world.set = aPolicySet({ policies: [notInProd('reject_workload')] });
  expect(await diff(cutting)).toEqual({ exitCode: 1, text: '1 running pod would stay Red and meet a graver action' });
  world.set = aPolicySet({ policies: [notInProd('terminate_connection')] });
  const { exitCode, text } = await diff(manifest('BisoPolicy', notInProd('reject_workload')), '-o', 'json');
  expect([exitCode, JSON.parse(text)]).toMatchObject([0, [{ action: { before: 'cut off', after: 'reported' } }]]);
});

it('fails for a change of a policy that an agreement in force requires', async () => {
  const requiring = (state: 'InForce' | 'Terminated') => aPolicySet({ policies: [euOnly], agreements: [anAgreement('pay', { requiredPolicies: [euOnly.name] }, state)] });
  const [same, edited] = [manifest('BisoPolicy', euOnly), manifest('BisoPolicy', { ...euOnly, spec: { ...euOnly.spec, violationAction: 'audit' } })];
  world.set = requiring('InForce');
  expect(await diff(same)).toMatchObject({ exitCode: 0 });
  expect(await diff(edited)).toEqual({ exitCode: 1, text: expect.stringMatching(/would refuse to change BisoPolicy geographic-data-sovereignty .* Agreement pay/) as string });
  expect(await diff(same, '--remove')).toEqual({ exitCode: 1, text: expect.stringContaining('would refuse to remove') as string });
  world.set = requiring('Terminated');
  expect(await diff(edited)).toMatchObject({ exitCode: 0 });
});

it('refuses to remove what is not in force', async () => {
  expect(await diff(cutting, '--remove')).toEqual({ exitCode: 2, text: expect.stringContaining('BisoPolicy prod is not in force') as string });
});

it('does not say of an EncCluster that removing it changes nothing', async () => {
  const cluster = aCluster('eu-cluster');
  world.set = aPolicySet({ clusters: [cluster] });
  expect(await diff(manifest('EncCluster', cluster), '--remove')).toEqual({ exitCode: 2, text: expect.stringContaining('nothing is enforced in its namespaces') as string });
});

it('keeps the exception in force whose edit lacks approvals, and says so', async () => {
  const policy = notInProd('terminate_connection');
  const exception = anException('pass', { targets: [{ kind: 'BisoPolicy', name: 'prod', rules: ['rule'] }] });
  world.set = aPolicySet({ policies: [{ ...policy, spec: { ...policy.spec, exceptionApproval: { required: 1, approvers: [{ name: 'dpo', publicKey: 'aa' }] } } }], exceptions: [exception] });
  const edit = manifest('PolicyException', { ...exception, spec: { ...exception.spec, approvals: [] } });
  expect(await diff(edit)).toEqual({ exitCode: 0, text: expect.stringContaining('no light changes') as string });
  expect(world.warnings).toEqual([expect.stringMatching(/PolicyException pass does not count: .*; the version in force stays$/)]);
  expect(await diff(edit, '--remove')).toMatchObject({ exitCode: 1 });
});

it('tells which pods an approver\'s withdrawal would turn Red', async () => {
  const [policy, publicKey] = [notInProd('terminate_connection'), 'a'.repeat(64)];
  const signed = { publicKey, signature: 'b'.repeat(128) };
  const exception = anException('pass', { targets: [{ kind: 'BisoPolicy', name: 'prod', rules: ['rule'] }], approvals: [signed] });
  world.set = aPolicySet({ policies: [{ ...policy, spec: { ...policy.spec, exceptionApproval: { required: 1, approvers: [{ name: 'dpo', publicKey }] } } }], exceptions: [exception] });
  expect(await diff(manifest('PolicyException', { ...exception, spec: { ...exception.spec, approvals: [], withdrawals: [signed] } }))).toMatchObject({ exitCode: 1 });
  expect(world.warnings).toEqual([expect.not.stringContaining('stays')]);
});

it('says why a policy that is to allow more changes nothing', async () => {
  const more = aPolicy('more', { ...euOnly.spec, rules: [{ ...euOnly.spec.rules[0]!, requirement: { regions: ['EU', 'US'] } }] });
  const file = path.join(temporaryFolder({ 'more.json': JSON.stringify(manifest('BisoPolicy', more)) }), 'more.json');
  expect(await runEnc(addDiffPolicyCommand, ['diff-policy', file])).toMatchObject({ exitCode: 0 });
  expect(world.warnings).toEqual([expect.stringMatching(/^warning: BisoPolicy more: .* allows the region US, which BisoPolicy geographic-data-sovereignty\/eu-data-stays-in-eu still refuses/)]);
});
