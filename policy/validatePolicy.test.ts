import { describe, expect, it } from 'vitest';
import { compileExpression } from './expression.js';
import { MAX_EXPRESSION_COST } from './expressionCost.js';
import { aPolicy, aRule, aTrafficRule, euOnly, nestedInLoops } from './testing/builders.js';
import { validateBisoPolicy, validateTrafficRule } from './validatePolicy.js';

describe('validateBisoPolicy', () => {
  it.each([
    ['a sound policy', euOnly.spec, []],
    ['an expression', aPolicy('p', { rules: [aRule({ requirement: { expression: '1' } })] }).spec, ['spec.rules[0].requirement.expression']],
    ['a class the policy does not speak of', aPolicy('p', { classifications: ['Public'], rules: [aRule({ match: { classifications: ['Restricted'] }, requirement: { regions: ['EU'] } })] }).spec, ['spec.rules[0].match.classifications']],
    ['a source region the policy does not speak of', aPolicy('p', { regions: ['EU'], rules: [aRule({ match: { sourceRegions: ['US'] }, requirement: { regions: ['US'] } })] }).spec, ['spec.rules[0].match.sourceRegions']],
    ['a contradiction', aPolicy('p', { rules: [aRule({ match: { destinationRegions: ['US'] }, requirement: { regions: ['EU'] } })] }).spec, ['spec.rules[0].requirement.regions']],
    ['other regions than the data is of', aPolicy('p', { regions: ['EU'], rules: [aRule({ requirement: { regions: ['US'] } })] }).spec, []],
    ['regions that overlap with the data\'s', aPolicy('p', { regions: ['EU', 'US'], rules: [aRule({ requirement: { regions: ['US'] } })] }).spec, []],
    ['Global, which is every region', aPolicy('p', { regions: ['Global'], rules: [aRule({ match: { sourceRegions: ['US'] }, requirement: { regions: ['US'] } })] }).spec, []],
    ['a requirement that always holds', aPolicy('p', { rules: [aRule({ requirement: { expression: '1 < 2' } })] }).spec, ['spec.rules[0].requirement.expression']],
    ['a requirement that never holds, which is a prohibition', aPolicy('p', { rules: [aRule({ match: { regulations: ['GDPR'] }, requirement: { expression: 'false' } })] }).spec, []],
    ['a constant that cannot be evaluated', aPolicy('p', { rules: [aRule({ requirement: { expression: '1 / 0 == 1' } })] }).spec, ['spec.rules[0].requirement.expression']],
    ['a selector that selects nothing', aPolicy('p', { rules: [aRule({ match: { podSelector: { matchLabels: { a: '1' }, matchExpressions: [{ key: 'a', operator: 'NotIn', values: ['1', '2'] }] } }, requirement: { regions: ['EU'] } })] }).spec, ['spec.rules[0].match.podSelector']],
    ['a selector for a label that must and must not be there', aPolicy('p', { rules: [aRule({ match: { namespaceSelector: { matchExpressions: [{ key: 'a', operator: 'Exists' }, { key: 'a', operator: 'DoesNotExist' }] } }, requirement: { regions: ['EU'] } })] }).spec, ['spec.rules[0].match.namespaceSelector']],
    ['a selector of two lists with something in common', aPolicy('p', { rules: [aRule({ match: { podSelector: { matchExpressions: [{ key: 'a', operator: 'In', values: ['1', '2'] }, { key: 'a', operator: 'In', values: ['2', '3'] }] } }, requirement: { regions: ['EU'] } })] }).spec, []],
    ['two rules that leave no region', aPolicy('p', { rules: [aRule({ name: 'a', requirement: { regions: ['EU'] } }), aRule({ name: 'b', requirement: { regions: ['US'] } })] }).spec, ['spec.rules[1].requirement.regions']],
    ['two rules for different classes', aPolicy('p', { rules: [aRule({ name: 'a', match: { classifications: ['Public'] }, requirement: { regions: ['EU'] } }), aRule({ name: 'b', match: { classifications: ['Internal'] }, requirement: { regions: ['US'] } })] }).spec, []],
    ['two rules of which one is about some pods', aPolicy('p', { rules: [aRule({ name: 'a', requirement: { regions: ['EU'] } }), aRule({ name: 'b', match: { podSelector: { matchLabels: { a: '1' } } }, requirement: { regions: ['US'] } })] }).spec, []],
    ['a selector of nodes that selects nothing', aPolicy('p', { rules: [aRule({ match: { nodeSelector: { matchExpressions: [{ key: 'a', operator: 'Exists' }, { key: 'a', operator: 'DoesNotExist' }] } }, requirement: { expression: 'false' } })] }).spec, ['spec.rules[0].match.nodeSelector']],
    ['a selector of nodes by what is no label', aPolicy('p', { rules: [aRule({ match: { nodeSelector: { matchLabels: { 'disk type': 'ssd' } } }, requirement: { expression: 'false' } })] }).spec, ['spec.rules[0].match.nodeSelector.matchLabels[disk type]']],
    ['a selector of nodes by a cloud\'s own region, which no node commits', aPolicy('p', { rules: [aRule({ match: { nodeSelector: { matchLabels: { 'topology.kubernetes.io/region': 'eu-west-1' } } }, requirement: { expression: 'false' } })] }).spec, ['spec.rules[0].match.nodeSelector']],
    ['a selector of nodes by regions that they commit', aPolicy('p', { rules: [aRule({ match: { nodeSelector: { matchExpressions: [{ key: 'enc.metanode.io/region', operator: 'NotIn', values: ['EU'] }] } }, requirement: { expression: 'false' } })] }).spec, []],
    ['rules that cost too much together', aPolicy('p', { rules: Array.from({ length: 64 }, (_, i) => aRule({ name: `r${i}`, requirement: { expression: 'pod.images.all(i, i.contains("bank") && i.endsWith("x"))' } })) }).spec, ['spec.rules']],
    ['a rule without the defaults', { enforcement: 'runtime', violationAction: 'audit', rules: [{ name: 'r', requirement: { regions: ['EU'] }, clause: { text: 'c' } }] } as unknown as typeof euOnly.spec, []],
  ])('%s', (_name, spec, paths) => expect(validateBisoPolicy(spec).map(({ path }) => path)).toEqual(paths));
});

