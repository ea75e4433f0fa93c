// Agreements: drafts until their parties have signed, then the ledger's.
import type { Agreement } from '../../api/index.js';
import type { LatestReceipts } from '../ledger/latestReceipts.js';
import type { ResourceKind } from '../reconcile/resourceReconciler.js';
import { plan, status } from './decide.js';
import { gather, type AgreementSources, type SeenAgreement } from './gather.js';

export function agreementKind(sources: AgreementSources, latest: LatestReceipts): ResourceKind<Agreement, SeenAgreement> {
  return {
    kind: 'Agreement',
    gather: (object, refused, minHeight) => gather(sources, object, refused, minHeight),
    plan,
    status,
    latestReceipt: ({ object }) => latest.of(object.metadata.name),
  };
}
