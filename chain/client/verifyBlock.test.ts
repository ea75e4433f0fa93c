// Bodies that lead to a header's roots and still are not those of a block.
import { expect, it } from 'vitest';
import { toHex, utf8 } from '../../crypto/encoding.js';
import { MerkleFrontier } from '../../receipts/merkle/merkleFrontier.js';
import { leafHash, merkleRoot } from '../../receipts/merkle/treeHash.js';
import type { FinalisedBlock } from '../types.js';
import { FakeChain } from './testing/fakeChain.js';
import { verifyBody } from './verifyBlock.js';

const chain = new FakeChain();
const block = chain.commit({}, [chain.transaction('reconcile.report'), chain.transaction('rule.put')]);
const withReceipts = (statements: string[]): FinalisedBlock => ({
  ...block,
  statements,
  header: { ...block.header, logSize: statements.length, logRoot: toHex(merkleRoot(statements.map((text) => leafHash(utf8(text))))) },
});

it('takes a block with a receipt for each transaction', () => {
  expect(verifyBody(withReceipts(block.statements), MerkleFrontier.empty()).frontier.size).toBe(2);
});

it.each<[name: string, block: FinalisedBlock]>([
  ['a receipt too few', withReceipts(block.statements.slice(0, 1))],
  ['receipts in another order', withReceipts(block.statements.toReversed())],
  ['receipts of another height', { ...block, header: { ...block.header, height: 3 } }],
  ['another size of the log', { ...block, header: { ...block.header, logSize: 3 } }],
])('refuses one with %s', (_name, changed) => {
  expect(() => verifyBody(changed, MerkleFrontier.empty())).toThrow(expect.objectContaining({ code: 'Unverified' }) as Error);
});
