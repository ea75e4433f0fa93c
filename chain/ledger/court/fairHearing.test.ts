// What keeps a court fair to both sides, since protocol version 2: nobody fills the panel, takes the means to appeal, or undoes what another case decided.
import { beforeEach, describe, expect, it } from 'vitest';
import { ballotCommitment } from '../../courtBallot.js';
import type { CourtPayloads } from '../../courtTypes.js';
import { governanceKeys } from '../../governanceTypes.js';
import { agreementHash } from '../../signedMessages.js';
import { stateKeys, type AccountRecord, type SupplyRecord } from '../../types.js';
import { Overlay } from '../state.js';
import { agreementDeploy, agreementSpec } from '../testing/samplePayloads.js';
import { ARBITRATORS, DAY, GovernedChain, governedGenesis, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { BPI, keyOf } from '../testing/testGenesis.js';
import { latestSet } from '../validators/validatorSets.js';

let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain(governedGenesis({ protocol: 2 }));
});
const of = (name: string) => keyOf(name).publicKey;
const account = (key: string) => chain.record<AccountRecord>(stateKeys.account(key))!;
const register = (names = ARBITRATORS) => chain.commit(names.map((name) => chain.sign(name, 'arbitrator.register', { categories: ['Economic', 'Governance', 'Performance', 'Security'], conflicts: [] })));
const open = (changes: Partial<CourtPayloads['case.open']> = {}) =>
  chain.run('bank', 'case.open', { category: 'Economic', respondent: of('processor'), remedy: 'Compensation', subject: '', amount: 800 * BPI, claim: 'a test', evidence: [], ...changes });
const appeal = (actor: string, caseId: string) => chain.run(actor, 'case.appeal', { caseId, grounds: 'on' }).code;
/** One ballot for all. Cases opened together have their panels together. */
function hear(caseId: string, award: number | null): void {
  const panel = chain.case(caseId).state === 'Commit' ? chain.panel(caseId) : chain.draw(caseId);
  chain.judge(caseId, panel.map(() => award)); // prettier-ignore
}
/** Until the time for a panel is over. */
function findNobody(caseId: string): void {
  expect(chain.draw(caseId)).toEqual([]);
  chain.pass(DAY);
}

