// What a step does to a Deployment or Job, as the journal keeps it. Pure.
import type { Resource } from '../../api/index.js';
import { TEMPLATE_MARK } from '../../api/labels.js';
import type { Deed, Trace } from '../journal/deed.js';
import type { ChildStep } from './plan.js';

/** As its receipt says it. */
export function actionOf(step: ChildStep, wasThere = step.do === 'delete' || step.live !== undefined): string {
  const did = step.do === 'delete' ? 'deleted' : wasThere ? 'changed' : 'created';
  return `${did} ${step.resource.kind} ${step.object.metadata.name}`;
}

/** By generation: the API server writes a spec in its own way, and one that was as wanted leaves no trace. */
function traceOf(step: ChildStep, owner: string): Pick<Trace, 'uid' | 'has'> {
  if (step.do === 'delete') return { uid: step.object.metadata.uid, has: 'gone' };
  if (!step.live) return { has: { metadata: { ownerReferences: [{ uid: owner }] } } };
  const { uid, generation = 0, annotations } = step.live.metadata;
  const mark = step.object.metadata.annotations?.[TEMPLATE_MARK];
  // A template that is put back whole takes two generations.
  if (mark !== undefined && mark !== annotations?.[TEMPLATE_MARK]) return { uid, has: { metadata: { annotations: { [TEMPLATE_MARK]: mark } } } };
  return { uid, has: { metadata: { generation: generation + 1 } } };
}

export function childDeed({ kind, metadata: { namespace = '', name, uid = '', generation = 0 } }: Resource, step: ChildStep): Deed {
  return {
    object: { kind, namespace, name, uid },
    reason: `a pass over generation ${generation}`,
    action: actionOf(step),
    trace: { kind: step.resource.kind as Trace['kind'], namespace, name: step.object.metadata.name, ...traceOf(step, uid) },
  };
}
