// What is objectively wrong with a transaction that somebody signed: a verdict that replay contradicts, an attestation that was forged (agreement 4.3). Pure.
import { evaluate } from '../../../policy/evaluate.js';
import { evaluateFlow } from '../../../policy/trafficLight/evaluateFlow.js';
import type { PolicySet, Verdict } from '../../../policy/types.js';
import { forgedQuote } from '../../../crypto/tpmQuote.js';
import type { Offence } from '../../economyTypes.js';
import { stateKeys, type AccountRecord, type NodeRecord, type Payloads, type SignedTransaction } from '../../types.js';
import { LedgerError, Refusal, type RefusalCode } from '../ledgerError.js';
import { policySetAt } from '../policySet/policySet.js';
import { protocolAt } from '../protocol/protocol.js';
import { recordAt, type StateReader } from '../state.js';
import { TransactionReader, type ReadTransaction } from '../transactionReader.js';
import { EVIDENCE_WINDOW } from './evidenceOperations.js';

export interface FoundOffence {
  id: string;
  account: string;
  subject: string;
  offence: Offence;
  what: string;
}

/** Throws Refusal 'BadEvidence' when it is no signed transaction of this chain, 'UnknownPolicyHeight', and 'NotConflicting' when a correct party may have signed it. */
export function offenceIn(state: StateReader, { chainId, height }: { chainId: string; height: number }, raw: string): FoundOffence {
  const protocol = protocolAt(state, height);
  // What is wrong with a transaction, each program says in its own words, and a later one may find nothing wrong with it: validators that run two of them would make different receipts.
  const refusal = (code: RefusalCode, reason: string) => (protocol < 2 ? new Refusal(code, `raw: ${reason}`) : new Refusal('NotConflicting', `raw: gives nobody away; ${EVIDENCE}`));
  const read = new TransactionReader(1).read(raw);
  if (read instanceof LedgerError) throw refusal('BadEvidence', `${read.code}: ${read.message}`);
  const { chainId: of, sender: account, validUntil } = read.transaction.body;
  if (of !== chainId) throw refusal('BadEvidence', `is a transaction of chain "${of}", this is "${chainId}"`);
  // Or whoever keeps those of one mishap could have it punished again and again.
  if (protocol >= 2 && validUntil < height - EVIDENCE_WINDOW) throw new Refusal('StaleEvidence', `raw: validUntil is ${validUntil}; evidence is heard for ${EVIDENCE_WINDOW} heights, this is block ${height}`);
  const found = faultOf(state, read, protocol);
  if (found === undefined) throw refusal('NotConflicting', `a correct party may have signed transaction ${read.id}; evidence is a verdict that replay contradicts, or a forged attestation`);
  return { id: read.id, account, ...found };
}

const EVIDENCE = 'evidence is a transaction of this chain with a verdict that replay contradicts, or with a forged attestation';

/** A commitment or verdict is refused whatever it says, if its sender lacks the role: anybody could make up such offences, and the work of replaying them. */
const hasRoleFor = (state: StateReader, { type, sender }: SignedTransaction['body']) =>
  (recordAt<AccountRecord>(state, stateKeys.account(sender))?.roles ?? []).includes(type === 'node.commit' ? 'node-operator' : 'webhook');

function faultOf(state: StateReader, { transaction }: ReadTransaction, protocol: number): Pick<FoundOffence, 'subject' | 'offence' | 'what'> | undefined {
  const { body } = transaction as SignedTransaction;
  if (protocol >= 2 && !hasRoleFor(state, body)) return undefined;
  const mayBeFormer = protocol >= 2 && protocolAt(state, 0) < 2;
  switch (body.type) {
    case 'admission.verdict': {
      const { facts, verdict } = body.payload as Payloads['admission.verdict'];
      return contradicted(body.sender, verdict, evaluate(setAt(state, verdict.policyHeight), facts), mayBeFormer);
    }
    case 'flow.decision': {
      const { request, verdict } = body.payload as Payloads['flow.decision'];
      return contradicted(body.sender, verdict, evaluateFlow(setAt(state, verdict.policyHeight), request), mayBeFormer);
    }
    case 'node.commit': {
      const { name, attestationProof } = body.payload as Payloads['node.commit'];
      const forged = attestationProof === null ? undefined : forgedQuote(attestationProof);
      // Whoever commits another's node by name offends by itself.
      const subject = ownerOf(state, name) === body.sender ? `node/${name}` : `account/${body.sender}`;
      return forged === undefined ? undefined : { subject, offence: 'resourceFraud', what: `the attestation of node ${name} is forged (${forged})` };
    }
    default:
      return undefined;
  }
}

/** A verdict is a receipt of what the policies say; a false one is tampering. Other words for the same answer, as a program of another version may use, are not; nor, on a chain that began with version 1, is an answer by its rules. */
function contradicted(sender: string, { decision, light, protocol: rules }: Verdict, own: Verdict, mayBeFormer: boolean): ReturnType<typeof faultOf> {
  if ((decision === own.decision && light === own.light) || (mayBeFormer && rules === undefined && own.protocol !== undefined)) return undefined;
  return { subject: `account/${sender}`, offence: 'receiptTampering', what: `the verdict says ${decision} (${light}), replay gives ${own.decision} (${own.light})` };
}

function setAt(state: StateReader, height: number): PolicySet {
  const set = policySetAt(state, height);
  if (!set) throw new Refusal('UnknownPolicyHeight', `raw: verdict.policyHeight ${height} is no policy set of this chain`);
  return set;
}

function ownerOf(state: StateReader, name: string): string | undefined {
  return recordAt<NodeRecord>(state, stateKeys.node(name))?.operator;
}
