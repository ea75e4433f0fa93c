// What the ledger would not take of a pod or a Dispute is refused here by name: with a receipt, and in a dry run too.
import { isDeepStrictEqual } from 'node:util';
import type { DisputeSpec } from '../../api/index.js';
import { caseOf } from '../../chain/client/disputeObject.js';
import { dataFacts, podFacts } from '../../chain/ledger/admission/admissionShapes.js';
import { courtShapes } from '../../chain/ledger/court/courtShapes.js';
import type { AdmissionFacts, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import { faultOf } from '../../receipts/shape.js';

type Question = Pick<AdmissionFacts, 'pod' | 'data' | 'guards'>;

/** Without the part that does not fit. */
export function recordable({ pod, data, guards }: Question): Question {
  const [ofPod, ofData] = [pod && faultOf(podFacts, pod, 'pod'), data && faultOf(dataFacts, data, 'data')];
  const more = [ofPod, ofData].flatMap((fault) => (fault ? guard('NotRecordable', `a verdict cannot hold it: ${fault}`, 'stay within that (docs/limits.md#placement)') : []));
  return { pod: ofPod ? null : pod, data: ofData ? null : data, guards: [...guards, ...more] };
}

/** A draft has no id yet, and a shape asks only for the form of one. */
const ANY_CASE = '0'.repeat(64);

const payloadsOf = (spec: DisputeSpec) => [
  { path: 'spec', shape: courtShapes['case.open'], payload: caseOf(spec) },
  ...(spec.filings ?? []).map(({ evidence }, index) => ({ path: `spec.filings[${index}]`, shape: courtShapes['case.evidence'], payload: { caseId: ANY_CASE, evidence } })),
  ...(spec.appeals ?? []).map(({ grounds }, index) => ({ path: `spec.appeals[${index}]`, shape: courtShapes['case.appeal'], payload: { caseId: ANY_CASE, grounds } })),
];

/** Of what is new in it: one party's old fault must not keep the other from filing. */
export function disputeGuards(spec: DisputeSpec, old: DisputeSpec | undefined): Violation[] {
  const known = old ? payloadsOf(old) : [];
  return payloadsOf(spec).flatMap(({ path, shape, payload }) => {
    const fault = faultOf(shape, payload, path);
    const isNew = fault !== undefined && !known.some((other) => isDeepStrictEqual(other.payload, payload));
    return isNew ? guard('InvalidField', fault, 'correct it before you sign it; no validator takes it as it is') : [];
  });
}
