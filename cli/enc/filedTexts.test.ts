import { expect, it } from 'vitest';
import { caseOf } from '../../chain/client/disputeObject.js';
import { signInstruction } from '../../chain/client/instructions.js';
import { sample } from '../../api/testing/samples.js';
import type { CaseRecord } from '../../chain/courtTypes.js';
import { GovernedChain } from '../../chain/ledger/testing/governedChain.js';
import { keyOf } from '../../chain/ledger/testing/testGenesis.js';
import type { FinalisedBlock } from '../../chain/types.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { ReceiptBundle } from '../../receipts/types.js';
import { caseText } from './disputeCommands.js';
import { appealsOf, filedTexts } from './filedTexts.js';

const blocksOf = (ledger: GovernedChain) => ({
  onBlock: (listener: (block: FinalisedBlock) => void, height?: number) => {
    listener(ledger.blocks.find(({ header }) => header.height === height) as unknown as FinalisedBlock);
    return () => undefined;
  },
});

it('whoever judges a case reads what was testified, be it sent or carried', async () => {
  const ledger = new GovernedChain();
  const said = (text: string) => ({ type: 'testimony' as const, text });
  const opened = ledger.run('bank', 'case.open', { ...caseOf({ ...sample('Dispute').spec, respondent: keyOf('processor').publicKey }), evidence: [said('it was late')] });
  const caseId = opened.transactionId;
  ledger.run('processor', 'case.evidence', { caseId, evidence: said('it was not') });
  ledger.run('operator', 'instruction.carry', signInstruction(ledger.genesis.chainId, { type: 'case.evidence', payload: { caseId, evidence: said('it was') }, serial: 1 }, keyOf('bank')));
  const record = ledger.record<CaseRecord>(`case/${caseId}`)!;
  const text = caseText(record, await filedTexts(blocksOf(ledger), record));
  expect([...text.matchAll(/testimony by \w+: (.*)/g)].map(([, what]) => what)).toEqual(['it was late', 'it was not', 'it was']);
});

it('and the grounds of an appeal, but not those of one that was refused', async () => {
  const ledger = new GovernedChain();
  ledger.registerArbitrators();
  const caseId = ledger.run('bank', 'case.open', caseOf({ ...sample('Dispute').spec, respondent: keyOf('processor').publicKey })).transactionId;
  ledger.draw(caseId);
  ledger.judge(caseId, [null, null, null]);
  ledger.run('processor', 'case.appeal', { caseId, grounds: 'we won' });
  const grounds = `${'it was late, '.repeat(300)}all the same`;
  ledger.run('bank', 'case.appeal', { caseId, grounds });
  const about = ({ kind, name }: { kind: string; name: string }) => (text: string) => {
    const { object } = predicateIn(text);
    return object?.kind === kind && object.name === name;
  };
  const bundle = (text: string) => ({ envelope: { payload: Buffer.from(text).toString('base64') } }) as ReceiptBundle;
  const receiptsFor = async (object: { kind: string; name: string }) => ledger.blocks.flatMap(({ statements }) => statements).filter(about(object)).toReversed().map(bundle);
  const record = ledger.case(caseId);
  expect(caseText(record, new Map(), await appealsOf({ receiptsFor, ...blocksOf(ledger) }, record)).split('\n\nappeals\n')[1]).toBe(`  to tier 2: ${grounds}`);
});
