import { describe, expect, it } from 'vitest';
import type { TrafficRuleSpec } from '../api/index.js';
import { invertedLimits, openedByConditions, overlappingRules, permittingRules, refusingPolicies, shadowingRules, unmeasuredConditions } from './overlaps.js';
import { aPolicySet, aRule, aTrafficRule, euOnly } from './testing/builders.js';
import type { PolicySet } from './types.js';

const with_ = (...rules: PolicySet['rules']) => aPolicySet({ rules });
const red = (name: string, more: Parameters<typeof aTrafficRule>[1] = {}) => aTrafficRule(name, { light: 'Red', ...more });

describe('overlappingRules', () => {
  it('names the other rule, an example request and who decides', () => {
    const applied = aTrafficRule('open', { destination: { regions: ['US'] } });
    expect(overlappingRules(with_(red('stop', { source: { classifications: ['Restricted'] } })), applied)).toEqual([
      'overlaps TrafficRule stop (Red), e.g. Process of Restricted data US → US: stop (Red) decides',
    ]);
  });
  it('says of which pods the example holds', () => {
    const applied = aTrafficRule('open', { source: { podSelector: { matchLabels: { app: 'a' } }, namespaceSelector: { matchExpressions: [{ key: 'team', operator: 'In', values: ['x', 'y'] }] } } });
    const other = red('stop', { source: { podSelector: { matchExpressions: [{ key: 'tls', operator: 'DoesNotExist' }] } } });
    expect(overlappingRules(with_(other), applied)).toEqual([expect.stringContaining(' (of pods with app=a,!tls in namespaces with team in (x,y)): stop (Red) decides')]);
  });
  it.each<[string, Parameters<typeof aTrafficRule>[1], Parameters<typeof aTrafficRule>[1]]>([
    ['of the same light', { light: 'Red' }, {}],
    ['about other classes', { source: { classifications: ['Public'] } }, { source: { classifications: ['Restricted'] } }],
    ['about other regions', { source: { regions: ['EU'] } }, { source: { regions: ['US'] } }],
    ['about other pods', { source: { podSelector: { matchLabels: { app: 'a' } } } }, { source: { podSelector: { matchLabels: { app: 'b' } } } }],
    ['about pods that must not have what the others have', { source: { podSelector: { matchExpressions: [{ key: 'app', operator: 'DoesNotExist' }] } } }, { source: { podSelector: { matchLabels: { app: 'b' } } } }],
    ['about another time of day', { conditions: { timeWindow: { from: '22:00', to: '06:00' } } }, { conditions: { timeWindow: { from: '06:00', to: '22:00' } } }],
    ['about what is not encrypted', { conditions: { encrypted: true } }, { conditions: { encrypted: false } }],
    ['for other rates', { conditions: { expression: 'flow.requestsPerSecond <= 100' } }, { conditions: { expression: 'flow.requestsPerSecond > 100' } }],
    ['for flows from another region than its data', { conditions: { expression: 'data.sourceRegion == "EU"' } }, { conditions: { expression: 'flow.sourceRegion == "US"' } }],
    ['whose expression is for what is not encrypted', { conditions: { encrypted: true } }, { conditions: { expression: '!flow.encrypted' } }],
    ['whose expression is about other pods', { source: { podSelector: { matchLabels: { app: 'a' } } } }, { conditions: { expression: '!has(pod.labels.app)' } }],
    ['about operations of other types', { operationTypes: ['Store'] }, { operationTypes: ['Transfer'] }],
  ])('says nothing of a rule %s', (_name, applied, other) => {
    expect(overlappingRules(with_(red('other', other)), aTrafficRule('applied', applied))).toEqual([]);
  });
  it.each([
    ['flow.destinationRegion == "APAC" && data.classification != "Public"', 'Process of Internal data US → APAC'],
    ['flow.destinationRegion == "Global"', 'Process of Public data US → Global'],
    ['flow.requestsPerSecond >= 100', 'Process of Public data US → US'],
    ['flow.requestsPerSecond / 2 > 100', 'Process of Public data US → US'],
  ])('gives an example that %s does not rule out', (expression, example) => {
    const applied = aTrafficRule('slow', { conditions: { expression: 'flow.requestsPerSecond <= 100' } });
    expect(overlappingRules(with_(red('other', { conditions: { expression } })), applied)).toEqual([expect.stringContaining(`e.g. ${example}: `)]);
  });
  it('knows that a rule matches who lacks the label that its expression reads', () => {
    const unlabelled = red('other', { source: { podSelector: { matchExpressions: [{ key: 'tier', operator: 'DoesNotExist' }] } } });
    expect(overlappingRules(with_(unlabelled), aTrafficRule('gold', { conditions: { expression: 'pod.labels.tier == "gold"' } }))).toHaveLength(1);
  });
  it('says nothing of a rule for what others leave, but of one to which they leave nothing', () => {
    const rest = red('rest', { priority: 0 });
    const some = aTrafficRule('some', { source: { regions: ['EU'] } });
    expect([...overlappingRules(with_(rest), some), ...overlappingRules(with_(some), rest)]).toEqual([]);
    expect(overlappingRules(with_(rest), aTrafficRule('all'))).toEqual([expect.stringMatching(/^overlaps TrafficRule rest .* all \(Green\) decides$/)]);
    expect(overlappingRules(with_(red('equal')), some)).toHaveLength(1);
  });
  it('says nothing of the rule itself, and counts what is too much to read', () => {
    expect(overlappingRules(with_(red('same')), aTrafficRule('same'))).toEqual([]);
    expect(overlappingRules(with_(...Array.from({ length: 9 }, (_, i) => red(`r${i}`))), aTrafficRule('applied')).at(-1)).toBe('and 4 more overlaps');
  });
});

