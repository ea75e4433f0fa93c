// EncClusters: registered with the mainnet; their status is refreshed at an interval.
import type { EncCluster } from '../../api/index.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import type { ResourceKind } from '../reconcile/resourceReconciler.js';
import { asOwn, nameTaken, Rivals } from '../reconcile/rivals.js';
import { plan, status } from './decide.js';
import { gather, type EncClusterSources, type SeenEncCluster } from './gather.js';

export function encClusterKind(sources: EncClusterSources): ResourceKind<EncCluster, SeenEncCluster> {
  const rivals = new Rivals();
  return {
    kind: 'EncCluster',
    async gather(object, refused, minHeight) {
      const seen = await gather(sources, object, refused, minHeight);
      if (!rivals.yields(seen) || object.metadata.deletionTimestamp !== undefined) return seen;
      return seen.member!.hash === hashOfJson(object.spec) ? { ...seen, member: asOwn(seen.member!, object) } : { ...seen, refused: nameTaken(seen) };
    },
    applied: (object, outcome) => rivals.applied(object, outcome),
    plan,
    status,
  };
}
