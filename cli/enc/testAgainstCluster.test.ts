// kubectl enc test without --policies: by the policies of the chain, in the namespaces that the cluster has.
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { agreementHash, signAgreement } from '../../chain/client/agreementSignatures.js';
import { signException } from '../../chain/client/exceptionSignatures.js';
import { stateKeys } from '../../chain/types.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { anAgreement, anException, aNode, aPolicy, aPolicySet, aRule, euOnly } from '../../policy/testing/builders.js';
import { runEnc } from './testing/runEnc.js';
import { temporaryFolder } from './testing/temporaryFolder.js';
import { addTestCommand } from './testCommand.js';

let set = aPolicySet();
beforeEach(() => void (set = aPolicySet({ policies: [euOnly] })));
const records = new Map<string, object>();
afterEach(() => records.clear());
const client = { policySet: () => set, getState: (key: string) => Promise.resolve({ value: records.get(key) }), listState: () => Promise.resolve([{ value: aNode('eu-1', { labels: { ssd: 'true' } }) }]) };
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (chain: unknown) => unknown) => use({ client }) }));
vi.mock('./config.js', async (original) => ({ ...(await original<object>()), kubeconfigFile: () => 'kubeconfig' }));
vi.mock('./clusterReader.js', () => ({
  openCluster: () => ({ namespace: 'shop', get: (apiPath: string) => Promise.resolve(apiPath.endsWith('/shop') ? { metadata: { labels: { 'enc.metanode.io/enforced': 'true' } } } : { metadata: {} }) }),
}));

const pod = (name: string, namespace: string) => `apiVersion: v1
kind: Pod
metadata: { name: ${name}, namespace: ${namespace}, labels: { enc.metanode.io/data-classification: Restricted, enc.metanode.io/data-region: EU } }
spec: { nodeSelector: { enc.metanode.io/region: US }, containers: [{ name: a, image: 'a:1' }] }
---
`;
const test = (text: string) => runEnc(addTestCommand, ['test', path.join(temporaryFolder({ 'a.yaml': text }), 'a.yaml')]);

it('asks about pods of a namespace that others have put under enforcement, whatever the files say of it', async () => {
  expect(await test(`${pod('web', 'shop')}apiVersion: v1\nkind: Namespace\nmetadata: { name: shop }`)).toEqual({ exitCode: 1, text: '1 of 1 would be refused' });
  expect(await test(pod('web', 'free'))).toMatchObject({ exitCode: 2 });
});

it('refuses a policy whose kind is misspelt, rather than to pass over it', async () => {
  expect(await test(`${pod('web', 'shop')}apiVersion: enc.metanode.io/v1alpha1\nkind: BISOPolicy\nmetadata: { name: p }`)).toEqual({ exitCode: 2, text: expect.stringContaining('BISOPolicy p') as string });
});

const manifest = (kind: string, name: string, spec: object) => JSON.stringify({ apiVersion: 'enc.metanode.io/v1alpha1', kind, metadata: { name }, spec });
const publicIn = (region: string) => pod('web', 'shop').replace('Restricted', 'Public').replace('region: US', `region: ${region}`);
const requiring = (expression: string) => aPolicy('p', { regions: ['EU'], classifications: ['Public'], rules: [aRule({ requirement: { expression } })] });

it.each(['toString', '__proto__'])('refuses a parameter named %s', async (name) => {
  const rule = manifest('TrafficRule', 'r', { light: 'Yellow', obligations: [{ type: 'encrypt', parameters: { [name]: 'x' } }], clause: { text: 'c' } });
  expect(await test(publicIn('EU') + rule)).toEqual({ exitCode: 2, text: expect.stringContaining(`"${name}" cannot be the name of a parameter`) as string });
});

