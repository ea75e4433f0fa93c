import { describe, expect, it } from 'vitest';
import type { BisoRule } from '../api/index.js';
import { contradictingPolicies } from './conflicts.js';
import { aPolicy, aPolicySet, aRule, euOnly } from './testing/builders.js';

describe('contradictingPolicies', () => {
  const us = (match = {}) => aPolicy('us', { rules: [aRule({ match, requirement: { regions: ['US'] } })] });
  it('names the other policy\'s rule and an example that is refused', () => {
    expect(contradictingPolicies(aPolicySet({ policies: [euOnly] }), us())).toEqual([
      'rule rule demands US and BisoPolicy geographic-data-sovereignty/eu-data-stays-in-eu demands EU: e.g. Process of Confidential data EU → US is refused',
    ]);
  });
  it.each([
    ['other classes', { classifications: ['Public'] }],
    ['other regions', { sourceRegions: ['US'] }],
  ])('says nothing of policies about %s', (_name, match) => expect(contradictingPolicies(aPolicySet({ policies: [euOnly] }), us(match))).toEqual([]));
  const shop = { namespaceSelector: { matchLabels: { name: 'shop' } } };
  it.each<[string, object, object, number]>([
    ['the same namespaces', shop, shop, 1],
    ['all namespaces and one', {}, shop, 1],
    ['other namespaces', shop, { namespaceSelector: { matchLabels: { name: 'lab' } } }, 0],
    ['other regulations', { ...shop, regulations: ['GDPR'] }, { ...shop, regulations: ['CCPA'] }, 0],
  ])('compares two rules of one policy about %s', (_name, one, other, count) => {
    const both = aPolicy('p', { rules: [aRule({ name: 'a', match: one, requirement: { regions: ['EU'] } }), aRule({ name: 'b', match: other, requirement: { regions: ['US'] } })] });
    expect(contradictingPolicies(aPolicySet({ policies: [both] }), both)).toEqual(Array(count).fill(expect.stringMatching(/^rule a demands EU and BisoPolicy p\/b demands US: /)));
  });
  const asking = (name: string, expression: string, more = {}) => aPolicy(name, { rules: [aRule({ match: {}, requirement: { expression, ...more } })] });
  it('compares an expression with regions, whichever is applied', () => {
    const notEu = asking('not-eu', 'node.region != "EU"');
    expect(contradictingPolicies(aPolicySet({ policies: [euOnly] }), notEu)).toEqual([
      'rule rule demands US, APAC and BisoPolicy geographic-data-sovereignty/eu-data-stays-in-eu demands EU: e.g. Process of Confidential data from EU can run nowhere',
    ]);
    expect(contradictingPolicies(aPolicySet({ policies: [notEu] }), euOnly)).toEqual([expect.stringContaining('demands EU and BisoPolicy not-eu/rule demands US, APAC: ')]);
  });
  it.each<[string, string, object, RegExp | undefined]>([
    ['data.classification != "Restricted" || node.region == "EU"', 'node.region == data.sourceRegion', {}, /demands EU and .* demands US: e\.g\. Process of Restricted data from US /],
    ['node.region != "EU"', 'node.region != "US"', {}, undefined],
    ['node.region != "EU"', 'node.region != "US"', { regions: ['EU', 'US'] }, /demands US, APAC and .* demands EU: /],
    ['data.classification != "Restricted" && node.region != "US"', 'node.region == "EU"', {}, undefined],
    ['node.region == "EU" || pod.priority > 5', 'node.region == "US"', {}, undefined],
    ['node.region == "EU" || request.operation == "CONNECT"', 'node.region == "US"', {}, /demands EU and .* demands US: /],
    ['node.region == "EU" || request.operation == "CREATE"', 'node.region == "US"', {}, undefined],
  ])('compares %s with %s and %j', (mine, theirs, more, told) => {
    expect(contradictingPolicies(aPolicySet({ policies: [asking('theirs', theirs, more)] }), asking('mine', mine))).toEqual(told ? [expect.stringMatching(told)] : []);
  });
  it('names two rules that leave a pod no size', () => {
    const large = aPolicy('large', { rules: [aRule({ name: 'db', match: { ...shop, classifications: ['Restricted'] }, requirement: { expression: 'pod.cpuMillis >= 8000' } })] });
    expect(contradictingPolicies(aPolicySet({ policies: [asking('limits', 'pod.cpuMillis <= 4000 && pod.memoryBytes <= 8589934592')] }), large)).toEqual([
      'no pod meets both rule db and BisoPolicy limits/rule, whatever its pod.cpuMillis: e.g. Process of Restricted data from US (in namespaces with name=shop) can run nowhere',
    ]);
  });
  it.each<[string, string, RegExp | undefined]>([
    ['pod.cpuMillis <= 4000', 'pod.cpuMillis >= 4000', undefined],
    ['pod.cpuMillis < 4000', 'pod.cpuMillis >= 4 * 1000', /its pod.cpuMillis: /],
    ['pod.cpuMillis <= 4000', 'pod.memoryBytes >= 8000', undefined],
    ['pod.priority < -5', 'pod.priority > 0 || pod.privileged', undefined],
    ['pod.priority < -5 && !pod.privileged', 'pod.priority > 0 || pod.privileged', /its pod.priority and pod.privileged: /],
    ['data.classification != "Restricted" || pod.cpuMillis > 100', 'pod.cpuMillis <= 100', /e\.g\. Process of Restricted data /],
    ['data.classification != "Restricted" && pod.cpuMillis > 100', 'pod.cpuMillis <= 200', undefined],
    ['node.region == "EU" || pod.cpuMillis > 100', 'pod.cpuMillis <= 100', undefined],
    ['pod.cpuMillis * 2 > 200', 'pod.cpuMillis <= 100', undefined],
    ['node.region == "EU" && pod.cpuMillis <= 4000', 'node.region == "US"', /demands EU and .* demands US: /],
  ])('compares %s with %s', (mine, theirs, told) => {
    expect(contradictingPolicies(aPolicySet({ policies: [asking('theirs', theirs)] }), asking('mine', mine))).toEqual(told ? [expect.stringMatching(told)] : []);
  });
  it('names two lists of registries that have none in common', () => {
    const bank = asking('bank', 'pod.images.all(i, i.startsWith("registry.bank.example/") || i.startsWith("registry.k8s.io/"))');
    expect(contradictingPolicies(aPolicySet({ policies: [bank] }), asking('lab', 'pod.containers.all(c, c.image.startsWith("ghcr.io/lab/"))'))).toEqual([
      'no pod meets both rule rule and BisoPolicy bank/rule, whatever its pod.images[]: e.g. Process of Public data from US can run nowhere',
    ]);
  });
  it.each<[string, string, string?]>([
    ['pod.images.all(i, i.startsWith("ghcr.io/"))', 'pod.images.all(i, i.startsWith("ghcr.io/lab/") && i.contains("@sha256:"))'],
    ['pod.images.all(i, ["ghcr.io/lab", "quay.io"].exists(r, i.startsWith(r + "/")))', '!pod.images.exists(i, i.startsWith("ghcr.io/") || i.startsWith("quay.io/"))', 'pod.images[]'],
    ['pod.images.all(i, i.endsWith(":latest"))', 'pod.images.all(i, !i.contains(":"))', 'pod.images[]'],
    ['pod.images.exists(i, i.startsWith("a/"))', 'pod.images.exists(i, i.startsWith("b/"))'],
    ['pod.containers.all(c, c.memoryLimitBytes >= 1024)', 'pod.containers.all(c, c.memoryLimitBytes < 1024)', 'pod.containers[].memoryLimitBytes'],
    ['pod.containers.all(c, c.runAsUser == 0 && c.seLinuxType == "spc_t")', 'pod.containers.all(c, c.runAsUser >= 1000 || c.seLinuxType == "")', 'pod.containers[].runAsUser and pod.containers[].seLinuxType'],
    ['pod.containers.all(c, c.runAsNonRoot)', 'pod.containers.all(c, c.runAsNonRoot || c.name == "mesh")'],
    ['pod.labels["tier"] == "gold"', 'has(pod.labels.tier) && pod.labels.tier in ["silver", "bronze"]', 'pod.labels.tier'],
    ['pod.labels["tier"] == "gold"', 'pod.labels["tier"] != "silver"'],
    ['["team", "example.com/owner"].all(k, k in pod.labels)', '!("example.com/owner" in pod.labels)', 'pod.labels.example.com/owner'],
    ['pod.labels["tier"] == "gold"', 'pod.nodeSelector["tier"] == "silver"'],
    ['namespaceObject.labels["scope"] == "in"', 'namespaceObject.labels["scope"] == "out" || namespaceObject.name == "lab"'],
    ['node.operator in ["a", "b"]', 'node.operator == "c"', 'node.operator'],
    ['node.labels["disk"] == "ssd"', '!("disk" in node.labels)', 'node.labels.disk'],
    ['pod.containers.exists(c, c.image.startsWith("docker.io/istio/"))', 'pod.images.all(i, i.startsWith("registry.bank.example/"))', 'pod.images[]'],
    ['pod.images.exists(i, i.startsWith("models/"))', 'pod.containers.all(c, !c.image.startsWith("models/"))'],
    ['pod.containers.exists(c, c.privileged)', '!pod.privileged', 'pod.privileged'],
    ['pod.containers.exists(c, !c.privileged)', 'pod.privileged'],
    ['pod.containers.all(c, !c.privileged)', 'pod.privileged', 'pod.privileged'],
    ['pod.containers.exists(c, "NET_ADMIN" in c.capabilitiesAdded)', `pod.containers.all(c, c.capabilitiesAdded.all(a, a in ${JSON.stringify([...'ABCDEFGHIJKLM'])}))`, 'pod.containers[].capabilitiesAdded[]'],
    ['pod.containers.all(c, c.capabilitiesAdded.all(a, a == "CHOWN"))', 'pod.containers.all(c, c.capabilitiesAdded.all(a, a == "KILL"))'],
    ['"persistentVolumeClaim" in pod.volumeTypes', 'pod.volumeTypes.all(v, v in ["configMap", "secret"])', 'pod.volumeTypes[]'],
    ['pod.containers.all(c, c.hostPorts.exists(p, p >= 8000))', 'pod.containers.all(c, size(c.hostPorts) == 0)', 'pod.containers[].hostPorts[]'],
    ['pod.serviceAccount == "default"', 'pod.serviceAccount != "" && pod.serviceAccount != "default"', 'pod.serviceAccount'],
  ])('compares %s with %s', (mine, theirs, whatever) => {
    for (const [a, b] of [[mine, theirs], [theirs, mine]] as const)
      expect(contradictingPolicies(aPolicySet({ policies: [asking('theirs', b)] }), asking('mine', a))).toEqual(whatever ? [expect.stringContaining(`whatever its ${whatever}: `)] : []);
  });
  it.each([['db', 1], ['web', 0]])('knows the labels by which a rule selects: %s', (tier, count) => {
    const small = aPolicy('small', { rules: [aRule({ match: { podSelector: { matchLabels: { tier } } }, requirement: { expression: 'pod.cpuMillis <= 1000' } })] });
    const large = asking('large', '!has(pod.labels.tier) || pod.labels.tier != "db" || pod.cpuMillis >= 4000');
    expect(contradictingPolicies(aPolicySet({ policies: [large] }), small)).toEqual(Array(count).fill(expect.stringContaining('(of pods with tier=db) can run nowhere')));
  });
  it('names a rule that forbids the label by which another selects', () => {
    const gold = aPolicy('gold', { rules: [aRule({ match: { podSelector: { matchLabels: { tier: 'gold' } } }, requirement: { expression: 'pod.labels.tier == "gold" && !pod.privileged' } })] });
    expect(contradictingPolicies(aPolicySet({ policies: [asking('silver', 'pod.labels.tier == "silver"')] }), gold)).toEqual([expect.stringContaining('whatever its pod.labels.tier: ')]);
  });
  it('still compares sizes when lists have used up their tries', () => {
    const none = `!${JSON.stringify([...'abcdefghijkl'])}.exists(type, type in pod.volumeTypes)`;
    const mine = aPolicy('mine', { rules: [none, 'pod.cpuMillis >= 8000'].map((expression, at) => aRule({ name: `r${at}`, match: {}, requirement: { expression } })) });
    const policies = [asking('volumes', '"a" in pod.volumeTypes'), asking('limits', 'pod.cpuMillis <= 4000')];
    expect(contradictingPolicies(aPolicySet({ policies }), mine)).toEqual([expect.stringContaining('BisoPolicy limits/rule')]);
  });
  const within = (name: string, regions: NonNullable<BisoRule['requirement']['regions']>, match = {}) => aPolicy(name, { rules: [aRule({ match, requirement: { regions } })] });
  it('names three rules that leave no region, though each two leave one', () => {
    const others = [within('west', ['US', 'EU']), asking('not-us', 'node.region != "US"')];
    expect(contradictingPolicies(aPolicySet({ policies: others }), within('mine', ['US', 'APAC'], { classifications: ['Restricted'] }))).toEqual([
      'rule rule demands US, APAC, BisoPolicy not-us/rule demands EU, APAC and BisoPolicy west/rule demands US, EU: e.g. Process of Restricted data from US can run nowhere',
    ]);
  });
  it('says where the data is sent, if a rule matches by that', () => {
    const sent = aPolicy('sent', { rules: [aRule({ match: { destinationRegions: ['APAC'] }, requirement: { expression: 'node.region == "US"' } })] });
    expect(contradictingPolicies(aPolicySet({ policies: [euOnly] }), sent)).toEqual([expect.stringContaining('e.g. Process of Confidential data from EU that is sent to APAC can run nowhere')]);
  });
  const inNamespaces = (...values: string[]) => ({ namespaceSelector: { matchExpressions: [{ key: 'name', operator: 'In', values }] } });
  it.each<[string, object, object, object, number]>([
    ['one namespace in common', inNamespaces('a', 'b'), inNamespaces('b', 'c'), inNamespaces('b', 'd'), 1],
    ['one for each two of them', inNamespaces('a', 'b'), inNamespaces('b', 'c'), inNamespaces('c', 'a'), 0],
    ['no class in common', {}, { classifications: ['Public'] }, { classifications: ['Internal'] }, 0],
  ])('compares three rules with %s', (_name, mine, first, second, count) => {
    expect(contradictingPolicies(aPolicySet({ policies: [within('a', ['US', 'EU'], first), within('b', ['EU', 'APAC'], second)] }), within('mine', ['US', 'APAC'], mine))).toHaveLength(count);
  });
  it('says nothing of limits for other data, or of one that only audits', () => {
    const limit = (name: string, expression: string, match: object, more = {}) => aPolicy(name, { rules: [aRule({ match, requirement: { expression } })], ...more });
    const others = [limit('public', 'pod.cpuMillis < 9', { classifications: ['Public'] }), limit('audits', 'pod.cpuMillis < 9', {}, { violationAction: 'audit' })];
    expect(contradictingPolicies(aPolicySet({ policies: others }), limit('mine', 'pod.cpuMillis > 9', { classifications: ['Internal'] }))).toEqual([]);
  });
  it('finds the one limit that contradicts among 500 that do not', () => {
    const many = Array.from({ length: 500 }, (_, index) => asking(`p${index}`, `pod.cpuMillis <= ${5_000 + index}`));
    expect(contradictingPolicies(aPolicySet({ policies: [...many, asking('z', 'pod.cpuMillis > 4000')] }), asking('mine', 'pod.cpuMillis <= 4000'))).toEqual([expect.stringContaining('BisoPolicy z/rule')]);
  });
  it('still compares regions when expressions have used up the tries', () => {
    const many = Array.from({ length: 30 }, (_, index) => asking(`p${index}`, 'node.region != "APAC" || data.sourceRegion == data.operationType + data.classification'));
    expect(contradictingPolicies(aPolicySet({ policies: [...many, euOnly] }), us())).toEqual([expect.stringContaining('geographic-data-sovereignty')]);
  });
  it('says nothing of policies about other pods', () => {
    const mine = us({ podSelector: { matchLabels: { app: 'a' } } });
    const theirs = aPolicy('eu', { rules: [aRule({ match: { podSelector: { matchLabels: { app: 'b' } } }, requirement: { regions: ['EU'] } })] });
    expect(contradictingPolicies(aPolicySet({ policies: [theirs] }), mine)).toEqual([]);
  });
});
