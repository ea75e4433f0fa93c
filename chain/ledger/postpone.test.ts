// While the chain stands still nobody can act, and nobody loses by it (ADR 33).
import { beforeEach, describe, expect, it } from 'vitest';
import { predicateIn } from '../../receipts/predicateIn.js';
import { ballotCommitment } from '../courtBallot.js';
import type { SlashRecord, UnbondingRecord } from '../economyTypes.js';
import { governanceKeys } from '../governanceTypes.js';
import { schedule } from './due/due.js';
import { LEAST_HALT_MS } from './due/halts.js';
import { EMERGENCY_DUE } from './governance/contents/emergency.js';
import { Overlay } from './state.js';
import { DAY, GovernedChain, governedGenesis } from './testing/governedChain.js';
import { doubleVote } from './testing/testEvidence.js';
import { BPI, keyOf } from './testing/testGenesis.js';

const HOUR = DAY / 24;
const WEEKEND = 62 * HOUR;
let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain(governedGenesis({ protocol: 2 }));
});
const of = (name: string) => keyOf(name).publicKey;
const runUntil = (time: number) => chain.pass(time - chain.header.timestamp);
const claim = () => ({ category: 'Economic' as const, respondent: of('processor'), remedy: 'Compensation' as const, subject: '', amount: 800 * BPI, claim: 'a test', evidence: [] });
const open = () => chain.run('bank', 'case.open', claim()).transactionId;
const propose = () => chain.propose({ kind: 'EconomicParameter', changes: { receiptFee: 2 }, height: 1 }).transactionId;
const unbonding = (name: string) => [...chain.state.list(`unbonding/${of(name)}/`)].map(([, text]) => JSON.parse(text) as UnbondingRecord);
const unbond = (name: string) => {
  chain.run('bank', 'stake.bond', { account: of(name), name, amount: 10 * BPI });
  expect(chain.run(name, 'stake.unbond', { amount: 10 * BPI }).outcome).toBe('applied');
};

/** So many measures that end at one time. */
function crowd(count: number, until: number): void {
  const measures = new Overlay(chain.state);
  for (let id = 0; id < count; id++) {
    measures.write(governanceKeys.emergency(String(id)), { until });
    schedule(measures, { at: until }, EMERGENCY_DUE, String(id));
  }
  chain.state.apply(measures.changes());
}

/** Each begins a wait, and gives its end as it is shown; undefined when it is over. */
const WAITS: Record<string, () => () => number | undefined> = {
  evidence: () => {
    const id = open();
    return () => (chain.case(id).state === 'Evidence' ? chain.case(id).deadline : undefined);
  },
  vote: () => {
    const id = propose();
    return () => (chain.proposal(id).state === 'Voting' ? chain.proposal(id).closesAt : undefined);
  },
  timelock: () => {
    const id = propose();
    chain.vote(id, [0, 1, 2]);
    runUntil(chain.proposal(id).closesAt);
    return () => (chain.proposal(id).state === 'Passed' ? chain.proposal(id).executesAt! : undefined);
  },
  emergency: () => {
    const id = chain.propose({ kind: 'Emergency', action: 'CordonNode', node: 'eu-1' }).transactionId;
    chain.vote(id, [0, 1, 2]);
    return () => chain.record<{ until: number }>(governanceKeys.emergency(id))?.until;
  },
  'appeal against a penalty': () => {
    const { slash } = chain.run('bank', 'evidence.report', doubleVote(1, 'prepare')).details as { slash: string };
    return () => [chain.record<SlashRecord>(`slash/${slash}`)!].find(({ state }) => state === 'Held')?.appealUntil;
  },
  unbonding: () => {
    unbond('processor');
    return () => unbonding('processor')[0]?.releaseAt;
  },
  settlement: () => {
    chain.run('bank', 'mesh.open', { amount: BPI });
    chain.run('bank', 'mesh.close', {});
    return () => chain.record<{ closesAt: number | null }>(`mesh/${of('bank')}`)!.closesAt ?? undefined;
  },
};

describe.each(Object.entries(WAITS))('%s', (_name, begin) => {
  it('lasts longer by the halts within it, and by none before', () => {
    chain.halt(DAY);
    const shown = begin();
    const end = shown()!;
    chain.halt(HOUR);
    runUntil(end - HOUR);
    const told = chain.halt(WEEKEND).statements.map(predicateIn).filter(({ operationType }) => operationType === 'deadline.postpone');
    const later = end + HOUR + WEEKEND;
    expect(told).toMatchObject([{ code: 'Postponed', details: { from: end, to: later } }]);
    runUntil(later - 1);
    expect(shown()).toBe(later);
    runUntil(later);
    expect(shown()).toBeUndefined();
  });

  it('goes by the calendar in version 1', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 1 }));
    const shown = begin();
    chain.halt(shown()! - chain.header.timestamp);
    expect(shown()).toBeUndefined();
  });
});

