// Proposals and Disputes between Kubernetes and the ledger: carried once, in order, by an operator that signs nothing; their status is the chain's.
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Dispute, Proposal } from '../../api/index.js';
import { sample } from '../../api/testing/samples.js';
import { ChainError } from '../../chain/client/chainError.js';
import { signInstruction } from '../../chain/client/instructions.js';
import { proposalIdOf } from '../../chain/client/proposalObject.js';
import type { CaseRecord } from '../../chain/courtTypes.js';
import type { ProposalRecord } from '../../chain/governanceTypes.js';
import { DAY, GovernedChain, governedGenesis } from '../../chain/ledger/testing/governedChain.js';
import { signedDispute, signedProposal, type Vote } from '../../chain/ledger/testing/signedObjects.js';
import { keyOf } from '../../chain/ledger/testing/testGenesis.js';
import { stateKeys, type AccountRecord } from '../../chain/types.js';
import type { ReceiptPredicate } from '../../receipts/types.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { LatestReceipts } from '../ledger/latestReceipts.js';
import type { Refused } from '../ledger/refusalMemory.js';
import { carryOut } from '../reconcile/carryOut.js';
import type { ResourceKind } from '../reconcile/resourceReconciler.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { disputeParts } from './disputeParts.js';
import { instructedKind, type Instructed, type SeenInstructed } from './instructedKind.js';
import { proposalParts } from './proposalParts.js';

let ledger: GovernedChain;
let client: MemoryChain;
const latest = new LatestReceipts(['Proposal', 'Dispute']);
beforeEach(() => {
  ledger = new GovernedChain();
  client = new MemoryChain(ledger);
});

/** One pass; what was sent, and the status after it. */
async function pass<R extends Instructed, T>(kind: ResourceKind<R, SeenInstructed<R, T>>, object: R, refused?: Refused) {
  const gather = () => kind.gather(object, () => refused);
  const plan = kind.plan(await gather());
  const hands = { api: undefined as never, chain: new ChainWriter(client, createMetrics()) };
  const outcome = await carryOut(hands, RESOURCES[object.kind], object, plan.steps, async () => undefined);
  const seen = await gather();
  const { conditions, ...status } = kind.status(seen, object.status ?? {});
  return { sent: outcome.results.map(({ code }) => code), refused: outcome.refused, why: plan.why, status, conditions: conditions.map(({ type, status: value, reason }) => `${type}=${value}/${reason}`), seen };
}

