// A saved history proves to whoever trusts the genesis that it is whole, and nothing that was left out of it, cut off or made up passes.
import { describe, expect, it } from 'vitest';
import { toHex, utf8 } from '../../crypto/encoding.js';
import { EMPTY_HISTORY, extendHistory } from '../history.js';
import { leafHash } from '../merkle/treeHash.js';
import { testHistory } from '../testing/testHistory.js';
import { testFacts } from '../testing/testReceipts.js';
import { testCertificate, testHeader, testValidators } from '../testing/testValidators.js';
import { validatorsHash } from '../validatorSet.js';
import { verifyPart, verifySavedHistory, type HistoryRest, type ProvedAnswer, type SavedHistory } from './verifySavedHistory.js';

const validators = testValidators(4);
const trust = { chainId: 'enc-test', validatorSet: validators.set };
const facts = [2, 3, 3, 5, 8].map((blockHeight, index) => testFacts(index, { blockHeight }));
const scope = 'namespace/shop';
const { saved } = testHistory(validators, facts, { scope, from: 3, to: 5 });
const [part] = saved.parts as [ProvedAnswer];
const heights = (value: unknown) => {
  const verdict = verifySavedHistory(JSON.parse(JSON.stringify(value)), trust);
  return verdict.ok ? verdict.statements.map(({ predicate }) => predicate.blockHeight) : verdict.message;
};