describe('a panel', () => {
  it('has nobody on it who registered after the case was opened', () => {
    register(ARBITRATORS.slice(0, 3));
    const caseId = open().transactionId;
    register(ARBITRATORS.slice(3));
    expect(chain.draw(caseId).toSorted()).toEqual(ARBITRATORS.slice(0, 3));
  });

  it('has its time to vote, though the chain stood still until the time for its draw was over', () => {
    register();
    const caseId = open().transactionId;
    chain.pass(chain.case(caseId).deadline - chain.header.timestamp);
    chain.pass(1_000);
    chain.pass(DAY);
    expect(chain.case(caseId)).toMatchObject({ state: 'Commit', deadline: chain.header.timestamp + 3 * DAY });
  });

  it('has nobody on it whom a party made up: accounts that anybody can open need a vote first', () => {
    const arbitrate = () => chain.run('made-up', 'arbitrator.register', { categories: ['Economic'], conflicts: [] });
    chain.run('bank', 'stake.bond', { account: of('made-up'), name: 'made-up', amount: 1 });
    chain.run('bank', 'account.transfer', { account: of('made-up'), amount: 100 * BPI });
    expect(arbitrate()).toMatchObject({ code: 'NotPermitted', reason: expect.stringContaining('propose AccountRoles') as string });
    chain.vote(chain.propose({ kind: 'AccountRoles', account: of('made-up'), roles: [] }).transactionId, [0, 1, 2]);
    expect(arbitrate().code).toBe('Registered');
  });

  it('has arbitrators that somebody else bonds stake for, and validators', () => {
    chain.run('bank', 'stake.bond', { account: of(ARBITRATORS[0]!), name: 'x', amount: 1 });
    register(ARBITRATORS.slice(0, 1));
    expect(chain.asValidator(0, 'arbitrator.register', { categories: ['Economic'], conflicts: [] }).code).toBe('Registered');
    expect([...chain.state.list('arbitrator/')]).toHaveLength(2);
  });

  it('of three alone decides nothing against an appeal, and who finds no panel has its deposit back', () => {
    register(ARBITRATORS.slice(0, 3));
    const before = chain.account('processor').balance;
    const caseId = open().transactionId;
    hear(caseId, 800 * BPI);
    expect(appeal('processor', caseId)).toBe('Appealed');
    findNobody(caseId);
    expect(chain.case(caseId)).toMatchObject({ state: 'Decided', held: 0, deposits: [], decisions: [{ decision: 'Upheld' }, { tier: 2, decision: 'Dismissed' }] });
    // But the pay of the first panel and some fees.
    expect(before - chain.account('processor').balance).toBeLessThan(11 * BPI);
  });

  it.each([['takes a validator out of the set when nobody appeals', false, 3], ['leaves it there when an appeal finds no panel', true, 4]])('of three %s', (_what, appeals, left) => {
    register(ARBITRATORS.slice(0, 3));
    const { publicKey } = VALIDATOR_KEYS[3]!;
    const caseId = open({ category: 'Security', respondent: publicKey, remedy: 'RemoveNode', subject: `validator/${publicKey}`, amount: 0 }).transactionId;
    const size = () => latestSet(new Overlay(chain.state)).set.validators.length;
    hear(caseId, 0);
    expect([chain.record(governanceKeys.removal(`validator/${publicKey}`)) !== undefined, size()]).toEqual([true, 4]);
    if (appeals) {
      chain.asValidator(3, 'case.appeal', { caseId, grounds: 'it signed every block' });
      findNobody(caseId);
    }
    chain.pass(14 * DAY);
    chain.pass(1_000);
    expect([chain.case(caseId).state, size()]).toEqual(['Closed', left]);
  });

  it('that is missing in the third tier leaves what two have decided', () => {
    register(ARBITRATORS.slice(0, 8));
    const caseId = open().transactionId;
    for (const tier of [1, 2]) {
      expect(chain.case(caseId).tier).toBe(tier);
      hear(caseId, 800 * BPI);
      expect(appeal('processor', caseId)).toBe('Appealed');
    }
    const before = chain.account('bank').balance;
    findNobody(caseId);
    expect(chain.case(caseId)).toMatchObject({ state: 'Closed', decisions: [{}, {}, { decision: 'Upheld', award: 800 * BPI }] });
    expect(chain.account('bank').balance - before).toBe(800 * BPI);
  });
});

