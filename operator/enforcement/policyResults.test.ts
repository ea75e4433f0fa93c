// The numbers of pods by policy and result.
import { expect, it } from 'vitest';
import type { Pod } from '../../kube/kubeObject.js';
import { aPolicy, aPolicySet, aRule, NOON, someFacts } from '../../policy/testing/builders.js';
import { judge } from './judge.js';
import type { Openers } from './openedFlows.js';
import { policyResults } from './policyResults.js';
import { RunningPods } from './runningPods.js';

const rules = [aRule({ name: 'a', requirement: { regions: ['EU'] } }), aRule({ name: 'b', requirement: { regions: ['EU', 'APAC'] } }), aRule({ name: 'c', requirement: { regions: ['EU', 'US'] } })];
const set = aPolicySet({ policies: [aPolicy('audits', { violationAction: 'audit', rules }), aPolicy('rejects', { violationAction: 'reject_workload', rules })] });

function runningIn(regions: string[], agreements: (uid: string) => string[] = () => []): RunningPods {
  const running = new RunningPods();
  regions.forEach((region, index) => {
    const uid = `p${index}`;
    running.put({ metadata: { uid, name: uid, namespace: 'payments' }, spec: {} } as unknown as Pod);
    running.setJudged(uid, { pod: uid, judgement: judge(set, { facts: someFacts({ data: { classification: 'Public', destinationRegions: [], agreements: agreements(uid) } }), region, time: NOON }) });
  });
  return running;
}
const shown = (running: RunningPods, of = set, openers: Openers = () => []) => policyResults(running, of, openers).map(({ kind, policy, result, pods }) => `${kind}/${policy} ${result} ${pods}`).toSorted();

it('counts each pod once for a policy, by its gravest result, until it has ended or is gone', () => {
  const running = runningIn(['US', 'US', 'EU']);
  expect(shown(running)).toEqual(['BisoPolicy/audits pass 1', 'BisoPolicy/audits warn 2', 'BisoPolicy/rejects fail 2', 'BisoPolicy/rejects pass 1']);
  running.remove('p0');
  running.put({ ...running.get('p1')!, status: { phase: 'Succeeded' } });
  expect(shown(running)).toEqual(['BisoPolicy/audits pass 1', 'BisoPolicy/rejects pass 1']);
});

it('names neither a policy that is gone, nor agreements that pods make up', () => {
  expect(shown(runningIn(['EU', 'EU'], (uid) => [`made-up-by-${uid}`]), aPolicySet())).toEqual(['Agreement/ fail 2', 'BisoPolicy/ pass 2']);
});

it('counts the pods whose flows others’ NetworkPolicies open, without naming these', () => {
  expect(shown(runningIn(['EU', 'EU']), set, ({ metadata }) => (metadata.uid === 'p0' ? ['all', 'db'] : []))).toContain('NetworkPolicy/ warn 1');
});
