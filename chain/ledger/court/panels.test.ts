// Who sits on a panel and what its ballots decide, also when some of them are missing; by the rules of version 2.
import { beforeEach, describe, expect, it } from 'vitest';
import { ballotCommitment } from '../../courtBallot.js';
import type { ArbitratorRecord, CourtPayloads } from '../../courtTypes.js';
import type { SlashRecord } from '../../economyTypes.js';
import { ARBITRATORS, GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { doubleVote } from '../testing/testEvidence.js';
import { BPI, keyOf } from '../testing/testGenesis.js';

let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain(governedGenesis({ protocol: 2 }));
});
const of = (name: string) => keyOf(name).publicKey;
const THREE = ARBITRATORS.slice(0, 3) as [string, string, string];
const claim: CourtPayloads['case.open'] = { category: 'Economic', respondent: of('processor'), remedy: 'Compensation', subject: '', amount: 300 * BPI, claim: 'a test', evidence: [] };
const open = () => chain.run('bank', 'case.open', claim).transactionId;
const ballotOf = (upheld: boolean) => ({ upheld, award: upheld ? 300 * BPI : 0, salt: '00'.repeat(32) });
const commit = (caseId: string, name: string, upheld: boolean) => chain.run(name, 'case.commit', { caseId, commitment: ballotCommitment(caseId, chain.case(caseId).tier, of(name), ballotOf(upheld)) });
const reveal = (caseId: string, name: string, upheld: boolean) => chain.run(name, 'case.reveal', { caseId, ballot: ballotOf(upheld) }).code;
const untilDeadline = (caseId: string) => chain.pass(chain.case(caseId).deadline - chain.header.timestamp);
/** The first of the panel give these ballots, and the others none. */
function hearSome(caseId: string, panel: string[], upholds: boolean[]): void {
  upholds.forEach((upheld, i) => commit(caseId, panel[i]!, upheld));
  untilDeadline(caseId);
  upholds.forEach((upheld, i) => reveal(caseId, panel[i]!, upheld));
}
/** Of a case whose panel gave too few ballots. */
function drawAgain(caseId: string): string[] {
  for (const _block of [1, 2]) chain.pass(1_000);
  return chain.panel(caseId);
}

describe('no seat is drawn for who', () => {
  const registration = (name: string) => chain.sign(name, 'arbitrator.register', { categories: ['Economic'], conflicts: [] });

  it('registered for other categories', () => {
    chain.registerArbitrators(THREE.slice(1));
    chain.run(THREE[0], 'arbitrator.register', { categories: ['Security'], conflicts: [] });
    expect(chain.draw(open())).toEqual([]);
  });

  it('took on its category after the case was opened', () => {
    chain.registerArbitrators(THREE.slice(1));
    chain.run(THREE[0], 'arbitrator.register', { categories: ['Security'], conflicts: [] });
    const caseId = open();
    chain.commit([registration(THREE[0])]);
    expect(chain.draw(caseId)).toEqual([]);
  });

  it.each([[1, 3], [2, 0]])('may have nodes, though it has none just now, where a penalty is at stake: by version %i the panel has %i', (protocol, seats) => {
    chain = new GovernedChain(governedGenesis({ protocol }));
    chain.registerArbitrators([...THREE.slice(1), 'owner-b']);
    const { id } = chain.penalise({ account: of('owner-a'), subject: 'node/a', offence: 'resourceFraud', evidence: 'a test' });
    const { transactionId } = chain.run('owner-a', 'case.open', { ...claim, respondent: '', remedy: 'ReverseSlash', subject: `slash/${id}`, amount: 0 });
    expect(chain.draw(transactionId)).toHaveLength(seats);
  });

  it('registered in the block that opened the case', () => {
    const { results } = chain.commit([chain.sign('bank', 'case.open', claim), ...THREE.map(registration)]);
    expect(results.map(({ code }) => code)).toEqual(['Opened', 'Registered', 'Registered', 'Registered']);
    expect(chain.draw(results[0]!.transactionId)).toEqual([]);
  });

  it('has lost a part of its bond, until it pays that part again', () => {
    chain.registerArbitrators(THREE);
    const caseId = open();
    const panel = chain.draw(caseId);
    hearSome(caseId, panel, [false, false]);
    expect(chain.draw(open())).toEqual([]);
    chain.commit([registration(panel[2]!)]);
    expect(chain.record<ArbitratorRecord>(`arbitrator/${of(panel[2]!)}`)!.bond).toBe(100 * BPI);
    expect(chain.draw(open())).toHaveLength(3);
  });

  it('has a node, where a penalty is appealed that it would have a share of', () => {
    chain.registerArbitrators([...THREE.slice(1), 'node-operator']);
    chain.run('visitor', 'evidence.report', doubleVote(3, 'prepare'));
    const [{ id }] = [...chain.state.list('slash/')].map(([, text]) => JSON.parse(text) as SlashRecord) as [SlashRecord];
    const { transactionId } = chain.asValidator(3, 'case.open', { ...claim, respondent: '', remedy: 'ReverseSlash', subject: `slash/${id}`, amount: 0 });
    expect(chain.draw(transactionId)).toEqual([]);
  });

  it('still sits on another case with a key that was replaced', () => {
    chain.registerArbitrators(THREE);
    chain.draw(open());
    const caseId = open();
    chain.vote(chain.propose({ kind: 'AccountRoles', account: of('fresh'), roles: [], replaces: of(THREE[0]) }).transactionId, [0, 1, 2]);
    expect(chain.draw(caseId)).toEqual([]);
  });
});

