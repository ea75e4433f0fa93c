// Whatever a transaction says, its block can be made: a receipt that does not hold all of it says what was left out.
import { describe, expect, it } from 'vitest';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { BlockContext } from './operation.js';
import { receiptStatement } from './receiptOf.js';
import { TestChain } from './testing/testChain.js';

const chain = new TestChain();
const block = { genesis: chain.genesis, height: 1, timestamp: 1 } as BlockContext;
const facts = { id: 'ab'.repeat(32), operationId: '00000000-0000-4000-8000-000000000001', type: 'a.type', actor: 'cd'.repeat(32) };

describe('a receipt', () => {
  it.each([
    ['an object whose name is too long', { object: { kind: 'Participant', namespace: '', name: 'a'.repeat(254), uid: '' } }, /expected a string of 1 to 253 bytes/],
    ['details that are no whole numbers', { details: { share: 0.5 } }, /0\.5 is no safe integer/],
    ['details that are too large', { details: { text: 'a'.repeat(70_000) } }, /at most 65535 fit/],
  ])('is there for %s', (_, more, reason) => {
    const { payload } = receiptStatement(facts, 0, { transactionId: facts.id, outcome: 'applied', code: 'Done', reason: 'done', ...more }, block);
    const predicate = predicateIn(payload);
    expect(predicate).toMatchObject({ receiptId: facts.id, outcome: 'applied', code: 'Done', reason: 'done', details: { leftOut: expect.stringMatching(reason) } });
  });

  it('never has to leave out a participant: one with a longer name has no heartbeats', () => {
    const beat = (length: number) => chain.sign('visitor', 'node.heartbeat', { participant: `node/${'a'.repeat(length)}` });
    expect(chain.execute([beat(248)]).results).toMatchObject([{ outcome: 'refused' }]);
    expect(chain.reader.read(beat(249))).toMatchObject({ code: 'Malformed', field: 'body.payload.participant' });
  });
});
