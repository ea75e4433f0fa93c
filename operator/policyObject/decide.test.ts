import { describe, expect, it } from 'vitest';
import { FINALIZER, GENERATION_OFFSET } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import { plan, status } from './decide.js';
import type { SeenPolicyObject } from './gather.js';

function seen(
  changes: {
    generation?: number;
    deleting?: boolean;
    held?: boolean;
    onLedger?: [uid: string, generation: number];
    refused?: boolean;
    kind?: 'BisoPolicy' | 'TrafficRule' | 'PolicyException';
    leftMs?: number;
  } = {},
): SeenPolicyObject {
  const { generation = 2, deleting, held = true, onLedger, refused, kind = 'BisoPolicy', leftMs } = changes;
  const object = sample(kind);
  Object.assign(object.metadata, {
    uid: 'u',
    generation,
    ...(held ? { finalizers: [FINALIZER] } : {}),
    ...(deleting ? { deletionTimestamp: 'now' } : {}),
  });
  return {
    object,
    hash: 'h',
    member: onLedger && { kind, name: object.metadata.name, uid: onLedger[0], generation: onLedger[1], hash: 'h' },
    policyHeight: 7,
    refused: refused ? { generation, policyHeight: 7, code: 'RequiredByAgreement', reason: 'payments requires it' } : undefined,
    ...(leftMs === undefined ? {} : { leftMs }),
  };
}
const did = (changes: Parameters<typeof seen>[0]) => plan(seen(changes)).steps.map((step) => (step.do === 'transaction' ? step.type : step.do));

describe('plan', () => {
  it.each([
    ['new: held first, then put', { held: false }, ['addFinalizer', 'policy.put']],
    ['a rule is put as a rule', { kind: 'TrafficRule' as const }, ['rule.put']],
    ['on the ledger as it is: nothing', { onLedger: ['u', 2] as [string, number] }, []],
    ['on the ledger, not held yet', { onLedger: ['u', 2] as [string, number], held: false }, ['addFinalizer']],
    ['an older generation on the ledger', { onLedger: ['u', 1] as [string, number] }, ['policy.put']],
    ['another object of its name on the ledger', { onLedger: ['other', 2] as [string, number] }, ['policy.put']],
    ['refused and nothing changed since', { onLedger: ['u', 1] as [string, number], refused: true }, []],
    [
      'deleted: removed from the ledger before it is let go',
      { deleting: true, onLedger: ['u', 1] as [string, number] },
      ['policy.remove', 'dropFinalizer'],
    ],
    ['deleted before the ledger answered: removed all the same', { deleting: true }, ['policy.remove', 'dropFinalizer']],
    ['deleted, and the ledger refuses', { deleting: true, onLedger: ['u', 1] as [string, number], refused: true }, []],
    ['deleted and held by others only', { deleting: true, held: false }, []],
  ])('%s', (_name, changes, steps) => expect(did(changes)).toEqual(steps));

  it.each([
    ['PolicyException', 'gone'],
    ['BisoPolicy', 'u'],
  ] as const)('deleting a %s, when the ledger has another of its name, removes uid %s', (kind, uid) => {
    expect(plan(seen({ kind, deleting: true, onLedger: ['gone', 1] })).steps[0]).toMatchObject({ payload: { uid } });
  });

  it('sends the object itself', () => {
    const { object } = seen();
    expect(plan(seen()).steps).toEqual([
      { do: 'transaction', type: 'policy.put', payload: { name: 'sample-bisopolicy', uid: 'u', generation: 2, spec: object.spec } },
    ]);
  });
});

describe('an object from a backup', () => {
  const restored = (offset?: string) => {
    const one = seen({ onLedger: ['u', 5] });
    if (offset !== undefined) one.object.metadata.annotations = { [GENERATION_OFFSET]: offset };
    return one;
  };

  it('is told which offset takes it past the ledger', () => {
    const refused = { generation: 2, policyHeight: 7, code: 'StaleGeneration', reason: 'it is older' };
    expect(status({ ...restored(), refused }, {}).conditions[0]!.message).toContain(`kubectl annotate --overwrite bisopolicy sample-bisopolicy ${GENERATION_OFFSET}=5`);
  });

  it.each([['5', 7], ['-1', 2], ['1e9', 2], ['9'.repeat(20), 2]])('with an offset of %s is put as generation %i', (offset, generation) =>
    expect(plan(restored(offset)).steps).toMatchObject([{ payload: { generation } }]));

  it('is in force once the ledger has that, and not since a height of a former chain', () => {
    expect(plan(restored('3')).steps).toEqual([]);
    expect(status(restored('3'), { hash: 'h', observedGeneration: 2, policyHeight: 494 })).toMatchObject({ state: 'Active', policyHeight: 7 });
  });
});

