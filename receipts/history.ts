// The history of one object, namespace or account: a hash chain over its receipts, whose head is ledger state, so that a list of them can be shown to be whole.
import { concatBytes, fromHex, utf8 } from '../crypto/encoding.js';
import { sha256Hex } from '../crypto/hash.js';
import { HASH_BYTES } from './merkle/treeHash.js';
import type { ReceiptObject, ReceiptPredicate } from './types.js';

/** State record `history/<scope>`. */
export interface HistoryRecord {
  /** Receipts so far. */
  count: number;
  /** As extendHistory made it of the last one, hex. */
  head: string;
}

export const EMPTY_HISTORY: HistoryRecord = { count: 0, head: '00'.repeat(32) };
const TAG = concatBytes(utf8('enc-history-v1'), Uint8Array.of(0));
/** What is hashed for one step; every receipt takes about three. */
const link = concatBytes(TAG, new Uint8Array(2 * HASH_BYTES));

/** With `mark`, of the record as it was at that count. */
export const historyKey = (scope: string, mark?: number): string => (mark === undefined ? `history/${scope}` : `historyMark/${mark}/${scope}`);
/** Since protocol version 2 the record is kept for good each time that its count is a multiple of this: a proof ends there, however many receipts follow. */
export const MARK_EVERY = 4_096;
export const isMarked = ({ count }: HistoryRecord): boolean => count % MARK_EVERY === 0;
export const objectScope = (kind: string, namespace: string, name: string): string => `object/${kind}/${namespace}/${name}`;
export const namespaceScope = (namespace: string): string => `namespace/${namespace}`;
export const accountScope = (publicKey: string): string => `account/${publicKey}`;

/** What of a receipt says whose history it is in. */
export type Belonging = Pick<ReceiptPredicate, 'object' | 'actor' | 'operationType' | 'details'>;

function namesIn({ details }: Belonging, member: string): string[] {
  const names = (details as Record<string, unknown> | null | undefined)?.[member];
  return Array.isArray(names) ? names.filter((name) => typeof name === 'string') : [];
}

/** Policies, rules and agreements that a vote or the court changed. Receipts name them since protocol version 2. */
function membersOf(receipt: Belonging): ReceiptObject[] {
  return namesIn(receipt, 'changedMembers').map((member) => {
    const [kind = '', name = ''] = member.split('/');
    return { kind, name };
  });
}

/** A heartbeat names no object: one comes each second, mostly for many and to change nothing. It belongs to those that it changed something for, as a node's leaving also does to the Services that it served. */
function changedBy(receipt: Belonging): ReceiptObject[] {
  const { operationType } = receipt;
  if (operationType === 'node.beat') return namesIn(receipt, 'returned').map((name) => ({ kind: 'Node', name }));
  if (operationType !== 'endpoint.beat' && operationType !== 'node.remove') return [];
  return namesIn(receipt, 'balanced').map((serviceId) => {
    const [namespace = '', name = ''] = serviceId.split('/');
    return { kind: 'Service', namespace, name };
  });
}

/** Whoever signed an instruction had it done, whoever carried it. Receipts name the signer since protocol version 2. */
function signersOf({ operationType, details }: Belonging): string[] {
  const signer = operationType === 'instruction.carry' ? (details as Record<string, unknown> | null | undefined)?.signer : undefined;
  return typeof signer === 'string' ? [signer] : [];
}

/** What a receipt belongs to, each once: its object, the object's namespace, the account that sent it, and the one whose instruction that was. */
export function scopesOf(receipt: Belonging): string[] {
  const objects = receipt.object ? [receipt.object, ...(receipt.operationType === 'node.remove' ? changedBy(receipt) : [])] : changedBy(receipt);
  const scopes = [...objects, ...membersOf(receipt)].flatMap(({ kind, namespace = '', name }) => [objectScope(kind, namespace, name), ...(namespace === '' ? [] : [namespaceScope(namespace)])]);
  return [...new Set([...scopes, ...[receipt.actor, ...signersOf(receipt)].map(accountScope)])];
}

/** `leaf` = RFC 9162 leaf hash of the receipt's statement: sha256(tag ‖ previous head ‖ leaf). */
export function extendHistory({ count, head }: HistoryRecord, leaf: Uint8Array): HistoryRecord {
  link.set(fromHex(head, HASH_BYTES), TAG.length);
  link.set(leaf, TAG.length + HASH_BYTES);
  return { count: count + 1, head: sha256Hex(link) };
}

/** What one receipt, by its index among those given, adds to one scope. */
export interface HistoryStep {
  scope: string;
  index: number;
  after: HistoryRecord;
}

/** All steps of some receipts in order; `before` gives the history of a scope ahead of them. */
export function historySteps(
  receipts: readonly { predicate: Belonging; leafHash: Uint8Array }[],
  before: (scope: string) => HistoryRecord,
): HistoryStep[] {
  const grown = new Map<string, HistoryRecord>();
  const steps: HistoryStep[] = [];
  for (const [index, { predicate, leafHash }] of receipts.entries()) {
    for (const scope of scopesOf(predicate)) {
      const after = extendHistory(grown.get(scope) ?? before(scope), leafHash);
      grown.set(scope, after);
      steps.push({ scope, index, after });
    }
  }
  return steps;
}
