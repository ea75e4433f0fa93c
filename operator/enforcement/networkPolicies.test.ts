// The traffic light as NetworkPolicies: what is Red is closed, what is Yellow is open only where something holds it to its obligations.
import { describe, expect, it } from 'vitest';
import type { TrafficRuleSpec } from '../../api/index.js';
import { LABELS, PLACES, RUNTIME_LABELS } from '../../api/labels.js';
import { enforcedByNetwork, ENFORCES_ANNOTATION } from '../../api/networkEnforces.js';
import { ENCRYPTION_LABEL } from '../../policy/question.js';
import type { AdmissionFacts, PolicySet } from '../../policy/types.js';
import { anException, aPolicySet, aTrafficRule, euOnly, NOON, someFacts } from '../../policy/testing/builders.js';
import type { ClusterDns } from './clusterDns.js';
import { answerTo, labelsAskedFor, nextEnd, nextWindow, wantedPolicies, type Group, type NetworkPolicy } from './networkPolicies.js';

const TIME = NOON;
const facts = (classification: 'Public' | 'Internal' | 'Restricted'): AdmissionFacts => someFacts({ time: NOON, data: { classification } });
const policySet = (): PolicySet => aPolicySet({ policies: [euOnly] });
const group = (set: PolicySet, classification: 'Public' | 'Internal' | 'Restricted', elsewhere: string[] = []): Group =>
  ({ classification, sourceRegion: 'EU', answers: [answerTo(facts(classification), set, { time: TIME, elsewhere: enforcedByNetwork({ [ENFORCES_ANNOTATION]: elsewhere.join() }) })] });
const yellow = (...obligations: { type: string; parameters?: Record<string, string> }[]): PolicySet =>
  aPolicySet({ rules: [aTrafficRule('eu-to-us', { source: { regions: ['EU'] }, destination: { regions: ['US'] }, light: 'Yellow', obligations } as Partial<TrafficRuleSpec>)] });
const wanted = (set: PolicySet, classification: 'Public' | 'Internal' | 'Restricted', elsewhere: string[] = [], anyCut = false) =>
  wantedPolicies('payments', [group(set, classification, elsewhere)], anyCut);
/** Region → ports, or all. */
function openTo(policy: NetworkPolicy): Record<string, number[] | 'all'> {
  const egress = policy.spec.egress as { to: { podSelector?: { matchLabels: Record<string, string> } }[]; ports?: { port: number }[] }[];
  return Object.fromEntries(
    egress.flatMap(({ to, ports }) => {
      const region = to[0]!.podSelector?.matchLabels[RUNTIME_LABELS.region];
      return region === undefined ? [] : [[region, ports?.map(({ port }) => port) ?? ('all' as const)]];
    }),
  );
}

it.each<[string, Partial<TrafficRuleSpec>[], string]>([
  ['closes what a pod of any operation sends', [{ light: 'Red', operationTypes: ['Transfer'] }], 'Red'],
  ['gives way to one of a higher priority about the pod’s own', [{ light: 'Red', operationTypes: ['Transfer'], priority: 1 }, { operationTypes: ['Process'], priority: 2 }], 'Green'],
  ['opens nothing that is closed for the pod’s own', [{ operationTypes: ['Transfer'], priority: 2 }, { light: 'Red', priority: 1 }], 'Red'],
])('a rule about transfers %s', (_what, rules, light) => {
  const set = aPolicySet({ rules: rules.map((rule, index) => aTrafficRule(`r${index}`, rule)) });
  expect(group(set, 'Internal').answers[0]!.flows.map((flow) => flow.light)).toEqual([light, light, light]);
});

it('and is not silenced, for data of Global, by a rule about another pair of regions', () => {
  const encrypted = aTrafficRule('eu-tls', { source: { regions: ['EU'] }, priority: 2, light: 'Yellow', obligations: [{ type: 'encrypt', parameters: {} }] });
  const set = aPolicySet({ rules: [encrypted, aTrafficRule('us-stays', { source: { regions: ['US'] }, priority: 1, light: 'Red', operationTypes: ['Transfer'] })] });
  const { flows } = answerTo(someFacts({ data: { classification: 'Internal', sourceRegion: 'Global' } }), set, { time: TIME, elsewhere: new Set() });
  expect(flows.map(({ open }) => open)).toEqual([false, false, false]);
});

it('what a pinned pod sends is held to a second approval as any other’s', () => {
  const set = aPolicySet({ protocol: 2, rules: [aTrafficRule('r', { light: 'Yellow', operationTypes: ['Transfer'], obligations: [{ type: 'second-approval', parameters: {} }] })] });
  const { flows } = answerTo(someFacts({ data: { classification: 'Internal' }, pod: { pinnedRegions: ['US'] } }), set, { time: TIME, elsewhere: new Set(['second-approval']) });
  expect(flows.map(({ open }) => open)).toEqual([true, true, true]);
});