it('who opens a case cannot tell its panel: the blocks until the draw decide that', () => {
  const drawnAfter = (ms: number) => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
    chain.registerArbitrators();
    const caseId = open();
    chain.pass(ms);
    return { caseId, panel: chain.draw(caseId) };
  };
  const [one, other] = [drawnAfter(1_000), drawnAfter(2_000)];
  expect(other.caseId).toBe(one.caseId);
  expect(other.panel).not.toEqual(one.panel);
});

it('who sits does not get away with its bond by registering anew', () => {
  chain.registerArbitrators(THREE);
  chain.draw(open());
  chain.registerArbitrators(THREE);
  expect(chain.run(THREE[0], 'arbitrator.resign', {}).code).toBe('InUse');
});

describe('ballots', () => {
  let caseId: string;
  let panel: string[];
  beforeEach(() => {
    chain.registerArbitrators();
    caseId = open();
    panel = chain.draw(caseId);
  });

  it('of one of three decide nothing', () => {
    hearSome(caseId, panel, [true]);
    expect(chain.case(caseId)).toMatchObject({ state: 'Drawing', decisions: [], held: 0 });
  });

  it('that are even dismiss', () => {
    hearSome(caseId, panel, [true, false]);
    expect(chain.case(caseId)).toMatchObject({ held: 0, decisions: [{ decision: 'Dismissed', for: 1, against: 1 }] });
  });

  it('award no more than was claimed', () => {
    chain.judge(caseId, [900 * BPI, 900 * BPI, 900 * BPI]);
    expect(chain.case(caseId)).toMatchObject({ held: 300 * BPI, decisions: [{ award: 300 * BPI }] });
  });

  it('are not given by who did not commit to one, and has seen the others', () => {
    for (const name of panel.slice(0, 2)) commit(caseId, name, true);
    untilDeadline(caseId);
    expect([reveal(caseId, panel[0]!, true), reveal(caseId, panel[2]!, true)]).toEqual(['Revealed', 'BallotMismatch']);
  });

  it('are paid for, and silence is not', () => {
    const before = panel.map((name) => chain.account(name).balance);
    hearSome(caseId, panel, [false, false]);
    expect(panel.map((name, i) => Math.round((chain.account(name).balance - before[i]!) / BPI))).toEqual([5, 5, 0]);
  });

  it('are sought from three panels in each tier, however many the tier before needed', () => {
    hearSome(caseId, panel, [true]);
    chain.judge(caseId, drawAgain(caseId).map(() => null));
    chain.run('bank', 'case.appeal', { caseId, grounds: 'on' });
    hearSome(caseId, chain.draw(caseId), [true]);
    expect(chain.case(caseId)).toMatchObject({ state: 'Drawing', tier: 2, decisions: [{ tier: 1 }] });
  });
});

it('a case that three panels left undecided costs nothing, though the last gave a ballot', () => {
  chain.registerArbitrators();
  const { balance } = chain.account('bank');
  const caseId = open();
  hearSome(caseId, chain.draw(caseId), [true]);
  for (const _panel of [2, 3]) hearSome(caseId, drawAgain(caseId), [true]);
  expect(chain.case(caseId).decisions).toMatchObject([{ decision: 'Dismissed', reason: '3 panels gave no majority of ballots' }]);
  expect(balance - chain.account('bank').balance).toBeLessThan(BPI);
});

it('a case has no panel between an appeal and the next draw', () => {
  chain.registerArbitrators();
  const caseId = open();
  chain.judge(caseId, chain.draw(caseId).map(() => null));
  chain.run('bank', 'case.appeal', { caseId, grounds: 'on' });
  expect(chain.case(caseId)).toMatchObject({ tier: 2, state: 'Evidence', panel: [] });
});