describe('whoever loses', () => {
  it('can appeal although everything it had was awarded', () => {
    register();
    const caseId = open({ amount: 5_000 * BPI }).transactionId;
    hear(caseId, 5_000 * BPI);
    const { held } = chain.case(caseId);
    expect(appeal('processor', caseId)).toBe('Appealed');
    expect(chain.case(caseId)).toMatchObject({ held: held - 40 * BPI, deposits: [{ amount: 40 * BPI }] });
    hear(caseId, null);
    expect(chain.account('processor').balance).toBeGreaterThan(held);
  });

  it('has back as stake what was taken of its stake, and the rest as balance', () => {
    register();
    const { balance, stake } = chain.account('node-operator');
    const caseId = open({ respondent: of('node-operator'), amount: balance + 300 * BPI }).transactionId;
    hear(caseId, balance + 300 * BPI);
    expect(chain.account('node-operator').stake).toBeLessThanOrEqual(stake - 300 * BPI);
    // The appeal's deposit is a part of what is held, so that less goes back for now.
    expect(appeal('node-operator', caseId)).toBe('Appealed');
    hear(caseId, balance);
    expect(chain.account('node-operator').stake).toBeLessThan(stake);
    expect(appeal('node-operator', caseId)).toBe('Appealed');
    hear(caseId, null);
    expect(chain.account('node-operator').stake).toBe(stake);
    expect(chain.account('node-operator').balance).toBeLessThanOrEqual(balance);
  });

  it('has back as stake also what its appeal was paid with', () => {
    register();
    chain.run('node-operator', 'mesh.open', { amount: chain.account('node-operator').balance - BPI });
    const { stake } = chain.account('node-operator');
    const caseId = open({ respondent: of('node-operator'), amount: 300 * BPI }).transactionId;
    hear(caseId, 300 * BPI);
    expect(appeal('node-operator', caseId)).toBe('Appealed');
    hear(caseId, null);
    expect(chain.account('node-operator').stake).toBe(stake);
    expect(chain.account('node-operator').balance).toBeLessThanOrEqual(BPI);
  });

  it('pays the panel as far as it has anything; the insurance fund is for other things', () => {
    register();
    chain.run('processor', 'mesh.open', { amount: chain.account('processor').balance - 10_000 });
    const fund = () => chain.record<SupplyRecord>(stateKeys.supply)!.pools['insurance'];
    const before = { fund: fund(), balance: chain.account('bank').balance };
    const caseId = open().transactionId;
    hear(caseId, 800 * BPI);
    expect(chain.case(caseId).decisions[0]).toMatchObject({ decision: 'Upheld' });
    expect([fund(), Math.round((before.balance - chain.account('bank').balance) / BPI)]).toEqual([before.fund, 10]);
  });

  it('does not lessen an award from its stake by an appeal', () => {
    register();
    chain.run('node-operator', 'mesh.open', { amount: chain.account('node-operator').balance - BPI });
    const { stake } = chain.account('node-operator');
    const caseId = open({ respondent: of('node-operator'), amount: stake }).transactionId;
    for (const tier of [1, 2]) {
      hear(caseId, stake);
      expect(chain.case(caseId).decisions.at(-1)).toMatchObject({ tier, award: stake });
      expect(appeal('node-operator', caseId)).toBe('Appealed');
    }
  });

  it('has back as stake what each of two tiers took of it', () => {
    register();
    chain.run('node-operator', 'mesh.open', { amount: chain.account('node-operator').balance - BPI });
    const { stake } = chain.account('node-operator');
    const caseId = open({ respondent: of('node-operator') }).transactionId;
    for (const award of [300 * BPI, 500 * BPI]) {
      hear(caseId, award);
      expect(appeal('node-operator', caseId)).toBe('Appealed');
    }
    hear(caseId, null);
    // But the deposit of the appeal that it lost: 40 BPI, of which its balance had one.
    expect(Math.round((stake - chain.account('node-operator').stake) / BPI)).toBe(39);
  });

  it('cannot take its stake out before an appeal against it is decided', () => {
    register();
    const { balance, stake } = chain.account('owner-a');
    const caseId = open({ respondent: of('owner-a'), amount: balance + stake }).transactionId;
    chain.run('owner-a', 'stake.unbond', { amount: stake });
    hear(caseId, null);
    chain.pass(13 * DAY);
    expect(appeal('bank', caseId)).toBe('Appealed');
    expect(chain.account('owner-a')).toMatchObject({ stake: 0 });
    expect(chain.account('owner-a').balance).toBeLessThanOrEqual(balance);
    hear(caseId, null);
    chain.pass(14 * DAY);
    expect(chain.case(caseId).state).toBe('Closed');
    expect(chain.account('owner-a').balance).toBeGreaterThan(balance + stake - BPI);
  });

  it('has its stake out in the end, though somebody sues it again and again', () => {
    const { stake } = chain.account('owner-a');
    chain.run('owner-a', 'stake.unbond', { amount: stake });
    chain.pass(13 * DAY);
    const caseId = open({ respondent: of('owner-a') }).transactionId;
    for (let day = 13; day < 35; day += 3) {
      chain.pass(3 * DAY);
      open({ respondent: of('owner-a') });
    }
    expect(chain.case(caseId).state).toBe('Closed');
    expect([...chain.state.list('unbonding/')]).toEqual([]);
  });
});

