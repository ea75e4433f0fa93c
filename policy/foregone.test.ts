// What is refused at apply for always giving the same answer, and what only seems to.
import { expect, it } from 'vitest';
import type { BisoPolicy, BisoRule, TrafficRule } from '../api/index.js';
import { appliedErrors } from './appliedErrors.js';
import { aPolicy, aPolicySet, aRule, aTrafficRule, NOON } from './testing/builders.js';
import { evaluateFlow } from './trafficLight/evaluateFlow.js';
import { validateBisoPolicy, validateTrafficRule } from './validatePolicy.js';

const said = (kind: string, spec: object) => appliedErrors({ kind, metadata: { name: 'p' }, spec } as BisoPolicy | TrafficRule).map(({ path, message }) => `${path} ${message}`);
const ALWAYS = 'data.sourceRegion != "EU" || data.sourceRegion != "US"';

it.each<[string, BisoRule['match'], BisoRule['requirement'], string?]>([
  ['always holds', {}, { expression: ALWAYS }, 'is true for all values of data.sourceRegion'],
  ['never holds', {}, { expression: 'node.region == "EU" && node.region == "US"' }, 'is false for all values of node.region'],
  ['holds for all that is matched', { classifications: ['Public', 'Internal'] }, { expression: 'data.classification != "Restricted" || request.operation != "CONNECT"' }, 'is true for all that the rule matches, where data.classification is Public or Internal'],
  ['does so beside regions', { classifications: ['Public'] }, { regions: ['EU'], expression: 'data.classification == "Public"' }],
  ['holds in none of its regions', {}, { regions: ['EU', 'US'], expression: 'node.region == "APAC"' }, 'is false in EU and US, which requirement.regions demands: no pod that the rule matches could meet both'],
  ['does so only for connections', {}, { regions: ['EU'], expression: 'request.operation == "CONNECT" || node.region == "US"' }, 'is false in EU, which requirement.regions demands: no pod that the rule matches could meet both'],
  ['holds in one of them for some data', {}, { regions: ['EU'], expression: 'node.region == data.sourceRegion' }],
  ['does so but for data of Global', { sourceRegions: ['EU'] }, { expression: 'data.sourceRegion == "EU"' }],
  ['forbids all that is matched', { operationTypes: ['Store'] }, { expression: 'data.operationType != "Store"' }],
  ['fails in one case of many', {}, { expression: '!(data.classification == "Restricted" && data.sourceRegion == "Global" && data.operationType == "Analyze" && request.operation == "FLOW")' }],
  ['leaves no size', {}, { expression: 'pod.cpuMillis >= 4000 && pod.cpuMillis <= 500' }, 'is false for all values of pod.cpuMillis'],
  ['leaves every size', {}, { expression: 'pod.memoryBytes >= 64 * 1024 * 1024 || 8589934592 >= pod.memoryBytes' }, 'is true for all values of pod.memoryBytes'],
  ['leaves one size', {}, { expression: 'pod.cpuMillis > 499 && pod.cpuMillis < 501' }],
  ['reckons with a size', {}, { expression: 'pod.cpuMillis > 0 && pod.cpuMillis % 500 == 0' }],
  ['compares two sizes', {}, { expression: 'pod.memoryBytes > 0 && pod.storageBytes > 0 && pod.memoryBytes > pod.storageBytes + 9' }],
  ['forbids two registries by ||', {}, { expression: 'pod.images.all(i, !i.startsWith("docker.io/") || !i.startsWith("quay.io/"))' }, 'is true for all values of pod.images'],
  ['demands two registries by &&', {}, { expression: 'pod.containers.all(c, c.image.startsWith("docker.io/") && c.image.startsWith("quay.io/"))' }, 'is false for all values of pod.containers'],
  ['lets no pod mix registries', {}, { expression: 'pod.images.all(i, i.startsWith("a/")) || pod.images.all(i, !i.startsWith("a/"))' }],
  ['demands an image of each of two', {}, { expression: 'pod.images.exists(i, i.startsWith("a/")) && pod.images.exists(i, i.startsWith("b/"))' }],
  ['gives a label two values', {}, { expression: 'pod.labels["tier"] == "gold" && pod.labels["tier"] == "silver"' }, 'is false for all values of pod.labels'],
  ['holds whenever a label is there', {}, { expression: 'pod.labels["tier"] != "gold" || pod.labels["tier"] != "silver"' }],
  ['forbids two volumes by ||', {}, { expression: 'pod.volumeTypes.all(v, v != "hostPath" || v != "nfs")' }, 'is true for all values of pod.volumeTypes'],
  ['lets no pod have both', {}, { expression: '!("hostPath" in pod.volumeTypes) || !("nfs" in pod.volumeTypes)' }],
  ['demands a capability and allows none', {}, { expression: 'pod.containers.all(c, "CHOWN" in c.capabilitiesAdded && size(c.capabilitiesAdded) == 0)' }, 'is false for all values of pod.containers'],
  ['demands the label by which it selects', { podSelector: { matchLabels: { team: 'a' } } }, { expression: '"team" in pod.labels' }, 'is true for all that the rule matches, where its podSelector asks for team in (a)'],
  ['forbids the label by which it selects', { podSelector: { matchLabels: { team: 'a' } } }, { expression: '!("team" in pod.labels)' }],
  ['demands that of the namespace of the pod', { namespaceSelector: { matchLabels: { team: 'a' } } }, { expression: '"team" in pod.labels' }],
  ['reads a label too', {}, { expression: 'data.classification != "Public" || !("team" in pod.labels)' }],
  ['reads the agreements too', {}, { expression: 'data.classification != "Public" || size(agreements) == 0' }],
  ['cannot be evaluated for some, which refuses these', {}, { expression: '{"EU": true}[data.sourceRegion]' }],
])('a requirement that %s', (_name, match, requirement, message) => {
  const { spec } = aPolicy('p', { rules: [aRule({ match, requirement })] });
  expect(said('BisoPolicy', spec)).toEqual(message ? [`spec.rules[0].requirement.expression ${message}`] : []);
  expect(validateBisoPolicy(spec)).toEqual([]);
});

