// When an object leaves its name to another's, and that it takes nothing of that one's with it.
import { expect, it } from 'vitest';
import { FINALIZER, GENERATION_OFFSET } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import type { PolicySetMember } from '../../chain/types.js';
import type { Outcome } from '../reconcile/plan.js';
import { Rivals } from '../reconcile/rivals.js';
import { plan } from './decide.js';
import type { SeenPolicyObject } from './gather.js';

function seen(policyHeight: number, theirs: Partial<PolicySetMember> = {}, ours: object = {}): SeenPolicyObject {
  const object = { ...sample('PolicyException'), metadata: { name: 'legacy', uid: 'ours', generation: 1, finalizers: [FINALIZER], ...ours } };
  return { object, hash: 'ours', member: { uid: 'theirs', generation: 1, hash: 'theirs', ...theirs } as PolicySetMember, policyHeight, refused: undefined };
}
/** Ours has taken the place of theirs at height 10. */
function displaced(): Rivals {
  const rivals = new Rivals();
  expect(rivals.yields(seen(5))).toBe(false);
  rivals.applied(seen(5).object, { results: [{ outcome: 'applied', height: 10 }] } as Outcome);
  return rivals;
}

it.each<[string, SeenPolicyObject, boolean]>([
  ['yields to the same that is put again', seen(11), true],
  ['also in the same block', seen(10), true],
  ['but not by a state from before', seen(5), false],
  ['nor to an edit that lands late', seen(11, { generation: 2 }), false],
  ['nor to a third', seen(11, { uid: 'third' }), false],
  ['nor to what a vote has put', { ...seen(11), isOfVote: true }, false],
  ['nor after an edit of its own', seen(11, {}, { generation: 2 }), false],
  ['nor after an offset to its generation', seen(11, {}, { annotations: { [GENERATION_OFFSET]: '5' } }), false],
  ['nor by being deleted', seen(11, {}, { generation: 2, deletionTimestamp: 'now' }), false],
])('an object that has taken another’s place %s', (_, now, yields) => {
  expect(displaced().yields(now)).toBe(yields);
});

it('one that has yielded does so when the other is edited, and tries again when it is edited itself', () => {
  const rivals = displaced();
  expect([seen(11), seen(12, { generation: 2 }), seen(12, { generation: 2 }, { generation: 2 })].map((now) => rivals.yields(now))).toEqual([true, true, false]);
});

it('an exception is removed also where the ledger has another of its name, for its put may be on its way', () => {
  const { steps } = plan(seen(12, {}, { generation: 2, deletionTimestamp: 'now' }));
  expect(steps).toMatchObject([{ payload: { uid: 'theirs' } }, { payload: { uid: 'ours' } }, { do: 'dropFinalizer' }]);
});

it('an exception that has yielded is deleted without revoking the other', () => {
  const rivals = displaced();
  rivals.yields(seen(11));
  const deleted = seen(12, {}, { generation: 2, deletionTimestamp: 'now' });
  expect(plan({ ...deleted, yields: rivals.yields(deleted) }).steps).toMatchObject([{ type: 'exception.remove', payload: { uid: 'ours' } }, { do: 'dropFinalizer' }]);
});

it.each<[string, SeenPolicyObject, string]>([
  ['whose put was refused', seen(5), 'refused'],
  ['that was put when the other had gone', { ...seen(6), member: undefined }, 'applied'],
])('an object %s has taken nobody’s place', (_, before, outcome) => {
  const rivals = new Rivals();
  for (const now of [seen(5), before]) rivals.yields(now);
  rivals.applied(before.object, { results: [{ outcome, height: 10 }] } as Outcome);
  expect(rivals.yields(seen(11))).toBe(false);
});

it('an object does not yield to what is under its own uid', () => {
  const [rivals, own] = [new Rivals(), { uid: 'ours' }];
  rivals.yields(seen(5, own));
  rivals.applied(seen(5).object, { results: [{ outcome: 'applied', height: 10 }] } as Outcome);
  expect(rivals.yields(seen(11, own))).toBe(false);
});
