// What is undone or carried out while another case, vote or key has come between; by the rules of version 2.
import { beforeEach, describe, expect, it } from 'vitest';
import type { CourtPayloads } from '../../courtTypes.js';
import type { SlashRecord } from '../../economyTypes.js';
import type { ProposalContent } from '../../governanceTypes.js';
import { agreementHash } from '../../signedMessages.js';
import { parametersIn, type Parameters } from '../parameters/parameters.js';
import { Overlay } from '../state.js';
import { ARBITRATORS, DAY, GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { agreementDeploy, agreementSpec, exceptionApproval, exceptionPut, nodeCommit, policyPut } from '../testing/samplePayloads.js';
import { BPI, keyOf } from '../testing/testGenesis.js';
import { breachCaseId } from './enforcement.js';

let chain: GovernedChain;
beforeEach(() => begin(2));
function begin(protocol: 1 | 2): void {
  chain = new GovernedChain(governedGenesis({ protocol }));
  chain.commit(ARBITRATORS.map((name) => chain.sign(name, 'arbitrator.register', { categories: ['Governance', 'Security'], conflicts: [] })));
}

const of = (name: string) => keyOf(name).publicKey;
const parameters = () => parametersIn(new Overlay(chain.state), chain.genesis);
const sue = (changes: Pick<CourtPayloads['case.open'], 'remedy' | 'subject'> & Partial<CourtPayloads['case.open']>, by = 'bank') =>
  chain.run(by, 'case.open', { category: 'Security', respondent: '', amount: 0, claim: 'a test', evidence: [], ...changes }).transactionId;
const hear = (caseId: string, upholds = true) => (chain.judge(caseId, chain.draw(caseId).map(() => (upholds ? 0 : null))), caseId);
const close = (caseId: string) => chain.pass(Math.max(1_000, chain.case(caseId).deadline - chain.header.timestamp));
function voted(content: ProposalContent): string {
  const { transactionId } = chain.propose(content);
  chain.vote(transactionId, [0, 1, 2]);
  return transactionId;
}
const replace = (name: string, role: 'operator' | 'node-operator') => voted({ kind: 'AccountRoles', account: of('heir'), roles: [role], replaces: of(name) });

describe('a change of parameters', () => {
  function carriedOut(changes: Partial<Parameters>, height = 1): string {
    const id = voted({ kind: 'EconomicParameter', changes, height });
    for (const days of [7, 3]) chain.pass(days * DAY);
    return id;
  }
  const foundWrong = (id: string) => hear(sue({ category: 'Governance', remedy: 'AnnulProposal', subject: `proposal/${id}` }));
  const passUntil = (height: number) => {
    while (chain.header.height < height) chain.pass(1_000);
  };
  function overturn(caseId: string): void {
    chain.asValidator(0, 'case.appeal', { caseId, grounds: 'on' });
    hear(caseId, false);
  }

  it('that waits for its height is held up by the first decision, and never comes when that stands', () => {
    const caseId = foundWrong(carriedOut({ receiptFee: 9 }, 60));
    passUntil(61);
    expect(parameters().receiptFee).toBe(1);
    close(caseId);
    expect([parameters().receiptFee, [...chain.state.list('parameters-due/')]]).toEqual([1, []]);
  });

  it('comes when a higher tier lets it, after its height', () => {
    const caseId = foundWrong(carriedOut({ receiptFee: 9 }, 60));
    passUntil(61);
    overturn(caseId);
    chain.pass(1_000);
    expect(parameters().receiptFee).toBe(9);
  });

  it('keeps its height when a higher tier lets it before that', () => {
    overturn(foundWrong(carriedOut({ receiptFee: 9 }, 60)));
    expect([58, 59].map((height) => (passUntil(height), parameters().receiptFee))).toEqual([1, 9]);
  });

  it('is undone but for what would not fit a later one', () => {
    const id = carriedOut({ unbondingMs: 30 * DAY, receiptFee: 9 });
    carriedOut({ appealWindowMs: 20 * DAY });
    close(foundWrong(id));
    expect(parameters()).toMatchObject({ receiptFee: 1, unbondingMs: 30 * DAY });
    expect(chain.proposal(id).outcome).toMatch(/receiptFee 1 again from block \d+ on; the rest stays, for unbondingMs/);
  });

  it('is not undone to two values of which each fits alone', () => {
    const first = carriedOut({ unbondingMs: 30 * DAY });
    const firstCase = foundWrong(first);
    carriedOut({ appealWindowMs: 20 * DAY });
    const last = carriedOut({ unbondingMs: 40 * DAY, appealWindowMs: 5 * DAY });
    close(firstCase);
    close(foundWrong(last));
    expect([first, last].map((id) => chain.proposal(id).state)).toEqual(['Annulled', 'Annulled']);
    expect(parameters()).toMatchObject({ unbondingMs: 40 * DAY, appealWindowMs: 20 * DAY });
  });
});

describe('the removal of a node', () => {
  const commit = (owner: string, name: string) => chain.run(owner, 'node.commit', nodeCommit(`${owner}-${name}`, { name })).code;
  /** For a node `n` that its owner then takes off the ledger. */
  function suedAndGone(owner: string): string {
    commit(owner, 'n');
    const caseId = sue({ remedy: 'RemoveNode', respondent: of(owner), subject: 'node/n' });
    chain.run(owner, 'node.remove', { name: 'n' });
    chain.pass(DAY / 24);
    return caseId;
  }
  function penalised(offence: SlashRecord['offence']): string {
    commit('owner-a', 'n');
    const { id } = chain.penalise({ account: of('owner-a'), subject: 'node/n', offence, evidence: 'e' });
    // So that it does not lack the stake for another node.
    chain.run('bank', 'stake.bond', { account: of('owner-a'), name: 'x', amount: 500 * BPI });
    return id;
  }

  it.each([
    ['the first', 0, ['Committed', 'Removed']],
    ['the second', 1, ['Removed', 'Committed']],
  ])('is taken back for %s of two owners of its name alone', (_who, index, expected) => {
    const owners = ['owner-a', 'owner-b'];
    const cases = owners.map(suedAndGone).map((caseId) => hear(caseId));
    chain.run(owners[index]!, 'case.appeal', { caseId: cases[index]!, grounds: 'on' });
    hear(cases[index]!, false);
    expect(owners.map((owner) => commit(owner, `of-${owner}`))).toEqual(expected);
  });

  it('ends with the penalty that it rests on', () => {
    const caseId = hear(sue({ remedy: 'ReverseSlash', subject: `slash/${penalised('receiptTampering')}` }, 'owner-a'));
    expect(commit('owner-a', 'm')).toBe('Removed');
    close(caseId);
    expect(commit('owner-a', 'm')).toBe('Committed');
  });

  it('outlasts a penalty of version 1, when others who wanted it were not recorded', () => {
    begin(1);
    const id = penalised('receiptTampering');
    voted({ kind: 'SecurityPatch', version: 2, height: 1 });
    for (let i = 0; i < 2; i++) chain.pass(1_000);
    close(hear(sue({ remedy: 'ReverseSlash', subject: `slash/${id}` }, 'owner-a')));
    expect([chain.record<SlashRecord>(`slash/${id}`)!.state, commit('owner-a', 'm')]).toEqual(['Reversed', 'Removed']);
  });

  it('is taken back for the second owner of its name after the first has returned', () => {
    const [first, second] = ['owner-a', 'owner-b'].map(suedAndGone) as [string, string];
    hear(first);
    voted({ kind: 'AccountRoles', account: of('owner-a'), roles: ['node-operator'] });
    hear(second);
    chain.run('owner-b', 'case.appeal', { caseId: second, grounds: 'on' });
    hear(second, false);
    expect(commit('owner-b', 'm')).toBe('Committed');
  });

  it.each([['before', 0], ['after', 10.5]])('ends with it although an appeal against the removal finds no panel %s that', (_when, days) => {
    const id = penalised('receiptTampering');
    const [reversal, removal] = [hear(sue({ remedy: 'ReverseSlash', subject: `slash/${id}` }, 'owner-a')), breachCaseId(id)];
    chain.commit(ARBITRATORS.map((name) => chain.sign(name, 'arbitrator.resign', {})));
    chain.pass(days * DAY + 1_000);
    chain.run('owner-a', 'case.appeal', { caseId: removal, grounds: 'on' });
    while (chain.case(reversal).state !== 'Closed' || chain.case(removal).state !== 'Closed') chain.pass(DAY / 2);
    expect([chain.case(removal).decisions.at(-1)!.reason, commit('owner-a', 'm')]).toEqual(['no panel could be drawn in time', 'Committed']);
  });

  it.each([['upheld', true], ['dismissed', false]])('ends with it where the first panel has %s it and the second is not found', (_how, upholds) => {
    const id = penalised('receiptTampering');
    const [reversal, removal] = [hear(sue({ remedy: 'ReverseSlash', subject: `slash/${id}` }, 'owner-a')), breachCaseId(id)];
    chain.run('owner-a', 'case.appeal', { caseId: removal, grounds: 'on' });
    hear(removal, upholds);
    close(reversal);
    chain.commit(ARBITRATORS.map((name) => chain.sign(name, 'arbitrator.resign', {})));
    const appeal = { caseId: removal, grounds: 'on' };
    expect((upholds ? chain.run('owner-a', 'case.appeal', appeal) : chain.asValidator(0, 'case.appeal', appeal)).code).toBe('Appealed');
    while (chain.case(removal).state !== 'Closed') chain.pass(DAY / 2);
    expect([chain.case(removal).decisions.at(-1)!.decision, commit('owner-a', 'm')]).toEqual(['Upheld', 'Committed']);
  });

  it('bars an owner that was let return only until it has won the next case', () => {
    commit('owner-a', 'n');
    const against = () => hear(sue({ remedy: 'RemoveNode', respondent: of('owner-a'), subject: 'node/n' }));
    for (let times = 0; times < 2; times++) {
      close(against());
      voted({ kind: 'AccountRoles', account: of('owner-a'), roles: ['node-operator'] });
    }
    const second = against();
    expect(commit('owner-a', 'm')).toBe('Removed');
    chain.run('owner-a', 'case.appeal', { caseId: second, grounds: 'on' });
    hear(second, false);
    expect([commit('owner-a', 'm'), commit('owner-b', 'n')]).toEqual(['Committed', 'Removed']);
  });

  it('outlasts that penalty where a panel has upheld it', () => {
    const id = penalised('receiptTampering');
    const removal = breachCaseId(id);
    chain.run('owner-a', 'case.appeal', { caseId: removal, grounds: 'on' });
    hear(removal);
    close(hear(sue({ remedy: 'ReverseSlash', subject: `slash/${id}` }, 'owner-a')));
    expect([chain.record<SlashRecord>(`slash/${id}`)!.state, commit('owner-a', 'm')]).toEqual(['Reversed', 'Removed']);
  });

  it('bars its owner under a new key too, until a vote of its own lets that return', () => {
    close(hear(suedAndGone('owner-a')));
    replace('owner-a', 'node-operator');
    const cure = `propose AccountRoles with node-operator for account ${of('heir')}`;
    expect(chain.run('heir', 'node.commit', nodeCommit('m'))).toMatchObject({ code: 'Removed', reason: expect.stringContaining(cure) as string });
    voted({ kind: 'AccountRoles', account: of('heir'), roles: ['node-operator'] });
    expect(commit('heir', 'm')).toBe('Committed');
  });

  it('bars the heir of the key that was penalised', () => {
    const id = penalised('resourceFraud');
    chain.pass(15 * DAY);
    replace('owner-a', 'node-operator');
    voted({ kind: 'NodeRemoval', subject: 'node/n', evidence: [id] });
    expect(commit('heir', 'm')).toBe('Removed');
  });
});

it('the heir of a key pays for the storage of pods that run already', () => {
  chain.admit('p', { pod: { ...chain.facts('p').pod!, storageBytes: 5e9 } });
  chain.place('p');
  replace('operator', 'operator');
  const { balance } = chain.account('heir');
  for (let day = 0; day < 5; day++) chain.pass(DAY);
  expect(balance - chain.account('heir').balance).toBe(5 * 500);
});

it('an end that overtakes a notice keeps its successor', () => {
  const successor = { chainId: 'next', genesisHash: 'ab'.repeat(32) };
  voted({ kind: 'Termination', cause: 'voluntary', successor });
  voted({ kind: 'Termination', cause: 'securityBreach' });
  chain.pass(1_000);
  expect(chain.record('termination/state')).toMatchObject({ state: 'Terminated', cause: 'securityBreach', successor });
});

describe('a penalty', () => {
  const offend = (owner: string, offence: SlashRecord['offence']): SlashRecord | undefined => chain.penalise({ account: of(owner), subject: 'node/n', offence, evidence: owner });

  it('goes by the stake and the offences of who has the name now, and those of who had it are kept', () => {
    chain.run('bank', 'stake.bond', { account: of('owner-a'), name: 'x', amount: 500 * BPI });
    const [ofA, ofB] = ['owner-a', 'owner-b'].map((owner) => offend(owner, 'resourceFraud')!.amount);
    expect([ofA, ofB]).toEqual([150 * BPI, 100 * BPI]);
    expect(['owner-a', 'owner-b'].map((owner) => offend(owner, 'resourceFraud'))).toEqual([undefined, undefined]);
  });

  it('of version 1 stays with who got it', () => {
    begin(1);
    offend('owner-a', 'resourceFraud');
    voted({ kind: 'SecurityPatch', version: 2, height: 1 });
    for (let i = 0; i < 2; i++) chain.pass(1_000);
    expect(['owner-a', 'owner-b'].map((owner) => offend(owner, 'resourceFraud')?.amount)).toEqual([undefined, 100 * BPI]);
  });

  it('is not taken again of the heir of its key', () => {
    offend('owner-a', 'resourceFraud');
    replace('owner-a', 'node-operator');
    expect(offend('heir', 'resourceFraud')).toBeUndefined();
  });
});

it('a key that was replaced approves no exception', () => {
  const policy = policyPut('small');
  chain.run('operator', 'policy.put', { ...policy, spec: { ...policy.spec, exceptionApproval } });
  const targets = [{ kind: 'BisoPolicy' as const, name: 'small', rules: [policy.spec.rules[0]!.name] }];
  const put = (name: string) => chain.run('operator', 'exception.put', exceptionPut(name, { targets }, ['bank'])).code;
  expect(put('before')).toBe('Registered');
  voted({ kind: 'AccountRoles', account: of('heir'), roles: ['party'], replaces: of('bank') });
  expect(put('after')).toBe('NotApproved');
});

it('parties of the next agreement of its name do not appeal the end of one', () => {
  const { policyHashes: _none, ...terms } = agreementSpec().terms;
  const [former, others] = [agreementSpec({ terms }), ['visitor', 'owner-a']];
  const next = agreementSpec({ terms, agreementId: 'other', parties: others.map((name) => ({ name, role: 'party', publicKey: of(name) })) }, others);
  chain.run('operator', 'agreement.deploy', agreementDeploy('x', { spec: former }));
  const caseId = hear(sue({ remedy: 'TerminateAgreement', respondent: of('processor'), subject: `agreement/${agreementHash(former)}` }));
  for (const party of ['bank', 'processor']) chain.run(party, 'agreement.terminate', { name: 'x', uid: 'uid-x', reason: 'over' });
  expect(chain.run('operator', 'agreement.deploy', agreementDeploy('x', { uid: 'next', spec: next })).outcome).toBe('applied');
  expect(chain.run('visitor', 'case.appeal', { caseId, grounds: 'on' }).code).toBe('NotPermitted');
});
