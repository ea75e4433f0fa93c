import { expect, it } from 'vitest';
import { caseOf } from '../../chain/client/disputeObject.js';
import { signInstruction } from '../../chain/client/instructions.js';
import { sample } from '../../api/testing/samples.js';
import type { CaseRecord } from '../../chain/courtTypes.js';
import { GovernedChain } from '../../chain/ledger/testing/governedChain.js';
import { keyOf } from '../../chain/ledger/testing/testGenesis.js';
import type { FinalisedBlock } from '../../chain/types.js';
import { caseText } from './disputeCommands.js';
import { filedTexts } from './filedTexts.js';

it('whoever judges a case reads what was testified, be it sent or carried', async () => {
  const ledger = new GovernedChain();
  const said = (text: string) => ({ type: 'testimony' as const, text });
  const opened = ledger.run('bank', 'case.open', { ...caseOf({ ...sample('Dispute').spec, respondent: keyOf('processor').publicKey }), evidence: [said('it was late')] });
  const caseId = opened.transactionId;
  ledger.run('processor', 'case.evidence', { caseId, evidence: said('it was not') });
  ledger.run('operator', 'instruction.carry', signInstruction(ledger.genesis.chainId, { type: 'case.evidence', payload: { caseId, evidence: said('it was') }, serial: 1 }, keyOf('bank')));
  const onBlock = (listener: (block: FinalisedBlock) => void, height?: number) => {
    listener(ledger.blocks.find(({ header }) => header.height === height) as unknown as FinalisedBlock);
    return () => undefined;
  };
  const record = ledger.record<CaseRecord>(`case/${caseId}`)!;
  const text = caseText(record, await filedTexts({ onBlock }, record));
  expect([...text.matchAll(/testimony by \w+: (.*)/g)].map(([, what]) => what)).toEqual(['it was late', 'it was not', 'it was']);
});
