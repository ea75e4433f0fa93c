import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FINALIZER, GENERATION_MARK, GENERATION_OFFSET, LABELS, RUNTIME_LABELS } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import type { WorkloadState } from '../../chain/types.js';
import type { Verdict } from '../../policy/types.js';
import type { Job, Pod } from '../../kube/kubeObject.js';
import { endOf, isJobOf, wantedChild } from './child.js';
import { plan } from './decide.js';
import { AppliedChildren, registrationOf, type SeenWorkload } from './gather.js';
import { failure, status } from './status.js';

interface Case {
  kind?: 'Deployment' | 'Job';
  state?: WorkloadState;
  onLedger?: boolean;
  refused?: boolean;
  deleting?: boolean;
  child?: 'ours' | 'drifted' | 'theirs';
  conditions?: object[];
  rollout?: { observedGeneration?: number; updatedReplicas?: number };
  orphaning?: boolean;
  pods?: Pod[];
  preview?: Partial<Verdict> | null;
}
function seen({
  kind = 'Deployment',
  state = 'Pending',
  onLedger = true,
  refused,
  deleting,
  child,
  conditions = [],
  rollout,
  orphaning,
  pods = [],
  preview = {},
}: Case): SeenWorkload {
  const object = sample('Workload');
  object.spec.kind = kind;
  Object.assign(object.metadata, { uid: 'u', generation: 1, finalizers: [FINALIZER, ...(orphaning ? ['orphan'] : [])], ...(deleting ? { deletionTimestamp: 'now' } : {}) });
  const registration = registrationOf(object);
  return {
    object,
    registration,
    record: onLedger ? { ...registration, state, reason: 'because', height: 3 } : undefined,
    policyHeight: 7,
    refused: refused ? { generation: 1, policyHeight: 7, code: 'UnknownCluster', reason: 'no such EncCluster' } : undefined,
    child: child && { metadata: { name: 'sample-workload', namespace: 'default', uid: 'c', generation: 2 }, spec: {}, status: { conditions, observedGeneration: 2, replicas: 1, updatedReplicas: 1, ...rollout } },
    childIsOurs: child === 'ours' || child === 'drifted',
    childIsApplied: child === 'ours',
    end: kind === 'Job' ? endOf({ status: { conditions } }) : undefined,
    pods,
    decisions: [],
    preview: preview && ({ decision: 'allow', light: 'Green', message: 'allowed', ...preview } as Verdict),
  };
}
const stepsOf = (given: SeenWorkload) => plan(given).steps.map((step) => (step.do === 'transaction' ? step.type : step.do));
const did = (one: Case) => stepsOf(seen(one));
const pod = (conditions: { type: string; status: string; message?: string }[]): Pod => ({
  metadata: { name: 'p', namespace: 'default', uid: 'p' },
  spec: {},
  status: { conditions },
});
const waitingFor = (reason: string): Pod => ({ ...pod([]), status: { containerStatuses: [{ name: 'app', state: { waiting: { reason, message: 'says the kubelet' } } }] } });
const ready = pod([{ type: 'Ready', status: 'True' }]);
const done = [{ type: 'Complete', status: 'True' }];

