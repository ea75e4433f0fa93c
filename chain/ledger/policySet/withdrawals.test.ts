import { beforeEach, expect, it } from 'vitest';
import { evaluate } from '../../../policy/evaluate.js';
import { signWithdrawal } from '../../client/withdrawals.js';
import { stateKeys, type Payloads, type PolicySetPointer } from '../../types.js';
import { clusterPut, exceptionPut, exceptionWithdraw, podFacts, policyPut, rulePut, uidOf } from '../testing/samplePayloads.js';
import { TestChain } from '../testing/testChain.js';
import { keyOf, START, testGenesis } from '../testing/testGenesis.js';
import { policySetAt } from './policySet.js';

/** None of them has an account. */
const APPROVERS = ['dpo', 'ciso', 'ceo'];
const approval = (required: number) => ({ approvers: APPROVERS.map((name) => ({ name, publicKey: keyOf(name).publicKey })), required });
const SOVEREIGNTY = { kind: 'BisoPolicy' as const, name: 'geographic-data-sovereignty', rules: ['eu-data-stays-in-eu'] };
const IN_AN_HOUR = new Date(START + 3_600_000).toISOString();

let chain: TestChain;
beforeEach(() => {
  chain = new TestChain(testGenesis({ protocol: 2 }));
  chain.run('operator', 'cluster.put', { ...clusterPut(), spec: { ...clusterPut().spec, breakGlass: { ...approval(2), maxMinutes: 120 } } });
  chain.run('operator', 'policy.put', policyPut(undefined, { spec: { ...policyPut().spec, exceptionApproval: approval(2) } }));
  chain.run('operator', 'rule.put', rulePut('eu-to-us', { spec: { ...rulePut().spec, light: 'Green', obligations: [], conditions: {}, source: {}, exceptionApproval: approval(1) } }));
});
const set = () => policySetAt(chain.state, chain.record<PolicySetPointer>(stateKeys.currentPolicySet)!.policyHeight)!;
const verdict = () => evaluate(set(), podFacts('pod-1', { pod: { ...podFacts().pod!, pinnedRegions: ['US'] }, time: chain.header.timestamp }));
const signedBy = (...signers: string[]) => exceptionPut('legacy', {}, signers);
const put = (payload: Payloads['exception.put']) => chain.run('operator', 'exception.put', payload);
const withdraw = (signer: string, name = 'legacy') => chain.run('bank', 'exception.withdraw', exceptionWithdraw(name, signer));

it.each([
  ['an exception', {}],
  ['a break-glass', { targets: [], breakGlass: { cluster: clusterPut().name }, expiresAt: IN_AN_HOUR }],
])('%s ends without the operator when too few approvals are left', (_kind, changes) => {
  put(exceptionPut('legacy', changes, ['dpo', 'ciso']));
  expect(verdict().decision).toBe('allow');
  expect(withdraw('dpo')).toMatchObject({ outcome: 'applied', code: 'ApprovalWithdrawn', object: { kind: 'PolicyException', name: 'legacy', uid: uidOf('legacy') }, details: { ended: true } });
  expect([set().exceptions, verdict().decision]).toEqual([[], 'refuse']);
});

it('goes on without a gap while the others are enough, and verdicts name only these', () => {
  put(signedBy(...APPROVERS));
  expect(withdraw('dpo')).toMatchObject({ details: { ended: false } });
  expect(verdict()).toMatchObject({ decision: 'allow', exceptions: [{ approvers: ['ciso', 'ceo'] }] });
  expect(put(signedBy(...APPROVERS))).toMatchObject({ code: 'Withdrawn' });
  expect(put({ ...signedBy('ciso', 'ceo'), generation: 2 }).code).toBe('Updated');
});

it('stays for the rules that are left of those it names', () => {
  const { spec } = policyPut();
  const withRules = (generation: number, ...more: string[]) =>
    chain.run('operator', 'policy.put', policyPut(undefined, { generation, spec: { ...spec, exceptionApproval: approval(2), rules: [...spec.rules, ...more.map((name) => ({ ...spec.rules[0]!, name }))] } }));
  withRules(2, 'dropped');
  put(exceptionPut('legacy', { targets: [{ ...SOVEREIGNTY, rules: [...SOVEREIGNTY.rules, 'dropped'] }] }, APPROVERS));
  withRules(3);
  expect([withdraw('dpo').details, verdict().decision]).toMatchObject([{ ended: false }, 'allow']);
});

it('counts where an exception that is taken lists it, and none is taken with a false one', () => {
  const listing = (chainId: string) => ({ ...exceptionPut('legacy', { withdrawals: [signWithdrawal(chainId, 'legacy', keyOf('dpo'))] }, ['ciso', 'ceo']), generation: 2 });
  put(signedBy('dpo', 'ciso'));
  expect(put(listing('staging'))).toMatchObject({ code: 'InvalidSpec', reason: expect.stringContaining('spec.withdrawals[0].signature') as string });
  expect(put(listing(chain.genesis.chainId))).toMatchObject({ code: 'Updated', reason: expect.stringContaining(`${keyOf('dpo').publicKey} approves no PolicyException legacy`) as string, details: { withdrawn: [keyOf('dpo').publicKey] } });
  expect(put({ ...signedBy('dpo', 'ciso'), generation: 3 }).code).toBe('Withdrawn');
});

it('stays only for the targets that ask for fewer', () => {
  put(exceptionPut('legacy', { targets: [SOVEREIGNTY, { kind: 'TrafficRule', name: 'eu-to-us' }] }, ['dpo', 'ciso']));
  withdraw('dpo');
  expect([set().exceptions?.length, verdict().decision]).toEqual([1, 'refuse']);
});

