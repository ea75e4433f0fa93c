// A verdict decided again: from the facts that its transaction recorded and the policies that were in force at its height.
import type { ChainClient } from '../../chain/client/types.js';
import { assemblePolicySet } from '../../chain/client/assemblePolicySet.js';
import { verdictDetails } from '../../chain/ledger/admission/verdictDetails.js';
import { firstDifference } from '../../chain/ledger/firstDifference.js';
import { receiptObject } from '../../chain/ledger/receiptOf.js';
import { stateKeys, type FinalisedBlock, type PolicySetRecord, type SignedTransaction, type TransactionBody } from '../../chain/types.js';
import { sha256OfJson } from '../../crypto/canonicalJson.js';
import { parseJson } from '../../crypto/parseJson.js';
import { evaluate } from '../../policy/evaluate.js';
import type { AdmissionFacts, PolicySet, Verdict } from '../../policy/types.js';
import { MAX_REASON_BYTES, type ReceiptPredicate } from '../../receipts/types.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import { CliError } from '../bpci/cliError.js';

type Recorded = TransactionBody<'admission.verdict'>;

export interface ReplayedVerdict {
  recorded: Verdict;
  own: Verdict;
  policies: PolicySet;
  /** Path of the first member that differs; undefined when the two are the same. */
  difference: string | undefined;
}

/** Whether the ledger refused the verdict itself, for a reason that only its state tells: that it is stale, say, or of another node than the pod's. */
export const refusedByLedger = ({ outcome, code }: ReceiptPredicate): boolean => outcome === 'refused' && !code.startsWith('RefusedBy');

/** `block` is that of the receipt, verified. */
export async function replayVerdict(client: Pick<ChainClient, 'getState'>, block: FinalisedBlock, predicate: ReceiptPredicate): Promise<ReplayedVerdict> {
  const { sender, payload: { facts, verdict } } = recordedIn(block, predicate);
  const policies = await policySetAt(client, verdict.policyHeight);
  const own = evaluate(policies, facts);
  const { actor, object, outcome, reason, details } = predicate;
  const follows = { actor: sender, object: receiptObject(facts.object), outcome: own.decision === 'allow' ? 'allowed' : 'refused', reason: cutText(own.message, MAX_REASON_BYTES), details: detailsOf(facts, own, details) };
  return { recorded: verdict, own, policies, difference: firstDifference(verdict, own, 'verdict') ?? firstDifference({ actor, object, outcome, reason, details }, follows, 'receipt') };
}

/** As the ledger tells them: with the agreements since protocol version 2, and not at all where a receipt has no room for them. */
function detailsOf(facts: AdmissionFacts, own: Verdict, told: unknown): unknown {
  const { leftOut, agreements } = (told ?? {}) as Record<string, unknown>;
  return leftOut === undefined ? { ...verdictDetails(facts, own), ...(agreements === undefined ? {} : { agreements: own.legal.agreements }) } : told;
}

function recordedIn(block: FinalisedBlock, { index, operationHash }: ReceiptPredicate): Recorded {
  const { body } = parseJson(block.transactions[index] ?? '{}') as Partial<SignedTransaction<'admission.verdict'>>;
  if (body === undefined || sha256OfJson(body) !== operationHash) throw new CliError(`transaction ${index} of block ${block.header.height} is not the one that the receipt names`, 1);
  return body;
}

async function policySetAt(client: Pick<ChainClient, 'getState'>, policyHeight: number): Promise<PolicySet> {
  const read = async <T>(key: string): Promise<T> => {
    const { value, height } = await client.getState<T>(key);
    if (value === undefined) throw new CliError(`block ${height} proves that there is no record ${key}`, 1);
    return value;
  };
  const record = await read<PolicySetRecord>(stateKeys.policySet(policyHeight));
  const specs = new Map(await Promise.all(record.members.map(async ({ hash }) => [hash, await read<object>(stateKeys.object(hash))] as const)));
  return assemblePolicySet(record, (hash) => specs.get(hash)!);
}