describe('a Job’s Workload that was changed', () => {
  function changed(one: Case, templateHash = 'other'): SeenWorkload {
    const given = seen({ kind: 'Job', child: 'drifted', ...one });
    given.object.metadata.generation = 2;
    if (given.child) given.child.metadata.annotations = { [GENERATION_MARK]: '1' };
    return { ...given, registration: { ...given.registration, generation: 2, templateHash } };
  }

  it.each<[string, Case, string[]]>([
    ['has a pod', { pods: [ready] }, []],
    ['runs', { state: 'Running' }, []],
    ['is complete', { state: 'Running', conditions: done }, ['workload.transition']],
    ['has its end on the ledger', { state: 'Completed', conditions: done }, []],
  ])('when it %s stays registered as it ran, and is never ready', (_, one, steps) => {
    expect(stepsOf(changed(one))).toEqual(steps);
    expect(status(changed(one)).conditions).toMatchObject([{ type: 'Accepted', status: 'False' }, { type: 'Ready', status: 'False', reason: 'ChangedTooLate' }, { type: 'Stalled', status: 'True' }]);
  });

  it('in time is registered only when the former Job is gone', () => expect(stepsOf(changed({}))).toEqual(['delete', 'workload.put']));

  it('and changed back is registered', () => expect(stepsOf(changed({ pods: [ready] }, seen({}).registration.templateHash))).toEqual(['workload.put', 'apply']));

  it.each([['is registered where an offset gets it past what a backup does not have', false, ['workload.put']], ['is not where its Job is there, whatever its offset', true, []]])('%s', (_, hasJob, steps) => {
    const given = changed({ state: 'Completed' });
    given.object.metadata.annotations = { [GENERATION_OFFSET]: '1' };
    expect(stepsOf({ ...given, child: hasJob ? given.child : undefined, registration: registrationOf({ ...given.object, spec: { ...given.object.spec, replicas: 7 } }) })).toEqual(steps);
  });

  it('too late can be deleted', () => {
    const given = changed({ state: 'Completed', deleting: true });
    expect(stepsOf({ ...given, child: undefined })).toEqual(['workload.remove', 'dropFinalizer']);
  });
});

it.each(['Completed', 'Failed'] as const)('a Workload has not %s because a former one of its name has', (state) => {
  const given = seen({ kind: 'Job', state, child: 'theirs' });
  expect(status({ ...given, record: { ...given.record!, uid: 'former' } }).conditions.slice(1)).toMatchObject([{ type: 'Ready', status: 'False', reason: 'NameTaken' }]);
});

