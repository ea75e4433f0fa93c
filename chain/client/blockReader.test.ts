// A past block or header is the one that was asked for, and the log's edge before it is the certified one.
import { expect, it } from 'vitest';
import { toHex } from '../../crypto/encoding.js';
import type { Validators } from './askValidators.js';
import { BlockReader } from './blockReader.js';
import { HeaderChain } from './headerChain.js';
import { logEdgeAt } from './logEdge.js';
import { FakeChain } from './testing/fakeChain.js';
import { strangersChain } from './testing/strangers.js';
import { DEFAULT_TIMING } from './timing.js';

const chain = new FakeChain();
const { header, certificate } = chain.commit({}, [chain.transaction('reconcile.report')]);
const answering = (body: unknown) => ({ ask: ({ read }: { read: (body: unknown) => unknown }) => Promise.resolve(body).then(read) }) as unknown as Validators;
/** Every certificate is good here: who answers with another block has one. */
const readerOf = (body: unknown) => new BlockReader(answering(body), { certify: () => {}, prove: () => {} } as unknown as HeaderChain, DEFAULT_TIMING);

it('takes no other block for the one that was asked for', async () => {
  expect(await readerOf(chain.blocks[0]).read(1)).toEqual(chain.blocks[0]);
  await expect(readerOf(chain.blocks[1]).read(1)).rejects.toThrow('block 2 was answered for block 1');
});

it('takes no block of a chain that others made', async () => {
  const reader = new BlockReader(answering(strangersChain.blocks[0]), new HeaderChain(chain.genesis), DEFAULT_TIMING);
  await expect(reader.read(1)).rejects.toThrow('the trusted set is');
});

it('takes no header that its certificate is not of', async () => {
  const reader = new BlockReader(answering([{ header: { ...header, logRoot: 'ab'.repeat(32) }, certificate }]), new HeaderChain(chain.genesis), DEFAULT_TIMING);
  await expect(reader.header(2)).rejects.toThrow('the header hashes to');
});

it('takes no receipts that the header of their block does not have', async () => {
  await expect(readerOf({ ...chain.blocks[0], statements: chain.blocks[1]!.statements }).read(1)).rejects.toThrow('do not lead to the log root');
});

it('takes no other header', async () => {
  const reader = readerOf([{ header, certificate }]);
  expect(await reader.header(2)).toEqual(header);
  await expect(reader.header(1)).rejects.toThrow('header 1 was not shown');
});

it("takes only the log's edge that leads to the header's root", async () => {
  const edgeOf = (size: number, frontier: string[]) => logEdgeAt(answering({ size, frontier }), header, 1_000);
  expect(toHex((await edgeOf(1, [header.logRoot])).root())).toBe(header.logRoot);
  await expect(edgeOf(1, ['ab'.repeat(32)])).rejects.toThrow('does not lead to the log root of block 2');
  await expect(edgeOf(2, [header.logRoot])).rejects.toThrow('are not the edge of a log of 1 receipts');
  await expect(edgeOf(1, [])).rejects.toThrow('are not the edge of a log of 1 receipts');
});
