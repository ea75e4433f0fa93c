// What a Workload must satisfy beyond its schema, so that the pods made of its template can be admitted and placed (agreement 1.3).
import type { FieldError } from '../fieldError.js';
import type { Workload, WorkloadSpec } from '../index.js';
import { withDefaults } from '../defaults.js';
import { ANNOTATIONS, DEFAULT_SCHEDULER, LABELS, SCHEDULER_NAME } from '../labels.js';
import { duplicateErrors } from './duplicates.js';
import { repeatedKeys } from './keyedLists.js';
import { labelErrors, nameErrors } from './labelSyntax.js';
import { schemaErrors } from './schemaErrors.js';

const RESTART_POLICIES = { Deployment: ['Always'], Job: ['Never', 'OnFailure'] } as const;
const TEMPLATE = 'spec.template';

function podErrors({ template, kind }: WorkloadSpec): FieldError[] {
  const { nodeName, schedulerName, restartPolicy, containers } = template.spec;
  const errors: FieldError[] = duplicateErrors(`${TEMPLATE}.spec.containers`, containers, 'name', 'give each container a name of its own');
  if (nodeName !== undefined)
    errors.push({
      path: `${TEMPLATE}.spec.nodeName`,
      value: nodeName,
      message: 'must not be set: pods are placed by consensus',
      cure: 'choose nodes with nodeSelector or affinity',
    });
  if (schedulerName !== undefined && schedulerName !== DEFAULT_SCHEDULER && schedulerName !== SCHEDULER_NAME)
    errors.push({
      path: `${TEMPLATE}.spec.schedulerName`,
      value: schedulerName,
      message: 'cannot place pods of a Workload',
      cure: `leave it out, or use ${SCHEDULER_NAME}`,
    });
  const allowed: readonly unknown[] = RESTART_POLICIES[kind];
  if (restartPolicy !== undefined && !allowed.includes(restartPolicy))
    errors.push({
      path: `${TEMPLATE}.spec.restartPolicy`,
      value: restartPolicy,
      message: `does not go with kind ${kind}`,
      cure: `leave it out, or use ${allowed.join(' or ')}`,
    });
  return errors;
}

/** The API server would refuse the Deployment; or the first new pods of a group would wait for the others, which wait for them to be ready. */
function strategyErrors({ strategy, kind, template }: WorkloadSpec): FieldError[] {
  if (!strategy) return [];
  if (kind === 'Job') return [{ path: 'spec.strategy', value: strategy, message: 'does not go with kind Job', cure: 'leave it out' }];
  const { type, rollingUpdate } = strategy;
  if (!rollingUpdate) return [];
  const fault = (message: string, cure: string) => [{ path: 'spec.strategy.rollingUpdate', value: rollingUpdate, message, cure }];
  if (type === 'Recreate') return fault('does not go with type Recreate', 'leave it out');
  if (template.metadata?.labels?.[LABELS.podGroup] !== undefined) return fault('does not go with a group of pods, which is replaced all at once', 'leave it out');
  const isStuck = [rollingUpdate.maxSurge, rollingUpdate.maxUnavailable].every((pods) => pods === 0 || pods === '0%');
  return isStuck ? fault('lets no pod come or go', 'give maxSurge or maxUnavailable more than 0') : [];
}

/** The template must not state data of another class or place than the Workload does. */
function identityErrors({ template, dataClassification, dataRegion, operationType }: WorkloadSpec, name: string): FieldError[] {
  const stated: Record<string, string> = {
    [LABELS.workload]: name,
    [LABELS.dataClassification]: dataClassification,
    [LABELS.dataRegion]: dataRegion,
    [LABELS.operationType]: operationType,
  };
  const labels = template.metadata?.labels ?? {};
  const contradictions = Object.entries(stated).flatMap(([key, wanted]) =>
    labels[key] === undefined || labels[key] === wanted
      ? []
      : [
          {
            path: `${TEMPLATE}.metadata.labels[${key}]`,
            value: labels[key],
            message: `contradicts the Workload, which says ${wanted}`,
            cure: 'leave the label out: the operator sets it',
          },
        ],
  );
  const annotations = Object.values(ANNOTATIONS)
    .filter((key) => key !== ANNOTATIONS.podGroupSize && template.metadata?.annotations?.[key] !== undefined)
    .map((key) => ({
      path: `${TEMPLATE}.metadata.annotations[${key}]`,
      value: template.metadata!.annotations![key],
      message: 'is set by the operator from the Workload',
      cure: 'leave it out, and use the fields of spec',
    }));
  return [...contradictions, ...annotations];
}

/** Neither the template of a Job nor its completions can be changed; one without pods may not have been made, for a fault that is being corrected. */
function changeErrors(spec: WorkloadSpec, { spec: given, status: { state = 'Pending', replicas = 0 } = {} }: Workload): FieldError[] {
  const old = withDefaults('Workload', given);
  const cure = 'delete the Workload and make a new one';
  const fixed = (['kind', 'clusterRef'] as const).filter((field) => old[field] !== spec[field]);
  if (fixed.length > 0) return fixed.map((field) => ({ path: `spec.${field}`, value: spec[field], message: `cannot be changed from ${old[field]}`, cure }));
  if (spec.kind !== 'Job' || (state === 'Pending' && replicas === 0)) return [];
  const changed = (Object.keys(spec) as (keyof WorkloadSpec)[]).filter((field) => JSON.stringify(spec[field]) !== JSON.stringify(old[field]));
  return changed.map((field) => ({ path: `spec.${field}`, value: spec[field], message: 'cannot be changed once a Job has had pods', cure }));
}

export function validateWorkload(object: Workload, old?: Workload): FieldError[] {
  const shape = schemaErrors('Workload', object);
  if (shape.length > 0) return shape;
  const spec = withDefaults('Workload', object.spec);
  const { name } = object.metadata;
  const errors = [
    ...podErrors(spec),
    ...strategyErrors(spec),
    ...repeatedKeys(`${TEMPLATE}.spec`, spec.template.spec),
    ...labelErrors(`${TEMPLATE}.metadata.labels`, spec.template.metadata?.labels),
    ...labelErrors(`${TEMPLATE}.spec.nodeSelector`, spec.template.spec.nodeSelector),
    ...identityErrors(spec, name),
    ...nameErrors(name),
  ];
  if ((spec.operationType === 'Transfer' || spec.operationType === 'Replicate') && spec.destinationRegions.length === 0)
    errors.push({
      path: 'spec.destinationRegions',
      value: [],
      message: `is empty, but operationType is ${spec.operationType}`,
      cure: 'name the regions the data is sent to, or use Process, Store or Analyze',
    });
  if (spec.destinationRegions.length > 1 && spec.destinationRegions.includes('Global'))
    errors.push({
      path: 'spec.destinationRegions',
      value: spec.destinationRegions,
      message: 'names regions beside Global, which means every region',
      cure: 'name Global alone, or the regions',
    });
  if (spec.kind === 'Job' && spec.replicas === 0) errors.push({ path: 'spec.replicas', value: 0, message: 'leaves a Job nothing to do', cure: 'ask for 1 or more; to stop it, delete the Workload' });
  return [...errors, ...(old ? changeErrors(spec, old) : [])];
}
