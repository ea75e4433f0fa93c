// Version 1's rules are those of the programs that were released with it: blocks that 0.1.0 made give the same roots here, or no old chain could be replayed, nor run on through an upgrade.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { Genesis } from '../../types.js';
import { TestChain } from '../testing/testChain.js';

interface Recorded {
  geneses: Genesis[];
  /** Of the ledger's tests at 0.1.0, as few as have each of its 315 kinds of receipts: operation, outcome and code. Those with `about` were made with it for rules that later programs had changed unawares. */
  chains: { genesis: number; about?: string; blocks: { timestamp: number; transactions: string[]; stateRoot: string; logRoot: string }[] }[];
}

const { geneses, chains } = JSON.parse(gunzipSync(readFileSync(new URL('version1.json.gz', import.meta.url))).toString()) as Recorded;

describe('blocks of version 0.1.0', () => {
  it.each(chains.map((chain, index) => [chain.about ?? index, chain] as const))('are made again, from their receipts to the state: chain %s', (_, { genesis, blocks }) => {
    const chain = new TestChain(geneses[genesis]);
    for (const { timestamp, transactions, ...roots } of blocks) {
      chain.commit(transactions, timestamp);
      expect({ stateRoot: chain.header.stateRoot, logRoot: chain.header.logRoot }, `block ${chain.header.height} with ${transactions.join()}`).toEqual(roots);
    }
  });
});
