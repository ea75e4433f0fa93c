// What was testified, disclosed or appealed in a case: its record has no such texts, which are in transactions and receipts.
import { parseJson } from '../../crypto/parseJson.js';
import { isPruned } from '../../chain/client/chainError.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { predicateOf } from '../../chain/client/predicateOf.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { CaseRecord, Evidence } from '../../chain/courtTypes.js';
import { idOfText } from '../../chain/ledger/transaction.js';
import type { SignedTransaction } from '../../chain/types.js';
import { CliError } from '../bpci/cliError.js';
import { remark } from '../runProgram.js';
import { readBlocks } from './readBlocks.js';

type Filing = { evidence?: Evidence | Evidence[]; grounds?: string; payload?: Filing } | null;

/** Sent or carried. */
const filingIn = (payload: unknown): Filing => (payload as Filing)?.payload ?? (payload as Filing);

/** Of case.open and case.evidence. */
function evidenceIn(raw: string): Evidence[] {
  const { type, payload } = (parseJson(raw) as SignedTransaction).body;
  if (type !== 'case.open' && type !== 'case.evidence' && type !== 'instruction.carry') return [];
  return [filingIn(payload)?.evidence ?? []].flat();
}

function textOf(evidence: Evidence): [hash: string, text: string][] {
  if (evidence.type === 'testimony') return [[hashOfJson(evidence), evidence.text]];
  if (evidence.type === 'state') return [[hashOfJson(evidence), `${evidence.key} after block ${evidence.header.height}: ${evidence.value}`]];
  return evidence.type === 'disclosure' ? [[hashOfJson(evidence), evidence.content]] : [];
}

/** By the hash of the evidence, from verified blocks; those are left out whose block nobody gives. */
export async function filedTexts(client: Pick<ChainClient, 'onBlock'>, { evidence }: CaseRecord): Promise<Map<string, string>> {
  const heights = new Set(evidence.filter(({ type }) => ['testimony', 'disclosure', 'state'].includes(type)).map(({ height }) => height));
  const texts: [string, string][] = [];
  try {
    // The newest first: older ones may have been dropped.
    for (const height of [...heights].toReversed())
      for await (const { transactions } of readBlocks(client, height, height)) texts.push(...transactions.flatMap(evidenceIn).flatMap(textOf));
  } catch (error) {
    if (!(error instanceof CliError || isPruned(error))) throw error;
    remark(`warning: not all of the evidence can be shown: ${error.message}`);
  }
  return new Map(texts);
}

/** As many as validators give at once. */
const MOST_RECEIPTS = 1_000;

/** Oldest first. Receipts say where they are, and have only the beginning of long grounds. */
export async function appealsOf(client: Pick<ChainClient, 'receiptsFor' | 'onBlock'>, { id, decisions }: CaseRecord): Promise<string[]> {
  if (decisions.length === 0) return [];
  const predicates = (await client.receiptsFor({ kind: 'Dispute', name: id }, MOST_RECEIPTS)).map(predicateOf);
  const appeals: string[] = [];
  for (const { receiptId, blockHeight, details } of predicates.filter(({ outcome, code }) => outcome === 'applied' && code === 'Appealed').toReversed()) {
    for await (const { transactions } of readBlocks(client, blockHeight, blockHeight)) {
      const { payload } = (parseJson(transactions.find((raw) => idOfText(raw) === receiptId)!) as SignedTransaction).body;
      appeals.push(`to tier ${(details as { tier: number }).tier}: ${filingIn(payload)!.grounds}`);
    }
  }
  return appeals;
}
