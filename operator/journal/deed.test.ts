// Whether a deed was done is told from the object alone, and its report fits a receipt.
import { expect, it } from 'vitest';
import { payloadShapes } from '../../chain/ledger/payloadShapes.js';
import type { KubeObject } from '../../kube/kubeObject.js';
import { isLeft, reportOf, type Deed, type Trace } from './deed.js';

const live = (metadata: object = {}, rest: object = {}): KubeObject => ({ metadata: { name: 'p', uid: 'u', resourceVersion: '2', ...metadata }, ...rest });
const labelled = (cut: string | null) => ({ metadata: { labels: { cut } } });

it.each<[string, Partial<Trace>, KubeObject | undefined, boolean]>([
  ['a label that is there', { has: labelled('true') }, live({ labels: { cut: 'true', app: 'a' } }), true],
  ['a label that is not there', { has: labelled('true') }, live(), false],
  ['a label that was taken away', { has: labelled(null) }, live(), true],
  ['a label that is still there', { has: labelled(null) }, live({ labels: { cut: 'true' } }), false],
  ['a label of another object of that name', { has: labelled(null) }, live({ uid: 'other' }), false],
  ['a label of what is gone', { has: labelled(null) }, undefined, false],
  ['what has not changed since', { has: labelled(null), unlessAt: ['1', '2'] }, live(), false],
  ['a list with defaults', { has: { ports: [{ port: 80 }] } }, live({}, { ports: [{ port: 80, protocol: 'TCP' }] }), true],
  ['a list with one more', { has: { ports: [{ port: 80 }] } }, live({}, { ports: [{ port: 80 }, { port: 81 }] }), false],
  ['an empty list, left out', { has: { ports: [] } }, live({}, { ports: null }), true],
  ['what is gone', { has: 'gone' }, undefined, true],
  ['what is gone, and another has its name', { has: 'gone' }, live({ uid: 'other' }), true],
  ['what is being removed', { has: 'gone' }, live({ deletionTimestamp: 't' }), true],
  ['what lingered before and still does', { has: 'gone', wasDue: 't' }, live({ deletionTimestamp: 't' }), false],
  ['what lingered and goes sooner now', { has: 'gone', wasDue: 't' }, live({ deletionTimestamp: 's' }), true],
  ['what is still there', { has: 'gone' }, live(), false],
])('%s', (_what, trace, object, left) => {
  expect(isLeft({ kind: 'Pod', name: 'p', uid: 'u', has: {}, ...trace }, object)).toBe(left);
});

it('a report says each reason once, and that it was found done however long they are', () => {
  const deed = (reason: string): Deed => ({ object: { kind: 'Pod', namespace: 'n', name: 'p', uid: 'u' }, reason, action: 'ü'.repeat(600), trace: { kind: 'Pod', name: 'p', has: {} } });
  expect(reportOf([deed('a'), deed('b'), deed('a')]).reason).toBe('a; b');
  const report = reportOf(Array.from({ length: 100 }, () => deed('ü'.repeat(2_000))), true);
  expect(payloadShapes['reconcile.report'](report, 'payload').reason).toMatch(/… \(found done afterwards\)$/);
});