const unmeasured = { light: 'Red', conditions: { encrypted: true, expression: '!flow.encrypted' } } as const;

it.each<[string, Parameters<typeof aTrafficRule>[1], string?]>([
  ['is about another region', { light: 'Red', destination: { regions: ['US'] }, conditions: { expression: 'flow.destinationRegion == "APAC"' } }, 'is false for all that the rule matches, where flow.destinationRegion is US'],
  ['is about one of all regions', { light: 'Red', destination: { regions: ['Global'] }, conditions: { expression: 'flow.destinationRegion == "APAC"' } }],
  ['is about data of Global', { source: { regions: ['EU'] }, conditions: { expression: 'data.sourceRegion != "EU"' } }],
  ['contradicts another', { ...unmeasured, light: 'Green' }, 'is false for all that the rule matches, where flow.encrypted is true'],
  ['contradicts another of a Red rule', { light: 'Red', conditions: { healthy: false, expression: 'flow.healthy' } }, 'is false for all that the rule matches, where flow.healthy is false'],
  ['is about what was not measured', unmeasured],
  ['repeats another', { conditions: { encrypted: true, expression: 'flow.encrypted' } }],
  ['holds only without a container, as for a flow', { conditions: { expression: 'pod.images.all(i, i == "a" && i == "b")' } }],
  ['contradicts a selector', { source: { namespaceSelector: { matchLabels: { env: 'prod' } } }, conditions: { expression: 'namespaceObject.labels.env == "dev"' } }, 'is false for all that the rule matches, where its namespaceSelector asks for env in (prod)'],
  ['is about another end than the selector', { destination: { namespaceSelector: { matchLabels: { env: 'prod' } } }, conditions: { expression: 'namespaceObject.labels.env == "dev"' } }],
  ['leaves no budget', { conditions: { expression: 'flow.budget > 100 && flow.budget < 10' } }, 'is false for all values of flow.budget'],
  ['always holds', { conditions: { expression: ALWAYS } }, 'is true for all values of data.sourceRegion'],
])('a condition that %s', (_name, rule, message) => {
  const { spec } = aTrafficRule('r', rule);
  expect(said('TrafficRule', spec)).toEqual(message ? [`spec.conditions.expression ${message}`] : []);
  expect(validateTrafficRule(spec)).toEqual([]);
});

it('a Red rule for what is encrypted and is not closes what was not measured', () => {
  const end = { region: 'EU', classification: null, namespace: { name: 'shop', labels: {} }, labels: {} };
  const flow = { decisionId: 'd', time: NOON, requester: 'r', data: { classification: 'Public' as const, operationType: 'Transfer', regulations: [], agreements: [] }, source: end, destination: end };
  const light = (encrypted: boolean | null) =>
    evaluateFlow(aPolicySet({ rules: [aTrafficRule('r', unmeasured)] }), { ...flow, live: { encrypted, requestsPerSecond: null, bytesPerSecond: null, budget: null, healthy: null } }).flows[0]!.light;
  expect([true, false, null].map(light)).toEqual(['Green', 'Green', 'Red']);
});

it('stops trying when a policy has had its share', () => {
  const expression = `${ALWAYS} || data.classification + data.operationType == ""`;
  const found = said('BisoPolicy', aPolicy('p', { rules: Array.from({ length: 64 }, (_, i) => aRule({ name: `r${i}`, requirement: { expression } })) }).spec);
  expect(found.length).toBeGreaterThan(0);
  expect(found.length).toBeLessThan(10);
});
