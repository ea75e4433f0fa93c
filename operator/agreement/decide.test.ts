import { describe, expect, it } from 'vitest';
import { FINALIZER } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import type { AgreementState } from '../../policy/types.js';
import { plan, status } from './decide.js';
import type { SeenAgreement } from './gather.js';

interface Case {
  signed?: boolean;
  deleting?: boolean;
  onLedger?: { uid?: string; generation?: number; state?: AgreementState };
  otherTerms?: boolean;
  refused?: boolean;
  beginsInMs?: number;
}
function seen({ signed = true, deleting, onLedger, otherTerms = false, refused, beginsInMs = 0 }: Case): SeenAgreement {
  const object = sample('Agreement');
  Object.assign(object.metadata, { uid: 'u', generation: 3, finalizers: [FINALIZER], ...(deleting ? { deletionTimestamp: 'now' } : {}) });
  if (signed) object.spec.signatures.push({ party: 'processor', signature: 'b'.repeat(128) });
  const { name } = object.metadata;
  return {
    object,
    hash: 'hash',
    member: onLedger && { kind: 'Agreement', name, uid: 'u', generation: 3, hash: 'spec', state: 'InForce', ...onLedger },
    otherTerms,
    beginsInMs,
    endsInMs: 60_000,
    record: onLedger && { agreementId: 'a', version: '1.0', name, state: 'InForce', height: 5, terminatedBy: [] },
    policyHeight: 7,
    refused: refused ? { generation: 3, policyHeight: 7, code: 'NotPermitted', reason: 'only its parties can terminate it' } : undefined,
  };
}
const did = (one: Case) => plan(seen(one)).steps.map((step) => (step.do === 'transaction' ? step.type : step.do));

describe('plan', () => {
  it.each<[string, Case, string[]]>([
    ['a draft waits for signatures', { signed: false }, []],
    ['signed by all: deployed', {}, ['agreement.deploy']],
    ['in force as it is', { onLedger: {} }, []],
    ['in force, at another generation: noted', { onLedger: { generation: 2 } }, ['agreement.deploy']],
    ['ended: nothing can be done', { onLedger: { generation: 2, state: 'Expired' } }, []],
    ['in force as another object: deployed, so that the ledger knows this one', { onLedger: { uid: 'other' } }, ['agreement.deploy']],
    ['other terms are in force under its name and uid: the ledger is asked', { onLedger: {}, otherTerms: true }, ['agreement.deploy']],
    ['refused and nothing changed since', { refused: true }, []],
    ['deleted: the ledger is asked first', { deleting: true, onLedger: { generation: 2 } }, ['agreement.terminate', 'dropFinalizer']],
    ['a deleted draft too', { deleting: true, signed: false }, ['agreement.terminate', 'dropFinalizer']],
    ['deleted in force: held until its parties end it', { deleting: true, onLedger: { generation: 2 }, refused: true }, []],
  ])('%s', (_name, one, steps) => expect(did(one)).toEqual(steps));

  it.each([{}, { onLedger: {} }])('looks again when it begins: %j', (one) => expect(plan(seen({ ...one, beginsInMs: 5_000 })).againMs).toBe(5_000));
  it('names who must sign', () => expect(plan(seen({ signed: false })).why).toBe('a draft: processor must sign'));
});

describe('status', () => {
  it('of a draft says so where other terms are in force under its name', () => {
    const says = (one: Case) => status(seen({ signed: false, ...one })).conditions[1]!.message.includes('signed before');
    expect([says({ onLedger: {}, otherTerms: true }), says({})]).toEqual([true, false]);
  });

  it.each<[string, Case, string, string[]]>([
    ['draft', { signed: false }, 'Draft', ['Accepted=False/MissingSignatures', 'Ready=False/Draft']],
    ['sent', {}, 'Draft', ['Accepted=Unknown/Pending', 'Ready=Unknown/Pending']],
    ['in force', { onLedger: {} }, 'InForce', ['Accepted=True/Finalised', 'Ready=True/InForce']],
    ['before it begins', { onLedger: {}, beginsInMs: 5_000 }, 'InForce', ['Accepted=True/Finalised', 'Ready=False/NotYetValid']],
    ['expired', { onLedger: { state: 'Expired' } }, 'Expired', ['Accepted=True/Finalised', 'Ready=False/Expired']],
    ['refused', { refused: true }, 'Rejected', ['Accepted=False/NotPermitted', 'Ready=False/Refused']],
    ['other terms are in force under its name and uid', { onLedger: {}, otherTerms: true, refused: true }, 'Rejected', ['Accepted=False/NotPermitted', 'Ready=False/Refused']],
    ['deleted while other terms are in force', { deleting: true, onLedger: {}, otherTerms: true, refused: true }, 'Rejected', ['Ready=False/BeingDeleted', 'Removed=False/NotPermitted']],
    ['deleted before it begins', { deleting: true, onLedger: {}, refused: true, beginsInMs: 5_000 }, 'InForce', ['Ready=False/NotYetValid', 'Removed=False/NotPermitted']],
    ['deleted as a draft of what was deployed meanwhile', { deleting: true, signed: false, onLedger: {}, otherTerms: true, refused: true }, 'Rejected', ['Ready=False/BeingDeleted', 'Removed=False/NotPermitted']],
    ['deleted in force', { deleting: true, onLedger: {}, refused: true }, 'InForce', ['Ready=True/BeingDeleted', 'Removed=False/NotPermitted']],
  ])('%s', (_name, one, state, conditions) => {
    const found = status(seen(one));
    expect([found.state, found.hash]).toEqual([state, 'hash']);
    expect(found.conditions.map(({ type, status: value, reason }) => `${type}=${value}/${reason}`)).toEqual(conditions);
  });

  it('shows the height of deployment, and what to sign', () => {
    expect(status(seen({ onLedger: {} })).height).toBe(5);
    expect(status(seen({ signed: false })).conditions[0]!.message).toBe('processor must sign agreement hash hash: kubectl enc agreement sign');
  });

  it('says who has signed', () => {
    expect(status(seen({})).signedBy).toEqual(['bank', 'processor']);
    expect(status(seen({ signed: false })).signedBy).toEqual(['bank']);
  });
});

describe('whose terms have ended, and are not in the policy set', () => {
  const ended = (present: object, changes: Partial<SeenAgreement> = {}): SeenAgreement => {
    const { object, record, ...rest } = seen({ onLedger: {} });
    return { ...rest, member: undefined, record: { ...record!, state: 'Terminated' }, object: { ...object, status: present }, ...changes };
  };
  const refused = { conditions: [{ type: 'Accepted', status: 'False', reason: 'AgreementEnded', message: 'deploy a new version', observedGeneration: 3 }] };

  it('stays as it ended if it was deployed', () => {
    expect(plan(ended({ height: 5 })).steps).toEqual([]);
    expect(status(ended({ height: 5 }))).toMatchObject({ state: 'Terminated', height: 5, conditions: [{ status: 'True' }, { status: 'False', reason: 'Terminated' }] });
  });

  it.each<[string, SeenAgreement, number]>([
    ['at first', ended({}), 1],
    ['not once that is refused', ended(refused), 0],
    ['on a new chain', ended(refused, { record: undefined }), 1],
    ['not there after its date', ended(refused, { record: undefined, endsInMs: 0 }), 0],
  ])('is sent %s', (_, one, steps) => expect(plan(one).steps).toHaveLength(steps));
});
