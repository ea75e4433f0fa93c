import { describe, expect, it } from 'vitest';
import type { NodeStatus } from '../../chain/node/api/context.js';
import type { NodeRecord } from '../../chain/types.js';
import { anAgreement, aPolicySet } from '../../policy/testing/builders.js';
import type { PolicySet } from '../../policy/types.js';
import { byRegion, statusText, withoutObject, type EncStatus } from './statusCommand.js';
import { viewsOf } from './validatorViews.js';

const answer = (index: number, changes: Partial<NodeStatus> = {}): NodeStatus => ({
  chainId: 'enc-test', height: 9, headHash: '', address: `v${index}`, index, round: 0, quorum: 2, peersConnected: 2, syncing: false, halted: null, mempool: { size: 0, bytes: 0 }, version: '1',
  validators: [0, 1, 2].map((i) => ({ index: i, address: `v${i}`, connected: i !== 2, lastHeight: i === 2 ? 4 : 9 })),
  ...changes,
});

describe('viewsOf', () => {
  it.each<[string, NodeStatus[], [string, string, number | null][]]>([
    ['what the others say of one that does not answer', [answer(0), answer(1)], [['v0', 'running', 9], ['v1', 'running', 9], ['v2', 'not heard', 4]]],
    ['one that runs but has no known endpoint', [answer(0)], [['v0', 'running', 9], ['v1', 'running', 9], ['v2', 'not heard', 4]]],
    ['one that catches up', [answer(2, { syncing: true, height: 5 })], [['v0', 'running', 9], ['v1', 'running', 9], ['v2', 'syncing', 5]]],
    ['nobody', [], [['v0', 'not asked', null], ['v1', 'not asked', null], ['v2', 'not asked', null]]],
  ])('shows %s', (_name, answers, expected) => {
    expect(viewsOf(['v0', 'v1', 'v2'], answers).map(({ address, state, height }) => [address, state, height])).toEqual(expected);
  });
});

describe('one of four that lies', () => {
  const names = ['v0', 'v1', 'v2', 'v3'];
  const halted = { halted: { since: 1_000, missing: [] } };
  const halts = (answers: NodeStatus[]) => viewsOf(names, answers).some(({ haltedSince }) => haltedSince !== null);

  it('makes no halt', () => expect([[answer(0, halted), answer(1)], [answer(0, halted), answer(1, halted), answer(2)], [answer(0, halted)]].map(halts)).toEqual([false, true, true]));
  it('does not speak for another', () => expect(viewsOf(names, [answer(1, { syncing: true }), answer(1)])[1]).toMatchObject({ state: 'running' }));
});

describe('a validator that is cut off', () => {
  const cutOff = answer(0, { halted: { since: 1_000, missing: [1, 2].map((index) => ({ index, address: `v${index}`, since: 1_000 })) } });
  it.each<[string, NodeStatus[], string]>([
    ['is asked alone', [cutOff], 'v0 cut off'],
    ['is asked beside one that goes on', [cutOff, answer(1)], 'v0 cut off'],
  ])('%s: the chain is not called halted', (_name, answers, validators) => {
    const text = statusText({ ...status, validators: viewsOf(['v0', 'v1', 'v2'], answers) });
    expect(text).toContain(validators);
    expect(text).not.toContain('halted');
  });
});

const node = (region: string, ready: boolean): NodeRecord =>
  ({ region, ready, capacity: { cpuMillis: 4000 }, allocated: { cpuMillis: 500, pods: 2 } }) as unknown as NodeRecord;

it('does not count a lost node as ready, whatever Kubernetes says of it', () => {
  expect(byRegion([node('EU', true), { ...node('EU', true), lost: 'it was silent' }])).toMatchObject([{ nodes: 2, ready: 1 }]);
});

