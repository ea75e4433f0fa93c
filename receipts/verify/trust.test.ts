// With the changes of the validator set trusted, former validators vouch for nothing outside their own term.
import { describe, expect, it } from 'vitest';
import { testHistory } from '../testing/testHistory.js';
import { testBundles, testFacts } from '../testing/testReceipts.js';
import { testStep, testValidators, type TestValidators as Validators } from '../testing/testValidators.js';
import type { SetStep } from '../types.js';
import { verifyReceipt } from './verifyReceipt.js';
import { verifySavedHistory } from './verifySavedHistory.js';

const [first, second, third] = [1, 2, 3].map((seed) => testValidators(4, 67, seed)) as [Validators, Validators, Validators];
const genesis = { chainId: 'enc-test', validatorSet: first.set };
/** Of block 7. */
const receiptBy = (validators: Validators, steps: SetStep[] = []) => ({ ...testBundles(validators, [testFacts(0)])[0]!, steps });
const time = receiptBy(first).header.timestamp;
const step = (from: Validators, to: Validators, height: number, timestamp = time + height - 7) => testStep(from, to.set, { height, timestamp });

describe('trusted changes', () => {
  it.each<[string, Validators, SetStep[], SetStep[]]>([
    ['before a change', first, [step(first, second, 9)], []],
    ['of the last block before it', first, [step(first, second, 7)], []],
    ['of the first block after it, though it brings no step', second, [step(first, second, 6)], []],
    ['between two changes', second, [step(first, second, 3), step(second, third, 8)], [step(first, second, 3)]],
    ['after a change that is newer than they are', third, [step(first, second, 3)], [step(first, second, 3), step(second, third, 5)]],
    ['of validators who came back since', first, [step(first, second, 3)], [step(first, second, 3), step(second, first, 5)]],
  ])('leave a genuine receipt %s as good as it was', (_, by, changes, steps) => {
    expect(verifyReceipt(receiptBy(by, steps), { ...genesis, changes })).toMatchObject({ ok: true, set: by.set });
  });

  it.each<[string, Validators, SetStep[], SetStep[], RegExp]>([
    ['sign a later block', first, [step(first, second, 3)], [], /^FormerValidators: .*block 7 names validators whose last block was 3/],
    ['sign a later block, and show only the step to themselves', second, [step(first, second, 3), step(second, first, 5)], [step(first, second, 3)], /^FormerValidators: .*last block was 5/],
    ['date a block of their term after its end', first, [step(first, second, 9, time - 1)], [], /^FormerValidators: .*dated after the last block of its validators, 9/],
    ['date a block of their term before its begin', second, [step(first, second, 3, time), step(second, third, 9)], [step(first, second, 3, time)], /^FormerValidators: .*dated before its validators began/],
    ['hand the chain to others of their choice', third, [step(first, second, 3)], [step(first, third, 2)], /^WrongValidators: .*the trusted set is/],
  ])('refuse what the genesis alone lets through: former validators who %s', (_, by, changes, steps, fault) => {
    expect(verifyReceipt(receiptBy(by, steps), genesis).ok).toBe(true);
    const verdict = verifyReceipt(receiptBy(by, steps), { ...genesis, changes });
    expect(verdict.ok ? 'verified' : `${verdict.code}: ${verdict.message}`).toMatch(fault);
  });

  it('hold for a saved history too', () => {
    const savedBy = (validators: Validators) => testHistory(validators, [testFacts(0, { blockHeight: 4 })], { scope: 'namespace/shop', from: 1, to: 5 }).saved;
    const trust = { ...genesis, changes: [step(first, second, 3, 1)] };
    expect(verifySavedHistory(savedBy(first), genesis).ok).toBe(true);
    expect(verifySavedHistory(savedBy(first), trust)).toMatchObject({ ok: false, code: 'FormerValidators' });
    expect(verifySavedHistory(savedBy(second), trust).ok).toBe(true);
  });

  it.each([{ blockHeight: 4, timestamp: time + 1 }, { blockHeight: 10 }])('leave former validators no history that reaches beyond their term by a receipt of %o', (facts) => {
    const { saved } = testHistory(first, [testFacts(0, facts)], { scope: 'namespace/shop', from: 1, to: 3 });
    expect(verifySavedHistory(saved, { ...genesis, changes: [step(first, second, 9, time)] })).toEqual({ ok: false, message: expect.stringMatching(/is later than block 9/) as string });
  });
});
