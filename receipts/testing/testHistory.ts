// Builder for tests: the history of namespace shop, proved by a test's validators as a client saves it.
import { canonicalJson } from '../../crypto/canonicalJson.js';
import { toHex } from '../../crypto/encoding.js';
import { SparseMerkleTree } from '../../crypto/sparseMerkleTree.js';
import { EMPTY_HISTORY, extendHistory, historyKey } from '../history.js';
import type { Statement } from '../types.js';
import type { HistoryRange } from '../verify/verifyHistory.js';
import type { SavedHistory } from '../verify/verifySavedHistory.js';
import { buildStatement, type OperationFacts } from '../write/buildStatement.js';
import { testCertificate, testHeader, type TestValidators } from './testValidators.js';

/** `facts` in the order of their blocks; block 9 is the head. `mark`: the count at which the proof ends, if not with the last. */
export function testHistory(validators: TestValidators, facts: readonly OperationFacts[], range: HistoryRange, mark?: number): { statements: Statement[]; saved: SavedHistory } {
  const built = facts.map((fact) => buildStatement(fact));
  const records = built.map(() => EMPTY_HISTORY);
  built.forEach(({ leafHash }, i) => (records[i] = extendHistory(records[i - 1] ?? EMPTY_HISTORY, leafHash)));
  const value = records.length === 0 ? null : canonicalJson(records.slice(0, mark).at(-1));
  const key = historyKey(range.scope, mark);
  const tree = SparseMerkleTree.fromEntries(value === null ? [] : [[key, value]]);
  const header = testHeader(validators.set, { height: 9, stateRoot: tree.rootHex });
  const first = facts.filter(({ blockHeight }) => blockHeight < range.from).length;
  const next = facts.filter(({ blockHeight }) => blockHeight <= range.to).length;
  const start = Math.max(0, first - 1);
  const part = {
    before: records[start - 1] ?? EMPTY_HISTORY,
    statements: built.slice(0, mark).slice(start, next + 1).map(({ payload }) => payload),
    later: built.slice(next + 1, mark).map(({ leafHash }) => toHex(leafHash)),
    ...(mark === undefined ? {} : { mark }),
    value,
    proof: tree.prove(key),
    header,
    certificate: testCertificate(validators, header, [0, 1, 2]),
  };
  return { statements: built.slice(first, next).map(({ statement }) => statement), saved: { version: 1, chainId: header.chainId, ...range, parts: [part], steps: [] } };
}