it('judges by the policy in force where an agreement keeps it from being changed', async () => {
  const text = publicIn('EU') + manifest('BisoPolicy', 'p', requiring('pod.priority == 0').spec);
  set = aPolicySet({ policies: [requiring('false')] });
  expect(await test(text)).toEqual({ exitCode: 0, text: expect.stringContaining('pass') as string });
  set = { ...set, agreements: [anAgreement('pay', { requiredPolicies: ['p'] })] };
  expect(await test(text)).toEqual({ exitCode: 1, text: expect.stringMatching(/^1 of 1 would be refused; the cluster would refuse to change BisoPolicy p .*Agreement pay/) as string });
});

it('judges by the exception in force where its edit lacks approvals', async () => {
  const exception = anException('pass', { targets: [{ kind: 'BisoPolicy', name: 'p', rules: ['rule'] }], scope: { namespaces: ['shop'] }, expiresAt: '2999-01-01T00:00:00Z' });
  const policy = requiring('false');
  set = aPolicySet({ policies: [{ ...policy, spec: { ...policy.spec, exceptionApproval: { required: 1, approvers: [{ name: 'dpo', publicKey: 'aa' }] } } }], exceptions: [exception] });
  expect(await test(publicIn('EU') + manifest('PolicyException', 'pass', { ...exception.spec, approvals: [] }))).toEqual({ exitCode: 0, text: expect.stringMatching(/the version in force stays$/) as string });
});

it.each([[30, 0], [400, 1]])('counts an exception that ends in %i days only if the validators would take it', async (days, exitCode) => {
  const pair = generateEd25519();
  const { spec } = anException('pass', { targets: [{ kind: 'BisoPolicy', name: 'p', rules: ['rule'] }], scope: { namespaces: ['shop'] }, expiresAt: new Date(Date.now() + days * 86_400_000).toISOString() }, []);
  const policy = manifest('BisoPolicy', 'p', { ...requiring('false').spec, exceptionApproval: { required: 1, approvers: [{ name: 'dpo', publicKey: pair.publicKey }] } });
  const folder = temporaryFolder({ 'pod.yaml': publicIn('EU'), 'policy.json': policy, 'exception.json': manifest('PolicyException', 'pass', signException('pass', spec, pair)) });
  for (const flags of [[], ['--policies', folder]]) expect(await runEnc(addTestCommand, ['test', folder, ...flags])).toMatchObject({ exitCode });
});

it.each([
  ['one suits it', 'EU', '"ssd" in node.labels', /^(?!.*warning)/s],
  ['none suits it', 'EU', '"hsm" in node.labels', /warning: it would be let in, and then wait, for no committed node is allowed: .*p\/rule/],
  ['none is where it wants to be', 'US', 'true', /warning: .*no committed node is in a region that it is pinned to/],
])('asks the committed nodes: %s', async (_name, region, expression, says) => {
  set = aPolicySet({ policies: [requiring(expression)] });
  expect(await test(publicIn(region))).toEqual({ exitCode: 0, text: expect.stringMatching(says) as string });
});

const keys = { bank: generateEd25519(), processor: generateEd25519() };
function agreed(name: string, regions: ('EU' | 'US')[], state?: 'Terminated') {
  const one = anAgreement(name, { classifications: ['Public'], regions, validUntil: '2999-01-01T00:00:00Z' }, state);
  const parties = [{ name: 'bank', role: 'controller', publicKey: keys.bank.publicKey }, { name: 'processor', role: 'processor', publicKey: keys.processor.publicKey }] as typeof one.spec.parties;
  return { ...one, spec: Object.values(keys).reduce(signAgreement, { ...one.spec, parties }) };
}
const under = (name: string, region: string, spec: object) => publicIn(region).replace('labels:', `annotations: { enc.metanode.io/agreements: ${name} }, labels:`) + manifest('Agreement', name, spec);

