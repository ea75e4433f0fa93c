// Agreements: drafts until their parties have signed, then the ledger's.
import type { Agreement } from '../../api/index.js';
import type { LatestReceipts } from '../ledger/latestReceipts.js';
import type { ResourceKind } from '../reconcile/resourceReconciler.js';
import { asOwn, Rivals } from '../reconcile/rivals.js';
import { plan, status } from './decide.js';
import { gather, type AgreementSources, type SeenAgreement } from './gather.js';

export function agreementKind(sources: AgreementSources, latest: LatestReceipts): ResourceKind<Agreement, SeenAgreement> {
  const rivals = new Rivals();
  return {
    kind: 'Agreement',
    async gather(object, refused, minHeight) {
      const seen = await gather(sources, object, refused, minHeight);
      return rivals.yields(seen) && !seen.otherTerms ? { ...seen, member: asOwn(seen.member!, object) } : seen;
    },
    applied: (object, outcome) => rivals.applied(object, outcome),
    plan,
    status,
    latestReceipt: ({ object }) => latest.of(object.metadata.name),
  };
}