describe('wantedPolicies', () => {
  it('lets pods ask for names where the cluster answers, as pods of another namespace and port on OpenShift', () => {
    const egress = (dns?: ClusterDns) => (wantedPolicies('payments', [group(policySet(), 'Restricted')], false, dns)[0]!.spec.egress as unknown[])[0];
    const both = (port: number) => [{ port, protocol: 'UDP' }, { port, protocol: 'TCP' }];
    const pods = (name: string) => ({ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } });
    expect(egress()).toEqual({ to: [pods('kube-system'), { ipBlock: { cidr: '169.254.0.0/16' } }], ports: both(53) });
    expect(egress({ namespace: { 'kubernetes.io/metadata.name': 'openshift-dns' }, cidrs: [], ports: [5353] })).toEqual({ to: [pods('openshift-dns')], ports: both(5353) });
  });

  it('keeps Restricted data of the EU in the EU, and leaves alone what may go anywhere', () => {
    const [policy, ...rest] = wanted(policySet(), 'Restricted');
    expect(rest).toEqual([]);
    expect(policy).toMatchObject({
      metadata: { name: 'enc-flows-restricted-eu', namespace: 'payments' },
      spec: {
        podSelector: {
          matchLabels: { [LABELS.dataClassification]: 'Restricted', [LABELS.dataRegion]: 'EU' },
          matchExpressions: [{ key: RUNTIME_LABELS.cut, operator: 'DoesNotExist' }],
        },
        policyTypes: ['Egress'],
      },
    });
    expect(openTo(policy!)).toEqual({ EU: 'all' });
    expect(wanted(policySet(), 'Public')).toEqual([]);
  });

  it.each<[string, { type: string; parameters?: Record<string, string> }[], string[], number[] | 'all' | undefined]>([
    ['encryption is held to by ports', [{ type: 'encrypt' }], [], [443, 8443]],
    ['by those that the rule names', [{ type: 'encrypt', parameters: { ports: '5432,443' } }], [], [5432, 443]],
    ['none of which is a port', [{ type: 'encrypt', parameters: { ports: 'https' } }], [], undefined],
    ['two that have no port in common', [{ type: 'encrypt', parameters: { ports: '443' } }, { type: 'encrypt', parameters: { ports: '5432' } }], [], undefined],
    ['a notice that can be sent', [{ type: 'notify', parameters: { to: 'https://dpo.example/' } }], [], 'all'],
    ['one that cannot', [{ type: 'notify', parameters: { to: 'dpo@bank.example' } }], [], undefined],
    ['which no network can send', [{ type: 'notify', parameters: { to: 'dpo@bank.example' } }], ['notify'], undefined],
    ['what nothing enforces ends the flow', [{ type: 'rate-limit' }, { type: 'encrypt' }], [], undefined],
    ['unless the cluster says what does', [{ type: 'rate-limit' }, { type: 'encrypt' }], ['rate-limit'], [443, 8443]],
    ['an end that is to come', [{ type: 'expire', parameters: { at: '2026-06-01T12:00:01Z' } }], [], 'all'],
    ['a time that has not passed since the pod came', [{ type: 'expire', parameters: { after: '1m' } }], [], 'all'],
    ['a time that has', [{ type: 'expire', parameters: { after: '0s' } }], [], undefined],
    ['an end that has come', [{ type: 'expire', parameters: { at: '2026-06-01T12:00:00Z' } }], [], undefined],
    ['the first of two ends, which has passed', [{ type: 'expire', parameters: { after: '0s', at: '2027-01-01T00:00:00Z' } }], [], undefined],
    ['the first of two ends, which has come', [{ type: 'expire', parameters: { after: '1h', at: '2026-06-01T12:00:00Z' } }], [], undefined],
    ['which no network can put off', [{ type: 'expire', parameters: { at: '2026-06-01T12:00:00Z' } }], ['expire'], undefined],
  ])('%s', (_name, obligations, elsewhere, us) => {
    expect(openTo(wanted(yellow(...obligations), 'Internal', elsewhere)[0]!)).toEqual({ EU: 'all', APAC: 'all', ...(us === undefined ? {} : { US: us }) });
  });

  it('closes what lies outside all regions where each of them is permitted by name', () => {
    const permitted = (...regions: ('US' | 'APAC' | 'Global')[]) => aPolicySet({ rules: regions.map((region) => aTrafficRule(`to-${region.toLowerCase()}`, { source: { regions: ['EU'] }, destination: { regions: [region] } })) });
    expect(openTo(wanted(permitted('US', 'APAC'), 'Restricted')[0]!)).toEqual({ EU: 'all', US: 'all', APAC: 'all' });
    expect(wanted(permitted('Global'), 'Restricted')).toEqual([]);
  });

  it('leaves pods that one selector cannot tell apart only the ports that all of them may use', () => {
    const answers = ['443,5432', '443,8443'].flatMap((ports) => group(yellow({ type: 'encrypt', parameters: { ports } }), 'Internal').answers);
    expect(openTo(wantedPolicies('payments', [{ classification: 'Internal', sourceRegion: 'EU', answers }], false)[0]!)['US']).toEqual([443]);
  });

  it('goes by the time of day that it is, not by that of the pod’s admission', () => {
    const set = aPolicySet({ rules: [aTrafficRule('nights', { light: 'Red', conditions: { timeWindow: { from: '18:00', to: '08:00' } } })] });
    const isOpenAfter = (hours: number) => answerTo(facts('Internal'), set, { time: TIME + hours * 3_600_000, elsewhere: new Set() }).flows.some(({ open }) => open);
    expect([isOpenAfter(1), isOpenAfter(7)]).toEqual([true, false]);
  });

  it('says by whose word a flow is open', () => {
    const [policy] = wanted(yellow({ type: 'rate-limit' }), 'Internal', ['rate-limit']);
    expect(policy!.metadata.annotations!['runtime.enc.metanode.io/lights']).toContain('the EncCluster says that its network enforces rate-limit');
  });

  it('cuts off by label, in both directions, and nothing else opens what is cut', () => {
    const [cut, flows] = wanted(policySet(), 'Restricted', [], true);
    expect(cut).toMatchObject({ metadata: { name: 'enc-cut' }, spec: { podSelector: { matchLabels: { [RUNTIME_LABELS.cut]: 'true' } }, policyTypes: ['Ingress', 'Egress'] } });
    expect(cut!.spec).not.toHaveProperty('egress');
    expect(JSON.stringify(flows!.spec)).toContain('DoesNotExist');
  });

  it('says when a time of day next begins or ends', () => {
    const rules = [['08:00', '18:00'], ['22:00', '12:00']].map(([from, to], index) => aTrafficRule(`r${index}`, { conditions: { timeWindow: { from: from!, to: to! } } }));
    expect(nextWindow({ rules }, TIME)).toBe(Date.parse('2026-06-01T18:00:00Z'));
    expect(nextWindow({ rules }, Date.parse('2028-02-29T22:00:00Z'))).toBe(Date.parse('2028-03-01T08:00:00Z'));
    expect(nextWindow(policySet(), TIME)).toBeUndefined();
  });

  it('says when a flow ends next', () => {
    expect(nextEnd([group(yellow({ type: 'expire', parameters: { at: '2026-06-01T12:00:01Z' } }), 'Internal')], TIME)).toBe(TIME + 1_000);
    expect(nextEnd([group(yellow({ type: 'encrypt' }), 'Internal')], TIME)).toBeUndefined();
  });
});

