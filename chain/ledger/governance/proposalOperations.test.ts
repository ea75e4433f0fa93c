// A proposal is carried out once, and on no evidence that the court has taken back.
import { expect, it } from 'vitest';
import type { SlashRecord } from '../../economyTypes.js';
import { DAY, GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { doubleVote } from '../testing/testEvidence.js';

it('a vote that was decided before its time takes no more votes, which would carry it out again', () => {
  const chain = new GovernedChain(governedGenesis({ protocol: 2 }));
  const id = chain.propose({ kind: 'Emergency', action: 'HaltPlacement', node: '' }).transactionId;
  expect(chain.vote(id, [0, 1, 2, 3]).map(({ code }) => code)).toEqual(['Voted', 'Voted', 'Executed', 'TooLate']);
});

it('a penalty that the court reversed removes no validator', () => {
  const chain = new GovernedChain(governedGenesis({ protocol: 2 }));
  chain.registerArbitrators();
  chain.run('visitor', 'evidence.report', doubleVote(3, 'prepare'));
  const [{ id, subject }] = [...chain.state.list('slash/')].map(([, text]) => JSON.parse(text) as SlashRecord) as [SlashRecord];
  const caseId = chain.asValidator(3, 'case.open', { category: 'Security', respondent: '', remedy: 'ReverseSlash', subject: `slash/${id}`, amount: 0, claim: 'a test', evidence: [] }).transactionId;
  chain.judge(caseId, chain.draw(caseId).map(() => 0));
  chain.pass(14 * DAY);
  expect(chain.propose({ kind: 'NodeRemoval', subject, evidence: [id] })).toMatchObject({ code: 'BadEvidence', reason: expect.stringContaining('reversed') as string });
});