describe('status', () => {
  const conditionsOf = (changes: Parameters<typeof seen>[0], present = {}) => {
    const { conditions, ...rest } = status(seen(changes), present);
    return { ...rest, conditions: conditions.map(({ type, status: value, reason }) => `${type}=${value}/${reason}`) };
  };
  it.each([
    ['waiting for the ledger', {}, { state: 'Pending', conditions: ['Accepted=Unknown/Pending', 'Ready=Unknown/Pending'] }],
    [
      'in force',
      { onLedger: ['u', 2] as [string, number] },
      { state: 'Active', policyHeight: 7, hash: 'h', conditions: ['Accepted=True/Finalised', 'Ready=True/Active'] },
    ],
    ['refused', { refused: true }, { state: 'Refused', conditions: ['Accepted=False/RequiredByAgreement', 'Ready=False/Refused'] }],
    [
      'being deleted, and kept by an agreement',
      { deleting: true, refused: true, onLedger: ['u', 1] as [string, number] },
      { state: 'Active', conditions: ['Ready=True/BeingDeleted', 'Removed=False/RequiredByAgreement'] },
    ],
    ['removed, and held by others', { deleting: true, held: false }, { state: 'Pending', conditions: ['Ready=False/BeingDeleted', 'Removed=True/Released'] }],
  ])('%s', (_name, changes, expected) => expect(conditionsOf(changes)).toEqual(expected));

  it('of an exception says when it has ended, and is looked at again then', () => {
    const exception = (leftMs: number) => ({ kind: 'PolicyException' as const, onLedger: ['u', 2] as [string, number], leftMs });
    expect(plan(seen(exception(60_000)))).toMatchObject({ steps: [], againMs: 60_000 });
    expect(conditionsOf(exception(60_000))).toMatchObject({ state: 'Active' });
    expect(conditionsOf(exception(0))).toMatchObject({ state: 'Expired', conditions: ['Accepted=True/Finalised', 'Ready=False/Expired'] });
  });

  it('says which generation stays in force when a newer one is refused', () => {
    const [accepted] = status(seen({ refused: true, onLedger: ['u', 1] }), {}).conditions;
    expect(accepted?.message).toBe('payments requires it; generation 1 stays in force');
  });

  it('keeps the height since which a generation is in force, though the set has changed', () => {
    expect(conditionsOf({ onLedger: ['u', 2] }, { observedGeneration: 2, policyHeight: 3, hash: 'h' })).toMatchObject({ policyHeight: 3 });
  });
});

it('an exception whose policy has gone, or names other approvers, is not Ready', () => {
  const { state, conditions } = status({ ...seen({ kind: 'PolicyException', onLedger: ['u', 2], leftMs: 5_000 }), unapproved: ['BisoPolicy eu is not in force'] }, {});
  expect([state, conditions.find(({ type }) => type === 'Ready')]).toEqual(['Active', { type: 'Ready', status: 'False', reason: 'TargetChanged', message: 'BisoPolicy eu is not in force' }]);
});

describe('where a vote has put the text', () => {
  it.each(['proposal-ab', 'of-a-lost-cluster'])('an object with the same is in force, though the ledger has uid %s', (uid) => {
    const same = { ...seen({ onLedger: [uid, 0] }), isOfVote: true };
    expect([plan(same).steps, status(same, {}).state]).toEqual([[], 'Active']);
    expect(plan({ ...same, hash: 'other' }).steps).toMatchObject([{ type: 'policy.put' }]);
  });
  it('one with another is not, though it cannot be deleted', () => {
    const held = { ...seen({ deleting: true, onLedger: ['u', 1] }), hash: 'other', refused: { generation: 2, policyHeight: 7, code: 'GovernedByVote', reason: 'by vote' } };
    expect(status(held, {})).toMatchObject({ state: 'Refused', conditions: [{ type: 'Ready', status: 'False' }, { type: 'Removed', reason: 'GovernedByVote' }] });
  });
});

describe('an exception that was refused', () => {
  const shown = (reason: string, leftMs: number, observedGeneration = 2, changes: Parameters<typeof seen>[0] = {}) => {
    const one = seen({ kind: 'PolicyException', leftMs, onLedger: ['u', 1], ...changes });
    Object.assign(one.object, { status: { conditions: [{ type: 'Accepted', status: 'False', reason, message: 'it is not so; generation 1 stays in force', observedGeneration }] } });
    return one;
  };

  it.each<[string, SeenPolicyObject, string[]]>([
    ['as too long does not begin when little of it is left', shown('TooLong', 5_000), []],
    ['as too long is sent when it is edited', shown('TooLong', 5_000, 1), ['exception.put']],
    ['as too long can be deleted', shown('TooLong', 5_000, 2, { deleting: true }), ['exception.remove']],
    ['as past is not sent again', shown('Expired', 0), []],
    ['as a late transaction is', shown('Expired', 5_000), ['exception.put']],
    ['for an approval that was withdrawn is not, though the rest of it is in force', { ...shown('Withdrawn', 5_000, 2, { onLedger: ['u', 2] }), hash: 'other' }, []],
    ['and is deleted has its withdrawals sent first', { ...shown('NotApproved', 5_000, 2, { deleting: true }), withdrawals: [{ publicKey: 'aa', signature: 'bb' }] }, ['exception.withdraw', 'exception.remove']],
    ['for its approvals is', shown('NotApproved', 5_000), ['exception.put']],
  ])('%s', (_, one, sent) => expect(plan(one).steps.flatMap((step) => (step.do === 'transaction' ? [step.type] : []))).toEqual(sent));

  it.each<[string, number, string]>([
    ['u', 1, 'it is not so; generation 1 stays in force'],
    ['u', 0, 'it is not so'],
    ['former', 1, 'it is not so; generation 1 of a former object of this name stays in force until it expires, or you delete this one'],
    ['former', 0, 'it is not so'],
  ])('says what is in force where the ledger has uid %s for %i ms more', (uid, memberLeftMs, message) => {
    expect(status({ ...shown('TooLong', 5_000, 2, { onLedger: [uid, 1] }), memberLeftMs }, {})).toMatchObject({ state: 'Refused', conditions: [{ reason: 'TooLong', message }, { message }] });
  });

  it('is looked at when what is in force ends', () => expect(plan({ ...shown('TooLong', 9_000), memberLeftMs: 5_000 }).againMs).toBe(5_000));
});