it('refuses what the ledger refused before protocol version 2, for chains that are executed again', () => {
  const { spec } = aPolicy('p', { regions: ['EU'], rules: [aRule({ requirement: { regions: ['US'] } })] });
  expect(validateBisoPolicy(spec, 'former')).toMatchObject([{ path: 'spec.rules[0].requirement.regions', message: expect.stringContaining('contradicts spec.regions (EU)') as string }]);
});

describe('validateTrafficRule', () => {
  it.each([
    ['a sound rule', aTrafficRule('r').spec, []],
    ['an empty window', aTrafficRule('r', { conditions: { timeWindow: { from: '08:00', to: '08:00' } } }).spec, ['spec.conditions.timeWindow']],
    ['an end cleared for another class than the data', aTrafficRule('r', { source: { classifications: ['Restricted'] }, destination: { classifications: ['Internal'] } }).spec, []],
    ['an expression on the flow', aTrafficRule('r', { conditions: { expression: 'flow.requestsPerSecond < 100 && flow.healthy' } }).spec, []],
    ['an expression', aTrafficRule('r', { conditions: { expression: 'nope' } }).spec, ['spec.conditions.expression']],
    ['an expression on the node, which a flow has not', aTrafficRule('r', { conditions: { expression: 'node.region == "EU"' } }).spec, ['spec.conditions.expression']],
    ['a condition that never holds', aTrafficRule('r', { conditions: { expression: 'false' } }).spec, ['spec.conditions.expression']],
    ['a condition that always holds', aTrafficRule('r', { conditions: { expression: 'true' } }).spec, []],
    ['ports to which encrypted data may go', aTrafficRule('r', { light: 'Yellow', obligations: [{ type: 'encrypt', parameters: { ports: '443, 5671', algorithm: 'any' } }] }).spec, []],
    ...['https', '443,https', '8000-8080', '70000', ''].map((ports): [string, ReturnType<typeof aTrafficRule>['spec'], string[]] => [`"${ports}" for them`, aTrafficRule('r', { light: 'Yellow', obligations: [{ type: 'encrypt', parameters: { ports } }] }).spec, ['spec.obligations[0].parameters.ports']]),
    ['an end in a time zone that it names', aTrafficRule('r', { light: 'Yellow', obligations: [{ type: 'expire', parameters: { at: '2026-12-01T00:00:00.5+01:00' } }] }).spec, []],
    // There is such a day, east of Greenwich alone.
    ...['2026-13-01T00:00:00Z', '2026-12-01 08:00', '2026-12-01T08:00:00', 'Sep 13 275760 01:00'].map((at): [string, ReturnType<typeof aTrafficRule>['spec'], string[]] => [`an end at ${at}`, aTrafficRule('r', { light: 'Yellow', obligations: [{ type: 'expire', parameters: { at } }] }).spec, ['spec.obligations[0].parameters.at']]),
    ['a selector that selects nothing', aTrafficRule('r', { source: { podSelector: { matchExpressions: [{ key: 'a', operator: 'In', values: ['1'] }, { key: 'a', operator: 'DoesNotExist' }] } } }).spec, ['spec.source.podSelector']],
  ])('%s', (_name, spec, paths) => expect(validateTrafficRule(spec).map(({ path }) => path)).toEqual(paths));
});