describe('shadowingRules', () => {
  it('says that a rule is never asked', () => {
    expect(shadowingRules(with_(red('all', { priority: 900 })), aTrafficRule('late', { source: { regions: ['EU'] } }))).toEqual([expect.stringMatching(/is never asked: TrafficRule all \(Red\) decides first .*; raise its priority above 900/)]);
  });
  it.each<[string, Parameters<typeof aTrafficRule>[1]]>([
    ['comes after it', { priority: 1 }],
    ['is of the same light', { light: 'Green', priority: 900 }],
    ['is about less', { priority: 900, source: { classifications: ['Public'] } }],
    ['holds at some times only', { priority: 900, conditions: { encrypted: true } }],
    ['selects some pods only', { priority: 900, source: { podSelector: { matchLabels: { a: 'b' } } } }],
    ['is about some destinations only', { priority: 900, destination: { classifications: ['Restricted'] } }],
  ])('says nothing when the other %s', (_name, other) => expect(shadowingRules(with_(red('other', other)), aTrafficRule('applied'))).toEqual([]));
});

describe('two Yellow rules for one flow', () => {
  const tls = (ports: string) => ({ type: 'encrypt' as const, parameters: { ports } });
  const expire = { type: 'expire' as const, parameters: { after: '1h' } };
  const yellow = (name: string, obligations: PolicySet['rules'][number]['spec']['obligations'], priority = 100) => aTrafficRule(name, { light: 'Yellow', obligations, priority });
  it('are told of when the name decides which obligations hold', () => {
    const [a, b] = [yellow('a', [tls('443')]), yellow('b', [tls('5432'), expire])];
    const says = expect.stringContaining('a (Yellow) decides by its name, without encrypt, expire of b; give one of them a higher priority') as string;
    expect([...overlappingRules(with_(a), b), ...overlappingRules(with_(b), a)]).toEqual([says, says]);
    expect(shadowingRules(with_(a), b)).toEqual([expect.stringMatching(/^is never asked: TrafficRule a /)]);
  });
  it('are not when no obligation is lost, or a priority says which', () => {
    const [all, some] = [yellow('a', [expire, tls('443')]), yellow('b', [tls('443')])];
    expect([...overlappingRules(with_(all), some), ...shadowingRules(with_(all), some), ...overlappingRules(with_(all), yellow('c', [tls('22')], 200))]).toEqual([]);
  });
});

describe('openedByConditions', () => {
  const yellow = (more: Parameters<typeof aTrafficRule>[1] = {}) => aTrafficRule('safe', { source: { regions: ['EU'] }, light: 'Yellow', obligations: [{ type: 'encrypt', parameters: {} }], conditions: { healthy: true }, ...more });
  it('says what goes without obligations when a Yellow rule does not decide', () => {
    expect(openedByConditions(with_(), yellow())).toEqual([expect.stringContaining('otherwise Process of Public data EU → US is Green')]);
  });
  const inNamespace = (...values: string[]) => ({ source: { namespaceSelector: { matchExpressions: [{ key: 'name', operator: 'In' as const, values }] } } });
  const during = (from: string, to: string) => ({ conditions: { timeWindow: { from, to } } });
  it.each<[string, PolicySet, ReturnType<typeof yellow>]>([
    ['has conditions of its own', with_(red('else', during('22:00', '06:00'))), yellow()],
    ['leaves some hours', with_(red('else', during('22:00', '06:00'))), yellow(during('08:00', '22:00'))],
    ['is about another namespace', with_(red('else', inNamespace('lab'))), yellow(inNamespace('shop'))],
    ['is about some namespaces only', with_(red('else', inNamespace('lab'))), yellow()],
  ])('says so too beside a rule that %s', (_name, set, applied) => expect(openedByConditions(set, applied)).toHaveLength(1));
  it.each<[string, PolicySet, ReturnType<typeof yellow>]>([
    ['has another for its namespace', with_(red('else', { priority: 1, ...inNamespace('lab', 'shop') })), yellow(inNamespace('shop'))],
    ['has a Red one for the opposite', with_(red('else', { conditions: { healthy: false } })), yellow()],
    ['has another for the rest of the day', with_(red('else', during('22:00', '06:00'))), yellow(during('06:00', '22:00'))],
    ['always decides', with_(), yellow({ conditions: {} })],
    ['has another below it', with_(red('else', { priority: 1 })), yellow()],
    ['is about data that stays where nothing permits it', with_(), yellow({ source: { regions: ['EU'], classifications: ['Restricted'] } })],
    ['is Red', with_(), red('stop', { conditions: { healthy: false } })],
  ])('says nothing of a rule that %s', (_name, set, applied) => expect(openedByConditions(set, applied)).toEqual([]));
});

