// What the ledger would not take of a pod is refused here by name: with a receipt, and in a dry run too.
import { dataFacts, podFacts } from '../../chain/ledger/admission/admissionShapes.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import { faultOf } from '../../receipts/shape.js';

type Question = Pick<AdmissionFacts, 'pod' | 'data' | 'guards'>;

/** Without the part that does not fit. */
export function recordable({ pod, data, guards }: Question): Question {
  const [ofPod, ofData] = [pod && faultOf(podFacts, pod, 'pod'), data && faultOf(dataFacts, data, 'data')];
  const more = [ofPod, ofData].flatMap((fault) => (fault ? guard('NotRecordable', `a verdict cannot hold it: ${fault}`, 'stay within that (docs/limits.md#placement)') : []));
  return { pod: ofPod ? null : pod, data: ofData ? null : data, guards: [...guards, ...more] };
}