describe('a Proposal', () => {
  const kind = () => instructedKind<Proposal, ProposalRecord>(proposalParts, { client, latest });
  const proposal = (votes?: Vote[]) => signedProposal(ledger.genesis.chainId, votes);

  it('is a draft until somebody signs it', async () => {
    const draft = sample('Proposal');
    draft.spec = { title: 'x', reason: '', content: { termination: { cause: 'voluntary' } }, votes: [] };
    expect(await pass(kind(), draft)).toMatchObject({ sent: [], status: { state: 'Draft' }, conditions: ['Accepted=False/MissingSignature', 'Ready=False/NotOnTheChain'] });
  });

  it('goes to the chain with its votes, once, and shows the count, the timelock and the effect', async () => {
    const object = proposal([[0, true, 1], [1, false, 1]]); // prettier-ignore
    const first = await pass(kind(), object);
    expect(first).toMatchObject({
      sent: ['Proposed', 'Voted', 'Voted'],
      status: { state: 'Voting', kind: 'EconomicParameter', approve: 1, reject: 1, proposalId: proposalIdOf(ledger.genesis.chainId, object.spec) },
      conditions: ['Accepted=True/Finalised', 'Ready=False/Voting'],
    });
    expect(await pass(kind(), object)).toMatchObject({ sent: [] });
    const changed = proposal([[0, true, 1], [1, true, 2], [2, true, 1]]); // prettier-ignore
    expect(await pass(kind(), changed)).toMatchObject({ sent: ['Voted', 'Voted'], status: { approve: 3, reject: 0 } });
    ledger.pass(7 * DAY);
    const passed = await pass(kind(), changed);
    expect(passed).toMatchObject({ sent: [], status: { state: 'Passed', needed: 3 }, conditions: ['Accepted=True/Finalised', 'Ready=False/Passed'] });
    expect(Date.parse(passed.status.executesAt!) - Date.parse(passed.status.closesAt!)).toBeGreaterThanOrEqual(3 * DAY);
    ledger.pass(3 * DAY);
    expect(await pass(kind(), changed)).toMatchObject({ status: { state: 'Executed', outcome: expect.stringContaining('receiptFee 2') as string }, conditions: ['Accepted=True/Finalised', 'Ready=True/Executed'] });
  });

  it('a vote that the ledger refuses keeps none of the others back', async () => {
    const object = proposal([[0, true, 1], [1, true, 1]]); // prettier-ignore
    object.spec.votes[0]!.signature = 'f'.repeat(128);
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Proposed', 'BadInstruction', 'Voted'], status: { approve: 1 } });
  });

  it('has its votes sent where a former leader’s transaction has brought it to the chain meanwhile', async () => {
    const object = proposal([[0, true, 1], [1, true, 1]]); // prettier-ignore
    const submit = client.submit.bind(client);
    vi.spyOn(client, 'submit').mockImplementationOnce((type, payload) => submit(type, payload).then(() => submit(type, payload)));
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Stale', 'Voted', 'Voted'], refused: undefined, status: { approve: 2 } });
  });

  it('is accepted once another object has brought all of it to the chain', async () => {
    await pass(kind(), proposal());
    expect((await pass(kind(), proposal(), { generation: 1, policyHeight: 0, code: 'Stale', reason: 'sign anew' })).conditions[0]).toBe('Accepted=True/Finalised');
  });

  it('that was refused does not begin by itself later, but when it is edited', async () => {
    const object = proposal();
    const shown = async (refused?: Refused) => kind().status(await kind().gather(object, () => refused), {}).conditions[0]!;
    const accepted = await shown({ generation: 1, policyHeight: 0, code: 'InsufficientFunds', reason: 'no money' });
    Object.assign(object, { metadata: { ...object.metadata, generation: 1 }, status: { conditions: [{ ...accepted, observedGeneration: 1 }] } });
    expect(await pass(kind(), object)).toMatchObject({ sent: [], status: { state: 'Refused' } });
    expect([await shown(), accepted.message]).toEqual([accepted, expect.stringMatching(/^no money\. It is not sent again/)]);
    object.metadata.generation = 2;
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Proposed'] });
  });

  it('is not refused because the operator cannot pay', async () => {
    ledger = new GovernedChain(governedGenesis({ protocol: 2 }));
    client = new MemoryChain(ledger);
    const { balance } = ledger.record<AccountRecord>(stateKeys.account(keyOf('operator').publicKey))!;
    ledger.run('operator', 'account.transfer', { account: keyOf('bank').publicKey, amount: balance - 1 });
    await expect(pass(kind(), proposal())).rejects.toThrow(/account operator has 0 µBPI/);
  });

  it('one that the ledger refuses is shown as refused, and its votes are not sent', async () => {
    const object = proposal([[0, true, 1]]);
    object.spec.signature = 'f'.repeat(128);
    expect(await pass(kind(), object)).toMatchObject({ sent: ['BadInstruction'], status: { state: 'Pending' } });
    const refused = { generation: 1, policyHeight: 0, code: 'BadInstruction', reason: 'not by the proposer' };
    expect(await pass(kind(), object, refused)).toMatchObject({ sent: [], status: { state: 'Refused' }, conditions: ['Accepted=False/BadInstruction', 'Ready=False/NotOnTheChain'] });
  });
});