describe('plan', () => {
  it.each<[string, object, string[]]>([
    ['leaves alone a Job whose template others changed when it was made', {}, []],
    ['puts back how many pods a Job runs at once', { parallelism: 99 }, ['apply']],
  ])('%s', (_what, changed, steps) => {
    const given = seen({ kind: 'Job', child: 'drifted' });
    const { metadata, spec } = wantedChild(given.object);
    expect(plan({ ...given, child: { metadata: { ...metadata, namespace: 'default' }, spec: { ...spec, template: {}, ...changed } } }).steps.map((step) => step.do)).toEqual(steps);
  });

  it('records the end of a Job without applying it again, which may fail', () => expect(did({ kind: 'Job', child: 'drifted', state: 'Running', conditions: done })).toEqual(['workload.transition']));

  it.each<[string, Case, object, boolean, string[]]>([
    ['adopts the Deployment of a former Workload of its name', {}, {}, false, ['apply']],
    ['but none that has an owner', {}, { metadata: { ownerReferences: [{ uid: 'other' }] } }, false, []],
    ['nor one of other pods', {}, { spec: { selector: { matchLabels: { [LABELS.workload]: 'other' } } } }, false, []],
    ['nor its own that was let go', {}, {}, true, []],
    ['nor a Job', { kind: 'Job' }, {}, false, []],
  ])('%s', (_what, one, changed, childIsApplied, steps) => {
    const given = { ...seen({ ...one, child: 'theirs' }), childIsApplied };
    Object.assign(given.child!, { spec: { selector: { matchLabels: { [LABELS.workload]: given.object.metadata.name } } } }, changed);
    expect(plan(given).steps.map((step) => step.do)).toEqual(steps);
    expect(status(given).conditions[1]!.reason === 'NameTaken').toBe(steps.length === 0);
  });

  it.each<[string, string, object, Pod[], string]>([
    ['of an earlier generation that has had no pod', '0', {}, [], 'delete'],
    ['that has one', '0', {}, [ready], 'apply'],
    ['that had one', '0', { failed: 1 }, [], 'apply'],
    ['that had one which succeeded', '0', { succeeded: 1 }, [], 'apply'],
    ['of this generation', '1', {}, [], 'apply'],
  ])('a Job %s', (_, generation, status, pods, step) => {
    const one = seen({ kind: 'Job', child: 'drifted', pods });
    Object.assign(one.child!, { status, metadata: { ...one.child!.metadata, annotations: { [GENERATION_MARK]: generation } } });
    expect(plan(one).steps).toMatchObject([{ do: step }]);
  });

  it.each<[string, Case, string[]]>([
    ['registered first, then made', { onLedger: false }, ['workload.put', 'apply']],
    ['registered: made', {}, ['apply']],
    ['made: nothing', { child: 'ours' }, []],
    ['changed by somebody: applied again', { child: 'drifted' }, ['apply']],
    ['never over what belongs to somebody else', { child: 'theirs' }, []],
    ['refused by the ledger: nothing is made', { onLedger: false, refused: true }, []],
    ['slashed: nothing is made', { state: 'Slashed' }, []],
    ['not enforced: registered, but not made', { onLedger: false, preview: null }, ['workload.put']],
    ['a complete Job', { kind: 'Job', child: 'ours', state: 'Running', conditions: done }, ['workload.transition']],
    ['a complete Job that the ledger does not know to run yet', { kind: 'Job', child: 'ours', state: 'Scheduled', conditions: done, pods: [pod([])] }, []],
    ['one whose pods went before anybody reported them', { kind: 'Job', child: 'ours', state: 'Scheduled', conditions: done }, ['workload.transition', 'workload.transition']],
    ['one of which no pod was ever placed', { kind: 'Job', child: 'ours', state: 'Pending', conditions: done }, []],
    [
      'a failed Job, wherever it was',
      { kind: 'Job', child: 'ours', state: 'Pending', conditions: [{ type: 'Failed', status: 'True', reason: 'BackoffLimitExceeded' }] },
      ['workload.transition'],
    ],
    ['a Job that has not failed', { kind: 'Job', child: 'ours', state: 'Running', conditions: [{ type: 'Failed', status: 'False' }] }, []],
    ['a Job that has ended on the ledger', { kind: 'Job', child: 'ours', state: 'Completed', conditions: done }, []],
    ['one that has ended, and was tidied away', { kind: 'Job', state: 'Completed' }, []],
    ['one that was tidied away before the ledger heard of its end', { kind: 'Job', state: 'Running', conditions: [{ type: 'Complete', status: 'True' }] }, ['workload.transition']],
    ['one that went before its end is made again', { kind: 'Job', state: 'Running' }, ['apply']],
    ['deleted with --cascade=orphan: its pods stay', { deleting: true, orphaning: true, child: 'ours' }, []],
    ['deleted: its pods go first', { deleting: true, child: 'ours' }, ['delete']],
    ['deleted: waits for its pods', { deleting: true, pods: [pod([])] }, []],
    ['deleted and without pods: removed, then let go', { deleting: true }, ['workload.remove', 'dropFinalizer']],
    ['deleted: leaves what belongs to somebody else', { deleting: true, child: 'theirs' }, ['workload.remove', 'dropFinalizer']],
  ])('%s', (_name, one, steps) => expect(did(one)).toEqual(steps));
});

it('is looked at again though nothing happens: its light changes with the time of day, and when an exception ends', () => {
  expect(plan(seen({ child: 'ours', state: 'Running' })).againMs).toBeGreaterThan(0);
});