it.each<[string, Payloads['exception.put']]>([
  ['the same object', signedBy('dpo', 'ciso')],
  ['a later generation', { ...signedBy('dpo', 'ciso'), generation: 2 }],
  ['its file, applied anew', { ...signedBy('dpo', 'ciso'), uid: uidOf('anew') }],
  ['another version that was signed', exceptionPut('legacy', { scope: { namespaces: ['payments', 'batch'] } }, ['ciso', 'dpo'])],
])('is not brought back by %s', (_how, payload) => {
  put(signedBy('dpo', 'ciso'));
  const { transactionId } = withdraw('dpo');
  expect(put(payload)).toMatchObject({ outcome: 'refused', code: 'Withdrawn', reason: expect.stringContaining(transactionId) as string });
  expect(verdict().decision).toBe('refuse');
});

it('leaves no way back to a former text that others signed: neither by a late copy, nor by a backup after the deletion', () => {
  const wide = exceptionPut('legacy', { scope: { namespaces: ['payments', 'batch'] } }, ['ciso', 'ceo']);
  put(wide);
  put({ ...signedBy('dpo', 'ciso'), generation: 2 });
  withdraw('dpo');
  expect(put(wide).code).toBe('RemovedSince');
  chain.run('operator', 'exception.remove', { name: 'legacy', uid: wide.uid });
  expect([put({ ...wide, generation: 3 }).code, verdict().decision]).toEqual(['RemovedSince', 'refuse']);
});

it('lets the object of one that has ended be signed by others', () => {
  put(signedBy('dpo', 'ciso'));
  withdraw('dpo');
  expect([put({ ...signedBy('ciso', 'ceo'), generation: 2 }).code, verdict().decision]).toEqual(['Registered', 'allow']);
});

it('goes by what its own block has made of the policy', () => {
  put(signedBy('dpo', 'ciso'));
  const lowered = policyPut(undefined, { generation: 2, spec: { ...policyPut().spec, exceptionApproval: approval(1) } });
  const { results } = chain.commit([chain.sign('operator', 'policy.put', lowered), chain.sign('bank', 'exception.withdraw', exceptionWithdraw('legacy', 'dpo'))]);
  expect([results[1]!.details, verdict().decision]).toMatchObject([{ ended: false }, 'allow']);
});

it('counts before the exception is applied, and in the same block just after', () => {
  withdraw('dpo');
  expect(put(signedBy('dpo', 'ciso')).code).toBe('Withdrawn');
  const { results } = chain.commit([chain.sign('operator', 'exception.put', signedBy('ciso', 'ceo')), chain.sign('bank', 'exception.withdraw', exceptionWithdraw('legacy', 'ceo'))]);
  expect([results.map(({ code }) => code), set().exceptions]).toEqual([['Registered', 'ApprovalWithdrawn'], []]);
});

it('leaves alone what others approved, and other names', () => {
  put(signedBy('ciso', 'ceo'));
  const before = set().policyHeight;
  expect([withdraw('dpo').code, withdraw('dpo').code, withdraw('ciso', 'other').code]).toEqual(['ApprovalWithdrawn', 'Unchanged', 'ApprovalWithdrawn']);
  expect([set().policyHeight, verdict().decision]).toEqual([before, 'allow']);
  expect(put(exceptionPut('renewed', {}, ['dpo', 'ciso'])).code).toBe('Registered');
});

it.each<[string, Payloads['exception.withdraw']]>([
  ['for another chain', exceptionWithdraw('legacy', 'dpo', 'staging')],
  ['for another name', { ...exceptionWithdraw('other', 'dpo'), name: 'legacy' }],
  ['by another', { ...exceptionWithdraw('legacy', 'ceo'), publicKey: keyOf('dpo').publicKey }],
  ['as an approval', { name: 'legacy', ...signedBy('dpo').spec.approvals[0]! }],
])('is refused when it was signed %s', (_how, payload) => {
  put(signedBy('dpo', 'ciso'));
  expect(chain.run('bank', 'exception.withdraw', payload)).toMatchObject({ outcome: 'refused', code: 'BadWithdrawal' });
  expect(verdict().decision).toBe('allow');
});

it('keeps records of keys that nothing names only for the operator, or where their approval is in force', () => {
  expect(withdraw('stranger')).toMatchObject({ outcome: 'refused', code: 'NotApprover' });
  expect(chain.run('operator', 'exception.withdraw', exceptionWithdraw('other', 'stranger')).code).toBe('ApprovalWithdrawn');
  put(signedBy('dpo', 'ciso', 'stranger'));
  expect(withdraw('stranger').code).toBe('ApprovalWithdrawn');
});

it('an exception that names its chain counts on that alone, also if the name is taken out', () => {
  const staged = exceptionPut('legacy', { chainId: 'staging' }, ['dpo', 'ciso']);
  const { chainId: _chainId, ...stripped } = staged.spec;
  expect(put(staged)).toMatchObject({ code: 'InvalidSpec', reason: expect.stringContaining('spec.chainId') as string });
  expect(put({ ...staged, spec: stripped })).toMatchObject({ code: 'InvalidSpec', reason: expect.stringContaining('spec.approvals[0].signature') as string });
  expect(put(exceptionPut('legacy', { chainId: chain.genesis.chainId }, ['dpo', 'ciso'])).code).toBe('Registered');
});
