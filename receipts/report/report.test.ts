// A report says what the receipts show and nothing else, in OSCAL's form, the same each time, with every statement on its receipts.
import { describe, expect, it } from 'vitest';
import { buildStatement } from '../write/buildStatement.js';
import { testFacts } from '../testing/testReceipts.js';
import type { OperationFacts } from '../write/buildStatement.js';
import { complianceFindings } from './findings.js';
import { htmlReport } from './html.js';
import { nameUuid, oscalReport } from './oscal.js';
import { receiptFile, type ReportHeader } from './reportHeader.js';
import { oscalFault } from './testing/oscalShape.js';

const receipt = (index: number, changes: Partial<OperationFacts>) => buildStatement(testFacts(index, changes)).statement.predicate;
const verdict = (index: number, outcome: 'allowed' | 'refused', details: object, changes: Partial<OperationFacts> = {}) =>
  receipt(index, { outcome, code: outcome, details: { operation: 'CREATE', violations: [], ...details }, ...changes });
const violation = { kind: 'BisoPolicy', name: 'eu-only', rule: 'stays', regulation: 'GDPR Art. 44' };
const allowed = verdict(0, 'allowed', {});
const refused = verdict(1, 'refused', { violations: [violation, { ...violation, rule: 'other' }] });
const placed = receipt(2, { operationType: 'placement.request', outcome: 'applied', code: 'Placed', details: { node: 'eu-1' } });
const byHand = verdict(3, 'refused', { operation: 'BIND' }, { object: { kind: 'Binding', namespace: 'shop', name: 'cart-0' } });
const moved = receipt(4, { operationType: 'reconcile.report', outcome: 'applied', code: 'Reconciled', reason: 'BisoPolicy/eu-only/stays: its node is in US', details: {} });
const stray = receipt(5, { operationType: 'reconcile.report', outcome: 'applied', code: 'Reconciled', reason: 'Guard/NotCertified: pod shop/x runs on us-1 without a certified decision', details: {} });
const excepted = verdict(6, 'allowed', { exceptions: [{ name: 'lab', policy: 'eu-only', approvers: [] }] });
const audited = verdict(8, 'allowed', { violations: [violation] });
const cutShort = verdict(11, 'allowed', { violations: [violation], violationsLeftOut: 1 });
/** The ledger leaves out details that are longer than a receipt (chain/ledger/receiptOf.ts). */
const untold = receipt(12, { outcome: 'allowed', code: 'Admitted', details: { leftOut: 'the statement has 70000 bytes' } });
const unruled = verdict(9, 'refused', { violations: [{ kind: 'TrafficRule', name: 'default', rule: '', regulation: '' }] });
const under = (...agreements: string[]) => verdict(10 + agreements.length, 'allowed', { agreements });
const all = [allowed, refused, placed, byHand];
const terms = { name: 'payments', hash: 'ab'.repeat(32), state: 'InForce', requiredPolicies: ['eu-only', 'encrypted'], regulations: ['GDPR'] };
const header: ReportHeader = { chainId: 'enc-test', namespace: 'shop', from: 1_790_000_000_000, to: 1_790_000_100_000, height: 9, headerHash: 'cd'.repeat(32), receipts: 4, agreement: terms };
const stateOf = (findings: ReturnType<typeof complianceFindings>) => Object.fromEntries(findings.map(({ id, state }) => [id, state]));