describe('wantedChild', () => {
  it('gives the pods their identity and the scheduler, and keeps what the template says', () => {
    const { object } = seen({});
    Object.assign(object.spec, { destinationRegions: ['US', 'EU'], agreementRefs: ['b', 'a'], regulatoryContext: { regulations: ['GDPR'] } });
    expect(wantedChild(object)).toMatchObject({
      kind: 'Deployment',
      metadata: { ownerReferences: [{ kind: 'Workload', uid: 'u', controller: true }] },
      spec: {
        replicas: 1,
        selector: { matchLabels: { 'enc.metanode.io/workload': 'sample-workload' } },
        template: {
          metadata: {
            labels: {
              app: 'sample',
              'enc.metanode.io/workload': 'sample-workload',
              'enc.metanode.io/data-classification': 'Restricted',
              'enc.metanode.io/data-region': 'EU',
              'enc.metanode.io/operation-type': 'Process',
            },
            annotations: {
              'enc.metanode.io/destination-regions': 'EU,US',
              'enc.metanode.io/regulations': 'GDPR',
              'enc.metanode.io/agreements': 'a,b',
            },
          },
          spec: { schedulerName: 'enc-scheduler', containers: [{ name: 'main' }] },
        },
      },
    });
  });
  it('lets no template give its pods another classification or scheduler', () => {
    const { object } = seen({});
    object.spec.template = { metadata: { labels: { [LABELS.dataClassification]: 'Public' } }, spec: { ...object.spec.template.spec, schedulerName: 'default-scheduler' } };
    expect(wantedChild(object).spec['template']).toMatchObject({ metadata: { labels: { [LABELS.dataClassification]: 'Restricted' } }, spec: { schedulerName: 'enc-scheduler' } });
  });
  it('makes a Job whose pods do not restart for ever', () => {
    const { object } = seen({ kind: 'Job' });
    object.spec.replicas = 3;
    expect(wantedChild(object)).toMatchObject({
      kind: 'Job',
      spec: { parallelism: 3, completions: 3, backoffLimit: 9, template: { spec: { restartPolicy: 'Never' } } },
    });
  });
  it.each([[12, true], [3, true], [100, false]])('takes a Job of four replicas with a backoffLimit of %i for its own: %s', (backoffLimit, isOwn) => {
    const { object } = seen({ kind: 'Job' });
    object.spec.replicas = 4;
    const job = wantedChild(object);
    expect(isJobOf({ ...job, spec: { ...job.spec, backoffLimit } } as Job, object)).toBe(isOwn);
  });
  it('registers the same data whatever the order it is written in', () => {
    const { object } = seen({});
    object.spec.destinationRegions = ['US', 'EU'];
    const turned = structuredClone(object);
    turned.spec.destinationRegions.reverse();
    expect(registrationOf(turned).data).toEqual(registrationOf(object).data);
  });
});

describe('AppliedChildren', () => {
  const { object } = seen({});
  const child = { metadata: { name: 'c', uid: 'c', generation: 4 } };
  it('tells drift by the generations of both', () => {
    const applied = new AppliedChildren();
    expect(applied.has(object, child)).toBe(false);
    applied.remember(object, child);
    expect(applied.has(object, child)).toBe(true);
    expect(applied.has(object, { metadata: { ...child.metadata, generation: 5 } })).toBe(false);
    expect(applied.has(object, { metadata: { ...child.metadata, uid: 'made anew' } })).toBe(false);
    expect(applied.has({ ...object, metadata: { ...object.metadata, generation: 2 } }, child)).toBe(false);
  });
  it('holds back after five changes that were put back, until the Workload changes or there is peace', () => {
    const clock = vi.spyOn(performance, 'now');
    onTestFinished(() => clock.mockRestore());
    const applied = new AppliedChildren();
    const changedAt = (second: number) => (clock.mockReturnValue(second * 1_000), applied.changed(object), applied.contestedMs(object));
    expect([0, 1, 2, 3, 4, 5, 65].map(changedAt)).toEqual([0, 0, 0, 0, 0, 60_000, 60_000]);
    expect(applied.contestedMs({ ...object, metadata: { ...object.metadata, generation: 2 } })).toBe(0);
    expect(changedAt(365)).toBe(0);
  });
  it('a Deployment that is contested is left as it is meanwhile, and its Workload says so', () => {
    const [drifted, settled] = (['drifted', 'ours'] as const).map((child) => ({ ...seen({ child }), contestedMs: 40_000 })) as [SeenWorkload, SeenWorkload];
    expect(plan(drifted)).toMatchObject({ steps: [], againMs: 40_000 });
    expect(status(drifted).conditions[1]).toMatchObject({ reason: 'Contested', message: expect.stringContaining('again and again') as string });
    expect(status(settled).conditions[1]).toMatchObject({ reason: 'NotEnoughPods' });
  });
});

