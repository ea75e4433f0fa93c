// What an account whose key is lost has, and what it answers for, goes on under its new key.
import { beforeEach, expect, it } from 'vitest';
import type { CourtPayloads } from '../../courtTypes.js';
import { ballotCommitment } from '../../courtBallot.js';
import type { SlashRecord } from '../../economyTypes.js';
import type { TransactionResult } from '../../types.js';
import { checkTransaction } from '../checkTransaction.js';
import { ARBITRATORS, DAY, GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { agreementDeploy, agreementSpec } from '../testing/samplePayloads.js';
import { BPI, keyOf } from '../testing/testGenesis.js';
import { TransactionReader, type ReadTransaction } from '../transactionReader.js';

let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain(governedGenesis({ protocol: 2 }));
});
const of = (name: string) => keyOf(name).publicKey;
const replace = (name: string) =>
  chain.vote(chain.propose({ kind: 'AccountRoles', account: of('fresh'), roles: ['node-operator'], replaces: of(name) }).transactionId, [0, 1, 2]).at(-1)!;
const claim: CourtPayloads['case.open'] = { category: 'Economic', respondent: of('processor'), remedy: 'Compensation', subject: '', amount: 800 * BPI, claim: 'a test', evidence: [] };

it('a bond as arbitrator, which only the lost key could ask for', () => {
  const { balance } = chain.account(ARBITRATORS[0]!);
  chain.registerArbitrators(ARBITRATORS.slice(0, 1));
  replace(ARBITRATORS[0]!);
  // But fees.
  expect(balance - chain.account('fresh').balance).toBeLessThan(BPI);
});

it('what was set aside for service calls comes free, for the new key', () => {
  chain.run('bank', 'mesh.open', { amount: 100 * BPI });
  replace('bank');
  const { balance } = chain.account('fresh');
  chain.pass(DAY);
  expect([chain.account('bank').balance, chain.account('fresh').balance - balance]).toEqual([0, 100 * BPI]);
});

it('what its nodes have earned, and the hour that runs', () => {
  chain.run('node-operator', 'node.beat', { nodes: ['eu-1'] });
  const meter = chain.record<object>('meter/node/eu-1');
  replace('node-operator');
  expect(chain.record('meter/node/eu-1')).toEqual({ ...meter, account: of('fresh') });
});

it('all of it, also back to a key that it had before', () => {
  replace('processor');
  const { balance } = chain.account('fresh');
  chain.vote(chain.propose({ kind: 'AccountRoles', account: of('processor'), roles: ['party'], replaces: of('fresh') }).transactionId, [0, 1, 2]);
  expect([chain.account('processor').balance, chain.account('fresh').balance]).toEqual([balance, 0]);
});

it.each<[string, () => TransactionResult]>([
  ['a transfer', () => chain.run('bank', 'account.transfer', { account: of('processor'), amount: BPI })],
  ['a bond', () => chain.run('bank', 'stake.bond', { account: of('processor'), name: 'x', amount: BPI })],
  ['a lawsuit', () => chain.run('bank', 'case.open', claim)],
  ['a role', () => chain.propose({ kind: 'AccountRoles', account: of('processor'), roles: ['party'] })],
  ['a second heir', () => chain.propose({ kind: 'AccountRoles', account: of('second'), roles: ['party'], replaces: of('processor') })],
  ['another’s account', () => chain.propose({ kind: 'AccountRoles', account: of('processor'), roles: ['party'], replaces: of('bank') })],
  ['an agreement under another name', () => {
    const parties = [['bank', 'bank'], ['renamed', 'processor']].map(([name, key]) => ({ name: name!, role: 'party', publicKey: of(key!) }));
    const spec = agreementSpec({ parties });
    return chain.run('operator', 'agreement.deploy', agreementDeploy('x', { spec: { ...spec, signatures: spec.signatures!.map((one, i) => ({ ...one, party: parties[i]!.name })) } }));
  }],
])('%s for the old key is refused with the new one', (_what, tried) => {
  replace('processor');
  expect(tried()).toMatchObject({ code: 'UnknownAccount', reason: expect.stringContaining(`name its new key, ${of('fresh')}`) as string });
});

