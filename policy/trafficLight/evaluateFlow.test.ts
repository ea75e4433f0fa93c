import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { aCluster, anAgreement, anException, aPolicy, aPolicySet, aRule, aTrafficRule, euOnly, NOON } from '../testing/builders.js';
import type { Light, LiveFacts, PolicySet } from '../types.js';
import { evaluateFlow, type FlowRequest } from './evaluateFlow.js';

const UNMEASURED: LiveFacts = { encrypted: null, requestsPerSecond: null, bytesPerSecond: null, budget: null, healthy: null };
interface Given {
  data?: Partial<FlowRequest['data']>;
  source?: Partial<FlowRequest['source']>;
  destination?: Partial<FlowRequest['destination']>;
  live?: Partial<LiveFacts>;
}
function aFlow({ data, source, destination, live }: Given = {}): FlowRequest {
  const end = { classification: null, namespace: { name: 'payments', labels: { 'enc.metanode.io/enforced': 'true' } }, labels: {} };
  return {
    decisionId: '00000000-0000-4000-8000-000000000001', time: NOON, requester: 'gateway',
    data: { classification: 'Restricted', operationType: 'Transfer', regulations: [], agreements: [], ...data },
    source: { region: 'EU', ...end, ...source }, destination: { region: 'US', ...end, ...destination },
    live: { ...UNMEASURED, ...live },
  };
}
const toUs = (more: Parameters<typeof aTrafficRule>[1] = {}) => aTrafficRule('to-us', { destination: { regions: ['US'] }, ...more });
const TRUSTED = 'pod.images.all(i, i.startsWith("registry.bank/"))';
const until = (time: number) => toUs({ light: 'Yellow', obligations: [{ type: 'expire', parameters: { at: new Date(time).toISOString() } }] });
const obliging = toUs({ light: 'Yellow', obligations: [{ type: 'encrypt', parameters: {} }, { type: 'rate-limit', parameters: { requestsPerSecond: '10' } }] });
const notShop = { matchExpressions: [{ key: 'app', operator: 'NotIn' as const, values: ['shop'] }] };
const forbidding = (operation: 'Process' | 'Transfer') => aPolicy('never', { rules: [aRule({ match: { operationTypes: [operation] }, requirement: { expression: 'false' } })] });

