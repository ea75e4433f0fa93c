// What a party does while a case is open, to escape its outcome or to keep the other from its right; by the rules of version 2.
import { beforeEach, describe, expect, it } from 'vitest';
import { canonicalJson } from '../../../crypto/canonicalJson.js';
import type { CourtPayloads } from '../../courtTypes.js';
import { governanceKeys } from '../../governanceTypes.js';
import { stateKeys, type NodeRecord } from '../../types.js';
import { isRemoved, removedSubjects } from '../governance/removals.js';
import { Overlay } from '../state.js';
import { DAY, GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { nodeCommit } from '../testing/samplePayloads.js';
import { BPI, keyOf } from '../testing/testGenesis.js';

let chain: GovernedChain;
function begin(protocol = 2, parameters = {}): void {
  chain = new GovernedChain(governedGenesis({ protocol, economy: { ...governedGenesis().economy!, parameters } }));
  chain.registerArbitrators();
}
beforeEach(() => begin());

const of = (name: string) => keyOf(name).publicKey;
const open = (changes: Partial<CourtPayloads['case.open']>) =>
  chain.run('bank', 'case.open', { category: 'Economic', respondent: of('owner-a'), remedy: 'Compensation', subject: '', amount: 120 * BPI, claim: 'a test', evidence: [], ...changes });
/** By all of the panel; null dismisses. */
const hear = (caseId: string, award: number | null) => chain.judge(caseId, chain.draw(caseId).map(() => award));
const appeal = (caseId: string, by: string) => chain.run(by, 'case.appeal', { caseId, grounds: 'on' }).code;
const close = (caseId: string) => chain.pass(chain.case(caseId).deadline - chain.header.timestamp);
const giveAway = (name: string) => chain.run(name, 'account.transfer', { account: of('owner-b'), amount: chain.account(name).balance - 9_000 });

it('stake on its way out pays an award that its owner has spent on appeals', () => {
  chain.run('owner-a', 'stake.unbond', { amount: 1_000 * BPI });
  const { balance } = chain.account('bank');
  const caseId = open({}).transactionId;
  hear(caseId, 120 * BPI);
  chain.pass(12 * DAY);
  giveAway('owner-a');
  for (const _tier of [2, 3]) {
    expect(appeal(caseId, 'owner-a')).toBe('Appealed');
    hear(caseId, 120 * BPI);
  }
  // But fees.
  expect(chain.account('bank').balance - balance).toBeGreaterThan(119 * BPI);
});

it.each([{ evidenceMs: 15 * DAY }, { appealWindowMs: 2 * DAY, unbondingMs: 2 * DAY }])('stake that is withdrawn after the lawsuit waits for a step that takes longer than that, as with %j', (parameters) => {
  begin(2, parameters);
  const caseId = open({ amount: 900 * BPI }).transactionId;
  chain.run('owner-a', 'stake.unbond', { amount: 1_000 * BPI });
  chain.pass(chain.case(caseId).deadline - chain.header.timestamp - DAY / 2);
  giveAway('owner-a');
  hear(caseId, 900 * BPI);
  expect(chain.case(caseId).held).toBe(900 * BPI);
  close(caseId);
  chain.pass(2 * DAY);
  expect(Math.round(chain.account('owner-a').balance / BPI)).toBe(100);
});

it("another's lawsuit keeps no stake", () => {
  begin(2, { evidenceMs: 15 * DAY });
  open({ respondent: of('owner-b') });
  chain.run('owner-a', 'stake.unbond', { amount: 1_000 * BPI });
  const { balance } = chain.account('owner-a');
  chain.pass(14 * DAY);
  expect(chain.account('owner-a').balance - balance).toBeGreaterThan(999 * BPI);
});

describe('the upper limit of an award is not lowered', () => {
  const awarded = (caseId: string) => chain.case(caseId).decisions.at(-1)!.award / BPI;
  beforeEach(() => {
    chain.run('owner-a', 'node.commit', nodeCommit('a'));
    giveAway('owner-a');
  });

  it('by nodes that the respondent commits once it is sued', () => {
    const caseId = open({ subject: 'node/a', amount: 2_000 * BPI }).transactionId;
    expect(chain.run('owner-a', 'node.commit', nodeCommit('b')).outcome).toBe('applied');
    hear(caseId, 2_000 * BPI);
    expect(awarded(caseId)).toBe(1_000);
  });

  it('by what the tier before took of the stake', () => {
    const caseId = open({ amount: 900 * BPI }).transactionId;
    hear(caseId, 600 * BPI);
    appeal(caseId, 'bank');
    hear(caseId, 900 * BPI);
    expect([awarded(caseId), chain.case(caseId).held / BPI]).toEqual([900, 900]);
  });

  it.each([[null, undefined], [1_000, 500]])("by another case; if that ends with %s BPI, the record says that %s were not paid", (second, unpaid) => {
    const other = open({ amount: 1_000 * BPI }).transactionId;
    chain.pass(DAY / 24);
    const caseId = open({ amount: 500 * BPI }).transactionId;
    hear(other, 1_000 * BPI);
    hear(caseId, 500 * BPI);
    appeal(other, 'owner-a');
    hear(other, second && second * BPI);
    close(caseId);
    const { state, unpaid: missing } = chain.case(caseId);
    expect([state, awarded(caseId), missing && Math.round(missing / BPI)]).toEqual(['Closed', 500, unpaid]);
  });
});

it.each([[1, true], [2, false]])("whose account has offended shares in another's penalty by version %i: %s", (protocol, shares) => {
  begin(protocol);
  chain.run('owner-b', 'node.commit', nodeCommit('b'));
  const { appealUntil } = chain.penalise({ account: of('owner-a'), subject: 'node/a', offence: 'resourceFraud', evidence: 'a test' });
  chain.pass(DAY);
  chain.penalise({ account: of('owner-b'), subject: `account/${of('owner-b')}`, offence: 'resourceFraud', evidence: 'a test' });
  const { balance } = chain.account('owner-b');
  chain.pass(appealUntil - chain.header.timestamp);
  expect(chain.account('owner-b').balance - balance > BPI).toBe(shares);
});

describe('a claimant that is awarded less than it claims', () => {
  it.each([[1, 0, 'NotPermitted'], [2, 0, 'Appealed'], [2, 120, 'NotPermitted']])('by version %i, with %i BPI of 120, is %s', (protocol, award, code) => {
    begin(protocol);
    const caseId = open({}).transactionId;
    hear(caseId, award * BPI);
    expect(appeal(caseId, 'bank')).toBe(code);
  });

  it('pays for its appeal itself, not with what is held of the respondent', () => {
    const caseId = open({}).transactionId;
    hear(caseId, 50 * BPI);
    const { balance } = chain.account('bank');
    appeal(caseId, 'bank');
    expect([chain.case(caseId).held, Math.round((balance - chain.account('bank').balance) / BPI)]).toEqual([50 * BPI, 40]);
  });

  it.each([[60, true], [50, false], [null, false]])('has its deposit back if the next tier makes %s BPI of 50: %s', (award, isBack) => {
    const caseId = open({}).transactionId;
    hear(caseId, 50 * BPI);
    appeal(caseId, 'bank');
    const { balance } = chain.account('bank');
    hear(caseId, award && award * BPI);
    expect(chain.account('bank').balance - balance).toBe(isBack ? 40 * BPI : 0);
  });
});

describe('a node that is renamed while it is sued', () => {
  const keyHash = 'ab'.repeat(32);
  function commit(owner: string, name: string, hasTpm: boolean): string {
    const { code } = chain.run(owner, 'node.commit', nodeCommit(`${owner}-${name}`, { name }));
    if (hasTpm) chain.state.apply([[stateKeys.node(name), canonicalJson({ ...chain.record<NodeRecord>(stateKeys.node(name)), attested: { keyHash } })]]);
    return code;
  }
  const removedNodes = () => [...removedSubjects(new Overlay(chain.state))].filter((subject) => subject.startsWith('node/'));

  it('is known by its TPM, who has taken its name is left alone, and an appeal takes all of that back', () => {
    commit('owner-a', 'bad', true);
    const caseId = open({ category: 'Security', remedy: 'RemoveNode', subject: 'node/bad', amount: 0 }).transactionId;
    chain.run('owner-a', 'node.remove', { name: 'bad' });
    expect([commit('owner-a', 'renamed', true), commit('owner-b', 'bad', false)]).toEqual(['Committed', 'Committed']);
    hear(caseId, 0);
    expect([removedNodes(), commit('owner-a', 'third', false)]).toEqual([['node/renamed'], 'Removed']);
    expect(['node/renamed', 'node/bad'].map((subject) => isRemoved(new Overlay(chain.state), subject))).toEqual([true, false]);
    appeal(caseId, 'owner-a');
    hear(caseId, null);
    expect([removedNodes(), commit('owner-a', 'third', false)]).toEqual([[], 'Committed']);
  });
});

describe('the owner of a removed node', () => {
  it.each<[string, string, 'node-operator' | 'party']>([
    ['lets somebody else operate nodes', 'owner-b', 'node-operator'],
    ['gives it another role', 'owner-a', 'party'],
  ])('does not return by a vote that %s', (_what, name, role) => {
    chain.run('owner-a', 'node.commit', nodeCommit('bad'));
    hear(open({ category: 'Security', remedy: 'RemoveNode', subject: 'node/bad', amount: 0 }).transactionId, 0);
    expect(chain.vote(chain.propose({ kind: 'AccountRoles', account: of(name), roles: [role] }).transactionId, [0, 1, 2]).at(-1)!.code).toBe('Executed');
    expect(chain.record(governanceKeys.removal('node/bad'))).toMatchObject({ owner: of('owner-a') });
  });
});

it('the end of the cluster releases no stake that an open case can award', () => {
  const caseId = open({ respondent: of('node-operator'), amount: 2_000 * BPI }).transactionId;
  chain.vote(chain.propose({ kind: 'Termination', cause: 'legalProhibition' }).transactionId, [0, 1, 2, 3]);
  chain.pass(1_000);
  expect([chain.record<{ state: string }>('termination/state')?.state, chain.account('owner-a').stake]).toEqual(['Terminated', 0]);
  giveAway('node-operator');
  hear(caseId, 2_000 * BPI);
  const { balance } = chain.account('bank');
  close(caseId);
  chain.pass(DAY);
  expect(chain.account('bank').balance - balance).toBe(2_000 * BPI);
  expect(chain.account('node-operator').balance).toBeGreaterThan(2_999 * BPI);
});

it('the notice of the end of the cluster releases no stake that stands behind nodes', () => {
  chain.vote(chain.propose({ kind: 'Termination', cause: 'voluntary' }).transactionId, [0, 1, 2]);
  expect(chain.record('termination/state')).toMatchObject({ state: 'Notice' });
  expect(chain.run('node-operator', 'stake.unbond', { amount: chain.account('node-operator').stake }).code).toBe('InsufficientStake');
});

it('stake that comes back after the end of the cluster can be withdrawn', () => {
  chain.vote(chain.propose({ kind: 'Termination', cause: 'legalProhibition' }).transactionId, [0, 1, 2, 3]);
  chain.pass(1_000);
  chain.run('bank', 'stake.bond', { account: of('node-operator'), name: 'node-operator', amount: 50 * BPI });
  expect(chain.run('node-operator', 'stake.unbond', { amount: 50 * BPI }).code).toBe('Unbonding');
});

it('a change of parameters that waits for a late height can be disputed until then, and for 14 days after', () => {
  const height = chain.header.height + 20;
  const id = chain.propose({ kind: 'EconomicParameter', changes: { receiptFee: 2 }, height }).transactionId;
  chain.vote(id, [0, 1, 2]);
  const disputed = (ms: number) => (chain.pass(ms), open({ category: 'Governance', respondent: '', remedy: 'AnnulProposal', subject: `proposal/${id}`, amount: 0 }).code);
  for (const days of [7, 3]) chain.pass(days * DAY);
  expect([chain.proposal(id).state, disputed(15 * DAY)]).toEqual(['Executed', 'Opened']);
  while (chain.header.height < height) chain.pass(1_000);
  expect([disputed(13 * DAY), disputed(DAY)]).toEqual(['Opened', 'AlreadyEnded']);
});
