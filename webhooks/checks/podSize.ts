// Kubernetes stores no object of more than 1.5 MiB: a pod that fills that could not be labelled as cut off, nor be asked to end, and would go on whatever policies say. A Workload's status would stay as it is.
import { bulkErrors } from '../../api/validate/bulkErrors.js';
import type { Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import type { CheckContext } from './check.js';

/** Ordinary ones have some 5 KB. */
const MOST_BYTES = 2 ** 20;
/** At most, in protobuf, where -1 takes 11 bytes and members that were left out take some too. The kubelet repeats the path of each mount in the status. */
function storedBytes(value: unknown): number {
  if (typeof value === 'string') return Buffer.byteLength(value) + 2;
  if (typeof value !== 'object' || value === null) return typeof value === 'number' && value < 0 ? 11 : String(value).length + 1;
  if (Array.isArray(value)) return value.reduce((sum: number, item) => sum + storedBytes(item), 0);
  return Object.entries(value).reduce((sum, [name, member]) => sum + Buffer.byteLength(name) + 4 + storedBytes(member) * (name === 'mountPath' ? 2 : 1), 8);
}
/** As it is read here, and as it is stored. */
const MEASURES = [(object: unknown) => Buffer.byteLength(JSON.stringify(object)), storedBytes];
/** A custom resource is stored as Go's JSON, which writes these as \u003c. */
const escapedBytes = (object: unknown): number => Buffer.byteLength(JSON.stringify(object).replaceAll(/[<>&\u2028\u2029]/g, '\\u003c'));
/** Only these can be of any depth; of the deepest that can be read here now, a later change could not be. */
const bulkOf = (object: AdmissionRequest['object']): string | undefined => bulkErrors((object?.metadata as { managedFields?: unknown } | undefined)?.managedFields)[0]?.message;

/** Of one that is larger already, less is always right; and what the operator adds is what room is kept for. */
export function sizeGuards({ user, kind, object, oldObject }: AdmissionRequest, { operatorUser }: Pick<CheckContext, 'operatorUser'>): Violation[] {
  if (user === operatorUser) return [];
  const [what, measures] = kind.kind === 'Workload' ? ['the Workload', [escapedBytes]] : ['the pod', MEASURES];
  const bulk = bulkOf(object);
  if (bulk !== undefined && bulkOf(oldObject) === undefined) return [guard('TooLarge', `${what}'s metadata.managedFields ${bulk}`, 'leave them out')];
  for (const bytesOf of measures) {
    const bytes = bytesOf(object);
    if (bytes <= MOST_BYTES || bytes <= bytesOf(oldObject)) continue;
    return [guard('TooLarge', `${what} has ${bytes} bytes, as JSON or by an estimate of what etcd stores, and the operator needs room to write into it: at most ${MOST_BYTES} are let in`, 'put long texts, such as those in env or labels, into a ConfigMap')];
  }
  return [];
}