describe('evaluateFlow', () => {
  it.each<[name: string, set: Partial<PolicySet>, flow: Given, light: Light, says: RegExp]>([
    ['nothing permits it', {}, {}, 'Red', /no TrafficRule permits Restricted data to leave EU for US/],
    ['a rule permits it', { rules: [toUs()] }, {}, 'Green', /allowed/],
    ['a Yellow rule obliges', { rules: [toUs({ light: 'Yellow', obligations: [{ type: 'rate-limit', parameters: { requestsPerSecond: '5' } }] })] }, {}, 'Yellow', /under rate-limit/],
    ['within a region', {}, { destination: { region: 'EU' } }, 'Green', /allowed/],
    ['an end that is not cleared for the class, within a region', {}, { destination: { region: 'EU', classification: 'Internal' } }, 'Red', /to an end in EU that is cleared for Internal only/],
    ['a sender that is not cleared for what it sends', {}, { source: { classification: 'Public' }, destination: { region: 'EU' } }, 'Red', /from an end in EU that is cleared for Public only/],
    ['an end that is cleared for more', {}, { data: { classification: 'Internal' }, destination: { classification: 'Restricted' } }, 'Green', /allowed/],
    ['a rule about ends of a lower class', { rules: [aTrafficRule('down', { source: { classifications: ['Restricted'] }, destination: { classifications: ['Internal'] }, light: 'Red', priority: 900 }), toUs()] }, { destination: { classification: 'Internal' } }, 'Red', /down/],
    ['a rule that selects the other end', { rules: [toUs({ destination: { regions: ['US'], podSelector: { matchLabels: { app: 'ledger' } } } })] }, { destination: { labels: { app: 'ledger' } } }, 'Green', /allowed/],
    ['a rule that selects another end', { rules: [toUs({ destination: { regions: ['US'], podSelector: { matchLabels: { app: 'ledger' } } } })] }, { destination: { labels: { app: 'shop' } } }, 'Red', /no TrafficRule/],
    ['a rule that selects the other end by an expression', { rules: [toUs({ destination: { podSelector: notShop } })] }, {}, 'Green', /allowed/],
    ['a rule whose expression leaves the other end out', { rules: [toUs({ destination: { podSelector: notShop } })] }, { destination: { labels: { app: 'shop' } } }, 'Red', /no TrafficRule/],
    ['a rule whose expression leaves its namespace out', { rules: [toUs({ destination: { namespaceSelector: notShop } })] }, { destination: { namespace: { name: 'shop', labels: { app: 'shop' } } } }, 'Red', /no TrafficRule/],
    ['a rule about ends of another class', { rules: [toUs({ destination: { classifications: ['Public'] } })] }, { destination: { classification: 'Restricted' } }, 'Red', /no TrafficRule/],
    ['a rule about this operation', { rules: [toUs({ operationTypes: ['Transfer'] })] }, {}, 'Green', /allowed/],
    ['a rule about another operation', { rules: [toUs({ operationTypes: ['Process'] })] }, {}, 'Red', /no TrafficRule/],
    ['a policy about this operation', { policies: [forbidding('Transfer')], rules: [toUs()] }, {}, 'Red', /never\/rule/],
    ['a policy about another operation', { policies: [forbidding('Process')], rules: [toUs()] }, {}, 'Green', /allowed/],
    ['a rate that is low enough', { rules: [toUs({ conditions: { maxRequestsPerSecond: 10 } })] }, { live: { requestsPerSecond: 10 } }, 'Green', /allowed/],
    ['a rate that is too high', { rules: [toUs({ conditions: { maxRequestsPerSecond: 10 } })] }, { live: { requestsPerSecond: 11 } }, 'Red', /no TrafficRule/],
    ['a rate that nobody measured', { rules: [toUs({ conditions: { maxRequestsPerSecond: 10 } })] }, {}, 'Red', /no TrafficRule/],
    ['a budget that is spent', { rules: [toUs({ conditions: { minimumBudget: '1 BPI' } })] }, { live: { budget: 999_999 } }, 'Red', /no TrafficRule/],
    ['a budget that is left', { rules: [toUs({ conditions: { minimumBudget: '1 BPI' } })] }, { live: { budget: 1_000_000 } }, 'Green', /allowed/],
    ['a Red rule about the sick, and nobody knows', { rules: [toUs({ light: 'Red', priority: 900, conditions: { healthy: false } }), aTrafficRule('all')] }, {}, 'Red', /to-us/],
    ['a Red rule about the sick, and it is well', { rules: [toUs({ light: 'Red', priority: 900, conditions: { healthy: false } }), aTrafficRule('all')] }, { live: { healthy: true } }, 'Green', /allowed/],
    ['an expression over what was measured', { rules: [toUs({ conditions: { expression: 'flow.encrypted && flow.requestsPerSecond < 5 && flow.destinationClassification == "Restricted"' } })] }, { live: { encrypted: true, requestsPerSecond: 4 } }, 'Green', /allowed/],
    ['an expression over what was not measured', { rules: [toUs({ conditions: { expression: 'flow.requestsPerSecond < 5' } })] }, {}, 'Red', /no TrafficRule/],
    ['a rule that permits by what only a pod has', { protocol: 2, rules: [toUs({ conditions: { expression: TRUSTED } })] }, {}, 'Red', /no TrafficRule/],
    ['that rule under version 1', { protocol: 1, rules: [toUs({ conditions: { expression: TRUSTED } })] }, {}, 'Green', /allowed/],
    ['a Red rule that asks for it besides', { protocol: 2, rules: [toUs({ light: 'Red', priority: 900, conditions: { expression: 'pod.privileged || !flow.encrypted' } }), aTrafficRule('all')] }, {}, 'Red', /to-us/],
    ['a Yellow rule that asks for it, where others permit the flow', { protocol: 2, rules: [toUs({ light: 'Yellow', obligations: [{ type: 'encrypt', parameters: {} }], conditions: { expression: TRUSTED } })] }, { data: { classification: 'Internal' } }, 'Yellow', /under encrypt/],
    ['a rule whose end is to come', { protocol: 2, rules: [until(NOON + 1_000)] }, {}, 'Yellow', /under expire/],
    ['a rule whose end has come', { protocol: 2, rules: [until(NOON), aTrafficRule('all', { priority: 0 })] }, {}, 'Red', /rule to-us permitted it until 2026-06-01T12:00/],
    ['that rule under version 1, too', { protocol: 1, rules: [until(NOON)] }, {}, 'Yellow', /under expire/],
    ['obligations that are kept', { protocol: 2, rules: [obliging] }, { live: { encrypted: true, requestsPerSecond: 10, bytesPerSecond: 10 ** 9 } }, 'Yellow', /under encrypt/],
    ['obligations of which nothing was measured', { protocol: 2, rules: [obliging] }, {}, 'Yellow', /under encrypt/],
    ['a flow that is not encrypted, as it must be', { protocol: 2, rules: [obliging] }, { live: { encrypted: false } }, 'Red', /to-us permits it only if it is encrypted.*keep to that/],
    ['a flow that is faster than it may be', { protocol: 2, rules: [obliging] }, { live: { requestsPerSecond: 11 } }, 'Red', /to-us permits 10 requestsPerSecond, and it has 11/],
    ['both under version 1', { protocol: 1, rules: [obliging] }, { live: { encrypted: false, requestsPerSecond: 11 } }, 'Yellow', /under encrypt/],
    ['a policy on regions', { policies: [euOnly], rules: [toUs()] }, {}, 'Red', /geographic-data-sovereignty/],
    ['a policy that asks what only a pod has', { policies: [aPolicy('limits', { rules: [aRule({ requirement: { expression: 'pod.serviceAccount != ""' } })] })], rules: [toUs()] }, {}, 'Green', /allowed/],
    ['a policy on encryption, and it is encrypted', { policies: [aPolicy('enc', { rules: [aRule({ requirement: { expression: '"enc.metanode.io/encryption-in-transit" in pod.labels' } })] })], rules: [toUs()] }, { live: { encrypted: true } }, 'Green', /allowed/],
    ['a policy on encryption, and nobody knows', { policies: [aPolicy('enc', { rules: [aRule({ requirement: { expression: '"enc.metanode.io/encryption-in-transit" in pod.labels' } })] })], rules: [toUs()] }, {}, 'Red', /enc\/rule/],
    ['a cluster that asks for an agreement', { clusters: [aCluster('eu-cluster', true)], rules: [toUs()] }, {}, 'Red', /requireAgreement/],
    ['an agreement that covers it', { clusters: [aCluster('eu-cluster', true)], agreements: [anAgreement('pay', { regions: ['EU', 'US'] })], rules: [toUs()] }, { data: { agreements: ['pay'] } }, 'Green', /allowed/],
    ['an exception of the sender\'s namespace', { policies: [{ ...euOnly, spec: { ...euOnly.spec, exceptionApproval: { approvers: [{ name: 'dpo', publicKey: 'aa' }], required: 1 } } }], rules: [toUs()], exceptions: [anException('e')] }, {}, 'Green', /allowed/],
  ])('%s', (_name, set, flow, light, says) => {
    const verdict = evaluateFlow(aPolicySet(set), aFlow(flow));
    expect([verdict.light, verdict.decision]).toEqual([light, light === 'Red' ? 'refuse' : 'allow']);
    expect(verdict.message).toMatch(says);
  });

  it('is never opened by leaving a measurement out: then it is Red, or what was measured did not matter', async () => {
    const nullable = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: null });
    const live = fc.record({ encrypted: nullable(fc.boolean()), requestsPerSecond: nullable(fc.nat(20)), bytesPerSecond: nullable(fc.nat(20)), budget: nullable(fc.nat(2_000_000)), healthy: nullable(fc.boolean()) });
    const conditions = fc.record({ encrypted: fc.boolean(), healthy: fc.boolean(), maxRequestsPerSecond: fc.integer({ min: 1, max: 20 }), maxBytesPerSecond: fc.integer({ min: 1, max: 20 }), minimumBudget: fc.constant('1 BPI') }, { requiredKeys: [] });
    const rules = fc.array(fc.record({ light: fc.constantFrom<Light>('Green', 'Red'), priority: fc.nat(2), conditions }), { maxLength: 4 }).map((list) => list.map((spec, i) => aTrafficRule(`r${i}`, spec)));
    await fc.assert(
      fc.property(rules, live, fc.constantFrom<keyof LiveFacts>('encrypted', 'requestsPerSecond', 'bytesPerSecond', 'budget', 'healthy'), (ofSet, measured, left) => {
        const lights = (facts: LiveFacts) => evaluateFlow(aPolicySet({ rules: ofSet }), aFlow({ live: facts })).light;
        const known = lights(measured);
        fc.pre(known === 'Red');
        expect(lights({ ...measured, [left]: null })).toBe('Red');
      }),
    );
  });
});