describe('a case that is dismissed for good', () => {
  function dismiss(changes: Partial<CourtPayloads['case.open']>): void {
    register();
    const caseId = open({ amount: 0, ...changes }).transactionId;
    hear(caseId, null);
    for (const ms of [14 * DAY, 1_000]) chain.pass(ms);
    expect(chain.case(caseId).state).toBe('Closed');
  }

  it('leaves the agreement in force', () => {
    chain.run('operator', 'agreement.deploy', agreementDeploy('payments', { spec: agreementSpec() }));
    const hash = agreementHash(agreementSpec());
    dismiss({ remedy: 'TerminateAgreement', subject: `agreement/${hash}` });
    expect(chain.record(stateKeys.agreement(hash))).toMatchObject({ state: 'InForce' });
  });

  it('leaves the vote as it was', () => {
    const proposal = chain.propose({ kind: 'EconomicParameter', changes: { receiptFee: 3 }, height: 1 }).transactionId;
    chain.vote(proposal, [0, 1, 2]);
    dismiss({ category: 'Governance', respondent: '', remedy: 'AnnulProposal', subject: `proposal/${proposal}` });
    chain.pass(3 * DAY);
    expect(chain.proposal(proposal).state).toBe('Executed');
  });
});

describe('an appeal for the network', () => {
  const [, right, , respondent] = VALIDATOR_KEYS.map(({ publicKey }) => publicKey) as [string, string, string, string];
  /** A missed service level, which the first panel does not find. */
  function acquitted(): string {
    register();
    const state = (index: number) => chain.asValidator(index, 'level.state', { level: 'storage_time', respondent, ms: 9_000 });
    state(0);
    const { slaCase } = state(1).details as { slaCase: string };
    chain.asValidator(3, 'case.appeal', { caseId: slaCase, grounds: 'no' });
    hear(slaCase, null);
    return slaCase;
  }

  it.each([['has its deposit back when it was right', BPI, 0], ['loses it when it was wrong', null, 40 * BPI]])('%s', (_what, award, lost) => {
    const caseId = acquitted();
    const before = account(right).balance;
    expect(chain.asValidator(1, 'case.appeal', { caseId, grounds: 'it was late' }).code).toBe('Appealed');
    hear(caseId, award);
    expect(Math.round((before - account(right).balance) / BPI) * BPI).toBe(lost);
  });

  it('costs nothing when it was right, though the other side has nothing left', () => {
    const caseId = acquitted();
    chain.asValidator(3, 'mesh.open', { amount: account(respondent).balance - 10_000 });
    const before = account(right).balance;
    chain.asValidator(1, 'case.appeal', { caseId, grounds: 'it was late' });
    hear(caseId, BPI);
    expect(before - account(right).balance).toBeLessThan(BPI);
  });

  it('is not for the one that it is about', () => {
    expect(chain.asValidator(3, 'case.appeal', { caseId: acquitted(), grounds: 'x' }).code).toBe('NotPermitted');
  });
});

it('keeps places for the evidence of the network, which its validators file', () => {
  const caseId = open({ respondent: '' }).transactionId;
  const file = (text: string): CourtPayloads['case.evidence'] => ({ caseId, evidence: { type: 'testimony', text } });
  for (const name of ['visitor', 'owner-a']) for (let i = 0; i < 16; i++) chain.run(name, 'case.evidence', file(`${name} ${i}`));
  expect(chain.run('owner-b', 'case.evidence', file('one more')).code).toBe('LimitReached');
  const forNetwork = (length: number, validator: (i: number) => number) => Array.from({ length }, (_, i) => chain.asValidator(validator(i), 'case.evidence', file(`network ${validator(i)} ${i}`)).code);
  expect(forNetwork(9, () => 3)).toEqual([...Array<string>(8).fill('Filed'), 'LimitReached']);
  expect(forNetwork(9, (i) => i % 3)).toEqual([...Array<string>(8).fill('Filed'), 'LimitReached']);
  expect(chain.run('bank', 'case.evidence', file('of the claimant')).code).toBe('Filed');
});

