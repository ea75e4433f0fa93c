// Labels and annotations by which the operator enforces are its own, in whatever namespace and by whatever subresource: data is let through to pods by them, and they say how long one may go on.
import { GROUP } from '../../api/labels.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import { changedKeys } from '../../policy/labelSelector.js';
import type { Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { CheckContext } from './check.js';

type Marked = Pick<PodLike, 'metadata'> | null;
interface Change {
  user: string;
  object: Marked;
  oldObject: Marked;
}

const KINDS = { labels: 'label', annotations: 'annotation' } as const;

/** Of a pod, or of a Binding, whose labels and annotations the API server copies onto its pod. */
export function operatorsMarks({ user, object, oldObject }: Change, { operatorUser }: Pick<CheckContext, 'operatorUser'>): Violation[] {
  if (user === operatorUser) return [];
  return (['labels', 'annotations'] as const).flatMap((kind) => {
    const [before, after] = [oldObject?.metadata?.[kind] ?? {}, object?.metadata?.[kind] ?? {}];
    const changed = changedKeys(before, after).filter((key) => key.startsWith(`runtime.${GROUP}/`));
    return changed.map((key) => guard('OperatorLabel', `${KINDS[kind]} ${key} is written by ${operatorUser} only, not by ${user}`, oldObject ? `leave the ${KINDS[kind]} as it is` : `leave the ${KINDS[kind]} out; the operator writes what a pod needs`));
  });
}