describe('whom an answer obliges to tell', () => {
  const notify = { type: 'notify', parameters: { to: 'https://dpo.example/' } };
  const tell = (...obligations: Parameters<typeof yellow>) => answerTo(facts('Internal'), yellow(...obligations), { time: TIME, elsewhere: new Set() }).tell;
  it('the recipient of each open flow', () => expect(tell(notify, { type: 'encrypt' })).toEqual([{ to: 'https://dpo.example/', rule: 'eu-to-us', destinationRegion: 'US' }]));
  it('nobody of one that is closed for another reason', () => expect(tell(notify, { type: 'rate-limit' })).toEqual([]));
});

describe('labelsAskedFor', () => {
  const rule = (spec: object) => aPolicySet({ rules: [aTrafficRule('r', spec as Partial<TrafficRuleSpec>)] });
  it.each<[string, PolicySet, string[] | undefined]>([
    ['the one that says whether flows are encrypted', policySet(), ['enc.metanode.io/encryption-in-transit']],
    ['those that a rule selects by, too', rule({ source: { podSelector: { matchLabels: { app: 'a' }, matchExpressions: [{ key: 'tier', operator: 'Exists' }] } } }), ['enc.metanode.io/encryption-in-transit', 'app', 'tier']],
    ['any where an exception may select by them', aPolicySet({ exceptions: [anException('e')] }), undefined],
    ['any where an expression may read them', rule({ conditions: { expression: 'true' } }), undefined],
  ])('%s', (_name, set, keys) => expect(labelsAskedFor(set) && [...labelsAskedFor(set)!]).toEqual(keys));
});

