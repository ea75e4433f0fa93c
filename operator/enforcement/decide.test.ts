// Which step a running pod's judgement leads to, and that an old pod goes only for one that serves.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CONNECTED_GATE, RUNTIME_LABELS } from '../../api/labels.js';
import { isReady, type Pod } from '../../kube/kubeObject.js';
import { DELETION_COST, leanPod } from '../podCopy.js';
import { BEFORE_ANNOTATION, decide, MOVED_WITHIN_MS, SINCE_ANNOTATION } from './decide.js';
import type { Judgement, Remedy } from './judge.js';
import type { MovedFrom } from './movedFrom.js';

const owner = (kind = 'ReplicaSet', uid = 'rs') => [{ apiVersion: 'apps/v1', kind, name: 'shop', uid, controller: true }];
function pod(uid: string, changes: { labels?: Record<string, string>; node?: string | null; ready?: boolean; owned?: Pod['metadata']['ownerReferences']; more?: object } = {}): Pod {
  const { labels = {}, node = 'us-1', ready = true, owned = owner(), more = {} } = changes;
  return {
    metadata: { name: uid, namespace: 'payments', uid, labels: { 'pod-template-hash': 'h', ...labels }, ownerReferences: owned, ...more },
    spec: node === null ? {} : { nodeName: node },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
  };
}
const judged = (remedy: Remedy) => ({ remedy }) as Judgement;
const NOW = Date.parse('2026-11-23T12:00:00Z');
const step = (one: Pod, remedy: Remedy, neighbours: Pod[] = [], region = 'US') => decide({ pod: one, judgement: judged(remedy), region, neighbours: [one, ...neighbours], now: NOW });
const movedFor = (ms: number) =>
  pod('old', { labels: { [RUNTIME_LABELS.moving]: 'rs' }, owned: [], more: { annotations: { [BEFORE_ANNOTATION]: 'old,sibling', [SINCE_ANNOTATION]: new Date(NOW - ms).toISOString() } } });
