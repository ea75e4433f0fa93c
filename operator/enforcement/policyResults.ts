// What the PolicyReports say, as a number of pods for each policy and result.
import type { PolicySet, Verdict } from '../../policy/types.js';
import type { PolicyResult } from '../runtime/metrics.js';
import { isOver } from '../scheduler/decide.js';
import type { Openers } from './openedFlows.js';
import type { RunningPods } from './runningPods.js';

type Result = [kind: string, name: string, result: string];

/** The gravest first. */
const resultsOf = ({ violations, obligations, exceptions = [], evaluated }: Verdict): Result[] => [
  ...violations.flatMap(({ kind, name, action }): Result[] => (action === 'audit' ? [] : [[kind, name, 'fail']])),
  ...violations.map(({ kind, name }): Result => [kind, name, 'warn']),
  ...obligations.map(({ rule }): Result => ['TrafficRule', rule, 'warn']),
  ...exceptions.map(({ kind, policy }): Result => [kind, policy, 'skip']),
  ...evaluated.flatMap(({ kind, name, outcome }): Result[] => (outcome === 'pass' && name !== '' ? [[kind, name, 'pass']] : [])),
];

/** A pod counts once for each policy. Only what the ledger has is named: a pod can name any agreement. */
export function policyResults(running: RunningPods, { policies, rules, agreements }: PolicySet, openers: Openers): PolicyResult[] {
  const known = new Set(Object.entries({ BisoPolicy: policies, TrafficRule: rules, Agreement: agreements }).flatMap(([kind, all]) => all.map(({ name }) => `${kind}/${name}`)));
  const counts = new Map<string, PolicyResult>();
  for (const pod of running.all()) {
    const judged = running.judged(pod.metadata.uid);
    if (!judged || isOver(pod)) continue;
    const seen = new Set<string>();
    const opened = openers(pod).map((name): Result => ['NetworkPolicy', name, 'warn']);
    for (const [kind, name, result] of [...resultsOf(judged.judgement.verdict), ...opened]) {
      const policy = known.has(`${kind}/${name}`) ? name : '';
      const key = `${kind}/${policy}`;
      if (seen.has(key)) continue;
      seen.add(key);
      const count = counts.get(`${key}/${result}`) ?? { kind, policy, result, pods: 0 };
      count.pods += 1;
      counts.set(`${key}/${result}`, count);
    }
  }
  return [...counts.values()];
}
