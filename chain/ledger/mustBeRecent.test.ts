import { describe, expect, it } from 'vitest';
import { DATED } from '../dated.js';
import { VERDICT_WINDOW_MS, type TransactionType } from '../types.js';
import { checkTransaction } from './checkTransaction.js';
import { economyGenesis } from './testing/economyWorld.js';
import { ReadyChain } from './testing/readyChain.js';
import { samplePayloads } from './testing/samplePayloads.js';
import { TransactionReader, type ReadTransaction } from './transactionReader.js';

describe.each([...DATED] as TransactionType[])('%s', (type) => {
  const actor = type.endsWith('.beat') ? 'node-operator' : 'operator';
  const dated = (asOf: number) => ({ ...samplePayloads[type](), asOf }) as never;

  it.each([[0, false], [1, true]])('that is %i ms older than a minute and a block is stale: %s', (more, isStale) => {
    const chain = new ReadyChain({}, economyGenesis({ protocol: 2 }));
    const asOf = chain.header.timestamp - VERDICT_WINDOW_MS - chain.genesis.consensus.blockTimeMs - more;
    const { outcome, reason } = chain.run(actor, type, dated(asOf));
    expect(outcome === 'refused' && reason.endsWith('send it anew')).toBe(isStale);
  });

  it('is not taken with its time under version 1', () => {
    const chain = new ReadyChain();
    const read = new TransactionReader().read(chain.sign(actor, type, dated(0))) as ReadTransaction;
    expect(checkTransaction(chain.state, read, { genesis: chain.genesis, height: chain.nextHeight, time: chain.nextTime, isKnown: () => false })).toMatchObject({ code: 'TooNew' });
  });
});

it('a beat that waited through a halt counts, also if it does not fit the first block', () => {
  const chain = new ReadyChain({}, economyGenesis({ protocol: 2 }));
  const { timestamp: asOf } = chain.header;
  chain.halt(3_600_000);
  expect(chain.run('node-operator', 'node.beat', { nodes: ['eu-1'], asOf })).toMatchObject({ code: 'Heard' });
});