describe('what two cases decided stays when one of them is overturned:', () => {
  it('a removal', () => {
    register();
    const remove = () => open({ category: 'Security', respondent: of('node-operator'), remedy: 'RemoveNode', subject: 'node/eu-1', amount: 0 }).transactionId;
    const cases = [remove(), remove()] as const;
    const removal = () => chain.record<{ by: string }>(governanceKeys.removal('node/eu-1'))?.by;
    for (const caseId of cases) hear(caseId, 0);
    expect(removal()).toBe(`case ${cases[0]}, case ${cases[1]}`);
    for (const [index, left] of [`case ${cases[1]}`, undefined].entries()) {
      appeal('node-operator', cases[index]!);
      hear(cases[index]!, null);
      expect(removal()).toBe(left);
    }
  });

  it('a stay', () => {
    register();
    const proposal = chain.propose({ kind: 'EconomicParameter', changes: { receiptFee: 3 }, height: 1 }).transactionId;
    const annul = () => open({ category: 'Governance', respondent: '', remedy: 'AnnulProposal', subject: `proposal/${proposal}`, amount: 0 }).transactionId;
    const cases = [annul(), annul()] as const;
    for (const caseId of cases) hear(caseId, 0);
    chain.asValidator(0, 'case.appeal', { caseId: cases[0], grounds: 'each of us voted' });
    hear(cases[0], null);
    expect(chain.proposal(proposal).stayedBy).toBe(cases[1]);
  });
});

it('carries a vote out once, though a stay of it ends in the block of its time', () => {
  register();
  const proposal = chain.propose({ kind: 'EconomicParameter', changes: { receiptFee: 3 }, height: 1 }).transactionId;
  const caseId = open({ category: 'Governance', respondent: '', remedy: 'AnnulProposal', subject: `proposal/${proposal}`, amount: 0 }).transactionId;
  chain.vote(proposal, [0, 1, 2]);
  hear(caseId, 0);
  chain.asValidator(0, 'case.appeal', { caseId, grounds: 'each of us voted' });
  const panel = chain.draw(caseId);
  const ballot = { upheld: false, award: 0, salt: '00'.repeat(32) };
  const commit = (name: string) => chain.run(name, 'case.commit', { caseId, commitment: ballotCommitment(caseId, 2, of(name), ballot) });
  panel.slice(1).forEach(commit);
  const until = (time: number) => chain.pass(time - chain.header.timestamp);
  until(chain.proposal(proposal).closesAt);
  const executesAt = chain.proposal(proposal).executesAt!;
  // Whoever commits last says when the time to reveal is over.
  until(executesAt - 2 * DAY - 2_000);
  commit(panel[0]!);
  panel.slice(1).forEach((name) => chain.run(name, 'case.reveal', { caseId, ballot }));
  until(executesAt + 1);
  expect(chain.proposal(proposal)).toMatchObject({ state: 'Executed' });
  expect(chain.pass(1_000).map(({ operationType }) => operationType)).not.toContain('proposal.execute');
  expect(chain.record(`parameters-before/${proposal}`)).toEqual({ receiptFee: 1 });
});

describe('an agreement', () => {
  const end: Omit<CourtPayloads['case.open'], 'respondent'> = { category: 'Economic', remedy: 'TerminateAgreement', subject: `agreement/${agreementHash(agreementSpec())}`, amount: 0, claim: 'a test', evidence: [] };
  beforeEach(() => {
    chain.run('operator', 'agreement.deploy', agreementDeploy('payments', { spec: agreementSpec() }));
  });

  it('is sued for by its parties, and by validators where these are made up', () => {
    expect(open({ ...end, respondent: of('visitor') })).toMatchObject({ code: 'InvalidCase', reason: expect.stringContaining(`account ${of('visitor')} is no party to it`) as string });
    expect(chain.run('visitor', 'case.open', { respondent: of('bank'), ...end }).code).toBe('InvalidCase');
    expect(open(end).code).toBe('Opened');
    expect(chain.asValidator(0, 'case.open', { respondent: of('visitor'), ...end }).code).toBe('InvalidCase');
    expect(chain.asValidator(0, 'case.open', { respondent: of('bank'), ...end }).code).toBe('Opened');
  });

  it('is defended by each of its parties, but the one that sues', () => {
    register();
    const cases = [chain.asValidator(0, 'case.open', { respondent: of('bank'), ...end }), open(end)].map(({ transactionId }) => transactionId) as [string, string];
    for (const caseId of cases) hear(caseId, 0);
    expect(cases.map((caseId) => appeal('visitor', caseId))).toEqual(['NotPermitted', 'NotPermitted']);
    expect([appeal('processor', cases[0]), appeal('bank', cases[1])]).toEqual(['Appealed', 'NotPermitted']);
  });
});
