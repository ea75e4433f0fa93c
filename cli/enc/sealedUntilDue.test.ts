import { expect, it } from 'vitest';
import { ballotCommitment, evidenceCommitment } from '../../chain/courtBallot.js';
import type { CaseRecord } from '../../chain/courtTypes.js';
import { mustBeDisclosable, mustBeRevealable } from './sealedUntilDue.js';

const ballot = { upheld: true, award: 5, salt: 'ab'.repeat(32) };
const disclosure = { type: 'disclosure' as const, salt: 's'.repeat(16), content: 'confidential' };
const caseIn = (state: CaseRecord['state']) =>
  ({
    id: 'c', state, tier: 1,
    panel: [{ account: 'me', commitment: ballotCommitment('c', 1, 'me', ballot), ballot: null }],
    evidence: [{ type: 'commitment', hash: evidenceCommitment(disclosure.salt, disclosure.content) }],
  }) as CaseRecord;

it('lets through what the ledger takes, and what is no secret', () => {
  expect(() => mustBeRevealable(ballot, caseIn('Reveal'), 'me')).not.toThrow();
  expect(() => mustBeDisclosable(disclosure, caseIn('Evidence'))).not.toThrow();
  expect(() => mustBeDisclosable({ type: 'testimony', text: 'so it was' }, caseIn('Closed'))).not.toThrow();
});

it.each([
  ['a ballot while others have yet to commit', () => mustBeRevealable(ballot, caseIn('Commit'), 'me'), /is in state Commit, and this belongs to state Reveal/],
  ['the ballot of another case', () => mustBeRevealable({ ...ballot, award: 6 }, caseIn('Reveal'), 'me'), /not the one that this key committed to/],
  ['a ballot by another key', () => mustBeRevealable(ballot, caseIn('Reveal'), 'other'), /not the one that this key committed to/],
  ['a disclosure that comes too late', () => mustBeDisclosable(disclosure, caseIn('Commit')), /belongs to state Evidence/],
  ['one with another salt', () => mustBeDisclosable({ ...disclosure, salt: 't'.repeat(16) }, caseIn('Evidence')), /which was not made in case c; nothing was sent/],
])('holds back %s', (_what, check, why) => expect(check).toThrow(why));
