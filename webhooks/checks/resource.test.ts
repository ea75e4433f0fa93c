// The five kinds at apply: what their meaning forbids is refused where it is written, and what must stay in force stays.
import { describe, expect, it, vi } from 'vitest';
import type { DisputeSpec, TrafficRuleSpec } from '../../api/index.js';
import { sample } from '../../api/testing/samples.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { admissionFacts } from '../../chain/ledger/admission/admissionShapes.js';
import { evaluate } from '../../policy/evaluate.js';
import { aPolicy, aRule } from '../../policy/testing/builders.js';
import type { AdmissionRequest } from '../admission/review.js';
import { clusterSpec, policySet, resourceRequest, sovereigntySpec, testContext, yellowSpec } from '../testing/samples.js';
import { disputeGuards } from './recordable.js';
import { checkResource, checkStatus, warnOfMeaning } from './resource.js';

const rule = sovereigntySpec.rules[0]!;
const withRequirement = (requirement: object) => ({ ...sovereigntySpec, rules: [{ ...rule, requirement }] });
const yellow = yellowSpec as TrafficRuleSpec & { light: 'Yellow' };
const workload = (changes: object = {}) => ({
  clusterRef: 'eu-cluster',
  kind: 'Deployment',
  replicas: 1,
  dataClassification: 'Restricted',
  dataRegion: 'EU',
  destinationRegions: ['EU'],
  operationType: 'Process',
  agreementRefs: ['payments-agreement'],
  template: {
    metadata: { labels: { app: 'a' } },
    spec: { containers: [{ name: 'a', image: 'i' }], nodeSelector: { 'topology.kubernetes.io/region': 'EU' } },
  },
  ...changes,
});
const agreement = (changes: object = {}) => ({
  agreementId: 'payments',
  version: '1.0',
  parties: ['bank', 'shop'].map((name, i) => ({ name, role: 'controller', publicKey: `${i}a`.repeat(32) })),
  terms: {
    purpose: 'payments',
    classifications: ['Internal'],
    regions: ['EU'],
    regulations: ['GDPR'],
    validFrom: '2025-01-01T00:00:00Z',
    validUntil: '2035-01-01T00:00:00Z',
    requiredPolicies: [],
  },
  jurisdiction: 'US-DE',
  courtId: 'delaware',
  enforcementRules: [],
  signatures: [],
  ...changes,
});
const asked = async (request: AdmissionRequest, context = testContext()) => {
  const facts = await checkResource(request, context);
  return facts && evaluate(context.client.policySet(), facts);
};

