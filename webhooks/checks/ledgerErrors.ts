// What the ledger would refuse of a resource only after everybody has signed it, or would never answer for.
import type { FieldError } from '../../api/fieldError.js';
import type { BisoPolicy, Dispute, Proposal, Resource, TrafficRule } from '../../api/index.js';
import { API_VERSION } from '../../api/labels.js';
import { contentOf } from '../../chain/client/proposalObject.js';
import { appliedErrors } from '../../policy/appliedErrors.js';
import { validateApplied } from '../../policy/obligationParameters.js';

/** A transaction has 256 KiB. The schema counts characters, of which each may take four bytes. */
const MOST_BYTES = 255 * 1024;

/** In one transaction: votes, filings and appeals have their own, and of a template goes only a hash. */
function sentOf({ kind, spec }: Resource): unknown {
  if (kind === 'Workload') return null;
  if (kind === 'Proposal') return [(spec as Proposal['spec']).title, (spec as Proposal['spec']).reason, contentOf(spec as Proposal['spec'])];
  return kind === 'Dispute' ? { ...(spec as Dispute['spec']), filings: undefined, appeals: undefined } : spec;
}

/** Of one that has the shape of its kind. */
export function sizeErrors(resource: Resource): FieldError[] {
  const bytes = Buffer.byteLength(JSON.stringify(sentOf(resource)));
  return bytes > MOST_BYTES ? [{ path: 'spec', value: bytes, message: `bytes are more than the ledger takes, ${MOST_BYTES}`, cure: 'shorten its texts, or divide it' }] : [];
}

function putErrors(kind: 'BisoPolicy' | 'TrafficRule', name: string, spec: object): FieldError[] {
  const resource = { apiVersion: API_VERSION, kind, metadata: { name }, spec } as BisoPolicy | TrafficRule;
  const shape = validateApplied(resource);
  return shape.length > 0 ? shape : appliedErrors(resource);
}

/** Of the policies and rules that it would put, as if they were applied. Not of one whose content stands: it is still voted on. */
export function proposedErrors({ spec }: Proposal, old: Proposal | undefined): FieldError[] {
  if (JSON.stringify(spec.content) === JSON.stringify(old?.spec.content)) return [];
  const content = contentOf(spec);
  return (content.kind === 'PolicyChange' ? content.changes : []).flatMap((change, index) =>
    ('spec' in change ? putErrors(change.do === 'putRule' ? 'TrafficRule' : 'BisoPolicy', change.name, change.spec) : []).map((error) => ({ ...error, path: `spec.content.policyChange.changes[${index}].${error.path}` })),
  );
}
