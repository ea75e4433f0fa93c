// Instructions: carried by anybody, done for their signer, once each and in the order they were signed in.
import { beforeEach, describe, expect, it } from 'vitest';
import { accountScope, historyKey, type HistoryRecord } from '../../../receipts/history.js';
import { signInstruction, instructionId, isSignedBySigner } from '../../client/instructions.js';
import type { Instruction, InstructionType, SignedInstruction } from '../../instructionTypes.js';
import { DAY, governedGenesis, GovernedChain, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { BPI, keyOf } from '../testing/testGenesis.js';
import { LEDGER_ACTOR } from '../systemEvent.js';

let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain();
});
const carry = (instruction: SignedInstruction, by = 'operator') => chain.run(by, 'instruction.carry', instruction);
function sign<T extends InstructionType>(type: T, payload: Instruction<T>['payload'], key: { publicKey: string; privateKey: string }, serial: number) {
  return signInstruction(chain.genesis.chainId, { type, payload, serial }, key);
}
const proposal = (serial = 1, title = 'double the receipt fee') =>
  sign('proposal.submit', { title, reason: '', content: { kind: 'EconomicParameter', changes: { receiptFee: 2 }, height: 1 } }, keyOf('bank'), serial);
const idOf = (instruction: SignedInstruction) => instructionId(chain.genesis.chainId, instruction as Instruction);

describe('a proposal and its votes', () => {
  it('are done as if their signers had sent them: the deposit is the proposer’s, the receipt’s fee the carrier’s', () => {
    const before = chain.account('bank').balance;
    expect(carry(proposal())).toMatchObject({ outcome: 'applied', code: 'Proposed' });
    const id = idOf(proposal());
    expect(chain.proposal(id)).toMatchObject({ proposer: keyOf('bank').publicKey, state: 'Voting' });
    expect(chain.account('bank').balance).toBe(before - 10 * BPI);
    for (const key of VALIDATOR_KEYS.slice(0, 3)) expect(carry(sign('proposal.vote', { proposal: id, approve: true }, key, 1))).toMatchObject({ code: 'Voted' });
    chain.pass(7 * DAY);
    expect(chain.proposal(id)).toMatchObject({ state: 'Passed', tally: { approve: 3 } });
  });

  it('cannot be carried again, nor an earlier vote after a later one', () => {
    carry(proposal());
    const id = idOf(proposal());
    expect(carry(proposal())).toMatchObject({ outcome: 'refused', code: 'Stale' });
    const [key] = VALIDATOR_KEYS;
    const [yes, no] = [sign('proposal.vote', { proposal: id, approve: true }, key!, 1), sign('proposal.vote', { proposal: id, approve: false }, key!, 2)];
    expect(carry(yes)).toMatchObject({ code: 'Voted' });
    expect(carry(no, 'webhook')).toMatchObject({ code: 'Voted' });
    expect(carry(yes)).toMatchObject({ code: 'Stale' });
    expect(chain.proposal(id).votes).toEqual({ [key!.publicKey]: false });
  });

  it('are two when they were signed twice', () => {
    carry(proposal(1));
    expect(carry(proposal(2))).toMatchObject({ code: 'Proposed' });
    expect(idOf(proposal(1))).not.toBe(idOf(proposal(2)));
  });

  it.each<[what: string, make: () => SignedInstruction, code: string]>([
    ['a changed payload', () => ({ ...proposal(), payload: { ...(proposal().payload as Instruction<'proposal.submit'>['payload']), title: 'other' } }) as SignedInstruction, 'BadInstruction'],
    ['another signer', () => ({ ...proposal(), signer: keyOf('processor').publicKey }), 'BadInstruction'],
    ['another serial', () => ({ ...proposal(), serial: 9 }), 'BadInstruction'],
    ['a signature for another chain', () => signInstruction('other', { type: 'proposal.vote', payload: { proposal: '0'.repeat(64), approve: true }, serial: 1 }, VALIDATOR_KEYS[0]!), 'BadInstruction'],
    ['a signer without an account', () => sign('proposal.vote', { proposal: '0'.repeat(64), approve: true }, keyOf('stranger'), 1), 'UnknownAccount'],
    ['a vote by one who is no validator', () => sign('proposal.vote', { proposal: idOf(proposal()), approve: true }, keyOf('bank'), 2), 'NotPermitted'],
    ['a vote on nothing', () => sign('proposal.vote', { proposal: '0'.repeat(64), approve: true }, VALIDATOR_KEYS[0]!, 1), 'UnknownProposal'],
  ])('refuses %s', (_what, make, code) => {
    carry(proposal());
    expect(carry(make())).toMatchObject({ outcome: 'refused', code });
  });

  it('a refused one leaves its serial free', () => {
    const vote = sign('proposal.vote', { proposal: idOf(proposal()), approve: true }, VALIDATOR_KEYS[0]!, 1);
    expect(carry(vote)).toMatchObject({ outcome: 'refused', code: 'UnknownProposal' });
    carry(proposal());
    expect(carry(vote)).toMatchObject({ code: 'Voted' });
  });
});

it.each([[1, 0], [2, 1]])('by version %i, what is done for its signer is in %i history of the signer', (protocol, count) => {
  chain = new GovernedChain(governedGenesis({ protocol }));
  const countOf = (name: string) => chain.record<HistoryRecord>(historyKey(accountScope(keyOf(name).publicKey)))?.count ?? 0;
  const before = [countOf('bank'), countOf('operator')];
  expect(carry(proposal()).code).toBe('Proposed');
  expect(carry({ ...proposal(2), signature: '00'.repeat(64) }).code).toBe('BadInstruction');
  expect([countOf('bank') - before[0]!, countOf('operator') - before[1]!]).toEqual([count, 2]);
});