describe('checkResource', () => {
  it('refuses a policy whose expression always holds, but not the text in force, as from a backup', async () => {
    const spec = withRequirement({ expression: 'data.sourceRegion != "EU" || data.sourceRegion != "US"' });
    const request = resourceRequest('BisoPolicy', spec, { name: 'idle' });
    expect((await asked(request))?.message).toContain('is true for all values of data.sourceRegion');
    const context = testContext();
    vi.spyOn(context.client, 'policySet').mockReturnValue({ ...policySet(), policies: [{ name: 'idle', uid: 'former', generation: 1, spec: spec as typeof sovereigntySpec }] });
    expect((await asked(request, context))?.violations).toEqual([]);
  });

  it.each<[string, string, object]>([
    ['EncCluster', 'an EncCluster', clusterSpec],
    ['BisoPolicy', 'a BisoPolicy', sovereigntySpec],
    ['TrafficRule', 'a TrafficRule', yellowSpec],
    ['Agreement', 'an unsigned Agreement, which stays a draft', agreement()],
    ['Workload', 'a Workload', workload()],
  ])('%s: allows %s', async (kind, _name, spec) =>
    expect(await asked(resourceRequest(kind, spec))).toMatchObject({ decision: 'allow', violations: [] }),
  );

  it.each<[string, string, object, RegExp]>([
    [
      'BisoPolicy',
      'an expression that does not compile',
      withRequirement({ expression: 'pod.cpuMillis <=' }),
      /spec\.rules\[0\]\.requirement\.expression: "pod\.cpuMillis <=".* at character \d+.*write a CEL expression/,
    ],
    ['BisoPolicy', 'a requirement that demands nothing', withRequirement({}), /spec\.rules\[0\]\.requirement.*demands nothing/],
    [
      'BisoPolicy',
      'a rule that never matches',
      { ...sovereigntySpec, rules: [{ ...rule, match: { classifications: ['Public'] } }] },
      /match\.classifications.*never matches/,
    ],
    [
      'TrafficRule',
      'an empty time window',
      { ...yellow, conditions: { timeWindow: { from: '10:00', to: '10:00' } } },
      /spec\.conditions\.timeWindow/,
    ],
    [
      'Agreement',
      'a forged signature',
      agreement({ signatures: [{ party: 'bank', signature: 'ab'.repeat(64) }] }),
      /spec\.signatures\[0\]\.signature.*is not bank's signature/,
    ],
    [
      'Agreement',
      'terms that end before they begin',
      agreement({ terms: { ...agreement().terms, validUntil: '2020-01-01T00:00:00Z' } }),
      /spec\.terms\.validUntil.*not after/,
    ],
    ['TrafficRule', 'a parameter that is named as a member of every object', { ...yellow, obligations: [{ type: 'encrypt', parameters: { constructor: 'x' } }] }, /spec\.obligations\[0\]\.parameters: "constructor" cannot be the name of a parameter/],
    ['EncCluster', 'nodes of a region as the cloud calls it, which it would never have', { ...clusterSpec, nodeSelector: { matchLabels: { 'topology.kubernetes.io/region': 'eu-west-1' } } }, /spec\.nodeSelector: "eu-west-1" is no region that a node can commit.*use one of US, EU, APAC/],
    ['PolicyException', 'withdrawals under protocol version 1, which would leave it in force', { ...sample('PolicyException').spec, withdrawals: [] }, /spec\.withdrawals.*needs protocol version 2.*ends by being deleted/],
    ['Workload', 'an unknown cluster', workload({ clusterRef: 'mars' }), /EncCluster "mars", which is not registered/],
    [
      'Workload',
      'a US node for data that stays in the EU',
      workload({ template: { spec: { containers: [{ name: 'a', image: 'i' }], nodeSelector: { 'topology.kubernetes.io/region': 'US' } } } }),
      /BisoPolicy sovereignty\/stays.*GDPR Art\. 44/,
    ],
    ['Workload', 'an agreement that is not on the ledger', workload({ agreementRefs: ['none'] }), /agreement none is not on the ledger/],
  ])('%s: refuses %s', async (kind, _name, spec, message) => {
    expect(await asked(resourceRequest(kind, spec))).toMatchObject({ decision: 'refuse', message: expect.stringMatching(message) as string });
  });

  it('refuses a new Workload that names another cluster than that of its namespace; one whose namespace has passed to another can be changed', async () => {
    const context = testContext();
    const set = context.client.policySet();
    const other = { ...set.clusters[0]!, name: 'other', spec: { ...set.clusters[0]!.spec, enforcedNamespaceSelector: { matchLabels: { of: 'other' } } } };
    const two = { ...set, clusters: [...set.clusters, other] };
    context.client.policySet = () => two;
    const created = resourceRequest('Workload', workload({ clusterRef: 'other' }));
    expect(await asked(created, context)).toMatchObject({ decision: 'refuse', violations: [{ name: 'OtherCluster' }] });
    expect(await asked(resourceRequest('Workload', workload({ clusterRef: 'other', replicas: 2 }), { operation: 'UPDATE', oldObject: created.object }), context)).toMatchObject({ decision: 'allow' });
  });

  const ofPod = (spec: object) => workload({ template: { spec: { containers: [{ name: 'a', image: 'i' }], ...spec } } });

  it.each<[string, object, string]>([
    ['a region in which no node is', { nodeSelector: { 'enc.metanode.io/region': 'Mars' } }, 'UnknownRegion'],
    ['what placement does not weigh', { resourceClaims: [{ name: 'gpu' }] }, 'UnsupportedConstraint'],
    ['a map where a list belongs', { volumes: { name: 'data', emptyDir: {} } }, 'InvalidField'],
    ['a quantity that is none', { containers: [{ name: 'a', image: 'i', resources: { requests: { cpu: 'much' } } }] }, 'UnreadableRequests'],
  ])('refuses a Workload whose pods would be refused for %s', async (_what, spec, code) => {
    const { decision, violations } = (await asked(resourceRequest('Workload', ofPod(spec))))!;
    expect([decision, violations[0]!.name]).toEqual(['refuse', code]);
  });

  it('tells with a receipt of whoever says that the network enforces obligations, which opens flows', async () => {
    const annotated = (value?: string) => ({ ...resourceRequest('EncCluster', clusterSpec).object!, metadata: { name: 'it', ...(value === undefined ? {} : { annotations: { 'enc.metanode.io/network-enforces': value } }) } });
    const update = (from: string | undefined, to: string | undefined) => asked(resourceRequest('EncCluster', clusterSpec, { operation: 'UPDATE', object: annotated(to), oldObject: annotated(from) }));
    expect(await update(undefined, 'rate-limit')).toMatchObject({ decision: 'allow', violations: [{ name: 'NetworkEnforces', action: 'audit', message: expect.stringContaining('rate-limit') as string }] });
    expect(await update('rate-limit', undefined)).toMatchObject({ decision: 'allow', violations: [{ name: 'NetworkEnforces' }] });
    expect(await update('rate-limit', 'rate-limit')).toBeNull();
    expect(await update(undefined, 'rate-limit, expire')).toMatchObject({ decision: 'refuse', message: expect.stringMatching(/network-enforces.*"expire" is no obligation that a network can enforce.*second-approval/) as string });
  });

  it('holds a Workload to the replicas that its agreement allows', async () => {
    const context = testContext();
    context.client.policies = policySet({ agreements: policySet().agreements.map((one) => ({ ...one, spec: { ...one.spec, terms: { ...one.spec.terms, maxReplicas: 3 } } })) });
    expect(await asked(resourceRequest('Workload', workload({ replicas: 3 })), context)).toMatchObject({ decision: 'allow' });
    expect(await asked(resourceRequest('Workload', workload({ replicas: 4 })), context)).toMatchObject({
      decision: 'refuse',
      message: expect.stringMatching(/Agreement payments-agreement\/max-replicas: spec\.replicas is 4.*allows 3.*ask for fewer/) as string,
    });
  });

  it('warns of the replicas that a successor will allow', async () => {
    const context = testContext();
    const present = policySet().agreements[0]!;
    const successor = { ...present, name: 'next', spec: { ...present.spec, terms: { ...present.spec.terms, maxReplicas: 1, validFrom: '2098-01-01T00:00:00Z', validUntil: '2099-01-01T00:00:00Z' } } };
    context.client.policies = policySet({ agreements: [present, successor], protocol: 2 });
    expect(await asked(resourceRequest('Workload', workload({ replicas: 3, agreementRefs: [present.name, 'next'] })), context)).toMatchObject({
      decision: 'allow',
      warnings: expect.arrayContaining([expect.stringContaining('agreement next allows 1 of one workload from 2098-01-01T00:00:00Z on')]) as string[],
    });
  });

  it('lets a Workload that is refused by now shrink, but neither grow nor change besides', async () => {
    const refused = (changes: object) => workload({ agreementRefs: ['ended'], ...changes });
    const oldObject = resourceRequest('Workload', refused({ replicas: 10 })).object;
    const updated = async (changes: object) => (await asked(resourceRequest('Workload', refused(changes), { operation: 'UPDATE', oldObject })))?.decision;
    expect(await Promise.all([{ replicas: 5 }, { replicas: 0 }, { replicas: 11 }, { replicas: 5, operationType: 'Transfer' }].map(updated))).toEqual(['allow', 'allow', 'refuse', 'refuse']);
  });

  it('judges a Workload with the limits that the LimitRanges of its namespace give its pods', async () => {
    const context = testContext();
    context.client.policies = policySet({ policies: [aPolicy('limits', { rules: [aRule({ requirement: { expression: 'pod.containers.all(c, c.memoryLimitBytes > 0)' } })] })] });
    const request = resourceRequest('Workload', ofPod({}));
    expect(await asked(request, context)).toMatchObject({ decision: 'refuse' });
    context.limitRanges = async (namespace) => (namespace === request.namespace ? [{ spec: { limits: [{ type: 'Container', default: { memory: '1Gi' } }] } }] : []);
    expect(await asked(request, context)).toMatchObject({ decision: 'allow' });
  });

  it('reads pod affinity of a Workload as of its own namespace, or the ledger would take no verdict', async () => {
    const request = resourceRequest('Workload', ofPod({ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname', labelSelector: {} }] } } }));
    expect(admissionFacts(await checkResource(request, testContext()), 'facts').pod!.constraints!.awayFromPods).toMatchObject([{ namespaces: [request.namespace] }]);
  });

  it('takes a Workload whose pods are a group', async () => {
    const metadata = { labels: { 'enc.metanode.io/pod-group': 'train' }, annotations: { 'enc.metanode.io/pod-group-size': '2' } };
    const facts = await checkResource(resourceRequest('Workload', workload({ template: { ...workload().template, metadata } })), testContext());
    expect(facts).toMatchObject({ guards: [], pod: { constraints: { group: { name: 'train', size: 2 } } } });
  });

  it('refuses an EncCluster whose name is too long for a label, and a policy that is too large for a transaction', async () => {
    const request = resourceRequest('EncCluster', clusterSpec);
    expect((await asked({ ...request, object: { ...request.object, metadata: { name: 'c'.repeat(64) } } }))!.message).toContain('cannot label its pods');
    const rules = Array.from({ length: 64 }, (_, index) => ({ ...rule, name: `r${index}`, clause: { text: '法'.repeat(1_024), cure: '法'.repeat(512) } }));
    expect((await asked(resourceRequest('BisoPolicy', { ...sovereigntySpec, rules })))!.message).toContain('more than the ledger takes');
  });

  it('takes members that are null for left out', async () => {
    const nulls = { volumes: null, tolerations: null, initContainers: null, affinity: null, securityContext: null, containers: [{ name: 'a', image: 'i', resources: null, securityContext: null, ports: null }] };
    expect(await asked(resourceRequest('Workload', ofPod(nulls)))).toMatchObject({ decision: 'allow' });
  });

  it('refuses a Workload in a namespace that nobody enforces', async () => {
    expect(await asked(resourceRequest('Workload', workload(), { namespace: 'free' }))).toMatchObject({
      decision: 'refuse',
      message: expect.stringContaining('NamespaceNotEnforced') as string,
    });
  });

  describe('a policy that an agreement in force requires', () => {
    const request = (operation: 'UPDATE' | 'DELETE', spec: object | null, name = 'sovereignty') => {
      const { object } = resourceRequest('BisoPolicy', sovereigntySpec, { name });
      return resourceRequest('BisoPolicy', spec, { name, operation, oldObject: object });
    };
    const ended = () => {
      const context = testContext();
      context.client.policies = policySet({ agreements: policySet().agreements.map((one) => ({ ...one, state: 'Terminated' as const })) });
      return context;
    };

    it.each([
      ['is not deleted', request('DELETE', null)],
      ['is not changed', request('UPDATE', withRequirement({ regions: ['EU', 'US'] }))],
    ])('%s', async (_name, asking) => {
      expect(await asked(asking)).toMatchObject({
        decision: 'refuse',
        message: expect.stringMatching(/RequiredByAgreement.*payments-agreement/) as string,
      });
      expect((await asked(asking, ended()))?.decision ?? 'not asked').not.toBe('refuse');
    });

    it('is held before its agreement begins, as the ledger holds it', async () => {
      expect(await asked(request('DELETE', null), { ...testContext(), now: () => 0 })).toMatchObject({ decision: 'refuse' });
    });

    it('from a backup, is given the text in force again, or is deleted where another of its name is in force', async () => {
      const restored = (uid: string) => ({ metadata: { name: 'sovereignty', uid }, spec: withRequirement({ regions: ['US'] }), status: { state: 'Refused' } });
      const { uid } = policySet().policies[0]!;
      expect(await asked({ ...request('UPDATE', sovereigntySpec), oldObject: restored(uid) })).toMatchObject({ decision: 'allow' });
      expect(await asked({ ...request('DELETE', null), oldObject: restored('former') })).toBeNull();
      expect(await asked({ ...request('DELETE', null), oldObject: restored(uid) })).toMatchObject({ decision: 'refuse' });
    });

    it('is not deleted by an object of its name that is active, whatever its uid', async () => {
      const oldObject = { metadata: { name: 'sovereignty', uid: 'another' }, spec: { ...sovereigntySpec }, status: { state: 'Active' } };
      expect(await asked({ ...request('DELETE', null), oldObject })).toMatchObject({ decision: 'refuse' });
    });

    it('is not given the text of another policy in force', async () => {
      const [context, lax] = [testContext(), aPolicy('lax')];
      context.client.policies = policySet({ policies: [lax, ...policySet().policies] });
      expect(await asked(request('UPDATE', lax.spec), context)).toMatchObject({ decision: 'refuse', message: expect.stringContaining('RequiredByAgreement') as string });
    });

    it('may have other labels; others may be deleted', async () => {
      expect(await asked(request('UPDATE', sovereigntySpec))).toBeNull();
      expect(await asked(request('DELETE', null, 'another'))).toBeNull();
    });
  });
});

it('lets no Workload be filled by its metadata until its status does not fit', async () => {
  const request = resourceRequest('Workload', workload());
  const owned = (uid: string) => ({ ...request.object, metadata: { ...request.object!.metadata, ownerReferences: [{ uid }] } });
  const guardsOf = async (uid: string) => (await checkResource({ ...request, operation: 'UPDATE', oldObject: request.object, object: owned(uid) }, testContext()))?.guards;
  expect(await guardsOf('u')).toBeUndefined();
  for (const uid of ['x'.repeat(1_500_000), '<'.repeat(262_000)]) expect(await guardsOf(uid)).toMatchObject([{ name: 'TooLarge', message: expect.stringMatching(/^the Workload has \d+ bytes/) as string }]);
});

describe('checkStatus', () => {
  const request = (user: string) => resourceRequest('Workload', workload(), { operation: 'UPDATE', subResource: 'status', user });
  it('is for the operator alone', async () => {
    expect(await checkStatus(request('operator'), testContext())).toBeNull();
    expect((await checkStatus(request('mallory'), testContext()))!.guards).toMatchObject([
      { name: 'StatusEditedByHand', message: expect.stringContaining('mallory') as string },
    ]);
  });
});

describe('warnOfMeaning', () => {
  const warn = (kind: string, spec: object, name = 'new') => warnOfMeaning(resourceRequest(kind, spec, { name }), testContext());
  const { obligations: _, ...plain } = yellow;

  it('tells of a misspelt parameter in a rule that is proposed', () => {
    const changes = [{ do: 'removeRule', name: 'old' }, { do: 'putRule', name: 'new', spec: { ...yellow, obligations: [{ type: 'encrypt', parameters: { port: '5432' } }] } }];
    expect(warn('Proposal', { content: { policyChange: { changes } } })).toEqual([expect.stringMatching(/^spec\.content\.policyChange\.changes\[1\]\.spec\.obligations\[0\]\.parameters: nothing here reads "port"/)]);
  });

  it.each<[string, object, RegExp[]]>([
    [
      'a Red rule for the same flow',
      { ...plain, light: 'Red' },
      [/overlaps TrafficRule eu-to-us \(Yellow\), e\.g\. Process of Internal data EU → US: new \(Red\) decides/],
    ],
    ['a Red rule of lower priority', { ...plain, light: 'Red', priority: 1 }, [/is never asked/, /eu-to-us \(Yellow\) decides/]],
    ['the same light', yellow, []],
    ['a notice to an address that takes none', { ...yellow, priority: 900, obligations: [{ type: 'notify', parameters: { to: 'dpo@bank.example' } }] }, [/^spec\.obligations\[0\]\.parameters\.to: "dpo@bank\.example" is no URL; name a URL .* nobody is told, and the flow is closed$/]],
    ['a misspelt parameter', { ...yellow, priority: 900, obligations: [{ type: 'encrypt', parameters: { port: '5432', ports: '443' } }] }, [/^spec\.obligations\[0\]\.parameters: nothing here reads "port"; encrypt has ports, algorithm\./]],
    ['another class', { ...plain, light: 'Red', source: { regions: ['EU'], classifications: ['Public'] } }, []],
    ['another region', { ...plain, light: 'Red', destination: { regions: ['APAC'] } }, []],
  ])('TrafficRule: %s', (_name, spec, expected) =>
    expect(warn('TrafficRule', spec)).toEqual(expected.map((part) => expect.stringMatching(part) as string)),
  );

  it.each<[string, object, RegExp[]]>([
    [
      'a policy that leaves no region',
      withRequirement({ regions: ['US'] }),
      [/rule stays demands US and BisoPolicy sovereignty\/stays demands EU: e\.g\. Process of Restricted data EU/],
    ],
    ['a policy that allows one more region', withRequirement({ regions: ['EU', 'US'] }), [/rule stays allows the region US, which BisoPolicy sovereignty\/stays still refuses/]],
    ['a policy that narrows', withRequirement({ regions: ['EU'], expression: 'pod.cpuMillis < 500' }), []],
    ['a policy of another class', { ...withRequirement({ regions: ['US'] }), classifications: ['Public'] }, []],
    ['a policy that only audits', { ...withRequirement({ regions: ['US'] }), violationAction: 'audit' }, []],
  ])('BisoPolicy: %s', (_name, spec, expected) =>
    expect(warn('BisoPolicy', spec)).toEqual(expected.map((part) => expect.stringMatching(part) as string)),
  );

  it('warns of an empty nodeSelector, which keeps a rule from being asked at admission', () => {
    const selecting = (nodeSelector: object) => warn('BisoPolicy', { ...sovereigntySpec, rules: [{ ...rule, match: { nodeSelector } }] }, 'sovereignty');
    for (const empty of [{}, { matchLabels: {} }]) expect(selecting(empty)).toEqual([expect.stringMatching(/^spec\.rules\[0\]\.match\.nodeSelector is empty.* not at admission.*; leave it out$/)]);
    expect(selecting({ matchLabels: { ssd: 'true' } })).toEqual([]);
  });
  it('does not warn of the policy’s own earlier version', () =>
    expect(warn('BisoPolicy', withRequirement({ regions: ['US'] }), 'sovereignty')).toEqual([]));
  it('warns of an agreement that requires a policy which is not there', () => {
    const requiring = (...requiredPolicies: string[]) => warn('Agreement', agreement({ terms: { ...agreement().terms, requiredPolicies } }));
    expect(requiring('sovereignty', 'soverignty')).toEqual([expect.stringMatching(/requires BisoPolicy soverignty, which is not in force/)]);
  });
  it('warns of an agreement for another text of a policy than is in force', () => {
    const forText = (spec: unknown) => warn('Agreement', agreement({ terms: { ...agreement().terms, requiredPolicies: ['sovereignty'], policyHashes: { sovereignty: hashOfJson(spec) } } }));
    expect(forText(testContext().client.policySet().policies.find(({ name }) => name === 'sovereignty')!.spec)).toEqual([]);
    expect(forText({})).toEqual([expect.stringMatching(/BisoPolicy sovereignty in force has another text/)]);
  });
  it('warns who takes the approvals out of an exception that this does not end it', () => {
    const { spec } = sample('PolicyException');
    const context = testContext();
    const client = { ...context.client, policySet: () => ({ ...context.client.policySet(), exceptions: [{ name: 'legacy', uid: 'u', generation: 1, spec }] }) };
    const warnings = (name: string) => String(warnOfMeaning(resourceRequest('PolicyException', { ...spec, approvals: [] }, { name }), { ...context, client }) as string[]);
    expect(warnings('legacy')).toContain(`holds until ${spec.expiresAt} all the same; to end it now: kubectl delete policyexception legacy`);
    expect(warnings('new')).not.toContain('holds until');
    const withdrawn = resourceRequest('PolicyException', { ...spec, approvals: [], withdrawals: [{ publicKey: 'aa', signature: 'bb' }] }, { name: 'legacy' });
    expect(warnOfMeaning(withdrawn, { ...context, client })).toEqual([expect.stringContaining('PolicyException legacy ends')]);
  });
  it('warns of an exception that ends too late', () =>
    expect(warn('PolicyException', { ...sample('PolicyException').spec, expiresAt: '2999-01-01T00:00:00Z' })).toContainEqual(expect.stringMatching(/^spec\.expiresAt .* more than 366 days ahead.* will not take it$/)));
  it('warns of an agreement whose enforcementRules nothing carries out', () => {
    const withRules = (...enforcementRules: object[]) => warn('Agreement', agreement({ enforcementRules }));
    expect(withRules({ violation: 'agreement_expired', action: 'notify' }, { violation: 'agreement_not_in_force', action: 'terminate' })).toEqual([]);
    expect(withRules({ violation: 'data_sovereignty', action: 'terminate' }, { violation: 'agreement_expired', action: 'terminate' }, { violation: 'agreement_breached', action: 'slash', penaltyPercent: 10 })).toEqual([
      expect.stringMatching(/^nothing here carries out enforcementRules data_sovereignty \(terminate\), agreement_breached \(slash\); only notify/),
    ]);
  });
  it('has nothing to say of other kinds', () => expect(warn('EncCluster', clusterSpec)).toEqual([]));
});

describe('what goes to the chain of a refusal has no password', () => {
  it("of a Job's template that is changed", async () => {
    const job = (token: string) => resourceRequest('Workload', workload({ kind: 'Job', template: { spec: { containers: [{ args: [token], name: 'a', image: 'i' }] } } }));
    const facts = await checkResource({ ...job('hunter2'), operation: 'UPDATE', oldObject: { ...job('before').object, status: { state: 'Running', replicas: 1 } } }, testContext());
    expect(facts?.guards).toMatchObject([{ message: 'spec.template: it cannot be changed once a Job has had pods' }]);
    expect(JSON.stringify(facts)).not.toContain('hunter2');
  });

  it.each(['https://hooks.example:8443/n?to=dpo@bank.example', 'http://hooks.example/n?to=dpo@bank.example', 'MAILTO:dpo@bank.example', 'dpo@bank.example', 'slack:@dpo'])('and %s is not taken for one', async (to) => {
    expect((await checkResource(resourceRequest('TrafficRule', { ...yellow, obligations: [{ type: 'notify', parameters: { to } }] }), testContext()))?.guards).toEqual([]);
  });

  it.each(['https://me:hunter2', 'https://hunter2', 'https://me:hunter2/9+x', 'https://me:#hunter2', 'me:hunter2'])('of a recipient of notices, as %s', async (begin) => {
    const facts = await checkResource(resourceRequest('TrafficRule', { ...yellow, obligations: [{ type: 'notify', parameters: { to: `${begin}@bank.example/hunter2` } }] }), testContext());
    expect(facts?.guards).toMatchObject([{ message: expect.stringContaining('to: "…" has a user or password in it') as string }]);
    expect(JSON.stringify(facts)).not.toContain('hunter2');
  });
});

describe('a TrafficRule that expires', () => {
  const guardsOf = async (at: string) => (await checkResource(resourceRequest('TrafficRule', { ...yellow, obligations: [{ type: 'expire', parameters: { at } }] }), testContext()))?.guards;

  it.each(['2027-02-29T00:00:00Z', '2027-02-31T00:00:00Z', '2027-04-31T23:00:00+02:00'])('is refused with %s, which would be read as a later day', async (at) => {
    expect(await guardsOf(at)).toMatchObject([{ message: expect.stringContaining(`parameters.at: "${at}" is past the end of its month`) as string }]);
  });

  it.each(['2028-02-29T00:00:00Z', '2027-03-31T23:00:00-05:00', '2027-03-01T00:00:00+02:00'])('is taken with %s', async (at) => {
    expect(await guardsOf(at)).toEqual([]);
  });
});

describe('a Dispute that its schema takes and the ledger would not', () => {
  const signed = sample('Dispute').spec as DisputeSpec;
  const { category, remedy, respondent, amount, claim } = signed;
  const draft = { category, remedy, respondent, amount, claim };
  const empty = { ...signed.filings![0]!, evidence: { type: 'receipt' as const } };
  const faults = (spec: DisputeSpec, old?: DisputeSpec) => disputeGuards(spec, old).map(({ message }) => message);

  it('is refused as a draft, before anybody signs it', async () => {
    const guardsOf = async (spec: object) => (await checkResource(resourceRequest('Dispute', spec), testContext()))?.guards;
    expect(await guardsOf(draft)).toEqual([]);
    expect(await guardsOf({ ...draft, claim: 'ü'.repeat(2_049) })).toMatchObject([{ message: expect.stringMatching(/^spec\.claim is .*, expected a string of 1 to 4096 bytes/) }]);
    expect(await guardsOf({ ...draft, evidence: [{ type: 'receipt' }] })).toMatchObject([{ message: expect.stringContaining('spec.evidence[0].bundle is missing') }]);
  });

  it('is refused by the filing or appeal', () => {
    expect(faults(signed)).toEqual([]);
    expect(faults({ ...signed, filings: [...signed.filings!, empty], appeals: [{ ...signed.appeals![0]!, grounds: 'ü'.repeat(2_049) }] }, signed)).toEqual([
      expect.stringContaining('spec.filings[1].evidence.bundle is missing'),
      expect.stringContaining('spec.appeals[0].grounds is'),
    ]);
  });

  it('can still be added to if it was admitted so', () => {
    expect(faults({ ...signed, filings: [...signed.filings!, empty] }, { ...signed, filings: [empty] })).toEqual([]);
  });
});