it.each<[string, Partial<TrafficRuleSpec>, Parameters<typeof someFacts>[0], string[]]>([
  ['permits declared flows, and none is', { conditions: { expression: 'flow.destinationRegion in data.destinationRegions' } }, {}, ['EU']],
  ['permits declared flows', { conditions: { expression: 'flow.destinationRegion in data.destinationRegions' } }, { data: { destinationRegions: ['US'] } }, ['EU', 'US']],
  ['permits all unless one to APAC is declared', { conditions: { expression: '!("APAC" in data.destinationRegions)' } }, {}, ['EU', 'US']],
  ['takes a destination for granted', { light: 'Red', conditions: { expression: 'data.destinationRegions[0] == "US"' } }, { data: { classification: 'Internal' } }, ['APAC', 'EU']],
  ['forbids pods in the US to send on', { light: 'Red', destination: { regions: ['APAC'] }, conditions: { expression: '"US" in pod.pinnedRegions' } }, { data: { classification: 'Internal' }, pod: { pinnedRegions: ['US'] } }, ['EU', 'US']],
])('an expression reads the pod as it is: one that %s', (_what, rule, pod, open) => {
  const answers = [answerTo(someFacts(pod), aPolicySet({ rules: [aTrafficRule('rule', rule)] }), { time: TIME, elsewhere: new Set() })];
  const [policy] = wantedPolicies('payments', [{ classification: 'Restricted', sourceRegion: 'EU', answers }], false);
  expect(Object.keys(openTo(policy!)).toSorted()).toEqual(open);
});

describe('conditions that nothing keeps', () => {
  const encrypt = (ports: string) => [{ type: 'encrypt' as const, parameters: { ports } }];
  function toUs(rule: Partial<TrafficRuleSpec>, classification: 'Internal' | 'Restricted', { elsewhere = [] as string[], protocol = 2 } = {}) {
    const set = aPolicySet({ protocol, rules: [aTrafficRule('rule', { destination: { regions: ['US'] }, ...rule })] });
    const pod = someFacts({ data: { classification }, pod: { labels: { [ENCRYPTION_LABEL]: 'required' } } });
    return answerTo(pod, set, { time: TIME, elsewhere: new Set(elsewhere) }).flows[PLACES.indexOf('US')]!;
  }

  it.each<[string, Partial<TrafficRuleSpec>, 'Internal' | 'Restricted', string[], number[] | 'all' | 'closed']>([
    ['a rate opens nothing', { conditions: { maxRequestsPerSecond: 1 } }, 'Restricted', [], 'closed'],
    ['nor in an expression', { conditions: { expression: 'flow.bytesPerSecond < 10' } }, 'Restricted', [], 'closed'],
    ['nor a budget', { conditions: { minimumBudget: '5 BPI' } }, 'Restricted', ['rate-limit'], 'closed'],
    ['nor health', { conditions: { healthy: true } }, 'Restricted', [], 'closed'],
    ['a rate that the network limits does', { conditions: { maxRequestsPerSecond: 1 } }, 'Restricted', ['rate-limit'], 'all'],
    ['what a Red rule asks for may be so', { light: 'Red', conditions: { healthy: false } }, 'Internal', [], 'closed'],
    ['unless it is about the service’s flows', { light: 'Red', conditions: { healthy: false, expression: 'request.operation == "FLOW"' } }, 'Internal', [], 'all'],
    ['obligations stay where the default has none', { light: 'Yellow', conditions: { healthy: true }, obligations: encrypt('443') }, 'Internal', [], [443]],
    ['the label that says encrypted opens TLS ports', { conditions: { encrypted: true } }, 'Restricted', [], [443, 8443]],
    ['also past a Red rule', { light: 'Red', conditions: { expression: '!flow.encrypted' } }, 'Internal', [], [443, 8443]],
    ['those that the rule names', { light: 'Yellow', conditions: { encrypted: true }, obligations: encrypt('5432') }, 'Restricted', [], [5432]],
    ['all where the network encrypts', { conditions: { encrypted: true } }, 'Restricted', ['encrypt'], 'all'],
    ['all where they are open without it', { conditions: { encrypted: true } }, 'Internal', [], 'all'],
  ])('%s', (_what, rule, classification, elsewhere, expected) => {
    const { open, ports } = toUs(rule, classification, { elsewhere });
    expect(open ? (ports ?? 'all') : 'closed').toEqual(expected);
  });

  it('are named as the reason', () => {
    expect(toUs({ conditions: { healthy: true } }, 'Restricted').why).toContain('nothing measures rate, budget or health');
    expect(toUs({ conditions: { encrypted: true } }, 'Restricted').why).toContain('by rule rule it has to be encrypted');
  });

  it('open as they did until the network has voted for version 2', () => {
    expect(toUs({ conditions: { healthy: true, encrypted: true } }, 'Restricted', { protocol: 1 })).toMatchObject({ open: true, ports: null });
  });
});
