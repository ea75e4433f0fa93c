// Whose a pod is and what its data is: as the Workload that it names is registered, else as its own labels say.
import { LABELS } from '../../api/labels.js';
import { isLabelValue } from '../../api/validate/labelSyntax.js';
import { stateKeys, type WorkloadRecord } from '../../chain/types.js';
import { dataFactsFrom } from '../../policy/pod/dataFacts.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import type { AdmissionFacts, DataFacts, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import type { CheckContext } from './check.js';

/** Pods are mutated before they are validated: a label may be a megabyte then, which validators would refuse to look for, each of them, again and again. */
export async function workloadOf(namespace: string, pod: PodLike, { client }: CheckContext): Promise<WorkloadRecord | undefined> {
  const name = pod.metadata?.labels?.[LABELS.workload];
  return name === undefined || !isLabelValue(name) ? undefined : (await client.getState<WorkloadRecord>(stateKeys.workload(namespace, name), { confirm: 'absence' })).value;
}

/** Labels that say otherwise than the Workload they claim to belong to, or nothing: NetworkPolicies select by them. */
function contradictions(pod: PodLike, { name, data }: WorkloadRecord): Violation[] {
  const labels = pod.metadata?.labels ?? {};
  const expected: [string, string][] = [
    [LABELS.dataClassification, data.classification],
    [LABELS.dataRegion, data.sourceRegion],
    [LABELS.operationType, data.operationType],
  ];
  return expected
    .filter(([key, value]) => labels[key] !== value)
    .map(([key, value]) =>
      labels[key] === undefined
        ? guard('MissingLabel', `label ${key} is missing, which is filled in as Workload ${name} says ("${value}")`, 'try again; if it stays so, something takes the label away after it was filled in')
        : guard('LabelMismatch', `label ${key} is "${labels[key]}", but Workload ${name} says "${value}"`, 'leave the label out, or change the Workload'),
    );
}

/** The label is what policies and NetworkPolicies select by. */
export function foreignCluster(pod: PodLike, cluster: string): Violation[] {
  const label = pod.metadata?.labels?.[LABELS.cluster];
  if (label === undefined || label === cluster) return [];
  return [
    guard(
      'LabelMismatch',
      `label ${LABELS.cluster} is "${label}", but EncCluster ${cluster} enforces the namespace`,
      'leave the label out; it is filled in',
    ),
  ];
}

interface Identity {
  workload: AdmissionFacts['workload'];
  data: DataFacts | null;
  guards: Violation[];
}

export async function identityOf(request: AdmissionRequest, pod: PodLike, context: CheckContext): Promise<Identity> {
  const claimed = pod.metadata?.labels?.[LABELS.workload];
  const record = await workloadOf(request.namespace, pod, context);
  if (record) return { workload: { name: record.name, uid: record.uid }, data: record.data, guards: contradictions(pod, record) };
  const unknown =
    claimed === undefined
      ? []
      : [
          guard(
            'UnknownWorkload',
            `label ${LABELS.workload} names "${claimed}", which is not registered on the chain in namespace ${request.namespace}`,
            "create the Workload first, or leave the label out and state the data's class and region on the pod",
          ),
        ];
  const { data, guards } = dataFactsFrom(pod);
  return { workload: null, data, guards: [...unknown, ...guards] };
}
