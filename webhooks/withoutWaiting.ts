// What is let through in any case is decided by what can be learnt at once: the API server does not wait long for it, and a receipt that says less is better than none.
import { settlesWithin } from '../api/settlesWithin.js';
import { KubeError } from '../kube/kubeError.js';
import type { CheckContext } from './checks/check.js';

/** Of the 3 s that the API server waits (register.ts); the rest is the validators'. */
const LOOKUPS_MS = 1_200;

/** Rejects with KubeError where the API server has not answered by then. */
export const inTime = async <T>(asked: Promise<T>, ms: number): Promise<T> =>
  (await settlesWithin(asked, Math.max(0, ms))) ? asked : Promise.reject(new KubeError('Unreachable', 0, 'no answer in time'));

/** For one request, from now on. */
export function withoutWaiting<Context extends CheckContext>(context: Context): Context {
  const until = performance.now() + LOOKUPS_MS;
  const soon = <T>(asked: Promise<T>): Promise<T> => inTime(asked, until - performance.now());
  return {
    ...context,
    namespaceLabels: (name, now) => soon(context.namespaceLabels(name, now)).catch(() => context.lastLabels(name)),
    pod: (namespace, name) => soon(context.pod(namespace, name)),
    // A name that is still being written will open it; else the receipt is of somebody who cannot be named.
    persons: { standIn: (name, dryRun) => soon(context.persons.standIn(name, dryRun)).catch(() => context.persons.standIn(name, true)) },
  };
}