describe('status', () => {
  it('counts no pod of a Deployment that has ended or is being deleted', () => {
    const pods = [ready, pod([]), { ...ready, status: { phase: 'Failed' } }, { ...ready, metadata: { ...ready.metadata, deletionTimestamp: 'now' } }];
    expect(status(seen({ pods }))).toMatchObject({ replicas: 2, readyReplicas: 1 });
    expect(status(seen({ kind: 'Job', pods }))).toMatchObject({ replicas: 4 });
  });
  it('of one that is being deleted names a pod that it waits for, and the ledger only when all are gone', () => {
    const removed = (pods: Pod[]) => status(seen({ deleting: true, pods })).conditions.find(({ type }) => type === 'Removed');
    expect(removed([pod([])])).toMatchObject({ reason: 'PodsRemain', message: 'waiting for 1 pods to be gone, such as p: kubectl describe pod says what holds it' });
    const made = { ...pod([]).metadata, labels: { 'rollouts-pod-template-hash': 'h' }, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'shop-h', uid: 'r', controller: true }] };
    expect(removed([{ ...pod([]), metadata: made }])!.message).toContain('Rollout shop is not owned by it');
    expect(removed([])).toMatchObject({ reason: 'Pending', message: 'waiting for the ledger' });
  });
  it.each<[string, Case, { state: string; message: string; ready: string }]>([
    ['waiting for pods', { child: 'ours' }, { state: 'Pending', message: 'allowed', ready: 'False/NotEnoughPods' }],
    [
      'would be refused',
      { child: 'ours', preview: { decision: 'refuse', light: 'Red', message: 'refused by geographic-data-sovereignty' } },
      { state: 'Pending', message: 'refused by geographic-data-sovereignty', ready: 'False/RefusedByPolicy' },
    ],
    [
      'its pods were refused',
      { child: 'ours', conditions: [{ type: 'ReplicaFailure', status: 'True', message: 'admission webhook denied: GDPR Art. 44' }] },
      { state: 'Pending', message: 'admission webhook denied: GDPR Art. 44', ready: 'False/RefusedByPolicy' },
    ],
    [
      'a pod waits for a node',
      { child: 'ours', pods: [pod([{ type: 'PodScheduled', status: 'False', message: 'waiting: 3 nodes lack memory' }])] },
      { state: 'Pending', message: 'waiting: 3 nodes lack memory', ready: 'False/NotEnoughPods' },
    ],
    [
      'running',
      { child: 'ours', state: 'Running', pods: [pod([{ type: 'Ready', status: 'True' }])] },
      { state: 'Running', message: 'allowed', ready: 'True/Running' },
    ],
    ['only pods of an older template are ready', { child: 'ours', state: 'Running', pods: [ready], rollout: { updatedReplicas: 0 } }, { state: 'Running', message: 'allowed', ready: 'False/RollingOut' }],
    ['its Deployment has yet to see the change', { child: 'ours', state: 'Running', pods: [ready], rollout: { observedGeneration: 1 } }, { state: 'Running', message: 'allowed', ready: 'False/RollingOut' }],
    ['its Deployment has not been changed', { child: 'drifted', state: 'Running', pods: [ready] }, { state: 'Running', message: 'allowed', ready: 'False/RollingOut' }],
    [
      'cut off',
      { child: 'ours', state: 'Running', pods: [{ ...ready, metadata: { ...ready.metadata, labels: { [RUNTIME_LABELS.cut]: 'true' } } }] },
      { state: 'Running', message: 'pod p is cut off from the network: kubectl enc explain pod/p says why', ready: 'False/CutOff' },
    ],
    ['beside one that was cut off and has ended', { child: 'ours', state: 'Running', pods: [ready, { ...ready, metadata: { ...ready.metadata, labels: { [RUNTIME_LABELS.cut]: 'true' } }, status: { phase: 'Failed' } }] }, { state: 'Running', message: 'allowed', ready: 'True/Running' }],
    ['beyond a quota', { child: 'ours', conditions: [{ type: 'ReplicaFailure', status: 'True', message: 'exceeded quota' }] }, { state: 'Pending', message: 'exceeded quota', ready: 'False/PodsNotCreated' }],
    ['a Job without pods', { kind: 'Job', child: 'ours' }, { state: 'Pending', message: 'its Job has no pod yet: kubectl describe job sample-workload says why', ready: 'False/NotEnoughPods' }],
    ['a Job that runs', { kind: 'Job', child: 'ours', state: 'Running', pods: [ready] }, { state: 'Running', message: 'allowed', ready: 'False/NotComplete' }],
    ['an image that is not there', { child: 'ours', state: 'Scheduled', pods: [waitingFor('ContainerCreating'), waitingFor('ErrImagePull')] }, { state: 'Scheduled', message: 'container app of pod p waits: ErrImagePull: says the kubelet', ready: 'False/NotEnoughPods' }],
    ['completed', { kind: 'Job', child: 'ours', state: 'Completed' }, { state: 'Completed', message: 'allowed', ready: 'True/Completed' }],
    ['failed', { kind: 'Job', child: 'ours', state: 'Failed' }, { state: 'Failed', message: 'because', ready: 'False/Failed' }],
    ['refused by the ledger', { onLedger: false, refused: true }, { state: 'Pending', message: 'no such EncCluster', ready: 'False/NotEnoughPods' }],
    [
      'not enforced',
      { preview: null },
      { state: 'Pending', message: expect.stringContaining('no EncCluster enforces its namespace') as string, ready: 'False/NamespaceNotEnforced' },
    ],
  ])('%s', (_name, one, expected) => {
    const found = status(seen(one));
    const { status: value, reason } = found.conditions.find(({ type }) => type === 'Ready')!;
    expect({ state: found.state, message: found.message, ready: `${value}/${reason}` }).toEqual(expected);
  });
  it.each([['Failed', true], ['Slashed', true], ['Completed', false], ['Running', false]] as const)('of one that is %s tells who waits for it to give up: %s', (state, gives) =>
    expect(status(seen({ kind: 'Job', child: 'ours', state })).conditions.some(({ type, status: is }) => type === 'Stalled' && is === 'True')).toBe(gives));
  it('of one that runs and is Red says why, not where', () => {
    const red = seen({ child: 'ours', state: 'Running', pods: [ready], preview: { decision: 'refuse', light: 'Red', message: 'refused' } });
    expect(status({ ...red, decisions: [{ pod: 'p', uid: 'p', node: 'eu-1', height: 3, receiptId: 'r' }] }).message).toBe('refused');
  });
  it('of one that waits for orphans says what to delete', () => {
    expect(status(seen({ deleting: true, child: 'theirs', pods: [ready] })).conditions.map(({ reason, message }) => [reason, message])).toEqual(
      ['PodsRemain', 'BeingDeleted'].map((reason) => [reason, expect.stringMatching(/Deployment sample-workload is not owned by it, and has to be deleted by hand$/) as string]),
    );
  });
  it.each([[1, undefined], [0, 'invalid']])('with pods ready and generation %i of 1 observed, a failure makes the message %s', (observedGeneration, message) => {
    expect(failure({ readyReplicas: 1, observedGeneration }, 'invalid', seen({}).object).message).toBe(message);
  });
});

