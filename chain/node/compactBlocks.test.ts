// A block that travels compact arrives as it was, from what the receiver has and what it fetches; nothing else is ever put into it.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { toHex } from '../../crypto/encoding.js';
import { MerkleFrontier } from '../../receipts/merkle/merkleFrontier.js';
import { leafHashOfText, merkleRoot } from '../../receipts/merkle/treeHash.js';
import type { ProposalMessage } from '../consensus/types.js';
import type { Block } from '../types.js';
import { CompactBlocks } from './compactBlocks.js';
import { Mempool } from './mempool.js';
import { decodePeerMessage, encodePeerMessage } from './peerMessages.js';
import { testHeader } from './testing/testBlocks.js';

const leafOf = (raw: string): string => toHex(leafHashOfText(raw));

function node() {
  const pool = new Mempool();
  const complete: unknown[] = [];
  const sent: Uint8Array[] = [];
  const compact = new CompactBlocks(pool, leafHashOfText, { complete: (_, message) => complete.push(message), send: (_, message) => sent.push(message) }, { maxBlockBytes: 2_000_000, maxBlockTransactions: 100 });
  const has = (raw: string) => pool.add({ id: raw, raw, leaf: leafOf(raw), sender: 's', validUntil: 1, patient: false, since: 0, bytes: raw.length, own: true, durable: Promise.resolve() });
  return { compact, complete, sent, has };
}
type Node = ReturnType<typeof node>;

function proposal(transactions: string[]): ProposalMessage<Block> {
  const header = { ...testHeader(1, MerkleFrontier.empty()), transactionsRoot: toHex(merkleRoot(transactions.map(leafHashOfText))) };
  const payload = { type: 'proposal', height: 1, round: 0, digest: 'ab'.repeat(32) } as const;
  return { from: 0, payload, signature: 'ab'.repeat(64), block: { header, transactions }, justification: { roundChanges: [], prepares: [] } };
}

