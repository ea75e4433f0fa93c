// What policy would say of a Workload's pods at this moment, for its status; the verdicts that count are given at admission and certified.
import type { Workload } from '../../api/index.js';
import { enforcingCluster } from '../../policy/enforcingCluster.js';
import { evaluate } from '../../policy/evaluate.js';
import { dataFactsFrom } from '../../policy/pod/dataFacts.js';
import { LIMIT_RANGE_BYTES, type LimitRangeLike } from '../../policy/pod/limitRanges.js';
import { readTemplate } from '../../policy/pod/readTemplate.js';
import type { PolicySet, Verdict } from '../../policy/types.js';
import { podTemplate } from './podTemplate.js';

/** As for the webhooks; no more of them is looked at than that. */
function areTooLarge(ranges: readonly LimitRangeLike[]): boolean {
  let bytes = 0;
  return ranges.some((range) => (bytes += JSON.stringify(range).length) > LIMIT_RANGE_BYTES);
}

/** Null where no EncCluster enforces the namespace. `now` in ms: agreements and time windows depend on it. */
export function previewVerdict(set: PolicySet, workload: Workload, namespaceLabels: Record<string, string>, ranges: readonly LimitRangeLike[], now: number): Verdict | null {
  const { name, namespace, uid = '' } = workload.metadata;
  const facts = { name: namespace, labels: namespaceLabels };
  const cluster = enforcingCluster(set, facts);
  if (cluster === null) return null;
  const { metadata, spec } = podTemplate(workload);
  const pod = { metadata: { ...metadata, namespace, name }, spec };
  const { data, guards } = dataFactsFrom(pod);
  const read = readTemplate(pod, areTooLarge(ranges) ? [] : ranges);
  return evaluate(set, {
    operation: 'CREATE',
    time: now,
    requestUid: '',
    user: '',
    cluster,
    namespace: facts,
    object: { kind: 'Pod', namespace, name, uid: '', specHash: '' },
    workload: { name, uid },
    data,
    pod: read.pod,
    guards: [...read.guards, ...guards],
  });
}