describe('verifySavedHistory', () => {
  it('gives all of the range', () => {
    expect(heights(saved)).toEqual([3, 3, 5]);
    expect(heights(testHistory(validators, [], { scope, from: 1, to: 9 }).saved)).toEqual([]);
  });

  it('joins parts that follow one another', () => {
    const [first, second] = [testHistory(validators, facts, { scope, from: 3, to: 4 }), testHistory(validators, facts, { scope, from: 5, to: 5 })];
    const parts = [...first.saved.parts, ...second.saved.parts];
    expect(heights({ ...saved, parts })).toEqual([3, 3, 5]);
    expect(heights({ ...saved, parts: first.saved.parts })).toMatch(/ends after block 4, not after block 5/);
    expect(heights({ ...saved, parts: parts.toReversed() })).toMatch(/is not shown/);
  });

  describe('whose parts end inside a block', () => {
    const crowded = [2, 3, 3, 3, 3, 3, 5, 8].map((blockHeight, index) => testFacts(index, { blockHeight }));
    const all = testHistory(validators, crowded, { scope, from: 1, to: 9 }).saved;
    const whole = all.parts[0]!;
    const leaves = whole.statements.map((payload) => leafHash(utf8(payload)));
    /** Shows the receipts with these numbers, from 1, and those between. */
    const showing = ([first, last]: number[]): ProvedAnswer => ({ ...whole, before: leaves.slice(0, first! - 1).reduce(extendHistory, EMPTY_HISTORY), statements: whole.statements.slice(first! - 1, last), later: leaves.slice(last).map(toHex) });
    const joined = (...parts: number[][]) => ({ ...all, from: 3, to: 5, parts: parts.map(showing) });

    it('is whole if each begins with the last that the one before it took', () => expect(heights(joined([1, 3], [2, 5], [4, 8]))).toEqual([3, 3, 3, 3, 3, 5]));
    it('does not end there', () => expect(heights(joined([1, 6]))).toMatch(/ends after block 2, not after block 5/));

    it('takes nothing from a part behind its end', () => expect(heights({ ...joined([1, 2], [1, 8]), from: 2, to: 2 })).toMatch(/ends before block 3/));

    it('is whole or refused, whatever up to three parts show', () => {
      const spans = leaves.flatMap((_, first) => leaves.slice(first).map((__, more) => [first + 1, first + 1 + more]));
      const wanted = crowded.slice(1, 7).map(({ receiptId }) => receiptId);
      const ends = (rest: HistoryRest, partsLeft: number): string[][] => {
        if (rest.from > rest.to) return [[]];
        const verdicts = partsLeft === 0 ? [] : spans.map((span) => verifyPart(showing(span), rest));
        return verdicts.flatMap((verdict) => (verdict.ok ? ends(verdict.rest, partsLeft - 1).map((ids) => [...verdict.statements.map(({ predicate }) => predicate.receiptId), ...ids]) : []));
      };
      const found = ends({ scope, from: 3, to: 5 }, 3);
      expect(found.length).toBeGreaterThan(20);
      for (const ids of found) expect(ids).toEqual(wanted);
    });
  });

  describe('that ends at a mark', () => {
    const upTo = (mark: number, from: number, to: number) => testHistory(validators, facts, { scope, from, to }, mark).saved;
    const changed = (history: SavedHistory, changes: object) => ({ ...history, parts: [{ ...history.parts[0], ...changes }] });

    it.each([2, 3, 5])('is whole where a later receipt is shown: mark %i', (mark) => expect(heights(upTo(mark, 1, 2))).toEqual([2]));

    it('does not pass for the end of the history', () => {
      expect(heights(upTo(2, 1, 9))).toMatch(/ends after block 2, not after block 9/);
      expect(heights(changed(upTo(2, 1, 9), { mark: undefined }))).toMatch(/does not lead to the state root/);
    });
    it('does not hide the rest of its block', () => expect(heights(upTo(2, 3, 3))).toMatch(/ends before block 3/));
    it('shows nothing by itself', () => {
      const history = upTo(2, 4, 9);
      expect(heights(changed(history, { before: JSON.parse(history.parts[0]!.value!) as object, statements: [] }))).toMatch(/is not shown/);
    });
    it('does not make a history empty by being absent', () => {
      const none = testHistory(validators, [], { scope, from: 1, to: 9 }).saved;
      expect(heights(changed(none, { mark: 7 }))).toMatch(/first receipt of namespace\/shop after block 9 is not shown/);
    });
  });

  it('is proved by a later set to whoever trusts an earlier one, by the steps between them', () => {
    const later = testValidators(4, 67, 2);
    const header = testHeader(validators.set, { height: 5, nextValidatorsHash: validatorsHash(later.set) });
    const step = { header, certificate: testCertificate(validators, header, [0, 1, 2]), set: later.set };
    const byLater = testHistory(later, facts, { scope, from: 3, to: 5 }).saved;
    expect(heights({ ...byLater, steps: [step] })).toEqual([3, 3, 5]);
    expect(heights(byLater)).toMatch(/the trusted set is/);
    expect(heights({ ...byLater, steps: [{ ...step, certificate: testCertificate(validators, header, [0, 1]) }] })).toMatch(/2 of 4 validators signed/);
  });

  it.each<[string, Partial<SavedHistory>, RegExp]>([
    ['a receipt left out', { parts: [{ ...part, statements: part.statements.toSpliced(2, 1) }] }, /lead to 4 with head/],
    ['another receipt', { parts: [{ ...part, statements: part.statements.with(2, part.statements[1]!) }] }, /lead to 5 with head/],
    ['two in another order', { parts: [{ ...part, statements: [part.statements[0]!, part.statements[2]!, part.statements[1]!, ...part.statements.slice(3)] }] }, /lead to 5 with head/],
    ['a wider range than is proved', { from: 3, parts: testHistory(validators, facts, { scope, from: 5, to: 5 }).saved.parts }, /last receipt of namespace\/shop before block 3 is not shown/],
    ['a range after the block that proves it', { to: 10 }, /block 9 proves nothing about block 10/],
    ['another scope', { scope: 'namespace/bank' }, /does not lead to the state root/],
    ['another record', { parts: [{ ...part, value: '{"count":0,"head":"00"}' }] }, /does not lead to the state root/],
    ['a certificate of too few', { parts: [{ ...part, certificate: testCertificate(validators, part.header, [0, 1]) }] }, /2 of 4 validators signed/],
    ['another chain', { chainId: 'enc-other' }, /of chain "enc-other"/],
    ['no part', { parts: [] }, /history.parts is an array of 0/],
    ['what is no statement', { parts: [{ ...part, statements: ['null'], later: ['ab'.repeat(32)] }] }, /statements\[0\]: statement is null/],
  ])('refuses %s', (_, changes, message) => expect(heights({ ...saved, ...changes })).toMatch(message));
});