it('names the position in an expression, and what may be written', () => {
  expect(validateBisoPolicy(aPolicy('p', { rules: [aRule({ requirement: { expression: 'true && pod.nope' } })] }).spec)).toEqual([
    { path: 'spec.rules[0].requirement.expression', value: 'true && pod.nope', message: expect.stringMatching(/nope.* at character 13$/) as string, cure: expect.stringMatching(/agreements and node; pod has labels, nodeSelector, .*, priority$/) as string },
  ]);
});

it.each([
  ['data.classification != "restricted" || pod.serviceAccount != "default"', 'compares data.classification with "restricted", which it never is; it is one of Public, Internal, Confidential, Restricted at character 24'],
  ['!("eu" in data.destinationRegions)', 'compares data.destinationRegions with "eu"'],
  ['!(pod.labels["stage"] in {"dev": true, "prototype": true})', 'has the key "prototype", which no map can have here; use a list at character 40'],
  ['node.region in ["EU", "eu-west-1"]', 'compares node.region with "eu-west-1", which it never is; it is one of US, EU, APAC, Global at character 23'],
  ['!data.destinationRegions.exists(r, r == "us")', 'compares data.destinationRegions with "us"'],
  ['pod.pinnedRegions.all(r, r != "us")', 'compares pod.pinnedRegions with "us", which it never is; it is one of US, EU, APAC, Global at character 31'],
  ['pod.containers.all(c, c.seccompProfile != "unconfined")', 'it is one of RuntimeDefault, Localhost, Unconfined'],
  ['pod.containers.all(c, c.appArmorProfile != "runtime/default")', 'it is one of RuntimeDefault, Localhost, Unconfined'],
  ['pod.containers.all(c, c.procMount != "unmasked")', 'it is one of Default, Unmasked'],
  ['agreements.all(a, a.regions.all(r, r != "eu"))', 'compares agreements.regions with "eu"'],
  ['pod.containers.all(c, c.kind != "Init" || !c.privileged)', 'compares pod.containers.kind with "Init", which it never is; it is one of container, init, sidecar, ephemeral'],
  ['request.operation != "EXEC" || data.classification == "Public"', 'compares request.operation with "EXEC", which it never is; it is one of CREATE, UPDATE, CONNECT, FLOW at character 22'],
  ['!("PCI DSS" in data.regulations) || size(agreements) > 0', 'compares data.regulations with "PCI DSS", which it never is; it is written as GDPR or PCI-DSS at character 3'],
  ['data.classification > "Internal"', 'compares data.classification by the alphabet; list the values that are meant, as data.classification in [...] at character 1'],
  ['agreements.exists(a, a.classifications.exists(c, c >= data.classification))', 'compares agreements.classifications by the alphabet'],
  ['"topology.kubernetes.io/region" in node.labels && node.labels["topology.kubernetes.io/region"] == "eu-west-1"', 'compares node.region with "eu-west-1"'],
  ['pod.containers.all(c, !("CAP_NET_RAW" in c.capabilitiesAdded))', 'it is written as NET_RAW, in capitals and without CAP_'],
  ['pod.containers.all(c, has(c.memoryLimitBytes))', 'asks has() of something that is no label'],
  ['pod.containers.filter(c, c.kind == "init").all(c, has(c.resources.limits))', 'asks has() of something that is no label'],
  ['!has(pod.hostNetwork)', 'asks has() of something that is no label'],
  ['pod.volumeTypes.all(v, !has(v.nfs))', 'asks has() of something that is no label'],
  ['!has(agreements.any)', 'asks has() of something that is no label'],
  ['!has(node.containers)', 'asks has() of something that is no label'],
  ['[pod.labels].all(m, !has(m.team.lead))', 'asks has() of something that is no label'],
  ['{"a": false, "a": true}[pod.labels.team]', 'has the key "a" twice at character 14'],
  ['pod.containers.all(node, node.runAsNonRoot)', 'calls the variable of a loop node, as one of the request; give it another name at character 20'],
  ['!("topology.kubernetes.io/zone" in pod.nodeSelector)', 'names "topology.kubernetes.io/zone" and reads pod.nodeSelector, which does not have regions and zones as the pod wrote them; ask pod.pinnedRegions'],
  ['pod.nodeSelector.all(k, k != "enc.metanode.io/region")', 'names "enc.metanode.io/region" and reads pod.nodeSelector'],
])('refuses a value that there is not: %s', (expression, says) => {
  const { spec } = aPolicy('p', { rules: [aRule({ requirement: { expression } })] });
  expect(validateBisoPolicy(spec)).toMatchObject([{ path: 'spec.rules[0].requirement.expression', message: expect.stringContaining(says) as string }]);
  expect(validateBisoPolicy(spec, 'former')).toEqual([]);
});

