// What pods were admitted with is known from the blocks, for as long as they are there.
import { expect, it, vi } from 'vitest';
import type { TransactionType } from '../../chain/types.js';
import { someFacts } from '../../policy/testing/builders.js';
import { AdmissionBook } from './admissionBook.js';

const block = (type: TransactionType, payload: object, predicate: object) => ({ transactions: [JSON.stringify({ body: { type, payload } })], statements: [JSON.stringify({ predicate })] });

it('forgets a pod that is released: whoever makes and deletes large ones all day would fill the memory', () => {
  const book = new AdmissionBook({ getState: () => Promise.reject(new Error('unused')), listState: () => Promise.reject(new Error('unused')) });
  const facts = someFacts({ namespace: { name: 'payments', labels: { to: 'Released' } } });
  const { uid } = facts.object;
  book.note(block('admission.verdict', { facts }, { outcome: 'allowed', code: 'Admitted' }));
  book.note(block('placement.transition', { podUid: uid, to: 'Completed' }, { outcome: 'applied', code: 'Completed' }));
  book.note(block('placement.transition', { podUid: uid, to: 'Released' }, { outcome: 'refused', code: 'NotPermitted' }));
  expect(book.known(uid)).toEqual(facts);
  book.note(block('placement.transition', { podUid: uid, to: 'Released' }, { outcome: 'applied', code: 'Released' }));
  expect(book.known(uid)).toBeUndefined();
});

it('reads what a large pod was admitted with only when it is asked for, and then keeps it', async () => {
  const facts = someFacts();
  facts.pod!.tolerations = Array.from({ length: 1_000 }, () => ({ operator: 'Exists' }));
  const { uid } = facts.object;
  const getState = vi.fn(() => Promise.resolve({ value: { facts }, height: 1 }));
  const book = new AdmissionBook({ getState: getState as never, listState: () => Promise.reject(new Error('unused')) });
  const admit = () => book.note(block('admission.verdict', { facts }, { outcome: 'allowed', code: 'Admitted' }));
  admit();
  expect([...book.all()]).toEqual([{ ...facts, pod: null }]);
  expect([await book.of(uid), await book.of(uid), book.known(uid), getState.mock.calls.length]).toEqual([facts, facts, facts, 1]);

  admit();
  expect(book.known(uid)).toEqual(facts);

  const release = () => book.note(block('placement.transition', { podUid: uid, to: 'Released' }, { outcome: 'applied', code: 'Released' }));
  release();
  admit();
  const late = book.of(uid);
  release();
  await late;
  expect(book.known(uid)).toBeUndefined();
});