it('tells of a Red rule that forbids what keeps to a limit, and of no other', () => {
  const conditions = { maxRequestsPerSecond: 100 };
  expect(invertedLimits(red('fast', { conditions }))).toEqual([expect.stringMatching(/^closes the flows that keep to maxRequestsPerSecond, and no others/)]);
  expect([...invertedLimits(red('sick', { conditions: { healthy: false } })), ...invertedLimits(aTrafficRule('slow', { conditions }))]).toEqual([]);
});

it.each<[Partial<TrafficRuleSpec>, RegExp | undefined]>([
  [{ conditions: { maxBytesPerSecond: 1 } }, /^asks for maxBytesPerSecond, .* opens none of their flows, unless the network enforces rate-limit;/],
  [{ light: 'Red', conditions: { expression: '!flow.healthy' } }, /^asks for flow.healthy, .* closes their flows/],
  [{ light: 'Red', conditions: { healthy: false, expression: 'request.operation == "FLOW"' } }, undefined],
  [{ conditions: { expression: 'flow\n  .healthy' } }, /^asks for flow.healthy, /],
  [{ conditions: { expression: 'data.classification != "flow.healthy"' } }, undefined],
  [{ conditions: { encrypted: true } }, undefined],
])('tells of what nothing measures of pods: %j', (spec, told) => {
  const under = (protocol: number) => unmeasuredConditions(aPolicySet({ protocol }), aTrafficRule('r', spec));
  expect([under(1), under(2)]).toEqual([[], told ? [expect.stringMatching(told)] : []]);
});

it('tells of a rule about ends that are not cleared for the data', () => {
  const applied = red('uncleared', { source: { classifications: ['Restricted'] }, destination: { classifications: ['Public'] } });
  const example = 'Process of Restricted data US → US, to an end cleared for Public';
  expect(shadowingRules(with_(aTrafficRule('all', { priority: 900 })), applied)).toEqual([expect.stringContaining(`e.g. ${example};`)]);
  expect(overlappingRules(with_(aTrafficRule('all')), applied)).toEqual([`overlaps TrafficRule all (Green), e.g. ${example}: uncleared (Red) decides`]);
});

describe('a TrafficRule that permits what a policy refuses', () => {
  const toUs = aTrafficRule('to-us', { source: { regions: ['EU'] }, destination: { regions: ['US'] } });
  it('is told of whichever of them is applied', () => {
    const flow = 'Process of Confidential data EU → US';
    expect(refusingPolicies(aPolicySet({ policies: [euOnly] }), toUs)).toEqual([`permits what BisoPolicy geographic-data-sovereignty/eu-data-stays-in-eu refuses, e.g. ${flow}: it stays refused`]);
    expect(permittingRules(with_(toUs), euOnly)).toEqual([`rule eu-data-stays-in-eu refuses what TrafficRule to-us (Green) permits, e.g. ${flow}: it is refused`]);
  });
  it.each<[string, Parameters<typeof aTrafficRule>[1], Partial<typeof euOnly.spec>]>([
    ['is Red', { light: 'Red' }, {}],
    ['is about other classes', { source: { classifications: ['Internal'] } }, {}],
    ['stays where the policy lets data be', { source: { regions: ['EU'] }, destination: { regions: ['EU'] } }, {}],
    ['is about other pods', { source: { podSelector: { matchLabels: { app: 'a' } } } }, { rules: [aRule({ match: { podSelector: { matchLabels: { app: 'b' } } }, requirement: { regions: ['EU'] } })] }],
    ['meets a policy that only audits', {}, { violationAction: 'audit' }],
    ['meets one that lets data be anywhere', {}, { rules: [aRule({ requirement: { regions: ['Global'] } })] }],
  ])('is not there when the rule %s', (_name, rule, policy) => {
    expect(refusingPolicies(aPolicySet({ policies: [{ ...euOnly, spec: { ...euOnly.spec, ...policy } }] }), aTrafficRule('r', rule))).toEqual([]);
  });
});