it.each([[1, 'Proposed'], [2, 'BadInstruction']])('by version %i, one that seems to be the ledger’s own is %s: anybody can sign for its key', (protocol, code) => {
  const ledger = { name: 'ledger', publicKey: LEDGER_ACTOR, roles: ['validator' as const], balance: 20 * BPI, stake: 1 };
  chain = new GovernedChain(governedGenesis({ protocol, accounts: [...governedGenesis().accounts, ledger] }));
  const points = ['01'.padEnd(64, '0'), `ec${'ff'.repeat(30)}7f`, '0'.repeat(64), '80'.padStart(64, '0')];
  const forgeries = [1, 2, 3, 4, 5, 6, 7, 8].flatMap((serial) => points.map((point) => ({ ...proposal(serial), signer: LEDGER_ACTOR, signature: point + '0'.repeat(64) }) as SignedInstruction));
  expect(carry(forgeries.find((one) => isSignedBySigner(chain.genesis.chainId, one))!).code).toBe(code);
});

describe('a case', () => {
  const open = () =>
    sign('case.open', { category: 'Economic', respondent: keyOf('processor').publicKey, remedy: 'Compensation', subject: '', amount: 300 * BPI, claim: 'charged twice', evidence: [] }, keyOf('bank'), 1);

  it('is its claimant’s, takes evidence of others, and an appeal only by whom it went against', () => {
    expect(carry(open())).toMatchObject({ code: 'Opened' });
    const caseId = idOf(open());
    expect(carry(sign('case.evidence', { caseId, evidence: { type: 'testimony', text: 'it was not' } }, keyOf('processor'), 1))).toMatchObject({ code: 'Filed' });
    expect(chain.case(caseId).evidence.at(-1)).toMatchObject({ by: keyOf('processor').publicKey });
    chain.registerArbitrators();
    chain.draw(caseId);
    chain.judge(caseId, [300 * BPI, 200 * BPI, null]);
    expect(carry(sign('case.appeal', { caseId, grounds: 'too little' }, keyOf('bank'), 2))).toMatchObject({ outcome: 'refused', code: 'NotPermitted' });
    const appeal = sign('case.appeal', { caseId, grounds: 'it erred' }, keyOf('processor'), 2);
    expect(carry(appeal)).toMatchObject({ code: 'Appealed' });
    expect(carry(appeal)).toMatchObject({ code: 'Stale' });
  });
});

describe.each([[1, 'Voted', 'Appealed'], [2, 'Stale', 'Stale']])('by version %i, what was signed and never carried', (protocol, voted, appealed) => {
  beforeEach(() => {
    chain = new GovernedChain(governedGenesis({ protocol }));
  });

  it(`is ${voted} after the validator has voted otherwise itself; what it signs later counts`, () => {
    carry(proposal());
    const id = idOf(proposal());
    const yes = () => sign('proposal.vote', { proposal: id, approve: true }, VALIDATOR_KEYS[0]!, chain.header.timestamp + 1);
    const earlier = yes();
    chain.vote(id, [0], false);
    expect(carry(earlier, 'visitor').code).toBe(voted);
    carry(yes());
    expect(Object.values(chain.proposal(id).votes)).toEqual([true]);
  });

  it.each(['itself', 'by a signature'])(`is ${voted} after the validator has said again, %s, what it had voted before`, (how) => {
    carry(proposal());
    const id = idOf(proposal());
    const signed = (approve: boolean, later: number) => sign('proposal.vote', { proposal: id, approve }, VALIDATOR_KEYS[0]!, chain.header.timestamp + later);
    chain.vote(id, [0], false);
    const kept = signed(true, 1);
    expect(how === 'itself' ? chain.vote(id, [0], false)[0] : carry(signed(false, 2))).toMatchObject({ outcome: 'refused', code: 'AlreadyVoted' });
    expect(carry(kept, 'visitor').code).toBe(voted);
  });

  it(`is ${voted} after the validator has voted otherwise while the proposal was only a file`, () => {
    const id = idOf(proposal());
    const kept = sign('proposal.vote', { proposal: id, approve: true }, VALIDATOR_KEYS[0]!, chain.header.timestamp + 1);
    expect(chain.vote(id, [0], false)).toMatchObject([{ outcome: 'refused', code: 'UnknownProposal' }]);
    carry(proposal());
    expect(carry(kept, 'visitor').code).toBe(voted);
  });

  function openCase() {
    chain.registerArbitrators();
    const caseId = chain.run('bank', 'case.open', { category: 'Economic', respondent: keyOf('processor').publicKey, remedy: 'Compensation', subject: '', amount: BPI, claim: 'a test', evidence: [] }).transactionId;
    const dismissed = (ballots: number) => (chain.draw(caseId), chain.judge(caseId, Array<null>(ballots).fill(null)));
    const appeal = () => sign('case.appeal', { caseId, grounds: 'on' }, keyOf('bank'), chain.header.timestamp + 1);
    return { caseId, dismissed, appeal };
  }

  it(`is ${appealed} as an appeal against the first decision, if it was signed before that`, () => {
    const { dismissed, appeal } = openCase();
    const early = appeal();
    expect(carry(early).code).toBe('TooLate');
    dismissed(3);
    expect(carry(early, 'processor').code).toBe(appealed);
  });

  it(`is ${appealed} as an appeal against a later decision`, () => {
    const { caseId, dismissed, appeal } = openCase();
    dismissed(3);
    const earlier = appeal();
    chain.run('bank', 'case.appeal', { caseId, grounds: 'on' });
    dismissed(5);
    expect(carry(earlier, 'processor').code).toBe(appealed);
    carry(appeal());
    expect(chain.case(caseId).tier).toBe(3);
  });
});
