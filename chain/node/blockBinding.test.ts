// Whatever a link brings as a block is one with a digest, or none; it never throws, for a validator that meets it would end.
import { expect, it } from 'vitest';
import { headerHash } from '../../receipts/headerHash.js';
import { MerkleFrontier } from '../../receipts/merkle/merkleFrontier.js';
import { transactionsRoot } from '../ledger/executeBlock.js';
import { blockBinding } from './blockBinding.js';
import { testBlock } from './testing/testBlocks.js';
import { testChain } from './testing/testChain.js';

const { header, transactions } = testBlock(1, 2, MerkleFrontier.empty());
const block = { header: { ...header, transactionsRoot: transactionsRoot(transactions) }, transactions };
const digest = headerHash(block.header);

it.each<[what: string, given: unknown, matches: boolean]>([
  ['the block', block, true],
  ['another header', { ...block, header: { ...block.header, height: 2 } }, false],
  ['other transactions', { ...block, transactions: [] }, false],
  ['a chain id that has no UTF-8 form', { ...block, header: { ...block.header, chainId: '\ud800' } }, false],
  ['a transaction that has none', { header: { ...header, transactionsRoot: transactionsRoot(['"\ud800"']) }, transactions: ['"\ud800"'] }, false],
  ['no block', 'text', false],
  ['null', null, false],
])('%s', (_what, given, matches) => expect(blockBinding(testChain(1).genesis.consensus)(digest, given)).toBe(matches));