it('takes a zone that is looked for in labels, beside pod.nodeSelector', () => {
  const expression = '"topology.kubernetes.io/zone" in node.labels && node.labels["topology.kubernetes.io/zone"] != "" || "disk" in pod.nodeSelector';
  expect(validateBisoPolicy(aPolicy('p', { rules: [aRule({ requirement: { expression } })] }).spec)).toEqual([]);
});

it('takes the variable of a loop for what that loop runs over, whatever others call theirs', () => {
  const expression = 'pod.images.all(x, data.destinationRegions.all(x, x == "EU") && x != "eu")';
  expect(validateBisoPolicy(aPolicy('p', { rules: [aRule({ requirement: { expression } })] }).spec)).toEqual([]);
});

it.each([
  ['lists that grow with each loop', nestedInLoops(24, (values) => `[${values.join()}]`)],
  ['maps that do', nestedInLoops(12, (values) => `{${values.map((value, index) => `"${index}": ${value}`).join()}}`)],
])('refuses %s for how deep they are, and would for what they cost', (_name, expression) => {
  expect(validateBisoPolicy(aPolicy('p', { rules: [aRule({ requirement: { expression } })] }).spec)).toEqual([
    expect.objectContaining({ path: 'spec.rules[0].requirement.expression', message: expect.stringContaining('more than 4 lists and maps') as string }),
  ]);
  const unbounded = compileExpression(expression, 'requirement', 'former');
  expect(unbounded.ok && unbounded.expression.cost('whole').steps).toBeGreaterThan(MAX_EXPRESSION_COST);
});

it.each<[name: string, expression: string, says: string]>([
  ['a loop over images for each image', 'true && pod.images.all(a, pod.images.all(b, a != b))', 'more than 200000; let its loops run over shorter lists, or do less in them at character 9'],
  ['a text that is copied for each label', 'pod.labels.all(k, size(pod.images.join(k)) > 3)', 'do less in them at character 1'],
  ['loops over many texts or one long one', ['a', 'b', 'c'].reduce((body, name) => `(pod.privileged ? [pod.images.join("x") + "x"] : pod.images).all(${name}, ${body})`, 'true'), 'steps on the largest request'],
  ['a long text that is looked for in a longer one', '[pod.images.join()].all(a, !(a + a).contains(a + "b"))', 'steps on the largest request'],
  ['a long text that is compared for each label', '[pod.images.join()].all(a, pod.labels.all(k, a <= a))', 'do less in them at character 1'],
  ['letters that are changed in many texts', 'pod.images.all(i, i.lowerAscii() == i.upperAscii())', 'do less in them at character 1'],
  ['more steps than a number can hold', `data.classification${'.split("").join("")'.repeat(10)} == "x"`, 'may take Infinity steps'],
])('refuses %s for what it costs', (_name, expression, says) => {
  expect(validateBisoPolicy(aPolicy('p', { rules: [aRule({ requirement: { expression } })] }).spec)).toEqual([
    expect.objectContaining({ path: 'spec.rules[0].requirement.expression', message: expect.stringContaining(says) as string }),
  ]);
});

const errorsOf = (expression: string) => validateBisoPolicy(aPolicy('p', { rules: [aRule({ requirement: { expression } })] }).spec);

it.each(['has(pod.labels.team)', 'has(node.labels.disk)', 'has(pod.nodeSelector.disk)', 'has(pod.containers)', '[pod.labels].all(m, has(m.team))'])('takes %s, which may be so or not', (expression) => {
  expect(errorsOf(expression)).toEqual([]);
});

it.each([
  ['pod.labels.?team.orValue("") != ""', '"team" in pod.labels ? pod.labels["team"] : ""'],
  ['pod.labels.all(k, v, v != "")', 'pod.labels.all(k, pod.labels[k] != "")'],
  ['pod.images.all(i, i.split("/")[0] == "ghcr.io" || i.split("/")[0] == "quay.io")', 'loop over pod.containers'],
])('tells what to write instead of %s', (expression, instead) => {
  expect(errorsOf(expression)).toMatchObject([{ cure: expect.stringContaining(instead) as string }]);
});
