// What pods were admitted with is known from the blocks, for as long as they are there.
import { expect, it } from 'vitest';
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
