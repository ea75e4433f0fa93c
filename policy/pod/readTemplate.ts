// A Workload's template as the pod that it will become.
import { guard } from '../violation.js';
import { asCreated } from './asCreated.js';
import { withLimitRanges, type LimitRangeLike } from './limitRanges.js';
import { FORM_CURE, formFault } from './podForm.js';
import type { PodLike } from './podLike.js';
import { excess, readNewPod, type ReadPod } from './readPod.js';

const invalid = (fault: string): ReadPod => ({ pod: null, guards: [guard('InvalidField', fault, FORM_CURE)] });

/** `template`: without nulls. The schema leaves its form open; whoever wrote a map where a list belongs learns it here. */
export function readTemplate({ spec = {}, ...template }: PodLike, ranges: readonly LimitRangeLike[]): ReadPod {
  const fault = formFault(spec, 'spec.template.spec');
  if (fault !== undefined) return invalid(fault);
  // Before LimitRanges are copied into each container.
  const tooMuch = excess({ spec });
  if (tooMuch) return { pod: null, guards: [tooMuch] };
  try {
    return readNewPod(asCreated({ ...template, spec: withLimitRanges(spec, ranges) }));
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return invalid('spec.template.spec is no PodSpec: a member has another form, as a number where a text belongs');
  }
}
