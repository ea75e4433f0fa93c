// Whose data a connection carries: that of the pod it leads to, however the request names it.
import { expect, it } from 'vitest';
import { stateKeys } from '../../chain/types.js';
import { aNode, aPolicy, aRule, aTrafficRule, someFacts } from '../../policy/testing/builders.js';
import { answerValidating } from '../answer.js';
import { policySet, testContext, testRequest } from '../testing/samples.js';
import { ScriptedChain } from '../testing/scriptedChain.js';
import { checkConnect, checkNodeProxy } from './connect.js';

it.each(['cart', 'cart:8080', 'https:cart:8443', 'http:cart:'])('a proxy to %s is judged by pod cart', async (name) => {
  const context = testContext();
  context.client.records.set(stateKeys.admission('cart-uid'), { facts: someFacts(), policyHeight: 5, verdictId: '', height: 1 });
  const request = testRequest({ operation: 'CONNECT', subResource: 'proxy', name, object: null, groups: ['enc.metanode.io:region:EU'] });
  expect(await checkConnect(request, context)).toMatchObject({ object: { name: 'cart', uid: 'cart-uid' }, data: { classification: 'Restricted', destinationRegions: ['EU'] }, guards: [] });
});

it.each([
  ['stats/summary', true],
  ['metrics/cadvisor', true],
  ['metrics/cadvisor/../../pods', false],
  ['pods', false],
])('a kubelet’s %s is open, as the operator needs it for receipts: %s', async (path, open) => {
  const context = testContext();
  const facts = await checkNodeProxy(testRequest({ operation: 'CONNECT', subResource: 'proxy', name: 'eu-1', object: { path } as never }), context);
  expect(facts === null).toBe(open);
});

it.each<[string, Record<string, string>, boolean]>([
  ['encrypt', {}, true],
  ['notify', { to: 'https://dpo.example/' }, true],
  ['notify', { to: 'dpo@bank.example' }, false],
  ['rate-limit', {}, false],
  ['second-approval', {}, false],
  ['expire', { at: '2020-01-01T00:00:00Z' }, false],
  ['expire', { at: '2999-01-01T00:00:00Z' }, true],
  ['expire', { after: '2h' }, true],
  ['expire', { after: '30m' }, false],
])('under %s %j a connection to a pod of an hour ago is open: %s', async (type, parameters, open) => {
  const rule = aTrafficRule('abroad', { light: 'Yellow', obligations: [{ type, parameters }] as never });
  const context = testContext(new ScriptedChain(policySet({ policies: [], rules: [rule] })));
  context.client.records.set(stateKeys.admission('cart-uid'), { facts: someFacts({ time: context.now() - 3_600_000 }), policyHeight: 5, verdictId: '', height: 1 });
  const facts = await checkConnect(testRequest({ operation: 'CONNECT', subResource: 'exec', name: 'cart', object: null, groups: ['enc.metanode.io:region:US'] }), context);
  expect(facts?.guards.map(({ name }) => name)).toEqual(open ? [] : ['ObligationUnkept']);
});