it.each([[undefined, 0], ['Terminated', 1]] as const)('leaves an agreement of the chain as it is (%s) where its file is unchanged', async (state, exitCode) => {
  set = aPolicySet({ agreements: [agreed('pay', ['EU'], state)] });
  expect(await test(under('pay', 'EU', agreed('pay', ['EU']).spec))).toEqual({ exitCode, text: expect.not.stringContaining('Agreement') as string });
});

it.each([undefined, 'Terminated'] as const)('judges by the agreement of the chain (%s) where its file has other terms', async (state) => {
  set = aPolicySet({ agreements: [agreed('pay', ['EU'], state)] });
  const { spec } = agreed('pay', ['EU', 'US']);
  expect(await test(under('pay', 'US', spec))).toEqual({ exitCode: 1, text: expect.stringMatching(/^1 of 1 would be refused; the cluster would refuse to change Agreement pay/) as string });
  expect(await test(manifest('Agreement', 'pay', spec))).toMatchObject({ exitCode: 1 });
});

it('does not bring back an agreement that has ended and was removed', async () => {
  const { spec } = agreed('pay', ['EU']);
  records.set(stateKeys.agreement(agreementHash(spec)), { name: 'pay', state: 'Terminated' });
  expect(await test(under('pay', 'EU', spec))).toEqual({ exitCode: 1, text: '1 of 1 would be refused' });
});

it('does not count a version that is deployed under another name', async () => {
  set = aPolicySet({ agreements: [agreed('pay', ['EU'], 'Terminated')] });
  expect(await test(under('copy', 'EU', agreed('pay', ['EU']).spec))).toEqual({ exitCode: 1, text: expect.stringMatching(/^1 of 1 would be refused; .*refuse Agreement copy.* as Agreement pay/) as string });
});

it('counts a new agreement as in force, and warns unless all parties have signed this text', async () => {
  const { spec } = agreed('pay', ['EU']);
  const says = async (changed: object) => (await test(under('pay', 'EU', { ...spec, ...changed }))).text;
  expect(await test(under('pay', 'EU', spec))).toEqual({ exitCode: 0, text: expect.not.stringContaining('Agreement') as string });
  expect(await says({ signatures: spec.signatures.slice(0, 1) })).toMatch(/^pass .*Agreement pay counts as in force here, but .*processor has not signed/ms);
  expect(await says({ version: '2.0' })).toMatch(/^pass .*Agreement pay counts as in force here, but .*is not bank's signature under this text/ms);
});

const relabelled = (name: string, labels: string) => `apiVersion: v1\nkind: Namespace\nmetadata: { name: ${name}, labels: { ${labels} } }\n`;

it('judges by the labels that a namespace has where the cluster would not let it leave enforcement', async () => {
  const off = relabelled('shop', "enc.metanode.io/enforced: 'false'");
  expect(await test(pod('web', 'shop') + off)).toEqual({ exitCode: 1, text: expect.stringMatching(/^1 of 1 would be refused; .*Namespace shop \(NamespaceLeavesEnforcement\)/) as string });
  expect(await test(off.replace('shop', 'free'))).toMatchObject({ exitCode: 2 });
  expect(await runEnc(addTestCommand, ['test', temporaryFolder({ 'a.yaml': off }), '-n', 'free'])).toMatchObject({ exitCode: 1 });
});

it('does so where it would leave a policy, and takes labels that bring it under one', async () => {
  const where = (operator: 'Exists' | 'DoesNotExist') => aPolicySet({ policies: [aPolicy('p', { rules: [aRule({ match: { namespaceSelector: { matchExpressions: [{ key: 'tier', operator }] } }, requirement: { expression: 'false' } })] })] });
  const text = publicIn('EU') + relabelled('shop', 'tier: gold');
  set = where('DoesNotExist');
  expect(await test(text)).toEqual({ exitCode: 1, text: expect.stringMatching(/^1 of 1 would be refused; .*NamespaceLeavesPolicy/) as string });
  set = where('Exists');
  expect(await test(text)).toEqual({ exitCode: 1, text: '1 of 1 would be refused' });
});
