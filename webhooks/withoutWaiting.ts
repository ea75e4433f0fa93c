// What is let through in any case is decided by what can be learnt at once: the API server does not wait long for it, and a receipt that says less is better than none.
import { settlesWithin } from '../api/settlesWithin.js';
import { KubeError } from '../kube/kubeError.js';
import type { CheckContext } from './checks/check.js';
import { NameNotKept } from './personal/personalNames.js';

/** Of the 3 s that the API server waits (register.ts); the rest is the validators'. */
const LOOKUPS_MS = 1_200;

const late = () => new KubeError('Unreachable', 0, `no answer within ${LOOKUPS_MS} ms`);

/** For one request, from now on. */
export function withoutWaiting(context: CheckContext): CheckContext {
  const until = performance.now() + LOOKUPS_MS;
  const soon = async <T>(asked: Promise<T>, fault: () => Error = late): Promise<T> => ((await settlesWithin(asked, Math.max(0, until - performance.now()))) ? asked : Promise.reject(fault()));
  return {
    ...context,
    namespaceLabels: (name, now) => soon(context.namespaceLabels(name, now)).catch(() => context.lastLabels(name)),
    pod: (namespace, name) => soon(context.pod(namespace, name)),
    persons: { standIn: (name, dryRun) => soon(context.persons.standIn(name, dryRun), () => new NameNotKept(late())) },
  };
}