describe('a Dispute', () => {
  const kind = () => instructedKind<Dispute, CaseRecord>(disputeParts, { client, latest });

  it('goes to the court, takes filings and an appeal in the order they were signed, and shows what was decided', async () => {
    const { chainId, object, caseId } = signedDispute(ledger.genesis.chainId);
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Opened'], status: { state: 'Evidence', caseId, tier: 1, evidence: [expect.stringContaining('testimony')] } });

    const evidence = { type: 'record' as const, key: 'supply' };
    const filed = signInstruction(chainId, { type: 'case.evidence', payload: { caseId, evidence }, serial: 2 }, keyOf('processor'));
    object.spec.filings = [{ account: filed.signer, evidence, serial: 2, signature: filed.signature }];
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Filed'] });

    ledger.registerArbitrators();
    ledger.draw(caseId);
    expect((await pass(kind(), object)).status.ballots?.map(({ state }) => state)).toEqual(['Awaited', 'Awaited', 'Awaited']);
    ledger.judge(caseId, [1_000_000, 2_000_000, null]);
    expect(await pass(kind(), object)).toMatchObject({ sent: [], status: { state: 'Decided', decision: 'Upheld', award: '1 BPI', held: '1 BPI', panel: { length: 3 }, ballots: [{ state: 'Upholds', award: '1 BPI' }, { state: 'Upholds', award: '2 BPI' }, { state: 'Dismisses' }] }, conditions: ['Accepted=True/Finalised', 'Ready=False/Decided'] });

    const appeal = signInstruction(chainId, { type: 'case.appeal', payload: { caseId, grounds: 'it erred' }, serial: 3 }, keyOf('processor'));
    object.spec.appeals = [{ account: appeal.signer, grounds: 'it erred', serial: 3, signature: appeal.signature }];
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Appealed'], status: { state: 'Evidence', tier: 2 }, conditions: ['Accepted=True/Finalised', 'Ready=False/Evidence'] });

    object.spec.filings.push({ ...object.spec.filings[0]!, evidence: { type: 'testimony', text: 'signed before the appeal' } });
    expect(await pass(kind(), object)).toMatchObject({ sent: [], conditions: ['Accepted=False/FilingNotTaken', 'Ready=False/Evidence'] });
  });

  it('says how much of the award was not paid', async () => {
    const { object, caseId } = signedDispute(ledger.genesis.chainId);
    await pass(kind(), object);
    const seen = await kind().gather(object, () => undefined);
    const { conditions } = disputeParts.status({ ...seen, record: { ...ledger.case(caseId), state: 'Closed', unpaid: 3_000_000 } });
    expect(conditions[1]!.message).toContain('3 BPI of the award were not paid');
  });

  it('takes the filings of others behind one that the validators take for no block', async () => {
    const { chainId, object, caseId } = signedDispute(ledger.genesis.chainId);
    await pass(kind(), object);
    object.spec.filings = ['processor', 'bank'].map((by, index) => {
      const evidence = { type: 'testimony' as const, text: by };
      const { signer: account, serial, signature } = signInstruction(chainId, { type: 'case.evidence', payload: { caseId, evidence }, serial: 2 + index }, keyOf(by));
      return { account, evidence, serial, signature };
    });
    const refuse = (code: string) => vi.spyOn(client, 'submit').mockRejectedValueOnce(new ChainError('Refused', code, { refusal: { code, message: 'why' } }));
    for (const ofTheOperator of ['MempoolFull', 'InsufficientFunds']) {
      refuse(ofTheOperator);
      await expect(pass(kind(), object)).rejects.toThrow(ofTheOperator);
    }
    refuse('Malformed');
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Filed'], refused: { code: 'Malformed', reason: `case.evidence of ${keyOf('processor').publicKey} with serial 2: why` } });
    expect(ledger.case(caseId).evidence.at(-1)).toMatchObject({ by: keyOf('bank').publicKey });
  });

  it('says that an appeal is lost which came before the decision, until another is taken', async () => {
    const { chainId, object, caseId } = signedDispute(ledger.genesis.chainId);
    const appeal = (serial: number) => {
      const { signer: account, signature } = signInstruction(chainId, { type: 'case.appeal', payload: { caseId, grounds: 'it erred' }, serial }, keyOf('processor'));
      object.spec.appeals.push({ account, grounds: 'it erred', serial, signature });
    };
    const evidence = { type: 'testimony' as const, text: 'for the next tier' };
    const filed = signInstruction(chainId, { type: 'case.evidence', payload: { caseId, evidence }, serial: 3 }, keyOf('processor'));
    appeal(2);
    object.spec.filings = [{ account: filed.signer, evidence, serial: 3, signature: filed.signature }];
    ledger.registerArbitrators();
    await pass(kind(), object);
    ledger.draw(caseId);
    ledger.judge(caseId, [1_000_000, 2_000_000, null]);
    expect(await pass(kind(), object)).toMatchObject({ sent: [], conditions: ['Accepted=False/AppealNotTaken', 'Ready=False/Decided'] });
    appeal(ledger.header.timestamp + 1);
    expect(await pass(kind(), object)).toMatchObject({ sent: ['Appealed'], conditions: ['Accepted=True/Finalised', 'Ready=False/Evidence'] });
  });
});

it('the newest receipt about a proposal or case is kept by its id, and no other', () => {
  const predicate = (kind: string, name: string, outcome: string, blockHeight: number) => ({ object: { kind, name }, receiptId: `r${blockHeight}`, blockHeight, outcome }) as ReceiptPredicate;
  expect(latest.note(predicate('Proposal', 'p', 'applied', 1))).toBe('p');
  expect(latest.note(predicate('Proposal', 'p', 'refused', 2))).toBeUndefined();
  expect(latest.note(predicate('Workload', 'w', 'applied', 3))).toBeUndefined();
  expect([latest.of('p'), latest.of('w')]).toEqual([{ id: 'r1', height: 1 }, undefined]);
});
