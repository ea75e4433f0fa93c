// Workloads: registered on the ledger before their pods are made, and followed to their end.
import type { Workload } from '../../api/index.js';
import type { ResourceKind } from '../reconcile/resourceReconciler.js';
import { plan } from './decide.js';
import { gather, type SeenWorkload, type WorkloadSources } from './gather.js';
import { failure, status, urgent } from './status.js';

export function workloadKind(sources: WorkloadSources): ResourceKind<Workload, SeenWorkload> {
  return {
    kind: 'Workload',
    gather: (object, refused, minHeight) => gather(sources, object, refused, minHeight),
    plan,
    status,
    failure,
    urgent,
    applied(object, { applied, actions, released }) {
      for (const child of applied) sources.applied.remember(object, child);
      if (applied.length > 0 && actions.length > 0) sources.applied.changed(object);
      if (released) sources.applied.forget(object);
    },
  };
}
