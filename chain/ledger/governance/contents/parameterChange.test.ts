import { expect, it } from 'vitest';
import { GovernedChain, governedGenesis } from '../../testing/governedChain.js';
import { BPI } from '../../testing/testGenesis.js';

it.each([{ consensusFee: BPI }, { consensusStorageFee: BPI }, { receiptStorageFee: BPI }, { heartbeatMs: 1_000 }, { missedHours: 1 }])('%j would ruin honest nodes, and is put to the vote under version 1 only', (changes) => {
  const codeBy = (protocol: number) => new GovernedChain(governedGenesis({ protocol })).propose({ kind: 'EconomicParameter', changes, height: 1 }).code;
  expect([1, 2].map(codeBy)).toEqual(['Proposed', 'LocksOutReversal']);
});
