// A namespace may come under enforcement; it does not leave it.
import { describe, expect, it } from 'vitest';
import { LABELS } from '../../api/labels.js';
import { admissionFacts } from '../../chain/ledger/admission/admissionShapes.js';
import { clusterSpec, ENFORCED, resourceRequest, testContext, testRequest } from '../testing/samples.js';
import { checkEviction } from './eviction.js';
import { warnOfSelected } from './freedNamespaces.js';
import { checkNamespace, warnOfEnforcement } from './namespace.js';

const namespace = (labels: Record<string, string>, name = 'shop') => ({ metadata: { name, uid: 'n1', labels } });
const update = (before: Record<string, string> | null, after: Record<string, string>, name = 'shop') =>
  testRequest({
    kind: { group: '', version: 'v1', kind: 'Namespace' },
    resource: { group: '', version: 'v1', resource: 'namespaces' },
    namespace: name,
    name,
    operation: before ? 'UPDATE' : 'CREATE',
    object: namespace(after, name),
    oldObject: before && namespace(before, name),
  });

const by = (user: string, request: ReturnType<typeof update>) => ({ ...request, user });
const filled = (count: number) => ({ ...ENFORCED, ...Object.fromEntries(Array.from({ length: count }, (_, index) => [`l${index}`, ''])) });

describe('checkNamespace', () => {
  it.each<[string, ReturnType<typeof update>, string[] | null]>([
    ['created outside', update(null, {}), null],
    ['created under enforcement', update(null, ENFORCED), []],
    ['brought under enforcement', update({}, ENFORCED), []],
    ['unlabelled', update(ENFORCED, {}), ['NamespaceLeavesEnforcement']],
    ['relabelled', update(ENFORCED, { 'enc.metanode.io/enforced': 'false' }), ['NamespaceLeavesEnforcement']],
    ['labelled otherwise', update(ENFORCED, { ...ENFORCED, team: 'a' }), null],
    ['labelled as another party’s', update({ ...ENFORCED, [LABELS.party]: 'bank' }, { ...ENFORCED, [LABELS.party]: 'shop' }), ['NamespaceLeavesPolicy']],
    ['labelled as a party’s', update(ENFORCED, { ...ENFORCED, [LABELS.party]: 'bank' }), null],
    ['put back by the operator', by('operator', update({ ...ENFORCED, [LABELS.party]: 'shop' }, { ...ENFORCED, [LABELS.party]: 'bank' })), null],
    ['put back under enforcement by the operator', by('operator', update({}, ENFORCED)), []],
    [
      'labelled by whoever has the operator’s token',
      by('operator', update({ 'pod-security.kubernetes.io/enforce': 'restricted' }, {})),
      ['OperatorElsewhere'],
    ],
    [
      'enforced by that token, and rid of another label with it',
      by('operator', update({ 'pod-security.kubernetes.io/enforce': 'restricted' }, ENFORCED)),
      ['OperatorElsewhere'],
    ],
    ['taken out of enforcement by that token', by('operator', update(ENFORCED, {})), ['NamespaceLeavesEnforcement']],
    ['rid of its party by that token', by('operator', update({ ...ENFORCED, [LABELS.party]: 'bank' }, ENFORCED)), ['OperatorElsewhere']],
    ['enforced, though its pods are never asked about', update({}, ENFORCED, 'network-plugin'), ['HostNamespace']],
    ['given more labels than a verdict records', update(ENFORCED, filled(256)), ['TooLarge']],
    ['enforced with so many', update({}, filled(256), 'network-plugin'), ['TooLarge', 'HostNamespace']],
    ['enforced with too many that it had before', update({ ...filled(300), [LABELS.enforced]: 'false' }, filled(300)), ['TooLarge']],
    ['rid of some of too many', update(filled(300), filled(280)), null],
    ['exempt by name', update(ENFORCED, {}, 'kube-system'), null],
  ])('%s', async (_name, request, guards) => {
    const facts = await checkNamespace(request, testContext());
    expect(facts && facts.guards.map(({ name }) => name)).toEqual(guards);
    if (facts) expect(() => admissionFacts(facts, 'facts')).not.toThrow();
  });
});

it('records an eviction from a namespace with too many labels, by those that enforce it', async () => {
  const context = { ...testContext(), namespaceLabels: () => Promise.resolve(filled(300)) };
  expect((await checkEviction(testRequest(), context))!.namespace.labels).toEqual(ENFORCED);
});

describe('warnOfEnforcement', () => {
  const warned = (request: ReturnType<typeof update>) => warnOfEnforcement(request, testContext());

  it('tells that what runs in a namespace stops, and what stays open', () => expect(warned(update({}, ENFORCED))).toEqual([expect.stringMatching(/already run in namespace shop have no verdict, and are removed now/), expect.stringMatching(/^NetworkPolicies that are there already stay/)]));
  it.each([
    ['a new namespace', update(null, ENFORCED)],
    ['one that is enforced already', update(ENFORCED, { ...ENFORCED, team: 'a' })],
  ])('says nothing of %s', (_name, request) => expect(warned(request)).toEqual([]));
  it('tells the same of an EncCluster that selects namespaces anew', async () => {
    const selecting = (enforcedNamespaceSelector: object) => warnOfSelected(resourceRequest('EncCluster', { ...clusterSpec, enforcedNamespaceSelector }), testContext());
    expect(await selecting({})).toEqual([expect.stringMatching(/already run in namespace free have/), expect.stringMatching(/^NetworkPolicies /)]);
    expect(await selecting({ matchLabels: ENFORCED })).toEqual([]);
  });
});