/** Delivers what a message asks of the other end, as PeerDialogue does. */
function deliver(to: Node, bytes: Uint8Array): void {
  const message = decodePeerMessage(bytes);
  if (message.type === 'compact') to.compact.received(7, message.message, message.leaves);
  if (message.type === 'getBodies') to.compact.answer(7, message.leaves);
  if (message.type === 'bodies') to.compact.bodies(7, message.transactions);
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('CompactBlocks', () => {
  const raws = ['{"a":1}', '{"b":2}', '{"c":3}'];

  it('is complete at once where everything is known, and carries no transaction', () => {
    const [from, to] = [node(), node()];
    raws.forEach(to.has);
    const bytes = from.compact.encode(proposal(raws));
    expect(Buffer.from(bytes).toString()).not.toContain('{\\"a');
    deliver(to, bytes);
    expect(to.complete).toEqual([JSON.parse(JSON.stringify(proposal(raws)))]);
  });

  it('waits a moment for what is on its way, then fetches what is lacking', () => {
    const [from, to] = [node(), node()];
    to.has(raws[1]!);
    deliver(to, from.compact.encode(proposal(raws)));
    expect(to.sent).toEqual([]);
    to.has(raws[0]!);
    vi.advanceTimersByTime(10);
    expect(decodePeerMessage(to.sent[0]!)).toMatchObject({ type: 'getBodies', leaves: [leafOf(raws[2]!)] });
    deliver(from, to.sent[0]!);
    deliver(to, from.sent[0]!);
    expect(to.complete).toEqual([JSON.parse(JSON.stringify(proposal(raws)))]);
  });

  it('asks again for what did not fit one answer, and not for ever of one that does not answer', () => {
    const large = Array.from({ length: 8 }, (_, i) => `"${String(i).repeat(200_000)}"`);
    const [from, to] = [node(), node()];
    deliver(to, from.compact.encode(proposal(large)));
    vi.advanceTimersByTime(10);
    for (let i = 0; i < to.sent.length && i < 10; i++) {
      deliver(from, to.sent[i]!);
      if (from.sent[i]) deliver(to, from.sent[i]!);
    }
    expect(to.complete).toHaveLength(1);
    expect(to.sent.length).toBe(2);
    deliver(to, from.compact.encode(proposal(['"lost"'])));
    vi.advanceTimersByTime(10);
    deliver(to, encodePeerMessage('bodies', { transactions: ['"something else"'] }));
    expect(to.complete).toHaveLength(1);
    expect(to.sent.length).toBe(3);
  });

  it('keeps what has come of a block that is sent again: a round may be over before a large one is whole, and so may each after it', () => {
    const large = Array.from({ length: 8 }, (_, i) => `"${String(i).repeat(200_000)}"`);
    const [from, to] = [node(), node()];
    deliver(to, from.compact.encode(proposal(large)));
    vi.advanceTimersByTime(10);
    deliver(from, to.sent[0]!);
    deliver(to, from.sent[0]!);
    deliver(to, from.compact.encode(proposal(large)));
    vi.advanceTimersByTime(10);
    expect(decodePeerMessage(to.sent.at(-1)!)).toMatchObject({ type: 'getBodies', leaves: [leafOf(large[7]!)] });
    deliver(from, to.sent.at(-1)!);
    deliver(to, from.sent.at(-1)!);
    expect(to.complete).toHaveLength(1);
  });

  it('gathers nothing that is no block: too many transactions, or too long ones', () => {
    const [from, to] = [node(), node()];
    deliver(to, from.compact.encode(proposal(Array.from({ length: 101 }, (_, i) => `"${i}"`))));
    vi.advanceTimersByTime(10);
    expect(to.sent).toEqual([]);
    const long = Array.from({ length: 5 }, (_, i) => `"${String(i).repeat(500_000)}"`);
    deliver(to, from.compact.encode(proposal(long)));
    vi.advanceTimersByTime(10);
    for (const raw of long) to.compact.bodies(7, [raw]);
    expect(to.complete).toEqual([]);
    // Forgotten with what had come: asked for after each of the first three, and no more.
    expect(to.sent).toHaveLength(4);
  });

  it('still has what it sent after a peer has sent it many other blocks', () => {
    const [from, to] = [node(), node()];
    const message = from.compact.encode(proposal(raws));
    for (let i = 0; i < 10; i++) {
      from.has(`"${i}"`);
      deliver(from, node().compact.encode(proposal([`"${i}"`])));
      from.compact.encode(proposal(raws));
    }
    deliver(to, message);
    vi.advanceTimersByTime(10);
    deliver(from, to.sent[0]!);
    deliver(to, from.sent[0]!);
    expect(to.complete).toHaveLength(1);
  });

  it('takes no leaves that are not those of the header, and no garbage', () => {
    const to = node();
    raws.forEach(to.has);
    const { block, ...rest } = proposal(raws);
    to.compact.received(7, { ...rest, block: { header: block.header } }, raws.slice(1).map(leafOf));
    const empty = proposal([]);
    const large = { ...empty, block: { header: empty.block.header, and: Array.from({ length: 1_000 }, () => ({})) } };
    for (const garbage of [null, 1, {}, { block: null }, { ...empty, block: null }, { ...empty, block: { header: null } }, { ...empty, block: { header: { transactionsRoot: 5 } } }, large]) to.compact.received(7, garbage, []);
    vi.advanceTimersByTime(10);
    expect([to.complete, to.sent]).toEqual([[], []]);
  });

  it.each([
    ['one transaction twice', [raws[0]!, raws[0]!], 0],
    ['more bytes than a block may have', ['a', 'b', 'c'].map((letter) => letter.repeat(700_000)), 0],
    ['just as many', ['a', 'b'].map((letter) => letter.repeat(1_000_000)), 1],
  ])('is given leaves that name %s, all known here', (_, transactions, blocks) => {
    const to = node();
    new Set(transactions).forEach(to.has);
    const { block, ...rest } = proposal(transactions);
    to.compact.received(7, { ...rest, block: { header: block.header } }, transactions.map(leafOf));
    vi.advanceTimersByTime(10);
    expect([to.complete.length, to.sent]).toEqual([blocks, []]);
  });

  it('sends votes and round changes without a block as they are', () => {
    const { compact } = node();
    const roundChange = { from: 1, payload: { type: 'roundChange', height: 1, round: 1, preparedRound: null, preparedDigest: null }, signature: '', prepares: [], block: null } as const;
    expect(decodePeerMessage(compact.encode({ ...roundChange, prepares: [] }))).toEqual({ type: 'consensus', message: roundChange });
  });
});