it('validators tell who signs with the old key of the new one', () => {
  replace('processor');
  const read = new TransactionReader().read(chain.sign('processor', 'stake.unbond', { amount: BPI })) as ReadTransaction;
  const refusal = checkTransaction(chain.state, read, { genesis: chain.genesis, height: chain.nextHeight, time: chain.nextTime, isKnown: () => false });
  expect(refusal).toMatchObject({ code: 'NotPermitted', message: expect.stringContaining(`sign with its new key, ${of('fresh')}`) as string });
});

it('stake on its way out', () => {
  chain.run('node-operator', 'stake.unbond', { amount: 1_000 * BPI });
  replace('node-operator');
  const { balance } = chain.account('fresh');
  chain.pass(14 * DAY);
  expect(chain.account('fresh').balance).toBeGreaterThan(balance + 999 * BPI);
});

it('a penalty, which the new key can appeal', () => {
  chain.run('node-operator', 'node.beat', { nodes: ['eu-1'] });
  for (let hour = 0; hour < 26; hour++) chain.pass(DAY / 24);
  const [[key, text]] = [...chain.state.list('slash/')].filter(([, record]) => record.includes('"node/eu-1"')) as [[string, string]];
  const { account, id } = JSON.parse(text) as SlashRecord;
  expect(account).toBe(of('node-operator'));
  replace('node-operator');
  chain.run('bank', 'account.transfer', { account: of('fresh'), amount: 20 * BPI });
  expect(chain.run('fresh', 'case.open', { ...claim, respondent: '', remedy: 'ReverseSlash', subject: `slash/${id}`, amount: 0 })).toMatchObject({ code: 'Opened' });
  expect(chain.record(key)).toMatchObject({ account: of('fresh'), state: 'Appealed' });
});

it('a penalty that the court reverses after the time to appeal it is over', () => {
  chain.registerArbitrators();
  const { stake } = chain.account('node-operator');
  chain.run('node-operator', 'node.beat', { nodes: ['eu-1'] });
  for (let hour = 0; hour < 26; hour++) chain.pass(DAY / 24);
  const { id, amount } = [...chain.state.list('slash/')].map(([, text]) => JSON.parse(text) as SlashRecord).find(({ subject }) => subject === 'node/eu-1')!;
  chain.pass(13 * DAY);
  const caseId = chain.run('node-operator', 'case.open', { ...claim, respondent: '', remedy: 'ReverseSlash', subject: `slash/${id}`, amount: 0 }).transactionId;
  chain.judge(caseId, chain.draw(caseId).map(() => 0));
  replace('node-operator');
  expect(chain.account('fresh').stake).toBe(stake - amount);
  chain.pass(14 * DAY);
  expect(chain.account('fresh').stake).toBe(stake);
});

it('a lawsuit: what it has pays the award, and it can appeal', () => {
  chain.registerArbitrators();
  const caseId = chain.run('bank', 'case.open', claim).transactionId;
  replace('processor');
  const { balance } = chain.account('fresh');
  chain.draw(caseId);
  chain.judge(caseId, [800 * BPI, 800 * BPI, 800 * BPI]);
  expect(chain.case(caseId)).toMatchObject({ respondent: of('fresh'), held: 800 * BPI });
  expect(chain.account('fresh').balance).toBeLessThanOrEqual(balance - 800 * BPI);
  expect(chain.run('fresh', 'case.appeal', { caseId, grounds: 'on' }).code).toBe('Appealed');
});