const status: EncStatus = {
  chain: { chainId: 'enc-test', height: 9, time: 0, policyHeight: 5 },
  protocol: { version: 1, next: { version: 2, height: 79 } },
  end: null,
  validators: viewsOf(['v0', 'v1', 'v2'], [answer(0), answer(1, { halted: { since: 1_000, missing: [] } })]),
  regions: byRegion([node('US', false), node('EU', true), node('EU', true)]),
  policies: ['sovereignty'],
  rules: [],
  agreements: [{ name: 'payments', state: 'InForce' }, { name: 'old', state: 'Expired' }],
  exceptions: [{ name: 'migration', expiresAt: '2027-01-01T00:00:00Z' }],
  withoutObject: [{ kind: 'PolicyException', name: 'migration' }],
  resources: [{ kind: 'Workload', name: 'shop/cart', uid: 'u', state: 'Running', message: '' }],
};

describe('statusText', () => {
  it.each([
    ['the halt', /block 9 of 1970-01-01T00:00:00.000Z, verified; halted since 1970-01-01T00:00:01/],
    ['the version of the protocol', /protocol +version 1; 2 from block 79 on/],
    ['who is missing', /validators +2 of 3 running; v2 not heard/],
    ['policies with their height', /policies +sovereignty \(set of block 5\)/],
    ['defaults', /traffic rules +none: the defaults decide/],
    ['agreements in force and ended', /agreements +payments; ended: old \(Expired\)/],
    ['exceptions with their end', /exceptions +migration \(until 2027-01-01T00:00:00Z\)/],
    ['what has no object', /without an object in this cluster: PolicyException migration$/],
    ['nodes by region', /EU +2 +2 +1000m of 8000m +4\nUS +1 +0 +500m of 4000m +2/],
    ['resources', /Workload +shop\/cart +Running/],
  ])('shows %s', (_name, pattern) => expect(statusText(status)).toMatch(pattern));

  it.each<[EncStatus['end'], string | undefined]>([
    [null, undefined],
    [{ state: 'Countdown', cause: 'insufficientNodes', at: 0 }, 'the cluster ends for good at 1970-01-01T00:00:00.000Z unless this stops: insufficientNodes'],
    [{ state: 'Notice', cause: 'voluntary', at: 0 }, 'the cluster ends at 1970-01-01T00:00:00.000Z: voluntary'],
    [{ state: 'Terminated', cause: 'voluntary', at: 0 }, 'the cluster ended at 1970-01-01T00:00:00.000Z, and places nothing any more: voluntary'],
  ])('shows the end %j', (end, line) => expect(/^end +(.*)/m.exec(statusText({ ...status, end }))?.[1]).toBe(line));

  it('says why the cluster\'s part is missing', () => {
    expect(statusText({ ...status, withoutObject: [], resources: null, clusterFault: 'no kubeconfig was found' })).toMatch(/resources: no kubeconfig was found$/);
  });
});

it('finds what is in force without an object, and nothing that has ended', () => {
  const member = (name: string, spec = {}) => ({ name, uid: `uid-${name}`, generation: 1, spec });
  const set = aPolicySet({
    agreements: [anAgreement('lost'), { ...anAgreement('ended'), state: 'Terminated' }],
    policies: [member('kept'), member('made-again')],
    exceptions: [member('open', { expiresAt: '1970-01-01T00:00:02Z' }), member('over', { expiresAt: '1970-01-01T00:00:01Z' })],
  } as Partial<PolicySet>);
  const objects = [{ uid: 'uid-kept', name: 'kept' }, { uid: 'another', name: 'made-again' }, ...set.clusters];
  expect(withoutObject(set, 1_000, objects)).toEqual([{ kind: 'Agreement', name: 'lost' }, { kind: 'BisoPolicy', name: 'made-again' }, { kind: 'PolicyException', name: 'open' }]);
  const workloads = ['kept', 'since'].map((name) => ({ namespace: 'shop', name, uid: `uid-${name}` }));
  expect(withoutObject(set, 1_000, objects, workloads as never).slice(3)).toEqual([{ kind: 'Workload', name: 'shop/since' }]);
});