it('does not take another registration under its uid and generation for its own, and says the way out', () => {
  const one = seen({ child: 'drifted' });
  one.record = { ...one.record!, data: { ...one.record!.data, regulations: ['other'] } };
  expect(plan(one).steps[0]).toMatchObject({ type: 'workload.put' });
  one.refused = { generation: 1, policyHeight: 7, code: 'GenerationConflict', reason: 'registered otherwise' };
  expect(plan(one).steps).toEqual([]);
  expect(status(one).message).toMatch(/kubectl annotate --overwrite workload\.enc\.metanode\.io sample-workload -n default \S+generation-offset=1$/);
  one.record.generation = 2 ** 32 - 1;
  expect(status(one).message).toMatch(/delete the object and create it anew$/);
});

it('does not make the Job of one that has ended again for an offset of its generation', () => {
  const one = seen({ kind: 'Job', state: 'Completed' });
  one.object.metadata.annotations = { [GENERATION_OFFSET]: '1' };
  expect(plan({ ...one, registration: registrationOf(one.object) }).steps).toMatchObject([{ type: 'workload.put', payload: { generation: 2 } }]);
});

it('makes its Job though that of a former Workload of its name has ended', () => {
  const one = seen({ kind: 'Job', state: 'Completed' });
  one.record!.uid = 'former';
  expect(plan(one).steps).toMatchObject([{ type: 'workload.put' }, { do: 'apply' }]);
});