it.each([[LEAST_HALT_MS - 1, 'Drawing'], [LEAST_HALT_MS, 'Evidence']])('%d ms without a block leave a case in state %s at its deadline', (ms, state) => {
  const id = open();
  chain.halt(ms);
  runUntil(chain.case(id).deadline);
  expect(chain.case(id).state).toBe(state);
});

it.each([0, 2_000])('takes ballots in the first block after a halt, with %d others due before', (others) => {
  chain.registerArbitrators();
  const caseId = open();
  const panel = chain.draw(caseId);
  const ballot = { upheld: true, award: 800 * BPI, salt: '11'.repeat(32) };
  for (const name of panel) chain.run(name, 'case.commit', { caseId, commitment: ballotCommitment(caseId, 1, of(name), ballot) });
  crowd(others, chain.header.timestamp + HOUR);
  chain.halt(WEEKEND, panel.map((name) => chain.sign(name, 'case.reveal', { caseId, ballot })));
  expect(chain.case(caseId).decisions).toMatchObject([{ decision: 'Upheld', for: 3 }]);
});

it('leaves no stake out of reach of a case: what a halt keeps for longer is not released sooner for it', () => {
  unbond('processor');
  const { releaseAt } = unbonding('processor')[0]!;
  chain.halt(5 * DAY);
  runUntil(releaseAt - DAY);
  const id = open();
  runUntil(chain.case(id).deadline);
  expect(unbonding('processor')).toMatchObject([{ releaseAt: releaseAt + 5 * DAY }]);
});

it.each([1.5, 2.5])('lets a claim reach stake that it would have reached but for a halt of %d days, though an earlier one keeps that too', (days) => {
  unbond('processor');
  const { releaseAt } = unbonding('processor')[0]!;
  runUntil(releaseAt - 1.5 * DAY);
  open();
  runUntil(releaseAt - DAY);
  chain.halt(days * DAY);
  const id = open();
  expect(unbonding('processor')).toMatchObject([{ releaseAt: chain.case(id).deadline }]);
});

it('passes on to a successor what a halt keeps for longer', () => {
  unbond('processor');
  const { releaseAt } = unbonding('processor')[0]!;
  chain.halt(DAY);
  const id = chain.propose({ kind: 'AccountRoles', account: of('heir'), roles: [], replaces: of('processor') }).transactionId;
  chain.vote(id, [0, 1, 2, 3]);
  while (chain.proposal(id).state !== 'Executed' && chain.header.timestamp < releaseAt - 2 * DAY) chain.pass(DAY);
  expect(unbonding('heir')).toMatchObject([{ releaseAt: releaseAt + DAY }]);
});

it('postpones more than a block can in the next, and lets none end meanwhile', () => {
  const until = chain.header.timestamp + HOUR;
  crowd(2_100, until);
  const ends = () => new Overlay(chain.state).records<{ until: number }>(governanceKeys.emergency('')).map((one) => one.until);
  chain.halt(DAY);
  expect([ends().length, ends().filter((end) => end === until).length]).toEqual([2_100, 100]);
  chain.pass(1_000);
  expect(ends()).toEqual(Array.from({ length: 2_100 }, () => until + DAY));
});

it('counts no vote that a case has annulled in the same block', () => {
  const base = governedGenesis();
  chain = new GovernedChain(governedGenesis({ protocol: 2, economy: { ...base.economy!, parameters: { votingMs: 20 * DAY } } }));
  chain.commit(['arbitrator-0', 'arbitrator-1', 'arbitrator-2'].map((name) => chain.sign(name, 'arbitrator.register', { categories: ['Governance'], conflicts: [] })));
  const proposal = propose();
  chain.vote(proposal, [0, 1, 2]);
  const id = chain.run('processor', 'case.open', { ...claim(), category: 'Governance', respondent: '', remedy: 'AnnulProposal', subject: `proposal/${proposal}`, amount: 0 }).transactionId;
  chain.judge(id, chain.draw(id).map(() => 0));
  runUntil(chain.proposal(proposal).closesAt);
  expect(chain.proposal(proposal).state).toBe('Annulled');
});
