// A notice waits until it is taken, is forgotten with what called for it, and what another leader wrote down is believed only as far as it can be true.
import { expect, it } from 'vitest';
import { noticeOf, type Notice } from './notice.js';
import { nextLate, NoticeBook, readOwed, toldOf, TOLD_WITHIN_MS } from './noticeBook.js';

const NOW = 1_000_000_000;
const notice = (name: string, to = 'https://dpo.example/') =>
  noticeOf({ to, rule: 'r', sender: { namespace: 'payments', kind: 'Workload', name, podUid: name, admitted: 1 }, classification: 'Internal', sourceRegion: 'EU', destinationRegion: 'US' });
const nothing = () => new Map<string, number>();

it('waits from when it is first called for', () => {
  const book = new NoticeBook();
  book.want('payments', [notice('a')], NOW, nothing);
  const owed = book.want('payments', [notice('a'), notice('b')], NOW + 5, nothing);
  expect(owed.map(({ since }) => since)).toEqual([NOW, NOW + 5]);
  expect(nextLate(owed, NOW)).toBe(NOW + TOLD_WITHIN_MS);
  expect(toldOf(owed, NOW + TOLD_WITHIN_MS)!.late.map(({ sender }) => sender.name)).toEqual(['a']);
  expect(nextLate(owed, NOW + TOLD_WITHIN_MS)).toBe(NOW + 5 + TOLD_WITHIN_MS);
});

it('is sent to its own recipient, until it is taken or nothing calls for it', () => {
  const book = new NoticeBook();
  const all = [notice('a'), notice('b'), notice('c', 'https://other.example/')];
  const waiting = () => book.waitingFor('https://dpo.example/', 9).map(({ sender }) => sender.name);
  book.want('payments', all, NOW, nothing);
  expect(waiting()).toEqual(['a', 'b']);
  book.refused(all[0]!);
  expect(waiting()).toEqual(['b', 'a']);
  book.taken(all[0]!);
  expect(waiting()).toEqual(['b']);
  expect(book.waitingFor('https://other.example/', 9)).toHaveLength(1);
  expect(nextLate(book.want('payments', [all[0]!], NOW, nothing), NOW)).toBeUndefined();
  expect(waiting()).toEqual([]);
  book.want('payments', [], NOW, nothing);
  book.want('payments', [all[0]!], NOW, nothing);
  expect(waiting()).toEqual(['a']);
});

it('gains no time by another name, as long as nobody is told', () => {
  const book = new NoticeBook();
  const sinces = (now: number, ...notices: Notice[]) => book.want('payments', notices, now, nothing).map(({ since }) => since - NOW);
  sinces(NOW, notice('a'));
  expect(sinces(NOW + 5, notice('b'), notice('c', 'https://other.example/'))).toEqual([0, 5]);
  sinces(NOW + 7, notice('b'), notice('d'));
  expect(sinces(NOW + 8, notice('d'), notice('e'))).toEqual([0, 0]);
  book.taken(notice('d'));
  expect(sinces(NOW + 9, notice('e'), notice('f'))).toEqual([8, 9]);
});

it('does not wait for all those of another namespace', () => {
  const book = new NoticeBook();
  book.want('crowd', ['a', 'b', 'c'].map((name) => notice(name)), NOW, nothing);
  book.want('payments', [notice('z')], NOW, nothing);
  expect(book.waitingFor('https://dpo.example/', 2).map(({ sender }) => sender.name)).toEqual(['a', 'z']);
});

it('reads what it wrote, and not what cannot be', () => {
  const [a, b] = [notice('a'), notice('b')];
  const first = new NoticeBook();
  first.want('payments', [a, b], NOW, nothing);
  first.taken(a);
  const { written } = toldOf(first.want('payments', [a, b], NOW, nothing), NOW)!;
  expect(new NoticeBook().want('payments', [a, b], NOW + 9, () => readOwed(written)).map(({ since }) => since)).toEqual([0, NOW]);
  expect(new NoticeBook().want('payments', [a], NOW, () => readOwed(JSON.stringify({ [a.key]: NOW * 2 })))[0]!.since).toBe(NOW);
  for (const text of [undefined, 'x', 'null', '[]', '{"a":"b","c":-1}']) expect(readOwed(text).size).toBe(0);
});