describe('complianceFindings', () => {
  const flow = (details: object) => verdict(13, 'allowed', { operation: 'FLOW', ...details }, { operationType: 'flow.decision', object: { kind: 'Flow', namespace: 'shop', name: 'f' } });
  const past = (policy: string, more = 0) => ({ exceptions: Array.from({ length: 1 + more }, () => ({ name: 'fire', kind: 'BisoPolicy', policy })) });
  it.each<[string, Parameters<typeof complianceFindings>[0], string, RegExp]>([
    ['a flow against a policy that only warns', [flow({ violations: [violation] })], 'not-satisfied', /^Policy eu-only was kept$/],
    ['a flow by an exception', [refused, flow(past('eu-only'))], 'satisfied', /^Policy eu-only was kept, but for exceptions$/],
    ['as many exceptions as a receipt lists', [refused, verdict(14, 'allowed', past('other', 15))], 'satisfied', /^Policy eu-only was kept, but for exceptions$/],
    ['one to a BisoPolicy named default', [verdict(1, 'refused', { violations: [{ ...violation, name: 'default' }] }), verdict(14, 'allowed', past('default'))], 'satisfied', /^Policy default was kept, but for exceptions$/],
    ['a pod on a node that is not attested', [{ ...moved, reason: 'EncCluster/eu/attestation: Restricted data runs on eu-1' }], 'not-satisfied', /attested nodes .* their EncCluster demands$/],
  ])('tell of %s', (_, receipts, state, title) => {
    expect(complianceFindings(receipts).filter(({ id }) => id.startsWith('policy-'))).toMatchObject([{ state, title: expect.stringMatching(title) as string }]);
  });

  it.each<[string, Parameters<typeof complianceFindings>, Record<string, string>]>([
    ['refusals keep a policy', [all], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-eu-only': 'satisfied' }],
    ['what an agreement requires is reported on, seen or not', [[], terms], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-encrypted': 'satisfied', 'policy-eu-only': 'satisfied' }],
    ['a pod that had to be moved', [[...all, moved]], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-eu-only': 'not-satisfied' }],
    ['a pod without a decision', [[allowed, stray]], { 'certified-admission': 'not-satisfied', 'certified-placement': 'not-satisfied' }],
    ['a pod let in against a policy that only warns', [[audited]], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-eu-only': 'not-satisfied' }],
    ['a flow that no TrafficRule permits', [[unruled]], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-withoutTrafficRule': 'satisfied' }],
    ['pods under the agreement', [[under('payments'), under()], terms], { agreement: 'satisfied', 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-encrypted': 'satisfied', 'policy-eu-only': 'satisfied' }],
    ['pods under others alone', [[under('lending'), allowed], terms], { agreement: 'not-satisfied', 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-encrypted': 'satisfied', 'policy-eu-only': 'satisfied' }],
    ['a pod let in whose receipt names only some of the policies that it is against', [[cutShort], terms], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-encrypted': 'not-satisfied', 'policy-eu-only': 'not-satisfied' }],
    ['a pod let in whose receipt names none for want of room', [[refused, untold]], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-eu-only': 'not-satisfied' }],
    ['an agreement that has not begun, named beside the one in force', [[verdict(14, 'allowed', { violations: [{ kind: 'Agreement', name: 'successor', rule: 'in-force', regulation: '' }] })]], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied' }],
    ['a placement whose receipt has no room for its details', [[refused, { ...placed, details: { leftOut: 'too long' } }]], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', 'policy-eu-only': 'not-satisfied' }],
    ['an exception', [[excepted]], { 'certified-admission': 'satisfied', 'certified-placement': 'satisfied', exceptions: 'satisfied' }],
  ])('%s', (_what, [predicates, agreement], states) => expect(stateOf(complianceFindings(predicates, agreement))).toEqual(states));

  it('counts nothing that an account sent without the right to', () => {
    expect(complianceFindings([...all, { ...byHand, index: 9, code: 'NotPermitted' }])).toEqual(complianceFindings(all));
  });

  it('tells of verdicts that the validators refused as wrong', () => {
    const wrong = receipt(9, { outcome: 'refused', code: 'VerdictMismatch', details: undefined });
    const [admission] = complianceFindings([allowed, wrong]);
    expect(admission).toMatchObject({ state: 'satisfied', reason: expect.stringMatching(/; the validators refused 1 verdict as wrong$/) as string, evidence: [allowed, wrong] });
  });

  it('counts pods whose receipts have no room for details', () => {
    expect(complianceFindings([allowed, untold])[0]).toMatchObject({ id: 'certified-admission', reason: expect.stringMatching(/^2 pods asked for/) as string, evidence: [allowed, untold] });
  });

  it('claims no more of what ran than receipts tell: that nothing was done about it', () => {
    expect(complianceFindings([refused]).at(-1)).toMatchObject({ id: 'policy-eu-only', reason: '1 request against it refused; nothing that ran had to be dealt with for it' });
  });

  it('rests each finding on its receipts, each once', () => {
    const ids = Object.fromEntries(complianceFindings([...all, moved]).map(({ id, evidence }) => [id, evidence.map(({ index }) => index)]));
    expect(ids).toEqual({ 'certified-admission': [0, 1], 'certified-placement': [2, 3], 'policy-eu-only': [1, 4] });
  });
});

describe('oscalReport', () => {
  it.each([
    ['of a period with receipts', [...all, moved, excepted], terms],
    ['of an empty period without an agreement', [], undefined],
  ])('has the form of OSCAL assessment results, %s', (_what, predicates, agreement) => {
    const { agreement: _, ...bare } = header;
    expect(oscalFault(oscalReport(agreement ? header : bare, complianceFindings(predicates, agreement)))).toBeUndefined();
  });

  it('is the same each time, and another one for another period', () => {
    const write = (changes: Partial<ReportHeader> = {}) => JSON.stringify(oscalReport({ ...header, ...changes }, complianceFindings(all, terms)));
    expect(write()).toBe(write());
    expect(write({ to: header.to + 1 })).not.toBe(write());
    expect(nameUuid('a', 'b')).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-5[0-9a-f]{3}-a[0-9a-f]{3}-[0-9a-f]{12}$/);
  });

  it('keeps its form, and holds no link and no element, whatever receipts say', () => {
    const violations = [{ ...violation, name: 'a b<', regulation: ' GDPR\nArt. 44 ' }];
    const evil = verdict(7, 'refused', { violations }, { reason: '<img src=x> [see](https://evil.example)' });
    const byOperator = receipt(8, { operationType: 'reconcile.report', outcome: 'applied', code: 'Reconciled', reason: 'BisoPolicy/<b>x y/stays: moved', details: {} });
    const report = oscalReport(header, complianceFindings([evil, byOperator]));
    expect(oscalFault(report)).toBeUndefined();
    expect(JSON.stringify(report)).not.toMatch(/(?<!\\)[<[](?:img|b>|see)/);
  });

  it('is found out by the check of its form when it is not', () => {
    const report = oscalReport(header, complianceFindings(all));
    delete (report['assessment-results'] as Record<string, unknown>)['import-ap'];
    expect(oscalFault(report)).toMatch(/import-ap/);
  });
});

describe('htmlReport', () => {
  it('says when nothing shows that the agreement had to do with the pods', () => {
    const page = (...predicates: (typeof allowed)[]) => htmlReport(header, complianceFindings(predicates, terms));
    expect(page(allowed)).toContain('No receipt of the period tells whether pods were let in under it');
    expect(page(under('payments'))).not.toContain('No receipt of the period tells');
  });
  it('links every receipt and escapes what others wrote', () => {
    const evil = verdict(7, 'refused', { violations: [violation] }, { reason: '<script>alert(1)</script>\u202e' });
    const page = htmlReport({ ...header, namespace: '"><img src=x>' }, complianceFindings([...all, evil]));
    for (const { receiptId } of [...all, evil]) expect(page).toContain(`href="${receiptFile(receiptId)}"`);
    expect(page).not.toMatch(/<script|<img|\u202e/);
  });
});

it('counts a pod once, though its move leaves two receipts', () => {
  const [begun, ended, other] = ['a', 'a', 'b'].map((uid, index) => ({ ...moved, index, object: { kind: 'Pod', namespace: 'shop', name: 'cart-0', uid } }));
  expect(complianceFindings([begun!, ended!, other!]).at(-1)).toMatchObject({ reason: expect.stringMatching(/^2 running pods were found/) as string, evidence: { length: 3 } });
});

it('counts each pod of a group as a placement', () => {
  const group = { ...placed, details: { node: 'eu-1', group: [{ podUid: 'a' }, { podUid: 'b' }] } };
  expect(complianceFindings([placed, group]).find(({ id }) => id === 'certified-placement')!.reason).toMatch(/^3 placements/);
});
