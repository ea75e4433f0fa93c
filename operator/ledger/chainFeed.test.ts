// Blocks that come while the ledger is first read are neither lost nor overwritten by what is read.
import { expect, it } from 'vitest';
import type { ChainClient } from '../../chain/client/types.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import { ChainFeed } from './chainFeed.js';

it('tells of blocks that came during the first reading when that is done, and of later ones at once', async () => {
  const client = new MemoryChain(new TestChain());
  const feed = new ChainFeed(client, silentLogger());
  const [{ height }, heard] = [client.head(), [] as (number | string)[]];
  feed.onBlock(({ header }) => heard.push(header.height - height));
  await feed.start(async () => {
    client.commit();
    client.commit();
    heard.push('read');
  });
  client.commit();
  expect(heard).toEqual(['read', 1, 2, 3]);
});

it('goes on with the new blocks where the past ones were dropped', () => {
  const client = new MemoryChain(new TestChain());
  const onBlock: ChainClient['onBlock'] = (listener, fromHeight, onPruned) => (fromHeight === undefined ? client.onBlock(listener) : (onPruned!(new Error('dropped')), () => undefined));
  const heard: number[] = [];
  new ChainFeed({ onBlock } as ChainClient, silentLogger()).since(1, ({ header }) => heard.push(header.height));
  client.commit();
  expect(heard).toEqual([client.head().height]);
});