const slowly = { light: 'Yellow' as const, destination: { regions: ['US' as const] }, obligations: [{ type: 'rate-limit' as const, parameters: {} }] };
it.each<[string, Parameters<typeof aTrafficRule>[1], Parameters<typeof someFacts>[0], string, string[]]>([
  ['a Red rule about its own operation', { light: 'Red', operationTypes: ['Analyze'] }, { data: { operationType: 'Analyze' } }, 'US', ['one']],
  ['an obligation of its own operation', { ...slowly, operationTypes: ['Analyze'] }, { data: { operationType: 'Analyze' } }, 'US', ['ObligationUnkept']],
  ['a Red rule about another operation', { light: 'Red', operationTypes: ['Analyze'] }, {}, 'US', []],
  ['an obligation of the flow to its node, where the person is not', slowly, { pod: { pinnedRegions: ['US'] } }, 'EU', []],
  ['a second approval of transfers to its node’s region', { ...slowly, operationTypes: ['Transfer'], obligations: [{ type: 'second-approval', parameters: {} }] }, { pod: { pinnedRegions: ['US'] } }, 'EU', []],
  ['an obligation of its own operation, for who may be anywhere', { ...slowly, operationTypes: ['Analyze'] }, { data: { operationType: 'Analyze' } }, 'nowhere', ['ObligationUnkept']],
])('a connection to a pod under %s', async (_what, rule, given, region, guards) => {
  const context = testContext(new ScriptedChain(policySet({ policies: [], rules: [aTrafficRule('open', { priority: 1 }), aTrafficRule('one', { ...rule, priority: 2 })] })));
  context.client.records.set(stateKeys.admission('cart-uid'), { facts: someFacts(given), policyHeight: 5, verdictId: '', height: 1 });
  const facts = await checkConnect(testRequest({ operation: 'CONNECT', subResource: 'exec', name: 'cart', object: null, groups: [`enc.metanode.io:region:${region}`] }), context);
  expect(facts?.guards.map(({ name }) => name)).toEqual(guards);
});

const pii = { podSelector: { matchLabels: { pii: 'true' } } };
const onPciNodes = aPolicy('pci', { rules: [aRule({ match: { nodeSelector: { matchLabels: { pci: 'true' } } }, requirement: { regions: ['EU'] } })] });
it.each<[what: string, members: Parameters<typeof policySet>[0], refusal: string]>([
  ['a Red rule selects by a label that it got later', { rules: [aTrafficRule('open', { priority: 1 }), aTrafficRule('pii-stays', { priority: 2, light: 'Red', source: pii })] }, 'TrafficRule pii-stays'],
  ['that label brings an obligation', { rules: [aTrafficRule('open', { priority: 1 }), aTrafficRule('slowly', { priority: 2, light: 'Yellow', source: pii, obligations: [{ type: 'rate-limit', parameters: {} }] })] }, 'only under rate-limit'],
  ['a policy about its node keeps the data in the EU', { policies: [onPciNodes] }, 'the data is sent to US, outside EU'],
])('a connection to a pod is refused when %s', async (_, members, refusal) => {
  const answerFor = async (labels: Record<string, string>) => {
    const pod = { metadata: { uid: 'cart-uid', labels }, spec: { nodeName: 'eu-1' } };
    const context = { ...testContext(new ScriptedChain(policySet({ policies: [], rules: [aTrafficRule('open')], ...members }))), pod: () => Promise.resolve(pod) };
    context.client.records.set(stateKeys.admission('cart-uid'), { facts: someFacts(), policyHeight: 5, verdictId: '', height: 1 });
    context.client.records.set(stateKeys.node('eu-1'), aNode('eu-1', { labels }));
    return (await answerValidating(testRequest({ operation: 'CONNECT', subResource: 'exec', object: null, groups: ['enc.metanode.io:region:US'] }), context)).answer;
  };
  expect(await answerFor({})).toMatchObject({ allowed: true });
  expect(await answerFor({ pii: 'true', pci: 'true' })).toMatchObject({ allowed: false, message: expect.stringContaining(refusal) as string });
});

it.each([
  [[], /; you are in none of the groups enc\.metanode\.io:region:EU, .* counts as one to every region \(receipt/],
  [['enc.metanode.io:region:US'], /keep the data in EU \(receipt/],
])('a refusal tells somebody of groups %j where the connection is said to go', async (groups, told) => {
  const context = testContext();
  context.client.records.set(stateKeys.admission('cart-uid'), { facts: someFacts(), policyHeight: 5, verdictId: '', height: 1 });
  const { answer } = await answerValidating(testRequest({ operation: 'CONNECT', subResource: 'exec', object: null, groups }), context);
  expect(answer).toMatchObject({ allowed: false, message: expect.stringMatching(told) as string });
});