it('the deposit of a case that it wins', () => {
  chain.registerArbitrators();
  const caseId = chain.run('bank', 'case.open', claim).transactionId;
  replace('bank');
  const { balance } = chain.account('fresh');
  chain.judge(caseId, chain.draw(caseId).map(() => BPI));
  expect(chain.account('fresh').balance - balance).toBe(10 * BPI);
});

it('the conflicts that arbitrators have declared with it', () => {
  chain.commit(ARBITRATORS.slice(0, 3).map((name) => chain.sign(name, 'arbitrator.register', { categories: ['Economic'], conflicts: [of('processor')] })));
  const caseId = chain.run('bank', 'case.open', claim).transactionId;
  replace('processor');
  expect(chain.draw(caseId)).toEqual([]);
  expect(chain.draw(chain.run('fresh', 'case.open', { ...claim, respondent: of('bank') }).transactionId)).toEqual([]);
});

it('the namespaces that it pays for', () => {
  chain.run('operator', 'tenant.assign', { namespace: 'payments', account: of('bank') });
  chain.run('bank', 'tenant.agree', { namespace: 'payments', pays: true });
  replace('bank');
  const { balance } = chain.account('fresh');
  chain.admit('pod');
  expect([chain.place('pod').code, chain.account('fresh').balance < balance]).toEqual(['Placed', true]);
  expect(chain.run('fresh', 'tenant.agree', { namespace: 'payments', pays: false }).code).toBe('Ended');
});

it('the bond of an arbitrator who sits, when the case is decided without whoever has the old key', () => {
  // Or it could not even pay for being refused.
  chain = new GovernedChain(governedGenesis({ protocol: 2, economy: { ...governedGenesis().economy!, parameters: { receiptFee: 0 } } }));
  const [lost, ...others] = ARBITRATORS.slice(0, 3) as [string, ...string[]];
  chain.registerArbitrators([lost, ...others]);
  const caseId = chain.run('bank', 'case.open', claim).transactionId;
  chain.draw(caseId);
  replace(lost);
  const { balance } = chain.account('fresh');
  const ballot = { upheld: false, award: 0, salt: '0'.repeat(64) };
  const commit = (name: string) => chain.run(name, 'case.commit', { caseId, commitment: ballotCommitment(caseId, 1, of(name), ballot) }).code;
  expect([lost, ...others].map(commit)).toEqual(['NotPermitted', 'Committed', 'Committed']);
  chain.pass(3 * DAY);
  for (const name of others) chain.run(name, 'case.reveal', { caseId, ballot });
  expect([chain.record(`arbitrator/${of(lost)}`), chain.account('fresh').balance - balance]).toEqual([undefined, 90 * BPI]);
});

it('the bond of an arbitrator who sits on two cases, only when both are decided', () => {
  const [lost, ...others] = ARBITRATORS.slice(0, 3) as [string, ...string[]];
  chain.registerArbitrators([lost, ...others]);
  const cases = [1, 2].map(() => chain.run('bank', 'case.open', claim).transactionId);
  chain.draw(cases[1]!);
  replace(lost);
  const ballot = { upheld: false, award: 0, salt: '0'.repeat(64) };
  for (const caseId of cases) for (const name of others) chain.run(name, 'case.commit', { caseId, commitment: ballotCommitment(caseId, 1, of(name), ballot) });
  chain.pass(3 * DAY);
  const bonds = cases.map((caseId) => {
    for (const name of others) chain.run(name, 'case.reveal', { caseId, ballot });
    return chain.record<{ bond: number }>(`arbitrator/${of(lost)}`)?.bond;
  });
  expect(bonds).toEqual([90 * BPI, undefined]);
});

it('but not the role of the last operator, unless the new key is given it', () => {
  chain.vote(chain.propose({ kind: 'AccountRoles', account: of('poor'), roles: [] }).transactionId, [0, 1, 2]);
  expect(replace('operator')).toMatchObject({ code: 'Failed', reason: expect.stringContaining('no other account would have the role operator') as string });
});
