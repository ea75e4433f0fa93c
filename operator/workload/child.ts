// The Deployment or Job that a Workload owns, as the operator wants it.
import { isDeepStrictEqual } from 'node:util';
import type { Workload } from '../../api/index.js';
import { API_VERSION, GENERATION_MARK, LABELS, TEMPLATE_MARK } from '../../api/labels.js';
import { RESOURCES, trueCondition, type Deployment, type Job, type KubeObject, type ResourceType } from '../../kube/kubeObject.js';
import { hashOfTemplate, podTemplate } from './podTemplate.js';

/** For each replica of a Job, which counts the failures of all together, and among them pods that were preempted or lost their node. */
const RETRIES = 3;

/** The first new pods of a group would wait for the others, which wait for them to be ready. */
const ALL_AT_ONCE = { type: 'RollingUpdate', rollingUpdate: { maxSurge: '100%' } };

export const childResource = ({ spec }: Workload): ResourceType => RESOURCES[spec.kind];

const selectorOf = ({ metadata }: Workload) => ({ matchLabels: { [LABELS.workload]: metadata.name } });

export function wantedChild(workload: Workload): KubeObject & { spec: Record<string, unknown> } {
  const { name, namespace, uid = '', generation = 0 } = workload.metadata;
  const { kind, replicas } = workload.spec;
  const template = podTemplate(workload);
  const strategy = LABELS.podGroup in template.metadata.labels && workload.spec.strategy?.type !== 'Recreate' ? ALL_AT_ONCE : workload.spec.strategy;
  const mark = kind === 'Deployment' ? { [TEMPLATE_MARK]: hashOfTemplate(template).slice(0, 16) } : undefined;
  return {
    apiVersion: RESOURCES[kind].apiVersion,
    kind,
    metadata: {
      name,
      namespace,
      labels: { [LABELS.workload]: name, ...mark },
      annotations: mark ?? { [GENERATION_MARK]: String(generation) },
      ownerReferences: [{ apiVersion: API_VERSION, kind: 'Workload', name, uid, controller: true, blockOwnerDeletion: true }],
    },
    spec:
      kind === 'Deployment'
        ? { replicas, paused: false, selector: selectorOf(workload), template, ...(strategy && { strategy }) }
        : { parallelism: replicas, completions: replicas, backoffLimit: RETRIES * replicas, template },
  };
}

/** Whatever others have written into its template when it was made, as a registry's mirror: that cannot be changed, and applying it again would fail. */
export function isJobOf({ metadata, spec }: Job, workload: Workload): boolean {
  const isCurrent = metadata.annotations?.[GENERATION_MARK] === String(workload.metadata.generation);
  const { kind, replicas } = workload.spec;
  // Earlier versions gave all replicas together the retries of one.
  return kind === 'Job' && isCurrent && spec['parallelism'] === replicas && [RETRIES * replicas, RETRIES].some((limit) => limit === spec['backoffLimit']);
}

export interface JobEnd {
  to: 'Completed' | 'Failed';
  reason: string;
}

/** Undefined while it goes on. */
export function endOf(job: Pick<Job, 'status'>): JobEnd | undefined {
  if (trueCondition(job, 'Complete')) return { to: 'Completed', reason: 'the Job is complete' };
  const failed = trueCondition(job, 'Failed');
  return failed && { to: 'Failed', reason: `the Job failed: ${failed.reason ?? 'unknown'}` };
}

/** The Deployment of a former Workload of its name, as a restore from a backup leaves it. */
export function isOrphanOf({ metadata, spec }: Deployment | Job, workload: Workload): boolean {
  const isFree = (metadata.ownerReferences ?? []).length === 0 && metadata.deletionTimestamp === undefined;
  return workload.spec.kind === 'Deployment' && isFree && isDeepStrictEqual(spec['selector'], selectorOf(workload));
}

/** Not where it has another controller: it could not be applied any more. */
export const isOwnedBy = ({ metadata: { ownerReferences: owners = [] } }: KubeObject, { metadata: { uid } }: Workload): boolean =>
  owners.some((owner) => owner.uid === uid) && !owners.some((owner) => owner.controller && owner.uid !== uid);