const moved = movedFor(0);
const cutMeanwhile = pod('old', { labels: { [RUNTIME_LABELS.moving]: 'rs', [RUNTIME_LABELS.cut]: 'true' }, owned: [] });
const apart = (one: Pod): Pod => ({ ...one, spec: { ...one.spec, affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone' }] } } } });
const gated: Pod = { ...pod('new', { ready: false }), spec: { schedulingGates: [{ name: 'kueue.x-k8s.io/admission' }] } };
const claiming = (one: Pod): Pod => ({ ...one, spec: { ...one.spec, volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] } });
const waitsFor = (reason: string, initContainerStatuses: { name: string }[] = []): Pod => ({ ...pod('new'), status: { initContainerStatuses, containerStatuses: [{ name: 'a', state: { waiting: { reason } } }] } });
const waitsForClaimOf = (user: string): Pod => ({ ...pod('new', { node: null }), status: { conditions: [{ type: 'PodScheduled', status: 'False', message: `PersistentVolumeClaim data is ReadWriteOncePod, and pod ${user} uses it` }] } });
const onNodesNetwork = (): Pod => ({ ...pod('a'), spec: { nodeName: 'us-1', hostNetwork: true } });
const goes = (deletionGracePeriodSeconds: number) => pod('a', { more: { deletionTimestamp: 'now', deletionGracePeriodSeconds } });

it('makes a pod that is cut off the first to go when its ReplicaSet shrinks, unless its owner has said which goes', () => {
  const costing = (cost: string, labels = {}) => leanPod({ ...pod('a', { labels, more: { annotations: { [DELETION_COST]: cost } } }), spec: { nodeName: 'us-1', containers: [] } });
  const cut = { [RUNTIME_LABELS.cut]: 'true' };
  expect(step(pod('a'), 'cut')).toEqual({ do: 'cut', annotations: { [DELETION_COST]: '-2147483646' } });
  expect(step(costing('-2147483646', cut), 'none')).toEqual({ do: 'restore', annotations: { [DELETION_COST]: null } });
  expect([step(costing('7'), 'cut'), step(costing('7', cut), 'none')]).toEqual([{ do: 'cut' }, { do: 'restore' }]);
  expect(step(pod('a', { more: { annotations: { fill: 'ü'.repeat(131_060) } } }), 'cut')).toEqual({ do: 'cut' });
});

it.each([['True', 'removeMoved'], ['False', 'nothing']])('a move goes by the containers of a new pod that its gate keeps from being ready: %s, %s', (containers, next) => {
  const conditions = [{ type: 'Ready', status: 'False' }, { type: 'ContainersReady', status: containers }, { type: CONNECTED_GATE, status: 'False' }];
  const cutToo = leanPod({ ...pod('new', { labels: { [RUNTIME_LABELS.cut]: 'true' } }), spec: { nodeName: 'us-1', containers: [] }, status: { phase: 'Running', conditions } });
  expect(step(cutMeanwhile, 'migrate', [cutToo]).do).toBe(next);
});

describe('decide', () => {
  it.each<[string, object, object]>([
    ['marks the region of a pod that may run', step(pod('a'), 'none'), { do: 'mark', region: 'US' }],
    ['leaves a marked one alone', step(pod('a', { labels: { [RUNTIME_LABELS.region]: 'US' } }), 'none'), { do: 'nothing' }],
    ['only reports what was to be asked before', step(pod('a', { labels: { [RUNTIME_LABELS.region]: 'US' } }), 'report'), { do: 'nothing' }],
    ['moves', step(pod('a'), 'migrate', [pod('b'), pod('c', { owned: owner('ReplicaSet', 'other') })]), { do: 'detach', controller: 'rs', annotations: { [BEFORE_ANNOTATION]: 'a,b', [SINCE_ANNOTATION]: '2026-11-23T12:00:00.000Z' } }],
    ['moves a pod of an Argo Rollout', step(pod('a', { more: { labels: { 'rollouts-pod-template-hash': 'h' } } }), 'migrate'), { do: 'detach', controller: 'rs' }],
    ['cuts off a pod that its ReplicaSet knows by labels of its own', step(pod('a', { more: { labels: { app: 'shop' } } }), 'migrate'), { do: 'cut' }],
    ['moves one of a small ReplicaSet at a time', step(pod('a'), 'migrate', [moved]), { do: 'nothing', againMs: 30_000 }],
    ['moves the next when the one before has ended', step(pod('a'), 'migrate', [{ ...moved, status: { phase: 'Failed' } }]), { do: 'detach', annotations: { [BEFORE_ANNOTATION]: 'a' } }],
    ['moves the next when the one before is being removed, be it held by a finalizer', step(pod('a'), 'migrate', [{ ...moved, metadata: { ...moved.metadata, deletionTimestamp: 'now' } }]), { do: 'detach', annotations: { [BEFORE_ANNOTATION]: 'a' } }],
    ['cuts off the others too when nothing serves in the place of the first', step(pod('a'), 'migrate', [cutMeanwhile]), { do: 'cut' }],
    ['cuts off the others when the first is late, be it allowed again', step(pod('sibling'), 'migrate', [movedFor(MOVED_WITHIN_MS)]), { do: 'cut' }],
    ['not when one serves in its place by now', step(pod('sibling'), 'migrate', [movedFor(MOVED_WITHIN_MS), pod('new')]), { do: 'nothing' }],
    ['removes one that is cut off and keeps the pod in its place from a node', step(apart(cutMeanwhile), 'migrate', [pod('new', { node: null, ready: false })]), { do: 'stop' }],
    ['keeps it when that has a node', step(apart(cutMeanwhile), 'migrate', [pod('new', { ready: false })]), { do: 'nothing' }],
    ['keeps it while it serves', step(apart(moved), 'migrate', [pod('new', { node: null, ready: false })]), { do: 'nothing' }],
    ['keeps one without anti-affinity', step(cutMeanwhile, 'migrate', [pod('new', { node: null, ready: false })]), { do: 'nothing' }],
    ['removes one that is cut off and may hold the volume of the pod in its place', step(claiming(cutMeanwhile), 'migrate', [waitsFor('ContainerCreating')]), { do: 'stop' }],
    ['at once if it was cut off before its move', step(claiming({ ...moved, metadata: { ...moved.metadata, labels: cutMeanwhile.metadata.labels! } }), 'migrate', [waitsFor('ContainerCreating')]), { do: 'stop' }],
    ['keeps it until it is cut off', step(claiming(moved), 'migrate', [waitsFor('ContainerCreating')]), { do: 'nothing' }],
    ['keeps one without a claim', step(cutMeanwhile, 'migrate', [waitsFor('ContainerCreating')]), { do: 'nothing' }],
    ['keeps it where the other has its volumes and no image', step(claiming(cutMeanwhile), 'migrate', [waitsFor('ImagePullBackOff')]), { do: 'nothing' }],
    ['keeps it where an init container of the other runs', step(claiming(cutMeanwhile), 'migrate', [waitsFor('PodInitializing', [{ name: 'init' }])]), { do: 'nothing' }],
    ['keeps it where no node is allowed for the other', step(claiming(cutMeanwhile), 'migrate', [pod('new', { node: null, ready: false })]), { do: 'nothing' }],
    ['removes it where the other gets no node while it has their claim', step(claiming(cutMeanwhile), 'migrate', [waitsForClaimOf('old')]), { do: 'stop' }],
    ['keeps it then, too, until it is cut off', step(claiming(moved), 'migrate', [waitsForClaimOf('old')]), { do: 'nothing' }],
    ['keeps it where a third has that claim', step(claiming(cutMeanwhile), 'migrate', [waitsForClaimOf('older')]), { do: 'nothing' }],
    ['removes one that is cut off while a queue holds back the pod in its place', step(cutMeanwhile, 'migrate', [gated]), { do: 'stop' }],
    ['keeps it where the one that is held back was there before', step({ ...cutMeanwhile, metadata: { ...cutMeanwhile.metadata, annotations: { [BEFORE_ANNOTATION]: 'old,new' } } }, 'migrate', [gated]), { do: 'nothing' }],
    ['keeps it meanwhile for as long as it serves', step(moved, 'migrate', [gated]), { do: 'nothing' }],
    ['lets one that was cut off meanwhile serve again when it may', step(cutMeanwhile, 'none'), { do: 'restore' }],
    ['does not cut off one that may run again, however long its move takes', step(movedFor(MOVED_WITHIN_MS), 'none'), { do: 'nothing' }],
    ['moves one that is cut off past a late one that is allowed again', step(pod('sibling', { labels: { [RUNTIME_LABELS.cut]: 'true' } }), 'migrate', [movedFor(MOVED_WITHIN_MS)]), { do: 'detach' }],
    ['lets them wait for their turn cut off', step(pod('a', { labels: { [RUNTIME_LABELS.cut]: 'true' } }), 'migrate', [cutMeanwhile]), { do: 'nothing', againMs: 30_000 }],
    ['cuts off what no ReplicaSet makes again', step(pod('a', { owned: [] }), 'migrate'), { do: 'cut' }],
    ['cuts off a pod whose annotations are full, so that it could not be moved', step(pod('a', { more: { annotations: { fill: 'ü'.repeat(131_060) } } }), 'migrate'), { do: 'cut' }],
    ['cuts off a Job’s pod', step(pod('a', { owned: owner('Job') }), 'migrate'), { do: 'cut' }],
    ['cuts off', step(pod('a'), 'cut'), { do: 'cut' }],
    ['cuts off once', step(pod('a', { labels: { [RUNTIME_LABELS.cut]: 'true' } }), 'cut'), { do: 'nothing' }],
    ['restores what may run again', step(pod('a', { labels: { [RUNTIME_LABELS.cut]: 'true' } }), 'none'), { do: 'restore' }],
    ['stops', step(pod('a'), 'stop'), { do: 'stop' }],
    ['leaves a pod without a node alone', step(pod('a', { node: null }), 'stop'), { do: 'nothing' }],
    ['removes one whose data the kubelet would carry on', step(leanPod({ ...pod('a'), spec: { nodeName: 'us-1', containers: [{ name: 'a', readinessProbe: { httpGet: { host: 'tenant.example' } } }] } }), 'cut'), { do: 'stop' }],
    ['removes one that has its node’s interfaces', step(leanPod({ ...pod('a'), spec: { nodeName: 'us-1', containers: [{ name: 'a', securityContext: { capabilities: { add: ['NET_ADMIN'] } } }] } }), 'cut'), { do: 'stop' }],
    ['removes what no NetworkPolicy reaches', step(onNodesNetwork(), 'cut'), { do: 'stop' }],
    ['removes what somebody’s NetworkPolicy would open', decide({ pod: pod('a'), judgement: judged('cut'), region: 'US', neighbours: [], now: NOW, openedBy: 'allow-all' }), { do: 'stop' }],
    ['removes what a NetworkPolicy that cannot be read may open', decide({ pod: pod('a'), judgement: judged('cut'), region: 'US', neighbours: [], now: NOW, isBlind: true }), { do: 'stop' }],
    ['leaves a pod that goes alone', step(goes(30), 'stop'), { do: 'nothing' }],
    ['hurries one that takes its time and may not run', step(goes(1e9), 'cut'), { do: 'stop' }],
    ['lets one that may run take its time', step(goes(1e9), 'none'), { do: 'nothing' }],
    ['cuts off what is being moved without end', step(movedFor(MOVED_WITHIN_MS), 'migrate'), { do: 'cut' }],
    ['looks before its time is over whether its ReplicaSet still wants another', step(movedFor(1_000), 'migrate'), { do: 'nothing', againMs: 30_000 }],
    ['looks again at what is being moved', step(movedFor(MOVED_WITHIN_MS - 1_000), 'migrate'), { do: 'nothing', againMs: 1_000 }],
    ['takes no time to come for a beginning', step(movedFor(-MOVED_WITHIN_MS), 'migrate'), { do: 'cut' }],
    ['lets go on what a leader with another clock began', step(movedFor(-1_000), 'migrate'), { do: 'nothing' }],
    ['cuts off at once what is being moved and may run nowhere any more', step(moved, 'cut'), { do: 'cut' }],
    ['stops what is being moved', step(moved, 'stop'), { do: 'stop' }],
  ])('%s', (_name, given, expected) => expect(given).toMatchObject(expected));

  it.each<[string, Pod[], string]>([
    ['nobody is there', [], 'nothing'],
    ['a sibling of before is there', [pod('sibling')], 'nothing'],
    ['the new one is not ready', [pod('new', { ready: false })], 'nothing'],
    ['the new one is another ReplicaSet’s', [pod('new', { owned: owner('ReplicaSet', 'other') })], 'nothing'],
    ['the new one is being removed', [pod('new', { more: { deletionTimestamp: 'now' } })], 'nothing'],
    ['the new one serves', [pod('sibling'), pod('new')], 'removeMoved'],
  ])('an old pod stays until another serves in its place: %s', (_name, neighbours, expected) => {
    for (const remedy of ['migrate', 'none'] as const) expect(step(moved, remedy, neighbours).do).toBe(expected);
  });

  it.each<[string, number, string]>([
    ['wants one more', 2, 'nothing'],
    ['was scaled down meanwhile', 1, 'removeMoved'],
    ['was rolled out or deleted', 0, 'removeMoved'],
  ])('without another in its place an old pod goes only when none is to come: its ReplicaSet %s', (_name, wanted, expected) => {
    expect(decide({ pod: moved, judgement: judged('migrate'), region: 'US', neighbours: [moved, pod('sibling')], now: NOW, wanted }).do).toBe(expected);
  });
});

/** A ReplicaSet whose pods all have to leave, in a namespace with room for so many more. */
class Move {
  pods: Pod[];
  now = NOW;
  #made = 0;

  constructor(
    readonly size: number,
    private readonly room = Infinity,
  ) {
    this.pods = Array.from({ length: size }, (_, i) => pod(`old-${i}`));
  }

  get old(): Pod[] {
    return this.pods.filter(({ metadata }) => metadata.uid.startsWith('old'));
  }
  get underWay(): Pod[] {
    return this.pods.filter(({ metadata }) => metadata.labels?.[RUNTIME_LABELS.moving]);
  }
  get starting(): Pod[] {
    return this.pods.filter((one) => !isReady(one));
  }

  /** What the operator does about one old pod, and then its ReplicaSet and the scheduler. */
  look(one: Pod): void {
    const next = decide({ pod: one, judgement: judged('migrate'), region: 'US', neighbours: this.pods, now: (this.now += 1), wanted: this.size });
    if (next.do === 'detach') this.put(pod(one.metadata.uid, { labels: { [RUNTIME_LABELS.moving]: 'rs' }, owned: [], more: { annotations: next.annotations } }));
    else if (next.do === 'removeMoved') this.pods = this.pods.filter((other) => other !== one);
    else expect(next.do).toBe('nothing');
    if (this.pods.length - this.underWay.length < this.size && this.pods.length < this.size + this.room) this.pods.push(pod(`new-${this.#made++}`, { node: 'eu-1', ready: false }));
  }
  lookAtAll(): void {
    for (const one of this.old) this.look(one);
  }
  put(one: Pod): void {
    this.pods = this.pods.map((other) => (other.metadata.uid === one.metadata.uid ? one : other));
  }
  ready({ metadata }: Pod): void {
    this.put(pod(metadata.uid, { node: 'eu-1' }));
  }
}

describe('an old pod that has none in its place', () => {
  const sick = pod('sibling', { ready: false });
  const late = movedFor(MOVED_WITHIN_MS);
  const cutFor = (ms: number) => ({ ...moved, metadata: { ...movedFor(MOVED_WITHIN_MS + ms).metadata, labels: cutMeanwhile.metadata.labels! } });
  const cutOff = cutFor(-MOVED_WITHIN_MS);
  const ofThree = { ...moved, metadata: { ...moved.metadata, annotations: { ...moved.metadata.annotations, [BEFORE_ANNOTATION]: 'old,sibling,third' } } };

  it.each<[string, Pod, Pod[], MovedFrom, string]>([
    ['goes where its ReplicaSet has shrunk to the others, be one of them not ready: they would all be cut off', ofThree, [sick, pod('third')], { wanted: 2 }, 'removeMoved'],
    ['stays where one is on its way', ofThree, [pod('third'), pod('new', { ready: false })], { wanted: 2 }, 'nothing'],
    ['stays as the last that serves', moved, [sick], { wanted: 1 }, 'nothing'],
    ['but not for ever', late, [sick], { wanted: 1 }, 'removeMoved'],
    ['stays while a rollout has nothing else that serves', moved, [], { wanted: 0, isMissed: true }, 'nothing'],
    ['but not for ever either', late, [], { wanted: 0, isMissed: true }, 'removeMoved'],
    ['nor when it is cut off', cutOff, [], { wanted: 0, isMissed: true }, 'removeMoved'],
    ['stays while it serves in a full quota', moved, [], { wanted: 1, isOverQuota: true }, 'nothing'],
    ['frees that quota when it is cut off', cutOff, [], { wanted: 1, isOverQuota: true }, 'stop'],
    ['at once also when it is late: its ReplicaSet tries less and less often', cutFor(0), [], { wanted: 1, isOverQuota: true }, 'stop'],
    ['stays as an orphan, be it not ready', { ...moved, status: sick.status! }, [], { isOrphan: true }, 'nothing'],
    ['until it is cut off', cutFor(0), [], { isOrphan: true }, 'stop'],
  ])('%s', (_, old, others, from, expected) => {
    expect(decide({ pod: old, judgement: judged('migrate'), region: 'US', neighbours: [old, ...others], now: NOW, ...from }).do).toBe(expected);
  });

  const next = (ready: boolean, name = 'shop-n') => pod('next', { ready, owned: [{ ...owner('ReplicaSet', 'next')[0]!, name }], more: { labels: { 'rollouts-pod-template-hash': 'n' } } });
  it.each<[string, Pod, Remedy, Pod, object]>([
    ['stays until those of the next one serve', moved, 'migrate', next(false), { do: 'nothing', why: expect.any(String) as string, againMs: 30_000 }],
    ['goes when they do', moved, 'migrate', next(true), { do: 'removeMoved' }],
    ['does not wait for those of another Rollout', moved, 'migrate', next(false, 'shop-other-n'), { do: 'removeMoved' }],
    ['goes when its time is up, as is that of the others', late, 'migrate', next(false), { do: 'removeMoved', overdue: ['sibling'] }],
    ['is not left over if it is allowed again', late, 'none', next(false), { do: 'removeMoved', overdue: ['sibling'] }],
  ])('of a ReplicaSet that Argo has shrunk by it %s', (_, old, remedy, other, expected) => {
    expect(decide({ pod: old, judgement: judged(remedy), region: 'US', neighbours: [old, pod('sibling'), other], now: NOW, wanted: 1, replacedIn: 'shop' })).toEqual(expected);
  });

  it('goes as an orphan that is cut off, whatever its policy asks for by now', () => {
    expect(decide({ pod: cutOff, judgement: judged('cut'), region: 'US', neighbours: [cutOff], now: NOW, isOrphan: true }).do).toBe('stop');
  });

  it.each<[string, Pod, object, string[] | undefined]>([
    ['names the others of its ReplicaSet when it goes for a quota', cutFor(0), { isOverQuota: true }, ['sibling']],
    ['and when it cannot be cut off', late, { openedBy: 'allow-all' }, ['sibling']],
    ['but not before its time is up', cutOff, { isOverQuota: true }, undefined],
  ])('%s', (_, old, more, overdue) => {
    const neighbours = [old, pod('sibling'), pod('stranger', { owned: owner('ReplicaSet', 'other') })];
    expect(decide({ pod: old, judgement: judged('migrate'), region: 'US', neighbours, now: NOW, wanted: 2, ...more })).toEqual({ do: 'stop', why: expect.any(String) as string, overdue });
  });

  it.each<MovedFrom>([{ wanted: 1 }, { wanted: 0, isMissed: true }, { isOrphan: true }])('stays as the last that serves, however late, if it is allowed again: %j', (from) => {
    expect(decide({ pod: late, judgement: judged('none'), region: 'US', neighbours: [late, sick], now: NOW, ...from })).toMatchObject({ do: 'nothing', againMs: 30_000 });
  });
});

describe('a ReplicaSet that has to leave', () => {
  it.each([
    [4, 1, 4],
    [5, 2, 3],
    [20, 5, 4],
    [100, 16, 7],
  ])('of %i pods has %i under way, and takes %i times as long as a pod to be ready', (size, atOnce, times) => {
    const move = new Move(size);
    const underWay: number[] = [];
    for (move.lookAtAll(); move.old.length > 0; move.lookAtAll()) {
      underWay.push(move.underWay.length);
      for (const one of move.starting) move.ready(one);
    }
    expect([Math.max(...underWay), underWay.length]).toEqual([atOnce, times]);
  });

  it('never has fewer pods serving, nor more than one without another in its place, in whichever order things happen', async () => {
    const happenings = fc.array(fc.tuple(fc.boolean(), fc.nat()), { maxLength: 300, size: 'max' });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 24 }), fc.integer({ min: 1, max: 8 }), happenings, (size, room, order) => {
        const move = new Move(size, room);
        for (const [isStart, which] of order) {
          const among = isStart ? move.starting : move.old;
          if (among.length > 0) move[isStart ? 'ready' : 'look'](among[which % among.length]!);
          expect(move.pods.filter(isReady).length).toBeGreaterThanOrEqual(size);
          expect(move.underWay.length).toBeLessThanOrEqual(room + 1);
        }
      }),
    );
  });

  it('moves one at a time while one of its pods does not serve', () => {
    const move = new Move(20);
    move.put(pod('old-19', { ready: false }));
    move.lookAtAll();
    expect(move.underWay).toHaveLength(1);
  });

  it('is not cut off because one of its pods stopped serving meanwhile', () => {
    const move = new Move(8);
    move.lookAtAll();
    for (const one of move.starting) move.ready(one);
    move.put(pod('old-7', { ready: false }));
    for (const one of move.underWay) move.look(one);
    expect(move.underWay).toHaveLength(1);
    move.now += MOVED_WITHIN_MS;
    move.look(move.underWay[0]!);
    expect(move.underWay).toEqual([]);
  });
});
